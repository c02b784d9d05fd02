// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// The names of meters and the filters that several modules use.

export const SENT = 'raftwire.sent.wire.bytes';
export const RECEIVED = 'raftwire.received.wire.bytes';
export const SAVED = 'raftwire.compression.saved.bytes';
export const QUEUED = 'raftwire.queue.bytes';
export const DROPPED = 'raftwire.dropped.messages';
export const COMMITTED = 'etcd.server.proposals.committed';
// As in the alert RaftwireMessagesDropped.
export const HARMFUL = {
  reason: reason => !['superseded', 'removed', 'unknown-group'].includes(reason),
};

// The polling of dashboards would be most of an idle member's traffic, and would hide a partition.
export const POLLING = 'report';

export const SERVICE = {channel: channel => channel !== POLLING};
// The values of the tag `peer` that are no members, with their labels.
export const NON_PEERS = {unknown: 'others', clients: 'clients'};
