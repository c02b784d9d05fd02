// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// The rates of the traffic.

import {CHANNELS, CLASSES} from './glossary.js';
import {POLLING, SAVED, SERVICE} from './names.js';

/** Returns one line per peer, or else per channel. Only the traffic has classes. */
export function split(view, read) {
  return view.split === 'peer'
    ? view.links.map(({label, color, filter}) => ({label, color, values: read(filter)}))
    : [...CHANNELS]
        .map(([channel, title], color) => ({label: channel, title, color, values: read({channel})}))
        .filter(line => line.label !== POLLING && recorded(line));
}

/** Returns the rates that add up to those of the meter SENT or RECEIVED, split as the user has chosen. */
export function trafficLines(view, wire) {
  const {meters} = view;
  if (view.split !== 'class')
    return split(view, filter => meters.rates(wire, {...SERVICE, ...filter})).filter(recorded);
  // The message bytes of a snapshot are counted only when its transfer completes, but it has a channel of its own.
  const rates = name =>
    name === 'snapshot'
      ? meters.rates(wire, {channel: name})
      : meters.rates(wire.replace('.wire.', '.'), {class: name});
  const lines = [...CLASSES].map(([label, title], color) => ({
    label,
    title,
    color,
    values: rates(label),
  }));
  const classes = lines.filter(line => line.values.some(rate => rate > 0));
  const total = meters.rates(wire, SERVICE);
  const sum = i => classes.reduce((all, {values}) => all + values[i], 0);
  // A message is counted when it is complete, so what exceeds the bytes on the wire has flowed in the samples before.
  for (let i = compresses(view) ? 0 : total.length - 1; i > 0; i--) {
    const excess = 1 - total[i] / sum(i);
    for (const {values} of excess > 0 ? classes.filter(line => line.values[i] > 0) : []) {
      if (total[i - 1] !== null) values[i - 1] += excess * values[i];
      values[i] *= 1 - excess;
    }
  }
  // The overhead is unknown if compression has saved more than it.
  const rest = (rate, i) =>
    compresses(view) && sum(i) > rate ? null : rate && Math.max(0, rate - sum(i));
  return [...classes, {...lines.at(-1), values: total.map(rest)}].filter(recorded);
}

export const compresses = ({meters, cluster}) =>
  meters.now(SAVED) > 0 || cluster.reports.some(({links}) => links[cluster.local]?.saved > 0);

export const recorded = line => line.values.some(value => value !== null);
