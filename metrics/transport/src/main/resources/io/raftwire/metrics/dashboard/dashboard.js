// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// Builds the page, polls the samples and the reports, and shows them.

import {clients} from './clients-section.js';
import {clusterSection} from './cluster-section.js';
import {Cluster} from './cluster.js';
import {make, rows, set} from './dom.js';
import {clock, count} from './format.js';
import {host} from './host-section.js';
import {linksTable} from './links-table.js';
import {merge} from './meters.js';
import {choice, section} from './parts.js';
import {queues} from './queues-section.js';
import {node} from './raft-section.js';
import {loadSettings, saveSettings} from './settings.js';
import {traffic} from './traffic-section.js';
import {verdict} from './verdict.js';
import {roleOf, viewOf} from './view.js';

const STALE_MILLIS = 5000;
const url = file => new URL(file, import.meta.url);

/** Returns what the reader must know about the data, or an empty text. */
function noticeOf(state, data) {
  const last = data?.times.length
    ? ` The data is from ${clock(data.origin + data.times.at(-1))}.`
    : '';
  if (state === 'lost') return `The process does not respond; this page keeps trying.${last}`;
  if (state === 'stale') return `No new sample has arrived.${last}`;
  if (state === 'connecting') return '';
  if (!data.series.size) {
    return (
      'The registry has no Raftwire meters yet. ' +
      'Give the transport, driver, node or host a recorder for this registry.'
    );
  }
  if (data.omitted) {
    return `${count(data.omitted)} series exceed the dashboard's limit, so the totals are too low.`;
  }
  return data.stepwise
    ? 'This registry reports counters once per step, so rates are late and totals are estimates. ' +
        'For live values, combine it with a SimpleMeterRegistry in a CompositeMeterRegistry.'
    : '';
}

/**
 * Fills the start of <main>, and polls until the page is closed. Returns a function that redraws.
 * An extension may have: title; nameOf(id), which returns undefined for the default; and
 * decorateLink(row, id).
 */
export function start(extension = {}) {
  const settings = loadSettings();
  const select = name => value => {
    settings[name] = value;
    saveSettings(settings);
    draw();
  };
  const title = extension.title ?? 'Raftwire';
  const name = make('span');
  const role = make('span', {id: 'role', class: 'chip', hidden: ''});
  const live = make('span', {id: 'live', class: 'chip', 'data-state': 'connecting'}, 'connecting');
  const headline = make('p', {id: 'verdict', role: 'status'});
  const source = make('select', {'aria-label': 'Source', autocomplete: 'off', hidden: ''});
  const notice = make('p', {id: 'notice', class: 'notice', hidden: ''});
  source.addEventListener('change', () => select('source')(source.value));
  document.querySelector('main').before(
    make(
      'header',
      {},
      headline,
      make('img', {src: url('icon.svg'), alt: '', width: 28, height: 28}),
      make('h1', {}, title + ' ', name),
      role,
      make(
        'div',
        {class: 'controls'},
        source,
        choice(
          'split',
          'Lines',
          [
            ['peer', 'By peer'],
            ['channel', 'By channel'],
            ['class', 'By class'],
          ],
          settings.split,
          select('split'),
        ),
        choice(
          'span',
          'Period',
          [
            [300, '5 min'],
            [60, '1 min'],
          ],
          settings.span,
          select('span'),
        ),
      ),
      live,
    ),
  );

  // Only the parts for this kind of process are in the document, so that their ids are unique.
  const root = make('div', {id: 'dashboard'});
  document.querySelector('main').prepend(notice, root);
  const layouts = {
    transport: () => [
      traffic(),
      clients(),
      clusterSection(),
      queues(),
      section('Peers', undefined, linksTable(extension)),
    ],
    node: () => [traffic(), clients(), clusterSection(), node(extension), queues()],
    host: () => [traffic(), clients(), clusterSection(), host(extension), queues()],
  };
  const cluster = new Cluster();
  let parts = [];
  let data = null;
  let view = null;
  let reachable = true;
  let freshAt = performance.now();

  function draw() {
    if (!data?.times.length) return;
    const isLive = connection() === 'live';
    // The last reports would show members as ready, and links as busy.
    if (!isLive) cluster.update([]);
    view = viewOf(data, cluster, settings, extension, isLive);
    saveSettings(settings);
    showStatus();
    // A missing link or leader is ordinary while members join or restart, so the verdict decides.
    view.alarm = headline.dataset.tone === 'bad' ? 'bad' : 'warn';
    const {meters} = view;
    const kind = view.isHost ? 'host' : view.isNode ? 'node' : 'transport';
    if (root.dataset.kind !== kind) {
      root.dataset.kind = kind;
      parts = layouts[kind]();
      root.replaceChildren(...parts.map(part => part.element));
    }
    parts.forEach(part => part.show(view));
    if (isLive) showMember(kind);
    source.hidden = !meters.sources.length;
    rows(
      source,
      [...(meters.summable ? [''] : []), ...meters.sources],
      value => value,
      value => make('option', {value}, value || 'All transports'),
      () => {},
    );
    source.value = meters.source;
  }

  function showMember(kind) {
    const {meters, local} = view;
    // No meter names the member of a transport or a host, but its report does.
    const reporter = meters.sources.length ? undefined : cluster.local;
    set(name, local ? view.nameOf(local) : reporter ? `${kind} ${view.nameOf(reporter)}` : kind);
    name.title = local ?? reporter ?? '';
    document.title = `${name.textContent} · ${title}`;
    const isReady = meters.now('raftwire.node.ready') === 1;
    set(role, isReady ? roleOf(view, local) : 'not ready');
    role.dataset.state = isReady || view.alarm === 'bad' ? role.textContent : 'behind';
  }

  function connection() {
    const isStale = performance.now() - freshAt > STALE_MILLIS;
    return !reachable ? 'lost' : !data ? 'connecting' : isStale ? 'stale' : 'live';
  }

  function showStatus() {
    const state = connection();
    role.hidden = state !== 'live' || !view?.isNode;
    // If the verdict fails, the previous one must not stay.
    let line = verdict(null, 'stale');
    try {
      line = verdict(view, state);
    } finally {
      set(headline, line.text);
      headline.dataset.tone = line.tone;
    }
    const text = noticeOf(state, data);
    live.dataset.state = state;
    set(live, state === 'lost' ? 'no connection' : state);
    root.classList.toggle('stale', state !== 'live');
    notice.hidden = !text;
    set(notice, text);
  }

  async function load(file) {
    const response = await fetch(url(file), {
      signal: AbortSignal.timeout(file === 'history.json' ? 3 * STALE_MILLIS : STALE_MILLIS),
    });
    if (!response.ok) throw new Error(`${file}: status ${response.status}`);
    return response.json();
  }

  async function update() {
    const before = data?.times.at(-1);
    const reports = await load('cluster.json');
    data =
      (data && merge(data, await load('recent.json'))) || merge(null, await load('history.json'));
    cluster.update(reports);
    cluster.note(data);
    if (data.times.at(-1) !== before) freshAt = performance.now();
  }

  async function poll() {
    const isPaused = data && document.hidden;
    if (!isPaused)
      reachable = await update().then(
        () => true,
        () => false,
      );
    setTimeout(poll, 1000);
    if (!isPaused) draw();
  }

  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', draw);
  // A request that hangs, or a tab that was hidden, must not leave a healthy verdict on old data.
  setInterval(showStatus, 1000);
  showStatus();
  poll();
  return draw;
}
