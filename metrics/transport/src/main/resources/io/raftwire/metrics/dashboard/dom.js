// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// Number formatting and DOM helpers.

const whole = new Intl.NumberFormat('en', {maximumFractionDigits: 0});
const short = new Intl.NumberFormat('en', {maximumSignificantDigits: 3});
const compact = new Intl.NumberFormat('en', {maximumSignificantDigits: 3, notation: 'compact'});

/** Makes a formatter show a dash for an unknown value. */
const known = format => value => (value == null ? '–' : format(value));

export const count = known(value => whole.format(value));
export const perSecond = known(value => (value < 10_000 ? short : compact).format(value) + '/s');
export const bytes = known(value => {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
  let unit = 0;
  for (; value >= 1000 && unit < units.length - 1; unit++) value /= 1024;
  return (unit ? short : whole).format(value) + ' ' + units[unit];
});
export const bytesPerSecond = known(value => bytes(value) + '/s');
export const seconds = known(value => {
  if (value >= 120) return whole.format(value / 60) + ' min';
  if (value >= 1 || value === 0) return short.format(value) + ' s';
  return value >= 1e-3 ? short.format(value * 1e3) + ' ms' : short.format(value * 1e6) + ' µs';
});
export const clock = millis => new Date(millis).toLocaleTimeString('en-GB');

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

/** Reconciles an element's children by key, reusing existing ones to preserve the focus. */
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
  // By position, because keys such as members' names may repeat.
  while (body.children.length > items.length) body.lastElementChild.remove();
}
