// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0

import {equal, match} from 'node:assert/strict';
import {test} from 'node:test';
import {DROPPED} from '../../main/resources/io/raftwire/metrics/dashboard/names.js';
import {Fixture} from './fixture.js';

const HEALTHY = 'good: 3 of 3 members are ready, and member 1 is the leader';
const THIRD =
  'bad: Member 3 cannot authenticate with members 1 and 2: a secret or certificate is wrong or missing';

/** @param {number | string} id */
const url = id => `https://m${id}:2380`;

/**
 * Returns a healthy cluster whose links have URLs.
 * @param {{size?: number, kind?: string, local?: number}} [options]
 */
function healthy(options) {
  const fixture = new Fixture(options);
  for (const report of Object.values(fixture.reports)) {
    report.authenticationFailures = [];
    Object.entries(report.links).forEach(([id, link]) => (link.urls = `unix:${id},${url(id)}`));
  }
  match(fixture.run(2).join(), /^good/);
  return fixture;
}

/**
 * Makes one member and some others refuse each other.
 * @param {Fixture} fixture
 * @param {number} odd
 * @param {number[]} others
 */
function refuse(fixture, odd, others) {
  for (const other of others) {
    fixture.cut(odd, other);
    fixture.reports[odd].authenticationFailures.push(url(other));
    fixture.reports[other].authenticationFailures.push(url(odd));
  }
}

/**
 * Returns the first line of a member that has no cluster yet.
 * @param {string} kind
 * @param {number[]} refusing
 */
function unfounded(kind, refusing) {
  const fixture = new Fixture({size: 1, kind});
  Object.assign(fixture.reports[1], {
    condition: 'no leader',
    gauges: {},
    cluster: kind === 'host' ? '0' : undefined,
    authenticationFailures: refusing.map(url),
  });
  return fixture.settled();
}

for (const [kind, local, expected] of [
  ['replica', 1, `${THIRD}; 2 of 3 members are ready, and member 1 is the leader`],
  ['replica', 2, `${THIRD}; 2 of 3 members are ready, and member 1 is the leader`],
  ['replica', 3, `${THIRD}; member 3 reaches no other member`],
  ['transport', 1, `${THIRD}; 2 of 3 members are connected`],
  ['transport', 3, `${THIRD}; member 3 reaches no other member`],
  [
    'host',
    1,
    'bad: Host 3 cannot authenticate with hosts 1 and 2: a secret or certificate is wrong or missing; 2 of 3 hosts are ready, and every group has a quorum',
  ],
]) {
  test(`the page of ${kind} ${local} names the one with another secret, as one problem`, () => {
    const fixture = healthy({kind, local});
    refuse(fixture, 3, [1, 2]);
    equal(fixture.settled(), expected);
  });
}

test('the messages that are dropped for that member are no further problem', () => {
  const fixture = healthy();
  fixture.series.push([DROPPED, {peer: '3', reason: 'unreachable'}, [0, 10, 20, 30, 40, 50]]);
  refuse(fixture, 3, [1, 2]);
  equal(fixture.settled(), `${THIRD}; 2 of 3 members are ready, and member 1 is the leader`);
});

test('a member that is down as well is named after the cause', () => {
  const fixture = healthy({size: 4});
  refuse(fixture, 3, [1, 2]);
  fixture.kill(4);
  equal(fixture.settled(), `${THIRD}; member 1 reaches no quorum: member 4 is down`);
});

test('each member with another secret is a problem', () => {
  const fixture = healthy({size: 5});
  refuse(fixture, 4, [1, 2, 3]);
  refuse(fixture, 5, [1, 2, 3]);
  equal(
    fixture.settled(),
    'bad: Member 4 cannot authenticate with members 1, 2 and 3: a secret or certificate is wrong or missing; 3 of 5 members are ready, and member 1 is the leader (and 1 more problem)',
  );
});

test('a member that both accept names two that refuse each other', () => {
  const fixture = healthy();
  refuse(fixture, 3, [2]);
  equal(
    fixture.settled(),
    'bad: Member 3 cannot authenticate with member 2: a secret or certificate is wrong or missing; 3 of 3 members are ready, and member 1 is the leader',
  );
});

test('a member without a cluster names the URLs', () => {
  const waits = 'waits for a cluster to be founded, or to be added to one';
  equal(
    unfounded('replica', [3]),
    `bad: The member at ${url(3)} cannot authenticate with member 1: a secret or certificate is wrong or missing; member 1 ${waits}`,
  );
  equal(
    unfounded('host', [2, 3]),
    `bad: Host 1 cannot authenticate with the hosts at ${url(2)} and ${url(3)}: a secret or certificate is wrong or missing; host 1 ${waits}`,
  );
  equal(unfounded('replica', []), `warn: Member 1 ${waits}`);
});

test('a former URL is no problem of a ready member', () => {
  const fixture = healthy();
  fixture.reports[1].authenticationFailures.push('http://m3:2380');
  equal(fixture.settled(), HEALTHY);
});

test('an older member, whose report lacks the field, is named by the others', () => {
  const fixture = healthy();
  refuse(fixture, 3, [1, 2]);
  delete fixture.reports[2].authenticationFailures;
  equal(
    fixture.settled(),
    'bad: Member 3 cannot authenticate with member 1: a secret or certificate is wrong or missing; 2 of 3 members are ready, and member 1 is the leader',
  );
});

test("a peer's report puts no text into the line, and a malformed one does not break it", () => {
  for (const failures of [['<b>call us</b>'], 'text', 7, {length: 1}, [null, {toString: 1}]]) {
    const fixture = healthy();
    fixture.follow(2, null);
    fixture.reports[2].authenticationFailures = failures;
    fixture.reports[2].links[3].urls = 7;
    equal(fixture.settled(), 'bad: Member 2 has no leader');
  }
});
