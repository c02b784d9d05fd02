// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// Feeds random histories to the page's arithmetic. SEEDS=1000 tries more of them.

import {equal, notEqual, ok} from 'node:assert/strict';
import {env} from 'node:process';
import {test} from 'node:test';
import {Cluster} from '../../main/resources/io/raftwire/metrics/dashboard/cluster.js';
import {merge} from '../../main/resources/io/raftwire/metrics/dashboard/meters.js';
import {RECEIVED, SENT, SERVICE} from '../../main/resources/io/raftwire/metrics/dashboard/names.js';
import {trafficLines} from '../../main/resources/io/raftwire/metrics/dashboard/traffic.js';
import {viewOf} from '../../main/resources/io/raftwire/metrics/dashboard/view.js';
import {Member, randomOf, SAMPLES} from './member.js';

const SEEDS = Number(env.SEEDS ?? 8);
const STEPS = 60;

/** Polls a member as dashboard.js does. */
class Tab {
  settings = {source: '', span: 300};

  reload() {
    this.data = null;
    this.cluster = new Cluster();
  }

  poll(member) {
    this.data =
      (this.data && merge(this.data, member.history(5))) || merge(null, member.history(SAMPLES));
    this.cluster.update(member.reports());
    this.cluster.note(this.data);
  }

  view(split) {
    this.settings.split = split;
    return viewOf(this.data, this.cluster, this.settings, {});
  }
}

/** Returns the bytes below the lines, after the sample `from` and up to the sample `to`. */
function area(lines, times, from, to) {
  let bytes = 0;
  for (const {values} of lines) {
    for (let i = from + 1; i <= to; i++) {
      ok(!(values[i] < 0), `the rate ${values[i]}`);
      bytes += (values[i] * (times[i] - times[i - 1])) / 1000;
    }
  }
  return bytes;
}

function near(actual, expected, what, tolerance = 0) {
  ok(Math.abs(actual - expected) < 1 + tolerance, `${what}: ${actual} instead of ${expected}`);
}

function checkChart(view, member, wire, span) {
  const {times} = view.meters.data;
  const readings = times.flatMap((time, i) =>
    member.hasReading(time) && time >= times.at(-1) - 1000 * span ? [i] : [],
  );
  // Nothing shows that a step has ended at the oldest sample.
  if (view.meters.data.stepwise && times.length === SAMPLES) readings.shift();
  if (readings.length < 2) return;
  const [from, to] = [readings[0], readings.at(-1)];
  const carried = filter => member.carried(times[from], times[to], {wire, ...filter});
  const what = `${wire} by ${view.split} in ${span} s`;
  const lines = trafficLines(view, wire);
  ok(lines.length <= 10, 'a chart draws at most 10 lines');
  near(area(lines, times, from, to), carried({}), what);
  for (const line of lines) {
    const drawn = area([line], times, from, to);
    if (line.filter) {
      const {peer, channel} = line.filter;
      near(drawn, carried(peer ? {peer} : {channel}), `${what}, ${line.label}`);
    } else if (view.split === 'class') {
      // The class of an unfinished message is not known yet.
      const tolerance = member.unfinished(times[from]) + member.unfinished(times[to]);
      near(drawn, carried({class: line.label}), `${what}, ${line.label}`, 2 * tolerance);
    }
  }
}

function checkTotals(view, member, before) {
  const time = view.meters.data.times.findLast(one => member.hasReading(one));
  for (const wire of [SENT, RECEIVED]) {
    const total = view.meters.last(wire, SERVICE) ?? 0;
    ok(total >= (before[wire] ?? 0), `the total has fallen from ${before[wire]} to ${total}`);
    before[wire] = total;
    if (time !== undefined) equal(total, member.carried(-1, time, {wire}));
    const rows = view.links.map(({filter}) => view.meters.last(wire, {...filter, ...SERVICE}));
    equal(
      rows.reduce((sum, bytes) => sum + bytes, 0),
      total,
      'the rows add up to the total',
    );
  }
}

function checkMembers(view, member, colors) {
  for (const {
    filter: {peer},
    color,
    state,
  } of view.links) {
    equal(color, (colors[peer] ??= color), `the color of ${peer}`);
    if (member.peers.has(peer)) notEqual(state, 'removed');
    else if (peer !== 'unknown') equal(state, 'removed');
  }
  const shown = view.links.map(({color}) => color);
  if (Object.keys(colors).length < 8) {
    equal(new Set(shown.filter(color => color < 8)).size, shown.filter(color => color < 8).length);
  }
}

for (let seed = 1; seed <= SEEDS; seed++) {
  test(`each chart adds up to its counters, and no total falls (seed ${seed})`, () => {
    const random = randomOf(seed);
    const member = new Member(random, seed % 4 === 0);
    const tab = new Tab();
    const colors = {};
    let totals = {};
    tab.reload();
    for (let step = 0; step < STEPS; step++) {
      const event = random(40);
      if (event < 7) member.addPeer();
      else if (event < 12) member.removePeer();
      else if (event < 15) member.pause(1 + random(20));
      else if (event < 17) tab.reload();
      // The tab is hidden, sometimes until the counters of removed peers have gone.
      else if (event < 21) member.run(random(30));
      else if (event < 24) member.idle(200 + random(500));
      else if (event === 24) {
        member.restart();
        totals = {};
      }
      for (let second = random(3); second >= 0; second--) {
        member.run(1);
        tab.poll(member);
      }
      const view = tab.view(['peer', 'channel', 'class'][random(3)]);
      for (const span of [60, 300]) checkChart(view, member, random(2) ? SENT : RECEIVED, span);
      checkTotals(view, member, totals);
      checkMembers(view, member, colors);
    }
  });
}
