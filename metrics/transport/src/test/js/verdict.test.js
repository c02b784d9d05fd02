// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0

import {deepEqual, equal, match} from 'node:assert/strict';
import {test} from 'node:test';
import {memberRows} from '../../main/resources/io/raftwire/metrics/dashboard/cluster-rows.js';
import {verdict} from '../../main/resources/io/raftwire/metrics/dashboard/verdict.js';
import {Fixture} from './fixture.js';

const HEALTHY = 'good: 3 of 3 members are ready, and member 1 is the leader';

/** Tests the settled line of a cluster that was healthy before the change. */
function after(title, options, change, expected) {
  test(title, () => {
    const fixture = new Fixture(options);
    match(fixture.run(2).join(), /^good/);
    change(fixture);
    equal(fixture.settled(), expected);
  });
}

const leaderless = fixture => Object.keys(fixture.reports).forEach(id => fixture.follow(id, null));

test('each kind of healthy cluster has its sentence', () => {
  const line = options => new Fixture(options).settled();
  [1, 2, 3].forEach(local => equal(line({local}), HEALTHY));
  equal(line({size: 1}), 'good: 1 of 1 member is ready, and member 1 is the leader');
  equal(line({kind: 'host'}), 'good: 3 of 3 hosts are ready, and every group has a quorum');
  equal(line({kind: 'transport'}), 'good: 3 of 3 members are connected');
  equal(line({kind: 'transport', size: 1}), 'unknown: Member 1 has no peers');
});

test('a page without current data is never healthy', () => {
  const fixture = new Fixture();
  fixture.run(1);
  for (const connection of ['connecting', 'lost', 'stale']) {
    match(verdict(fixture.view(), connection).text, /^The cluster's state is unknown/);
  }
  fixture.cluster.update([]);
  match(fixture.line(), /^unknown/);
});

for (const [local, expected] of [
  [1, 'bad: Member 2 has no leader: its link to 3 is cut'],
  [2, 'bad: Member 2 has no leader: its link to 3 is cut'],
  [3, 'bad: The link between 2 and 3 is cut, and the state of 2 is unknown'],
]) {
  after(
    `the page of ${local} names a cut between the leader and a follower`,
    {local, leader: 3},
    fixture => {
      fixture.cut(2, 3);
      fixture.follow(2, null);
    },
    expected,
  );
}

after(
  'a cut between two ready followers',
  {},
  fixture => fixture.cut(2, 3),
  'bad: The link between 2 and 3 is cut',
);

after(
  'a one-way link',
  {kind: 'transport'},
  fixture => fixture.setLink(3, 2, 'one-way'),
  'bad: The link between 2 and 3 is one-way: 3 cannot reach 2',
);

after(
  'an isolated member does not claim that the others are down',
  {},
  fixture => {
    fixture.cut(1, 2);
    fixture.cut(1, 3);
  },
  'bad: Member 1 reaches no other member: it is cut off, or the others are down',
);

test('a killed leader is one problem, before and after the election', () => {
  const fixture = new Fixture({leader: 3});
  fixture.run(2);
  fixture.kill(3);
  deepEqual(fixture.run(2), ['bad: The cluster has no leader: member 3 is down']);
  [1, 2].forEach(id => fixture.follow(id, 2, 2));
  deepEqual(
    fixture.run(6, () => fixture.count(2, 3, {dropped: 10})),
    ['bad: Member 3 is down; 2 of 3 members are ready, and member 2 is the leader'],
  );
});

after(
  'no quorum',
  {size: 5},
  fixture => [3, 4, 5].forEach(id => fixture.kill(id)),
  'bad: Member 1 reaches no quorum: members 3, 4 and 5 are down or cut off',
);

after(
  'learners are no part of the quorum',
  {size: 4},
  fixture => {
    fixture.reports[1].gauges['member.voter/4'] = 0;
    [3, 4].forEach(id => fixture.kill(id));
  },
  'bad: Members 3 and 4 are down; 2 of 4 members are ready, and member 1 is the leader',
);

after('no leader', {}, leaderless, 'bad: The cluster has no leader');

after(
  'members without a report may have a leader',
  {},
  fixture => {
    [2, 3].forEach(id => delete fixture.reports[id]);
    leaderless(fixture);
  },
  'bad: Member 1 has no leader',
);

after(
  'the worst problem comes first, and the others are counted',
  {size: 5},
  fixture => {
    fixture.cut(4, 5);
    fixture.reports[2].condition = 'catching up';
    fixture.reports[3].condition = 'save stage hangs';
  },
  'bad: Member 3 is not ready: its save stage hangs (and 2 more problems)',
);

after(
  'a leader that requires an upgrade needs an operator',
  {},
  fixture => (fixture.reports[1].condition = 'upgrade required'),
  'bad: Member 1 is not ready: upgrade required',
);

after(
  'a member that requires an upgrade is not the reason for a missing leader',
  {},
  fixture => {
    for (const report of Object.values(fixture.reports)) {
      report.condition = 'no leader';
      report.gauges['member.leader/1'] = 0;
    }
    fixture.reports[2].condition = 'upgrade required';
  },
  'bad: The cluster has no leader (and 1 more problem)',
);

after(
  'a snapshot explains its receiver and its link',
  {},
  fixture => {
    fixture.reports[3].condition = 'catching up';
    fixture.reports[1].snapshots = [{peer: '3', direction: 'send', progress: 1, size: 2}];
    fixture.event(1, 'saturated', 3, {count: 9, until: fixture.time + 6000});
  },
  'warn: Member 3 is catching up: it receives a snapshot from 1',
);

after(
  'a link that stays saturated',
  {local: 2},
  fixture => fixture.event(1, 'saturated', 3, {count: 9, until: fixture.time + 6000}),
  'warn: The link from 1 to 3 is saturated',
);

after(
  'a member that waits for a cluster',
  {size: 1},
  fixture => Object.assign(fixture.reports[1], {condition: 'no leader', gauges: {}}),
  'warn: Member 1 waits for a cluster to be founded, or to be added to one',
);

after(
  'etcd members, which have no report',
  {leader: 2},
  fixture => {
    [2, 3].forEach(id => delete fixture.reports[id]);
    fixture.extension.nameOf = id => `m${id}`;
  },
  'unknown: The state of members m2 and m3 is unknown, for lack of a report; member m2 is the leader',
);

after(
  'a member whose transport alone has a recorder',
  {},
  fixture => delete fixture.reports[2].condition,
  'unknown: The state of member 2 is unknown, for lack of a reported condition; member 1 is the leader',
);

after(
  'a member whose transport has no recorder',
  {},
  fixture => {
    fixture.reports = {1: {...fixture.reports[1], links: {}}};
  },
  'unknown: The state of members 2 and 3 is unknown, for lack of a report; member 1 is the leader',
);

after(
  'stopped groups',
  {kind: 'host', size: 5},
  fixture => {
    [4, 5].forEach(id => fixture.kill(id));
    fixture.reports[1].stopped.count = 1;
    fixture.reports[1].atRisk.count = 2;
  },
  'bad: 1 group has no quorum: hosts 4 and 5 are down',
);

after(
  'groups at risk',
  {kind: 'host'},
  fixture => (fixture.reports[1].atRisk.count = 2),
  'warn: One more failure would stop 2 groups',
);

const diverged = (outcome, position, count = 1) => ({count, group: '7', outcome, position});

after(
  'a member whose state differs',
  {},
  ({reports}) =>
    Object.assign(reports[2], {
      condition: 'state differs',
      conditionName: 'STATE_DIFFERS',
      diverged: diverged('DIFFERS', '12000'),
    }),
  "bad: The state of member 2 differs from the majority's; it last agreed at position 12000",
);

after(
  'members without a majority for any state',
  {},
  ({reports}) =>
    Object.values(reports).forEach(one => (one.diverged = diverged('NO_MAJORITY', '0'))),
  'bad: No majority agrees on the state of member 1; it has never agreed',
);

after(
  'replicas of a ready host whose states differ',
  {kind: 'host'},
  ({reports}) => (reports[3].diverged = diverged('DIFFERS', '9000', 3)),
  "bad: The state of group 7 and 2 more on host 3 differs from the majority's; it last agreed at position 9000",
);

after(
  'failed groups of another host',
  {kind: 'host'},
  fixture => (fixture.reports[2].gauges['host.failed.groups'] = 1),
  'bad: An error has stopped 1 group on host 2',
);

after(
  'groups without a leader',
  {kind: 'host'},
  fixture => (fixture.reports[2].gauges['host.leaderless.groups'] = 1),
  'bad: Host 2 has groups without a leader',
);

after(
  'groups without a leader are worse than a warning',
  {kind: 'host'},
  fixture => {
    fixture.reports[1].atRisk.count = 2;
    fixture.reports[2].gauges['host.leaderless.groups'] = 1;
    fixture.reports[2].gauges['host.unready.groups'] = 1;
  },
  'bad: Host 2 has groups without a leader (and 1 more problem)',
);

after(
  'replicas that stay unready on a ready host',
  {kind: 'host'},
  fixture => (fixture.reports[2].gauges['host.unready.groups'] = 1),
  'warn: Host 2 has replicas that are not ready',
);

after(
  'the member that is short of disk space, and not those that refuse commands because of it',
  {leader: 3},
  fixture =>
    [9e9, 8e9, 1e6].forEach((free, i) => {
      fixture.reports[i + 1].condition = 'short of disk space';
      fixture.reports[i + 1].gauges['node.disk.free'] = free;
    }),
  'bad: Member 3 is not ready: short of disk space',
);

after(
  'a ready member that reports no members does not wait for a cluster',
  {local: 2},
  fixture => (fixture.reports[2].gauges = {}),
  HEALTHY,
);

after(
  'a fault of another source in the registry',
  {kind: 'transport'},
  fixture => {
    for (const [app, active] of [
      ['a', 1],
      ['b', 0],
    ]) {
      fixture.series.push(['raftwire.sent.wire.bytes', {app, peer: '2'}, 1]);
      fixture.series.push(['raftwire.peer.active', {app, peer: '2'}, active]);
    }
  },
  'bad: The source “app b” has no connection to 2',
);

after(
  'a member that has not read its log yet',
  {size: 1},
  fixture => Object.assign(fixture.reports[1], {condition: 'no leader', gauges: {'node.term': 2}}),
  'warn: Member 1 is starting',
);

test('harmful drops and missing responses show on any page', () => {
  const fixture = new Fixture({local: 2});
  equal(
    fixture.run(3, () => fixture.count(1, 3, {dropped: 5})).at(-1),
    'warn: Member 1 has dropped messages on its link to 3',
  );
  equal(fixture.settled(), HEALTHY);
  equal(
    fixture.run(6, () => fixture.count(1, 3, {'send.heartbeat': 50})).at(-1),
    'bad: Member 3 does not respond to the leader 1',
  );
});

test('a member whose lag keeps growing is not ready', () => {
  const fixture = new Fixture({local: 2});
  const lines = fixture.run(30, second => {
    fixture.reports[1].committed += 100;
    // The lag shrinks a little whenever a large append arrives.
    fixture.reports[1].gauges['member.lag/3'] = 100 * second - 150 * Math.floor(second / 4);
  });
  deepEqual(lines, [HEALTHY, 'warn: Member 3 is falling behind']);
  equal(memberRows(fixture.view())[2].cells[1], 'falling behind');
});

test('a member that applies too slowly is not ready, although its log is complete', () => {
  const fixture = new Fixture();
  const report = Object.assign(fixture.reports[2], {applied: 0});
  const step = applied => () => {
    report.committed += 100;
    report.applied += applied;
  };
  deepEqual(fixture.run(10, step(40)), [HEALTHY, 'warn: Member 2 is lagging']);
  report.applied = report.committed - 150;
  deepEqual(fixture.run(10, step(100)), [HEALTHY]);
});

test('the lag of a host may keep growing too', () => {
  const fixture = new Fixture({kind: 'host'});
  equal(
    fixture.run(14, second => (fixture.reports[2].lags[3] = second)).at(-1),
    'warn: Host 3 is falling behind',
  );
});

test('a steady load with jitter and short pauses stays healthy', () => {
  const fixture = new Fixture({local: 2});
  const lines = fixture.run(600, second => {
    const leader = fixture.reports[1];
    leader.committed += 5000;
    leader.gauges['member.lag/3'] = 1 + ((second * second * 7919) % 4001);
    leader.links[3].state = second % 20 < 3 ? 'saturated' : 'connected';
    if (second % 20 === 2) fixture.event(1, 'saturated', 3, {count: 3});
    fixture.count(1, 3, {'send.heartbeat': 50, 'receive.heartbeat': 50});
    // With TLS, the responses to appends are mostly framing.
    fixture.count(1, 3, {
      received: 64_000,
      'receive.wire.message': 64_000,
      'receive.append': 12_000,
    });
  });
  deepEqual(lines, [HEALTHY]);
});

test("a peer's report can neither flood the line nor break it", () => {
  const fixture = new Fixture();
  fixture.reports[2].condition = '\u202e\n' + 'x'.repeat(9999);
  match(fixture.settled(), /^bad: Member 2 is not ready: \?\?x{78}$/);
  for (const more of [
    {condition: {}},
    {links: {1: {state: '<b>'}}},
    {lags: {1: {}}},
    {gauges: null},
    {applied: {}},
  ]) {
    const other = new Fixture();
    Object.assign(other.reports[2], more);
    match(other.settled(), /^unknown: The state of member 2 is unknown/);
  }
});

test('the name of a condition decides, and not its phrase', () => {
  const line = report => {
    const fixture = new Fixture({kind: 'host'});
    Object.assign(fixture.reports[2], report);
    return fixture.settled();
  };
  equal(
    line({condition: 'ready', conditionName: 'LOG_HANGS'}),
    'bad: Host 2 is not ready: its write-ahead log hangs',
  );
  equal(line({condition: 'reworded', conditionName: 'STARTING'}), 'warn: Host 2 is starting');
  equal(
    line({condition: 'on fire', conditionName: 'OF_A_LATER_RELEASE'}),
    'bad: Host 2 is not ready: on fire',
  );
  // Older members report no name.
  equal(line({condition: 'catalog: catching up'}), 'warn: Host 2 is catching up');
  match(line({condition: 'the replica of group 12 is missing or not ready'}), /^warn/);
  match(line({condition: 'the write-ahead log hangs'}), /^bad.*log hangs$/);
});

test('a thin link is a problem at once', () => {
  const fixture = new Fixture();
  fixture.reports[3].links[1].thin = true;
  deepEqual(fixture.run(1), ['warn: The link from 1 to 3 is saturated']);
});

test("a peer's malformed event is ignored", () => {
  const fixture = new Fixture();
  fixture.event(2, 'cut', 3, {time: {valueOf: 1, toString: 1}});
  equal(fixture.settled(), HEALTHY);
});

test('only the leader of the latest term leads and has the lags', () => {
  const fixture = new Fixture();
  fixture.follow(2, 2, 5);
  [70, 7, 700].forEach((lag, i) => (fixture.reports[i + 1].gauges['member.lag/3'] = lag));
  fixture.run(1);
  deepEqual(
    fixture.ids.map(id => fixture.cluster.role(id)),
    ['follower', 'leader', 'follower'],
  );
  equal(fixture.cluster.lag('3'), 7);
});
