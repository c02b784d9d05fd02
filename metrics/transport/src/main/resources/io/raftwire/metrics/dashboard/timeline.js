// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// Describes what happened: the events in the members' reports, and the changes of this member's
// meters.

import {SATURATED_CHECKS} from './cluster.js';
import {bytes, capitalize, count, seconds} from './format.js';
import {LINK_CHANGE_MILLIS, SIMULTANEOUS_MILLIS, linkChanges, peerChanges} from './link-changes.js';

const MAX_ROWS = 300;

const MEMBER_CHANGES = {
  cut: ['became unreachable', 'bad'],
  restored: ['is reachable again', 'plain'],
  stopped: ['stopped', 'plain'],
  restarted: ['started again', 'plain'],
  added: ['was added', 'plain'],
  removed: ['was removed', 'plain'],
};

const NODE_EVENTS = {
  snapshot_taken: ['Snapshot taken', 'plain'],
  snapshot_installed: ['Snapshot installed', 'plain'],
  snapshot_failed: ['Snapshot failed', 'bad'],
  stalled: ['The disk, the state machine or the replication stalled', 'bad'],
  leadership_transfer: ['Leadership transfer started', 'plain'],
  members_changed: ["A group's members changed", 'plain'],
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
 * Returns a function like `events` that keeps its last result while this member's reports are
 * missing, because the same events would be read differently without them.
 */
export function steadyEvents() {
  let last;
  return view => {
    const isReported = view.isLive && view.cluster.report(view.cluster.local);
    if (isReported) last = events(view);
    return last ?? events(view);
  };
}

/**
 * TimelineEvent.java describes the events. Several members may report the same election or
 * snapshot, which is listed once.
 */
function reported({cluster, nameOf, isHost, isNode}) {
  const all = cluster.events().sort((a, b) => a.time - b.time);
  const near = (name, {time}) =>
    all.filter(other => other.name === name && Math.abs(other.time - time) < SIMULTANEOUS_MILLIS);

  const latest = all.slice(-2 * MAX_ROWS);
  const [links, peers] = [linkChanges(latest, cluster), peerChanges(latest, cluster)];
  const accompanies = (names, id, {time}) =>
    [...links, ...peers].some(
      change =>
        names.includes(change.name) &&
        change.member === id &&
        Math.abs(change.time - time) < LINK_CHANGE_MILLIS,
    );
  const noun = isHost ? 'host' : 'member';

  function describeLink({name, member, ends, time}) {
    // A member may terminate as soon as it learns of its removal.
    const isRemoval = peers.some(
      one =>
        one.name === 'removed' &&
        one.member === member &&
        Math.abs(one.time - time) < SIMULTANEOUS_MILLIS,
    );
    if (isRemoval && ['cut', 'stopped'].includes(name)) return false;
    const [words, tone] = MEMBER_CHANGES[name];
    return ends
      ? [`the link between ${ends.map(nameOf).join(' and ')} was ${name}`, tone]
      : [`${noun} ${nameOf(member)} ${words}`, tone];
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
      case 'saturated':
        return (
          event.count >= SATURATED_CHECKS && [
            `${subject}: the link to ${peer} was saturated for ${seconds(Math.round(event.duration / 1000) + 1)}`,
            'warn',
          ]
        );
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
          !accompanies(['restored', 'restarted'], event.reporter, event) && [
            `${subject} follows the leader ${peer} in term ${count(amount)}`,
            'plain',
          ]
        );
      case 'leader-lost':
        return (
          !accompanies(['cut', 'stopped', 'removed'], event.peer, event) &&
          !accompanies(['stopped', 'removed'], event.reporter, event) &&
          !near('elected', event).some(
            one => one.reporter === event.reporter && one.time >= event.time,
          ) && [
            event.peer === event.reporter
              ? `${subject} no longer leads`
              : `${subject} lost the leader ${peer}`,
            // So does an election or a transfer that is about to succeed.
            'warn',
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

  // The meters of a node or a driver list its members with their roles.
  const described = [
    ...latest.map(event => [event, describe(event)]),
    ...[...links, ...(isNode ? [] : peers)].map(change => [change, describeLink(change)]),
  ];
  return described
    .reverse()
    .flatMap(([{time}, row]) => (row ? {time, text: row[0], tone: row[1]} : []));
}

function changes({meters, nameOf, isHost, cluster, local = cluster.local}) {
  // At its start, a member learns of the members up to itself, from its log or from a snapshot.
  const isFirst = time =>
    meters.changes.some(
      other => other.time >= time && other.from === null && other.tags.peer === local,
    );
  const connectedAt = Math.min(
    ...cluster.ids.map(id => cluster.acquaintance(cluster.local, id)?.from ?? Infinity),
  );
  const isStart = time => meters.data.origin + time < connectedAt + SIMULTANEOUS_MILLIS;
  const groupsStopped = time =>
    meters.changes.some(
      other => other.time === time && other.name === 'raftwire.host.stopped.groups' && other.to > 0,
    );

  function describe({name, tags, time, from, to}) {
    switch (name) {
      case 'raftwire.member.voter':
        if (isFirst(time) || (from === null && cluster.isOutsider())) return false;
        return [
          `member ${nameOf(tags.peer)} ${to === null ? 'was removed' : `${from === null ? 'was added as' : 'became'} a ${to ? 'voter' : 'learner'}`}`,
          'plain',
        ];
      case 'raftwire.host.failed.groups':
        return to > from && [`an error stopped a group${repeated(to - from)}`, 'bad'];
      case 'raftwire.host.stopped.groups':
        if (cluster.isStopping()) return false;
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
        // A node lists these by member, and a host's replicas repeat them at their start.
        if (tags.event === 'members_changed' && (!isHost || isStart(time))) return false;
        const [text, tone] = NODE_EVENTS[tags.event] ?? [];
        return text && to > from && [text + repeated(to - from), tone];
      }
    }
  }

  return meters.changes.flatMap(change => {
    const [text, tone] = describe(change) || [];
    return text ? [{time: meters.data.origin + change.time, text, tone}] : [];
  });
}
