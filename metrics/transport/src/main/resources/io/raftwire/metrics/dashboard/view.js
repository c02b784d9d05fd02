// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// Derives what the sections share from the samples and the reports.

import {compareIds} from './cluster.js';
import {assignColors} from './colors.js';
import {Meters, REMOVED} from './meters.js';
import {NON_PEERS, QUEUED, RECEIVED, SENT} from './names.js';

const {compare} = new Intl.Collator('en', {numeric: true});

const SILENT_SECONDS = 3;

// The last two colors of dashboard.css, which are grey.
const NON_PEER_COLORS = {unknown: 9, clients: 8, [REMOVED]: 9};
const LABELS = {...NON_PEERS, [REMOVED]: 'former peers'};
// Only a peer has streams and probes.
const PEER_CHANNELS = {channel: channel => ['msgapp', 'message', 'probe'].includes(channel)};
const ACTIVE = 'raftwire.peer.active';

/** Adds the colors of new members to the settings. Without live data, the present is unknown. */
export function viewOf(data, cluster, settings, extension, isLive = true) {
  const meters = new Meters(data, settings.source, isLive);
  const ids = [...new Set([...data.series.values(), ...data.changes].map(one => one.tags.peer))];
  const isDistinct = id => !ids.some(other => other !== id && other?.startsWith(id.slice(0, 6)));
  const nameOf = id =>
    extension.nameOf?.(id) ?? (id?.length > 8 && isDistinct(id) ? id.slice(0, 6) : (id ?? 'all'));
  // A member without a name sorts by its hexadecimal id, after those with one.
  function byName(a, b) {
    const [one, other] = [a, b].map(id => extension.nameOf?.(id));
    return (one && other ? compare(one, other) : !one - !other) || compareIds(a, b);
  }
  const byPeer = (a, b) => (a.peer in LABELS) - (b.peer in LABELS) || byName(a.peer, b.peer);
  const members = meters
    .groups(['raftwire.member.voter'], ['peer'])
    .map(({peer}) => peer)
    .sort(byName);
  const having = name => members.find(peer => meters.last(name, {peer}) === 1);
  const [local, leader] = [having('raftwire.member.local'), having('raftwire.member.leader')];
  const isHost = meters.last('raftwire.host.groups') !== null;
  // A short id alone would look like a value.
  const titleOf = id =>
    nameOf(id) === id && id.length < 4 ? `${isHost ? 'host' : 'peer'} ${id}` : nameOf(id);
  const elapsed = (data.times.at(-1) - data.times[0]) / 1000;

  function stateOf(filter) {
    const {peer} = filter;
    if (NON_PEERS[peer]) return 'not a peer';
    const active = meters.last(ACTIVE, filter);
    if (active === null) return wasPeer(filter) ? 'removed' : 'not added yet';
    if (!isLive) return 'unknown';
    // Only a leader and its followers must respond to each other. A follower ignores a candidate
    // while it has a leader.
    const expected = leader && [local, peer].includes(leader);
    // A member that has never sent a message has no time of last contact.
    const silent =
      expected &&
      members.includes(peer) &&
      (meters.now('raftwire.member.last.contact', {peer}) ?? Infinity) > SILENT_SECONDS;
    // The reports are those of only one of several sources.
    const own = !meters.sources.length && cluster.report(cluster.local);
    if (!own) return active ? (silent ? 'silent' : 'connected') : 'disconnected';
    // A peer that was just added or removed may be in the sample, but not in the report.
    if (!own.links[peer] && !active) return 'unknown';
    return cluster.fault(peer) ?? (silent ? 'silent' : 'connected');
  }

  function wasPeer(filter) {
    // A removed peer has no gauges. The sender of a joining member's snapshot has a queue.
    if (meters.last(QUEUED, filter) !== null) return false;
    return (
      meters.find(ACTIVE, filter).length > 0 ||
      [SENT, RECEIVED].some(
        wire =>
          meters.find(wire, filter).some(one => one.gone) ||
          meters.last(wire, {...filter, ...PEER_CHANNELS}) > 0,
      )
    );
  }

  // Also the links that have left the registry, since the totals include them.
  const filters = new Map(
    [SENT, RECEIVED]
      .flatMap(wire => meters.find(wire))
      .filter(({values}) => values.at(-1) !== null)
      .map(({tags: {source, peer}}) => [`${source} ${peer}`, {source, peer}]),
  );
  const everyone = [...cluster.ids, ...members, ...[...filters.values()].map(({peer}) => peer)];
  const colors = (settings.colors ??= {});
  assignColors(colors, everyone.filter(id => id && !LABELS[id]).sort(compareIds));
  const colorOf = id => NON_PEER_COLORS[id] ?? colors[id];

  // The links of several sources may have the same peer.
  function linkColorOf({source, peer}) {
    if (LABELS[peer]) return colorOf(peer);
    const key = `${source} ${peer}`;
    assignColors((settings.linkColors ??= {}), [key]);
    return settings.linkColors[key];
  }

  /** Returns the member at this end of a link, unless the link's meters are those of several. */
  function localOf(filter) {
    const [local, other] = meters.groups([SENT], ['local'], filter).map(tags => tags.local);
    return other ? undefined : (local ?? (meters.sources.length ? undefined : cluster.local));
  }

  const links = [...filters.values()]
    .filter(
      filter =>
        !LABELS[filter.peer] || meters.last(SENT, filter) + meters.last(RECEIVED, filter) > 0,
    )
    .sort((a, b) => compare(a.source, b.source) || byPeer(a, b))
    .map(filter => ({
      filter,
      color: filter.source && !meters.source ? linkColorOf(filter) : colorOf(filter.peer),
      rtt:
        cluster.link(localOf(filter), filter.peer).rtt ?? meters.now('raftwire.peer.rtt', filter),
      label:
        filter.source && !meters.source
          ? `${filter.source} ↔ ${nameOf(filter.peer)}`
          : (LABELS[filter.peer] ?? titleOf(filter.peer)),
      state: stateOf(filter),
      isPeer: meters.last(ACTIVE, filter) !== null,
    }));
  return {
    meters,
    all: meters.source ? new Meters(data, undefined, isLive) : meters,
    isLive,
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
    clusterIds: isLive ? [...cluster.ids].sort(byName) : members,
    isNode: !isHost && meters.last('raftwire.node.ready') !== null,
    isDriver: meters.last('raftwire.driver.stage.active') !== null,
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
