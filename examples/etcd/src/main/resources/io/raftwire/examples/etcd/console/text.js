// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// Number formatting and DOM helpers.

const whole = new Intl.NumberFormat('en', {maximumFractionDigits: 0});

export const count = value => whole.format(value);

/** Formats a rate with few digits, since it changes every second. */
export function rate(value) {
  if (value < 10) return value === 0 ? '0' : value.toFixed(1);
  return value < 10_000 ? whole.format(value) : whole.format(value / 1000) + 'k';
}

export function bytes(value) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  let unit = 0;
  for (; value >= 1000 && unit < units.length - 1; unit++) value /= 1024;
  return (unit === 0 || value >= 100 || Number.isInteger(value) ? whole.format(value) : value.toFixed(1)) + ' ' + units[unit];
}

export function age(millis) {
  const seconds = Math.max(0, Math.round(millis / 1000));
  if (seconds < 60) return seconds + ' s';
  if (seconds < 3600) return Math.floor(seconds / 60) + ' min';
  return seconds < 86_400 ? Math.floor(seconds / 3600) + ' h' : Math.floor(seconds / 86_400) + ' d';
}

export const by = id => document.getElementById(id);

/** Sets an element's text, touching the DOM only if it changes. */
export function set(element, text) {
  if (element.textContent !== text) element.textContent = text;
}

/** Creates an element. String children become text nodes, never markup. */
export function make(tag, attributes = {}, ...children) {
  return fill(document.createElement(tag), attributes, children);
}

export function svg(tag, attributes = {}, ...children) {
  return fill(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);
}

function fill(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  element.append(...children);
  return element;
}

/** Reconciles table rows by key, reusing existing rows to preserve the focus. */
export function rows(body, items, key, create, update) {
  const old = new Map([...body.children].map(row => [row.dataset.key, row]));
  items.forEach((item, i) => {
    let row = old.get(key(item));
    if (!row) {
      row = create(item);
      row.dataset.key = key(item);
    }
    old.delete(key(item));
    if (body.children[i] !== row) body.insertBefore(row, body.children[i] ?? null);
    update(row, item);
  });
  old.forEach(row => row.remove());
}

/** The current user; the token is null until login. */
export const user = {token: null};

/** Calls the member's JSON gateway like any other client. */
export async function post(path, body) {
  const response = await fetch(path, {
    method: 'POST',
    headers: {'Content-Type': 'application/json', ...(user.token && {Authorization: user.token})},
    body: JSON.stringify(body),
  });
  if (response.status === 404 && !response.headers.get('Content-Type')?.includes('json')) {
    throw new Error('Keys are not shown, because this member runs with --enable-grpc-gateway=false.');
  }
  const json = await response.json();
  if (!response.ok) throw new Error(json.message);
  return json;
}
