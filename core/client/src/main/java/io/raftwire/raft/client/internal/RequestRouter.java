// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client.internal;

import io.raftwire.PeerUrl;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.group.GroupService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Operators;
import reactor.core.scheduler.Scheduler;
import reactor.util.context.Context;

/**
 * Sends a request to one process after another, until one serves it or the timeout has passed. A
 * client uses it for the hosts, and a host for the replicas of a group. Thread-safe.
 *
 * <p>A process that is slow keeps its request, because a second copy would add to an overload. An
 * attempt is given up only if its connection fails, or if a ping shows that the process is cut off
 * from its cluster. A request has no timer: one periodic sweep expires and resumes all of them.
 */
public final class RequestRouter implements GroupService {

  private static final int SWEEPS_PER_PING = 16;
  private static final GroupResponse NO_RESPONSE =
      GroupResponse.failure(Status.NOT_RUNNING, true, "has sent no response");

  /** The processes that may serve a group. */
  public interface Destinations {

    /** Returns at least one URL, the best one first, given the last known leader's id or 0. */
    List<PeerUrl> urls(GroupRequest request, long leader);

    /** Sends one attempt, like {@link io.raftwire.group.GroupConnector#exchange}. */
    Flux<GroupResponse> send(PeerUrl url, GroupRequest request);

    /**
     * Returns whether only live processes are listed. If not, a URL must respond to a ping first.
     */
    default boolean areLive() {
      return false;
    }

    /** Returns whether {@link #urls} leaves out a replica of a group because it is down. */
    default boolean omitsReplica(long group) {
      return false;
    }

    /** Returns whether a watch or a feed that runs at a URL moves to a better one that is up. */
    default boolean moves(GroupRequest stream, PeerUrl from) {
      return false;
    }
  }

  private final Destinations destinations;
  private final Scheduler timers;
  private final RandomGenerator random;
  private final Duration timeout;
  private final long pingNanos;
  private final Map<PeerUrl, Destination> endpoints = new ConcurrentHashMap<>();
  private final Map<Long, Long> leaders = new ConcurrentHashMap<>();
  private volatile boolean closed;

  // Guarded by this. The order is fixed, so that a simulation can be repeated.
  private final Set<Call> calls = new LinkedHashSet<>();
  private boolean sweeping;

  /**
   * Creates a router.
   *
   * @param random the thread-safe source of the backoff's jitter
   * @param timeout that of a request with all its attempts
   */
  public RequestRouter(
      Destinations destinations, Scheduler timers, RandomGenerator random, Duration timeout) {
    this.destinations = destinations;
    this.timers = timers;
    this.random = random;
    this.timeout = timeout;
    this.pingNanos = Math.min(1_000_000_000, timeout.toNanos() / 7);
  }

  @Override
  public Flux<GroupResponse> exchange(GroupRequest request) {
    return request.kind().responses(sink -> new Call(request, sink, true).start());
  }

  /** Like {@link #exchange}, but the response to the first attempt is final. */
  Flux<GroupResponse> attemptOnce(GroupRequest.Command command) {
    return command.kind().responses(sink -> new Call(command, sink, false).start());
  }

  /** Continues a command after {@link #attemptOnce}, until a deadline in nanoseconds. */
  Flux<GroupResponse> resume(GroupRequest.Command command, long deadline, boolean indeterminate) {
    return command
        .kind()
        .responses(sink -> new Call(command, sink, true).resume(deadline, indeterminate));
  }

  /** Returns whether another process may serve a request that has failed like this. */
  static boolean triesAnother(Status status) {
    return status == Status.NO_LEADER
        || status == Status.NOT_RUNNING
        || status == Status.HOST_OVERLOADED;
  }

  /** Fails the later requests, and leaves the pending ones to {@link #close} or the next sweep. */
  public void refuse() {
    closed = true;
  }

  /** Fails the pending and the later requests. Sessions may still close. */
  public void close() {
    refuse();
    // A node that terminates discards its timers, and with them the next sweep.
    long now = now();
    pending().forEach(call -> call.sweep(now));
  }

  private long now() {
    return timers.now(TimeUnit.NANOSECONDS);
  }

  private Destination endpoint(PeerUrl url) {
    Destination known = endpoints.get(url);
    return known != null ? known : endpoints.computeIfAbsent(url, this::newEndpoint);
  }

  private Destination newEndpoint(PeerUrl url) {
    return new Destination(
        url,
        destinations.areLive(),
        ping -> destinations.send(url, ping),
        timers,
        random,
        pingNanos,
        () -> pending().forEach(Call::proceed));
  }

  private synchronized void add(Call call) {
    calls.add(call);
    if (!sweeping) {
      scheduleSweep();
    }
  }

  private synchronized void remove(Call call) {
    calls.remove(call);
  }

  private synchronized List<Call> pending() {
    return new ArrayList<>(calls);
  }

  private synchronized void scheduleSweep() {
    sweeping = !calls.isEmpty();
    if (sweeping) {
      timers.schedule(this::sweep, pingNanos / SWEEPS_PER_PING, TimeUnit.NANOSECONDS);
    }
  }

  private void sweep() {
    try {
      long now = now();
      pending().forEach(call -> call.sweep(now));
    } finally {
      scheduleSweep();
    }
  }

  /**
   * One request. It has one attempt at a time, and none while it pauses, while no process is up, or
   * while its subscriber has no demand. It calls neither a process nor its sink under its lock.
   */
  private final class Call {
    private final GroupRequest request;
    // Null unless the request is a feed.
    private final @Nullable FeedRoute feed;
    private final FluxSink<GroupResponse> sink;
    private final boolean retries;
    private final long createdAt = now();

    // Guarded by this.
    private @Nullable Attempt attempt;
    private List<Destination> tried = List.of();
    private long deadline = createdAt + timeout.toNanos();
    private long resumeAt = createdAt;
    private long demand;
    private int failures;
    private boolean indeterminate;
    private boolean hostOverloaded;
    private String problem = "";
    // Whether the present attempt is a stream that has emitted a value, and so has no deadline.
    private boolean watching;
    private boolean done;

    Call(GroupRequest request, FluxSink<GroupResponse> sink, boolean retries) {
      this.request = request;
      this.feed = request instanceof GroupRequest.Feed first ? new FeedRoute(first) : null;
      this.sink = sink;
      this.retries = retries;
    }

    void resume(long firstDeadline, boolean mayBeApplied) {
      synchronized (this) {
        deadline = firstDeadline;
        indeterminate = mayBeApplied;
      }
      start();
    }

    void start() {
      add(this);
      sink.onDispose(this::dispose);
      if (request.kind().isStream()) {
        sink.onRequest(this::demand);
      } else {
        demand(1);
      }
    }

    private void demand(long count) {
      Attempt running;
      synchronized (this) {
        boolean idle = demand == 0;
        demand = Operators.addCap(demand, count);
        if (!idle) {
          return;
        }
        running = attempt;
        // The time without demand does not count, since a watch is not attempted then.
        if (request.kind().isStream()) {
          deadline = now() + timeout.toNanos();
        }
      }
      if (running != null) {
        running.request(1);
      } else {
        proceed();
      }
    }

    private void dispose() {
      Attempt running;
      synchronized (this) {
        done = true;
        running = attempt;
        attempt = null;
      }
      remove(this);
      if (running != null) {
        running.dispose();
      }
    }

    private GroupRequest current() {
      return feed == null ? request : feed.request();
    }

    private boolean isClosed() {
      return closed && !(request instanceof GroupRequest.Close);
    }

    void sweep(long now) {
      Attempt running;
      boolean late;
      boolean hasDemand;
      synchronized (this) {
        running = attempt;
        hasDemand = demand > 0;
        late = !watching && demand > 0 && now - deadline >= 0;
      }
      if (isClosed() || late) {
        fail();
      } else if (running == null) {
        proceed();
      } else if (running.to.isCutOffAfter(running.startedAt + pingNanos)) {
        abandon(running, "is cut off or stopping");
      } else if (hasDemand && hasBetterDestination(running, now)) {
        // Without demand no attempt would follow, so no replica would keep its log for a feed.
        abandon(running, "is not the nearest process");
      } else if (now - running.startedAt >= pingNanos) {
        running.to.ping(pingNanos);
      }
    }

    // The better process may refuse the group, so a stream tries it only once per timeout.
    private boolean hasBetterDestination(Attempt running, long now) {
      if (!request.kind().isStream()
          || now - running.startedAt < timeout.toNanos()
          || !destinations.moves(current(), running.to.url)) {
        return false;
      }
      Destination best = choose(List.of());
      return best != null && !best.equals(running.to);
    }

    private void abandon(Attempt running, String why) {
      synchronized (this) {
        // The next attempt's first value could overtake the one that is being emitted.
        if (running.emitting) {
          return;
        }
        running.abandoned = true;
      }
      running.dispose();
      conclude(running, GroupResponse.failure(Status.NO_LEADER, true, why));
    }

    /** Starts an attempt if there is none, and one is due. */
    void proceed() {
      List<Destination> excluded;
      synchronized (this) {
        if (done || attempt != null || demand == 0 || now() - resumeAt < 0) {
          return;
        }
        excluded = tried;
      }
      Destination to = isClosed() ? null : choose(excluded);
      if (to == null && !excluded.isEmpty() && !request.head().retried() && !isClosed()) {
        excluded = List.of();
        to = choose(excluded);
      }
      if (to != null) {
        send(new Attempt(this, to, excluded));
      } else if (isClosed() || request.head().retried() || isDenied(false) || allLack()) {
        fail();
      }
    }

    private List<PeerUrl> urls() {
      return destinations.urls(current(), leaders.getOrDefault(request.group(), 0L));
    }

    /** Returns the best process that is up. One that is cut off can still serve stale queries. */
    private @Nullable Destination choose(List<Destination> excluded) {
      Destination cutOff = null;
      boolean anyUp = false;
      for (PeerUrl url : urls()) {
        Destination endpoint = endpoint(url);
        if (feed != null && feed.isLacking(endpoint)) {
          continue;
        }
        if (!endpoint.is(Status.OK)) {
          endpoint.ping(0);
        }
        boolean up = endpoint.is(Status.OK);
        anyUp |= up;
        if (up && !excluded.contains(endpoint)) {
          return endpoint;
        } else if (cutOff == null
            && endpoint.is(Status.NO_LEADER)
            && !excluded.contains(endpoint)) {
          cutOff = endpoint;
        }
      }
      return anyUp ? null : cutOff;
    }

    private boolean allLack() {
      return feed != null
          && feed.isLacking()
          && !destinations.omitsReplica(request.group())
          && urls().stream().map(RequestRouter.this::endpoint).allMatch(feed::isLacking);
    }

    /**
     * Returns whether most processes deny the client, and the others are down. An earlier state
     * does not count, since the credentials may have been renewed, or a process may have started.
     *
     * @param late whether no time is left to confirm that a process is still down
     */
    private boolean isDenied(boolean late) {
      List<Destination> all = urls().stream().map(RequestRouter.this::endpoint).toList();
      long denying =
          all.stream().filter(one -> one.isConfirmed(Status.FORBIDDEN, createdAt)).count();
      long down =
          all.stream()
              .filter(
                  one ->
                      late
                          ? one.is(Status.NOT_RUNNING)
                          : one.isConfirmed(Status.NOT_RUNNING, createdAt))
              .count();
      return denying > down && denying + down == all.size();
    }

    private void send(Attempt next) {
      synchronized (this) {
        // A ping that has completed in the meantime may have started an attempt.
        if (done || attempt != null) {
          return;
        }
        attempt = next;
      }
      Flux.defer(() -> destinations.send(next.to.url, current())).subscribe(next);
    }

    void receive(Attempt from, GroupResponse response) {
      Long leader = response.leader();
      if (leader != 0 && !leader.equals(leaders.get(request.group()))) {
        leaders.put(request.group(), leader);
      }
      if (!response.isOk() || !request.kind().isStream()) {
        conclude(from, response);
        return;
      }
      boolean more;
      synchronized (this) {
        if (done || attempt != from || from.abandoned) {
          return;
        }
        from.emitting = true;
        watching = true;
        if (feed != null) {
          feed.passed(response);
        }
        more = demand == Long.MAX_VALUE || --demand > 0;
      }
      sink.next(response);
      from.emitting = false;
      if (more) {
        from.request(1);
      }
    }

    /** Terminates an attempt, and either passes its outcome on or prepares the next attempt. */
    void conclude(Attempt from, GroupResponse response) {
      Status status = response.status();
      GroupResponse outcome = null;
      synchronized (this) {
        // A timeout keeps the attempt until its own response is emitted. No second one may follow.
        if (done || attempt != from) {
          return;
        }
        attempt = null;
        indeterminate |= response.indeterminate() && request instanceof GroupRequest.Command;
        if (feed != null && feed.failed(from.to, response)) {
          restartIfWatching();
        } else if ((retries && triesAnother(status))
            || (status == Status.FORBIDDEN && request instanceof GroupRequest.Ping)
            // A replica terminates a stream with a timeout once it lags.
            || (watching && status == Status.TIMEOUT)) {
          prepareNext(from, response);
        } else {
          done = true;
          outcome =
              ClientSession.isOutcome(status)
                  ? response
                  : new GroupResponse(
                      status,
                      indeterminate,
                      response.body(),
                      response.index(),
                      response.leader(),
                      null);
        }
      }
      if (outcome != null) {
        complete(outcome);
        return;
      }
      // The cause may be the process, its connection or the group. Only a ping shows which.
      from.to.ping(0);
      proceed();
    }

    private void restartIfWatching() {
      if (watching) {
        watching = false;
        tried = List.of();
        deadline = now() + timeout.toNanos();
        failures = 0;
        problem = "";
      }
    }

    private void prepareNext(Attempt from, GroupResponse failure) {
      List<Destination> excluded = new ArrayList<>(watching ? List.of() : from.excluded);
      excluded.add(from.to);
      restartIfWatching();
      tried = excluded;
      // A replica's condition explains more than a process that has none.
      if (failure.status() != Status.NOT_RUNNING || problem.isEmpty()) {
        problem = from.to.url + ": " + failure.message();
        hostOverloaded = failure.status() == Status.HOST_OVERLOADED;
      }
      // The first other process is tried at once. Further failures mean that no leader is elected.
      boolean pauses = ++failures >= 2 && !request.head().retried();
      resumeAt = now() + (pauses ? pingNanos >> Math.max(2, 8 - failures) : 0);
    }

    /** Fails the request after its deadline, or because no further attempt can follow. */
    private void fail() {
      Destination skipped = skipped();
      GroupResponse state = skipped == null ? null : skipped.state();
      String why =
          skipped == null
              ? ""
              : skipped.url + (state == null ? " has not responded" : ": " + state.message());
      Status status = Status.NO_LEADER;
      if (isDenied(true)) {
        status = Status.FORBIDDEN;
      } else if (state != null && state.status() == Status.HOST_OVERLOADED) {
        status = Status.HOST_OVERLOADED;
      }
      boolean allLack = allLack();
      GroupResponse failure;
      synchronized (this) {
        if (done) {
          return;
        }
        done = true;
        GroupResponse lack = feed == null ? null : feed.failure(allLack || now() - deadline >= 0);
        failure =
            lack == null || isClosed() || status == Status.FORBIDDEN
                ? failure(hostOverloaded ? Status.HOST_OVERLOADED : status, why)
                : lack;
      }
      complete(failure);
    }

    /** Returns a process that is not up, and preferably one that has named the cause itself. */
    private @Nullable Destination skipped() {
      List<Destination> down =
          urls().stream()
              .map(RequestRouter.this::endpoint)
              .filter(one -> !one.is(Status.OK))
              .toList();
      return down.stream()
          .filter(one -> one.state() != null && !one.is(Status.NOT_RUNNING))
          .findFirst()
          .orElse(down.isEmpty() ? null : down.get(0));
    }

    private GroupResponse failure(Status status, String skipped) {
      indeterminate |= attempt != null && request instanceof GroupRequest.Command;
      String within = " within " + timeout.toMillis() + " ms";
      if (isClosed()) {
        return GroupResponse.failure(
            Status.NOT_RUNNING, indeterminate, "the client or the host has stopped");
      } else if (attempt != null) {
        String earlier = problem.isEmpty() ? "" : "; an earlier attempt has failed at " + problem;
        return GroupResponse.failure(
            Status.TIMEOUT, indeterminate, "no response has arrived" + within + earlier);
      }
      String causes =
          problem.isEmpty() || skipped.isEmpty() || problem.equals(skipped)
              ? (problem.isEmpty() ? skipped : problem)
              : problem + "; " + skipped;
      boolean late = now() - deadline >= 0;
      return GroupResponse.failure(
          status, indeterminate, late ? "no replica has served" + within + ": " + causes : causes);
    }

    private void complete(GroupResponse outcome) {
      try {
        sink.next(outcome);
        sink.complete();
      } finally {
        dispose();
      }
    }
  }

  /** The subscription to one process. It requests one response at a time. */
  private final class Attempt extends BaseSubscriber<GroupResponse> {
    final Call call;
    final Destination to;
    // The processes that were tried before, in this round.
    final List<Destination> excluded;
    final long startedAt = now();
    volatile boolean emitting;
    volatile boolean abandoned;

    Attempt(Call call, Destination to, List<Destination> excluded) {
      this.call = call;
      this.to = to;
      this.excluded = excluded;
    }

    @Override
    public Context currentContext() {
      return Context.of(call.sink.contextView());
    }

    @Override
    protected void hookOnSubscribe(Subscription subscription) {
      request(1);
    }

    @Override
    protected void hookOnNext(GroupResponse response) {
      call.receive(this, response);
    }

    @Override
    protected void hookOnError(Throwable cause) {
      call.conclude(this, to.fail(cause));
    }

    @Override
    protected void hookOnComplete() {
      call.conclude(this, NO_RESPONSE);
    }
  }
}
