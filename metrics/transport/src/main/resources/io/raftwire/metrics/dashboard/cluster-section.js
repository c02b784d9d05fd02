// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// The section about all members, from their reports.

import {busiestRows, memberRows, moveRows} from './cluster-rows.js';
import {make, rows, set} from './dom.js';
import {bytes, clock, count, plural} from './format.js';
import {matrix} from './matrix.js';
import {card, chart, grid, note, only, section, table} from './parts.js';
import {steadyEvents} from './timeline.js';
import {recorded} from './traffic.js';

export function clusterSection() {
  const groups = (id, name, tone, some, none) => {
    const element = make('p', {id});
    return {
      element,
      show({cluster}) {
        const own = cluster.isStopping() ? undefined : cluster.report(cluster.local);
        const {count: all, first, failures} = own?.[name] ?? {};
        element.dataset.tone = all ? tone : 'plain';
        const causes = failures?.length ? ` (for example that of ${failures.join(', or ')})` : '';
        set(
          element,
          all
            ? `${some(plural(all, 'group'))}: ${first.join(', ')}${all > first.length ? ', …' : ''}${causes}`
            : all === 0
              ? none
              : 'Unknown.',
        );
      },
    };
  };
  const summary = make('p', {id: 'move-counts'});
  const moveCounts = {
    element: summary,
    show({cluster}) {
      const {running, next, first} = cluster.report(cluster.local)?.moves ?? {};
      set(
        summary,
        !first
          ? 'Unknown.'
          : !first.length
            ? 'No replica has to move.'
            : `${count(running)} running, ${count(next)} planned next` +
              (running + next > first.length ? `; the first ${first.length} are shown.` : '.'),
      );
    },
  };
  const lags = ({meters, cluster, clusterIds, titleOf, colorOf}) =>
    clusterIds
      .map(peer => ({
        label: titleOf(peer),
        color: colorOf(peer),
        now: cluster.lag(peer),
        values: meters
          .values('raftwire.member.lag', {peer})
          .map((lag, i) => lag ?? cluster.lagAt(peer, meters.data.times[i])),
      }))
      .filter(recorded);
  return section(
    'Cluster',
    undefined,
    only(
      ({cluster}) => cluster.ids.length > 1,
      grid(
        'halves',
        card(
          'Members',
          table(
            'members',
            ['Member', 'State', 'Address', 'Role', 'Lag', 'Free disk'],
            '',
            memberRows,
          ),
        ),
        card(
          'Bytes delivered, and round-trip times',
          matrix(),
          only(
            view => view.split === 'class',
            note('totals', 'Each link lists the largest totals that its receiver has counted.'),
          ),
        ),
      ),
    ),
    grid(
      'halves',
      timeline(),
      only(
        view => view.isNode || view.isHost || lags(view).length,
        chart('Lag in entries', count, lags, {height: 180, sparse: true}),
      ),
    ),
    only(
      view => view.isHost,
      grid(
        'halves',
        card(
          'Busiest groups of all hosts',
          table('busiest', ['Group', 'Host', 'Sent'], 'All groups are idle.', busiestRows),
        ),
        card(
          'Stopped groups, and groups at risk',
          groups(
            'stopped',
            'stopped',
            'bad',
            some => `${some} stopped without a quorum`,
            'Every group has a quorum.',
          ),
          groups(
            'at-risk',
            'atRisk',
            'warn',
            some => `One more failure would stop ${some}`,
            'No running group would stop if one more host or zone failed.',
          ),
        ),
      ),
    ),
    only(
      view => view.isHost,
      card(
        'Moves of replicas',
        moveCounts,
        table('moves', ['Group', 'State', 'From', 'To', 'Cause', 'Obstacle'], '', moveRows),
      ),
    ),
  );
}

function timeline() {
  const events = steadyEvents();
  const transfers = make('ul', {id: 'snapshots'});
  const list = make('ol', {
    id: 'timeline',
    class: 'scroll',
    tabindex: 0,
    'aria-label': 'Events, newest first',
  });
  return card(
    'Timeline',
    {
      element: transfers,
      show({cluster, nameOf}) {
        rows(
          transfers,
          cluster.snapshots(),
          ({from, to}) => `${from} ${to}`,
          () => make('li', {}, make('label', {}, make('span'), make('progress'))),
          (row, {from, to, progress, size}) => {
            set(
              row.querySelector('span'),
              `Snapshot from ${nameOf(from)} to ${nameOf(to)}: ${bytes(progress)} ${size > 0 ? `of ${bytes(size)}` : 'so far'}`,
            );
            if (size > 0) row.querySelector('progress').setAttribute('value', progress / size);
            else row.querySelector('progress').removeAttribute('value');
          },
        );
      },
    },
    {
      element: list,
      show(view) {
        const all = events(view);
        rows(
          list,
          all.length ? all : [{text: 'Nothing has happened yet.', tone: 'none'}],
          event => event.time + event.text,
          ({time, text, tone}) =>
            make('li', {'data-tone': tone}, ...(time ? [make('time', {}, clock(time))] : []), text),
          () => {},
        );
      },
    },
  );
}
