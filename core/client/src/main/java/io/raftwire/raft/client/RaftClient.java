// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client;

import io.raftwire.CheckReturnValue;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.group.GroupConnector;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.group.GroupService;
import io.raftwire.internal.TransportThreads;
import io.raftwire.raft.client.internal.BurstSender;
import io.raftwire.raft.client.internal.ClientSession;
import io.raftwire.raft.client.internal.DefaultRaftGroup;
import io.raftwire.raft.client.internal.OrderedCommands;
import io.raftwire.raft.client.internal.RequestRouter;
import io.raftwire.raft.client.internal.RoundTrips;
import io.raftwire.raft.client.internal.SharedFeeds;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.Context;

/**
 * Reaches the groups of a cluster from a process that is not a member, through the members' client
 * ports:
 *
 * <pre>{@code
 * RaftClient<Command, Result, Query, Integer> client =
 *     RaftClient.builder(codecs)
 *         .urls("https://a:2379")
 *         .connector(RaftHttpConnector.builder().tls(PeerTls.fromSecret(file)).build())
 *         .build();
 * client.group(7).propose(new Add("a"));
 * }</pre>
 *
 * <p>The client learns the other URLs and each group's leader from the responses, and refreshes the
 * URLs twice per request timeout. So it survives the replacement of all hosts, one at a time. It
 * sends a request only to a URL that has responded. If a configured URL is https, it ignores the
 * learned ones that are not. It prefers a group's leader, and otherwise the URLs in a random order
 * of its own; see {@link Builder#readFromNearest} for an alternative. One client serves any number
 * of groups and threads.
 *
 * <p>A request fails with {@code OVERLOADED}, and is not sent, if the link is so busy that it would
 * wait for a third of the request timeout. So does a command while the pending ones take a quarter
 * of the heap. The link also counts as busy if the client or the host pauses for that long during
 * an upload of more than 256 KiB. {@link RaftGroup#proposeAll} slows its producer instead.
 *
 * <p>Subscribers run on an event loop, and must not block. Slow ones continue on a worker after 2
 * ms. A timeout or a close is always signalled on a worker, so a subscriber that blocks there
 * delays no other request.
 *
 * <p>A client stays with the first cluster that it has reached. A restored or forced cluster has a
 * new id and may have an older state, so it needs a new client.
 *
 * @param <C> the command type
 * @param <R> the type of a command's result
 * @param <Q> the query type
 * @param <V> the type of a query's result
 */
public final class RaftClient<C, R extends @Nullable Object, Q, V extends @Nullable Object>
    implements AutoCloseable {

  // A subscriber may block the event loop that the connector needs to close.
  private static final Duration CONNECTOR_CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private static final GroupRequest PING = new GroupRequest.Ping(GroupRequest.Head.of(0));

  private final Codecs<C, R, Q, V> codecs;
  private final List<PeerUrl> seeds;
  private final Predicate<PeerUrl> learnable;
  private final GroupConnector connector;
  private final Scheduler timers;
  private final Scheduler results;
  private final @Nullable Publisher<?> streamsUntil;
  private final RequestRouter router;
  private final ClientSession session;
  private final SharedFeeds feeds = new SharedFeeds(this::exchangeAlone);
  private final Disposable refresh;
  private final Mono<Void> closing;

  private RaftClient(Builder<C, R, Q, V> builder, PeerUrls urls, GroupConnector connector) {
    this.codecs = builder.codecs;
    this.seeds = urls.urls();
    this.connector = connector;
    this.timers = builder.scheduler;
    this.results = builder.results;
    this.streamsUntil = builder.streamsUntil;
    // Behind a load balancer that terminates TLS, the hosts advertise URLs without it.
    boolean secure = seeds.stream().anyMatch(PeerUrl::secure);
    boolean discovery = builder.discovery;
    this.learnable = url -> discovery && (url.secure() || !secure);
    // A SecureRandom may read a file, which would block an event loop.
    Random jitter = new Random(builder.random.nextLong());
    Hosts hosts = new Hosts(jitter, builder.requestTimeout, builder.readFromNearest);
    router = new RequestRouter(hosts, timers, jitter, builder.requestTimeout);
    long maxBytes = Runtime.getRuntime().maxMemory() / 4;
    GroupService sender =
        connector.sendsBursts() ? new BurstSender(router, timers, builder.requestTimeout) : router;
    session =
        new ClientSession(
            builder.random.nextLong(), sender, timers, builder.requestTimeout, maxBytes);
    refresh =
        router
            .exchange(PING)
            .then(Mono.defer(hosts::measure))
            .then(Mono.delay(builder.requestTimeout.dividedBy(2), timers))
            .repeat()
            .subscribe();
    closing =
        Mono.fromRunnable(refresh::dispose)
            .then(Mono.fromRunnable(router::refuse))
            // The caller may hold a lock that a subscriber or a producer needs.
            .publishOn(timers)
            .then(Mono.fromRunnable(router::close))
            .then(Mono.fromRunnable(session::stop))
            .then(session.close().take(builder.requestTimeout, timers))
            // With the cache, the timeout does not cancel the connector's close.
            .then(Mono.defer(connector::close).cache().take(CONNECTOR_CLOSE_TIMEOUT, timers))
            .onErrorComplete()
            .cache()
            // From the timer, each subscriber gets a worker, and so cannot block the next one.
            .publishOn(timers)
            .publishOn(results);
  }

  /** Returns a builder for groups with the given codecs. */
  public static <C, R extends @Nullable Object, Q, V extends @Nullable Object>
      Builder<C, R, Q, V> builder(Codecs<C, R, Q, V> codecs) {
    return new Builder<>(Objects.requireNonNull(codecs, "codecs"));
  }

  /** Returns the handle of a group, without a request. A single node's cluster is the group 0. */
  public RaftGroup<C, R, Q, V> group(long id) {
    return group(id, codecs);
  }

  /** Returns the handle of a group that has another type than the builder's. */
  public <D, T extends @Nullable Object, P, W extends @Nullable Object> RaftGroup<D, T, P, W> group(
      long id, Codecs<D, T, P, W> other) {
    return new DefaultRaftGroup<>(id, other, this::exchange, new Streams(), results, results);
  }

  private Flux<GroupResponse> exchange(GroupRequest request) {
    return request instanceof GroupRequest.Feed feed ? feeds.pages(feed) : exchangeAlone(request);
  }

  // The client refuses within subscribe if it is closed or full. A subscriber that retries
  // would then spin on its thread, which may be the event loop that has to drain the queue.
  private Flux<GroupResponse> exchangeAlone(GroupRequest request) {
    Flux<GroupResponse> responses = session.exchange(request);
    if (request.kind().isStream()) {
      return responses.switchOnFirst(
          (first, all) -> isRefusal(first.get()) ? all.publishOn(timers) : all);
    }
    return Mono.fromDirect(responses)
        .flatMap(one -> isRefusal(one) ? Mono.just(one).publishOn(timers) : Mono.just(one))
        .flux();
  }

  private final class Streams implements DefaultRaftGroup.Streams {
    @Override
    public Flux<GroupResponse> exchangeAll(Flux<GroupRequest.Command> requests, Scheduler results) {
      return session
          .exchangeAll(requests, results)
          .concatMap(
              one ->
                  isRefusal(one)
                      ? Mono.just(one).publishOn(timers).publishOn(results)
                      : OrderedCommands.inTurn(one, results),
              0)
          // This gives a turn to the thread that subscribes or requests.
          .subscribeOn(results);
    }

    @Override
    public <T> Flux<T> leaveThread(Flux<T> signals) {
      return signals.publishOn(timers);
    }

    @Override
    public <T> Flux<T> guard(Flux<T> endless) {
      String message = "the application is stopping; subscribe again, on any member";
      Mono<Void> failure =
          Mono.error(
              () ->
                  new RequestException(RequestException.Reason.NOT_RUNNING, false, message, null));
      return streamsUntil == null
          ? endless
          : endless.takeUntilOther(Mono.from(streamsUntil).then(failure));
    }
  }

  private static boolean isRefusal(@Nullable GroupResponse response) {
    Status status = response == null ? Status.OK : response.status();
    return status == Status.OVERLOADED
        || status == Status.NOT_RUNNING
        || status == Status.FORBIDDEN;
  }

  /** Like {@link #closeGracefully}, without waiting. */
  @Override
  public void close() {
    closeGracefully().subscribe();
  }

  /**
   * Fails the pending and the later requests, releases the client's session in each group, and then
   * closes the connector. If the process exits before that, the sessions expire after ten minutes.
   * Idempotent.
   *
   * @return completes within the request timeout and 5 s, whatever the subscribers do; never fails.
   *     A connector that takes longer continues to close.
   */
  @CheckReturnValue
  public Mono<Void> closeGracefully() {
    return closing;
  }

  /** The cluster as the router sees it. */
  private final class Hosts implements RequestRouter.Destinations {

    private final Random random;
    private final Context maxWait;
    private volatile GroupResponse.Cluster cluster = new GroupResponse.Cluster(0, Map.of());
    // The URLs in the order of preference, for each leader that may be dialled, and under 0.
    private volatile Map<Long, List<PeerUrl>> routes;
    // Null unless the client reads from the nearest member.
    private final @Nullable RoundTrips roundTrips;
    private volatile List<PeerUrl> nearest;

    Hosts(Random random, Duration timeout, boolean readFromNearest) {
      this.random = random;
      // The rest of the timeout is for the socket's buffer, the transfer and the group.
      this.maxWait = Context.of(GroupConnector.MAX_WAIT, timeout.dividedBy(3));
      this.routes = Map.of(0L, shuffled(seeds.stream()));
      this.nearest = all();
      this.roundTrips =
          readFromNearest
              ? new RoundTrips(seeds, url -> send(url, PING), timers, timeout.dividedBy(4))
              : null;
    }

    private List<PeerUrl> all() {
      return Objects.requireNonNull(routes.get(0L));
    }

    Mono<Void> measure() {
      return roundTrips == null
          ? Mono.empty()
          : roundTrips.measure(all()).doOnSuccess(done -> rank());
    }

    private synchronized void rank() {
      if (roundTrips != null) {
        nearest = roundTrips.nearestFirst(all());
      }
    }

    @Override
    public boolean moves(GroupRequest stream, PeerUrl from) {
      return roundTrips != null;
    }

    // Clients with the same configuration would otherwise all send their watches to one host.
    private List<PeerUrl> shuffled(Stream<PeerUrl> urls) {
      List<PeerUrl> all = new ArrayList<>(urls.distinct().toList());
      Collections.shuffle(all, random);
      return all;
    }

    @Override
    public List<PeerUrl> urls(GroupRequest request, long leader) {
      GroupRequest.Kind kind = request.kind();
      if (roundTrips != null && (kind == GroupRequest.Kind.QUERY || kind.isStream())) {
        return nearest;
      }
      List<PeerUrl> urls = routes.get(leader);
      return urls != null ? urls : all();
    }

    @Override
    public Flux<GroupResponse> send(PeerUrl url, GroupRequest request) {
      // Any address, also a configured one, may have been given to another cluster.
      Flux<GroupResponse> responses =
          connector.exchange(url, request.asAttempt(cluster.id())).contextWrite(maxWait);
      return request.kind() == GroupRequest.Kind.PING || request.kind() == GroupRequest.Kind.LOCATE
          ? responses.doOnNext(this::learn)
          : responses;
    }

    private synchronized void learn(GroupResponse response) {
      GroupResponse.Cluster described = response.cluster();
      if (described == null || !isNews(cluster, described)) {
        return;
      }
      cluster = described;
      List<PeerUrl> all =
          shuffled(
              Stream.concat(seeds.stream(), described.urls().values().stream().filter(learnable)));
      Map<Long, List<PeerUrl>> next = new HashMap<>(Map.of(0L, all));
      described
          .urls()
          .forEach(
              (id, url) -> {
                if (all.contains(url)) {
                  next.put(
                      id.value(), Stream.concat(Stream.of(url), all.stream()).distinct().toList());
                }
              });
      routes = next;
      rank();
    }

    // A host that is losing its links names fewer hosts, and may be the next one to fail.
    private static boolean isNews(GroupResponse.Cluster known, GroupResponse.Cluster described) {
      return known.id() == 0
          || (described.id() == known.id()
              && !known.urls().entrySet().containsAll(described.urls().entrySet()));
    }
  }

  /**
   * Configures a client. It needs {@link #urls} and a {@link #connector}. Not thread-safe.
   *
   * @param <C> the command type
   * @param <R> the type of a command's result
   * @param <Q> the query type
   * @param <V> the type of a query's result
   */
  public static final class Builder<C, R extends @Nullable Object, Q, V extends @Nullable Object> {
    private final Codecs<C, R, Q, V> codecs;
    private @Nullable PeerUrls urls;
    private @Nullable GroupConnector connector;
    private boolean discovery = true;
    private boolean readFromNearest;
    private Duration requestTimeout = Duration.ofSeconds(10);
    private Scheduler scheduler = TransportThreads.CLIENT_TIMER;
    private Scheduler results = TransportThreads.CLIENT_RESULTS;
    private RandomGenerator random = new SecureRandom();
    private @Nullable Publisher<?> streamsUntil;

    private Builder(Codecs<C, R, Q, V> codecs) {
      this.codecs = codecs;
    }

    /**
     * Sets the client URLs of one or more members, comma-separated. Their order has no meaning.
     *
     * @throws IllegalArgumentException if a URL is malformed
     */
    public Builder<C, R, Q, V> urls(String urls) {
      try {
        this.urls = PeerUrls.parse(Objects.requireNonNull(urls, "urls"));
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException("urls: " + e.getMessage(), e);
      }
      return this;
    }

    /**
     * Sets whether the client also uses the URLs that the members advertise; by default it does.
     * Turn it off behind a load balancer or NAT, to keep the client to its {@link #urls}. With
     * discovery, the client sends its token to each advertised https URL whose certificate it
     * trusts.
     */
    public Builder<C, R, Q, V> discovery(boolean enabled) {
      this.discovery = enabled;
      return this;
    }

    /**
     * Sets whether queries, watches and feeds go to the nearest member that serves them; by default
     * they go to the leader, once a response has named it. Commands always prefer the leader. A
     * query keeps its consistency, so only a {@code STALE} one or one with a max age saves the
     * round trip to a far leader.
     *
     * <p>The client then connects to all members, and measures its round trips twice per request
     * timeout. Those within 5 ms or a quarter of the shortest count as equal, and among them it
     * prefers its {@link #urls}. If the nearest member fails, the client uses the next one. It
     * returns within about a request timeout after that member serves again.
     *
     * <p>A host without a replica of the group forwards the request to the leader. So if a region
     * has several hosts, name those with the replicas in {@link #urls}. Under load, a linearizable
     * query takes up to two round trips between the near member and the leader, whereas it takes
     * one if it is sent to the leader.
     */
    public Builder<C, R, Q, V> readFromNearest(boolean enabled) {
      this.readFromNearest = enabled;
      return this;
    }

    /** Sets the connector, such as {@code RaftHttpConnector.create()}. The client closes it. */
    public Builder<C, R, Q, V> connector(GroupConnector connector) {
      this.connector = Objects.requireNonNull(connector, "connector");
      return this;
    }

    /**
     * Sets the timeout of a command or a query, including all attempts: 10 ms to 1 day. Default 10
     * s. If it exceeds that of the members, their more precise errors arrive first. A command may
     * take twice as long if the client has to locate its group first.
     */
    public Builder<C, R, Q, V> requestTimeout(Duration timeout) {
      if (Objects.requireNonNull(timeout, "timeout").compareTo(Duration.ofMillis(10)) < 0
          || timeout.compareTo(Duration.ofDays(1)) > 0) {
        throw new IllegalArgumentException(
            "requestTimeout: " + timeout + " (expected: 10 ms to 1 day)");
      }
      this.requestTimeout = timeout;
      return this;
    }

    /**
     * Fails the watches and feeds when the application stops, while commands and queries go on.
     * They never complete, so a web server's graceful shutdown would wait for them.
     *
     * @param stop each watch and feed subscribes to it. When it emits or completes, that stream
     *     fails on the signal's thread, with a {@link RequestException} whose reason is {@code
     *     NOT_RUNNING}.
     */
    public Builder<C, R, Q, V> streamsUntil(Publisher<?> stop) {
      this.streamsUntil = Objects.requireNonNull(stop, "stop");
      return this;
    }

    /**
     * Replaces the timers, the clock and the source of the session's id, of jitter and of the order
     * of the URLs, for a simulation. The client then moves no slow subscriber to a worker.
     */
    public Builder<C, R, Q, V> environment(Scheduler scheduler, RandomGenerator random) {
      this.scheduler = Objects.requireNonNull(scheduler, "scheduler");
      this.random = Objects.requireNonNull(random, "random");
      // A simulation could not be repeated if the real clock moved signals to other threads.
      this.results = Schedulers.fromExecutor(Runnable::run);
      return this;
    }

    /** Builds a client, which starts to connect. The members need not be running. */
    public RaftClient<C, R, Q, V> build() {
      if (urls == null || connector == null) {
        throw new IllegalArgumentException(
            urls == null
                ? "urls: not set (expected: the client URL of a member, such as http://a:2379)"
                : "connector: not set (expected: one such as RaftHttpConnector.create())");
      }
      return new RaftClient<>(this, urls, connector);
    }
  }
}
