// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// The building blocks of the sections. A part is {element, show(view)}.

import {Chart} from './chart.js';
import {make, rows, set} from './dom.js';

export function group(element, parts, visible = () => true) {
  element.append(...parts.map(part => part.element));
  return {
    element,
    show(view) {
      element.hidden = !visible(view);
      if (!element.hidden) parts.forEach(part => part.show(view));
    },
  };
}

export const grid = (kind, ...parts) => group(make('div', {class: 'grid ' + kind}), parts);
export const card = (title, ...parts) =>
  group(make('div', {class: 'card'}, make('h3', {}, title)), parts);
export const section = (title, visible, ...parts) =>
  group(make('section', {}, make('h2', {}, title)), parts, visible);

export const only = (visible, part) => group(make('div', {class: 'contents'}), [part], visible);
export const note = (id, text) => group(make('p', {id, class: 'muted'}, text), []);

/** A number with a line of detail. `read` returns {value, detail, tone, exact}. */
export function tile(id, title, read) {
  const [value, detail] = [make('strong'), make('span')];
  const element = make('div', {id, class: 'card tile'}, make('h3', {}, title), value, detail);
  return {
    element,
    show(view) {
      const now = read(view);
      set(value, now.value);
      set(detail, now.detail ?? '');
      element.dataset.tone = now.tone || 'plain';
      element.title = now.exact ?? '';
    },
  };
}

export function chart(title, format, lines, options) {
  const drawn = new Chart(title, format, options);
  return {
    element: drawn.element,
    show: view => drawn.show(view.times, view.span, lines(view), view.isLive),
  };
}

/**
 * `read` returns rows of {key, cells, state, kind}. `decorate` may add to a row. A column is hidden
 * until it has had a value.
 */
export function table(id, headings, empty, read, decorate = () => {}) {
  const body = make('tbody');
  const whole = make(
    'table',
    {id},
    make('thead', {}, make('tr', {}, ...headings.map(text => make('th', {scope: 'col'}, text)))),
    body,
  );
  const none = make('p', {class: 'muted'});
  const used = new Set();
  return {
    element: make('div', {class: 'scroll', tabindex: 0}, whole, none),
    show(view) {
      const items = read(view);
      whole.hidden = !items.length;
      none.hidden = !whole.hidden;
      set(none, view.isLive ? empty : '–');
      rows(
        body,
        items,
        item => item.key,
        item =>
          make(
            'tr',
            {class: item.kind ?? ''},
            make('th', {scope: 'row'}),
            ...item.cells.slice(1).map(() => make('td')),
          ),
        (row, item) => {
          item.cells.forEach((text, i) => set(row.cells[i], text));
          if (item.state) row.dataset.state = item.state;
          decorate(row, item);
        },
      );
      items.forEach(({cells}) => cells.forEach((text, i) => text && text !== '–' && used.add(i)));
      for (const row of whole.rows)
        headings.forEach((heading, i) => (row.cells[i].hidden = !used.has(i)));
    },
  };
}

/** Radio buttons that select one of the page's settings. */
export function choice(name, label, options, selected, onChange) {
  const inputs = options.map(([value, text]) =>
    make(
      'label',
      {},
      // After Back, the browser would otherwise restore a button without an event.
      make('input', {
        type: 'radio',
        name,
        value,
        autocomplete: 'off',
        ...(String(value) === String(selected) && {checked: ''}),
      }),
      text,
    ),
  );
  const element = make(
    'div',
    {class: 'choice', role: 'radiogroup', 'aria-label': label},
    ...inputs,
  );
  element.addEventListener('change', event => onChange(event.target.value));
  return element;
}
