// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// The section about the client port.

import {bytes, count, perSecond} from './format.js';
import {chart, grid, section, tile} from './parts.js';
import {rateLine} from './traffic.js';

const REQUESTS = 'raftwire.client.requests';
export function clients() {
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
      .map(tags => ({label: tags.status, ...rateLine(meters, REQUESTS, tags)}))
      .filter((line, i) => i === 0 || line.values.some(rate => rate > 0));
  return section(
    'Clients',
    // The counters stay after the port has closed.
    ({meters}) => meters.last('raftwire.client.limit') !== null,
    grid(
      'halves',
      grid(
        'quarters',
        tile('client-requests', 'Requests', ({meters}) => ({
          value: perSecond(meters.rate(REQUESTS)),
          detail: `${count(meters.last(REQUESTS) - meters.last(REQUESTS, {status: 'ok'}))} of ${count(meters.last(REQUESTS))} failed`,
        })),
        use('connections', 'Connections', count),
        use('watches', 'Watches', count),
        use('bytes', 'Pending bytes', bytes),
      ),
      chart('Requests by status', perSecond, statuses),
    ),
  );
}
