// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// The table of this member's links and their channels.

import {bytes, bytesPerSecond, seconds} from './format.js';
import {CHANNELS} from './glossary.js';
import {RECEIVED, SENT} from './names.js';
import {card, table} from './parts.js';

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
  return card(
    'Links',
    table(
      'links',
      headings,
      'No peer was recorded.',
      ({meters, links}) =>
        links.flatMap(({filter, label, state}) => {
          const numbers = tags => [
            bytesPerSecond(meters.rate(SENT, tags)),
            bytesPerSecond(meters.rate(RECEIVED, tags)),
            bytes(meters.now(SENT, tags)),
            bytes(meters.now(RECEIVED, tags)),
            bytes(meters.now('raftwire.queue.bytes', tags)),
          ];
          const key = `${filter.source} ${filter.peer}`;
          const channels = [...CHANNELS.keys()]
            .map(channel => ({...filter, channel}))
            .filter(
              tags =>
                meters.now(SENT, tags) +
                  meters.now(RECEIVED, tags) +
                  meters.now('raftwire.queue.bytes', tags) >
                0,
            );
          return [
            {
              key,
              kind: 'peer',
              peer: filter.peer,
              state,
              cells: [
                label,
                state,
                ...numbers(filter),
                seconds(meters.now('raftwire.peer.rtt', filter)),
              ],
            },
            ...channels.map(tags => ({
              key: `${key} ${tags.channel}`,
              kind: 'channel',
              cells: [tags.channel, '', ...numbers(tags), ''],
            })),
          ];
        }),
      (row, {peer, cells}) => {
        row.cells[0].title = peer ?? CHANNELS.get(cells[0]) ?? '';
        if (peer) extension.decorateLink?.(row, peer);
      },
    ),
  );
}
