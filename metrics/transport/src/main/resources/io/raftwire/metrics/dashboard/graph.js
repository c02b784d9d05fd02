// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// The members around this one. A member knows only its own links, so only those are drawn.

import {svg} from './dom.js';

const WIDTH = 400;
const RADIUS = 38;

/**
 * Returns the graph of {name, role, note, state} members: this member at the top, and the others in
 * rows below it. A state is that of the link: connected, silent, disconnected, or a fault that the
 * matrix shows.
 */
export function graph(local, others) {
  const perRow = others.length <= 4 ? others.length : Math.min(4, Math.ceil(others.length / 2));
  const placed = others.slice(0, 8).map((member, i) => {
    const row = Math.floor(i / perRow);
    const inRow = Math.min(perRow, others.length - row * perRow);
    return {...member, x: (WIDTH * ((i % perRow) + 0.5)) / inRow, y: row ? -125 : 125};
  });
  const top = others.length > perRow ? -125 : 0;
  const height = (others.length ? 125 : 0) - top + 2 * RADIUS + 28;
  const summary = [local, ...others]
    .map(member => [member.name, member.role, member.state, member.note].filter(Boolean).join(', '))
    .join('; ');
  return svg(
    'svg',
    {viewBox: `0 ${top - RADIUS - 4} ${WIDTH} ${height}`, role: 'img', 'aria-label': summary},
    ...placed.map(({x, y, state}) =>
      svg('line', {x1: WIDTH / 2, y1: 0, x2: x, y2: y, 'data-state': state}),
    ),
    circle({...local, x: WIDTH / 2, y: 0}, true),
    ...placed.map(member => circle(member, false)),
  );
}

function circle({name, role, note, state = 'local', x, y}, local) {
  const notePlace = local ? {x: RADIUS + 10, y: 4, class: 'beside'} : {y: RADIUS + 17};
  return svg(
    'g',
    {transform: `translate(${x} ${y})`, 'data-role': role, 'data-state': state},
    svg('title', {}, name),
    svg('circle', {r: RADIUS}),
    svg('text', {class: 'name', y: role ? -1 : 5}, name.length > 7 ? name.slice(0, 6) + '…' : name),
    svg('text', {y: 15}, role),
    svg('text', notePlace, note),
  );
}
