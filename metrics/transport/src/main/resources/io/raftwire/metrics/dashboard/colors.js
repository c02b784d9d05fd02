// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// Gives each member one of the colors of dashboard.css.

const COLORS = 8;

/**
 * Adds a color for each new member, and changes none. An id chooses its color, so that it is the
 * same on each member's page. If another member has that, it gets the next free one.
 *
 * @param {Record<string, number>} colors those of all members so far, by id
 * @param {string[]} ids the members that the page shows
 */
export function assignColors(colors, ids) {
  for (const id of ids) {
    if (Object.hasOwn(colors, id)) continue;
    const first = (parseInt(id.slice(-1), 16) + COLORS - 1) % COLORS || 0;
    const candidates = Array.from({length: COLORS}, (unused, i) => (first + i) % COLORS);
    /** @param {string[]} others */
    const unusedBy = others => candidates.find(color => others.every(one => colors[one] !== color));
    colors[id] = unusedBy(Object.keys(colors)) ?? unusedBy(ids) ?? first;
  }
}
