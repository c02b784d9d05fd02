// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * What happens in a run: clients, operators, faults, and the phases that order them. Everything
 * runs on the one thread that drives the run.
 *
 * <p>To run these scenarios, build {@code examples/bench}, and use its command {@code simulate}:
 *
 * <pre>
 * java -jar examples/bench/target/raftwire-bench.jar simulate --hosts --seed 1 --runs 1000
 * </pre>
 *
 * <p>{@code Simulation} lists the checks of every run. The sections below list the further ones.
 *
 * <p>In half of the seeds, the members compare their states, and none may raise an alarm. Some of
 * those also change the rules. {@code DivergenceSimulationTest} makes single members differ.
 *
 * <h2>Hosts</h2>
 *
 * <ul>
 *   <li>A removed replica never comes back. A removed host comes back only after the operator has
 *       admitted it.
 *   <li>Idle groups sleep, and still replace a lost leader. A sleeping leader without a quorum
 *       steps down.
 *   <li>Disk use, snapshots and leaders stay within their limits.
 *   <li>A ready host stays ready while it can serve. A rolling restart or replacement that waits
 *       for readiness is safe.
 *   <li>Every host reports each group's true health, even beside failed replicas and dead or
 *       removed hosts.
 * </ul>
 *
 * <h2>A lasting fault</h2>
 *
 * <p>Three in ten runs hold one fault constant: links that are cut in one or both directions, links
 * that lose only large messages, a crashed member, or a hung thread.
 *
 * <ul>
 *   <li>Writes through a connected majority succeed within five election timeouts. Each split vote
 *       adds two timeouts, and so does a leader that hangs.
 *   <li>If only one member reaches all the others, writes through every member succeed.
 *   <li>Once service is restored, the leadership moves at most once more, or twice with priorities
 *       or balancing. It does not move unless another member is better connected.
 *   <li>While no member can serve, the leadership may move once in every six election timeouts. If
 *       the members' settings also differ, it may move any number of times.
 *   <li>A member is ready exactly if it serves, and never while it lags.
 *   <li>No command crosses a live connection twice.
 *   <li>On thin links, a large entry causes no election, and the node refuses an overload while the
 *       links stay busy.
 * </ul>
 *
 * <h2>Time, deadlines and watches</h2>
 *
 * <p>Four in ten runs have jumping clocks, deadlines and watches.
 *
 * <ul>
 *   <li>The time at a position is the same on every member and in every replay. Only {@code
 *       resetTime()} sets it back.
 *   <li>The time is never more than a second ahead of what a majority's clocks have shown. It
 *       advances even while those clocks are behind it, also across leaders.
 *   <li>A deadline fires once, at the same position everywhere, and never early. It also fires in a
 *       sleeping group.
 *   <li>An idle group without a due deadline stops writing.
 *   <li>A watch starts with a linearizable value, never goes back, and gets the latest value. It
 *       fails on an isolated member.
 * </ul>
 *
 * <h2>Handles and clients</h2>
 *
 * <p>In most runs of hosts, and in half of the runs of nodes, some requests use a group's handle.
 * The handle is in a {@code RaftClient}, or on any host, even one without a replica. Connections
 * break before and after a request, old copies arrive late, and sessions are closed, expire or are
 * evicted.
 *
 * <ul>
 *   <li>One {@code propose} call is applied at most once, however often it is subscribed. It is
 *       never applied after a definite failure.
 *   <li>Reads are linearizable. Across replicas, a watch never goes back, and gets the latest
 *       value.
 *   <li>A {@code STALE} read never goes back before a read, a result, a rejection or a watched
 *       value, and {@code readStale} keeps its max age. Both also hold if the client reads from the
 *       nearest member.
 *   <li>A new client is served once the faults are healed.
 * </ul>
 *
 * <h2>Feeds</h2>
 *
 * <p>Feeds have subscribers on members, on hosts' handles and in clients. Some are slow, some start
 * at an old position, and some start with {@code readWithPosition}.
 *
 * <ul>
 *   <li>A feed emits exactly the commands and deadlines that took effect, with their positions,
 *       terms and times. It has no gap and no duplicate.
 *   <li>A {@code CompactedException} names the position that the subscriber needs next, and a
 *       snapshot or a store explains the loss.
 *   <li>Each feed reaches the end once the faults are healed. It fails on an isolated member, and a
 *       restart does not shorten it.
 * </ul>
 *
 * <h2>A careless operator</h2>
 *
 * <p>These runs need {@code --deployments}. {@code Simulation.builtInDeployments} describes the
 * operator.
 *
 * <ul>
 *   <li>Each founding yields at most one cluster, and one instance of each group.
 *   <li>A restored or forced cluster gives its commands positions beyond those of the former
 *       cluster. A feed never continues from a position of the former cluster, nor of one that was
 *       wiped.
 *   <li>An operator who waits for readiness loses no quorum. The hosts' readiness and the groups'
 *       health are true.
 *   <li>Deadlines fire, also after a restore.
 *   <li>All placements settle, and every voter exists.
 * </ul>
 *
 * <p>Every third seed has up to nine hosts in three zones, which may differ in size. Hosts join,
 * restart and die, and a zone is lost, also during moves. The operator interrupts and cancels
 * removals, restarts removed hosts, forces healthy groups, and takes backups.
 *
 * <ul>
 *   <li>Each group ends with its number of replicas on live hosts, spread over the zones and evenly
 *       over the hosts. After that, nothing moves.
 *   <li>The loss of a zone stops neither the catalog nor a group that was spread over the zones.
 *   <li>A short restart moves nothing. No move lowers a group's number of voters, and few moves run
 *       at a time. A pinned group stays until it needs a repair.
 *   <li>A removed host stays out, a healthy group is not forced, and a backup through any host has
 *       all groups.
 * </ul>
 *
 * <h2>Reaching rare branches</h2>
 *
 * <p>Many runs lower the node's internal limits, as FoundationDB's {@code BUGGIFY} does, so that
 * batches fill and guards fire. Pass a new limit through {@code Environment.limit} for that reason.
 *
 * <p>The node marks its guards and rare branches with {@code Environment.probe}. The enum {@code
 * Probe} says which kinds of run must reach each one. A series of 1,000 or more seeds fails if it
 * misses a probe. In that case, change a scenario until it reaches the probe. A trace shows when a
 * run first reaches one.
 */
@NullMarked
package io.raftwire.simulation.internal.scenario;

import org.jspecify.annotations.NullMarked;
