// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// Subscribes to the member's per-second samples and renders them.

import {Chart} from './chart.js';
import {nameOf, showMembers} from './graph.js';
import {showKeys} from './keys.js';
import {age, by, bytes, count, rate, set, user} from './text.js';

const KEPT = 121;
const SILENT_MILLIS = 5000;

const sum = way => sample => sample.members.reduce((all, {traffic}) => all + (traffic?.[way] ?? 0), 0);
const charts = [
  new Chart(by('charts'), 'Clients', [['requests', '--blue', sample => sample.requests], ['changes', '--orange', sample => sample.revision]], value => rate(value) + '/s', 1000),
  new Chart(by('charts'), 'Members', [['sent', '--violet', sum('sent')], ['received', '--teal', sum('received')]], value => bytes(value) + '/s', 1024),
];

let samples = [];
let drawing = false;

function show() {
  drawing = false;
  if (!samples.length) return;
  const sample = samples.at(-1);
  const self = sample.members.find(member => member.id === sample.id);
  const leader = sample.members.find(member => member.id === sample.leader);
  const role = leader === self ? 'leader' : self?.learner ? 'learner' : 'follower';
  set(by('name'), self ? nameOf(self) : sample.id);
  by('role').hidden = false;
  by('role').dataset.state = role;
  set(by('role'), role);
  document.title = `${by('name').textContent} · etcd`;
  set(by('leader'), leader ? nameOf(leader) : 'none');
  by('leader').classList.toggle('bad', !leader);
  set(by('revision'), count(sample.revision));
  set(by('count'), count(sample.keys));
  set(by('bytes'), bytes(sample.bytes));
  by('bytes').title = `of ${bytes(sample.quota)}`;
  set(by('leases'), count(sample.leases));
  set(by('watches'), count(sample.watches));
  set(by('about'), `Raftwire as etcd ${sample.version}, up ${age(sample.at - sample.startedAt)}, term ${sample.term} of cluster ${sample.cluster}`);
  showMembers(samples);
  charts.forEach(chart => chart.show(samples));
  showKeys(sample, samples.at(-60)?.revision ?? samples[0].revision);
}

function live(state, text) {
  by('live').dataset.state = state;
  set(by('live'), text);
  document.body.classList.toggle('stale', state !== 'live');
}

/** Reads the feed with fetch, because an EventSource cannot send the token. */
async function listen() {
  const connection = new AbortController();
  const watch = () => setTimeout(() => connection.abort(), SILENT_MILLIS);
  const token = user.token;
  let silence = watch();
  let refused = false;
  try {
    const response = await fetch('page/feed', {headers: token ? {Authorization: token} : {}, signal: connection.signal});
    if (!response.ok) {
      refused = /user name is empty|auth token/.test((await response.json()).message);
    } else {
      samples = []; // The member replays the last two minutes on every connection.
      const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
      let partial = '';
      for (let read; !(read = await reader.read()).done;) {
        clearTimeout(silence);
        silence = watch();
        const events = (partial + read.value).split('\n\n');
        partial = events.pop();
        samples = [...samples, ...events.map(event => JSON.parse(event.slice('data: '.length)))].slice(-KEPT);
        live('live', 'live');
        if (!drawing) requestAnimationFrame(show);
        drawing = true;
      }
    }
  } catch {
    // Reconnects below.
  }
  clearTimeout(silence);
  if (refused && user.token === token) {
    user.token = null;
    showKeys({auth: true}, 0);
  }
  live('lost', refused ? 'not logged in' : 'no connection');
  setTimeout(listen, 1000);
}

listen();
