// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// The section about queues, messages and drops.

import {make} from './dom.js';
import {bytes, count, perSecond, seconds} from './format.js';
import {DROPPED, HARMFUL, QUEUED} from './names.js';
import {chart, grid, group, section, table} from './parts.js';
import {legendOf, rateLine, recorded, split} from './traffic.js';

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
          ...(meters.last(DROPPED) > 0
            ? [
                {
                  label: 'dropped',
                  color: meters.rates(DROPPED, HARMFUL).some(rate => rate > 0) ? 'warn' : 9,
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
            .map(link => ({
              label: legendOf(link),
              color: link.color,
              now: link.rtt,
              values: view.meters.values('raftwire.peer.rtt', link.filter),
            }))
            .filter(recorded),
        {sparse: true},
      ),
      group(make('div', {class: 'card rest'}, make('h3', {}, 'Dropped messages')), [
        table('drops', ['Reason', 'Peer', 'Rate', 'Total'], 'No drop was recorded.', dropRows),
      ]),
    ),
  );
}

/** Includes the removed peers, so that the rows add up to the total of the tile. */
function dropRows({meters, nameOf, byPeer}) {
  const counters = meters.find(DROPPED).filter(({values}) => values.at(-1) > 0);
  return [...Map.groupBy(counters, ({tags}) => `${tags.reason} ${tags.peer}`)]
    .map(([key, [{tags}]]) => ({key, reason: tags.reason, peer: tags.peer}))
    .sort((a, b) => byPeer(a, b) || a.key.localeCompare(b.key))
    .map(({key, ...tags}) => ({
      key,
      cells: [
        tags.reason,
        nameOf(tags.peer),
        perSecond(meters.rate(DROPPED, tags)),
        count(meters.last(DROPPED, tags)),
      ],
    }));
}
