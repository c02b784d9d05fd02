// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// cluster.json is a list of {id, age, arrival, report}; the first is this member's. Reports.java
// describes a report.

import {CLASSES} from './glossary.js';
import {events} from './timeline.js';

const FRESH_MILLIS = 4000;
const RATE_SAMPLES = 4;
const MAX_LINKS = 128;
const MAX_EVENTS = 240;
const ID = /^[0-9a-f]{1,16}$/;
export const FLOWING = ['connected', 'saturated'];
/** The latest reports of all members. */
export class Cluster {
  #recent = new Map();
  #ages = new Map();
  #events = new Map();
  #lags = new Map();

  update(list) {
    this.#ages = new Map();
    const own = clusterOf(parse(list[0]?.report));
    for (const {id, age, arrival, report} of list) {
      const parsed = parse(report);
      // Another member, or a host of another cluster with the same id, may have taken over the URL.
      if (parsed?.id !== id || (own && (clusterOf(parsed) ?? own) !== own)) continue;
      const kept = (this.#recent.get(id) ?? []).filter(
        old => old.time < parsed.time && parsed.time - old.time <= RATE_SAMPLES * 1000,
      );
      this.#recent.set(id, [...kept.slice(-2 * RATE_SAMPLES), parsed]);
      this.#ages.set(id, age);
      this.#noteEvents(parsed, arrival);
    }
    this.local = list[0]?.id;
    this.reports = [...this.#ages.keys()].map(id => this.report(id)).filter(Boolean);
    this.ids = [
      ...new Set(this.reports.flatMap(report => [report.id, ...Object.keys(report.links)])),
    ];
  }

  /** Keeps each member's events, also beyond its restart. A peer's events are untrusted, and it cannot displace those of others. */
  #noteEvents(report, arrival) {
    const known = this.#events.get(report.id) ?? new Map();
    for (const {name, peer, time, until, count, amount} of listOf(report.events, MAX_EVENTS)) {
      const age = report.time - time;
      if (
        !matches(name, /^[a-z-]{1,32}$/) ||
        !matches(peer, /^([0-9a-f]{0,16}|unknown)$/) ||
        ![time, until].every(Number.isSafeInteger) ||
        ![count, amount].every(isCount) ||
        !(age >= 0 && age < arrival)
      )
        continue;
      // The members' clocks may differ, so the age counts. The first result stays, or the row would jitter.
      const key = `${name} ${peer} ${time}`;
      known.set(key, {
        name,
        peer,
        count,
        amount,
        reporter: report.id,
        duration: until - time,
        time: known.get(key)?.time ?? arrival - age,
      });
    }
    this.#events.set(
      report.id,
      new Map([...known].sort((a, b) => a[1].time - b[1].time).slice(-MAX_EVENTS)),
    );
  }

  /** Returns the {name, reporter, peer, time, duration, count, amount} events of all members, with this member's wall time. */
  events() {
    return [...this.#events.values()].flatMap(known => [...known.values()]);
  }

  /** Remembers the reported lags at the latest samples, since only a leader has their history. A poll may skip one sample. */
  noteLags({times}) {
    const now = new Map(this.ids.map(id => [id, this.lag(id)]));
    this.#lags = new Map(
      times.map((time, i) => [
        time,
        this.#lags.get(time) ?? (i < times.length - 2 ? undefined : now),
      ]),
    );
  }

  lagAt(id, time) {
    return this.#lags.get(time)?.get(id) ?? null;
  }

  /** Returns a member's report, unless it is too old to be shown as current. */
  report(id) {
    return this.#ages.get(id) <= FRESH_MILLIS ? this.#recent.get(id).at(-1) : undefined;
  }

  age(id) {
    return this.#ages.get(id);
  }

  /** A member's own report decides. Without it, a member that is cut off from the leader must not make that a follower. */
  role(id) {
    const values = name =>
      (this.report(id)?.gauges[`${name}/${id}`] === undefined
        ? this.reports
        : [this.report(id)]
      ).map(report => report.gauges[`${name}/${id}`]);
    return (this.#leader() ? this.#leader().id === id : values('member.leader').includes(1))
      ? 'leader'
      : {0: 'learner', 1: 'follower'}[values('member.voter').find(value => value !== undefined)];
  }

  /** Returns the report of the leader. That of a dead one is still fresh when its successor is elected. */
  #leader() {
    return this.reports
      .filter(({id, gauges}) => gauges[`member.leader/${id}`] === 1)
      .sort((a, b) => b.gauges['node.term'] - a.gauges['node.term'])[0];
  }

  /** Returns the largest lag that a leader reports for a member, or for the replicas of a host. */
  lag(id) {
    const all = (
      this.report(this.local)?.lags
        ? this.reports.map(report => report.lags?.[id])
        : [this.#leader()?.gauges[`member.lag/${id}`]]
    ).filter(Number.isFinite);
    if (all.length) return all.includes(-1) ? null : Math.max(...all);
    // A new leader does not know the log of a member that needs a snapshot, but that member reports its commit index.
    const missing = this.#leader()?.committed - this.report(id)?.committed;
    return Number.isFinite(missing) && this.report(id).condition !== 'ready'
      ? Math.max(0, missing)
      : null;
  }

  /** The other hosts remember the zone of one that is down. */
  zone(id) {
    return [this.report(id), ...this.reports].map(report => report?.zones?.[id]).find(Boolean);
  }

  urls(id) {
    return this.reports.map(report => report.links[id]?.urls).find(Boolean);
  }

  /** A single report cannot show whether a peer is down or this member is cut off. */
  isDown(id) {
    return (
      !this.report(id) &&
      this.reports.length > 1 &&
      this.reports.every(report => (report.links[id]?.state ?? 'cut') === 'cut')
    );
  }

  /** Returns {state, rate, rtt, saved, classes} of what one member sends to another, as reported by either. */
  link(from, to) {
    const [own, other] = [this.report(from)?.links[to], this.report(to)?.links[from]];
    if (this.isDown(from) || this.isDown(to)) return {state: 'down'};
    if (own?.dropsSent || other?.dropsReceived)
      return {state: own?.dropsReceived || other?.dropsSent ? 'cut' : 'one-way'};
    if (own ? own.blocked && FLOWING.includes(own.state) : other?.blocked && other.state !== 'cut')
      return {state: 'blocked'};
    if (own) {
      const state =
        own.state === 'cut' && other && other.state !== 'cut' && other.state !== 'one-way'
          ? 'one-way'
          : own.state;
      return {
        state,
        rate: this.#rate(from, to, 'sent'),
        rtt: own.rtt,
        saved: own.saved,
        classes: this.#classes(from, to, 'send'),
      };
    }
    return other
      ? {
          state: other.state === 'cut' ? 'cut' : 'connected',
          rate: this.#rate(to, from, 'received'),
          rtt: other.rtt,
          classes: this.#classes(to, from, 'receive'),
        }
      : {state: 'unknown'};
  }

  /** Returns the state of a direction in which no messages flow between this member and a peer, if there is one. */
  fault(peer) {
    return [this.link(this.local, peer), this.link(peer, this.local)]
      .map(link => link.state)
      .find(state => state !== 'unknown' && !FLOWING.includes(state));
  }

  /** Returns the {from, to, progress, size} snapshots in transit. The size is undefined if neither end knows it. */
  snapshots() {
    const found = new Map();
    // The receiver's progress comes first, because the sender's includes what is still in its buffers.
    for (const direction of ['receive', 'send']) {
      for (const {id, snapshots} of this.reports) {
        for (const {peer, progress, size} of listOf(snapshots, MAX_LINKS).filter(
          one => one.direction === direction && matches(one.peer, ID) && isCount(one.progress),
        )) {
          const [from, to] = direction === 'send' ? [id, peer] : [peer, id];
          const known = found.get(`${from} ${to}`);
          found.set(`${from} ${to}`, {
            from,
            to,
            progress: known?.progress ?? progress,
            size: isCount(size) ? size : known?.size,
          });
        }
      }
    }
    return [...found.values()];
  }

  #classes(id, peer, direction) {
    return [...CLASSES.keys()]
      .map(name => ({name, total: this.report(id).links[peer][`${direction}.${name}`]}))
      .filter(({total}) => total > 0)
      .map(one => ({...one, rate: this.#rate(id, peer, `${direction}.${one.name}`)}));
  }

  #rate(id, peer, name) {
    const known = this.#recent.get(id).filter(report => report.links[peer]);
    const [first, last] = [known[0], known.at(-1)];
    const increase = last.links[peer][name] - (first.links[peer][name] ?? 0);
    return last.time > first.time && increase >= 0
      ? (1000 * increase) / (last.time - first.time)
      : null;
  }
}

/** Only a host names its cluster, and it names 0 while it waits for one. */
const clusterOf = report => (report?.cluster === '0' ? undefined : report?.cluster);

const listOf = (value, max) => (Array.isArray(value) ? value.slice(0, max).filter(Boolean) : []);
const isCount = value => Number.isSafeInteger(value) && value >= 0;
const matches = (text, pattern) => typeof text === 'string' && pattern.test(text);

function parse(text) {
  try {
    const report = JSON.parse(text);
    // A peer's report must neither break the page nor make the matrix huge.
    const plain = value => Object.values(value).every(field => typeof field !== 'object');
    const links = Object.values(report.links);
    const texts = [
      report.condition ?? '',
      report.committed ?? 0,
      ...[report.stopped, report.atRisk].flatMap(groups =>
        groups ? [groups.count, ...groups.first.slice(), ...(groups.failures ?? []).slice()] : [],
      ),
    ];
    return Number.isFinite(report.time) &&
      links.length <= MAX_LINKS &&
      Object.keys(report.links).every(id => ID.test(id)) &&
      [report.gauges, report.zones ?? {}, texts, ...links].every(plain)
      ? report
      : null;
  } catch {
    return null;
  }
}
