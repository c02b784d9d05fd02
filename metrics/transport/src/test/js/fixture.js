// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// Plays the members of a cluster, and polls their reports as the page does.

import {Cluster} from '../../main/resources/io/raftwire/metrics/dashboard/cluster.js';
import {merge} from '../../main/resources/io/raftwire/metrics/dashboard/meters.js';
import {events} from '../../main/resources/io/raftwire/metrics/dashboard/timeline.js';
import {verdict} from '../../main/resources/io/raftwire/metrics/dashboard/verdict.js';
import {viewOf} from '../../main/resources/io/raftwire/metrics/dashboard/view.js';

/** Returns the page's data for series of [name, tags, values], with one sample per second. */
export function samples(series, more = {}) {
  const length = Math.max(1, ...series.map(([, , values]) => values.length ?? 1));
  return merge(null, {
    origin: 0,
    times: Array.from({length}, (unused, i) => 1000 * i),
    series: series.map(([name, tags, values]) => ({name, tags, values})),
    changes: [],
    ...more,
  });
}

/** A healthy cluster of the kind 'replica', 'host' or 'transport'. A test changes its reports. */
export class Fixture {
  cluster = new Cluster();
  reports = {};
  series = [];
  extension = {};
  time = 100_000;
  #arrived = new Map();

  constructor({size = 3, kind = 'replica', local = 1, leader = 1} = {}) {
    this.local = String(local);
    this.ids = Array.from({length: size}, (unused, i) => String(i + 1));
    for (const id of this.ids) {
      const links = this.#others(id).map(peer => [
        peer,
        {state: 'connected', sent: 0, received: 0, since: 0},
      ]);
      const report = {id, gauges: {}, links: Object.fromEntries(links), events: [], snapshots: []};
      this.reports[id] = report;
      if (kind === 'replica') {
        report.committed = 0;
        this.ids.forEach(peer => (report.gauges[`member.voter/${peer}`] = 1));
        this.follow(id, leader);
      } else if (kind === 'host') {
        const none = () => ({count: 0, first: []});
        Object.assign(report, {
          condition: 'ready',
          cluster: 'c',
          lags: {},
          stopped: none(),
          atRisk: none(),
        });
      }
    }
    if (kind === 'host') this.series.push(['raftwire.host.groups', {}, 5]);
  }

  #others(id) {
    return this.ids.filter(peer => peer !== String(id));
  }

  /** Sets a member's leader, or none. */
  follow(id, leader, term = 1) {
    const report = this.reports[id];
    report.condition = leader ? 'ready' : 'no leader';
    report.gauges['node.term'] = term;
    this.ids.forEach(
      peer => (report.gauges[`member.leader/${peer}`] = Number(peer === String(leader))),
    );
  }

  event(id, name, peer, more = {}) {
    const {time} = this;
    this.reports[id]?.events.push({
      name,
      peer: String(peer),
      time,
      until: time,
      count: 1,
      amount: 0,
      ...more,
    });
  }

  /** Changes what one member reports about its link to another. */
  setLink(id, peer, state) {
    if (this.reports[id]) this.reports[id].links[peer].state = state;
    this.event(id, state === 'connected' ? 'restored' : 'cut', peer);
  }

  cut(one, other) {
    this.setLink(one, other, 'cut');
    this.setLink(other, one, 'cut');
  }

  kill(id) {
    delete this.reports[id];
    this.#others(id).forEach(peer => this.setLink(peer, id, 'cut'));
  }

  /** Ends a member in order. Returns its last report. */
  stop(id) {
    const report = this.reports[id];
    delete this.reports[id];
    for (const other of Object.values(this.reports)) {
      Object.assign(other.links[id], {state: 'cut', phase: 'STOPPED'});
      this.event(other.id, 'stopped', id);
    }
    return report;
  }

  /** Starts a member's new process, which has no streams yet. */
  start(report) {
    const links = this.#others(report.id).map(peer => [peer, {state: 'cut', phase: 'CONNECTING'}]);
    this.reports[report.id] = {...report, events: [], links: Object.fromEntries(links)};
    this.follow(report.id, null);
  }

  /** Opens the streams between a member and all others that run. */
  connect(id) {
    for (const other of Object.values(this.reports).filter(other => other.id !== String(id))) {
      for (const [from, to] of [
        [id, other.id],
        [other.id, id],
      ]) {
        const {since, phase} = this.reports[from].links[to];
        if (since !== undefined)
          this.event(from, phase === 'STOPPED' ? 'restarted' : 'restored', to);
        this.reports[from].links[to] = {state: 'connected', since: since ?? this.time};
      }
    }
  }

  /** Adds a learner that has not started. */
  add(id) {
    this.ids.push(String(id));
    for (const report of Object.values(this.reports)) {
      report.links[id] = {state: 'cut', phase: 'CONNECTING'};
      if (!report.lags) report.gauges[`member.voter/${id}`] = 0;
      this.event(report.id, 'added', id);
    }
  }

  /** Lets the grace period of each link end. */
  expire() {
    for (const {id, links} of Object.values(this.reports)) {
      for (const [peer, link] of Object.entries(links)) {
        if (link.phase === 'STOPPED') this.event(id, 'cut', peer);
        delete link.phase;
      }
    }
  }

  /** Forgets what the page has seen. */
  reload() {
    this.cluster = new Cluster();
    this.run(1);
  }

  /** Adds to the counters of a member's link. */
  count(id, peer, amounts) {
    const link = this.reports[id].links[peer];
    Object.entries(amounts).forEach(([name, amount]) => (link[name] = (link[name] ?? 0) + amount));
  }

  /** Polls once a second, and calls `step` before each poll. Returns the distinct first lines. */
  run(seconds, step = () => {}) {
    const lines = new Set();
    for (let second = 0; second < seconds; second++) {
      this.time += 1000;
      step(second);
      const {time, local} = this;
      for (const report of Object.values(this.reports)) {
        const link = this.reports[local].links[report.id];
        // A member requests the reports of its peers. A joining one responds without streams.
        if (report.id !== local && (!link || (link.state === 'cut' && link.phase !== 'JOINING')))
          continue;
        const age = report.id === local ? 0 : 990;
        this.#arrived.set(report.id, {
          arrival: time - age,
          report: JSON.stringify({...report, time}),
        });
      }
      const list = [...this.#arrived].map(([id, one]) => ({id, age: time - one.arrival, ...one}));
      this.cluster.update(list.sort((a, b) => (b.id === local) - (a.id === local)));
      lines.add(this.line());
    }
    return [...lines];
  }

  view(split = 'peer') {
    const data = samples(this.series);
    this.cluster.note(data);
    return viewOf(data, this.cluster, {source: '', split, span: 300}, this.extension);
  }

  line() {
    const {tone, text} = verdict(this.view(), 'live');
    return `${tone}: ${text}`;
  }

  /** Returns the first line once the old reports have expired. */
  settled() {
    this.run(6);
    return this.line();
  }

  timeline() {
    return events(this.view()).map(({text}) => text);
  }
}
