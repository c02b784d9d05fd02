// Copyright 2026 The Raftwire Authors. SPDX-License-Identifier: Apache-2.0
// The conditions that members report, by the names of their enums: NodeStatus.Condition,
// DriverStatus.Condition and the causes of HostReadiness.

/**
 * The kind of each condition, and what the page says of a member that has it. A `change` is a step
 * of a start, a stop, a join or a removal. A `lag` may pass without an operator. An `outage` is a
 * change at first, and a fault if it lasts.
 * @type {Map<string, {kind: 'ready' | 'change' | 'lag' | 'outage' | 'fault', words: string}>}
 */
export const CONDITIONS = new Map([
  ['READY', {kind: 'ready', words: 'is ready'}],
  ['STARTING', {kind: 'change', words: 'is starting'}],
  ['STOPPING', {kind: 'change', words: 'is stopping'}],
  ['RESTORING', {kind: 'change', words: 'is restoring a backup'}],
  ['AWAITING_PROMOTION', {kind: 'change', words: 'is joining: it awaits its promotion'}],
  ['AWAITING_REPLICA', {kind: 'change', words: 'is catching up: a replica is not ready yet'}],
  ['LEAVING', {kind: 'change', words: 'is being removed'}],
  ['CATCHING_UP', {kind: 'lag', words: 'is catching up'}],
  ['LAGGING', {kind: 'lag', words: 'is lagging'}],
  ['FALLING_BEHIND', {kind: 'lag', words: 'is falling behind'}],
  ['NO_LEADER', {kind: 'outage', words: 'has no leader'}],
  ['STOPPED', {kind: 'outage', words: 'has stopped'}],
  ['STALLED', {kind: 'fault', words: 'is not ready: a Raft thread is stalled'}],
  ['STATE_DIFFERS', {kind: 'fault', words: 'is not ready: its state differs'}],
  ['COMMANDS_LOST', {kind: 'fault', words: 'is not ready: the network loses commands'}],
  ['NO_DISK_SPACE', {kind: 'fault', words: 'is not ready: short of disk space'}],
  ['UPGRADE_REQUIRED', {kind: 'fault', words: 'is not ready: upgrade required'}],
  ['SAVE_STAGE_HANGS', {kind: 'fault', words: 'is not ready: its save stage hangs'}],
  ['APPLY_STAGE_HANGS', {kind: 'fault', words: 'is not ready: its apply stage hangs'}],
  ['LOG_HANGS', {kind: 'fault', words: 'is not ready: its write-ahead log hangs'}],
]);

// Older members report only a phrase. Most of those spell their name, and the faults need none.
const OLDER_PHRASES = new Map([
  ['short of disk space', 'NO_DISK_SPACE'],
  ['being removed', 'LEAVING'],
  ['restoring a backup', 'RESTORING'],
  ['the replica of group N is missing or not ready', 'AWAITING_REPLICA'],
]);

/**
 * Returns the name of the condition in a report. A transport has none.
 * @param {{condition?: unknown, conditionName?: unknown}} [report]
 * @returns {string | undefined}
 */
export function conditionIn({condition, conditionName} = {}) {
  if (typeof conditionName === 'string') return conditionName;
  if (condition === undefined) return undefined;
  const phrase = String(condition).replace('catalog: ', '').replace(/\d+/, 'N');
  return OLDER_PHRASES.get(phrase) ?? phrase.toUpperCase().replaceAll(' ', '_');
}

/**
 * Returns the kind of a condition. One that only a later release knows is a fault.
 * @param {string | undefined} name
 */
export const kindOf = name =>
  name === undefined ? undefined : (CONDITIONS.get(name)?.kind ?? 'fault');
