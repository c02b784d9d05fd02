// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// The admin tool's ClusterStateTest runs the same cases. The first report is that of the page's member.

import {deepEqual} from 'node:assert/strict';
import {test} from 'node:test';
import {memberRows} from '../../main/resources/io/raftwire/metrics/dashboard/cluster-rows.js';
import {Cluster} from '../../main/resources/io/raftwire/metrics/dashboard/cluster.js';
import cases from './cluster-states.json' with {type: 'json'};

for (const {
  name,
  reports,
  members = {},
  links = {},
  roles = {},
  lags = {},
  removed = {},
} of cases) {
  test(name, () => {
    const cluster = new Cluster();
    cluster.update(
      Object.entries(reports).map(([id, report]) => ({
        id,
        age: 0,
        arrival: 0,
        report: JSON.stringify({id, time: 0, gauges: {}, ...report}),
      })),
    );
    const stateOf = id =>
      memberRows({cluster, clusterIds: [id], titleOf: String})[0].cells[1].replace(
        ', has not reported',
        '',
      );
    function check(expected, read) {
      deepEqual(Object.fromEntries(Object.keys(expected).map(key => [key, read(key)])), expected);
    }

    check(members, stateOf);
    check(links, ends => cluster.link(...ends.split(' ')).state);
    check(roles, id => cluster.role(id));
    check(lags, id => cluster.lag(id));
    check(removed, id => !cluster.ids.includes(id));
  });
}
