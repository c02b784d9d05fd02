// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0

import {deepEqual, equal, partialDeepStrictEqual} from 'node:assert/strict';
import {test} from 'node:test';
import {Meters} from '../../main/resources/io/raftwire/metrics/dashboard/meters.js';
import {RECEIVED, SENT} from '../../main/resources/io/raftwire/metrics/dashboard/names.js';
import {
  trafficLines,
  wireRates,
} from '../../main/resources/io/raftwire/metrics/dashboard/traffic.js';
import {viewOf} from '../../main/resources/io/raftwire/metrics/dashboard/view.js';
import {Fixture, samples} from './fixture.js';

const ACTIVE = 'raftwire.peer.active';

const figures = lines => Object.fromEntries(lines.map(({label, now}) => [label, Math.round(now)]));

function viewOfSeries(split, ...series) {
  const fixture = new Fixture();
  fixture.series = series;
  fixture.cluster.update([]);
  return fixture.view(split);
}

test('a thin link reads what its receiver gets, in each current figure of the sender', () => {
  const fixture = new Fixture();
  fixture.series.push(
    [SENT, {local: '1', peer: '3', channel: 'msgapp'}, [0, 0, 4e6]],
    [ACTIVE, {local: '1', peer: '3'}, 1],
  );
  fixture.reports[3].links[1].thin = true;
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
    equal(trafficLines(fixture.view(), SENT)[0].values.at(-1), 4e6);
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
  partialDeepStrictEqual(fixture.cluster.snapshots(), [
    {from: '1', to: '3', progress: 8, size: 20},
  ]);
  equal(fixture.cluster.snapshots().length, 1);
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
    [ACTIVE, {local: '1', peer: '2'}, 1],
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

test('an installed snapshot, a catch-up and a restore are no throughput', () => {
  const advance = (index, ...more) =>
    new Meters(samples([['index', {}, index], ...more]), '').advance('index');
  const snapshot = [RECEIVED, {channel: 'snapshot'}, [0, 0, 5e6, 5e6, 5e6, 5e6]];
  deepEqual(advance([5, 7, 7, 7, 9000, 9003], snapshot), [null, 2, 0, 0, null, 3]);
  const ready = ['raftwire.node.ready', {}, [0, 0, 1, 1]];
  deepEqual(advance([100, 4000, 9000, 9003], ready), [null, null, null, 3]);
  deepEqual(advance([5, 7, 7 + 2 ** 32, 9 + 2 ** 32]), [null, 2, null, 2]);
});

test('a missed sample has the mean rate', () => {
  const series = [
    ['old', {}, [0, 1, null, 9, 11, 14]],
    ['added', {}, [null, null, null, 8, 9, 9]],
    ['later', {}, [null, null, null, null, 5, 6]],
  ];
  const meters = new Meters(samples(series), '');
  deepEqual(meters.rates('old'), [null, 1, 4, 4, 2, 3]);
  deepEqual(meters.rates('added'), [null, 0, 4, 4, 1, 0]);
  deepEqual(meters.rates('later'), [null, 0, 0, 0, 5, 1]);
  deepEqual(meters.values('old'), series[0][2]);
});

test('a step has the same rate in each of its samples', () => {
  const series = [
    [SENT, {peer: '2'}, [0, 0, 8, 8, 10, 10, 16, 16]],
    [SENT, {peer: '3'}, [0, 0, 0, 0, 0, 0, 4, 4]],
  ];
  const meters = new Meters(samples(series, {stepwise: true}), '');
  deepEqual(meters.rates(SENT, {peer: '2'}), [null, 4, 4, 1, 1, 3, 3, null]);
  deepEqual(meters.rates(SENT, {peer: '3'}), [null, 0, 0, 0, 0, 2, 2, null]);
});

test('a peer without gauges has been removed, unless it has only sent a snapshot', () => {
  const {links} = viewOfSeries(
    'peer',
    [RECEIVED, {peer: '2', channel: 'snapshot'}, [0, 9000]],
    [RECEIVED, {peer: '2', channel: 'message'}, [0, 300]],
    ['raftwire.queue.bytes', {peer: '2', channel: 'pipeline'}, [null, 0]],
    [RECEIVED, {peer: '3', channel: 'message'}, [70, 70]],
    [RECEIVED, {peer: '4', channel: 'message'}, [0, 0]],
    [ACTIVE, {peer: '4'}, [0, null]],
  );
  deepEqual(
    links.map(({state}) => state),
    ['not added yet', 'removed', 'removed'],
  );
});

test('data that is not live has totals and charts, but no current figure', () => {
  const fixture = new Fixture();
  fixture.cluster.update([]);
  const data = samples([
    [SENT, {peer: '2', channel: 'message'}, [0, 70]],
    [ACTIVE, {peer: '2'}, 1],
  ]);
  const view = viewOf(data, fixture.cluster, {source: '', split: 'peer', span: 300}, {}, false);
  deepEqual(wireRates(view, SENT), {values: [null, 70], now: null});
  equal(view.meters.last(SENT), 70);
  equal(view.links[0].state, 'unknown');
});
