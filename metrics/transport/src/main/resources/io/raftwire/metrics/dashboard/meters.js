// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// Keeps the samples of the registry's meters, and derives sums, rates and means from them.
//
// history.json and recent.json have the same format:
//   run       changes when the process restarts
//   origin    the wall time of the time 0; all times are in milliseconds
//   times     the times of the samples; one that was missed has no values
//   series    [{name, tags, values, gone}]: a value per sample, or one if all are equal; null is
//             unknown. A total whose counter has left the registry is `gone`; see Totals.java
//   changes   [{name, tags, time, from, to}], for the timeline
//   stepwise  whether counters advance only once per step of the registry
//   omitted   the number of series that exceed the server's limit

import {RECEIVED, SENT} from './names.js';

/** The value of the tag `peer` for the sum of the peers that were removed long ago. */
export const REMOVED = 'removed';

// A restore or a force adds at least this to the log's index.
const INDEX_JUMP = 2 ** 32;
const SAMPLES = 301;
const CHANGES = 200;
const OWN_TAGS = [
  'local',
  'peer',
  'channel',
  'direction',
  'class',
  'reason',
  'rank',
  'event',
  'stage',
];

/**
 * Adds a response to the earlier data. Returns null if the two do not overlap, so that the history
 * is needed.
 */
export function merge(old, next) {
  const expand = ({values}) => (Array.isArray(values) ? values : next.times.map(() => values));
  const keyed = new Map(
    next.series.map(one => [one.name + JSON.stringify(one.tags), {...one, values: expand(one)}]),
  );
  if (!old) return {...next, series: keyed};
  const kept = old.times.indexOf(next.times[0]);
  if (old.run !== next.run || kept < 0) return null;
  const series = new Map();
  for (const [key, one] of [...old.series, ...keyed]) {
    const before = old.series.get(key)?.values.slice(0, kept) ?? Array(kept).fill(null);
    const values = [...before, ...(keyed.get(key)?.values ?? next.times.map(() => null))].slice(
      -SAMPLES,
    );
    if (values.some(value => value !== null)) series.set(key, {...one, values});
  }
  return {
    ...next,
    series,
    times: [...old.times.slice(0, kept), ...next.times].slice(-SAMPLES),
    changes: [...old.changes.filter(change => change.time < next.times[0]), ...next.changes].slice(
      -CHANGES,
    ),
  };
}

/** Adds two values, of which null is unknown. */
export const add = (one, other) => (one === null ? other : one + (other ?? 0));

/**
 * Queries over the data. A filter maps tags to the values that they must have, or to predicates;
 * `source` counts as a tag.
 */
export class Meters {
  #byName = new Map();
  #sampled;
  #isLive;
  #stepEnds = [];

  /**
   * Several transports or nodes in one registry are sources; they differ in tags that the
   * application has added. Without a `source`, the queries cover all of them. Unless the data is
   * live, the current values and rates are unknown.
   */
  constructor(data, source, isLive = true) {
    const all = [...data.series.values()];
    const traffic = all.filter(
      one => !one.gone && (one.name === SENT || one.name === 'raftwire.node.ready'),
    );
    const keys = [...new Set(traffic.flatMap(one => Object.keys(one.tags)))].filter(
      key =>
        !OWN_TAGS.includes(key) &&
        new Set(traffic.map(one => one.tags[key]).filter(Boolean)).size > 1,
    );
    // The page shows all clients as one link, apart from the other senders that are not peers.
    const label = one => ({
      ...one,
      tags: {
        ...one.tags,
        ...(one.tags.channel === 'client' && one.tags.peer !== REMOVED && {peer: 'clients'}),
        source: keys
          .filter(key => key in one.tags)
          .map(key => `${key} ${one.tags[key]}`)
          .join(', '),
      },
    });
    this.data = data;
    this.#sampled = data.times.map((time, i) => all.some(one => one.values[i] !== null));
    this.#isLive = isLive;
    this.sources = [...new Set(traffic.map(one => label(one).tags.source))].filter(Boolean).sort();
    // The members and the leader of several nodes cannot be added up.
    this.summable = traffic.filter(one => one.name === 'raftwire.node.ready').length <= 1;
    const fallback = this.summable || source === undefined ? '' : (this.sources[0] ?? '');
    this.source = this.sources.includes(source) ? source : fallback;
    const selected = one => !this.source || !one.tags.source || one.tags.source === this.source;
    for (const one of all.map(label).filter(selected)) {
      if (!this.#byName.has(one.name)) this.#byName.set(one.name, []);
      this.#byName.get(one.name).push(one);
    }
    this.changes = data.changes.map(label).filter(selected);
  }

  find(name, filter = {}) {
    const wanted = Object.entries(filter);
    return (this.#byName.get(name) ?? []).filter(one =>
      wanted.every(([tag, value]) =>
        typeof value === 'function' ? value(one.tags[tag]) : one.tags[tag] === value,
      ),
    );
  }

  /**
   * Returns the distinct combinations of some tags among the meters that still exist, as filters.
   */
  groups(names, tags, filter) {
    const found = new Map(
      names
        .flatMap(name => this.find(name, filter))
        .filter(one => !one.gone && one.values.at(-1) !== null)
        .map(one => [
          tags.map(tag => one.tags[tag]).join('\n'),
          Object.fromEntries(tags.map(tag => [tag, one.tags[tag]])),
        ]),
    );
    return [...found.keys()]
      .sort((a, b) => a.localeCompare(b, 'en', {numeric: true}))
      .map(key => found.get(key));
  }

  /** Returns the sum at the latest sample, or null if there is no such meter. */
  last(name, filter) {
    return this.find(name, filter)
      .map(one => one.values.at(-1))
      .reduce(add, null);
  }

  /** Returns the current sum, or null if it is unknown. */
  now(name, filter) {
    return this.#isLive ? this.last(name, filter) : null;
  }

  /** Returns the sum at each sample. */
  values(name, filter) {
    return this.#sum(this.find(name, filter).map(one => one.values));
  }

  /**
   * Returns the increase of counters per second, at each sample. Each rate holds since the sample
   * before, so together they add up to the increase of the counters.
   */
  rates(name, filter) {
    // The sum of the removed peers grows by what they sent long ago.
    const counters = this.find(name, filter).filter(one => one.tags.peer !== REMOVED);
    return this.#sum(
      counters.map(one => (one.rates ??= this.#rates(fromZero(one.values), increaseOf))),
    );
  }

  /**
   * Returns the rates of a log index. They are unknown where it jumps: while the member recovers its
   * log or catches up, when it installs a snapshot, and after a restore or a force.
   */
  advance(name) {
    const index = this.values(name);
    const ready = this.values('raftwire.node.ready');
    const snapshots = this.values(RECEIVED, {channel: 'snapshot'});
    let installs = false;
    return this.#rates(index, (values, from, to) => {
      installs ||= snapshots[to] > snapshots[from];
      const entries = values[to] - values[from];
      if (entries === 0) return 0;
      const jumps = installs || !values[from] || entries < 0 || entries >= INDEX_JUMP;
      installs = false;
      return jumps || ready.slice(from, to + 1).includes(0) ? null : entries;
    });
  }

  /** Returns the current rate, averaged over three samples so that the number is readable. */
  rate(name, filter) {
    return this.current(this.rates(name, filter));
  }

  current(rates) {
    if (!this.#isLive) return null;
    const latest = (this.data.stepwise ? rates : rates.slice(-3))
      .filter(rate => rate !== null)
      .slice(-3);
    return latest.length ? latest.reduce(add) / latest.length : null;
  }

  /**
   * Returns the mean of the durations that timers recorded in each sample, or null where there were
   * none.
   */
  means(name, filter) {
    const counts = this.rates(name + '.count', filter);
    return this.rates(name + '.sum', filter).map((sum, i) =>
      counts[i] && this.#sampled[i] ? sum / counts[i] : null,
    );
  }

  #sum(rows) {
    return this.data.times.map((time, i) => rows.reduce((sum, row) => add(sum, row[i]), null));
  }

  /** Spreads each increase over the time since the last reading, also if samples were missed. */
  #rates(values, increase) {
    const {times, stepwise} = this.data;
    const rates = values.map(() => null);
    let from = -1;
    let previous = -1;
    values.forEach((value, to) => {
      if (!this.#sampled[to]) return;
      // The first step of a full history has begun before it.
      const isReading =
        !stepwise ||
        (previous < 0
          ? times.length < SAMPLES
          : value > values[previous] || this.#endsStep(previous, to));
      previous = to;
      if (!isReading) return;
      const amount = value === null || from < 0 ? null : increase(values, from, to);
      if (amount !== null)
        rates.fill((1000 * amount) / (times[to] - times[from]), from + 1, to + 1);
      from = to;
    });
    return rates;
  }

  /** A step registry does not reveal when a step ends, but some bytes have been counted then. */
  #endsStep(from, to) {
    const counted = wire =>
      this.find(wire).some(({tags, values}) => tags.peer !== REMOVED && values[to] > values[from]);
    return (this.#stepEnds[to] ??= counted(SENT) || counted(RECEIVED));
  }
}

/** Before its first sample, a counter has counted nothing. */
function fromZero(values) {
  const first = values.findIndex(value => value !== null);
  return values.map((value, i) => (i < first ? 0 : value));
}

/** A counter that decreases, or returns, has started at 0. */
function increaseOf(values, from, to) {
  return values[to] >= values[from] ? values[to] - values[from] : values[to];
}
