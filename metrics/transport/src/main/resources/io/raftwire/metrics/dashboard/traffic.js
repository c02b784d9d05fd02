// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// The rates of this member's traffic. The tiles, legends and tables all take them from here, so
// that they agree with each other. A chart has only what this member's counters have counted. The
// current figure of a link is that of the matrix.
//
// A line is {label, title, color, values, now}: a value for each sample, and the current figure.

import {CHANNELS, CLASSES} from './glossary.js';
import {add} from './meters.js';
import {NON_PEERS, POLLING, RECEIVED, SAVED, SENT, SERVICE} from './names.js';

const MAX_LINES = 10;

export const recorded = line => line.values.some(value => value !== null);

export const legendOf = ({label, state}) => (state === 'removed' ? `${label} (removed)` : label);

export const compresses = ({meters, cluster}) =>
  meters.last(SAVED) > 0 || cluster.reports.some(({links}) => links[cluster.local]?.saved > 0);

/** Returns the line of a counter's rates. */
export function rateLine(meters, name, filter) {
  const values = meters.rates(name, filter);
  return {values, now: meters.current(values)};
}

/** Leaves out the callers that are no peers, if they have sent only some bytes long ago. */
export function shownLinks({links, meters}) {
  const carries = filter =>
    [SENT, RECEIVED].some(wire =>
      meters.rates(wire, {...filter, ...SERVICE}).some(rate => rate > 0),
    );
  return links.filter(({filter}) => !NON_PEERS[filter.peer] || carries(filter));
}

/**
 * Returns one line per peer, or else per channel that has carried bytes. `read` returns its values.
 */
export function split(view, read) {
  const {meters} = view;
  const used = channel => meters.last(SENT, {channel}) + meters.last(RECEIVED, {channel}) > 0;
  const lines =
    view.split === 'peer'
      ? shownLinks(view).map(link => ({
          label: legendOf(link),
          color: link.color,
          filter: link.filter,
        }))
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
    const lines = split(view, filter => wireRates(view, wire, filter));
    return limit(
      view,
      lines.filter(({filter}) => !filter.channel || view.meters.last(wire, filter) > 0),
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

/** Sums up the smallest lines if there are more than a reader can distinguish. */
function limit(view, lines) {
  if (lines.length <= MAX_LINES) return lines;
  const weights = new Map(lines.map(line => [line, line.values.reduce(add)]));
  const rest = lines.toSorted((a, b) => weights.get(b) - weights.get(a)).slice(MAX_LINES - 1);
  return [
    ...lines.filter(line => !rest.includes(line)),
    {label: `${rest.length} more`, color: 'muted', ...total(view, rest)},
  ];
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
 * Takes a link's current figure from the reports. On a slow link, the sender's counters show the
 * bursts in which its buffers fill, and not what the link carries.
 */
function delivered(view, wire, link, values, pick) {
  const {meters, cluster} = view;
  const local = view.localOf(link);
  const ends = wire === SENT ? [local, link.peer] : [link.peer, local];
  const flow = local && cluster.link(...ends);
  return {values, now: flow?.channels ? pick(flow) : meters.current(values)};
}

/**
 * Returns a link's rates for each class, which add up to those on the wire unless it compresses.
 */
function classRates(view, wire, link) {
  const {meters} = view;
  // The message bytes of a snapshot are counted only when its transfer completes, but it has a
  // channel of its own.
  const ratesOf = name =>
    name === 'snapshot'
      ? meters.rates(wire, {...link, channel: name})
      : meters.rates(wire.replace('.wire.', '.'), {...link, class: name});
  const rates = Object.fromEntries([...CLASSES.keys()].map(name => [name, ratesOf(name)]));
  const {snapshot, ...others} = rates;
  const classes = Object.values(others);
  const onWire = meters.rates(wire, {...link, ...SERVICE});
  const rest = onWire.map((rate, i) =>
    rate === null ? null : classes.reduce((left, values) => left - values[i], rate - snapshot[i]),
  );
  // The overhead is unknown if compression has saved more than it.
  if (compresses(view)) return {...rates, overhead: rest.map(rate => (rate < 0 ? null : rate))};
  spread(classes, rest, meters.data.times);
  return {...rates, overhead: rest};
}

/**
 * Moves the bytes of the classes to the samples in which the wire has carried them, until no rest
 * is negative. A message is counted when it is complete, so it has flowed in the samples before.
 * The counters are read one after another, so its bytes on the wire may also be in the next one.
 */
function spread(classes, rest, times) {
  const millis = i => times[i] - times[i - 1];
  rest.forEach((unused, i) => {
    if (!(rest[i] < 0)) return;
    const sum = classes.reduce((all, values) => all + values[i], 0);
    const shares = classes.filter(values => values[i] > 0).map(values => [values, values[i] / sum]);
    const change = (at, bytes) => {
      for (const [values, share] of shares) {
        values[at] = Math.max(0, values[at] + (share * bytes) / millis(at));
      }
      rest[at] = Math.max(0, rest[at] - bytes / millis(at));
    };
    let excess = -rest[i] * millis(i);
    change(i, -excess);
    rest[i] = 0;
    const fill = at => {
      if (!(rest[at] > 0 && excess > 0)) return;
      const bytes = Math.min(excess, rest[at] * millis(at));
      change(at, bytes);
      excess -= bytes;
    };
    fill(i - 1);
    fill(i + 1);
    for (let at = i - 2; at > 0 && excess > 0; at--) fill(at);
  });
}
