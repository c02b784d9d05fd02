// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// The section about the groups of a host.

import {bytesPerSecond, count} from './format.js';
import {linksTable} from './links-table.js';
import {card, grid, section, table, tile} from './parts.js';
import {pending, raftCharts} from './raft-section.js';

/** Shows a row's share of the largest value as a bar. */
const bar = (row, {share}) => row.cells[1].style.setProperty('--share', share || 0);

/** Prefers this host's report, which the section about the cluster shows, to the earlier sample. */
function gauge({meters, cluster}, name, tags = {}) {
  const key = [name.replace('raftwire.', ''), ...Object.values(tags)].join('/');
  return cluster.report(cluster.local)?.gauges[key] ?? meters.now(name, tags);
}

export function host(extension) {
  const number = (id, title, name, detail, tone) =>
    tile(id, title, view => {
      const value = gauge(view, name);
      return {value: count(value), detail, tone: value > 0 && tone?.(view)};
    });
  const busiest = (title, direction) =>
    card(
      title,
      table(
        'busiest-' + direction,
        ['Group', 'Rate'],
        'All groups are idle.',
        view => {
          const ranked = view.meters
            .groups(['raftwire.host.busiest.group'], ['direction', 'rank'], {direction})
            .map(tags => [
              tags.rank,
              gauge(view, 'raftwire.host.busiest.group', tags),
              gauge(view, 'raftwire.host.busiest.bytes.per.second', tags),
            ])
            .filter(([, , rate]) => rate > 0);
          return ranked.map(([key, id, rate]) => ({
            key,
            kind: 'bar',
            share: rate / ranked[0][2],
            cells: [String(id), bytesPerSecond(rate)],
          }));
        },
        bar,
      ),
    );
  return section(
    'Groups',
    view => view.isHost,
    grid(
      'tiles',
      number('groups', 'Groups', 'raftwire.host.groups', 'on this host'),
      number('led', 'Leaders', 'raftwire.host.leaders', 'on this host'),
      number(
        'leaderless',
        'Without a leader',
        'raftwire.host.leaderless.groups',
        'as seen from here',
        view => view.alarm,
      ),
      number('quiescent', 'Quiescent', 'raftwire.host.quiescent.groups', 'send no heartbeats'),
      number('failed', 'Failed', 'raftwire.host.failed.groups', 'stopped by an error', () => 'bad'),
      pending(),
    ),
    grid(
      'thirds',
      card(
        'Leaders per host',
        table(
          'leaders',
          ['Host', 'Leaders'],
          '',
          ({meters, cluster, clusterIds, titleOf}) => {
            // This host knows only the leaders of its own groups, so each host's report decides, as
            // in the table of members.
            const reported = id => cluster.report(id)?.gauges['host.leaders'];
            const hosts = [
              ['this host', reported(cluster.local) ?? meters.now('raftwire.host.leaders')],
              ...clusterIds
                .filter(id => id !== cluster.local)
                .map(id => [titleOf(id), reported(id)]),
            ];
            const max = Math.max(...hosts.map(([, led]) => led ?? 0));
            return hosts.map(([key, led]) => ({
              key,
              kind: 'bar',
              share: led / max,
              cells: [key, count(led)],
            }));
          },
          bar,
        ),
      ),
      busiest('Busiest groups: sent', 'send'),
      busiest('Busiest groups: received', 'receive'),
    ),
    raftCharts(),
    linksTable(extension),
  );
}
