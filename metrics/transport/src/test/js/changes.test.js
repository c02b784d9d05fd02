// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// A join, a removal and a rolling restart are ordinary, at each of their steps.

import {deepEqual, equal, match} from 'node:assert/strict';
import {test} from 'node:test';
import {steadyEvents} from '../../main/resources/io/raftwire/metrics/dashboard/timeline.js';
import {Fixture} from './fixture.js';

const states = ({cluster}) =>
  new Set(
    cluster.ids.flatMap(from =>
      cluster.ids.filter(to => to !== from).map(to => cluster.link(from, to).state),
    ),
  );

function started(options) {
  const fixture = new Fixture(options);
  match(fixture.run(2).join(), /^good/);
  return fixture;
}

test('the restart of a leader', () => {
  const fixture = started({leader: 3});
  [1, 2, 3].forEach(id => fixture.follow(id, null));
  deepEqual(fixture.run(1), ['warn: The cluster is electing a leader']);

  const report = fixture.stop(3);
  [1, 2].forEach(id => fixture.event(id, 'leader-lost', 3));
  deepEqual(fixture.run(8), ['warn: Member 3 has stopped; 0 of 3 members are ready']);
  deepEqual(states(fixture), new Set(['connected', 'stopped']));

  [1, 2].forEach(id => fixture.follow(id, 2, 2));
  fixture.start(report);
  fixture.connect(3);
  deepEqual(fixture.run(2), ['warn: Member 3 is waiting for a leader']);
  fixture.follow(3, 2, 2);
  deepEqual(fixture.run(2), ['good: 3 of 3 members are ready, and member 2 is the leader']);
  deepEqual(fixture.timeline(), ['Member 3 started again', 'Member 3 stopped']);
});

test('the page of a member that has just started', () => {
  const fixture = new Fixture({local: 3});
  fixture.start(fixture.stop(3));
  deepEqual(fixture.run(20), ['warn: Member 3 is connecting to 1 and 2']);
  fixture.expire();
  match(fixture.run(1).join(), /^bad: Member 3 reaches no other member/);
});

test('a member that stays away after an orderly stop is down', () => {
  const fixture = started();
  fixture.stop(3);
  match(fixture.run(30).join(), /^warn: Member 3 has stopped; [^:]*$/);
  fixture.expire();
  match(fixture.run(1).join(), /^bad: Member 3 is down/);
  deepEqual(fixture.timeline(), ['Member 3 became unreachable', 'Member 3 stopped']);
});

test('orderly stops that leave no quorum are a problem', () => {
  const fixture = started();
  [2, 3].forEach(id => fixture.stop(id));
  deepEqual(fixture.run(1), ['bad: Member 1 reaches no quorum: members 2 and 3 have stopped']);
});

test('a restart hides no fault of the others', () => {
  const fixture = started({size: 5});
  fixture.stop(5);
  fixture.cut(2, 3);
  deepEqual(fixture.run(1), ['bad: The link between 2 and 3 is cut']);
  fixture.kill(4);
  match(fixture.run(1).join(), /^bad: Member 4 is down/);
});

test('a kill is no cut link while the reports of the others are from before it', () => {
  const fixture = started();
  delete fixture.reports[3];
  fixture.setLink(1, 3, 'cut');
  match(fixture.run(2).join(), /^unknown: The state of member 3 is unknown[^:]*$/);
  match(fixture.run(1).join(), /^bad: The link between 1 and 3 is cut/);
});

test('a host that has stopped is named, and not the risk that follows', () => {
  const fixture = started({kind: 'host'});
  fixture.stop(3);
  fixture.reports[1].atRisk.count = 5;
  deepEqual(fixture.run(6), [
    'warn: Host 3 has stopped; 2 of 3 hosts are ready, and every group has a quorum',
  ]);
});

test('a member that was added and does not start', () => {
  const fixture = started();
  fixture.add(4);
  deepEqual(
    fixture.run(10, () => fixture.count(1, 4, {'send.heartbeat': 50})),
    [
      'warn: Member 4 is joining, but not connected yet; 3 of 4 members are ready, and member 1 is the leader',
    ],
  );
  fixture.expire();
  match(fixture.run(1).join(), /^bad: Member 4 is down/);
});

for (const local of [1, 2, 4]) {
  test(`the page of ${local} during a long join by snapshot`, () => {
    const fixture = new Fixture({local});
    fixture.add(4);
    fixture.expire();
    const sent = {peer: '4', direction: 'send', progress: 5000, size: 99_000};
    const received = {peer: '1', direction: 'receive', progress: 0, size: 99_000};
    fixture.reports[1].links[4].phase = 'JOINING';
    fixture.reports[1].snapshots = [sent];
    const joiner = {id: '4', condition: 'no leader', gauges: {}, links: {}, snapshots: [received]};
    const shown = [];
    const lines = fixture.run(40, second => {
      // The joiner's first report arrives late, and the sender counts what is in its buffers.
      if (local === 4 || second > 2) fixture.reports[4] = joiner;
      fixture.count(1, 4, {sent: 1000});
      [sent, received].forEach(end => (end.progress += 1000));
      shown.push(fixture.cluster.snapshots()[0]?.progress ?? 0);
    });

    deepEqual(lines, ['warn: Member 4 is catching up: it receives a snapshot from 1']);
    equal(states(fixture).has('cut'), false);
    if (local !== 4) equal(fixture.cluster.link('1', '4').rate, 1000);
    deepEqual(
      shown,
      shown.toSorted((a, b) => a - b),
    );
    received.progress = sent.progress = 7;
    fixture.run(1);
    equal(fixture.cluster.snapshots()[0].progress, 7, 'a new transfer starts from zero');
  });
}

test('a member that has just connected is not blamed for the heartbeats before', () => {
  const fixture = started();
  const link = Object.assign(fixture.reports[1].links[3], {phase: 'CONNECTING'});
  match(
    fixture.run(6, () => fixture.count(1, 3, {'send.heartbeat': 50})).join(),
    /^good[^:]*:[^:]*$/,
  );
  delete link.phase;
  deepEqual(fixture.run(1), ['bad: Member 3 does not respond to the leader 1']);
});

test('a host is added and removed', () => {
  const fixture = started({kind: 'host'});
  fixture.add(4);
  fixture.run(20);
  [1, 2].forEach(id => fixture.event(id, 'cut', 4));
  delete fixture.reports[1].links[4];
  fixture.event(1, 'removed', 4);

  // The other reports are from before the removal.
  deepEqual(fixture.run(1), ['good: 3 of 3 hosts are ready, and every group has a quorum']);
  deepEqual(fixture.timeline(), ['Host 4 was removed', 'Host 4 was added']);
});

test('the page of a removed member', () => {
  const fixture = started();
  Object.assign(fixture.reports[1], {condition: 'stopped', links: {}});
  deepEqual(fixture.run(8), ['warn: Member 1 has stopped']);
  delete fixture.reports[1].gauges['member.voter/1'];
  deepEqual(fixture.run(8), ['warn: Member 1 was removed']);
});

test('a driver that has terminated while its transport runs on is a problem', () => {
  const fixture = started();
  fixture.reports[2].condition = 'stopped';
  deepEqual(fixture.run(8), ['warn: Member 2 has stopped', 'bad: Member 2 has stopped']);
});

test("the timeline stays as it is while the page's member does not respond", () => {
  const fixture = started();
  const events = steadyEvents();
  const texts = () => events(fixture.view()).map(({text}) => text);
  fixture.setLink(1, 3, 'cut');
  fixture.run(8);
  deepEqual(texts(), ['The link between 1 and 3 was cut']);
  fixture.cluster.update([]);
  deepEqual(texts(), ['The link between 1 and 3 was cut']);
});

for (const peers of [['2'], ['2', '3']]) {
  test(`the page of a removed member that runs on, once ${peers} have closed their streams`, () => {
    const fixture = started();
    const own = Object.assign(fixture.reports[1], {condition: 'awaiting promotion'});
    delete own.gauges['member.voter/1'];
    for (const peer of peers) {
      Object.assign(own.links[peer], {state: 'cut', phase: 'STOPPED'});
      fixture.event(1, 'stopped', peer);
    }
    deepEqual(fixture.run(3), ['warn: Member 1 was removed']);
    deepEqual(fixture.timeline(), []);
  });
}

test('a joiner whose peer stops was not removed', () => {
  const fixture = new Fixture({size: 4});
  fixture.reports[1].condition = 'awaiting promotion';
  delete fixture.reports[1].gauges['member.voter/1'];
  fixture.stop(3);
  match(fixture.run(3).join(), /^warn: Member 3 has stopped[^:]*$/);
});

for (const local of [1, 2]) {
  test(`the timeline of ${local} dates a link that is cut during a restart`, () => {
    const fixture = started({local});
    const report = fixture.stop(3);
    fixture.run(3);
    fixture.start(report);
    fixture.reports[1].links[3] = {state: 'connected', since: 0};
    fixture.reports[3].links[1] = {state: 'connected', since: fixture.time};
    fixture.event(1, 'restarted', 3);
    const restart = ['Member 3 started again', 'Member 3 stopped'];
    fixture.run(9);
    deepEqual(fixture.timeline(), restart);

    fixture.run(3);
    const rows = steadyEvents()(fixture.view());
    deepEqual(fixture.timeline(), ['The link between 2 and 3 was cut', ...restart]);
    equal(rows[0].time, rows[1].time);
    fixture.run(15);
    fixture.expire();
    fixture.run(8);
    deepEqual(steadyEvents()(fixture.view()), rows);
    fixture.setLink(2, 3, 'connected');
    fixture.run(2);
    equal(fixture.timeline()[0], 'The link between 2 and 3 was restored');
  });
}
