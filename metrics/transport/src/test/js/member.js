// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// Plays one member with random traffic. It serves its samples as SampleHistory.java and Totals.java
// do, and keeps a separate account of what its links have carried.

import {RECEIVED, SENT} from '../../main/resources/io/raftwire/metrics/dashboard/names.js';

export const SAMPLES = 301;
const COUNTERS_STAY_MILLIS = 600_000;
const STEP_SAMPLES = 10;

/** Returns a seeded generator of the integers from 0 to below a bound. */
export function randomOf(seed) {
  let state = Math.imul(seed, 0x9e3779b1);
  return bound => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return Math.floor((state / 2 ** 32) * bound);
  };
}

export class Member {
  peers = new Set(['2', '3']);
  #known = ['2', '3'];
  #run = 0;
  #random;
  #stepwise;
  #time;
  #samples;
  #counters;
  #account;
  #removedAt;
  #messages;
  #isChanged;

  constructor(random, stepwise) {
    this.#random = random;
    this.#stepwise = stepwise;
    this.restart();
  }

  restart() {
    this.#run++;
    this.#time = 0;
    this.#samples = [];
    this.#counters = new Map();
    this.#account = [];
    this.#removedAt = new Map();
    this.#messages = new Map();
    this.#sample();
  }

  /** Adds a former peer, the next id, or a random one as etcd has. It gets a snapshot. */
  addPeer() {
    const random = this.#random;
    const ids = [this.#known[random(this.#known.length)], this.#known.length + 2, random(2 ** 32)];
    const peer = ids[random(3)].toString(16);
    this.#known.push(peer);
    this.peers.add(peer);
    this.#removedAt.delete(peer);
    this.#carry(SENT, peer, 'snapshot', 'snapshot', 30e6);
    this.#count('raftwire.sent.bytes', {peer, class: 'snapshot'}, 30e6);
    this.#carry(SENT, peer, 'message', 'overhead', 10);
  }

  removePeer() {
    const peer = [...this.peers][this.#random(this.peers.size)];
    if (this.peers.size === 1 || this.#samples.length <= STEP_SAMPLES) return;
    this.peers.delete(peer);
    this.#removedAt.set(peer, this.#time);
    // The page names a peer as removed by the bytes of its streams.
    this.#carry(SENT, peer, 'message', 'overhead', 10);
  }

  run(seconds) {
    for (let i = 0; i < seconds; i++) {
      this.#exchange();
      // Some samples are late, and the next ones then early.
      this.#time += this.#random(5) ? 1000 : 500 + this.#random(1500);
      this.#sample();
    }
  }

  idle(seconds) {
    for (let i = 0; i < seconds; i++) {
      this.#time += 1000;
      this.#sample();
    }
  }

  /** Misses samples, while the traffic goes on. */
  pause(seconds) {
    for (let i = 0; i < seconds; i++) {
      this.#exchange();
      this.#time += 1000;
      this.#samples.push({time: this.#time, values: new Map()});
    }
  }

  #exchange() {
    const random = this.#random;
    for (const wire of [SENT, RECEIVED]) {
      const messageBytes = wire.replace('.wire.', '.');
      for (const peer of this.peers) {
        this.#carry(wire, peer, 'message', 'heartbeat', 100);
        this.#count(messageBytes, {peer, class: 'heartbeat'}, 100);
        this.#carry(wire, peer, 'message', 'overhead', 20);
        this.#count(wire, {peer, channel: 'report'}, 2000);
        if (random(3)) continue;
        // An append may need several seconds, and its class is counted at its end.
        const bytes = random(4e6);
        this.#carry(wire, peer, 'msgapp', 'append', bytes);
        const size = bytes + (this.#messages.get(wire + peer) ?? 0);
        const isComplete = random(4) > 0;
        this.#messages.set(wire + peer, isComplete ? 0 : size);
        if (isComplete) this.#count(messageBytes, {peer, class: 'append'}, size);
      }
      if (!random(200)) this.#carry(wire, 'unknown', 'control', 'overhead', 500);
    }
  }

  #carry(wire, peer, channel, name, bytes) {
    this.#count(wire, {peer, channel}, bytes);
    this.#account.push({time: this.#time, wire, peer, channel, class: name, bytes});
  }

  #count(name, tags, amount) {
    const key = `${name} ${tags.peer},${tags.channel ?? tags.class}`;
    if (!this.#counters.has(key)) {
      this.#counters.set(key, {key, name, tags: {local: '1', ...tags}, total: 0});
    }
    const counter = this.#counters.get(key);
    counter.total += amount;
    this.#isChanged = true;
  }

  #absence(peer) {
    return this.#time - (this.#removedAt.get(peer) ?? Infinity) - COUNTERS_STAY_MILLIS;
  }

  #sample() {
    const last = this.#samples.findLast(({values}) => values.size);
    const isReading =
      !this.#stepwise || !last || (this.#isChanged && this.#samples.length % STEP_SAMPLES === 0);
    for (const [peer] of this.#removedAt) {
      if (!isReading || this.#absence(peer) < 1000 * SAMPLES) continue;
      for (const {key, name, tags, total} of [...this.#counters.values()]) {
        if (tags.peer !== peer) continue;
        this.#counters.delete(key);
        this.#count(name, {...tags, peer: 'removed'}, total);
      }
      this.#removedAt.delete(peer);
    }
    const values = new Map();
    for (const counter of this.#counters.values()) {
      if (isReading) counter.shown = counter.total;
      values.set(counter.key, [counter, counter.shown ?? 0]);
    }
    for (const peer of this.peers) {
      values.set(peer, [{name: 'raftwire.peer.active', tags: {local: '1', peer}}, 1]);
    }
    if (isReading) this.#isChanged = false;
    const unfinished = [...this.#messages.values()].reduce((sum, bytes) => sum + bytes, 0);
    this.#samples.push({time: this.#time, values, isReading, unfinished});
  }

  history(count) {
    const samples = this.#samples.slice(-count);
    const series = new Map();
    samples.forEach(({values}, i) => {
      for (const [key, [{name, tags}, value]] of values) {
        if (!series.has(key)) {
          const gone = tags.peer === 'removed' || this.#absence(tags.peer) > 0;
          series.set(key, {name, tags, gone, values: samples.map(() => null)});
        }
        series.get(key).values[i] = value;
      }
    });
    return {
      run: this.#run,
      origin: 0,
      stepwise: this.#stepwise,
      times: samples.map(({time}) => time),
      series: [...series.values()],
      changes: [],
    };
  }

  /** Returns this member's report, in which each link is saturated. */
  reports() {
    const links = {};
    for (const peer of this.peers) {
      const total = wire => this.#counters.get(`${wire} ${peer},msgapp`)?.total ?? 0;
      const [sent, received] = [total(SENT), total(RECEIVED)];
      links[peer] = {state: 'saturated', sent, received, 'send.wire.msgapp': sent};
    }
    const report = {id: '1', time: this.#time, gauges: {}, links, events: [], snapshots: []};
    return [{id: '1', age: 0, arrival: this.#time, report: JSON.stringify(report)}];
  }

  #sampleAt(time) {
    return this.#samples.findLast(sample => sample.time === time);
  }

  hasReading(time) {
    return this.#sampleAt(time).isReading;
  }

  /** Returns the bytes of the messages that are under way at a sample. */
  unfinished(time) {
    return this.#sampleAt(time).unfinished;
  }

  /** Returns the bytes between two samples, without the polling of dashboards. */
  carried(from, to, filter) {
    const wanted = Object.entries(filter);
    return this.#account
      .filter(one => one.time >= from && one.time < to)
      .filter(one => wanted.every(([tag, value]) => one[tag] === value))
      .reduce((sum, {bytes}) => sum + bytes, 0);
  }
}
