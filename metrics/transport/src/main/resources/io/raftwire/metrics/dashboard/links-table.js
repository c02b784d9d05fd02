// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// The table of this member's links and their channels.

import {bytes, bytesPerSecond, seconds} from './format.js';
import {CHANNELS} from './glossary.js';
import {POLLING, QUEUED, RECEIVED, SENT, SERVICE} from './names.js';
import {card, note, table} from './parts.js';
import {wireRates} from './traffic.js';

export function linksTable(extension) {
  const headings = [
    'Peer and channel',
    'Link',
    'Sent',
    'Received',
    'Total sent',
    'Total received',
    'Queued',
    'Round trip',
  ];
  const polling = note(
    'polling',
    `Only this table includes the dashboard's own polling, as the channel “${POLLING}”. A peer's row leaves it out.`,
  );
  return card(
    'Links',
    table(
      'links',
      headings,
      'No peer was recorded.',
      view => view.links.flatMap(link => rowsOf(view, link)),
      (row, {peer, cells}) => {
        row.cells[0].title = peer ?? CHANNELS.get(cells[0]) ?? '';
        if (peer) extension.decorateLink?.(row, peer);
      },
    ),
    polling,
  );
}

/** Returns the row of a peer, and those of its channels that have carried or queued bytes. */
function rowsOf(view, link) {
  const {meters, cluster} = view;
  const {filter, label, rtt} = link;
  const isSaturated = cluster.link(view.localOf(filter), filter.peer).state === 'saturated';
  const state = link.state === 'connected' && isSaturated ? 'saturated' : link.state;
  const {source, peer} = filter;
  const key = `${source} ${peer}`;
  const inTransit = wire =>
    cluster
      .snapshots()
      .some(
        ({from, to}) =>
          `${from} ${to}` ===
          (wire === SENT ? `${cluster.local} ${peer}` : `${peer} ${cluster.local}`),
      );
  // The sender's total is ahead of the progress that the timeline shows, by its buffers.
  const total = (wire, tags) =>
    tags.channel === 'snapshot' && inTransit(wire)
      ? 'in transit'
      : bytes(meters.last(wire, {...SERVICE, ...tags}));
  const numbers = tags => [
    ...[SENT, RECEIVED].map(wire => bytesPerSecond(wireRates(view, wire, tags).now)),
    ...[SENT, RECEIVED].map(wire => total(wire, tags)),
    bytes(meters.now(QUEUED, tags)),
  ];
  const channels = [...CHANNELS.keys()]
    .map(channel => ({...filter, channel}))
    .filter(tags => [SENT, RECEIVED, QUEUED].some(name => meters.last(name, tags) > 0));
  return [
    {key, kind: 'peer', peer, state, cells: [label, state, ...numbers(filter), seconds(rtt)]},
    ...channels.map(tags => ({
      key: `${key} ${tags.channel}`,
      kind: 'channel',
      cells: [tags.channel, '', ...numbers(tags), ''],
    })),
  ];
}
