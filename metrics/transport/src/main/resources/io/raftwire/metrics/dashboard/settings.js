// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// What a tab keeps through a reload and through Back: the switches, and the members' colors.

/**
 * @typedef {object} Settings
 * @property {string} source
 * @property {string} split
 * @property {number | string} span in seconds
 * @property {Record<string, number>} colors by member
 * @property {Record<string, number>} [linkColors] by source and peer
 */

/** @returns {Settings} */
export function loadSettings() {
  const defaults = {source: '', split: 'peer', span: 300, colors: {}};
  try {
    return {...defaults, ...JSON.parse(sessionStorage.getItem(import.meta.url) ?? '{}')};
  } catch {
    // A browser may deny access to its storage.
    return defaults;
  }
}

/** @param {Settings} settings */
export function saveSettings(settings) {
  try {
    sessionStorage.setItem(import.meta.url, JSON.stringify(settings));
  } catch {
    // The settings then last only as long as the page.
  }
}
