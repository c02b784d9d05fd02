// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// The section about a node or a driver, and the parts that it shares with that about a host.

import {make} from './dom.js';
import {bytes, count, perSecond, seconds} from './format.js';
import {graph} from './graph.js';
import {linksTable} from './links-table.js';
import {COMMITTED} from './names.js';
import {card, chart, grid, only, section, tile} from './parts.js';
import {recorded} from './traffic.js';
import {roleOf} from './view.js';

const BACKLOG = 'raftwire.driver.backlog';
export function node(extension) {
  return section(
    'Raft',
    view => view.isNode,
    grid(
      'narrow-wide',
      only(view => view.isLive, card('Links of this member', membersGraph())),
      linksTable(extension),
    ),
    grid(
      'fitted',
      tile('leader', 'Leader', ({meters, local, leader, nameOf, isLive, alarm}) => ({
        value: !isLive ? '–' : leader ? nameOf(leader) : local ? 'none' : '–',
        detail: `term ${count(meters.now('raftwire.node.term'))}`,
        tone: isLive && local && !leader && alarm,
      })),
      tile('commit', 'Commit index', ({meters}) => {
        const committed = meters.now(COMMITTED);
        const waiting =
          committed && Math.max(0, committed - meters.now('etcd.server.proposals.applied'));
        return {value: count(committed), detail: `${count(waiting)} not applied yet`};
      }),
      only(view => !view.isDriver, pending()),
      only(
        view => !view.isDriver,
        tile('log', 'Write-ahead log', ({meters}) => ({
          value: bytes(meters.now('raftwire.node.log.size')),
          detail: 'on disk',
        })),
      ),
    ),
    raftCharts(),
  );
}

function membersGraph() {
  const element = make('div', {id: 'graph'});
  return {
    element,
    show(view) {
      const {meters, members, local, nameOf} = view;
      const others = members
        .filter(peer => peer !== local)
        .map(peer => {
          const state = view.stateOf({peer});
          const lag = view.cluster.lag(peer) ?? meters.now('raftwire.member.lag', {peer});
          const notes = [
            state !== 'connected' && state,
            lag > 0 ? `lag ${count(lag)}` : lag === 0 && state === 'connected' && 'up to date',
          ];
          return {
            name: nameOf(peer),
            role: roleOf(view, peer),
            state,
            note: notes.filter(Boolean).join(', '),
          };
        });
      const ready = meters.now('raftwire.node.ready') === 1;
      const self = {
        name: local ? nameOf(local) : '…',
        role: local ? roleOf(view, local) : 'joining',
        note: `this member, ${ready ? 'ready' : 'not ready'}`,
      };
      const drawn = graph(self, others);
      if (!element.firstChild?.isEqualNode(drawn)) element.replaceChildren(drawn);
    },
  };
}

export function raftCharts() {
  const mean =
    name =>
    ({meters}) =>
      [{label: 'mean', values: meters.means(name)}].filter(recorded);
  // A call that hangs has no duration yet, so its age is shown.
  const stages = ({meters}) =>
    ['save', 'apply'].map(stage => {
      const ages = meters.values('raftwire.driver.stage.active', {stage});
      return {
        label: stage,
        values: meters
          .means('raftwire.driver.stage.duration', {stage})
          .map((duration, i) => duration ?? (ages[i] || null)),
      };
    });
  return grid(
    'thirds',
    chart('Proposals', perSecond, ({meters}) =>
      [
        {
          label: 'committed entries',
          values: meters.advance(COMMITTED),
        },
        ...[
          ['local', 1, 'raftwire.node.proposal.duration.count'],
          ['failed', 'warn', 'etcd.server.proposals.failed'],
        ]
          .filter(([, , name]) => meters.last(name) > 0)
          .map(([label, color, name]) => ({label, color, values: meters.rates(name)})),
      ].filter(recorded),
    ),
    only(
      view => !view.isDriver,
      chart('Proposal latency', seconds, mean('raftwire.node.proposal.duration'), {sparse: true}),
    ),
    only(
      view => !view.isDriver,
      chart('Fsync time', seconds, mean('etcd.disk.wal.fsync.duration'), {sparse: true}),
    ),
    only(view => view.isDriver, chart('Duration of the stages', seconds, stages, {sparse: true})),
    only(
      view => view.isDriver,
      chart('Backlog', bytes, ({meters}) => [
        {label: 'not applied yet', values: meters.values(BACKLOG)},
      ]),
    ),
  );
}

export const pending = () =>
  tile('pending', 'Pending proposals', ({meters}) => ({
    value: count(meters.now('etcd.server.proposals.pending')),
    detail: `${count(meters.last('etcd.server.proposals.failed'))} failed in total`,
  }));
