// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// Describes what happened: the events in the members' reports, and the changes of this member's
// meters.

import {compareIds} from './cluster.js';
import {bytes, capitalize, count, seconds} from './format.js';

const MAX_ROWS = 300;
// Within this time, the events of two members are taken for the same one.
const SIMULTANEOUS_MILLIS = 5000;

// The members notice a lost connection after their own timeouts, and dial again after a backoff.
const LINK_CHANGE_MILLIS = 10_000;

const NODE_EVENTS = {
  snapshot_taken: ['Snapshot taken', 'plain'],
  snapshot_installed: ['Snapshot installed', 'plain'],
  snapshot_failed: ['Snapshot failed', 'bad'],
  stalled: ['The disk, the state machine or the replication stalled', 'bad'],
  leadership_transfer: ['Leadership transfer started', 'plain'],
  members_changed: ['Membership changed', 'plain'],
};

const repeated = times => (times > 1 ? ` (${count(times)} times)` : '');

/**
 * Returns the {time, text, tone} events, newest first. The times are wall times in milliseconds.
 */
export function events(view) {
  return [...reported(view), ...changes(view)]
    .sort((a, b) => b.time - a.time)
    .slice(0, MAX_ROWS)
    .map(event => ({...event, text: capitalize(event.text)}));
}

/**
 * TimelineEvent.java describes the events. Several members may report the same election or
 * snapshot, which is listed once.
 */
function reported({cluster, nameOf, isHost}) {
  const all = cluster.events().sort((a, b) => a.time - b.time);
  const near = (name, {time}) =>
    all.filter(other => other.name === name && Math.abs(other.time - time) < SIMULTANEOUS_MILLIS);

  const links = linkChanges(all, cluster);
  const accompanies = (name, id, {time}) =>
    [...links.values()].some(
      change =>
        change.name === name &&
        change.member === id &&
        Math.abs(change.time - time) < LINK_CHANGE_MILLIS,
    );
  const noun = isHost ? 'host' : 'member';

  function describeLink({name, member, ends}) {
    const tone = name === 'cut' ? 'bad' : 'plain';
    if (ends) return [`the link between ${ends.map(nameOf).join(' and ')} was ${name}`, tone];
    return [
      `${noun} ${nameOf(member)} ${name === 'cut' ? 'became unreachable' : 'is reachable again'}`,
      tone,
    ];
  }

  // A third member's report must not move an election to another time.
  const firstHand = events =>
    events.find(({reporter, peer}) => reporter === peer) ??
    events.find(({reporter}) => reporter === cluster.local) ??
    events[0];

  function describe(event) {
    const {name, amount} = event;
    const [member, peer] = [event.reporter, event.peer].map(nameOf);
    const subject = `${noun} ${member}`;
    const sameTerm = other => other.peer === event.peer && other.amount === amount;
    const snapshot = (from, to) =>
      name.endsWith('failed')
        ? [`snapshot from ${from} to ${to} failed${repeated(event.count)}`, 'bad']
        : [
            `${event.count > 1 ? count(event.count) + ' snapshots' : 'snapshot'} from ${from} to ${to}: ${bytes(amount)}`,
            'plain',
          ];
    switch (name) {
      case 'cut':
      case 'restored':
        return links.has(event) && describeLink(links.get(event));
      case 'saturated':
        return [
          `${subject}: the link to ${peer} was saturated for ${seconds(Math.round(event.duration / 1000) + 1)}`,
          'warn',
        ];
      case 'elected':
        return (
          firstHand(all.filter(other => other.name === name && sameTerm(other))) === event && [
            `election: the leader is ${peer} in term ${count(amount)}`,
            'plain',
          ]
        );
      case 'leader-found':
        return (
          !near('elected', event).some(sameTerm) &&
          !accompanies('restored', event.reporter, event) && [
            `${subject} follows the leader ${peer} in term ${count(amount)}`,
            'plain',
          ]
        );
      case 'leader-lost':
        return (
          !accompanies('cut', event.peer, event) && [
            event.peer === event.reporter
              ? `${subject} no longer leads`
              : `${subject} lost the leader ${peer}`,
            'bad',
          ]
        );
      case 'save-hangs':
      case 'apply-hangs':
        return [`${subject}: the ${name.replace('-', ' stage ')}`, 'bad'];
      case 'group-elected':
        return [
          `election: ${subject} became the leader of a group${repeated(event.count)}`,
          'plain',
        ];
      case 'snapshot-send':
      case 'snapshot-send-failed':
        return snapshot(member, peer);
      case 'snapshot-receive':
      case 'snapshot-receive-failed':
        return (
          !near(name.replace('receive', 'send'), event).some(
            sent => sent.reporter === event.peer && sent.peer === event.reporter,
          ) && snapshot(peer, member)
        );
      default:
        return false;
    }
  }

  return all
    .slice(-2 * MAX_ROWS)
    .reverse()
    .flatMap(event => {
      const [text, tone] = describe(event) || [];
      return text ? [{time: event.time, text, tone}] : [];
    });
}

/**
 * Joins the reports of one change of the links. Maps the first event of each change to {name,
 * time}, with the `member` that all others have lost or regained, or with the `ends` of a single
 * link.
 */
function linkChanges(all, cluster) {
  const open = new Set(
    all.filter(({name}) => name === 'cut' || name === 'restored').slice(-2 * MAX_ROWS),
  );
  const found = new Map();
  // Returns the first event of each reporter that belongs to the same change as the given one.
  function alike(event, accepts) {
    const some = [...open].filter(
      other =>
        other.name === event.name && other.time - event.time < LINK_CHANGE_MILLIS && accepts(other),
    );
    return some.filter(
      one => one === some.find(other => other.reporter === one.reporter && other.peer === one.peer),
    );
  }

  for (const event of open) {
    const {name, time, reporter, peer} = event;
    const whole = [peer, reporter]
      .map(member => {
        const witnesses = alike(event, other => other.peer === member);
        const own = alike(event, other => other.reporter === member);
        const others = new Set([
          ...cluster.reports.map(({id}) => id),
          ...witnesses.map(one => one.reporter),
        ]);
        others.delete(member);
        // A member that was dead has no events of its own. A witness that has restarted has lost
        // its.
        const needed = own.length ? others.size : Math.floor(others.size / 2) + 1;
        return witnesses.length >= Math.max(2, needed) && {member, joined: [...witnesses, ...own]};
      })
      .find(Boolean);
    const ends = [reporter, peer].sort(compareIds);
    const joined =
      whole?.joined ??
      alike(event, other => ends.includes(other.reporter) && ends.includes(other.peer));
    joined.forEach(one => open.delete(one));
    found.set(event, whole ? {name, time, member: whole.member} : {name, time, ends});
  }
  return found;
}

function changes({meters, nameOf, isHost, local}) {
  // At its start, a member learns of all members, including itself.
  const starts = time =>
    meters.changes.some(
      other => other.time === time && other.from === null && other.tags.peer === local,
    );
  const groupsStopped = time =>
    meters.changes.some(
      other => other.time === time && other.name === 'raftwire.host.stopped.groups' && other.to > 0,
    );

  function describe({name, tags, time, from, to}) {
    switch (name) {
      case 'raftwire.member.voter':
        if (to === null) return [`member ${nameOf(tags.peer)} was removed`, 'plain'];
        return (
          !starts(time) && [
            `member ${nameOf(tags.peer)} ${from === null ? 'is' : 'became'} a ${to ? 'voter' : 'learner'}`,
            'plain',
          ]
        );
      case 'raftwire.host.failed.groups':
        return to > from && [`an error stopped a group${repeated(to - from)}`, 'bad'];
      case 'raftwire.host.stopped.groups':
        return to
          ? [`no quorum in ${to} of the groups`, 'bad']
          : to === 0 && from > 0 && ['every group has a quorum', 'plain'];
      case 'raftwire.host.at.risk.groups':
        return to
          ? [`one more failure would stop ${to} of the groups`, 'warn']
          : to === 0 &&
              from > 0 &&
              !groupsStopped(time) && ['no running group is at risk', 'plain'];
      default: {
        // A node's membership changes are listed by member.
        const [text, tone] =
          ((isHost || tags.event !== 'members_changed') && NODE_EVENTS[tags.event]) || [];
        return text && to > from && [text + repeated(to - from), tone];
      }
    }
  }

  return meters.changes.flatMap(change => {
    const [text, tone] = describe(change) || [];
    return text ? [{time: meters.data.origin + change.time, text, tone}] : [];
  });
}
