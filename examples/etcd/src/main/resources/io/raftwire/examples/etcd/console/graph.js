// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// The member graph, and the table of this member's links.

import {age, post, by, bytes, make, rows, set, svg} from './text.js';

const [WIDTH, HEIGHT, RADIUS] = [440, 230, 34];

export const nameOf = member => member.name || member.id.slice(0, 6);

/** Returns the worse of the states that the two ends of a link report. */
function stateOf(one, other) {
  const reported = [one.links[other.id], other.links[one.id]];
  return ['cut', 'lost', 'active'].find(state => reported.includes(state)) ?? 'unknown';
}

/** Returns the increase of a member's traffic counter per unit of another counter. */
function growth(samples, id, count, unit) {
  const [from, to] = [samples[0], samples.at(-1)].map(sample => {
    const traffic = sample.members.find(member => member.id === id)?.traffic;
    return traffic ? [count(traffic), unit(traffic, sample)] : [0, 0];
  });
  return to[1] > from[1] ? (to[0] - from[0]) / (to[1] - from[1]) : 0;
}

const seconds = (traffic, sample) => sample.at / 1000;

/** Returns a member's page URL. Advertised URLs are untrusted, so only http(s) is accepted. */
function pageOf(member) {
  return member.clientUrls.find(url => /^https?:\/\//.test(url));
}

/** Returns positions on a circle stretched to the box; two members are placed side by side. */
function places(count) {
  const angles = Array.from({length: count}, (_, i) => (count === 2 ? i + 1 : 2 * i / count - 0.5) * Math.PI);
  const stretch = (values, size) => {
    const [low, high] = [Math.min(...values), Math.max(...values)];
    return values.map(value => high - low < 1e-9 ? size / 2 : (value - low) / (high - low) * (size - 2 * RADIUS - 12) + RADIUS + 6);
  };
  const xs = stretch(angles.map(Math.cos), WIDTH);
  return stretch(angles.map(Math.sin), HEIGHT).map((y, i) => [xs[i], y]);
}

function draw(members, self) {
  const at = places(members.length);
  const lines = [];
  members.forEach((one, i) => members.slice(i + 1).forEach((other, j) => {
    const [[x1, y1], [x2, y2]] = [at[i], at[i + 1 + j]];
    lines.push(svg('line', {x1, y1, x2, y2, class: 'link', 'data-ends': `${one.id} ${other.id}`}));
  }));
  const nodes = members.map((member, i) => {
    const [x, y] = at[i];
    const name = nameOf(member);
    const node = svg('g', {class: 'node', 'data-member': member.id},
      svg('circle', {cx: x, cy: y, r: RADIUS}),
      svg('text', {x, y: y + 1, class: 'name'}, name.length > 7 ? name.slice(0, 6) + '…' : name),
      svg('text', {x, y: y + 16}));
    const page = member.id !== self && pageOf(member);
    return page ? svg('a', {href: page, 'aria-label': `The page of ${name}`}, node) : node;
  });
  by('graph').replaceChildren(svg('svg', {viewBox: `0 0 ${WIDTH} ${HEIGHT}`, role: 'group', 'aria-label': 'The cluster'}, ...lines, ...nodes));
}

async function setLink(member, cut) {
  by('problem').hidden = true;
  try {
    await post('page/link', {member, cut});
  } catch (error) {
    by('problem').hidden = false;
    set(by('problem'), error.message);
  }
}

function row(member) {
  const button = make('button', {type: 'button'});
  button.addEventListener('click', () => setLink(member.id, button.dataset.cut !== 'true'));
  return make('tr', {}, make('th', {scope: 'row'}, make('span', {class: 'chip'})),
    make('td'), make('td'), make('td'), make('td', {class: 'act'}, button));
}

let drawn = '';

export function showMembers(samples) {
  const sample = samples.at(-1);
  const members = [...sample.members].sort((a, b) => nameOf(a).localeCompare(nameOf(b)));
  // Redraw only if the members change, to preserve the focus.
  const shape = JSON.stringify(members.map(member => [member.id, member.name, member.clientUrls]));
  if (shape !== drawn) draw(members, sample.id);
  drawn = shape;
  for (const member of members) {
    const node = document.querySelector(`[data-member="${member.id}"]`);
    const role = member.id === sample.leader ? 'leader' : member.learner ? 'learner' : '';
    node.setAttribute('class', `node ${role} ${member.id === sample.id ? 'self' : ''}`);
    set(node.lastChild, role || (member.id === sample.id ? 'local' : ''));
    node.classList.toggle('plain', !node.lastChild.textContent);
  }
  const byId = new Map(members.map(member => [member.id, member]));
  for (const line of document.querySelectorAll('[data-ends]')) {
    line.dataset.state = stateOf(...line.dataset.ends.split(' ').map(id => byId.get(id)));
  }
  const self = byId.get(sample.id);
  const peers = members.filter(member => member.traffic);
  by('links').hidden = peers.length === 0;
  by('links').classList.toggle('faults', sample.faults);
  rows(by('links').tBodies[0], peers, member => member.id, row, (there, member) => {
    const [chip, sent, received, trip, act] = [...there.cells].map(cell => cell.firstElementChild ?? cell);
    const few = samples.slice(-6);
    const {traffic} = member;
    const state = stateOf(self, member);
    const cut = self.links[member.id] === 'cut';
    chip.dataset.state = there.dataset.state = state;
    set(chip, nameOf(member) + (state === 'lost' ? ', no connection' : state === 'cut' ? (cut ? ', cut' : ', cut remotely') : ''));
    chip.title = traffic.since ? `active for ${age(sample.at - traffic.since)}` : '';
    set(sent, bytes(growth(few, member.id, each => each.sent, seconds)) + '/s');
    set(received, bytes(growth(few, member.id, each => each.received, seconds)) + '/s');
    const roundTrip = growth(samples, member.id, each => each.probeMillis, each => each.probes) || traffic.probeMillis / traffic.probes;
    set(trip, roundTrip ? roundTrip.toFixed(1) + ' ms' : '–');
    act.dataset.cut = cut;
    set(act, cut ? 'Heal' : 'Cut');
    act.setAttribute('aria-label', `${cut ? 'Heal' : 'Cut'} the link to ${nameOf(member)}`);
  });
}
