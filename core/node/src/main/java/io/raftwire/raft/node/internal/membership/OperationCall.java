// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.membership;

import io.raftwire.ClusterId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftwireException;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.internal.peers.HostTransport;
import io.raftwire.raft.node.internal.proto.ControlRequest;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.proto.Operation;
import io.raftwire.raft.node.internal.runtime.Addressing;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.spi.Environment;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * The caller's side of a membership operation: repeats the request, following the leader, until it
 * is done or rejected or makes no progress for a request timeout. One instance per subscription.
 */
public final class OperationCall {

  // More than it takes to add, promote, demote and remove a member.
  private static final int MAX_STEPS_PER_MEMBER = 8;

  private final NodeContext node;
  private final ClusterId cluster;
  private final Supplier<@Nullable PeerUrls> contact;
  private final BiFunction<PeerUrls, ControlRequest, Mono<ControlResponse>> sender;
  private Operation operation;
  private @Nullable PeerUrls leader;
  private @Nullable PeerUrls lastResponder;
  private long deadline;
  private long steps;
  private long catchUp;
  // The lowest lag under the present ticket and since the last snapshot, or 0 if there is none.
  private long minLag;
  // The latest lag, and that at half of the time until the deadline.
  private long lag;
  private long earlierLag;
  private String obstacle = "no leader is available";
  private boolean indeterminate;
  private boolean aborted;

  /**
   * Creates a call.
   *
   * @param contact returns a member to ask while no response has named the leader, or null
   */
  public OperationCall(
      NodeContext node,
      ClusterId cluster,
      Operation operation,
      Supplier<@Nullable PeerUrls> contact,
      BiFunction<PeerUrls, ControlRequest, Mono<ControlResponse>> sender) {
    this.node = node;
    this.cluster = cluster;
    this.operation = operation;
    this.contact = contact;
    this.sender = sender;
    extendDeadline();
  }

  /** Sends a control request to one of a member's URLs. */
  public static Mono<ControlResponse> send(
      HostConfig config, long group, HostTransport transport, PeerUrls to, ControlRequest request) {
    return Mono.defer(
            () -> {
              PeerUrl url = to.urls().get(config.environment().random().nextInt(to.urls().size()));
              ControlRequest addressed =
                  config.addressing() == Addressing.BY_HOST
                      ? request.toBuilder().setGroup(group).build()
                      : request;
              return transport.request(url, addressed.toByteString()).single();
            })
        .flatMap(bytes -> Mono.fromCallable(() -> ControlResponse.parseFrom(bytes)))
        // An error travels as a value, since Reactor logs one that arrives after the timeout.
        .materialize()
        .timeout(config.controlTimeout(), config.scheduler(Environment.Pool.RAFT, group))
        .<ControlResponse>dematerialize()
        .onErrorMap(
            e ->
                new RaftwireException(
                    to
                        + (e instanceof TimeoutException
                            ? " does not respond"
                            : ": " + e.getMessage()),
                    e));
  }

  /** Prevents further requests, and returns whether a step may have been taken. From any thread. */
  public synchronized boolean abort() {
    aborted = true;
    return indeterminate;
  }

  /** Emits the final response, on the Raft thread. */
  public Mono<ControlResponse> run() {
    Scheduler scheduler = node.scheduler(Environment.Pool.RAFT);
    return Mono.defer(this::attempt)
        .subscribeOn(scheduler)
        .repeatWhenEmpty(
            // The first request only fetches a ticket.
            repeats ->
                repeats.concatMap(
                    n ->
                        Mono.delay(
                            n == 0 ? Duration.ZERO : node.settings().heartbeatInterval(),
                            scheduler)));
  }

  private synchronized Mono<ControlResponse> attempt() {
    // After a burst of commands, a lag that is falling may need long to reach a new minimum.
    if (node.now() - deadline >= 0 && lag > 0 && lag < earlierLag) {
      minLag = lag;
      earlierLag = 0;
      extendDeadline();
    }
    if (node.now() - deadline >= 0) {
      RequestException.Reason reason =
          operation.hasTicket()
              ? RequestException.Reason.TIMEOUT
              : RequestException.Reason.NO_LEADER;
      String cause = hasTooManySteps() ? "another operation undoes its steps" : obstacle;
      return Mono.error(
          new RequestException(reason, indeterminate, "the operation timed out: " + cause, null));
    }
    PeerUrls preferred = leader != null ? leader : contact.get();
    PeerUrls to = preferred != null ? preferred : lastResponder;
    if (to == null || aborted) {
      return Mono.empty();
    }
    boolean before = indeterminate;
    indeterminate = before || operation.hasTicket();
    return sender
        .apply(
            to,
            ControlRequest.newBuilder()
                .setClusterId(cluster.value())
                .setOperation(operation)
                .build())
        .publishOn(node.scheduler(Environment.Pool.RAFT))
        .doOnNext(
            response -> {
              // An outdated address may lead to another cluster, which has done nothing.
              if (response.getClusterId() != cluster.value()) {
                indeterminate = before;
                throw new RaftwireException(to + ": " + response.getMessage());
              }
            })
        .onErrorResume(
            e -> {
              obstacle = String.valueOf(e.getMessage());
              leader = null;
              return Mono.empty();
            })
        .flatMap(response -> received(response, to, before));
  }

  private synchronized Mono<ControlResponse> received(
      ControlResponse response, PeerUrls from, boolean wasIndeterminate) {
    if (response.getStatus() == ControlResponse.Status.UNRECOGNIZED) {
      String problem =
          "%s has responded with the unknown status %d (expected: 0 to %d)"
              .formatted(from, response.getStatusValue(), ControlResponse.Status.REJECTED_VALUE);
      return Mono.error(
          new RequestException(RequestException.Reason.REJECTED, true, problem, null));
    }
    indeterminate = wasIndeterminate || response.getStatus() == ControlResponse.Status.PROPOSED;
    obstacle = response.getMessage();
    lastResponder = from;
    if (response.getStatus() == ControlResponse.Status.DONE) {
      return Mono.just(response);
    }
    if (response.getStatus() == ControlResponse.Status.REJECTED) {
      return Mono.error(
          new RequestException(RequestException.Reason.REJECTED, indeterminate, obstacle, null));
    }
    if (!response.hasTicket()) {
      leader = redirect(node.urls(), from, response.getLeaderUrls());
      return Mono.empty();
    }
    boolean catchingUp = response.getCatchUp() != 0 && response.getCatchUp() != catchUp;
    lag = response.getLag();
    if (deadline - node.now() > node.settings().requestTimeout().toNanos() / 2) {
      earlierLag = lag;
    }
    // A member that receives entries more slowly than they are committed never catches up (Raft
    // thesis, section 4.2.1). If that counted as progress, it would block each repair of its group.
    minLag = response.getTicket().equals(operation.getTicket()) ? minLag : 0;
    boolean converges = minLag == 0 || lag < minLag;
    boolean proposed = response.getStatus() == ControlResponse.Status.PROPOSED;
    steps += proposed ? 1 : 0;
    if ((catchingUp && converges) || (proposed && !hasTooManySteps())) {
      catchUp = response.getCatchUp();
      minLag = lag;
      extendDeadline();
    }
    operation = operation.toBuilder().setTicket(response.getTicket()).build();
    return Mono.empty();
  }

  // Two operations may undo each other's steps, such as an operator's change of a member's URLs and
  // that member's publication of its own. If each step were progress, neither would ever end.
  private boolean hasTooManySteps() {
    long members = 1L + operation.getMembersCount() + operation.getRemoveCount();
    return steps > MAX_STEPS_PER_MEMBER * members;
  }

  /**
   * Returns the leader's URLs from a response, or null if there are none to follow. If this member
   * and the responder use only TLS, the response cannot make this member dial in plain text.
   */
  public static @Nullable PeerUrls redirect(PeerUrls own, PeerUrls responder, String leaderUrls) {
    if (leaderUrls.isEmpty()) {
      return null;
    }
    boolean tlsOnly =
        Stream.concat(own.urls().stream(), responder.urls().stream()).allMatch(PeerUrl::secure);
    try {
      return PeerUrls.of(
          PeerUrls.parse(leaderUrls).urls().stream()
              .filter(url -> url.secure() || !tlsOnly)
              .toArray(PeerUrl[]::new));
    } catch (IllegalArgumentException malformedOrNone) {
      return null;
    }
  }

  private void extendDeadline() {
    // Before a joiner replaces a member, the leader waits an election timeout for that member.
    long wait = operation.getKind() == Operation.Kind.JOIN ? 2 * node.electionNanos() : 0;
    deadline = node.now() + wait + node.settings().requestTimeout().toNanos();
  }
}
