// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// The section about queues, messages and drops.

import {make} from './dom.js';
import {bytes, count, perSecond, seconds} from './format.js';
import {CLASSES} from './glossary.js';
import {DROPPED, HARMFUL, QUEUED} from './names.js';
import {chart, grid, group, section, table} from './parts.js';
import {rateLine, recorded, split} from './traffic.js';

export function queues() {
  const means = name => view => split(view, filter => ({values: view.meters.means(name, filter)}));
  return section(
    'Queues and messages',
    undefined,
    grid(
      'thirds',
      chart('Queued bytes', bytes, view =>
        split(view, filter => ({values: view.meters.values(QUEUED, filter)})),
      ),
      chart('Time in the queue', seconds, means('raftwire.queue.time'), {sparse: true}),
      chart('Messages', perSecond, ({meters}) =>
        [
          {label: 'sent', ...rateLine(meters, 'raftwire.sent.messages')},
          {label: 'received', color: 1, ...rateLine(meters, 'raftwire.received.messages')},
          ...(meters.now(DROPPED) > 0
            ? [
                {
                  label: 'dropped',
                  color: meters.now(DROPPED, HARMFUL) > 0 ? 'warn' : 9,
                  ...rateLine(meters, DROPPED),
                },
              ]
            : []),
        ].filter(recorded),
      ),
      chart(
        'Round-trip time',
        seconds,
        view =>
          view.links
            .map(({label, color, filter, rtt}) => ({
              label,
              color,
              now: rtt,
              values: view.meters.values('raftwire.peer.rtt', filter),
            }))
            .filter(recorded),
        {sparse: true},
      ),
      group(make('div', {class: 'card rest'}, make('h3', {}, 'Dropped messages')), [
        table(
          'drops',
          ['Reason', 'Peer', 'Class', 'Rate', 'Total'],
          'No drop was recorded.',
          ({meters, nameOf, byPeer}) =>
            meters
              .groups([DROPPED], ['reason', 'peer', 'class'])
              .filter(tags => meters.now(DROPPED, tags) > 0)
              .sort(byPeer)
              .map(tags => ({
                key: JSON.stringify(tags),
                cells: [
                  tags.reason,
                  nameOf(tags.peer),
                  tags.class,
                  perSecond(meters.rate(DROPPED, tags)),
                  count(meters.now(DROPPED, tags)),
                ],
              })),
          (row, {cells}) => (row.cells[2].title = CLASSES.get(cells[2]) ?? ''),
        ),
      ]),
    ),
  );
}
