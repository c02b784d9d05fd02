// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// cluster.json is a list of {id, age, arrival, report}; the first is this member's. Reports.java
// describes a report.

import {conditionIn, kindOf} from './conditions.js';
import {appliesLate, flowOf, lagTrend, rateOf} from './trends.js';

const FRESH_MILLIS = 4000;
// A report arrives once a second, so an older one is from before its member's link was cut.
const RENEWAL_MILLIS = 1500;
// The peers' reports of so many polls may be from before a change that this member has seen.
const DOUBTFUL_REPORTS = 2;
const KEPT_REPORTS = 16;
const KEPT_MILLIS = 20_000;
// In seconds. A single long wait, or a single late probe, saturates a link for less than this.
export const SATURATED_CHECKS = 6;
// A sender whose buffers take a burst waits for nothing for a while.
const SATURATED_PAUSE_MILLIS = 5000;
const SILENT_MILLIS = 3500;
// An election or a restart of a group needs fewer reports than this.
const LASTING_REPORTS = 5;
// Two running members connect within this time, even after a backoff on a busy machine.
export const CONNECT_MILLIS = 10_000;
const MAX_CONDITION_CHARS = 80;
const MAX_LINKS = 128;
const MAX_EVENTS = 240;
const ID = /^[0-9a-f]{1,16}$/;
export const FLOWING = ['connected', 'saturated'];
// The states of a link or a member during a start, a join or an orderly stop.
export const PLANNED = ['connecting', 'stopped'];

/**
 * The latest reports of all members. The admin tool's ClusterState derives the same states of links
 * and members, and cluster-states.json tests both.
 */
export class Cluster {
  #recent = new Map();
  #ages = new Map();
  // The difference between this member's wall time and each member's clock.
  #offsets = new Map();
  #events = new Map();
  #notes = new Map();
  #links = new Map();
  #transfers = new Map();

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
      this.#offsets.set(id, arrival - parsed.time);
      this.#noteEvents(parsed, arrival);
    }
    this.local = list[0]?.id;
    this.reports = [...this.#ages.keys()].map(id => this.report(id)).filter(Boolean);
    const peers = this.reports.flatMap(report => [report.id, ...Object.keys(report.links)]);
    // A member's transport may have no recorder, and then its report has no links.
    this.ids = [...new Set([...peers, ...this.#members()])].filter(id => !this.#wasRemoved(id));
    this.#noteSnapshots();
  }

  /** Nodes keep a removed member as a peer for some seconds, so that it learns of its removal. */
  #wasRemoved(id) {
    const own = this.report(this.local);
    const listed = this.reports.flatMap(membersIn);
    return (
      (!this.report(id) && listed.length > 0 && !listed.includes(id)) ||
      // The peers' reports may be from before the removal.
      (!own?.links[id] &&
        listOf(own?.events, MAX_EVENTS).some(({name, peer}) => name === 'removed' && peer === id))
    );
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
      const since = report.links[peer]?.since;
      known.set(key, {
        name,
        peer,
        count,
        amount,
        reporter: report.id,
        duration: until - time,
        time: known.get(key)?.time ?? arrival - age,
        since: Number.isFinite(since) ? since + arrival - report.time : -Infinity,
      });
    }
    this.#events.set(
      report.id,
      new Map([...known].sort((a, b) => a[1].time - b[1].time).slice(-MAX_EVENTS)),
    );
  }

  /**
   * Returns the {name, reporter, peer, time, duration, count, amount, since} events of all members, with
   * this member's wall time.
   */
  events() {
    return [...this.#events.values()].flatMap(known => [...known.values()]);
  }

  /**
   * Returns the {from, until} wall times between which a member's process is known to have had a
   * peer, from its first connection to its latest report. An older member does not report the first.
   */
  acquaintance(id, peer) {
    const report = this.report(id);
    const link = report?.links[peer];
    if (!link) return undefined;
    const since = link.since ?? (FLOWING.includes(link.state) ? -Infinity : Infinity);
    const offset = this.#offsets.get(id);
    return {from: since + offset, until: report.time + offset};
  }

  /** Remembers the lags at the latest samples, since the meters lack them. A poll may skip one. */
  note({times}) {
    const now = new Map(this.ids.map(id => [id, this.lag(id)]));
    const at = (time, i) =>
      i === times.length - 1
        ? now
        : (this.#notes.get(time) ?? (i === times.length - 2 ? now : undefined));
    this.#notes = new Map(times.map((time, i) => [time, at(time, i)]));
  }

  lagAt(id, time) {
    return this.#notes.get(time)?.get(id) ?? null;
  }

  /** Returns a member's report, unless it is too old to be shown as current. */
  report(id) {
    function isLost(own) {
      const {state, phase} = own?.links[id] ?? {};
      return state === 'cut' && !['CONNECTING', 'JOINING'].includes(phase);
    }
    const isCut = at => isLost(this.#recent.get(this.local)?.at(at));
    // The last report of a member that has just died would make its link look one-way.
    const maxAge = isCut(-1) ? (isCut(-2) ? RENEWAL_MILLIS : -1) : FRESH_MILLIS;
    return this.#ages.get(id) <= maxAge ? this.#recent.get(id).at(-1) : undefined;
  }

  /** Returns the name of a member's condition, or of the lag that it hides. A transport has none. */
  condition(id) {
    const reported = conditionIn(this.report(id));
    if (reported !== 'READY') return reported;
    const leaders = this.report(id).lags ? this.reports : [this.#leader()].filter(Boolean);
    const trend = leaders.map(leader => lagTrend(this.#recent.get(leader.id), id)).find(Boolean);
    return trend ?? (appliesLate(this.#recent.get(id)) ? 'LAGGING' : reported);
  }

  /** Returns whether a member's condition is more than a lag or a step of an ordinary change. */
  isFaulty(id) {
    const kind = kindOf(this.condition(id));
    if (kind !== 'outage') return kind === 'fault';
    // Without links, a member has yet to join, or has shut down.
    return (
      !this.connectingPeers(id).length &&
      this.stays(
        id,
        report => kindOf(conditionIn(report)) === 'outage' && Object.keys(report.links).length > 0,
      )
    );
  }

  /** Returns the members to or from which a member's link is still being set up. */
  connectingPeers(id) {
    return this.ids
      .filter(
        peer =>
          peer !== id &&
          [this.link(id, peer), this.link(peer, id)].some(({state}) => state === 'connecting'),
      )
      .sort(compareIds);
  }

  /** Returns a member's condition in its own words, which may have details. */
  phrase(id) {
    const report = this.report(id);
    const name = this.condition(id);
    const text =
      name === conditionIn(report) ? report.condition : name.toLowerCase().replace('_', ' ');
    return String(text ?? 'running')
      .replace(/[^ -~]/g, '?')
      .slice(0, MAX_CONDITION_CHARS);
  }

  #members() {
    return membersIn(this.report(this.local));
  }

  /** Returns whether this member is shutting down, so that it no longer sees the others. */
  isStopping() {
    const says = ['STOPPING', 'STOPPED'].includes(this.condition(this.local));
    return (says && !this.isFaulty(this.local)) || this.isRemoved();
  }

  /** Returns whether this member has left the members. One that joins is an outsider too. */
  isRemoved() {
    if (!this.isOutsider()) return false;
    const links = Object.values(this.report(this.local).links);
    const wasMember = old =>
      conditionIn(old) === 'READY' &&
      membersIn(old).includes(this.local) &&
      links.some(({since}) => since <= old.time);
    return (
      this.#recent.get(this.local).some(wasMember) ||
      (links.length > 0 && links.every(({phase}) => phase === 'STOPPED'))
    );
  }

  /** Returns whether this member knows the members, and is none of them. */
  isOutsider() {
    return this.#members().length > 0 && !this.#members().includes(this.local);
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
        report => conditionIn(report) !== 'NO_LEADER' && report.gauges[`member.leader/${id}`] === 1,
      );
    const isHidden = id =>
      this.report(id)?.condition === undefined && !['down', 'stopped'].includes(this.absence(id));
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
    return Number.isFinite(missing) && conditionIn(this.report(id)) !== 'READY'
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
    return this.reports.flatMap(({id, links, authenticationFailures}) => {
      const peerAt = url =>
        Object.keys(links).find(peer => String(links[peer].urls).split(',').includes(url));
      // A ready member needs no other URL, and a peer's text is untrusted.
      const isSearching = id === this.local && conditionIn(this.report(id)) !== 'READY';
      return listOf(authenticationFailures, MAX_LINKS)
        .filter(url => isSearching || peerAt(url))
        .map(url => [id, peerAt(url) ?? url]);
    });
  }

  /**
   * Returns a member's description of its link to a peer. The member cannot see that an unreachable
   * peer runs, so the other reports correct the phase.
   */
  #end(id, peer) {
    const link = this.report(id)?.links[peer];
    if (!link?.phase || link.phase === 'JOINING') return link;
    if (link.age >= CONNECT_MILLIS && this.#hasRun(peer)) return {...link, phase: undefined};
    const isBack = this.#streamsTo(peer).some(({age}) => age < link.age);
    return isBack ? {...link, phase: 'CONNECTING'} : link;
  }

  /** Returns whether a member has run for long enough to connect to all its peers. */
  #hasRun(id) {
    return [...Object.values(this.report(id)?.links ?? {}), ...this.#streamsTo(id)].some(
      ({age}) => age >= CONNECT_MILLIS,
    );
  }

  #streamsTo(id) {
    return this.reports
      .map(({links}) => links[id])
      .filter(link => FLOWING.includes(link?.state) && link.phase !== 'STOPPED');
  }

  /** Returns 'stopped', 'connecting' or 'down' for a member without a report, if others know. */
  absence(id) {
    if (this.report(id)) return undefined;
    const links = this.reports.map(report => this.#end(report.id, id)).filter(Boolean);
    const isCut = ({state}) => state === 'cut';
    const says = phase => links.some(link => isCut(link) && link.phase === phase);
    if (says('STOPPED')) return 'stopped';
    if (!links.every(isCut))
      return this.#returns(id) && links.some(isCut) ? 'connecting' : undefined;
    // To a member that has just started, a peer that is long dead is new too.
    if (says('JOINING') || (links.length && links.every(({phase}) => phase))) return 'connecting';
    // A single report cannot show whether a peer is down or this member is cut off.
    return this.reports.length > 1 ? 'down' : undefined;
  }

  /** Returns whether this member has neither a link to a peer nor a report of one, unplanned. */
  isIsolated() {
    const links = Object.entries(this.report(this.local).links);
    return (
      this.reports.length === 1 &&
      links.every(([, {state}]) => state === 'cut') &&
      links.some(([id]) => !this.absence(id))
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
    const [own, other] = [this.#end(from, to), this.#end(to, from)];
    const state = this.#state(from, to, own, other);
    // A snapshot needs no streams.
    const carries =
      state === 'connecting' && this.#transfers.has(`${from} ${to}`) && (own ?? other);
    if (!FLOWING.includes(state) && !carries) return {state};
    // The sender's counters include what waits in its buffers, so they are only the fallback.
    const hints = {sender: own, role: this.role(from)};
    const flow = other
      ? flowOf(this.#recent.get(to), from, 'receive', hints)
      : flowOf(this.#recent.get(from), to, 'send', hints);
    return {state, rtt: (own ?? other).rtt, saved: own?.saved, ...flow};
  }

  #state(from, to, own, other) {
    const absences = [this.absence(from), this.absence(to)];
    const absence = ['down', ...PLANNED].find(one => absences.includes(one));
    if (absence) return absence;
    if (own?.dropsSent || other?.dropsReceived) {
      return own?.dropsReceived || other?.dropsSent ? 'cut' : 'one-way';
    }
    const state = linkState(own, other);
    if (state === 'unknown' || FLOWING.includes(state)) return state;
    // A joining member learns of its peers as it catches up.
    const expects = (id, link) =>
      link ? link.phase : ![undefined, 'READY'].includes(conditionIn(this.report(id)));
    if (expects(from, own) || expects(to, other)) return 'connecting';
    // A host that stops closes its streams one by one.
    const isStopping = id => conditionIn(this.report(id)) === 'STOPPING';
    if (state === 'blocked' && [from, to].some(isStopping)) return 'stopped';
    // While a member returns, the reports of two ends may be from different moments.
    if (state !== 'cut' && [from, to].some(id => this.#returns(id))) return 'connecting';
    return [from, to].some(id => this.#hasJustLost(id)) ? 'unknown' : state;
  }

  /** Returns whether a member has just connected to another. */
  #returns(id) {
    return this.reports
      .map(report => this.#end(report.id, id))
      .some(link => link?.phase && link.state !== 'cut');
  }

  /** Until the others have reported again, a member that has died would look like a cut link. */
  #hasJustLost(id) {
    const states = this.#recent
      .get(this.local)
      .slice(-DOUBTFUL_REPORTS - 1)
      .map(({links}) => links[id]?.state);
    return (
      this.reports.length > 1 &&
      !this.report(id) &&
      states.at(-1) === 'cut' &&
      states.some(state => FLOWING.includes(state))
    );
  }

  /**
   * Returns whether a link has been saturated for a while. Its sender's event knows for how long.
   */
  staysSaturated(from, to) {
    const report = this.report(from);
    return (
      this.report(to)?.links[from]?.thin === true ||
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

  /** Returns whether a member has recently dropped messages on a link that had no outage. */
  drops(id, peer) {
    const reports = this.report(id) ? this.#recent.get(id) : [];
    const isUp = ({links}) => FLOWING.includes(links[peer]?.state);
    return rateOf(reports.slice(reports.findLastIndex(one => !isUp(one)) + 1), peer, 'dropped') > 0;
  }

  /** Returns whether the leader's heartbeats to a member get no response. */
  isSilent(id) {
    const reports = this.#recent.get(this.#leader()?.id) ?? [];
    const rate = name => rateOf(reports, id, name, SILENT_MILLIS);
    return (
      !reports.at(-1)?.links[id]?.phase &&
      rate('send.heartbeat') > 0 &&
      rate('receive.heartbeat') === 0 &&
      rate('receive.append') === 0
    );
  }

  /**
   * Returns whether a member's reports have met a test for several seconds, in which no peer of it
   * was starting or stopping.
   */
  stays(id, test) {
    const reports = this.report(id) ? this.#recent.get(id).slice(-LASTING_REPORTS) : [];
    const isCalm = ({links}) => Object.values(links).every(({phase}) => !phase);
    return reports.filter(report => isCalm(report) && test(report)).length === LASTING_REPORTS;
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
    return [...this.#transfers.values()];
  }

  #noteSnapshots() {
    const found = new Map();
    // The receiver's progress comes first, because the sender's includes what is still in its
    // buffers.
    for (const direction of ['receive', 'send']) {
      for (const {id, snapshots} of this.reports) {
        for (const {peer, progress, size} of listOf(snapshots, MAX_LINKS).filter(
          one => one.direction === direction && matches(one.peer, ID) && isCount(one.progress),
        )) {
          const [from, to] = direction === 'send' ? [id, peer] : [peer, id];
          const key = `${from} ${to}`;
          const known = found.get(key) ?? {from, to, direction, counted: progress};
          found.set(key, {...known, size: isCount(size) ? size : known.size});
        }
      }
    }
    for (const [key, now] of found) {
      // One end's report comes earlier or stays longer than the other's. Only if the same end
      // counts less has another transfer begun.
      const before = this.#transfers.get(key);
      const isNew = !before || (before.direction === now.direction && now.counted < before.counted);
      now.progress = isNew ? now.counted : Math.max(now.counted, before.progress);
    }
    this.#transfers = found;
  }
}

/**
 * Returns the state of one direction of a link, from the descriptions of its sender and its
 * receiver.
 */
function linkState(own, other) {
  if (own ? own.blocked && FLOWING.includes(own.state) : other?.blocked && other.state !== 'cut') {
    return 'blocked';
  }
  // The sender notices nothing until its buffers are full, which can take a minute.
  if (other?.thin && (own ?? other).state === 'connected') return 'saturated';
  if (own) return own.state === 'cut' && FLOWING.includes(other?.state) ? 'one-way' : own.state;
  return other ? (other.state === 'cut' ? 'cut' : 'connected') : 'unknown';
}

const membersIn = report =>
  Object.keys(report?.gauges ?? {})
    .filter(name => name.startsWith('member.voter/'))
    .map(name => name.split('/')[1]);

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
