// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// Derives what the sections share from the samples and the reports.

import {compareIds} from './cluster.js';
import {Meters} from './meters.js';
import {NON_PEERS, RECEIVED, SENT} from './names.js';

const {compare} = new Intl.Collator('en', {numeric: true});

const SILENT_SECONDS = 3;

// The last two colors of dashboard.css, which are grey.
const NON_PEER_COLORS = {unknown: 9, clients: 8};

export function viewOf(data, cluster, settings, extension) {
  const meters = new Meters(data, settings.source);
  const ids = [...new Set([...data.series.values(), ...data.changes].map(one => one.tags.peer))];
  const isDistinct = id => !ids.some(other => other !== id && other?.startsWith(id.slice(0, 6)));
  const nameOf = id =>
    extension.nameOf?.(id) ?? (id?.length > 8 && isDistinct(id) ? id.slice(0, 6) : (id ?? 'all'));
  // A member without a name sorts by its hexadecimal id, after those with one.
  function byName(a, b) {
    const [one, other] = [a, b].map(id => extension.nameOf?.(id));
    return (one && other ? compare(one, other) : !one - !other) || compareIds(a, b);
  }
  const byPeer = (a, b) => (a.peer in NON_PEERS) - (b.peer in NON_PEERS) || byName(a.peer, b.peer);
  const members = meters
    .groups(['raftwire.member.voter'], ['peer'])
    .map(({peer}) => peer)
    .sort(byName);
  const having = name => members.find(peer => meters.now(name, {peer}) === 1);
  const [local, leader] = [having('raftwire.member.local'), having('raftwire.member.leader')];
  const isHost = meters.now('raftwire.host.groups') !== null;
  // A short id alone would look like a value.
  const titleOf = id =>
    nameOf(id) === id && id.length < 4 ? `${isHost ? 'host' : 'peer'} ${id}` : nameOf(id);
  const elapsed = (data.times.at(-1) - data.times[0]) / 1000;

  function stateOf(filter) {
    const {peer} = filter;
    // Only a leader and its followers must respond to each other. A follower ignores a candidate
    // while it has a leader.
    const expected = leader && [local, peer].includes(leader);
    // A member that has never sent a message has no time of last contact.
    const silent =
      expected &&
      members.includes(peer) &&
      (meters.now('raftwire.member.last.contact', {peer}) ?? Infinity) > SILENT_SECONDS;
    const active = meters.now('raftwire.peer.active', filter);
    // The reports are those of only one of several sources.
    const fault = !meters.sources.length && cluster.fault(peer);
    return active === 0
      ? 'disconnected'
      : active
        ? fault || (silent ? 'silent' : 'connected')
        : 'not a peer';
  }

  // A member's color depends only on the ids, so it is the same on the page of each member.
  const everyone = [
    ...new Set([
      ...cluster.ids,
      ...members,
      ...meters.groups([SENT], ['peer']).map(({peer}) => peer),
    ]),
  ]
    .filter(id => !NON_PEERS[id])
    .sort(compareIds);
  const colorOf = id => NON_PEER_COLORS[id] ?? everyone.indexOf(id);

  /** Returns the member at this end of a link, unless the link's meters are those of several. */
  function localOf(filter) {
    const [local, other] = new Set(meters.find(SENT, filter).map(({tags}) => tags.local));
    return other ? undefined : (local ?? (meters.sources.length ? undefined : cluster.local));
  }

  const links = meters
    .groups([SENT, RECEIVED], ['source', 'peer'])
    .filter(
      filter =>
        !NON_PEERS[filter.peer] || meters.now(SENT, filter) + meters.now(RECEIVED, filter) > 0,
    )
    .sort((a, b) => compare(a.source, b.source) || byPeer(a, b))
    .map((filter, i) => ({
      filter,
      // The links of several sources may have the same peer.
      color: filter.source && !meters.source ? i : colorOf(filter.peer),
      rtt:
        cluster.link(localOf(filter), filter.peer).rtt ?? meters.now('raftwire.peer.rtt', filter),
      label:
        filter.source && !meters.source
          ? `${filter.source} ↔ ${nameOf(filter.peer)}`
          : (NON_PEERS[filter.peer] ?? titleOf(filter.peer)),
      state: NON_PEERS[filter.peer] ? 'not a peer' : stateOf(filter),
    }));
  return {
    meters,
    all: meters.source ? new Meters(data) : meters,
    colorOf,
    localOf,
    cluster,
    nameOf,
    titleOf,
    members,
    local,
    leader,
    links,
    stateOf,
    isHost,
    byPeer,
    clusterIds: [...cluster.ids].sort(byName),
    isNode: !isHost && meters.now('raftwire.node.ready') !== null,
    isDriver: meters.now('raftwire.driver.stage.active') !== null,
    split: settings.split,
    times: data.times.map(time => (data.origin + time) / 1000),
    span: Math.min(settings.span, Math.max(30, elapsed)),
  };
}

export const roleOf = ({meters, cluster, leader}, peer) =>
  cluster.role(peer) ??
  (peer === leader
    ? 'leader'
    : meters.now('raftwire.member.voter', {peer}) === 0
      ? 'learner'
      : 'follower');
