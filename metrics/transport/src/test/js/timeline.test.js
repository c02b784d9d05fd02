// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0

import {deepEqual, equal} from 'node:assert/strict';
import {test} from 'node:test';
import {Fixture} from './fixture.js';

test('a killed member is one event, and so is its return', () => {
  const fixture = new Fixture({leader: 3});
  const restarted = fixture.reports[3];
  fixture.run(1);
  fixture.kill(3);
  [1, 2].forEach(id => fixture.event(id, 'leader-lost', 3));
  fixture.run(3);
  fixture.reports[3] = restarted;
  fixture.setLink(1, 3, 'connected');
  fixture.run(2);
  fixture.setLink(2, 3, 'connected');
  fixture.event(3, 'leader-found', 1);
  fixture.run(1);
  deepEqual(fixture.timeline(), ['Member 3 is reachable again', 'Member 3 became unreachable']);
});

/** Kills members together, and starts them again. */
function crash(fixture, seconds, ids) {
  const reports = ids.map(id => fixture.reports[id]);
  ids.forEach(id => delete fixture.reports[id]);
  ids.forEach(id => fixture.kill(id));
  fixture.run(seconds);
  reports.forEach(report => fixture.start(report));
  ids.forEach(id => fixture.connect(id));
  fixture.run(seconds);
}

for (const size of [3, 4, 5]) {
  const both = [2, 3].flatMap(id => [
    `Member ${id} became unreachable`,
    `Member ${id} is reachable again`,
  ]);
  for (const [title, seconds, turns] of [
    ['in turn', 12, [[2], [3]]],
    ['in quick succession', 2, [[2], [3]]],
    ['together', 12, [[2, 3]]],
  ]) {
    test(`two of ${size} members that are killed ${title} are no cut links, also after a reload`, () => {
      const fixture = new Fixture({size});
      fixture.run(1);
      turns.forEach(ids => crash(fixture, seconds, ids));
      deepEqual(fixture.timeline().sort(), both);
      fixture.reload();
      deepEqual(fixture.timeline().sort(), both);
    });
  }
}

test('a member that the others lose one after another is never a cut link', () => {
  const fixture = new Fixture();
  fixture.run(1);
  delete fixture.reports[3];
  fixture.setLink(1, 3, 'cut');
  fixture.run(3);
  deepEqual(fixture.timeline(), []);
  fixture.setLink(2, 3, 'cut');
  fixture.run(1);
  deepEqual(fixture.timeline(), ['Member 3 became unreachable']);
});

test('a member that another one still reaches has a cut link', () => {
  const fixture = new Fixture();
  fixture.cut(1, 3);
  fixture.run(7);
  deepEqual(fixture.timeline(), ['The link between 1 and 3 was cut']);
});

test('a frozen member that loses the others when it continues is one event', () => {
  const fixture = new Fixture();
  const frozen = fixture.reports[3];
  fixture.kill(3);
  fixture.run(20);
  fixture.reports[3] = frozen;
  [1, 2].forEach(id => fixture.setLink(3, id, 'cut'));
  fixture.connect(3);
  fixture.run(7);
  deepEqual(fixture.timeline(), ['Member 3 is reachable again', 'Member 3 became unreachable']);
});

test('only a lasting saturation is an event', () => {
  const fixture = new Fixture();
  fixture.event(1, 'saturated', 2, {count: 3, until: fixture.time + 2000});
  fixture.event(1, 'saturated', 3, {count: 8, until: fixture.time + 7000});
  fixture.run(8);
  deepEqual(fixture.timeline(), ['Member 1: the link to 3 was saturated for 8 s']);
});

test('each cut between two live members is one event', () => {
  const fixture = new Fixture({size: 5});
  fixture.cut(2, 3);
  fixture.cut(4, 3);
  fixture.run(1);
  fixture.setLink(2, 3, 'connected');
  fixture.setLink(3, 2, 'connected');
  fixture.run(1);
  fixture.cut(2, 3);
  fixture.run(1);
  deepEqual(fixture.timeline().sort(), [
    'The link between 2 and 3 was cut',
    'The link between 2 and 3 was cut',
    'The link between 2 and 3 was restored',
    'The link between 3 and 4 was cut',
  ]);
});

test('the events of a peer are untrusted', () => {
  const fixture = new Fixture();
  fixture.event(1, 'cut', 2, {time: 5000});
  fixture.reports[2].events = [null, 7, []];
  fixture.reports[3].events = 'text';
  const malformed = [
    {name: 'constructor'},
    {name: {toString: 1}},
    {peer: '<img>'},
    {peer: 'f'.repeat(999)},
    {time: 2e6},
    {time: -1e99},
    {amount: {}},
    {count: '1'},
  ];
  [...malformed, {}].forEach(more => fixture.event(2, 'cut', 4, more));
  fixture.run(1);
  deepEqual(fixture.timeline(), [
    'Member 4 became unreachable',
    'The link between 1 and 2 was cut',
  ]);

  fixture.run(8, () => {
    fixture.reports[3].events = [];
    for (let i = 0; i < 999; i++) fixture.event(3, 'cut', 5, {time: fixture.time - i});
  });
  equal(fixture.timeline().length, 242);
  equal(fixture.timeline().at(-1), 'The link between 1 and 2 was cut');
});
