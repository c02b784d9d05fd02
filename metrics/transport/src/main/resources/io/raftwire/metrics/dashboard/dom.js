// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// Creates and updates elements.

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
