// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// The section about this member's traffic.

import {colorName} from './chart.js';
import {make, rows, set} from './dom.js';
import {bytes, bytesPerSecond, count, perSecond, plural} from './format.js';
import {CHANNELS, CLASSES} from './glossary.js';
import {DROPPED, HARMFUL, QUEUED, RECEIVED, SAVED, SENT, SERVICE} from './names.js';
import {card, chart, grid, note, only, section, table, tile} from './parts.js';
import {compresses, shownLinks, trafficLines, wireRates} from './traffic.js';

export function traffic() {
  const total = name => view => {
    const {meters} = view;
    const saved =
      name === SENT && meters.last(SAVED) > 0 ? `, ${bytes(meters.last(SAVED))} saved` : '';
    return {
      value: bytesPerSecond(wireRates(view, name).now),
      detail: `${bytes(meters.last(name, SERVICE))} in total${saved}`,
      exact: `${count(meters.last(name, SERVICE))} bytes in total`,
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
              cells: [
                name,
                ...lines.map(line => bytesPerSecond(line ? line.now : view.isLive ? 0 : null)),
                explanation,
              ],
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
      tile('dropped', 'Dropped', ({meters, isLive}) => {
        // The samples leave out a counter with a reason until its first increment.
        const none = meters.last(DROPPED) === null && meters.last(SENT) !== null;
        const rate = none && isLive ? 0 : meters.rate(DROPPED);
        const all = none ? 0 : meters.last(DROPPED);
        return {
          value: perSecond(rate),
          detail: `${count(all)} in total`,
          tone: meters.rate(DROPPED, HARMFUL) > 0 && 'warn',
        };
      }),
      tile('peers', "This member's links", describeLinks),
    ),
    grid(
      'traffic',
      card('Bytes to and from each peer', bytesByPeer()),
      chart('Bytes sent', bytesPerSecond, view => trafficLines(view, SENT), {
        height: 200,
        stacked: true,
      }),
      chart('Bytes received', bytesPerSecond, view => trafficLines(view, RECEIVED), {
        height: 200,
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

function describeLinks({links, isLive, alarm}) {
  const peers = links.filter(link => link.isPeer);
  if (!peers.length || !isLive) return {value: '–'};
  const open = peers.filter(link => ['connected', 'silent'].includes(link.state));
  const down = peers.filter(link => link.state !== 'connected');
  const counts = [...Map.groupBy(down, link => link.state)].map(
    ([state, some]) => `${some.length} ${state}`,
  );
  return {
    value: `${open.length} of ${peers.length}`,
    detail:
      down.length === 1 ? `${down[0].label} is ${down[0].state}` : counts.join(', ') || 'connected',
    tone: down.length && alarm,
  };
}

/** The rate and the total to and from each peer. It is narrow enough for a phone. */
function bytesByPeer() {
  const head = ['Peer', 'Sent', 'Received'].map(text => make('th', {scope: 'col'}, text));
  const body = make('tbody');
  const cell = (tag, attributes) => make(tag, attributes, make('b'), make('span'));
  const fill = (element, ...texts) => texts.forEach((text, i) => set(element.children[i], text));
  return {
    element: make('table', {id: 'bytes'}, make('thead', {}, make('tr', {}, ...head)), body),
    show(view) {
      rows(
        body,
        // Removed peers must not push the others off the first screen.
        shownLinks(view).toSorted((a, b) => b.isPeer - a.isPeer),
        ({filter}) => `${filter.source} ${filter.peer}`,
        () => make('tr', {}, cell('th', {scope: 'row'}), cell('td'), cell('td')),
        (row, {label, state, color, filter}) => {
          row.dataset.state = state;
          row.style.setProperty('--color', `var(${colorName(color)})`);
          fill(row.cells[0], label, state);
          [SENT, RECEIVED].forEach((wire, i) => {
            const rate = bytesPerSecond(wireRates(view, wire, filter).now);
            const total = bytes(view.meters.last(wire, {...filter, ...SERVICE}));
            fill(row.cells[i + 1], rate, `${total} total`);
          });
        },
      );
    },
  };
}
