// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// The key browser: keys by prefix, and the selected key's value. A key is a string with one
// character per byte.

import {NoResponse, post, user} from './api.js';
import {by, make, rows, set} from './dashboard/dom.js';
import {bytes, count} from './dashboard/format.js';

const SHOWN = 64 << 10;
const PAUSE_MILLIS = 2000;
// A listing visits each key, so a large store is listed less often.
const KEYS_PER_MILLI = 20;

let since = 0;
let auth = false;
let selected = null;
let timer = 0;
let first = true;
let storedKeys = 0;

const raw = bytes => [...bytes].map(byte => String.fromCharCode(byte)).join('');
const encoded = text => raw(new TextEncoder().encode(text));
const array = key => Uint8Array.from(key, each => each.charCodeAt(0));

/** Decodes UTF-8 text; for binary data, replaces unprintable bytes with dots. */
function readable(key) {
  try {
    const text = new TextDecoder('utf-8', {fatal: true}).decode(array(key));
    if (!/[\0-\x08\x0e-\x1f]/.test(text)) return text;
  } catch {
    // Not UTF-8.
  }
  return key.replace(/[^\x20-\x7e\n]+/g, '·');
}

const link = key =>
  '#' +
  [...key]
    .map(each =>
      /[\w/.:=-]/.test(each) ? each : '%' + each.charCodeAt(0).toString(16).padStart(2, '0'),
    )
    .join('');
const prefix = () =>
  location.hash
    .slice(1)
    .replace(/%([0-9a-f]{2})/gi, (all, hex) => String.fromCharCode(parseInt(hex, 16)));
const parent = key => key.slice(0, key.lastIndexOf('/', key.length - 2) + 1);

function row({name, isKey}) {
  const text = readable(name.slice(prefix().length)) || 'this key itself';
  const open = isKey
    ? make('button', {type: 'button', class: 'plain'}, text)
    : make('a', {href: link(name)}, text);
  if (isKey) {
    open.addEventListener('click', async () => {
      selected = name;
      await load();
      by('value').scrollIntoView({block: 'nearest'});
    });
  }
  return make(
    'tr',
    {},
    make('th', {scope: 'row'}, open),
    make('td'),
    make('td', {class: 'share'}),
    make('td'),
  );
}

async function list() {
  const there = prefix();
  const response = await post('page/prefixes', {prefix: btoa(there), since: String(since)});
  const {prefixes = [], all_prefixes: all = 0} = response;
  if (there !== prefix()) return;
  const found = prefixes.map(one => ({
    name: atob(one.name),
    isKey: one.is_key ?? false,
    keys: one.keys ?? 0,
    changed: one.changed ?? 0,
    watches: one.watches ?? 0,
  }));
  if (first && there === '' && found.length === 1 && !found[0].isKey) {
    location.replace(link(found[0].name));
    return;
  }
  first = false;
  storedKeys = Number(response.keys ?? 0);
  set(by('store'), `${count(storedKeys)} at revision ${count(response.revision)}`);
  const max = Math.max(1, ...found.map(one => one.changed));
  by('prefixes').hidden = found.length === 0;
  rows(
    by('prefixes').tBodies[0],
    found,
    one => there + '\n' + one.name + one.isKey,
    row,
    (tr, one) => {
      const [, keys, changed, watches] = tr.cells;
      tr.classList.toggle('selected', one.isKey && one.name === selected);
      set(keys, one.isKey ? '' : count(one.keys));
      set(changed, !one.changed ? '' : one.isKey ? '•' : count(one.changed));
      changed.style.setProperty('--share', one.isKey ? 0 : one.changed / max);
      set(watches, one.watches ? count(one.watches) : '');
    },
  );
  by('more').hidden = found.length > 0 && all <= found.length;
  set(
    by('more'),
    found.length
      ? `The ${found.length} busiest of ${count(all)}. Type more of the prefix to see others.`
      : 'No keys here.',
  );
}

async function show() {
  const box = by('value');
  const key = selected;
  box.hidden = key === null;
  if (key === null) return;
  const {kvs: [found] = []} = await post('v3/kv/range', {key: btoa(key), serializable: true});
  if (key !== selected) return;
  const [title, facts, value] = box.children;
  set(title, readable(key));
  const content = atob(found?.value ?? '');
  set(
    facts,
    found
      ? [
          bytes(content.length),
          `version ${found.version}`,
          `created at ${found.create_revision}`,
          `changed at ${found.mod_revision}`,
          ...(found.lease ? [`lease ${BigInt.asUintN(64, BigInt(found.lease)).toString(16)}`] : []),
        ].join(' · ')
      : 'The key was deleted.',
  );
  value.hidden = !found;
  set(value, pretty(readable(content.slice(0, SHOWN))) + (content.length > SHOWN ? ' …' : ''));
}

/** Indents JSON without altering large numbers; returns other text unchanged. */
function pretty(text) {
  try {
    JSON.parse(text);
  } catch {
    return text;
  }
  let line = '\n';
  return text.replace(/"(?:[^"\\]|\\.)*"|\s+|[[{]\s*[\]}]|[[{\]},:]/g, part => {
    if ('[{'.includes(part)) return part + (line += '  ');
    if (']}'.includes(part)) return (line = line.slice(0, -2)) + part;
    return part === ','
      ? part + line
      : part === ':'
        ? ': '
        : part.startsWith('"')
          ? part
          : part.replace(/\s+/g, '');
  });
}

function hideKeys() {
  for (const id of ['prefixes', 'more', 'value']) by(id).hidden = true;
  set(by('store'), '');
}

/** Reloads the view and schedules the next reload. */
async function load() {
  clearTimeout(timer);
  const begin = performance.now();
  const locked = auth && !user.token;
  by('login').hidden = !locked;
  let problem = '';
  if (locked) {
    selected = null;
    hideKeys();
  } else if (!document.hidden) {
    try {
      await list();
      await show();
    } catch (error) {
      // The dashboard reports a member that does not respond.
      problem = error instanceof NoResponse ? '' : error.message;
      hideKeys();
      if (/token|auth/.test(problem)) user.token = null;
    }
  }
  by('refused').hidden = !problem;
  set(by('refused'), problem);
  clearTimeout(timer);
  const backoff = Math.min(storedKeys / KEYS_PER_MILLI, 20 * (performance.now() - begin));
  timer = setTimeout(load, Math.max(PAUSE_MILLIS, backoff));
}

function moved() {
  selected = null;
  by('prefix').value = readable(prefix());
  by('up').hidden = prefix() === '';
  by('up').href = link(parent(prefix()));
  load();
}

/** Keys changed after a revision count as changed. */
export function showKeys(sample, revision) {
  since = revision;
  if (auth !== sample.auth || !timer) {
    auth = sample.auth;
    moved();
  }
}

addEventListener('hashchange', moved);
// The URL fragment selects the prefix, so the skip link must not change it.
document.querySelector('.skip').addEventListener('click', event => {
  event.preventDefault();
  by('keys').focus();
});
document.addEventListener('visibilitychange', () => document.hidden || load());
by('where').addEventListener('submit', event => {
  event.preventDefault();
  first = false;
  location.hash = link(encoded(by('prefix').value));
});
by('login').addEventListener('submit', async event => {
  event.preventDefault();
  const {user: name, password} = event.target;
  try {
    ({token: user.token} = await post('v3/auth/authenticate', {
      name: name.value,
      password: password.value,
    }));
    password.value = '';
    load();
  } catch (error) {
    by('refused').hidden = false;
    set(by('refused'), error.message);
  }
});
