// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// The rates of this member's traffic. The tiles, legends and tables all take them from here, so
// that they agree with each other and with the matrix.
//
// A line is {label, title, color, values, now}: a value for each sample, and the current figure.

import {CHANNELS, CLASSES} from './glossary.js';
import {add} from './meters.js';
import {NON_PEERS, POLLING, RECEIVED, SAVED, SENT, SERVICE} from './names.js';

export const recorded = line => line.values.some(value => value !== null);

export const compresses = ({meters, cluster}) =>
  meters.now(SAVED) > 0 || cluster.reports.some(({links}) => links[cluster.local]?.saved > 0);

/** Returns the line of a counter's rates. */
export function rateLine(meters, name, filter) {
  const values = meters.rates(name, filter);
  return {values, now: meters.current(values)};
}

/**
 * Returns one line per peer, or else per channel that has carried bytes. `read` returns its values.
 */
export function split(view, read) {
  const {meters} = view;
  const used = channel => meters.now(SENT, {channel}) + meters.now(RECEIVED, {channel}) > 0;
  // The callers that are no peers have often sent a few bytes, long ago.
  const isShown = ({filter}) =>
    !NON_PEERS[filter.peer] ||
    meters.rates(RECEIVED, {...filter, ...SERVICE}).some(rate => rate > 0);
  const lines =
    view.split === 'peer'
      ? view.links.filter(isShown).map(({label, color, filter}) => ({label, color, filter}))
      : [...CHANNELS]
          .map(([channel, title], color) => ({label: channel, title, color, filter: {channel}}))
          .filter(({label}) => label !== POLLING && used(label));
  return lines.map(line => ({...line, ...read(line.filter)})).filter(recorded);
}

/**
 * Returns {values, now} of the meter SENT or RECEIVED, for all links or one, and all channels or
 * one.
 */
export function wireRates(view, wire, {channel, ...link} = {}) {
  const {meters} = view;
  if (channel === POLLING) return rateLine(meters, wire, {...link, channel});
  const pick = flow => (channel ? flow.channels[channel] : flow.rate);
  const counted = one => meters.rates(wire, {...one, ...(channel ? {channel} : SERVICE)});
  return total(
    view,
    linksOf(meters, wire, link).map(one => delivered(view, wire, one, counted(one), pick)),
  );
}

/** Returns the lines that add up to the rates of SENT or RECEIVED, split as the user has chosen. */
export function trafficLines(view, wire) {
  if (view.split !== 'class') {
    return split(view, filter => wireRates(view, wire, filter)).filter(
      ({filter}) => !filter.channel || view.meters.now(wire, filter) > 0,
    );
  }
  const links = linksOf(view.meters, wire).map(link => [link, classRates(view, wire, link)]);
  return [...CLASSES]
    .map(([label, title], color) => {
      const pick = flow => flow.classes[label];
      const parts = links.map(([link, rates]) => delivered(view, wire, link, rates[label], pick));
      return {label, title, color, ...total(view, parts)};
    })
    .filter(line =>
      line.label === 'overhead'
        ? recorded(line)
        : line.now > 0 || line.values.some(rate => rate > 0),
    );
}

/** Returns the {source, peer} filters of the links, also of those that have been removed. */
function linksOf(meters, wire, filter) {
  const all = meters
    .find(wire, filter)
    .map(({tags: {source, peer}}) => [`${source} ${peer}`, {source, peer}]);
  return [...new Map(all).values()];
}

function total({times}, lines) {
  return {
    values: times.map((time, i) => lines.map(line => line.values[i]).reduce(add, null)),
    now: lines.map(line => line.now).reduce(add, null),
  };
}

/**
 * Takes a link's current figure from the reports, and also its samples while it is slow. The
 * sender's counters then show the bursts in which its buffers fill, and not what the link carries.
 */
function delivered(view, wire, link, counted, pick) {
  const {meters, cluster} = view;
  const local = view.localOf(link);
  const ends = wire === SENT ? [local, link.peer] : [link.peer, local];
  const flow = local && cluster.link(...ends);
  const values = counted.map((rate, i) => {
    const noted = cluster.slowFlowAt(...ends, meters.data.times[i]);
    return noted ? pick(noted) : rate;
  });
  return {values, now: flow?.channels ? pick(flow) : meters.current(values)};
}

/**
 * Returns a link's rates for each class, which add up to those on the wire unless it compresses.
 */
function classRates(view, wire, link) {
  const {meters} = view;
  const compressed = compresses(view);
  // The message bytes of a snapshot are counted only when its transfer completes, but it has a
  // channel of its own.
  const ratesOf = name =>
    name === 'snapshot'
      ? meters.rates(wire, {...link, channel: name})
      : meters.rates(wire.replace('.wire.', '.'), {...link, class: name});
  const rates = Object.fromEntries([...CLASSES.keys()].map(name => [name, ratesOf(name)]));
  const classes = Object.values(rates);
  const onWire = meters.rates(wire, {...link, ...SERVICE});
  const sum = i => classes.reduce((all, values) => all + values[i], 0);
  // A message is counted when it is complete, so what exceeds the bytes on the wire has flowed in
  // the samples before.
  for (let i = compressed ? 0 : onWire.length - 1; i > 0; i--) {
    const excess = 1 - onWire[i] / sum(i);
    for (const values of excess > 0 ? classes.filter(one => one[i] > 0) : []) {
      if (onWire[i - 1] !== null) values[i - 1] += excess * values[i];
      values[i] *= 1 - excess;
    }
  }
  // The overhead is unknown if compression has saved more than it.
  const rest = (rate, i) =>
    compressed && sum(i) > rate ? null : rate && Math.max(0, rate - sum(i));
  return {...rates, overhead: onWire.map(rest)};
}
