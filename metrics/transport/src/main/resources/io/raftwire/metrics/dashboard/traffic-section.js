// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// The section about this member's traffic.

import {bytes, bytesPerSecond, count, perSecond, plural} from './format.js';
import {CHANNELS, CLASSES} from './glossary.js';
import {DROPPED, HARMFUL, QUEUED, RECEIVED, SAVED, SENT, SERVICE} from './names.js';
import {card, chart, grid, note, only, section, table, tile} from './parts.js';
import {compresses, trafficLines, wireRates} from './traffic.js';

export function traffic() {
  const total = name => view => {
    const {meters} = view;
    const saved =
      name === SENT && meters.now(SAVED) > 0 ? `, ${bytes(meters.now(SAVED))} saved` : '';
    return {
      value: bytesPerSecond(wireRates(view, name).now),
      detail: `${bytes(meters.now(name, SERVICE))} in total${saved}`,
      exact: `${count(meters.now(name, SERVICE))} bytes in total`,
    };
  };
  const parts = view => {
    const both = [SENT, RECEIVED].map(wire => trafficLines(view, wire));
    return [...(view.split === 'class' ? CLASSES : CHANNELS)].flatMap(([name, explanation]) => {
      const lines = both.map(all => all.find(line => line.label === name));
      return lines.some(Boolean)
        ? [
            {
              key: name,
              cells: [name, ...lines.map(line => bytesPerSecond(line ? line.now : 0)), explanation],
            },
          ]
        : [];
    });
  };
  return section(
    "This member's traffic",
    undefined,
    grid(
      'tiles',
      tile('sent', 'Sent', total(SENT)),
      tile('received', 'Received', total(RECEIVED)),
      tile('messages', 'Messages sent', ({meters}) => ({
        value: perSecond(meters.rate('raftwire.sent.messages')),
        detail: `${perSecond(meters.rate('raftwire.received.messages'))} received`,
      })),
      tile('queued', 'Queued', ({meters}) => {
        const waiting = meters
          .means('raftwire.queue.time')
          .slice(-3)
          .some(mean => mean > 0.1);
        const pressure =
          meters.now(QUEUED) > 0 &&
          (waiting ||
            meters
              .values('raftwire.queue.messages')
              .slice(-3)
              .every(queued => queued > 8));
        return {
          value: bytes(meters.now(QUEUED)),
          detail: pressure
            ? 'back-pressure'
            : plural(meters.now('raftwire.queue.messages'), 'message'),
          tone: pressure && 'warn',
        };
      }),
      tile('dropped', 'Dropped', ({meters}) => {
        // The samples leave out a counter with a class until its first increment.
        const none = meters.now(DROPPED) === null && meters.now(SENT) !== null;
        const [rate, all] = none ? [0, 0] : [meters.rate(DROPPED), meters.now(DROPPED)];
        return {
          value: perSecond(rate),
          detail: `${count(all)} in total`,
          tone: meters.rate(DROPPED, HARMFUL) > 0 && 'warn',
        };
      }),
      tile('peers', "This member's links", ({links}) => {
        const peers = links.filter(link => link.state !== 'not a peer');
        const down = peers.filter(link => link.state !== 'connected');
        return {
          value: peers.length
            ? `${peers.filter(link => ['connected', 'silent'].includes(link.state)).length} of ${peers.length}`
            : '–',
          detail:
            down.length === 1
              ? `${down[0].label} is ${down[0].state}`
              : down.length
                ? [...new Set(down.map(link => link.state))]
                    .map(state => `${down.filter(link => link.state === state).length} ${state}`)
                    .join(', ')
                : peers.length
                  ? 'connected'
                  : '',
          tone: down.length && 'bad',
        };
      }),
    ),
    grid(
      'halves',
      chart('Bytes sent', bytesPerSecond, view => trafficLines(view, SENT), {
        height: 180,
        stacked: true,
      }),
      chart('Bytes received', bytesPerSecond, view => trafficLines(view, RECEIVED), {
        height: 180,
        stacked: true,
      }),
    ),
    only(
      view => view.split !== 'peer',
      card(
        'What the bytes are',
        table('parts', ['Name', 'Sent', 'Received', 'Meaning'], 'Nothing was recorded.', parts),
        only(
          view => view.split === 'class' && compresses(view),
          note(
            'compression',
            'Except for snapshots, the classes are sizes before compression, so their sum may exceed the bytes on the wire.',
          ),
        ),
      ),
    ),
  );
}
