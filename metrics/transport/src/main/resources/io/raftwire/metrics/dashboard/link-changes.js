// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// Joins the members' events about their links into changes of a member or of a single link.
//
// A member that has lost a peer cannot tell why. A restart erases a member's events, so their lack
// proves nothing either. The link is blamed only on evidence that the peer was running.

import {CONNECT_MILLIS, compareIds} from './cluster.js';

// Within this time, the events of two members are taken for the same one.
export const SIMULTANEOUS_MILLIS = 5000;

// The members notice a lost connection after their own timeouts, and dial again after a backoff.
export const LINK_CHANGE_MILLIS = 10_000;

// The times of two members' events are comparable only within the delay of their reports.
const JITTER_MILLIS = 1000;

const LOSSES = ['cut', 'stopped'];
const RETURNS = ['restored', 'restarted'];

/**
 * @typedef {object} Event
 * @property {string} name
 * @property {string} reporter
 * @property {string} peer
 * @property {number} time
 * @property {number} since when the reporter's process first connected to the peer
 *
 * @typedef {Event & {until: number, end?: Event}} Outage a loss of a peer, with the return if any
 * @typedef {{name: string, time: number, member?: string, ends?: string[]}} Change
 * @typedef {{from: number, until: number}} Period
 *
 * @typedef {object} Cluster
 * @property {string} local
 * @property {string[]} ids
 * @property {() => boolean} isRemoved
 * @property {(id: string, peer: string) => Period | undefined} acquaintance
 */

/**
 * Returns the outages and their ends. Each has the `member` that it concerns, or the `ends` of a
 * single link.
 * @param {Event[]} events the oldest first
 * @param {Cluster} cluster
 * @returns {Change[]}
 */
export function linkChanges(events, cluster) {
  // The peers of a removed member run on without it.
  const removed = cluster.isRemoved() ? cluster.local : undefined;
  const all = outagesIn(withMissedRestarts(events, cluster)).filter(
    ({reporter, until}) => reporter !== removed || until < Infinity,
  );
  const open = new Set(all);
  /** @type {Change[]} */
  const changes = [];
  for (const first of open) {
    const {subject, joined} = explain(first, [...open], all, cluster);
    joined.forEach(one => open.delete(one));
    // An older member takes an orderly stop for a cut.
    const stopped = joined.some(({name, peer}) => name === 'stopped' && peer === subject?.member);
    // A peer that runs on also ends its streams in order, if it removes this member.
    if (!subject || (!stopped && joined.every(({name}) => name === 'stopped'))) continue;
    changes.push({name: stopped ? 'stopped' : 'cut', time: first.time, ...subject});
    const ends = joined.flatMap(({end}) => end ?? []);
    if (ends.length) {
      const time = Math.min(...ends.map(end => end.time));
      const restarted = stopped && ends.some(({name}) => name === 'restarted');
      changes.push({name: restarted ? 'restarted' : 'restored', time, ...subject});
    }
  }
  return changes;
}

/**
 * Returns the additions and removals of peers, each once.
 * @param {Event[]} events the oldest first
 * @param {Cluster} cluster
 * @returns {Change[]}
 */
export function peerChanges(events, cluster) {
  /** @type {Map<string, string>} */
  const last = new Map();
  return events.flatMap(({name, peer, time}) => {
    // To a member that joins, the old ones are new.
    const isOld =
      name === 'added' && cluster.ids.some(id => knew(cluster, id, peer, time - JITTER_MILLIS));
    if (!['added', 'removed'].includes(name) || isOld || last.get(peer) === name) return [];
    last.set(peer, name);
    return {name, time, member: peer};
  });
}

/**
 * Adds a cut where a member has missed the restart of a peer that another has seen. It replaces the
 * cut that the member reports once it has given up waiting.
 * @param {Event[]} events
 * @param {Cluster} cluster
 * @returns {Event[]}
 */
function withMissedRestarts(events, cluster) {
  const outages = outagesIn(events);
  /** @type {(one: Event, other: Event) => boolean} */
  const isSameLink = (one, other) => one.reporter === other.reporter && one.peer === other.peer;
  /** @param {Event} start */
  const lasts = start =>
    !outages.some(
      one =>
        isSameLink(one, start) && one.time > start.time && one.time - start.time < CONNECT_MILLIS,
    );
  const restarts = events.filter(one => one.name === 'restarted' && lasts(one));
  let result = events;
  for (const stop of outages.filter(({name}) => name === 'stopped')) {
    const known = cluster.acquaintance(stop.reporter, stop.peer);
    const start = restarts.find(({peer, time}) => peer === stop.peer && time > stop.time);
    if (!start || !known || known.from > stop.time) continue;
    if (Math.min(stop.until, known.until) - start.time < CONNECT_MILLIS) continue;
    result = result
      .filter(one => !(one.name === 'cut' && one.time === stop.until && isSameLink(one, stop)))
      .concat({...stop, name: 'cut', time: start.time});
  }
  return result.toSorted((a, b) => a.time - b.time);
}

/**
 * @param {Event[]} events
 * @returns {Outage[]}
 */
function outagesIn(events) {
  const changes = events.filter(({name}) => LOSSES.includes(name) || RETURNS.includes(name));
  return changes.flatMap((loss, i) => {
    if (!LOSSES.includes(loss.name)) return [];
    const next = changes
      .slice(i + 1)
      .find(({reporter, peer}) => reporter === loss.reporter && peer === loss.peer);
    const end = next && RETURNS.includes(next.name) ? next : undefined;
    return {...loss, until: next?.time ?? Infinity, end};
  });
}

/**
 * Returns what an outage is about, unless it is too early to say, and all reports of it.
 * @param {Outage} first
 * @param {Outage[]} open the outages that are not explained yet
 * @param {Outage[]} all
 * @param {Cluster} cluster
 * @returns {{subject?: {member?: string, ends?: string[]}, joined: Outage[]}}
 */
function explain(first, open, all, cluster) {
  const {name, reporter, peer, time} = first;
  /** @param {Outage} other */
  const overlaps = other => other.time < first.until && other.until > time;
  const alike = open.filter(
    other =>
      other === first ||
      (overlaps(other) &&
        other.since < time &&
        !(other.reporter === reporter && other.peer === peer)),
  );
  const ends = [reporter, peer].sort(compareIds);
  const between = alike.filter(one => ends.includes(one.reporter) && ends.includes(one.peer));
  const isMutual = between.length > 1;
  const wasRunning = isMutual || cluster.ids.some(id => knew(cluster, peer, id, time));

  for (const member of [peer, reporter]) {
    const about = alike.filter(one => one.peer === member && one.time - time < LINK_CHANGE_MILLIS);
    const isLikely = about.length > 1 || (member === peer && (name === 'stopped' || !wasRunning));
    const stillReaches = cluster.ids.some(
      id =>
        knew(cluster, id, member, time) &&
        !all.some(one => one.reporter === id && one.peer === member && overlaps(one)),
    );
    if (isLikely && !stillReaches) {
      // A frozen member loses the others only when it continues, just before they regain it.
      const own = open.filter(
        one =>
          one.reporter === member && one.since < time && one.time < first.until + JITTER_MILLIS,
      );
      return {subject: {member}, joined: [first, ...about, ...own]};
    }
  }
  const haveAllReported = cluster.ids.every(
    id =>
      id === reporter ||
      (cluster.acquaintance(id, peer)?.until ?? Infinity) - time >= SIMULTANEOUS_MILLIS,
  );
  return {subject: isMutual || haveAllReported ? {ends} : undefined, joined: between};
}

/**
 * Returns whether a member's present process had connected to a peer before an event.
 * @param {Cluster} cluster
 * @param {string} id
 * @param {string} peer
 * @param {number} time
 */
function knew(cluster, id, peer, time) {
  return (cluster.acquaintance(id, peer)?.from ?? Infinity) < time;
}
