// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.control;

import com.google.protobuf.ByteString;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.internal.Digests;
import io.raftwire.internal.IsolatedSubscriber;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.ClusterStatus;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Membership;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.internal.concurrent.Termination;
import io.raftwire.raft.node.internal.loop.Mailbox;
import io.raftwire.raft.node.internal.membership.ClusterViews;
import io.raftwire.raft.node.internal.membership.NativeMemberFormat;
import io.raftwire.raft.node.internal.membership.OperationCall;
import io.raftwire.raft.node.internal.peers.HostTransport;
import io.raftwire.raft.node.internal.proto.ClusterView;
import io.raftwire.raft.node.internal.proto.ControlRequest;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.proto.MemberRecord;
import io.raftwire.raft.node.internal.proto.Operation;
import io.raftwire.raft.node.internal.proto.OutcomeRecord;
import io.raftwire.raft.node.internal.runtime.Arguments;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.session.Outcome;
import io.raftwire.raft.node.internal.startup.LocalIdentity;
import io.raftwire.raft.node.spi.Environment;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * The control requests of a running node, in both directions: it implements {@link Membership} by
 * sending them to the leader, and responds to those of other members. From any thread.
 */
public final class MembershipService implements Membership {

  // Each lookup sends a request to every other member.
  private static final int MAX_LOOKUPS = 8;

  private static final int MAX_REQUEST_BYTES = 64 * 1024;
  private static final int MAX_REPLACED_MEMBERS = 256;
  private static final String PLACED =
      "the hosts' catalog decides the members of a host's group (expected: admin().addReplica, removeReplica or moveReplica, or the admin tool's \"group\" commands)";
  private static final Parser<ControlRequest> PARSER =
      DiscardUnknownFieldsParser.wrap(ControlRequest.parser());

  private final NodeContext node;
  private final Mailbox raft;
  private final HostTransport transport;
  private final Mono<Termination> terminating;
  private @Nullable FluxSink<Mono<Void>> lookups;
  private volatile @Nullable LocalIdentity identity;
  private volatile @Nullable Discovery discovery;

  public MembershipService(
      NodeContext node, Mailbox raft, HostTransport transport, Mono<Termination> terminating) {
    this.node = node;
    this.raft = raft;
    this.transport = transport;
    this.terminating = terminating;
  }

  // Most replicas never look a result up.
  private synchronized FluxSink<Mono<Void>> lookups() {
    if (lookups == null) {
      Flux.<Mono<Void>>create(sink -> lookups = sink)
          .flatMap(lookup -> lookup, MAX_LOOKUPS)
          .subscribe();
    }
    return Objects.requireNonNull(lookups);
  }

  /** Called before the transport starts. A group that the catalog places has no discovery. */
  public void open(LocalIdentity identity, @Nullable Discovery discovery) {
    this.discovery = discovery;
    this.identity = identity;
  }

  private ClusterId cluster() {
    return Objects.requireNonNull(identity).cluster();
  }

  /** Returns the URLs at which a cluster that a force has ended still responds. */
  public List<String> endedPeers() {
    Discovery peers = discovery;
    return peers == null ? List.of() : peers.endedPeers();
  }

  // ---- responding

  /** Returns whether {@link #handle} may be called. */
  public boolean isOpen() {
    return identity != null;
  }

  // Any client can send a request, and it may wait for the leader. Unknown fields and empty records
  // take up to a hundred times their size once parsed, so they must not wait with it.
  public static ControlRequest parse(ByteString bytes) throws InvalidProtocolBufferException {
    requireAtMost("bytes", bytes.size(), MAX_REQUEST_BYTES);
    ControlRequest request = PARSER.parseFrom(bytes);
    checkVersion(request.getVersion());
    Operation operation = request.getOperation();
    boolean many =
        operation.getKind() == Operation.Kind.REPLACE
            || operation.getKind() == Operation.Kind.UNRECOGNIZED;
    requireAtMost(
        "members",
        operation.getMembersCount() + operation.getRemoveCount(),
        many ? MAX_REPLACED_MEMBERS : 1);
    return request;
  }

  /** Refuses a control or admin request of a later protocol. */
  public static void checkVersion(int version) {
    if (version != 0 && version != 1) {
      throw new IllegalArgumentException(
          "control request: protocol version "
              + Integer.toUnsignedString(version)
              + " (expected: 1)");
    }
  }

  private static void requireAtMost(String unit, int count, int max) {
    if (count > max) {
      throw new IllegalArgumentException(
          "control request: " + count + " " + unit + " (expected: at most " + max + ")");
    }
  }

  public Mono<ControlResponse> handle(ControlRequest request) {
    Discovery peers = discovery;
    ClusterId caller = ClusterId.of(request.getClusterId());
    if (peers != null && request.hasHello()) {
      return peers.hello(caller, request.getHello());
    }
    ClusterId own = cluster();
    if (caller.equals(own) && !own.equals(LocalIdentity.NO_CLUSTER)) {
      return respond(request)
          .map(response -> response.toBuilder().setClusterId(own.value()).build());
    }

    String problem =
        own.equals(LocalIdentity.NO_CLUSTER)
            ? "member %s belongs to no cluster yet".formatted(node.id())
            : "cluster id mismatch: %s, but member %s has %s".formatted(caller, node.id(), own);
    return Mono.just(rejection(problem).toBuilder().setClusterId(own.value()).build());
  }

  private Mono<ControlResponse> respond(ControlRequest request) {
    return switch (request.getRequestCase()) {
      case OPERATION ->
          accepts(request.getOperation().getKind())
              ? raft.operate(request.getOperation())
              : Mono.just(rejection(PLACED));
      case RESULT_OF ->
          raft.findResult(request.getResultOf())
              .map(result -> ControlResponse.newBuilder().setResult(result).build());
      case CLUSTER_STATUS ->
          raft.view().map(view -> ControlResponse.newBuilder().setClusterView(view).build());
      case HELLO -> Mono.just(ControlResponse.getDefaultInstance());
      // The FeedRelay of a single node has taken its requests for pages.
      case PAGE, REQUEST_NOT_SET ->
          Mono.just(
              rejection(
                  "an unknown control request (expected: one that member "
                      + node.id()
                      + " supports)"));
    };
  }

  // What the catalog decides reaches a group only through runAsLeader.
  private boolean accepts(Operation.Kind kind) {
    return kind == Operation.Kind.RESET_TIME
        || kind == Operation.Kind.ACCEPT_STATE
        || (discovery != null && kind != Operation.Kind.PLACE && kind != Operation.Kind.SET_VOTERS);
  }

  private static ControlResponse rejection(String problem) {
    return ControlResponse.newBuilder()
        .setStatus(ControlResponse.Status.REJECTED)
        .setMessage(problem)
        .build();
  }

  // ---- requesting

  public Mono<ClusterStatus> clusterStatus() {
    return clusterView().map(ClusterViews::toStatus).as(this::toCaller);
  }

  /** Signals on the results thread, where Reactor restores the subscriber's context. */
  private <T> Mono<T> toCaller(Mono<T> result) {
    return IsolatedSubscriber.protect(
        result.onErrorStop().publishOn(node.scheduler(Environment.Pool.RESULTS)),
        node.settings().environment());
  }

  /** Returns the leader's view, or else this member's. */
  public Mono<ClusterView> clusterView() {
    return Mono.defer(
        () -> {
          if (!raft.isOpen()) {
            return Mono.error(raft.notRunning());
          }
          NodeStatus last = raft.status();
          // Only the Raft thread knows more, and it would not respond.
          if (last.condition() == NodeStatus.Condition.STALLED) {
            return Mono.just(
                ClusterView.newBuilder()
                    .setTerm(last.term())
                    .setCommitIndex(last.commitIndex())
                    .build());
          }
          // The own view is taken again, since the request may have taken a while.
          Mono<ClusterView> view =
              raft.view()
                  .flatMap(own -> own.getLeader() != 0 ? Mono.just(own) : leadersView())
                  .switchIfEmpty(raft.view());
          return Mono.firstWithSignal(
              view, terminating.flatMap(why -> Mono.<ClusterView>error(why.toException(false))));
        });
  }

  /** Returns empty unless a leader with a quorum responds. Called on the Raft thread. */
  private Mono<ClusterView> leadersView() {
    PeerUrls leader = raft.leaderUrls();
    if (leader == null || raft.status().leader().isEmpty()) {
      return Mono.empty();
    }
    ControlRequest request =
        ControlRequest.newBuilder().setClusterId(cluster().value()).setClusterStatus(true).build();
    return send(leader, request)
        .map(ControlResponse::getClusterView)
        .filter(view -> view.getLeader() != 0)
        .onErrorComplete();
  }

  /**
   * Asks the other members for the result of a request id; empty if none has it by a deadline. The
   * member that has it may be ahead of this one, so the result waits until this one has caught up.
   */
  public Mono<Outcome> findResult(ByteString requestId, ByteString command, long deadline) {
    OutcomeRecord.Builder wanted =
        OutcomeRecord.newBuilder().setRequestId(requestId).setCommandDigest(Digests.of(command));
    ControlRequest request =
        ControlRequest.newBuilder().setClusterId(cluster().value()).setResultOf(wanted).build();
    return Flux.fromIterable(raft.status().members().all().values())
        .filter(member -> !member.id().equals(node.id()))
        .flatMap(
            member ->
                OperationCall.send(node.settings(), node.group(), transport, member.urls(), request)
                    .onErrorComplete())
        .map(ControlResponse::getResult)
        .map(Outcome::of)
        .filter(result -> result.kind() != OutcomeRecord.Kind.UNAVAILABLE)
        .next()
        .as(this::enqueue)
        // A client could otherwise fill the heap with the commands of lookups that wait.
        .as(lookup -> raft.retaining(command, lookup))
        .flatMap(result -> raft.readIndex().thenReturn(result).onErrorComplete())
        .takeUntilOther(terminating)
        .take(
            Duration.ofNanos(Math.max(0, deadline - node.now())),
            node.scheduler(Environment.Pool.RAFT))
        .publishOn(node.scheduler(Environment.Pool.RESULTS));
  }

  /** Runs a lookup once fewer than the maximum are running, unless it is cancelled before. */
  private Mono<Outcome> enqueue(Mono<Outcome> lookup) {
    return Mono.create(
        result -> {
          Sinks.Empty<Void> cancelled = Sinks.empty();
          result.onCancel(cancelled::tryEmitEmpty);
          Mono<Void> run =
              lookup.doOnSuccess(result::success).doOnError(result::error).onErrorComplete().then();
          lookups().next(Mono.firstWithSignal(cancelled.asMono(), run));
        });
  }

  @Override
  public Mono<Void> addLearner(MemberId id, PeerUrls urls) {
    Objects.requireNonNull(id, "id");
    Objects.requireNonNull(urls, "urls");
    MemberRecord learner = NativeMemberFormat.toRecord(Member.of(id, urls, false));
    return run(operation(Operation.Kind.REPLACE, learner.toBuilder()));
  }

  @Override
  public Mono<Void> promote(MemberId id) {
    Objects.requireNonNull(id, "id");
    return run(operation(Operation.Kind.PROMOTE, member(id)));
  }

  @Override
  public Mono<Void> replace(Set<MemberId> remove, Map<MemberId, PeerUrls> add) {
    Operation.Builder operation = Operation.newBuilder().setKind(Operation.Kind.REPLACE);
    new TreeMap<>(Arguments.noNulls("add", add))
        .forEach(
            (id, urls) ->
                operation.addMembers(NativeMemberFormat.toRecord(Member.of(id, urls, true))));
    Arguments.noNulls("remove", remove).stream()
        .sorted(Comparator.comparing(node.id()::equals).thenComparing(id -> (MemberId) id))
        .forEach(id -> operation.addRemove(id.value()));
    return run(operation.build());
  }

  @Override
  public Mono<Void> updateUrls(MemberId id, PeerUrls urls) {
    Objects.requireNonNull(id, "id");
    Objects.requireNonNull(urls, "urls");
    return run(operation(Operation.Kind.UPDATE_URLS, member(id).setUrls(urls.toString())));
  }

  @Override
  public Mono<Void> transferLeadership(MemberId to) {
    Objects.requireNonNull(to, "to");
    return raft.transferLeadership(to);
  }

  /** Has the leader set the replicated time back, if it is ahead. */
  public Mono<Void> resetTime() {
    return run(Operation.newBuilder().setKind(Operation.Kind.RESET_TIME).build());
  }

  /** Has the leader make this member's state the agreed one. */
  public Mono<Void> acceptState() {
    return Mono.defer(() -> run(operation(Operation.Kind.ACCEPT_STATE, member(node.id()))));
  }

  private static MemberRecord.Builder member(MemberId id) {
    return MemberRecord.newBuilder().setId(id.value());
  }

  private static Operation operation(Operation.Kind kind, MemberRecord.Builder member) {
    return Operation.newBuilder().setKind(kind).addMembers(member).build();
  }

  public Mono<Void> run(Operation operation) {
    return Mono.defer(
        () -> {
          if (!raft.isOpen()) {
            return Mono.error(raft.notRunning());
          } else if (!raft.isRunning()) {
            return raft.awaitApplied(0).then(run(operation));
          }
          OperationCall call =
              new OperationCall(node, cluster(), operation, raft::leaderUrls, this::send);
          // A member that removes itself terminates, and learns the result from the leader.
          boolean leaving = operation.getRemoveList().contains(node.id().value());
          Mono<ControlResponse> aborted =
              terminating.flatMap(
                  why ->
                      leaving && why.isRemoval()
                          ? Mono.never()
                          : Mono.error(why.toException(call.abort())));
          return Mono.firstWithSignal(call.run(), aborted)
              .flatMap(
                  done ->
                      leaving
                          ? Mono.<Void>empty()
                          : awaitApplied(done.getTicket().getConfigIndex()))
              .as(this::toCaller);
        });
  }

  /** Runs an operation on this member, and takes a step only while it leads in the given term. */
  public Mono<Void> runAsLeader(Operation operation, long term) {
    long cluster = cluster().value();
    return new OperationCall(
            node,
            cluster(),
            operation,
            node::urls,
            (to, request) ->
                raft.operate(request.getOperation())
                    .map(
                        response ->
                            response.getTicket().getTerm() == term
                                ? response
                                : rejection("the leader has changed"))
                    .map(response -> response.toBuilder().setClusterId(cluster).build()))
        .run()
        .then();
  }

  private Mono<Void> awaitApplied(long index) {
    return raft.awaitChange(index)
        .onErrorMap(
            RequestException.class,
            e ->
                new RequestException(
                    e.reason(),
                    true,
                    "the change is not applied on this member: " + e.getMessage(),
                    e));
  }

  private Mono<ControlResponse> send(PeerUrls to, ControlRequest request) {
    return to.equals(node.urls())
        ? handle(request)
            .timeout(node.settings().controlTimeout(), node.scheduler(Environment.Pool.RAFT))
        : OperationCall.send(node.settings(), node.group(), transport, to, request);
  }
}
