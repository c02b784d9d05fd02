// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0

import {deepEqual, equal} from 'node:assert/strict';
import {test} from 'node:test';
import {Meters} from '../../main/resources/io/raftwire/metrics/dashboard/meters.js';
import {RECEIVED, SENT} from '../../main/resources/io/raftwire/metrics/dashboard/names.js';
import {
  trafficLines,
  wireRates,
} from '../../main/resources/io/raftwire/metrics/dashboard/traffic.js';
import {Fixture, samples} from './fixture.js';

const figures = lines => Object.fromEntries(lines.map(({label, now}) => [label, Math.round(now)]));

function viewOfSeries(split, ...series) {
  const fixture = new Fixture();
  fixture.series = series;
  fixture.cluster.update([]);
  return fixture.view(split);
}

test('a thin link reads what its receiver gets, in every figure of the sender', () => {
  const fixture = new Fixture();
  fixture.series.push([SENT, {local: '1', peer: '3', channel: 'msgapp'}, [0, 0, 4e6]]);
  const second = n => {
    // The sender's buffers take a burst now and then, and a message needs ten seconds.
    const burst = n % 10 === 0 ? 1e6 : 0;
    fixture.count(1, 3, {sent: burst, 'send.wire.msgapp': burst, 'send.append': burst});
    fixture.count(3, 1, {
      received: 100_060,
      'receive.wire.msgapp': 100_000,
      'receive.wire.message': 60,
      'receive.heartbeat': 60,
      'receive.append': burst,
    });
  };
  fixture.run(1, () => second(1));
  for (let n = 2; n < 30; n++) {
    fixture.run(1, () => second(n));
    equal(fixture.cluster.link('1', '3').rate, 100_060);
    equal(wireRates(fixture.view(), SENT).now, 100_060);
    deepEqual(figures(trafficLines(fixture.view(), SENT)), {'peer 3': 100_060});
    deepEqual(figures(trafficLines(fixture.view('class'), SENT)), {
      append: 100_000,
      heartbeat: 60,
      overhead: 0,
    });
    if (n === 2) continue;
    equal(trafficLines(fixture.view(), SENT)[0].values.at(-1), 100_060);
    equal(fixture.line(), 'warn: The link from 1 to 3 is saturated');
  }
});

test('the bytes of an unfinished proposal, payload or snapshot have their class', () => {
  for (const [channel, name] of [
    ['msgapp', 'proposal'],
    ['message', 'bulk'],
    ['snapshot', 'snapshot'],
  ]) {
    const fixture = new Fixture();
    fixture.count(2, 1, {[`send.${name}`]: 1e6});
    fixture.run(3, () => fixture.count(1, 2, {received: 9000, [`receive.wire.${channel}`]: 9000}));
    equal(fixture.cluster.link('2', '1').classes[name], 9000);
  }
});

test("the sender's counters are the fallback for a receiver without a report", () => {
  const fixture = new Fixture();
  delete fixture.reports[3];
  fixture.run(3, () => fixture.count(1, 3, {sent: 500}));
  equal(fixture.cluster.link('1', '3').rate, 500);
});

test("a snapshot's progress is that of its receiver", () => {
  const fixture = new Fixture();
  fixture.reports[1].snapshots = [{peer: '3', direction: 'send', progress: 13, size: 20}];
  fixture.reports[3].snapshots = [{peer: '1', direction: 'receive', progress: 8, size: -1}];
  fixture.count(1, 3, {'send.snapshot': 13});
  fixture.count(3, 1, {'receive.snapshot': 8});
  fixture.run(1);
  deepEqual(fixture.cluster.snapshots(), [{from: '1', to: '3', progress: 8, size: 20}]);
  equal(fixture.cluster.link('1', '3').totals.snapshot, 8);
});

test('a message that takes seconds counts for each of them', () => {
  const view = viewOfSeries(
    'class',
    [SENT, {peer: '2'}, [0, 300, 600, 900]],
    ['raftwire.sent.bytes', {peer: '2', class: 'append'}, [0, 0, 0, 870]],
  );
  const [append, overhead] = trafficLines(view, SENT);
  deepEqual(append.values.slice(1).map(Math.round), [270, 300, 300]);
  deepEqual(figures([append, overhead]), {append: 290, overhead: 10});
});

test('series of zeros add no lines, and the tag local no sources', () => {
  const series = [
    [SENT, {local: '1', peer: '2', channel: 'message'}, [5, 5]],
    [SENT, {local: '1', peer: '2', channel: 'pipeline'}, [0, 0]],
    ['raftwire.sent.bytes', {local: '1', peer: '2', class: 'vote'}, [0, 0]],
    [SENT, {local: '0', peer: 'unknown', channel: 'control'}, [0, 0]],
    [RECEIVED, {local: '0', peer: 'unknown', channel: 'control'}, [7, 7]],
  ];
  const labels = split =>
    trafficLines(viewOfSeries(split, ...series), SENT).map(({label}) => label);
  deepEqual(['peer', 'channel', 'class'].map(labels), [['peer 2'], ['message'], ['overhead']]);
  deepEqual(new Meters(samples(series), '').sources, []);
});

test('a member has the same color on each page', () => {
  for (const local of ['1', '2', '3']) {
    const fixture = new Fixture({local});
    const peers = fixture.ids.filter(id => id !== local);
    fixture.series = peers.map(peer => [SENT, {local, peer}, [0, 1]]);
    fixture.run(1);
    deepEqual(fixture.ids.map(fixture.view().colorOf), [0, 1, 2]);
    deepEqual(
      trafficLines(fixture.view(), SENT).map(({color}) => color),
      peers.map(id => id - 1),
    );
  }
});

test('a recovered log is no throughput', () => {
  const meters = new Meters(samples([['index', {}, [0, 9000, 9005, 8000, 8002]]]), '');
  deepEqual(meters.advance('index'), [null, null, 5, null, 2]);
});

test('a missed sample is a gap in the rates', () => {
  const series = [
    ['old', {}, [0, 1, null, 9, 11, 14]],
    ['added', {}, [null, null, null, 8, 9, 9]],
    ['later', {}, [null, null, null, null, 5, 6]],
  ];
  const meters = new Meters(samples(series), '');
  deepEqual(meters.rates('old'), [null, 1, null, null, 2, 3]);
  deepEqual(meters.rates('added'), [null, null, null, null, 1, 0]);
  deepEqual(meters.rates('later'), [null, null, null, null, 5, 1]);
  deepEqual(new Meters(samples(series, {stepwise: true}), '').rates('old'), [
    null,
    1,
    null,
    4,
    2,
    3,
  ]);
});
