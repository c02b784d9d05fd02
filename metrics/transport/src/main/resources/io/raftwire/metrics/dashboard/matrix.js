// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// The matrix of who sends what to whom.

import {make, rows, set} from './dom.js';
import {bytes, bytesPerSecond, seconds} from './format.js';
import {CLASSES} from './glossary.js';

const MAX_CLASSES = 3;
const MIN_COLUMN_PIXELS = 76;
const EXPLANATIONS = {
  connected: 'The sender is connected to the receiver.',
  saturated: 'The load delays messages by 100 ms or more.',
  'one-way':
    'The sender cannot connect to the receiver, but the receiver can connect to the sender.',
  blocked:
    'The sender can connect, but hosts exchange messages only while each is connected to the other.',
  cut: 'Neither member can connect to the other.',
  connecting: 'One of the members is starting or joining, and has yet to connect.',
  stopped: 'One of the members has shut down in order, less than 30 s ago.',
  down: 'No member that reports can connect to this one.',
  unknown: 'Neither member has reported recently.',
};

/** Returns what a link carries: its main class now, or in the view by class, the largest totals. */
function contents({totals = {}, classes = {}}, snapshot, split) {
  const largest = amounts =>
    Object.entries(amounts)
      .filter(([name, amount]) => name !== 'overhead' && amount > 0)
      .sort((a, b) => b[1] - a[1]);
  if (split !== 'class')
    return largest(classes)
      .slice(0, 1)
      .map(([name]) => ({name, text: `mostly ${name}`}));
  // The total would add earlier transfers to the progress that the timeline shows.
  return largest({...totals, ...(snapshot && {snapshot: snapshot.progress})})
    .slice(0, MAX_CLASSES)
    .map(([name, total]) => ({name, text: `${name} ${bytes(total).replace(' ', '\u00a0')}`}));
}

function showLink(cell, {cluster, titleOf, split}, from, to) {
  const link = cluster.link(from, to);
  const {state} = link;
  const flows = 'rate' in link;
  const snapshot = flows && cluster.snapshots().find(one => one.from === from && one.to === to);
  const details = [
    state !== 'connected' && state,
    state !== 'connecting' && seconds(link.rtt),
    link.saved > 0 && `${bytes(link.saved)} saved`,
  ];
  cell.dataset.state = state;
  cell.dataset.to = `to ${titleOf(to)}`;
  cell.title = EXPLANATIONS[state];
  set(cell.firstChild, flows ? bytesPerSecond(link.rate) : state);
  set(cell.children[1], flows ? details.filter(Boolean).join(', ') : '');
  rows(
    cell.lastChild,
    contents(link, snapshot, split),
    ({name}) => name,
    ({name}) => make('span', {title: CLASSES.get(name)}),
    (line, {text}) => set(line, text),
  );
}

/**
 * The matrix of who sends what to whom. If its columns do not fit, each sender's cells wrap and
 * name their receivers.
 */
export function matrix() {
  const [head, body] = [make('tr'), make('tbody')];
  const element = make('div', {}, make('table', {id: 'matrix'}, make('thead', {}, head), body));
  return {
    element,
    show(view) {
      const {clusterIds, titleOf, split} = view;
      rows(
        head,
        ['', ...clusterIds],
        id => id,
        () => make('th', {scope: 'col'}),
        (cell, id) => set(cell, id ? `to ${titleOf(id)}` : ''),
      );
      rows(
        body,
        clusterIds,
        id => id,
        () => make('tr'),
        (row, from) =>
          rows(
            row,
            ['', ...clusterIds],
            to => to,
            to =>
              to
                ? make('td', {}, make('b'), make('span'), make('div'))
                : make('th', {scope: 'row'}),
            (cell, to) => {
              if (!to) set(cell, `from ${titleOf(from)}`);
              else if (to !== from) showLink(cell, view, from, to);
            },
          ),
      );
      element.classList.toggle(
        'wrapped',
        element.clientWidth <
          MIN_COLUMN_PIXELS * (split === 'class' ? 1.5 : 1) * (clusterIds.length + 1),
      );
    },
  };
}
