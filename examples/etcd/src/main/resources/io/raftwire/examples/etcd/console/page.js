// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// Adds member names, fault buttons and the keys to Raftwire's dashboard.

import {post, user} from './api.js';
import {start} from './dashboard/dashboard.js';
import {by, make, set} from './dashboard/dom.js';
import {showKeys} from './keys.js';

/** The latest response of page/status. It has `cut` only if the member allows faults. */
let status = {names: {}};
let revisions = [];
/**
 * Includes removed members, which the timeline and the totals still show.
 * @type {Record<string, string>}
 */
const names = {};

const isCut = id => status.cut?.includes(id);

const redraw = start({
  title: 'etcd',
  nameOf: id => names[id] || undefined,
  decorateLink(row, id) {
    if (!status.cut || !(id in status.names)) return;
    let button = row.querySelector('button');
    if (!button) {
      button = make('button', {type: 'button'});
      button.addEventListener('click', () => toggle(id));
      row.append(make('td', {}, button));
    }
    set(button, isCut(id) ? 'Heal' : 'Cut');
    button.setAttribute(
      'aria-label',
      `${button.textContent} the link to ${status.names[id] || id}`,
    );
  },
});

async function toggle(id) {
  const problem = await post('page/link', {member: id, cut: !isCut(id)})
    .then(load)
    .then(
      () => '',
      error => error.message,
    );
  by('problem').hidden = !problem;
  set(by('problem'), problem);
  if (problem) by('problem').scrollIntoView({block: 'nearest'});
}

async function load() {
  const {token} = user;
  const response = await fetch('page/status', {
    headers: token ? {Authorization: token} : {},
    signal: AbortSignal.timeout(5000),
  });
  const json = await response.json();
  if (response.ok) {
    const changed =
      JSON.stringify([status.names, status.cut]) !== JSON.stringify([json.names, json.cut]);
    status = json;
    Object.assign(names, status.names);
    revisions = [...revisions, status.revision].slice(-60);
    showKeys(status, revisions[0]);
    if (changed) redraw();
  } else if (/user name is empty|auth token/.test(json.message) && user.token === token) {
    user.token = null;
    showKeys({auth: true}, 0);
  }
}

async function poll() {
  // The dashboard reports a member that does not respond.
  if (!document.hidden) await load().catch(() => {});
  setTimeout(poll, 1000);
}

poll();
