// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// cluster.json is a list of {id, age, arrival, report}; the first is this member's. Reports.java
// describes a report.

import {appliesLate, flowOf, lagTrend, rateOf} from './trends.js';

const FRESH_MILLIS = 4000;
// A report arrives once a second, so an older one is from before its member's link was cut.
const RENEWAL_MILLIS = 1500;
const KEPT_REPORTS = 16;
const KEPT_MILLIS = 20_000;
// In seconds. A single long wait, or a single late probe, saturates a link for less than this.
const SATURATED_CHECKS = 6;
// A sender whose buffers take a burst waits for nothing for a while.
const SATURATED_PAUSE_MILLIS = 5000;
const SILENT_MILLIS = 3500;
// An election or a restart of a group needs fewer reports than this.
const LASTING_REPORTS = 5;
const MAX_CONDITION_CHARS = 80;
const MAX_LINKS = 128;
const MAX_EVENTS = 240;
const ID = /^[0-9a-f]{1,16}$/;
// The conditions that may pass without an operator.
export const TRANSIENT = [
  'starting',
  'catching up',
  'lagging',
  'falling behind',
  'awaiting promotion',
  'being removed',
];
export const FLOWING = ['connected', 'saturated'];

/** The latest reports of all members. */
export class Cluster {
  #recent = new Map();
  #ages = new Map();
  #events = new Map();
  #notes = new Map();
  #links = new Map();

  update(list) {
    this.#ages = new Map();
    this.#links = new Map();
    const own = clusterOf(parse(list[0]?.report));
    for (const {id, age, arrival, report} of list) {
      const parsed = parse(report);
      // Another member, or a host of another cluster with the same id, may have taken over the URL.
      if (parsed?.id !== id || (own && (clusterOf(parsed) ?? own) !== own)) continue;
      const kept = (this.#recent.get(id) ?? []).filter(
        old => old.time < parsed.time && parsed.time - old.time <= KEPT_MILLIS,
      );
      this.#recent.set(id, [...kept.slice(1 - KEPT_REPORTS), parsed]);
      this.#ages.set(id, age);
      this.#noteEvents(parsed, arrival);
    }
    this.local = list[0]?.id;
    this.reports = [...this.#ages.keys()].map(id => this.report(id)).filter(Boolean);
    const peers = this.reports.flatMap(report => [report.id, ...Object.keys(report.links)]);
    // A member's transport may have no recorder, and then its report has no links.
    this.ids = [...new Set([...peers, ...this.#members()])];
  }

  /**
   * Keeps each member's events, also beyond its restart. A peer's events are untrusted, and it
   * cannot displace those of others.
   */
  #noteEvents(report, arrival) {
    const known = this.#events.get(report.id) ?? new Map();
    for (const {name, peer, time, until, count, amount} of listOf(report.events, MAX_EVENTS)) {
      const age = Number.isSafeInteger(time) ? report.time - time : NaN;
      if (
        !matches(name, /^[a-z-]{1,32}$/) ||
        !matches(peer, /^([0-9a-f]{0,16}|unknown)$/) ||
        !Number.isSafeInteger(until) ||
        ![count, amount].every(isCount) ||
        !(age >= 0 && age < arrival)
      )
        continue;
      // The members' clocks may differ, so the age counts. The first result stays, or the row would
      // jitter.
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

  /**
   * Returns the {name, reporter, peer, time, duration, count, amount} events of all members, with
   * this member's wall time.
   */
  events() {
    return [...this.#events.values()].flatMap(known => [...known.values()]);
  }

  /**
   * Remembers the lags and the flows of this member's slow links at the latest samples, since its
   * meters lack them. A poll may skip one sample.
   */
  note({times}) {
    const ways = this.ids.flatMap(id => [
      [this.local, id],
      [id, this.local],
    ]);
    const now = {
      lags: new Map(this.ids.map(id => [id, this.lag(id)])),
      flows: new Map(
        ways.filter(way => this.#isSlow(...way)).map(way => [way.join(' '), this.link(...way)]),
      ),
    };
    const at = (time, i) =>
      i === times.length - 1
        ? now
        : (this.#notes.get(time) ?? (i === times.length - 2 ? now : undefined));
    this.#notes = new Map(times.map((time, i) => [time, at(time, i)]));
  }

  #isSlow(from, to) {
    const {state, channels} = this.link(from, to);
    return channels && (state === 'saturated' || channels.snapshot > 0);
  }

  lagAt(id, time) {
    return this.#notes.get(time)?.lags.get(id) ?? null;
  }

  slowFlowAt(from, to, time) {
    return this.#notes.get(time)?.flows.get(`${from} ${to}`);
  }

  /** Returns a member's report, unless it is too old to be shown as current. */
  report(id) {
    const isCut = at => this.#recent.get(this.local)?.at(at)?.links[id]?.state === 'cut';
    // The last report of a member that has just died would make its link look one-way.
    const maxAge = isCut(-1) ? (isCut(-2) ? RENEWAL_MILLIS : -1) : FRESH_MILLIS;
    return this.#ages.get(id) <= maxAge ? this.#recent.get(id).at(-1) : undefined;
  }

  /** Returns the condition that a member reports, unless that hides a lag. A transport has none. */
  condition(id) {
    const reported = this.report(id)?.condition;
    if (reported !== 'ready') {
      return reported === undefined
        ? undefined
        : String(reported)
            .replace(/[^ -~]/g, '?')
            .slice(0, MAX_CONDITION_CHARS);
    }
    const leaders = this.report(id).lags ? this.reports : [this.#leader()].filter(Boolean);
    const trend = leaders.map(leader => lagTrend(this.#recent.get(leader.id), id)).find(Boolean);
    return trend ?? (appliesLate(this.#recent.get(id)) ? 'lagging' : reported);
  }

  #members() {
    const names = Object.keys(this.report(this.local)?.gauges ?? {});
    return names.filter(name => name.startsWith('member.voter/')).map(name => name.split('/')[1]);
  }

  /** Returns the voters that this member knows of. Hosts and transports have none. */
  voters() {
    return this.#members().filter(id => this.report(this.local).gauges[`member.voter/${id}`] === 1);
  }

  /**
   * Returns the id of the leader. One without a report counts if a member is ready to follow it.
   */
  leader() {
    const isFollowed = id =>
      this.reports.some(
        ({condition, gauges}) => condition !== 'no leader' && gauges[`member.leader/${id}`] === 1,
      );
    const isHidden = id => this.report(id)?.condition === undefined && !this.isDown(id);
    return this.#leader()?.id ?? this.ids.find(id => isHidden(id) && isFollowed(id));
  }

  age(id) {
    return this.#ages.get(id);
  }

  /**
   * A member's own report decides. Without it, a member that is cut off from the leader must not
   * make that a follower.
   */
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

  /**
   * Returns the report of the leader. That of a dead one is still fresh when its successor is
   * elected.
   */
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
    // A new leader does not know the log of a member that needs a snapshot, but that member reports
    // its commit index.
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

  /**
   * Returns the pairs [member, other] whose requests fail to authenticate. The other is an id, or a
   * URL at which this member looks for its cluster.
   * @returns {string[][]}
   */
  authenticationFailures() {
    return this.reports.flatMap(({id, condition, links, authenticationFailures}) => {
      const peerAt = url =>
        Object.keys(links).find(peer => String(links[peer].urls).split(',').includes(url));
      // A ready member needs no other URL, and a peer's text is untrusted.
      const isSearching = id === this.local && condition !== 'ready';
      return listOf(authenticationFailures, MAX_LINKS)
        .filter(url => isSearching || peerAt(url))
        .map(url => [id, peerAt(url) ?? url]);
    });
  }

  /** A single report cannot show whether a peer is down or this member is cut off. */
  isDown(id) {
    return (
      !this.report(id) &&
      this.reports.length > 1 &&
      this.reports.every(report => (report.links[id]?.state ?? 'cut') === 'cut')
    );
  }

  /** Returns whether this member has peers, but neither a link to one nor a report of one. */
  isIsolated() {
    const links = Object.values(this.report(this.local).links);
    return (
      this.reports.length === 1 && links.length > 0 && links.every(({state}) => state === 'cut')
    );
  }

  /**
   * Returns {state, rtt, saved} of what one member sends to another, and the fields of `flowOf`.
   */
  link(from, to) {
    const key = `${from} ${to}`;
    if (!this.#links.has(key)) this.#links.set(key, this.#describe(from, to));
    return this.#links.get(key);
  }

  #describe(from, to) {
    const [own, other] = [this.report(from)?.links[to], this.report(to)?.links[from]];
    const state = this.isDown(from) || this.isDown(to) ? 'down' : linkState(own, other);
    if (!FLOWING.includes(state)) return {state};
    // The sender's counters include what waits in its buffers, so they are only the fallback.
    const hints = {sender: own, role: this.role(from)};
    const flow = other
      ? flowOf(this.#recent.get(to), from, 'receive', hints)
      : flowOf(this.#recent.get(from), to, 'send', hints);
    // The sender notices nothing until its buffers are full, which can take a minute.
    return {
      state: other && flow.isThin ? 'saturated' : state,
      rtt: (own ?? other).rtt,
      saved: own?.saved,
      ...flow,
    };
  }

  /**
   * Returns whether a link has been saturated for a while. Its sender's event knows for how long.
   */
  staysSaturated(from, to) {
    const report = this.report(from);
    return (
      (this.report(to) && this.link(from, to).isThin) ||
      listOf(report?.events, MAX_EVENTS).some(
        ({name, peer, count, until}) =>
          name === 'saturated' &&
          peer === to &&
          isCount(count) &&
          isCount(until) &&
          count >= SATURATED_CHECKS &&
          report.time - until <= SATURATED_PAUSE_MILLIS,
      )
    );
  }

  /** Returns whether a member has recently dropped messages on a link, for a harmful reason. */
  drops(id, peer) {
    return Boolean(this.report(id)) && rateOf(this.#recent.get(id), peer, 'dropped') > 0;
  }

  /** Returns whether the leader's heartbeats to a member get no response. */
  isSilent(id) {
    const reports = this.#recent.get(this.#leader()?.id) ?? [];
    const rate = name => rateOf(reports, id, name, SILENT_MILLIS);
    return (
      rate('send.heartbeat') > 0 && rate('receive.heartbeat') === 0 && rate('receive.append') === 0
    );
  }

  /** Returns whether a member's gauge has been above 0 for several seconds. */
  staysPositive(id, gauge) {
    const reports = this.report(id) ? this.#recent.get(id).slice(-LASTING_REPORTS) : [];
    return reports.filter(({gauges}) => gauges[gauge] > 0).length === LASTING_REPORTS;
  }

  /**
   * Returns the state of a direction in which no messages flow between this member and a peer, if
   * there is one.
   */
  fault(peer) {
    return [this.link(this.local, peer), this.link(peer, this.local)]
      .map(link => link.state)
      .find(state => state !== 'unknown' && !FLOWING.includes(state));
  }

  /**
   * Returns the {from, to, progress, size} snapshots in transit. The size is undefined if neither
   * end knows it.
   */
  snapshots() {
    const found = new Map();
    // The receiver's progress comes first, because the sender's includes what is still in its
    // buffers.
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
}

/**
 * Returns the state of one direction of a link, from the descriptions of its sender and its
 * receiver.
 */
function linkState(own, other) {
  if (own?.dropsSent || other?.dropsReceived) {
    return own?.dropsReceived || other?.dropsSent ? 'cut' : 'one-way';
  }
  if (own ? own.blocked && FLOWING.includes(own.state) : other?.blocked && other.state !== 'cut') {
    return 'blocked';
  }
  if (own) return own.state === 'cut' && FLOWING.includes(other?.state) ? 'one-way' : own.state;
  return other ? (other.state === 'cut' ? 'cut' : 'connected') : 'unknown';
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
      report.applied ?? 0,
      ...[report.stopped, report.atRisk].flatMap(groups =>
        groups ? [groups.count, ...groups.first.slice(), ...(groups.failures ?? []).slice()] : [],
      ),
    ];
    return Number.isFinite(report.time) &&
      links.length <= MAX_LINKS &&
      links.every(({state}) => [...FLOWING, 'one-way', 'cut'].includes(state)) &&
      Object.keys(report.links).every(id => ID.test(id)) &&
      [report.gauges, report.zones ?? {}, report.lags ?? {}, texts, ...links].every(plain)
      ? report
      : null;
  } catch {
    return null;
  }
}

/** Orders hexadecimal ids by their values. */
export const compareIds = (a = '', b = '') => a.length - b.length || a.localeCompare(b, 'en');
