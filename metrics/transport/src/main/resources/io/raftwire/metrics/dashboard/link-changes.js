// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// Joins the members' events about their links into changes of a member or of a single link.
//
// A member that has lost a peer cannot tell why. A restart erases a member's events, so their lack
// proves nothing either. The link is blamed only on evidence that the peer was running.

import {compareIds} from './cluster.js';

// Within this time, the events of two members are taken for the same one.
export const SIMULTANEOUS_MILLIS = 5000;

// The members notice a lost connection after their own timeouts, and dial again after a backoff.
export const LINK_CHANGE_MILLIS = 10_000;

// The names that one change can have. The first wins, since one member may know more than another.
const LOSS = ['stopped', 'cut'];
const RETURN = ['restarted', 'restored'];
const FAMILIES = [LOSS, RETURN, ['added'], ['removed']];

/**
 * @typedef {{name: string, reporter: string, peer: string, time: number}} Event
 * @typedef {{name: string, time: number, member?: string, ends?: string[]}} Change
 * @typedef {{from: number, until: number}} Period
 * @typedef {{ids: string[], acquaintance(id: string, peer: string): Period | undefined}} Cluster
 */

/**
 * Maps the first event of each change to that change, which has the `member` that it concerns, or
 * the `ends` of a single link.
 * @param {Event[]} all the oldest first
 * @param {Cluster} cluster
 * @returns {Map<Event, Change>}
 */
export function linkChanges(all, cluster) {
  const open = new Set(all);
  /** @type {Map<Event, Change>} */
  const found = new Map();
  for (const event of open) {
    const family = FAMILIES.find(names => names.includes(event.name));
    if (!family) continue;
    const alike = firstOfEachLink([...open], event, family);
    const {change, joined} = explain(event, alike, new Witnesses(all, cluster, event, family));
    joined.forEach(one => open.delete(one));
    const name = family.find(one => joined.some(other => other.name === one)) ?? event.name;
    // Between two running members, only a fault and its end are news.
    if (change?.member || (change && ['cut', 'restored'].includes(name))) {
      found.set(event, {name, time: event.time, ...change});
    }
  }
  return found;
}

/**
 * Returns the events that may belong to the same change as the given one.
 * @param {Event[]} events
 * @param {Event} event
 * @param {string[]} family
 */
function firstOfEachLink(events, event, family) {
  const alike = events.filter(
    ({name, time}) =>
      family.includes(name) && time >= event.time && time - event.time < LINK_CHANGE_MILLIS,
  );
  return alike.filter(
    one => one === alike.find(other => other.reporter === one.reporter && other.peer === one.peer),
  );
}

/**
 * Returns what has changed, unless it is too early to say, and the events that tell of it.
 * @param {Event} event
 * @param {Event[]} alike
 * @param {Witnesses} witnesses
 * @returns {{change?: {member?: string, ends?: string[]}, joined: Event[]}}
 */
function explain(event, alike, witnesses) {
  const {reporter, peer} = event;
  const ends = [reporter, peer].sort(compareIds);
  const between = alike.filter(one => ends.includes(one.reporter) && ends.includes(one.peer));
  const isMutual = between.length > 1;
  for (const member of [peer, reporter]) {
    const about = alike.filter(one => one.peer === member);
    const isWhole =
      about.length > 1 ||
      (member === peer &&
        (!['cut', 'restored'].includes(event.name) || !(isMutual || witnesses.sawRunning(peer))));
    if (isWhole && !witnesses.dissent(member, about).length) {
      const own = alike.filter(one => one.reporter === member);
      return {change: {member}, joined: [...about, ...own]};
    }
  }
  const isCertain = isMutual || witnesses.areLate(reporter, peer);
  return {change: isCertain ? {ends} : undefined, joined: between};
}

/** What the members that report now knew at the time of an event. */
class Witnesses {
  #all;
  #cluster;
  #time;
  #family;

  /**
   * @param {Event[]} all
   * @param {Cluster} cluster
   * @param {Event} event
   * @param {string[]} family
   */
  constructor(all, cluster, {time}, family) {
    this.#all = all;
    this.#cluster = cluster;
    this.#time = time;
    this.#family = family;
  }

  /**
   * Returns whether a member's present process had connections well before the event.
   * @param {string} id
   */
  sawRunning(id) {
    return this.#cluster.ids.some(peer => this.#knew(id, peer));
  }

  /**
   * Returns the members that were connected to one, and have not seen the change.
   * @param {string} member
   * @param {Event[]} about
   */
  dissent(member, about) {
    if (this.#family.includes('removed')) return [];
    return this.#cluster.ids.filter(
      id =>
        this.#knew(id, member) &&
        !about.some(({reporter}) => reporter === id) &&
        !this.#hadLost(id, member),
    );
  }

  /**
   * Returns whether the others have had the time to report the same about a peer.
   * @param {string} reporter
   * @param {string} peer
   */
  areLate(reporter, peer) {
    return this.#cluster.ids.every(
      id =>
        id === reporter ||
        (this.#cluster.acquaintance(id, peer)?.until ?? Infinity) - this.#time >=
          SIMULTANEOUS_MILLIS,
    );
  }

  /**
   * A process that has started just before its peers see it return is no witness of its outage.
   * @param {string} id
   * @param {string} peer
   */
  #knew(id, peer) {
    const margin = this.#family === LOSS ? 0 : SIMULTANEOUS_MILLIS;
    return (this.#cluster.acquaintance(id, peer)?.from ?? Infinity) < this.#time - margin;
  }

  /**
   * @param {string} id
   * @param {string} member
   */
  #hadLost(id, member) {
    const last = this.#all.findLast(
      ({name, reporter, peer, time}) =>
        reporter === id &&
        peer === member &&
        time < this.#time &&
        [...LOSS, ...RETURN].includes(name),
    );
    return LOSS.includes(last?.name ?? '');
  }
}
