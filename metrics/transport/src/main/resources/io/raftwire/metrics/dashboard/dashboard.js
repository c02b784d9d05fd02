// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// Builds the page, polls the samples and shows them. Each part below returns {element, show(view)}.

import {Chart} from './chart.js';
import {busiestRows, Cluster, matrix, memberRows, moveRows} from './cluster.js';
import {bytes, bytesPerSecond, clock, count, make, perSecond, rows, seconds, set} from './dom.js';
import {CHANNELS, CLASSES} from './glossary.js';
import {graph} from './graph.js';
import {merge, Meters} from './meters.js';
import {events} from './timeline.js';

const STALE_MILLIS = 5000;
const SILENT_SECONDS = 3;
const SENT = 'raftwire.sent.wire.bytes';
const RECEIVED = 'raftwire.received.wire.bytes';
const SAVED = 'raftwire.compression.saved.bytes';
const DROPPED = 'raftwire.dropped.messages';
const REQUESTS = 'raftwire.client.requests';
const COMMITTED = 'etcd.server.proposals.committed';
const BACKLOG = 'raftwire.driver.backlog';
// As in the alert RaftwireMessagesDropped.
const HARMFUL = {reason: reason => !['superseded', 'removed', 'unknown-group'].includes(reason)};
// The polling of dashboards would be most of an idle member's traffic, and would hide a partition.
const POLLING = 'report';
const SERVICE = {channel: channel => channel !== POLLING};
const NON_PEERS = {unknown: 'others', clients: 'clients'};

const url = file => new URL(file, import.meta.url);
const {compare} = new Intl.Collator('en', {numeric: true});

// ---- building blocks ----------------------------------------------------------------------------------------------

function group(element, parts, visible = () => true) {
  element.append(...parts.map(part => part.element));
  return {
    element,
    show(view) {
      element.hidden = !visible(view);
      if (!element.hidden) parts.forEach(part => part.show(view));
    },
  };
}

const grid = (kind, ...parts) => group(make('div', {class: 'grid ' + kind}), parts);
const card = (title, ...parts) => group(make('div', {class: 'card'}, make('h3', {}, title)), parts);
const section = (title, visible, ...parts) =>
  group(make('section', {}, make('h2', {}, title)), parts, visible);
const only = (visible, part) => group(make('div', {class: 'contents'}), [part], visible);
const note = (id, text) => group(make('p', {id, class: 'muted'}, text), []);

/** A number with a line of detail. `read` returns {value, detail, tone, exact}. */
function tile(id, title, read) {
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

function chart(title, format, lines, options) {
  const drawn = new Chart(title, format, options);
  return {element: drawn.element, show: view => drawn.show(view.times, view.span, lines(view))};
}

/** `read` returns rows of {key, cells, state, kind}. `decorate` may add to a row. A column is hidden until it has had a value. */
function table(id, headings, empty, read, decorate = () => {}) {
  const body = make('tbody');
  const whole = make(
    'table',
    {id},
    make('thead', {}, make('tr', {}, ...headings.map(text => make('th', {scope: 'col'}, text)))),
    body,
  );
  const none = make('p', {class: 'muted'}, empty);
  const used = new Set();
  return {
    element: make('div', {class: 'scroll', tabindex: 0}, whole, none),
    show(view) {
      const items = read(view);
      whole.hidden = !items.length;
      none.hidden = !whole.hidden;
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
function choice(name, label, options, onChange) {
  const inputs = options.map(([value, text], i) =>
    make(
      'label',
      {},
      make('input', {type: 'radio', name, value, ...(i === 0 && {checked: ''})}),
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

// ---- what the parts share -----------------------------------------------------------------------------------------

function viewOf(data, cluster, settings, extension) {
  const meters = new Meters(data, settings.source);
  const ids = [...new Set([...data.series.values(), ...data.changes].map(one => one.tags.peer))];
  const isDistinct = id => !ids.some(other => other !== id && other?.startsWith(id.slice(0, 6)));
  const nameOf = id =>
    extension.nameOf?.(id) ?? (id?.length > 8 && isDistinct(id) ? id.slice(0, 6) : (id ?? 'all'));
  // A member without a name sorts by its hexadecimal id, after those with one.
  function byName(a = '', b = '') {
    const [one, other] = [a, b].map(id => extension.nameOf?.(id));
    return (
      (one && other ? compare(one, other) : !one - !other) ||
      a.length - b.length ||
      a.localeCompare(b, 'en')
    );
  }
  const byPeer = (a, b) => (a.peer in NON_PEERS) - (b.peer in NON_PEERS) || byName(a.peer, b.peer);
  const members = meters
    .groups(['raftwire.member.voter'], ['peer'])
    .map(({peer}) => peer)
    .sort(byName);
  const having = name => members.find(peer => meters.now(name, {peer}) === 1);
  const [local, leader] = [having('raftwire.member.local'), having('raftwire.member.leader')];
  const isHost = meters.now('raftwire.host.groups') !== null;
  // A short id alone would look like a value.
  const titleOf = id =>
    nameOf(id) === id && id.length < 4 ? `${isHost ? 'host' : 'peer'} ${id}` : nameOf(id);
  const elapsed = (data.times.at(-1) - data.times[0]) / 1000;

  function stateOf(filter) {
    const {peer} = filter;
    // Only a leader and its followers must respond to each other. A follower ignores a candidate while it has a leader.
    const expected = leader && [local, peer].includes(leader);
    // A member that has never sent a message has no time of last contact.
    const silent =
      expected &&
      members.includes(peer) &&
      (meters.now('raftwire.member.last.contact', {peer}) ?? Infinity) > SILENT_SECONDS;
    const active = meters.now('raftwire.peer.active', filter);
    // The reports are those of only one of several sources.
    const fault = !meters.sources.length && cluster.fault(peer);
    return active === 0
      ? 'disconnected'
      : active
        ? fault || (silent ? 'silent' : 'connected')
        : 'not a peer';
  }

  const links = meters
    .groups([SENT, RECEIVED], ['source', 'peer'])
    .filter(filter => !NON_PEERS[filter.peer] || meters.now(RECEIVED, filter) > 0)
    .sort((a, b) => compare(a.source, b.source) || byPeer(a, b))
    .map((filter, color) => ({
      filter,
      color,
      label:
        filter.source && !meters.source
          ? `${filter.source} ↔ ${nameOf(filter.peer)}`
          : (NON_PEERS[filter.peer] ?? titleOf(filter.peer)),
      state: NON_PEERS[filter.peer] ? 'not a peer' : stateOf(filter),
    }));
  return {
    meters,
    cluster,
    nameOf,
    titleOf,
    members,
    local,
    leader,
    links,
    stateOf,
    isHost,
    byPeer,
    clusterIds: [...cluster.ids].sort(byName),
    isNode: !isHost && meters.now('raftwire.node.ready') !== null,
    isDriver: meters.now('raftwire.driver.stage.active') !== null,
    split: settings.split,
    times: data.times.map(time => (data.origin + time) / 1000),
    span: Math.min(settings.span, Math.max(30, elapsed)),
  };
}

/** Returns one line per peer, or else per channel. Only the traffic has classes. */
function split(view, read) {
  return view.split === 'peer'
    ? view.links.map(({label, color, filter}) => ({label, color, values: read(filter)}))
    : [...CHANNELS]
        .map(([channel, title], color) => ({label: channel, title, color, values: read({channel})}))
        .filter(line => line.label !== POLLING && recorded(line));
}

/** Returns the rates that add up to those of the meter SENT or RECEIVED, split as the user has chosen. */
function trafficLines(view, wire) {
  const {meters} = view;
  if (view.split !== 'class')
    return split(view, filter => meters.rates(wire, {...SERVICE, ...filter})).filter(recorded);
  // The message bytes of a snapshot are counted only when its transfer completes, but it has a channel of its own.
  const rates = name =>
    name === 'snapshot'
      ? meters.rates(wire, {channel: name})
      : meters.rates(wire.replace('.wire.', '.'), {class: name});
  const lines = [...CLASSES].map(([label, title], color) => ({
    label,
    title,
    color,
    values: rates(label),
  }));
  const classes = lines.filter(line => line.values.some(rate => rate > 0));
  const total = meters.rates(wire, SERVICE);
  const sum = i => classes.reduce((all, {values}) => all + values[i], 0);
  // A message is counted when it is complete, so what exceeds the bytes on the wire has flowed in the samples before.
  for (let i = compresses(view) ? 0 : total.length - 1; i > 0; i--) {
    const excess = 1 - total[i] / sum(i);
    for (const {values} of excess > 0 ? classes.filter(line => line.values[i] > 0) : []) {
      if (total[i - 1] !== null) values[i - 1] += excess * values[i];
      values[i] *= 1 - excess;
    }
  }
  // The overhead is unknown if compression has saved more than it.
  const rest = (rate, i) =>
    compresses(view) && sum(i) > rate ? null : rate && Math.max(0, rate - sum(i));
  return [...classes, {...lines.at(-1), values: total.map(rest)}].filter(recorded);
}

const compresses = ({meters, cluster}) =>
  meters.now(SAVED) > 0 || cluster.reports.some(({links}) => links[cluster.local]?.saved > 0);
const recorded = line => line.values.some(value => value !== null);
const roleOf = ({meters, cluster, leader}, peer) =>
  cluster.role(peer) ??
  (peer === leader
    ? 'leader'
    : meters.now('raftwire.member.voter', {peer}) === 0
      ? 'learner'
      : 'follower');
const plural = (number, one, many = one + 's') => `${count(number)} ${number === 1 ? one : many}`;

// ---- the sections -------------------------------------------------------------------------------------------------

function traffic() {
  const total =
    name =>
    ({meters}) => ({
      value: bytesPerSecond(meters.rate(name, SERVICE)),
      detail:
        `${bytes(meters.now(name, SERVICE))} in total` +
        (name === SENT && meters.now(SAVED) > 0 ? `, ${bytes(meters.now(SAVED))} saved` : ''),
      exact: `${count(meters.now(name, SERVICE))} bytes in total`,
    });
  const parts = view => {
    const both = [SENT, RECEIVED].map(wire => trafficLines(view, wire));
    return [...(view.split === 'class' ? CLASSES : CHANNELS)].flatMap(([name, explanation]) => {
      const lines = both.map(all => all.find(line => line.label === name));
      return lines.some(Boolean)
        ? [
            {
              key: name,
              cells: [
                name,
                ...lines.map(line => bytesPerSecond(line ? view.meters.current(line.values) : 0)),
                explanation,
              ],
            },
          ]
        : [];
    });
  };
  return section(
    'Traffic',
    undefined,
    note(
      'polling',
      `The figures, charts and matrix leave out the dashboard's own polling. The table of links includes it, as the channel “${POLLING}”.`,
    ),
    grid(
      'tiles',
      tile('sent', 'Sent', total(SENT)),
      tile('received', 'Received', total(RECEIVED)),
      tile('messages', 'Messages sent', ({meters}) => ({
        value: perSecond(meters.rate('raftwire.sent.messages')),
        detail: `${perSecond(meters.rate('raftwire.received.messages'))} received`,
      })),
      tile('queued', 'Queued', ({meters}) => {
        const waiting = meters
          .means('raftwire.queue.time')
          .slice(-3)
          .some(mean => mean > 0.1);
        const pressure =
          meters.now('raftwire.queue.bytes') > 0 &&
          (waiting ||
            meters
              .values('raftwire.queue.messages')
              .slice(-3)
              .every(queued => queued > 8));
        return {
          value: bytes(meters.now('raftwire.queue.bytes')),
          detail: pressure
            ? 'back-pressure'
            : plural(meters.now('raftwire.queue.messages'), 'message'),
          tone: pressure && 'warn',
        };
      }),
      tile('dropped', 'Dropped', ({meters}) => {
        // A transport registers this counter at its first drop.
        const none = meters.now(DROPPED) === null && meters.now(SENT) !== null;
        const [rate, all] = none ? [0, 0] : [meters.rate(DROPPED), meters.now(DROPPED)];
        return {
          value: perSecond(rate),
          detail: `${count(all)} in total`,
          tone: meters.rate(DROPPED, HARMFUL) > 0 && 'warn',
        };
      }),
      tile('peers', 'Peers connected', ({links}) => {
        const peers = links.filter(link => link.state !== 'not a peer');
        const down = peers.filter(link => link.state !== 'connected');
        return {
          value: peers.length
            ? `${peers.filter(link => ['connected', 'silent'].includes(link.state)).length} of ${peers.length}`
            : '–',
          detail:
            down.length === 1
              ? `${down[0].label} is ${down[0].state}`
              : down.length
                ? [...new Set(down.map(link => link.state))]
                    .map(state => `${down.filter(link => link.state === state).length} ${state}`)
                    .join(', ')
                : peers.length
                  ? 'all links are up'
                  : '',
          tone: down.length && 'bad',
        };
      }),
    ),
    grid(
      'halves',
      chart('Bytes sent', bytesPerSecond, view => trafficLines(view, SENT), {
        height: 180,
        stacked: true,
      }),
      chart('Bytes received', bytesPerSecond, view => trafficLines(view, RECEIVED), {
        height: 180,
        stacked: true,
      }),
    ),
    only(
      view => view.split !== 'peer',
      card(
        'What the bytes are',
        table('parts', ['Name', 'Sent', 'Received', 'Meaning'], 'Nothing was recorded.', parts),
        only(
          view => view.split === 'class' && compresses(view),
          note(
            'compression',
            'Except for snapshots, the classes are sizes before compression, so their sum may exceed the bytes on the wire.',
          ),
        ),
      ),
    ),
  );
}

function clients() {
  const use = (resource, title, format) =>
    tile('client-' + resource, title, ({meters}) => {
      const [used, limit] = ['used', 'limit'].map(name =>
        meters.now('raftwire.client.' + name, {resource}),
      );
      return {
        value: format(used),
        detail: `of ${format(limit)}`,
        tone: limit !== null && (used >= limit ? 'bad' : used >= 0.8 * limit && 'warn'),
      };
    });
  // Every status has counters from the start, so only those that have occurred get a line.
  const statuses = ({meters}) =>
    [{status: 'ok'}, ...meters.groups([REQUESTS], ['status']).filter(tags => tags.status !== 'ok')]
      .map(tags => ({label: tags.status, values: meters.rates(REQUESTS, tags)}))
      .filter((line, i) => i === 0 || line.values.some(rate => rate > 0));
  return section(
    'Clients',
    ({meters}) => meters.now(REQUESTS) !== null,
    grid(
      'halves',
      grid(
        'quarters',
        tile('client-requests', 'Requests', ({meters}) => ({
          value: perSecond(meters.rate(REQUESTS)),
          detail: `${count(meters.now(REQUESTS) - meters.now(REQUESTS, {status: 'ok'}))} of ${count(meters.now(REQUESTS))} failed`,
        })),
        use('connections', 'Connections', count),
        use('watches', 'Watches', count),
        use('bytes', 'Pending bytes', bytes),
      ),
      chart('Requests by status', perSecond, statuses),
    ),
  );
}

function clusterSection() {
  const groups = (id, name, tone, some, none) => {
    const element = make('p', {id});
    return {
      element,
      show({cluster}) {
        const {count: all, first, failures} = cluster.report(cluster.local)?.[name] ?? {};
        element.dataset.tone = all ? tone : 'plain';
        const causes = failures?.length ? ` (for example that of ${failures.join(', or ')})` : '';
        set(
          element,
          all
            ? `${some(plural(all, 'group'))}: ${first.join(', ')}${all > first.length ? ', …' : ''}${causes}`
            : all === 0
              ? none
              : 'Unknown.',
        );
      },
    };
  };
  const summary = make('p', {id: 'move-counts'});
  const moveCounts = {
    element: summary,
    show({cluster}) {
      const {running, next, first} = cluster.report(cluster.local)?.moves ?? {};
      set(
        summary,
        !first
          ? 'Unknown.'
          : !first.length
            ? 'No replica has to move.'
            : `${count(running)} running, ${count(next)} planned next` +
              (running + next > first.length ? `; the first ${first.length} are shown.` : '.'),
      );
    },
  };
  const lags = ({meters, cluster, clusterIds, titleOf}) =>
    clusterIds
      .map((peer, color) => ({
        label: titleOf(peer),
        color,
        values: meters
          .values('raftwire.member.lag', {peer})
          .map((lag, i) => lag ?? cluster.lagAt(peer, meters.data.times[i])),
      }))
      .filter(recorded);
  return section(
    'Cluster',
    undefined,
    only(
      ({cluster}) => cluster.ids.length > 1,
      grid(
        'halves',
        card(
          'Members',
          table(
            'members',
            ['Member', 'State', 'Address', 'Role', 'Lag', 'Free disk'],
            '',
            memberRows,
          ),
        ),
        card(
          'Bytes sent, and round-trip times',
          matrix(),
          only(
            view => view.split === 'class',
            note('totals', 'Each link lists the totals of its largest classes.'),
          ),
        ),
      ),
    ),
    grid(
      'halves',
      timeline(),
      only(
        view => view.isNode || view.isHost || lags(view).length,
        chart('Lag in entries', count, lags, {height: 180, sparse: true}),
      ),
    ),
    only(
      view => view.isHost,
      grid(
        'halves',
        card(
          'Busiest groups of all hosts',
          table('busiest', ['Group', 'Host', 'Sent'], 'All groups are idle.', busiestRows),
        ),
        card(
          'Stopped groups, and groups at risk',
          groups(
            'stopped',
            'stopped',
            'bad',
            some => `${some} stopped without a quorum`,
            'Every group has a quorum.',
          ),
          groups(
            'at-risk',
            'atRisk',
            'warn',
            some => `One more failure would stop ${some}`,
            'No running group would stop if one more host or zone failed.',
          ),
        ),
      ),
    ),
    only(
      view => view.isHost,
      card(
        'Moves of replicas',
        moveCounts,
        table('moves', ['Group', 'State', 'From', 'To', 'Cause', 'Obstacle'], '', moveRows),
      ),
    ),
  );
}

function membersGraph() {
  const element = make('div', {id: 'graph'});
  return {
    element,
    show(view) {
      const {meters, members, local, nameOf} = view;
      const others = members
        .filter(peer => peer !== local)
        .map(peer => {
          const state = view.stateOf({peer});
          const lag = meters.now('raftwire.member.lag', {peer});
          const notes = [
            state !== 'connected' && state,
            lag > 0 ? `lag ${count(lag)}` : lag === 0 && state === 'connected' && 'up to date',
          ];
          return {
            name: nameOf(peer),
            role: roleOf(view, peer),
            state,
            note: notes.filter(Boolean).join(', '),
          };
        });
      const ready = meters.now('raftwire.node.ready') === 1;
      const self = {
        name: local ? nameOf(local) : '…',
        role: local ? roleOf(view, local) : 'joining',
        note: `this member, ${ready ? 'ready' : 'not ready'}`,
      };
      const drawn = graph(self, others);
      if (!element.firstChild?.isEqualNode(drawn)) element.replaceChildren(drawn);
    },
  };
}

function linksTable(extension) {
  const headings = [
    'Peer and channel',
    'Link',
    'Sent',
    'Received',
    'Total sent',
    'Total received',
    'Queued',
    'Round trip',
  ];
  return card(
    'Links',
    table(
      'links',
      headings,
      'No peer was recorded.',
      ({meters, links}) =>
        links.flatMap(({filter, label, state}) => {
          const numbers = tags => [
            bytesPerSecond(meters.rate(SENT, tags)),
            bytesPerSecond(meters.rate(RECEIVED, tags)),
            bytes(meters.now(SENT, tags)),
            bytes(meters.now(RECEIVED, tags)),
            bytes(meters.now('raftwire.queue.bytes', tags)),
          ];
          const key = `${filter.source} ${filter.peer}`;
          const channels = [...CHANNELS.keys()]
            .map(channel => ({...filter, channel}))
            .filter(
              tags =>
                meters.now(SENT, tags) +
                  meters.now(RECEIVED, tags) +
                  meters.now('raftwire.queue.bytes', tags) >
                0,
            );
          return [
            {
              key,
              kind: 'peer',
              peer: filter.peer,
              state,
              cells: [
                label,
                state,
                ...numbers(filter),
                seconds(meters.now('raftwire.peer.rtt', filter)),
              ],
            },
            ...channels.map(tags => ({
              key: `${key} ${tags.channel}`,
              kind: 'channel',
              cells: [tags.channel, '', ...numbers(tags), ''],
            })),
          ];
        }),
      (row, {peer, cells}) => {
        row.cells[0].title = peer ?? CHANNELS.get(cells[0]) ?? '';
        if (peer) extension.decorateLink?.(row, peer);
      },
    ),
  );
}

function timeline() {
  const transfers = make('ul', {id: 'snapshots'});
  const list = make('ol', {
    id: 'timeline',
    class: 'scroll',
    tabindex: 0,
    'aria-label': 'Events, newest first',
  });
  return card(
    'Timeline',
    {
      element: transfers,
      show({cluster, nameOf}) {
        rows(
          transfers,
          cluster.snapshots(),
          ({from, to}) => `${from} ${to}`,
          () => make('li', {}, make('label', {}, make('span'), make('progress'))),
          (row, {from, to, progress, size}) => {
            set(
              row.querySelector('span'),
              `Snapshot from ${nameOf(from)} to ${nameOf(to)}: ${bytes(progress)} ${size > 0 ? `of ${bytes(size)}` : 'so far'}`,
            );
            if (size > 0) row.querySelector('progress').setAttribute('value', progress / size);
            else row.querySelector('progress').removeAttribute('value');
          },
        );
      },
    },
    {
      element: list,
      show(view) {
        const all = events(view);
        rows(
          list,
          all.length ? all : [{text: 'Nothing has happened yet.', tone: 'none'}],
          event => event.time + event.text,
          ({time, text, tone}) =>
            make('li', {'data-tone': tone}, ...(time ? [make('time', {}, clock(time))] : []), text),
          () => {},
        );
      },
    },
  );
}

function raftCharts() {
  const mean =
    name =>
    ({meters}) =>
      [{label: 'mean', values: meters.means(name)}].filter(recorded);
  // A call that hangs has no duration yet, so its age is shown.
  const stages = ({meters}) =>
    ['save', 'apply'].map(stage => {
      const ages = meters.values('raftwire.driver.stage.active', {stage});
      return {
        label: stage,
        values: meters
          .means('raftwire.driver.stage.duration', {stage})
          .map((duration, i) => duration ?? (ages[i] || null)),
      };
    });
  return grid(
    'thirds',
    chart('Proposals', perSecond, ({meters, isHost}) =>
      [
        {
          label: 'committed entries',
          values: isHost ? meters.rates(COMMITTED) : meters.advance(COMMITTED),
        },
        {label: 'local', color: 2, values: meters.rates('raftwire.node.proposal.duration.count')},
        {label: 'failed', color: 4, values: meters.rates('etcd.server.proposals.failed')},
      ].filter(recorded),
    ),
    only(
      view => !view.isDriver,
      chart('Proposal latency', seconds, mean('raftwire.node.proposal.duration'), {sparse: true}),
    ),
    only(
      view => !view.isDriver,
      chart('Fsync time', seconds, mean('etcd.disk.wal.fsync.duration'), {sparse: true}),
    ),
    only(view => view.isDriver, chart('Duration of the stages', seconds, stages, {sparse: true})),
    only(
      view => view.isDriver,
      chart('Backlog', bytes, ({meters}) => [
        {label: 'not applied yet', values: meters.values(BACKLOG)},
      ]),
    ),
  );
}

const pending = () =>
  tile('pending', 'Pending proposals', ({meters}) => ({
    value: count(meters.now('etcd.server.proposals.pending')),
    detail: `${count(meters.now('etcd.server.proposals.failed'))} failed in total`,
  }));

function node(extension) {
  return section(
    'Raft',
    view => view.isNode,
    grid('narrow-wide', card('Links of this member', membersGraph()), linksTable(extension)),
    grid(
      'fitted',
      tile('leader', 'Leader', ({meters, local, leader, nameOf}) => ({
        value: leader ? nameOf(leader) : local ? 'none' : '–',
        detail: `term ${count(meters.now('raftwire.node.term'))}`,
        tone: local && !leader && 'bad',
      })),
      tile('commit', 'Committed entries', ({meters}) => {
        const committed = meters.now(COMMITTED);
        return {
          value: count(committed),
          detail: `${count(Math.max(0, committed - meters.now('etcd.server.proposals.applied')))} not applied yet`,
        };
      }),
      only(view => !view.isDriver, pending()),
      only(
        view => !view.isDriver,
        tile('log', 'Write-ahead log', ({meters}) => ({
          value: bytes(meters.now('raftwire.node.log.size')),
          detail: 'on disk',
        })),
      ),
    ),
    raftCharts(),
  );
}

/** Shows a row's share of the largest value as a bar. */
const bar = (row, {share}) => row.cells[1].style.setProperty('--share', share || 0);

function host(extension) {
  const number = (id, title, name, detail, tone) =>
    tile(id, title, ({meters}) => ({
      value: count(meters.now(name)),
      detail,
      tone: meters.now(name) > 0 && tone,
    }));
  const busiest = (title, direction) =>
    card(
      title,
      table(
        'busiest-' + direction,
        ['Group', 'Rate'],
        'All groups are idle.',
        ({meters}) => {
          const ranked = meters
            .groups(['raftwire.host.busiest.group'], ['direction', 'rank'], {direction})
            .map(tags => [
              tags.rank,
              meters.now('raftwire.host.busiest.group', tags),
              meters.now('raftwire.host.busiest.bytes.per.second', tags),
            ])
            .filter(([, , rate]) => rate > 0);
          return ranked.map(([key, id, rate]) => ({
            key,
            kind: 'bar',
            share: rate / ranked[0][2],
            cells: [String(id), bytesPerSecond(rate)],
          }));
        },
        bar,
      ),
    );
  return section(
    'Groups',
    view => view.isHost,
    grid(
      'tiles',
      number('groups', 'Groups', 'raftwire.host.groups', 'on this host'),
      number('led', 'Leaders', 'raftwire.host.leaders', 'on this host'),
      number(
        'leaderless',
        'Without a leader',
        'raftwire.host.leaderless.groups',
        'as seen from here',
        'bad',
      ),
      number('quiescent', 'Quiescent', 'raftwire.host.quiescent.groups', 'send no heartbeats'),
      number('failed', 'Failed', 'raftwire.host.failed.groups', 'stopped by an error', 'bad'),
      pending(),
    ),
    grid(
      'thirds',
      card(
        'Leaders per host',
        table(
          'leaders',
          ['Host', 'Leaders'],
          '',
          ({meters, cluster, clusterIds, titleOf}) => {
            // This host knows only the leaders of its own groups, so each host's report decides, as in the table of members.
            const reported = id => cluster.report(id)?.gauges['host.leaders'];
            const hosts = [
              ['this host', reported(cluster.local) ?? meters.now('raftwire.host.leaders')],
              ...clusterIds
                .filter(id => id !== cluster.local)
                .map(id => [titleOf(id), reported(id)]),
            ];
            const max = Math.max(...hosts.map(([, led]) => led ?? 0));
            return hosts.map(([key, led]) => ({
              key,
              kind: 'bar',
              share: led / max,
              cells: [key, count(led)],
            }));
          },
          bar,
        ),
      ),
      busiest('Busiest groups: sent', 'send'),
      busiest('Busiest groups: received', 'receive'),
    ),
    raftCharts(),
    linksTable(extension),
  );
}

function queues() {
  const means = name => view =>
    split(view, filter => view.meters.means(name, filter)).filter(recorded);
  return section(
    'Queues and messages',
    undefined,
    grid(
      'thirds',
      chart('Queued bytes', bytes, view =>
        split(view, filter => view.meters.values('raftwire.queue.bytes', filter)),
      ),
      chart('Time in the queue', seconds, means('raftwire.queue.time'), {sparse: true}),
      chart('Messages', perSecond, ({meters}) =>
        [
          {label: 'sent', values: meters.rates('raftwire.sent.messages')},
          {label: 'received', color: 2, values: meters.rates('raftwire.received.messages')},
          {label: 'dropped', color: 4, values: meters.rates(DROPPED)},
        ].filter(recorded),
      ),
      chart(
        'Round-trip time',
        seconds,
        view =>
          view.links
            .map(({label, color, filter}) => ({
              label,
              color,
              values: view.meters.values('raftwire.peer.rtt', filter),
            }))
            .filter(recorded),
        {sparse: true},
      ),
      group(make('div', {class: 'card rest'}, make('h3', {}, 'Dropped messages')), [
        table(
          'drops',
          ['Reason', 'Peer', 'Class', 'Rate', 'Total'],
          'No drop was recorded.',
          ({meters, nameOf, byPeer}) =>
            meters
              .groups([DROPPED], ['reason', 'peer', 'class'])
              .sort(byPeer)
              .map(tags => ({
                key: JSON.stringify(tags),
                cells: [
                  tags.reason,
                  nameOf(tags.peer),
                  tags.class,
                  perSecond(meters.rate(DROPPED, tags)),
                  count(meters.now(DROPPED, tags)),
                ],
              })),
          (row, {cells}) => (row.cells[2].title = CLASSES.get(cells[2]) ?? ''),
        ),
      ]),
    ),
  );
}

// ---- the page -----------------------------------------------------------------------------------------------------

/**
 * Fills the start of <main>, and polls until the page is closed. Returns a function that redraws. An extension may have:
 * title; nameOf(id), which returns undefined for the default; and decorateLink(row, id).
 */
export function start(extension = {}) {
  const settings = {source: '', split: 'peer', span: 300};
  const select = name => value => {
    settings[name] = value;
    draw();
  };
  const title = extension.title ?? 'Raftwire';
  const name = make('span');
  const role = make('span', {id: 'role', class: 'chip', hidden: ''});
  const live = make(
    'span',
    {id: 'live', class: 'chip', role: 'status', 'data-state': 'connecting'},
    'connecting',
  );
  const source = make('select', {'aria-label': 'Source', hidden: ''});
  const notice = make('p', {id: 'notice', class: 'notice', hidden: ''});
  source.addEventListener('change', () => select('source')(source.value));
  document.querySelector('main').before(
    make(
      'header',
      {},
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
          select('split'),
        ),
        choice(
          'span',
          'Period',
          [
            [300, '5 min'],
            [60, '1 min'],
          ],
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
  let freshAt = performance.now();

  function draw() {
    if (!data?.times.length) return;
    const view = viewOf(data, cluster, settings, extension);
    const {meters, local} = view;
    const kind = view.isHost ? 'host' : view.isNode ? 'node' : 'transport';
    if (root.dataset.kind !== kind) {
      root.dataset.kind = kind;
      parts = layouts[kind]();
      root.replaceChildren(...parts.map(part => part.element));
    }
    parts.forEach(part => part.show(view));
    // No meter names the member of a transport or a host, but its report does.
    const reporter = meters.sources.length ? undefined : cluster.local;
    set(name, local ? view.nameOf(local) : reporter ? `${kind} ${view.nameOf(reporter)}` : kind);
    name.title = local ?? reporter ?? '';
    document.title = `${name.textContent} · ${title}`;
    role.hidden = kind !== 'node';
    role.dataset.state =
      meters.now('raftwire.node.ready') === 1 ? roleOf(view, local) : 'not ready';
    set(role, role.dataset.state);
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

  function report(reachable) {
    const state = !reachable
      ? 'lost'
      : performance.now() - freshAt > STALE_MILLIS
        ? 'stale'
        : 'live';
    const last = data?.times.length
      ? ` The data is from ${clock(data.origin + data.times.at(-1))}.`
      : '';
    const text =
      state === 'lost'
        ? `The process does not respond; this page keeps trying.${last}`
        : state === 'stale'
          ? `The process has stopped sampling its meters.${last}`
          : !data.series.size
            ? 'The registry has no Raftwire meters yet. Give the transport, driver, node or host a recorder for this registry.'
            : data.omitted
              ? `${count(data.omitted)} series exceed the dashboard's limit, so the totals are too low.`
              : data.stepwise
                ? 'This registry reports counters once per step, so rates are late and totals are estimates. For live values, combine it with a SimpleMeterRegistry in a CompositeMeterRegistry.'
                : '';
    live.dataset.state = state;
    set(live, {lost: 'no connection', stale: 'stale', live: 'live'}[state]);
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
    cluster.noteLags(data);
    if (data.times.at(-1) !== before) freshAt = performance.now();
  }

  async function poll() {
    const reachable =
      data && document.hidden
        ? null
        : await update().then(
            () => true,
            () => false,
          );
    setTimeout(poll, 1000);
    if (reachable !== null) report(reachable);
    if (reachable) draw();
  }

  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', draw);
  poll();
  return draw;
}
