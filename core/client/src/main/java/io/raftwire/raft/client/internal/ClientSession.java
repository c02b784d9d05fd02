// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client.internal;

import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Head;
import io.raftwire.group.GroupRequest.Session;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.group.GroupService;
import io.raftwire.internal.SharedOutcome;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/**
 * Numbers the commands of a client or a host, so that each group applies them at most once (Raft
 * thesis, section 6.3). Other requests, and commands that have a number, pass through. Thread-safe.
 *
 * <p>A group forgets a session after {@link Session#TIMEOUT}, or earlier for lack of memory. It
 * then refuses a command that was issued before the last use of such a session, since it may have
 * applied that already. So a command names a recent index, which the first command of a group has
 * to request.
 *
 * <p>A stale query names the highest index that the session has seen, so it never goes back.
 */
public final class ClientSession implements GroupService {

  // With an older index, a broken connection would more often leave the outcome unknown.
  private static final long MAX_INDEX_AGE_NANOS = Session.MIN_TIMEOUT.toNanos() / 2;

  private static final int MAX_RENEWALS = 3;
  private static final int MAX_CONCURRENT_CLOSES = 256;

  /** Bounds the bytes of the pending commands. Thread-safe. */
  public interface Budget {

    /** Adds a command of a group, and returns false instead if there is no capacity for it. */
    boolean tryAdd(long group, long bytes);

    /** Removes a command that was added. */
    void release(long group, long bytes);
  }

  /** One limit for all groups, which a single command may exceed. */
  private record TotalBudget(long maxBytes, AtomicLong held) implements Budget {
    @Override
    public boolean tryAdd(long group, long bytes) {
      return fits(held.getAndUpdate(now -> fits(now, bytes) ? now + bytes : now), bytes);
    }

    private boolean fits(long before, long bytes) {
      return before == 0 || before + bytes <= maxBytes;
    }

    @Override
    public void release(long group, long bytes) {
      held.addAndGet(-bytes);
    }
  }

  private final long id;
  private final GroupService router;
  private final Scheduler clock;
  private final Duration timeout;
  private final Budget budget;
  private final SharedOutcome<Void> stopped = new SharedOutcome<>();
  private final Map<Long, Sequences> groups = new ConcurrentHashMap<>();
  // For each group, the highest index of a state that the handles have seen.
  private final Map<Long, AtomicLong> seen = new ConcurrentHashMap<>();
  // The pending request for each group's index, which all its commands share.
  private final Map<Long, SharedOutcome<GroupResponse>> locating = new ConcurrentHashMap<>();

  /** Creates a session whose pending commands have a max size, unless there is only one. */
  public ClientSession(
      long id, GroupService router, Scheduler clock, Duration timeout, long maxPendingBytes) {
    this(id, router, clock, timeout, new TotalBudget(maxPendingBytes, new AtomicLong()));
  }

  /** Creates a session with a random id, given the router's timeout. */
  public ClientSession(
      long id, GroupService router, Scheduler clock, Duration timeout, Budget budget) {
    this.budget = budget;
    this.timeout = timeout;
    this.id = id;
    this.router = router;
    this.clock = clock;
  }

  /** {@inheritDoc} All subscriptions to one result are the same command. */
  @Override
  public Flux<GroupResponse> exchange(GroupRequest request) {
    if (request instanceof GroupRequest.Command command && command.session() == null) {
      return new Command(command).flux();
    }
    Flux<GroupResponse> responses =
        request instanceof GroupRequest.Query query && query.consistency().isStale()
            ? Flux.defer(() -> router.exchange(query.withMinIndex(seen(request.group()))))
            : router.exchange(request);
    return responses.doOnNext(response -> see(request.group(), response));
  }

  private long seen(long group) {
    AtomicLong index = seen.get(group);
    return index == null ? 0 : index.get();
  }

  private void see(long group, GroupResponse response) {
    if (showsState(response.status()) && response.index() > seen(group)) {
      seen.computeIfAbsent(group, none -> new AtomicLong())
          .accumulateAndGet(response.index(), Math::max);
    }
  }

  /** Sends the commands of one group so that they are applied in order, and signals the results. */
  public Flux<GroupResponse> exchangeAll(Flux<GroupRequest.Command> requests, Scheduler results) {
    return Flux.deferContextual(
        context ->
            new OrderedCommands(
                    request -> new Command(request).asAttempts(context),
                    stopped.mono(),
                    clock,
                    results,
                    timeout)
                .exchange(requests));
  }

  /** Fails the streams of commands that wait, once the router refuses all requests. */
  public void stop() {
    stopped.close(Mono.empty());
  }

  /**
   * Like {@link #exchange}, but each subscription is a new command, and a cancellation ends its
   * attempts. Callers that disconnect could otherwise fill the memory with their commands. The
   * client port bounds those that are pending.
   */
  public Flux<GroupResponse> exchangeOnce(GroupRequest request) {
    return request instanceof GroupRequest.Command command && command.session() == null
        ? Flux.defer(() -> new Command(command).locateAndSend())
        : router.exchange(request);
  }

  /** Asks each group once to release the session. If that fails, the session expires. */
  public Mono<Void> close() {
    return Flux.defer(() -> Flux.fromIterable(new TreeMap<>(groups).keySet()))
        .map(group -> new GroupRequest.Close(Head.of(group), new Session(id, 1, 1, 0)))
        .flatMap(close -> router.exchange(close.asAttempt(0)), MAX_CONCURRENT_CLOSES)
        .then();
  }

  /** Returns a recent index of a group, or why there is none within the timeout. */
  private Mono<GroupResponse> locate(long group, ContextView context) {
    long deadline = clock.now(TimeUnit.NANOSECONDS) + timeout.toNanos();
    SharedOutcome<GroupResponse> joined = locating.get(group);
    if (joined == null) {
      return sharedLocate(group, context);
    }
    // The request that another command has started may time out long before this command does.
    return joined
        .mono()
        .flatMap(
            first -> {
              long left = deadline - clock.now(TimeUnit.NANOSECONDS);
              return left > 0
                      && (first.status() == Status.NO_LEADER || first.status() == Status.TIMEOUT)
                  ? sharedLocate(group, context)
                      .timeout(Duration.ofNanos(left), Mono.just(first), clock)
                  : Mono.just(first);
            });
  }

  private Mono<GroupResponse> sharedLocate(long group, ContextView context) {
    SharedOutcome<GroupResponse> outcome = new SharedOutcome<>();
    SharedOutcome<GroupResponse> running = locating.putIfAbsent(group, outcome);
    if (running != null) {
      return running.mono();
    }
    router
        .exchange(new GroupRequest.Locate(Head.of(group)))
        .single()
        .doOnNext(
            located -> {
              if (located.isOk()) {
                groups.computeIfAbsent(group, none -> new Sequences()).learn(located);
              }
              locating.remove(group);
            })
        .subscribe(
            located -> outcome.close(Mono.just(located)),
            cause -> outcome.close(Mono.error(cause)),
            null,
            Context.of(context));
    return outcome.mono();
  }

  /** The sequence numbers of one group. */
  private final class Sequences {
    // The commands whose outcome may still be needed, and whether an attempt is running.
    // They are added in the order of their numbers.
    private final Map<Long, Boolean> open = new LinkedHashMap<>();
    private long last;
    private long index;
    private long indexAt;

    synchronized void learn(GroupResponse response) {
      if (response.index() > 0) {
        index = response.index();
        indexAt = clock.now(TimeUnit.NANOSECONDS);
      }
    }

    synchronized boolean hasRecentIndex() {
      return index > 0 && clock.now(TimeUnit.NANOSECONDS) - indexAt < MAX_INDEX_AGE_NANOS;
    }

    /** Returns the number of a new command, or null if an earlier one is too far behind. */
    synchronized @Nullable Session next() {
      long floor = last + 1;
      for (var commands = open.entrySet().iterator(); commands.hasNext(); commands.remove()) {
        Map.Entry<Long, Boolean> oldest = commands.next();
        // A caller that never retries must not make the group store all later outcomes.
        if (oldest.getValue() || last - oldest.getKey() <= Session.WINDOW / 2) {
          floor = oldest.getKey();
          break;
        }
      }
      if (last + 1 - floor >= Session.WINDOW) {
        return null;
      }
      open.put(++last, true);
      return new Session(id, last, floor, index);
    }

    synchronized void setRunning(Session command, boolean running) {
      open.replace(command.sequence(), running);
    }

    synchronized void close(Session command) {
      open.remove(command.sequence());
    }
  }

  /** One command. A subscription joins its running attempt, or else starts one. */
  private final class Command extends Mono<GroupResponse> {
    private final GroupRequest.Command request;

    // Guarded by this. It stays once it has the final outcome.
    private @Nullable SharedOutcome<GroupResponse> attempt;

    // It is null unless an attempt is running, or an earlier one may have taken effect.
    private volatile @Nullable Session number;
    private volatile long sequence;
    private volatile long after;

    Command(GroupRequest.Command request) {
      this.request = request;
    }

    @Override
    public void subscribe(CoreSubscriber<? super GroupResponse> actual) {
      SharedOutcome<GroupResponse> outcome;
      boolean first;
      synchronized (this) {
        first = attempt == null;
        outcome = attempt == null ? new SharedOutcome<>() : attempt;
        attempt = outcome;
      }
      try {
        outcome.mono().subscribe(actual);
      } finally {
        // Later subscribers wait for this attempt, so neither an error nor a cancellation stops it.
        if (first) {
          Mono.defer(this::start)
              .subscribe(
                  response -> outcome.close(Mono.just(finish(response))),
                  cause -> outcome.close(Mono.error(cause)),
                  null,
                  actual.currentContext());
        }
      }
    }

    OrderedCommands.Attempts asAttempts(ContextView context) {
      return new OrderedCommands.Attempts() {
        @Override
        public Mono<GroupResponse> send(long predecessor) {
          after = predecessor;
          return contextWrite(context);
        }

        @Override
        public long sequence() {
          return sequence;
        }
      };
    }

    private synchronized GroupResponse finish(GroupResponse response) {
      see(request.group(), response);
      attempt = isFinal(response.status()) ? attempt : null;
      return response;
    }

    // While no host responds, a caller without back-pressure would otherwise fill the heap.
    private Mono<GroupResponse> start() {
      int bytes = request.body().size();
      if (budget.tryAdd(request.group(), bytes)) {
        return Mono.using(
            request::group, group -> locateAndSend(), group -> budget.release(group, bytes));
      }
      String problem = "the pending commands take their share of the memory; retry later";
      return Mono.just(GroupResponse.failure(Status.OVERLOADED, number != null, problem));
    }

    private Mono<GroupResponse> locateAndSend() {
      Sequences known = groups.get(request.group());
      if (known != null && (number != null || known.hasRecentIndex())) {
        return send(known, 0);
      }
      return Mono.deferContextual(context -> locate(request.group(), context))
          .flatMap(
              located ->
                  located.isOk()
                      ? send(Objects.requireNonNull(groups.get(request.group())), 0)
                      : Mono.just(located));
    }

    private Mono<GroupResponse> send(Sequences sequences, int renewals) {
      Session earlier = number;
      Session session = earlier != null ? earlier : sequences.next();
      if (session == null) {
        String problem = "too many commands have followed one that is still pending; retry later";
        return Mono.just(GroupResponse.failure(Status.OVERLOADED, false, problem));
      }
      if (earlier != null) {
        sequences.setRunning(session, true);
      }
      sequence = session.sequence();
      return Mono.fromDirect(router.exchange(request.withSession(session.withAfter(after))))
          .doOnCancel(() -> sequences.close(session))
          .flatMap(
              response -> {
                sequences.learn(response);
                // The group has stored that refusal under the number, so it covers all attempts.
                boolean indeterminate =
                    response.status() != Status.OUT_OF_ORDER
                        && (earlier != null || response.indeterminate());
                GroupResponse outcome = explain(response, indeterminate);
                if (indeterminate && !isFinal(outcome.status())) {
                  number = session;
                  sequences.setRunning(session, false);
                  return Mono.just(outcome);
                }
                number = null;
                sequences.close(session);
                return outcome.status() == Status.SESSION_EXPIRED && renewals < MAX_RENEWALS
                    ? send(sequences, renewals + 1)
                    : Mono.just(outcome);
              });
    }
  }

  /** Returns whether the group has decided on a command, whatever became of its other attempts. */
  static boolean isOutcome(Status status) {
    return status == Status.OK
        || status == Status.COMMAND_REJECTED
        || status == Status.REQUEST_ID_REUSED;
  }

  /** Returns whether a response depends on the state, if only by the message of a failure. */
  public static boolean showsState(Status status) {
    return isOutcome(status) || status == Status.QUERY_FAILED;
  }

  private static boolean isFinal(Status status) {
    return isOutcome(status) || status == Status.RESULT_UNAVAILABLE;
  }

  /** Returns an attempt's response as it holds for all attempts. */
  private static GroupResponse explain(GroupResponse response, boolean indeterminate) {
    if (!indeterminate || isFinal(response.status())) {
      return response;
    }
    return response.status() == Status.SESSION_EXPIRED
        ? GroupResponse.failure(
            Status.RESULT_UNAVAILABLE,
            true,
            "the group has forgotten this client's session; the command is not applied again")
        : GroupResponse.failure(response.status(), true, response.message());
  }
}
