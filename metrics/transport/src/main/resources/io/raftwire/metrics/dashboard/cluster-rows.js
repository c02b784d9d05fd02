// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// The rows of the tables about the cluster.

import {kindOf} from './conditions.js';
import {bytes, bytesPerSecond, count, seconds} from './format.js';

/** Returns the rows of the table of members: address, role, readiness, lag and free disk space. */
export function memberRows({cluster, clusterIds, titleOf}) {
  return clusterIds.map(id => {
    const report = cluster.report(id);
    const own = name => report?.gauges[name];
    const age = cluster.age(id);
    const absence = cluster.absence(id) ?? 'unknown';
    const snapshot = cluster.snapshots().some(({to}) => to === id) ? ', receives a snapshot' : '';
    const silence =
      age === undefined ? 'has not reported' : `last report ${seconds(Math.round(age / 1000))} ago`;
    const role =
      own('host.groups') !== undefined
        ? `leads ${count(own('host.leaders'))} of ${count(own('host.groups'))}`
        : cluster.role(id);
    return {
      key: id,
      kind: 'peer',
      state: report ? stateOf(cluster, id) : absence,
      cells: [
        titleOf(id) + (cluster.zone(id) ? ` (${cluster.zone(id)})` : ''),
        (report ? cluster.phrase(id) : `${absence}, ${silence}`) + snapshot,
        cluster.urls(id) ?? '–',
        role ?? '–',
        count(cluster.lag(id)),
        bytes(own('node.disk.free')),
      ],
    };
  });
}

function stateOf(cluster, id) {
  const kind = kindOf(cluster.condition(id)) ?? 'ready';
  if (kind === 'ready') return 'connected';
  return cluster.isFaulty(id) ? 'not ready' : 'behind';
}

/** Returns the rows of the groups that send the most, over all hosts. */
export function busiestRows({cluster, titleOf}) {
  const all = cluster.reports.flatMap(({id, gauges}) =>
    Object.keys(gauges)
      .filter(key => key.startsWith('host.busiest.group/send/'))
      .map(key => ({
        id,
        group: gauges[key],
        rate: gauges[key.replace('group', 'bytes.per.second')],
      })),
  );
  return all
    .filter(({rate}) => rate > 0)
    .sort((a, b) => b.rate - a.rate)
    .slice(0, 10)
    .map(({id, group, rate}, key) => ({
      key: String(key),
      cells: [String(group), titleOf(id), bytesPerSecond(rate)],
    }));
}

/**
 * Returns the rows of the first moves as this host sees them; those with an obstacle come first.
 */
export function moveRows({cluster, titleOf}) {
  const host = id => (id ? titleOf(id) : '–');
  return (cluster.report(cluster.local)?.moves?.first ?? []).map(
    ({group, from, to, cause, running, obstacle}, key) => ({
      key: String(key),
      state: obstacle ? 'blocked' : 'proceeding',
      cells: [group, running ? 'running' : 'waiting', host(from), host(to), cause, obstacle ?? '–'],
    }),
  );
}
