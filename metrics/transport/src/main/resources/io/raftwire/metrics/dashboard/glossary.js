// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// The values of the tags `channel` and `class`, in the order in which the page lists them.

export const CHANNELS = new Map([
  ['msgapp', 'The stream for log entries: appends from the leader, and proposals forwarded to it.'],
  ['message', 'The stream for small messages, such as heartbeats, votes and responses.'],
  ['pipeline', 'One HTTP request for each message, while its stream is unavailable.'],
  ['snapshot', 'One HTTP request for each snapshot.'],
  ['probe', 'The requests that measure the round-trip time.'],
  [
    'control',
    'All other requests, such as those that open a stream, join the cluster or come from the admin tool.',
  ],
  ['forward', 'The requests that a host passes to another one, and their responses.'],
  ['client', 'Everything on the client port.'],
  ['report', 'The reports that an open dashboard requests from each member.'],
]);

export const CLASSES = new Map([
  ['append', 'Log entries that the leader replicates, and the responses of its followers.'],
  ['proposal', 'Commands that a follower forwards to the leader.'],
  ['heartbeat', 'The periodic messages that keep a leader in office, and their responses.'],
  ['snapshot', 'The whole state, for a member that lacks entries which the leader has compacted.'],
  ['vote', 'The requests and responses of elections.'],
  [
    'read-index',
    'The requests with which a follower makes a read linearizable, and their responses.',
  ],
  ['bulk', 'Messages outside the Raft algorithm, from a node or from another engine.'],
  ['urgent', 'Messages outside the Raft algorithm that take priority in a full queue.'],
  ['other', 'The remaining messages, such as requests for a leadership transfer.'],
  [
    'overhead',
    'The rest of the bytes on the wire: framing, TLS, probes, the requests of clients and tools, and unfinished messages.',
  ],
]);
