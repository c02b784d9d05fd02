// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// Describes the changes of meters as events.

const EVENTS = {
  snapshot_taken: ['Snapshot taken', 'plain'],
  snapshot_sent: ['Snapshot sent', 'plain'],
  snapshot_installed: ['Snapshot installed', 'plain'],
  snapshot_failed: ['Snapshot failed', 'bad'],
  stalled: ['The disk, the state machine or the replication stalled', 'bad'],
  leadership_transfer: ['Leadership transfer started', 'plain'],
  members_changed: ['Membership changed', 'plain'],
};

/** Returns the {time, text, tone} events, newest first. `reported` has the changes that peers have reported. */
export function events(meters, reported, nameOf, isHost) {
  const simultaneous = ({time}, name) => meters.changes.filter(other => other.time === time && other.name === name);

  function describe(change) {
    const {name, tags, from, to} = change;
    const member = tags.peer && nameOf(tags.peer);
    const times = to - from > 1 ? ` (${to - from} times)` : '';
    const source = tags.reporter ? `${isHost ? 'host' : 'member'} ${nameOf(tags.reporter)}: ` : tags.source && !meters.source ? `${tags.source}: ` : '';
    switch (name) {
      case 'raftwire.peer.active':
        return to === 1 ? [`${source}connected to ${member}`, 'good'] : from === 1 && [`${source}disconnected from ${member}`, 'bad'];
      case 'raftwire.peer.partitioned':
        return to === 1 ? [`${source}the link to ${member} was cut`, 'bad'] : from === 1 && to === 0 && [`${source}the link to ${member} was healed`, 'good'];
      case 'raftwire.member.leader':
        if (to === 1) return [`the leader is ${member}`, 'good'];
        return from === 1 && !simultaneous(change, name).some(other => other.to === 1) && [`lost the leader ${member}`, 'bad'];
      case 'raftwire.member.voter':
        if (to === null) return [`member ${member} was removed`, 'plain'];
        return [`member ${member} ${from === null ? 'is' : 'became'} a ${to ? 'voter' : 'learner'}`, 'plain'];
      case 'raftwire.node.term':
        return from > 0 && to > from && [`election: term ${to} began`, 'plain'];
      case 'raftwire.host.failed.groups':
        return to > from && [`an error stopped a group${times}`, 'bad'];
      case 'raftwire.host.stopped.groups':
        return to ? [`no quorum in ${to} of the groups`, 'bad'] : to === 0 && from > 0 && ['every group has a quorum', 'good'];
      case 'raftwire.host.at.risk.groups':
        // The groups may have stopped instead.
        return to ? [`one more failure would stop ${to} of the groups`, 'warn']
          : to === 0 && from > 0 && !simultaneous(change, 'raftwire.host.stopped.groups').some(other => other.to > 0) && ['no running group is at risk', 'good'];
      case 'etcd.server.leader.changes.seen':
        return isHost && to > from && [`a group has a new leader${times}`, 'plain'];
      default: {
        // A node's membership changes are listed by member.
        const [text, tone] = (isHost || tags.event !== 'members_changed') && EVENTS[tags.event] || [];
        return text && to > from && [text + times, tone];
      }
    }
  }

  // Within one sample, the order is unknown; this is the usual one.
  const order = ({name}) => ['raftwire.member.voter', 'raftwire.peer.active', 'raftwire.node.term', 'raftwire.member.leader', 'raftwire.host.stopped.groups'].indexOf(name);
  return [...meters.changes, ...reported].sort((a, b) => b.time - a.time || order(b) - order(a)).flatMap(change => {
    const [text, tone] = describe(change) || [];
    return text ? [{time: change.time, text: text[0].toUpperCase() + text.slice(1), tone}] : [];
  });
}
