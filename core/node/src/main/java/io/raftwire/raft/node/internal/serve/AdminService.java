// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.serve;

import com.google.protobuf.ByteString;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.RaftwireException;
import io.raftwire.TransportFactory;
import io.raftwire.internal.LogLimiter;
import io.raftwire.internal.TakeUntil;
import io.raftwire.raft.catalog.Move;
import io.raftwire.raft.catalog.Placement;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.Membership;
import io.raftwire.raft.node.StateComparison;
import io.raftwire.raft.node.internal.control.ComparisonRecords;
import io.raftwire.raft.node.internal.control.ManagedReplica;
import io.raftwire.raft.node.internal.control.MembershipService;
import io.raftwire.raft.node.internal.lifecycle.ReplicaRuntime;
import io.raftwire.raft.node.internal.membership.NativeMemberFormat;
import io.raftwire.raft.node.internal.proto.AdminEvent;
import io.raftwire.raft.node.internal.proto.AdminRequest;
import io.raftwire.raft.node.internal.proto.AdminRequestEnvelope;
import io.raftwire.raft.node.internal.proto.AdminResponse;
import io.raftwire.raft.node.internal.proto.AdminResponseEnvelope;
import io.raftwire.raft.node.internal.proto.GroupReport;
import io.raftwire.raft.node.internal.proto.MemberRecord;
import io.raftwire.raft.node.internal.proto.MoveReport;
import io.raftwire.raft.node.internal.proto.Places;
import io.raftwire.raft.node.internal.runtime.Arguments;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.internal.runtime.HostMonitor;
import io.raftwire.raft.node.internal.runtime.LogWriter;
import io.raftwire.raft.node.internal.startup.LogStart;
import io.raftwire.raft.node.internal.startup.Recovery;
import io.raftwire.raft.node.internal.time.ClockWatch;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raft.storage.internal.file.CorruptedDataException;
import io.raftwire.raft.storage.internal.identity.Identity;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raft.storage.internal.wal.WriteAheadLog;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Responds to the requests of {@code admin.proto}, for a node or a host. From any thread. */
public final class AdminService {

  /** The only file from which a host restores groups for a remote caller. */
  public static final String GROUPS_BACKUP = "groups.backup";

  private static final Logger log = LoggerFactory.getLogger(AdminService.class);

  private static final int MAX_REQUEST_BYTES = 64 * 1024;
  private static final int MAX_ERROR_CHARS = 1000;
  private static final int MAX_TASKS = 64;
  // Each keeps one snapshot from being deleted.
  private static final int MAX_BACKUPS = 2;
  private static final int PAGE_BYTES = TransportFactory.MAX_CONTROL_BYTES / 2;
  private static final int MAX_OMITTED_GROUPS = 10_000;
  private static final int PAGE_GROUPS = 256;
  private static final int PAGE_MOVES = 128;
  private static final int MAX_CONCURRENT_VIEWS = 128;
  private static final int MAX_CONCURRENT_OPERATIONS = 128;
  private static final int MAX_DIVERGED_GROUPS = 1000;
  private static final Parser<AdminRequestEnvelope> PARSER =
      DiscardUnknownFieldsParser.wrap(AdminRequestEnvelope.parser());

  private final HostConfig config;
  private final LogWriter writer;
  private final ClockWatch clocks;
  private final HostMonitor monitor;
  private final LogLimiter remoteLines;
  private final LongFunction<@Nullable ManagedReplica> replicas;
  private final @Nullable ManagedHost host;
  private final Function<Set<Long>, Flux<AdminEvent>> backupOf;
  private final Mono<?> terminating;
  private final Semaphore tasks = new Semaphore(MAX_TASKS);
  private final Semaphore backups = new Semaphore(MAX_BACKUPS);

  /**
   * Creates the service, which may be called once the directory is open.
   *
   * @param host null on a single node
   * @param backupOf returns the events of a backup of some groups, or of all if it is given none
   */
  public AdminService(
      ReplicaRuntime process,
      @Nullable ManagedHost host,
      Function<Set<Long>, Flux<AdminEvent>> backupOf) {
    this.config = process.config;
    this.writer = process.log;
    this.clocks = process.shared().clocks();
    this.monitor = process.monitor();
    this.remoteLines = process.remoteLines();
    this.replicas = process::managed;
    this.host = host;
    this.backupOf = backupOf;
    this.terminating = process.terminating();
  }

  /** Returns a control handler that serves the admin requests, and passes on all others. */
  public Function<ByteString, Flux<ByteString>> around(
      Function<ByteString, Publisher<ByteString>> others) {
    return bytes ->
        Flux.defer(
            () -> {
              AdminRequest request = parse(bytes);
              return request == null ? others.apply(bytes) : respond(request);
            });
  }

  private static @Nullable AdminRequest parse(ByteString bytes) {
    try {
      AdminRequestEnvelope envelope =
          bytes.size() > MAX_REQUEST_BYTES ? null : PARSER.parseFrom(bytes);
      if (envelope == null) {
        return null;
      }
      MembershipService.checkVersion(envelope.getVersion());
      return envelope.hasRequest() ? envelope.getRequest() : null;
    } catch (InvalidProtocolBufferException e) {
      return null;
    }
  }

  private Flux<ByteString> respond(AdminRequest request) {
    return Flux.defer(() -> dispatch(request))
        .onErrorResume(e -> Mono.just(failure(e)))
        .map(
            response ->
                AdminResponseEnvelope.newBuilder()
                    .setResponse(
                        response.toBuilder().setResponder(id().value()).setHost(host != null))
                    .build()
                    .toByteString());
  }

  private MemberId id() {
    return config.id();
  }

  private WriteAheadLog wal() {
    return writer.directory().log();
  }

  private Publisher<AdminResponse> dispatch(AdminRequest request) {
    return switch (request.getKind()) {
      case STATUS -> status(request);
      // Copying the catalog takes too long for an event loop.
      case LIST ->
          Mono.defer(() -> list(request)).subscribeOn(config.scheduler(Environment.Pool.IO, 0));
      case REPLICA -> replica(request);
      case MOVES -> moves();
      case UNRECOGNIZED -> throw unknown(request);
      default -> start(request);
    };
  }

  private ManagedHost managedHost() {
    if (host == null) {
      throw new IllegalArgumentException(
          id() + " is a single node (expected: a host of many groups)");
    }
    return host;
  }

  /** Returns the group whose members are the nodes or the hosts. */
  private long ownGroup() {
    return host == null ? DataDirectory.DEFAULT_GROUP : DataDirectory.CATALOG_GROUP;
  }

  private long groupOf(AdminRequest request) {
    return request.hasGroup() ? requireStored(request.getGroup()) : ownGroup();
  }

  private long requireStored(long group) {
    Arguments.check(
        host == null ? group == ownGroup() : group >= 0 && wal().identity(group) != null,
        "group",
        group,
        "one that has a replica on " + config);
    return group;
  }

  private GroupReport stored(long group) {
    Identity identity = wal().identity(group);
    return GroupReport.newBuilder()
        .setGroup(group)
        .setClusterId(identity == null ? 0 : identity.cluster().value())
        .setMember((identity == null ? id() : identity.member()).value())
        .build();
  }

  private Mono<GroupReport> report(long group, AdminRequest request) {
    ManagedReplica replica = replicas.apply(group);
    return replica == null
        ? Mono.just(stored(group))
        : replica.describe(stored(group), request.getLocal());
  }

  private Mono<AdminResponse> status(AdminRequest request) {
    return report(groupOf(request), request)
        .map(
            report -> {
              AdminResponse.Builder response = AdminResponse.newBuilder().addGroups(report);
              clocks
                  .wrongClockMillis()
                  .ifPresent(response.getGroupsBuilder(0)::setWrongClockMillis);
              clocks.timeAheadMillis().ifPresent(response.getGroupsBuilder(0)::setTimeAheadMillis);
              if (host != null && !request.hasGroup()) {
                host.describe().accept(response.getGroupsBuilder(0));
                diverged().entrySet().stream()
                    .limit(MAX_DIVERGED_GROUPS)
                    .forEach(
                        one ->
                            response
                                .getGroupsBuilder(0)
                                .putDivergedGroups(
                                    one.getKey(), ComparisonRecords.toRecord(one.getValue())));
                host.catalog().omittedGroups().stream()
                    .limit(MAX_OMITTED_GROUPS)
                    .forEach(response::addOmitted);
                host.catalog()
                    .hosts()
                    .forEach(
                        (id, urls) ->
                            response.addHosts(
                                MemberRecord.newBuilder()
                                    .setId(id.value())
                                    .setUrls(urls.toString())));
              }
              return response.build();
            });
  }

  /** Returns the groups of this host whose comparison needs an operator, in order. */
  private Map<Long, StateComparison> diverged() {
    Map<Long, StateComparison> found = new TreeMap<>();
    for (long group : managedHost().catalog().storedGroups()) {
      ManagedReplica replica = replicas.apply(group);
      if (replica != null) {
        found.put(group, replica.raft().status().comparison());
      }
    }
    found.values().removeIf(comparison -> !comparison.needsOperator());
    return found;
  }

  private Mono<AdminResponse> replica(AdminRequest request) {
    // A force would take the response of another host for proof that the replica is lost.
    if (request.getResponder() != 0) {
      checkResponder(request);
    }
    return report(request.getSubject(), request)
        .flatMap(
            report ->
                report.getClusterId() == 0 ? Mono.just(report) : writer.call(() -> withLog(report)))
        .map(report -> AdminResponse.newBuilder().addGroups(report).build());
  }

  private GroupReport withLog(GroupReport report) {
    GroupLog entries = wal().group(report.getGroup());
    boolean empty = LogStart.isEmpty(entries);
    return report.toBuilder()
        .addAllLivePeers(monitor.notLost().stream().map(MemberId::value).toList())
        .setLastIndex(empty ? 0 : entries.lastIndex())
        .setLastTerm(empty ? 0 : entries.term(entries.lastIndex()))
        .setLastMembers(
            NativeMemberFormat.toRecord(Recovery.lastMembers(entries, NativeMemberFormat.INSTANCE)))
        .build();
  }

  private Mono<AdminResponse> list(AdminRequest request) {
    AtomicLong bytes = new AtomicLong();
    return Flux.fromIterable(managedHost().catalog().placements().entrySet())
        .filter(group -> group.getKey() >= request.getGroup())
        .take(PAGE_GROUPS)
        .flatMapSequential(
            group ->
                report(group.getKey(), request)
                    .map(report -> report.toBuilder().setPlaces(places(group.getValue())).build()),
            MAX_CONCURRENT_VIEWS)
        .takeUntil(report -> bytes.addAndGet(report.getSerializedSize()) >= PAGE_BYTES)
        .collectList()
        .map(reports -> AdminResponse.newBuilder().addAllGroups(reports).build());
  }

  private Flux<AdminEvent> moveEvents() {
    return Flux.defer(() -> Flux.fromIterable(managedHost().catalog().moves()))
        .subscribeOn(config.scheduler(Environment.Pool.IO, 0))
        .map(AdminService::toEvent);
  }

  private Flux<AdminResponse> moves() {
    return moveEvents()
        .buffer(PAGE_MOVES)
        .map(page -> AdminResponse.newBuilder().setMore(true).addAllEvents(page).build())
        .concatWithValues(AdminResponse.getDefaultInstance());
  }

  private static AdminEvent toEvent(Move move) {
    MoveReport.Builder report =
        MoveReport.newBuilder()
            .setFrom(move.from().map(MemberId::value).orElse(0L))
            .setTo(move.to().map(MemberId::value).orElse(0L))
            .setCause(MoveReport.Cause.valueOf(move.cause().name()))
            .setRunning(move.running())
            .setObstacle(move.obstacle().orElse(""));
    return AdminEvent.newBuilder().setGroup(move.group()).setMove(report).build();
  }

  private static Places places(Placement placement) {
    Places.Builder places =
        Places.newBuilder()
            .setClusterId(placement.cluster().value())
            .setReplicas(placement.replicas())
            .setPinned(placement.pinned())
            .setFatalFailure(placement.fatalFailure().orElse(""))
            .setHealth(Places.Health.valueOf(placement.health().name()));
    placement.voters().forEach(id -> places.addVoters(id.value()));
    placement.joining().forEach(id -> places.addJoining(id.value()));
    placement.leaving().forEach(id -> places.addLeaving(id.value()));
    return places.build();
  }

  // The client may have reached another process than the one whose status it has seen.
  private void checkResponder(AdminRequest request) {
    if (request.getResponder() != id().value()) {
      throw new IllegalArgumentException(
          "the request is for %s, but has reached %s"
              .formatted(MemberId.of(request.getResponder()), id()));
    }
  }

  private Flux<AdminResponse> start(AdminRequest request) {
    checkResponder(request);
    AdminRequest.Kind kind = request.getKind();
    if (kind != AdminRequest.Kind.FOUND) {
      checkCluster(request);
    }
    // A remote caller must not make the host read other files.
    Arguments.check(
        request.getFile().isEmpty() || request.getFile().equals(GROUPS_BACKUP),
        "backup",
        request.getFile(),
        GROUPS_BACKUP + ", in the host's directory");
    // Archives take no permit of a backup, or hosts that back up at once would refuse each other.
    boolean backup = kind == AdminRequest.Kind.BACKUP;
    // The cause states the problem of a file without the server's path.
    Flux<AdminEvent> work =
        task(request)
            .onErrorMap(
                e ->
                    !request.getFile().isEmpty() && e.getCause() instanceof IOException cause
                        ? cause
                        : e);
    remoteLines.info(log, "{}: received the admin request {}", id(), kind);
    Semaphore permits = backup ? backups : tasks;
    return Flux.using(() -> acquire(permits, backup), held -> stream(work), Semaphore::release);
  }

  /** Returns the events of a task for a caller in this process. */
  public Flux<AdminEvent> localTask(AdminRequest request) {
    // The group may have been forced or restored since the caller selected it.
    if (request.hasGroup()) {
      checkCluster(request);
    }
    return task(request);
  }

  private Flux<AdminEvent> task(AdminRequest request) {
    return switch (request.getKind()) {
      case MOVES -> moveEvents();
      case BACKUP -> backupOf.apply(new TreeSet<>(request.getSelectedList()));
      case RESET_TIME -> resetTime(request);
      case ACCEPT_STATE -> acceptState(request).thenMany(Flux.empty());
      case FOUND -> running(ownGroup()).found().get().thenMany(Flux.empty());
      case ADD, ADD_LEARNER, PROMOTE, REMOVE, UPDATE_URLS, TRANSFER_LEADERSHIP, SNAPSHOT -> {
        // A host that left the cluster of hosts in this way would take its replicas along.
        Arguments.check(
            host == null || request.hasGroup(),
            "group",
            "none",
            "one, since " + config + " runs many");
        yield change(request, running(groupOf(request))).ofType(AdminEvent.class).flux();
      }
      default -> managedHost().tasks().apply(request);
    };
  }

  /** Resets the time of one group, or of all that run on this host, with an event for each. */
  private Flux<AdminEvent> resetTime(AdminRequest request) {
    if (host == null || request.hasGroup()) {
      return running(groupOf(request)).control().resetTime().thenMany(Flux.empty());
    }
    return Flux.fromIterable(host.catalog().storedGroups())
        .startWith(DataDirectory.CATALOG_GROUP)
        .flatMap(
            group ->
                Mono.defer(() -> running(group).control().resetTime())
                    .thenReturn("")
                    .onErrorResume(e -> Mono.just(describe(e)))
                    .map(
                        problem ->
                            AdminEvent.newBuilder().setGroup(group).setTimeReset(problem).build()),
            MAX_CONCURRENT_OPERATIONS);
  }

  private Mono<Void> acceptState(AdminRequest request) {
    if (host == null || request.hasGroup()) {
      return running(groupOf(request)).control().acceptState();
    }
    Set<Long> groups = diverged().keySet();
    Arguments.check(
        !groups.isEmpty(), "group", "none", "one, since none has diverged on " + config);
    return Flux.fromIterable(groups)
        .flatMapDelayError(
            group -> Mono.defer(() -> running(group).control().acceptState()),
            MAX_CONCURRENT_OPERATIONS,
            1)
        .onErrorMap(e -> Exceptions.unwrapMultipleExcludingTracebacks(e).getFirst())
        .then();
  }

  private static Semaphore acquire(Semaphore permits, boolean backup) {
    if (!permits.tryAcquire()) {
      String problem =
          (backup ? MAX_BACKUPS : MAX_TASKS) + " such admin tasks are running (expected: fewer)";
      throw new RequestException(RequestException.Reason.OVERLOADED, false, problem, null);
    }
    return permits;
  }

  /**
   * Returns a response for each event of a task, and a last one with its result. The task runs one
   * event ahead of the demand. Keepalives let the client distinguish a silent task from a lost
   * member.
   */
  private Flux<AdminResponse> stream(Flux<AdminEvent> work) {
    AdminResponse keepalive = AdminResponse.newBuilder().setMore(true).build();
    return Flux.merge(
            1,
            work.map(event -> keepalive.toBuilder().addEvents(event).build())
                .concatWithValues(AdminResponse.getDefaultInstance())
                .onErrorResume(e -> Mono.just(failure(e))),
            Mono.delay(
                    config.controlTimeout().dividedBy(4),
                    config.scheduler(Environment.Pool.RAFT, 0))
                .thenReturn(keepalive)
                .repeat())
        .transform(TakeUntil.other(terminating.materialize()))
        .concatWith(
            Mono.fromSupplier(() -> failure(new RaftwireException("the member is stopping"))))
        .takeUntil(response -> !response.getMore());
  }

  private AdminResponse failure(Throwable cause) {
    AdminResponse.Builder response =
        AdminResponse.newBuilder()
            .setError(describe(cause))
            .setInvalid(cause instanceof IllegalArgumentException);
    if (cause instanceof RequestException e) {
      response.setReason(e.reason().name()).setIndeterminate(e.isIndeterminate());
    }
    return response.build();
  }

  /** Returns a text for the client, which must not learn the server's paths. */
  private String describe(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof FileSystemException || cause instanceof CorruptedDataException) {
        remoteLines.warn(log, "an admin task failed: {}", failure.toString());
        return "a file is damaged or inaccessible; see the log of the member";
      }
    }
    String text = failure.getMessage();
    if (text == null) {
      remoteLines.warn(log, "an admin task failed", failure);
      return "unexpected " + failure + "; see the log of the member";
    }
    return text.substring(0, Math.min(text.length(), MAX_ERROR_CHARS));
  }

  private void checkCluster(AdminRequest request) {
    long cluster = stored(groupOf(request)).getClusterId();
    if (cluster == 0) {
      throw new RequestException(
          RequestException.Reason.NOT_RUNNING,
          false,
          config
              + " waits for a cluster (expected: another member, or \"init\" for a new deployment)",
          null);
    }
    if (cluster != request.getClusterId()) {
      throw new IllegalArgumentException(
          "cluster id: %s (expected: %s, that of %s)"
              .formatted(ClusterId.of(request.getClusterId()), ClusterId.of(cluster), id()));
    }
  }

  private ManagedReplica running(long group) {
    ManagedReplica replica = replicas.apply(group);
    if (replica == null) {
      throw group == ownGroup() || replicas.apply(ownGroup()) == null
          ? new RequestException(
              RequestException.Reason.NOT_RUNNING,
              false,
              config
                  + " is starting, is stopping, or can only join; try again, or ask an initial member",
              null)
          : new IllegalArgumentException(
              "group: %d (expected: one that runs on %s)".formatted(group, config));
    }
    return replica;
  }

  private static Mono<?> change(AdminRequest request, ManagedReplica replica) {
    Membership members = replica.control();
    MemberId member = MemberId.of(request.getMember());
    return switch (request.getKind()) {
      case ADD -> add(replica, member, PeerUrls.parse(request.getUrls()));
      case ADD_LEARNER -> members.addLearner(member, PeerUrls.parse(request.getUrls()));
      case PROMOTE -> members.promote(member);
      case REMOVE -> members.remove(member);
      case UPDATE_URLS -> members.updateUrls(member, PeerUrls.parse(request.getUrls()));
      case TRANSFER_LEADERSHIP -> members.transferLeadership(member);
      case SNAPSHOT ->
          replica
              .raft()
              .snapshotCovering(Long.MAX_VALUE)
              .doOnNext(taken -> replica.raft().releaseSnapshot(taken.index()))
              .map(taken -> replica.taken(taken, 0));
      default -> throw unknown(request);
    };
  }

  public static IllegalArgumentException unknown(AdminRequest request) {
    return new IllegalArgumentException(
        "an unknown admin request: %d (expected: one that this version of Raftwire knows)"
            .formatted(request.getKindValue()));
  }

  /** Does not wait for the promotion, since the operator may start the member only afterwards. */
  private static Mono<Void> add(ManagedReplica replica, MemberId id, PeerUrls urls) {
    return replica
        .control()
        .add(id, urls)
        .takeUntilOther(
            replica
                .raft()
                .statuses()
                .mapNotNull(status -> status.members().all().get(id))
                .filter(member -> member.promoting() && member.urls().equals(urls))
                .concatWith(Mono.never()));
  }
}
