// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// Derives rates and trends from the consecutive reports of one member, the oldest first.

import {CHANNELS, CLASSES} from './glossary.js';

const RATE_MILLIS = 5500;
const STREAMS = ['msgapp', 'message'];
const MESSAGE_CHANNELS = [...STREAMS, 'pipeline'];
const MESSAGE_CLASSES = [...CLASSES.keys()].filter(
  name => !['snapshot', 'overhead'].includes(name),
);
// More than the framing and the keepalives of an idle stream between two reports.
const MIN_LOAD_BYTES = 4096;
// Framing and TLS multiply the size of a stream's smallest messages, but by less than this.
const MAX_FRAMING_FACTOR = 20;
// A healthy follower under load always lacks some entries, but none that were committed this long
// ago.
const MAX_DELAY_MILLIS = 2500;
const GROWTH_SAMPLES = 4;

const sum = numbers => numbers.reduce((all, number) => all + number, 0);
const mapOf = (names, read) => Object.fromEntries(names.map(name => [name, read(name)]));
const largest = (names, read) => [...names].sort((a, b) => read(b) - read(a))[0];
const amount = (link, name) => (Number.isFinite(link?.[name]) ? link[name] : 0);

/** Returns {time, link} for a link in each report of the last seconds. */
function samplesOf(reports, peer) {
  return reports
    .filter(({time, links}) => links[peer] && reports.at(-1).time - time <= RATE_MILLIS)
    .map(({time, links}) => ({time, link: links[peer]}));
}

const increase = (first, last, name) => amount(last.link, name) - amount(first.link, name);

/** Returns the recent increase per second of a link's counter, or null if it is unknown. */
export function rateOf(reports, peer, name, minMillis = 1) {
  const samples = samplesOf(reports, peer);
  const [first, last] = [samples[0], samples.at(-1)];
  if (!first || last.time - first.time < minMillis || increase(first, last, name) < 0) return null;
  return (1000 * increase(first, last, name)) / (last.time - first.time);
}

/**
 * Returns {rate, channels, classes, totals} for one direction of a link. The rates of the
 * channels add up to the whole rate, and so do those of the classes, unless the link compresses.
 * The sender's description of the link and its role help to name the bytes of a message that needs
 * seconds to pass.
 */
export function flowOf(reports, peer, direction, {sender, role}) {
  const link = reports.at(-1).links[peer];
  const totals = mapOf([...CLASSES.keys()], name => amount(link, `${direction}.${name}`));
  const rate = rateOf(reports, peer, direction === 'send' ? 'sent' : 'received');
  if (rate === null) return {rate, totals};
  const part = name => rateOf(reports, peer, `${direction}.${name}`) ?? 0;
  const channels = mapOf([...CHANNELS.keys()], name => part(`wire.${name}`));
  const classes = mapOf(MESSAGE_CLASSES, part);
  const compressed = sender?.saved > 0;

  // A message is counted when it is complete, but a thin link needs seconds for a large one.
  const missing = sum(MESSAGE_CHANNELS.map(name => channels[name])) - sum(Object.values(classes));
  const [unfinished] = unfinishedChannels(samplesOf(reports, peer), direction);
  if (unfinished || (missing < 0 && !compressed)) {
    const sent = name => amount(sender, `send.${name}`) || totals[name];
    const owner =
      missing < 0
        ? largest(MESSAGE_CLASSES, name => classes[name])
        : unfinished === 'msgapp' && role
          ? ({leader: 'append'}[role] ?? 'proposal')
          : largest(['append', 'proposal', 'bulk'], sent);
    classes[owner] = Math.max(0, classes[owner] + missing);
  }
  classes.snapshot = channels.snapshot;
  const rest = rate - sum(Object.values(classes));
  classes.overhead = rest < 0 && compressed ? null : Math.max(0, rest);
  return {rate, channels, classes, totals};
}

/** Returns a channel for each interval in which it carried far more than the completed messages. */
function unfinishedChannels(samples, direction) {
  return samples.slice(1).flatMap((sample, i) => {
    const gain = name => increase(samples[i], sample, `${direction}.${name}`);
    const threshold = Math.max(MIN_LOAD_BYTES, MAX_FRAMING_FACTOR * sum(MESSAGE_CLASSES.map(gain)));
    return STREAMS.find(channel => gain(`wire.${channel}`) > threshold) ?? [];
  });
}

/** Returns whether a member has not yet applied what it knew to be committed some seconds ago. */
export function appliesLate(reports) {
  const last = reports.at(-1);
  const earlier = reports.findLast(({time}) => last.time - time >= MAX_DELAY_MILLIS);
  return last.applied < earlier?.committed;
}

/** Returns 'FALLING_BEHIND', 'LAGGING' or undefined for a member, from the reports of a leader. */
export function lagTrend(reports, id) {
  const lagIn = report => report.lags?.[id] ?? report.gauges[`member.lag/${id}`];
  const known = reports.slice(reports.findLastIndex(report => !(lagIn(report) > 0)) + 1);
  const lags = known.map(lagIn);
  const last = known.at(-1);
  const earlier = known.findLast(({time}) => last.time - time >= MAX_DELAY_MILLIS);
  if (!earlier) return undefined;
  if (last.committed - lagIn(last) < earlier.committed) {
    return lags.at(-1) > lags[0] ? 'FALLING_BEHIND' : 'LAGGING';
  }
  // A host has no commit index. Three periods without an overlap are too rare to be jitter.
  const [first, second, third] = [3, 2, 1].map(n =>
    lags.slice(-n * GROWTH_SAMPLES).slice(0, GROWTH_SAMPLES),
  );
  const exceeds = (later, before) => Math.min(...later) > Math.max(...before);
  const grows =
    lags.length >= 3 * GROWTH_SAMPLES && exceeds(second, first) && exceeds(third, second);
  return grows ? 'FALLING_BEHIND' : undefined;
}
