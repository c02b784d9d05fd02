// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// The page's first line: whether the cluster is healthy, and otherwise its worst problem.
//
// A fault is one problem. The sentence about a member names the link that explains its state, and
// that link is not counted again. Neither are the links of a member that is down.
// A start, an orderly stop, a join, a removal and a short election are changes, not problems.

import {CONDITIONS, kindOf} from './conditions.js';
import {capitalize, plural} from './format.js';
import {DROPPED, HARMFUL} from './names.js';

/** The kinds of problem with their tones, the worst first. */
const TONES = {
  credentials: 'bad',
  isolated: 'bad',
  noQuorum: 'bad',
  noLeader: 'bad',
  diverged: 'bad',
  failedGroups: 'bad',
  down: 'bad',
  leaderless: 'bad',
  notReady: 'bad',
  brokenLink: 'bad',
  unfounded: 'warn',
  snapshot: 'warn',
  away: 'warn',
  lag: 'warn',
  change: 'warn',
  atRisk: 'warn',
  saturated: 'warn',
  drops: 'warn',
  move: 'warn',
  unknown: 'unknown',
};
const RANKS = Object.keys(TONES);
const NO_PROBLEMS = ['away', 'change', 'unknown'];
// What a wrong secret leads to. Its sentence ends with that.
const CONSEQUENCES = ['isolated', 'unfounded', 'noQuorum', 'noLeader'];

const WITHOUT_DATA = {
  connecting: {tone: 'unknown', text: "The cluster's state is unknown: this page is loading"},
  // The member may be restarting, or may have been removed.
  lost: {tone: 'warn', text: "The cluster's state is unknown: this page's member does not respond"},
  stale: {tone: 'warn', text: "The cluster's state is unknown: this page's data is out of date"},
};

const MAX_NAMES = 4;

const english = new Intl.ListFormat('en-GB');

/** Returns {text, tone}. The connection is 'live', 'connecting', 'lost' or 'stale'. */
export function verdict(view, connection) {
  if (connection !== 'live') return WITHOUT_DATA[connection];
  if (!view?.cluster.report(view.cluster.local)) {
    return {tone: 'unknown', text: "The cluster's state is unknown: this process has no report"};
  }
  const diagnosis = new Diagnosis(view);
  const [worst, ...rest] = diagnosis.problems();
  if (!worst) return {tone: 'good', text: capitalize(diagnosis.summary())};
  const others = rest.filter(({kind}) => !NO_PROBLEMS.includes(kind)).length;
  const more = others ? ` (and ${plural(others, 'more problem')})` : '';
  return {tone: TONES[worst.kind], text: capitalize(worst.text) + more};
}

class Diagnosis {
  #view;
  #cluster;
  #own;
  #noun;
  #ids;
  #down;
  #stopped;
  #leader;
  #mismatches;
  #found = [];
  // The pairs of members whose link a problem has named, and the members that one is about.
  #explained = new Set();

  constructor(view) {
    const {cluster} = view;
    this.#view = view;
    this.#cluster = cluster;
    this.#own = cluster.report(cluster.local);
    this.#noun = view.isHost ? 'host' : 'member';
    this.#ids = view.clusterIds;
    this.#down = this.#ids.filter(id => cluster.absence(id) === 'down');
    this.#stopped = this.#ids.filter(id => cluster.absence(id) === 'stopped');
    this.#leader = cluster.leader();
    this.#mismatches = mismatches(cluster.authenticationFailures());
    for (const {odd} of this.#mismatches) {
      this.#ids.forEach(id => this.#explained.add(pair(odd, id)));
    }
  }

  /** Returns the {kind, text} problems, the worst first. */
  problems() {
    const voters = this.#cluster.voters();
    const condition = this.#cluster.condition(this.#own.id);
    const isWaiting = !this.#view.isHost && ![undefined, 'READY'].includes(condition);
    // A joining member learns of the others from its first snapshot.
    const isAlone = isWaiting && !voters.length && !this.#cluster.snapshots().length;
    if (this.#cluster.isStopping()) {
      const removed = `${this.#subject([this.#own.id])} was removed`;
      this.#add('change', this.#cluster.isOutsider() ? removed : this.#describe(this.#own.id));
    } else if (this.#own.cluster === '0' || isAlone) {
      this.#add('unfounded', this.#withoutCluster());
    } else if (this.#cluster.isIsolated()) {
      const others = this.#ids.length > 2 ? 'the others are' : 'the other is';
      const guess = this.#mismatches.length ? '' : `: it is cut off, or ${others} down`;
      this.#add(
        'isolated',
        `${this.#subject([this.#own.id])} reaches no other ${this.#noun}${guess}`,
      );
    } else {
      this.#checkAvailability(voters);
      this.#cluster.reports.forEach(report => this.#checkMember(report));
      this.#checkSnapshots();
      this.#checkAbsent();
      this.#checkLinks();
      this.#checkGroups();
      this.#checkMeters();
      this.#checkUnknown();
    }
    this.#checkCredentials();
    return this.#found.sort((a, b) => RANKS.indexOf(a.kind) - RANKS.indexOf(b.kind));
  }

  /** Returns how many members are ready, and which one leads. */
  summary() {
    const {reports} = this.#cluster;
    const isRaft = reports.some(({condition}) => condition !== undefined);
    const good = reports.filter(
      ({id}) => !isRaft || this.#cluster.condition(id) === 'READY',
    ).length;
    const state = `${good === 1 ? 'is' : 'are'} ${isRaft ? 'ready' : 'connected'}`;
    const counted = `${good} of ${plural(this.#ids.length, this.#noun)} ${state}`;
    if (this.#own.stopped?.count === 0) return `${counted}, and every group has a quorum`;
    return this.#leader ? `${counted}, and ${this.#leads()}` : counted;
  }

  #leads() {
    return `${this.#subject([this.#leader])} is the leader`;
  }

  #withoutCluster() {
    const {id, gauges} = this.#own;
    const condition = this.#cluster.condition(id);
    const subject = this.#subject([id]);
    if (!this.#view.isHost && ['fault', 'lag'].includes(kindOf(condition)))
      return this.#describe(id);
    // After a restart, a member has a term before it has read the members from its log.
    const isStarting = condition === 'STARTING' || gauges['node.term'] > 0;
    return `${subject} ${isStarting ? 'is starting' : 'waits for a cluster to be founded, or to be added to one'}`;
  }

  #checkCredentials() {
    if (!this.#mismatches.length) return;
    const consequence = this.#found.find(({kind}) => CONSEQUENCES.includes(kind));
    this.#found = this.#found.filter(problem => problem !== consequence);
    for (const {odd, others} of this.#mismatches) {
      this.#add(
        'credentials',
        `${this.#parties([odd])} cannot authenticate with ${this.#parties(others)}: a secret or certificate is wrong or missing; ${consequence?.text ?? this.summary()}`,
      );
    }
  }

  #checkAvailability(voters) {
    // A member that refuses a request is running.
    const refusing = this.#mismatches.flatMap(({odd, others}) => [odd, ...others]);
    const down = this.#down.filter(id => !refusing.includes(id));
    // A minority cannot know whether the others have failed, or go on without it.
    const isMinority = 2 * this.#down.length > this.#ids.length;
    const areDown = `${this.#subject(down)} ${down.length === 1 ? 'is' : 'are'} down${isMinority ? ' or cut off' : ''}`;
    const causes = [down.length && areDown, this.#stopped.length && this.#haveStopped()];
    const because = causes.some(Boolean) ? `: ${causes.filter(Boolean).join(', and ')}` : '';
    const up = voters.filter(id => !this.#down.includes(id) && !this.#stopped.includes(id));
    const stopped = this.#own.stopped?.count;
    // The voters without a report may have a leader, unless they are too few.
    const unknown = up.filter(id => this.#cluster.report(id)?.condition === undefined);
    if (stopped > 0) {
      this.#add('noQuorum', `${plural(stopped, 'group has', 'groups have')} no quorum${because}`);
    } else if (voters.length && 2 * up.length <= voters.length) {
      this.#add('noQuorum', `${this.#subject([this.#own.id])} reaches no quorum${because}`);
    } else if (voters.length && !this.#leader && 2 * unknown.length <= voters.length) {
      this.#addNoLeader(down.length ? because : '');
    } else if (down.length) {
      this.#add('down', `${areDown}; ${this.summary()}`);
    }
  }

  #haveStopped() {
    return `${this.#subject(this.#stopped)} ${this.#stopped.length === 1 ? 'has' : 'have'} stopped`;
  }

  #addNoLeader(because) {
    const cluster = this.#cluster;
    const faulty = this.#ids.filter(id => cluster.isFaulty(id));
    // A member that requires an upgrade still votes and leads, so it is not the cause.
    const sick = faulty.find(
      id => !['NO_LEADER', 'UPGRADE_REQUIRED'].includes(cluster.condition(id)),
    );
    if (because || faulty.length) {
      if (sick && !because) this.#explained.add(sick);
      const cause = because || (sick ? `: ${this.#describe(sick)}` : '');
      this.#add('noLeader', `the cluster has no leader${cause}`);
    } else {
      this.#add('change', 'the cluster is electing a leader');
    }
  }

  /** Names the members that have stopped in order, and those that have yet to connect. */
  #checkAbsent() {
    const cluster = this.#cluster;
    const awaited = this.#ids.filter(id => cluster.absence(id) === 'connecting');
    const isReady = [undefined, 'READY'].includes(cluster.condition(this.#own.id));
    const are = awaited.length === 1 ? 'is' : 'are';
    if (this.#stopped.length) {
      this.#add('away', `${this.#haveStopped()}; ${this.summary()}`);
    } else if (awaited.length && !isReady) {
      this.#add('change', this.#connects(this.#own.id, awaited));
    } else if (awaited.length) {
      const isNew = awaited.every(id => cluster.role(id) === 'learner');
      this.#add(
        'away',
        `${this.#subject(awaited)} ${are} ${isNew ? 'joining, but ' : ''}not connected yet; ${this.summary()}`,
      );
    }
  }

  #connects(id, peers) {
    return `${this.#subject([id])} is connecting to ${this.#names(peers)}`;
  }

  #checkMember({id, gauges, diverged}) {
    const cluster = this.#cluster;
    const condition = cluster.condition(id);
    const subject = this.#subject([id]);
    if (diverged) this.#addDiverged(id, diverged);
    const failed = gauges['host.failed.groups'];
    if (failed > 0) {
      this.#add(
        'failedGroups',
        `an error has stopped ${plural(Number(failed), 'group')} on ${subject}`,
      );
    }
    if (condition === undefined || condition === 'READY' || this.#explained.has(id)) return;
    // The other members have this condition too if their leader is short of space.
    if (condition === 'NO_DISK_SPACE' && id !== this.#shortestOfSpace()) return;
    if (condition === 'NO_LEADER' && (this.#has('noQuorum') || this.#has('noLeader'))) return;
    const snapshot = cluster.snapshots().find(({to}) => to === id);
    const kind = kindOf(condition);
    if (snapshot && kind !== 'fault') {
      this.#addSnapshot(snapshot);
    } else if (condition === 'NO_LEADER') {
      this.#addLeaderless(id);
    } else if (cluster.isFaulty(id)) {
      this.#add('notReady', this.#describe(id));
    } else if (kind === 'lag') {
      this.#add('lag', this.#describe(id) + this.#cause(id));
    } else {
      this.#add('change', this.#describe(id));
    }
  }

  #addDiverged(id, {count, group, outcome, position}) {
    const more = count > 1 ? ` and ${count - 1} more` : '';
    const owner = (this.#view.isHost ? `group ${group}${more} on ` : '') + this.#subject([id]);
    const agreed =
      position === '0' ? 'it has never agreed' : `it last agreed at position ${position}`;
    if (outcome === 'DIFFERS') {
      this.#explained.add(id);
      this.#add('diverged', `the state of ${owner} differs from the majority's; ${agreed}`);
    } else if (!this.#has('diverged')) {
      // All members report the same dispute.
      this.#add('diverged', `no majority agrees on the state of ${owner}; ${agreed}`);
    }
  }

  #addLeaderless(id) {
    const cause = this.#cause(id);
    const peers = this.#cluster.connectingPeers(id);
    if (cause || this.#cluster.isFaulty(id)) {
      this.#add('leaderless', this.#describe(id) + cause);
    } else if (peers.length) {
      this.#add('change', this.#connects(id, peers));
    } else {
      this.#add('change', `${this.#subject([id])} is waiting for a leader`);
    }
  }

  #shortestOfSpace() {
    return this.#cluster.reports
      .filter(({id}) => this.#cluster.condition(id) === 'NO_DISK_SPACE')
      .sort((a, b) => a.gauges['node.disk.free'] - b.gauges['node.disk.free'])[0].id;
  }

  /** Returns the sentence about a member's condition. */
  #describe(id) {
    const words = CONDITIONS.get(this.#cluster.condition(id))?.words;
    return `${this.#subject([id])} ${words ?? `is not ready: ${this.#cluster.phrase(id)}`}`;
  }

  /** Returns the end of a sentence that names what is wrong between a member and its leaders. */
  #cause(id) {
    const peers = (this.#leader ? [this.#leader] : this.#ids).filter(
      peer => peer !== id && !this.#down.includes(peer),
    );
    for (const state of ['cut', 'one-way', 'saturated']) {
      const affected = peers.filter(peer => this.#fault(id, peer)?.state === state);
      if (!affected.length) continue;
      affected.forEach(peer => this.#explained.add(pair(id, peer)));
      const way = state === 'saturated' && this.#fault(id, affected[0]).to === id ? 'from' : 'to';
      const names = this.#names(affected);
      return affected.length === 1
        ? `: its link ${way} ${names} is ${state}`
        : `: its links ${way} ${names} are ${state}`;
    }
    return '';
  }

  /** Returns the worst {state, from, to} of the two directions between two members, if any. */
  #fault(one, other) {
    const cluster = this.#cluster;
    const ways = [
      [one, other],
      [other, one],
    ].map(([from, to]) => ({from, to, state: cluster.link(from, to).state}));
    const find = state => ways.find(way => way.state === state);
    // A single pause of a process also makes the matrix say so for a moment.
    const saturated = ways.find(({from, to}) => cluster.staysSaturated(from, to));
    return (
      find('one-way') ??
      find('cut') ??
      find('blocked') ??
      find('connecting') ??
      (saturated && {...saturated, state: 'saturated'})
    );
  }

  #checkSnapshots() {
    for (const snapshot of this.#cluster.snapshots()) {
      if (!this.#explained.has(snapshot.to) && !this.#down.includes(snapshot.to))
        this.#addSnapshot(snapshot);
    }
  }

  #addSnapshot({from, to}) {
    // A snapshot fills its link, and the lag grows meanwhile.
    if (this.#fault(from, to)?.state === 'saturated') this.#explained.add(pair(from, to));
    this.#explained.add(to);
    this.#add(
      'snapshot',
      `${this.#subject([to])} is catching up: it receives a snapshot from ${this.#names([from])}`,
    );
  }

  #checkLinks() {
    const ids = this.#ids;
    ids.forEach((one, i) => ids.slice(i + 1).forEach(other => this.#checkLink(one, other)));
  }

  #checkLink(one, other) {
    if (this.#explained.has(pair(one, other))) return;
    const cluster = this.#cluster;
    if (cluster.absence(one) || cluster.absence(other)) return;
    const {state, from, to} = this.#fault(one, other) ?? {};
    const between = `the link between ${this.#names([one, other])}`;
    const directed = `the link from ${this.#names([from])} to ${this.#names([to])}`;
    const follower = [one, other].find(id => id !== this.#leader);
    if (state === 'cut') {
      const hidden = [one, other].find(id => !cluster.report(id));
      this.#add(
        'brokenLink',
        `${between} is cut${hidden ? `, and the state of ${this.#names([hidden])} is unknown` : ''}`,
      );
    } else if (state === 'one-way') {
      this.#add(
        'brokenLink',
        `${between} is one-way: ${this.#names([from])} cannot reach ${this.#names([to])}`,
      );
    } else if (state === 'connecting') {
      this.#add('change', `${this.#subject([one, other])} are connecting`);
    } else if (state) {
      this.#add(state === 'saturated' ? state : 'brokenLink', `${directed} is ${state}`);
    } else if ([one, other].includes(this.#leader) && cluster.isSilent(follower)) {
      if (cluster.condition(follower) === 'NO_LEADER') return;
      this.#add(
        'brokenLink',
        `${this.#subject([follower])} does not respond to the leader ${this.#names([this.#leader])}`,
      );
    } else {
      for (const [sender, receiver] of [
        [one, other],
        [other, one],
      ]) {
        if (cluster.drops(sender, receiver) && !this.#explained.has(receiver)) {
          this.#add(
            'drops',
            `${this.#subject([sender])} has dropped messages on its link to ${this.#names([receiver])}`,
          );
        }
      }
    }
  }

  #checkGroups() {
    const {atRisk, moves} = this.#own;
    if (this.#down.length) return;
    // A host that restarts puts its groups at risk until it has caught up.
    if (atRisk?.count > 0 && !['away', 'change'].some(kind => this.#has(kind))) {
      this.#add('atRisk', `one more failure would stop ${plural(atRisk.count, 'group')}`);
    }
    const blocked = moves?.first?.find(({obstacle}) => obstacle);
    if (blocked)
      this.#add('move', `a replica of group ${blocked.group} cannot move: ${blocked.obstacle}`);
    // Each severe problem can leave a group without a leader, and so would be counted twice.
    if (this.#found.some(({kind}) => TONES[kind] === 'bad')) return;
    const [leaderless, unready] = ['host.leaderless.groups', 'host.unready.groups'].map(gauge =>
      this.#ids.find(id => this.#cluster.stays(id, ({gauges}) => gauges[gauge] > 0)),
    );
    if (leaderless) {
      this.#add('leaderless', `${this.#subject([leaderless])} has groups without a leader`);
    } else if (unready && !this.#has('lag') && !this.#has('snapshot')) {
      this.#add('lag', `${this.#subject([unready])} has replicas that are not ready`);
    }
  }

  /**
   * Adds what only this process's meters show, such as a fault of another source in its registry.
   */
  #checkMeters() {
    if (this.#found.length || this.#mismatches.length) return;
    const {all} = this.#view;
    const off = name =>
      all.sources.length > 0 && all.find(name).find(({tags}) => all.now(name, tags) === 0)?.tags;
    const [unready, inactive] = [off('raftwire.node.ready'), off('raftwire.peer.active')];
    if (unready) {
      this.#add('notReady', `the source “${unready.source}” is not ready`);
    } else if (inactive) {
      this.#add(
        'brokenLink',
        `the source “${inactive.source}” has no connection to ${this.#names([inactive.peer])}`,
      );
    } else if (
      all.rate(DROPPED, all.sources.length ? HARMFUL : {...HARMFUL, peer: 'unknown'}) > 0
    ) {
      this.#add(
        'drops',
        `${all.sources.length ? 'this process' : this.#subject([this.#own.id])} has dropped messages`,
      );
    }
  }

  #checkUnknown() {
    const cluster = this.#cluster;
    const {all, isHost, isNode} = this.#view;
    const isRaft =
      isHost || isNode || cluster.reports.some(({condition}) => condition !== undefined);
    const isKnown = id => cluster.report(id) && (!isRaft || cluster.condition(id) !== undefined);
    // A registry may also have the meters of a member of another cluster.
    const locals = all
      .groups(['raftwire.peer.active'], ['local'])
      .map(({local}) => local)
      .filter(id => id && id !== '0');
    const unknown = [...new Set([...this.#ids, ...locals])].filter(id => !isKnown(id));
    if (unknown.length) {
      const leads = this.#leader ? `; ${this.#leads()}` : '';
      const lacks = unknown.some(id => cluster.report(id)) ? 'a reported condition' : 'a report';
      this.#add(
        'unknown',
        `the state of ${this.#subject(unknown)} is unknown, for lack of ${lacks}${leads}`,
      );
    } else if (isHost && !this.#own.stopped) {
      this.#add('unknown', `${this.summary()}, but the state of the groups is unknown`);
    } else if (!isRaft && this.#ids.length === 1) {
      this.#add('unknown', `${this.#subject(this.#ids)} has no peers`);
    }
  }

  #add(kind, text) {
    this.#found.push({kind, text});
  }

  #has(kind) {
    return this.#found.some(problem => problem.kind === kind);
  }

  #names(ids, nameOf = this.#view.nameOf) {
    const names = ids.map(nameOf);
    const shown = MAX_NAMES - 1;
    return english.format(
      names.length > MAX_NAMES
        ? [...names.slice(0, shown), `${names.length - shown} others`]
        : names,
    );
  }

  #subject(ids) {
    return `${this.#noun}${ids.length === 1 ? '' : 's'} ${this.#names(ids)}`;
  }

  /** Names members by their ids, and those that are no peers yet by their URLs. */
  #parties(parties) {
    const ids = this.#ids.filter(id => parties.includes(id));
    const urls = parties.filter(party => !ids.includes(party));
    const atUrls = `the ${this.#noun}${urls.length === 1 ? '' : 's'} at ${this.#names(urls, String)}`;
    return [ids.length && this.#subject(ids), urls.length && atUrls].filter(Boolean).join(' and ');
  }
}

/**
 * Groups the pairs that fail to authenticate. Neither side knows which one is wrong, so the odd one
 * is the one that fails with the most others.
 * @param {string[][]} pairs
 * @returns {{odd: string, others: string[]}[]}
 */
function mismatches(pairs) {
  if (!pairs.length) return [];
  const othersOf = odd =>
    [...new Set(pairs.filter(both => both.includes(odd)).flat())].filter(other => other !== odd);
  // In a tie, the one that was dialled stays first.
  const [first] = [...new Set(pairs.flatMap(([member, dialled]) => [dialled, member]))]
    .map(odd => ({odd, others: othersOf(odd)}))
    .sort((a, b) => b.others.length - a.others.length);
  const rest = pairs.filter(both => !both.includes(first.odd));
  return [first, ...mismatches(rest)];
}

const pair = (one, other) => [one, other].sort().join(' ');
