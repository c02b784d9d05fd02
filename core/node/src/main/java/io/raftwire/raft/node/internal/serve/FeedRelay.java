// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.serve;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftwire.PeerUrl;
import io.raftwire.TransportFactory;
import io.raftwire.group.FeedEvent;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.group.PageMemory;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.internal.apply.FeedPages;
import io.raftwire.raft.node.internal.concurrent.Permits;
import io.raftwire.raft.node.internal.control.MembershipService;
import io.raftwire.raft.node.internal.lifecycle.DefaultRaftNode;
import io.raftwire.raft.node.internal.peers.HostTransport;
import io.raftwire.raft.node.internal.proto.ControlRequest;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.proto.MemberReport;
import io.raftwire.raft.node.internal.proto.PageRequest;
import io.raftwire.raft.node.internal.runtime.HostMonitor;
import io.raftwire.raft.node.spi.Environment;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * Gets the pages that a single node lacks from another member, and serves such requests. Each page
 * is a control request of its own, so the other member keeps nothing for a subscriber that stalls.
 * Thread-safe.
 */
public final class FeedRelay {

  // More would delay the other control requests, which share the connections.
  private static final int MAX_REQUESTS = 2;

  private final DefaultRaftNode<?, ?, ?> replica;
  private final HostTransport transport;
  private final HostMonitor monitor;
  private final Permits requests = new Permits(MAX_REQUESTS);

  public FeedRelay(DefaultRaftNode<?, ?, ?> replica, HostTransport transport, HostMonitor monitor) {
    this.replica = replica;
    this.transport = transport;
    this.monitor = monitor;
  }

  // ---- requesting

  /** Returns the peer URLs of the other live members; none while this one does not serve. */
  public List<PeerUrl> urls() {
    return ReplicaService.isServing(replica.status())
        ? others().filter(this::isLive).flatMap(other -> other.urls().urls().stream()).toList()
        : List.of();
  }

  public boolean hasDownMember() {
    return !others().allMatch(this::isLive);
  }

  private Stream<Member> others() {
    return replica.status().members().all().values().stream()
        .filter(member -> !member.id().equals(replica.id()));
  }

  private boolean isLive(Member member) {
    MemberReport report = monitor.report(member.id());
    return report != null && !report.getStalled() && !report.getHung();
  }

  /** Serves a ping from the members' reports, and a feed until this member has its position. */
  public Flux<GroupResponse> forward(PeerUrl url, GroupRequest request) {
    if (!(request instanceof GroupRequest.Feed feed)) {
      return Flux.just(
          urls().contains(url)
              ? GroupResponse.ok(null)
              : GroupResponse.failure(Status.NO_LEADER, false, "is silent"));
    }
    Duration pause = replica.node.settings().heartbeatInterval();
    return Flux.defer(
        () -> {
          AtomicLong next = new AtomicLong(feed.position());
          Flux<GroupResponse> later =
              Mono.deferContextual(
                      context -> PageMemory.of(context).whenReserved(FeedEvent.PAGE_BYTES))
                  .flatMap(_ -> fetch(url, next.get(), false))
                  // That member lags, and the router would ask it again at once.
                  .delayUntil(page -> isEmpty(page) ? Mono.delay(pause, timers()) : Mono.empty())
                  .doOnNext(page -> next.set(page.position() + 1))
                  .repeat(() -> replica.lifecycle.applier.pages().lacks(next.get()))
                  .takeUntil(FeedRelay::isEmpty);
          return fetch(url, feed.position(), true).concatWith(later).takeUntil(one -> !one.isOk());
        });
  }

  private static boolean isEmpty(GroupResponse page) {
    return Objects.requireNonNull(page.body()).isEmpty();
  }

  private Mono<GroupResponse> fetch(PeerUrl url, long position, boolean first) {
    ControlRequest request =
        ControlRequest.newBuilder()
            .setClusterId(replica.lifecycle.cluster())
            .setPage(PageRequest.newBuilder().setPosition(position).setFirst(first))
            .build();
    Mono<List<ByteString>> elements =
        Flux.defer(() -> transport.request(url, request.toByteString()))
            // The timeout is for each element, so a large page may take longer.
            .timeout(replica.node.settings().controlTimeout(), timers())
            .collectList();
    // The subscriber's timeout runs until the first page, so that one passes the others.
    return inTurn(first, elements).flatMap(all -> Mono.fromCallable(() -> read(all, position)));
  }

  private <T> Mono<T> inTurn(boolean urgent, Mono<T> request) {
    return Mono.defer(
        () -> {
          Sinks.Empty<Void> granted = Sinks.empty();
          return Mono.using(
              () -> requests.request(granted, urgent, granted::tryEmitEmpty),
              permit ->
                  permit.isGranted() ? request : granted.asMono().publishOn(worker()).then(request),
              Permits.Permit::release);
        });
  }

  private Scheduler timers() {
    return replica.node.settings().environment().scheduler(Environment.Pool.TIMER, 1);
  }

  private Scheduler worker() {
    return replica.node.scheduler(Environment.Pool.IO);
  }

  private static GroupResponse read(List<ByteString> elements, long position)
      throws InvalidProtocolBufferException {
    ControlResponse head = ControlResponse.parseFrom(elements.getFirst());
    return switch (head.getStatus()) {
      case DONE -> {
        ByteString events = ByteString.copyFrom(elements.subList(1, elements.size()));
        yield ReplicaService.page(new FeedPages.Page(events, head.getPagePosition()));
      }
      // An earlier release rejects the request too.
      case REJECTED -> ReplicaService.failure(FeedPages.gone(position));
      default -> GroupResponse.failure(Status.NO_LEADER, false, head.getMessage());
    };
  }

  // ---- responding

  /** Returns the response to a control request for a page of this cluster, and otherwise null. */
  public @Nullable Flux<ByteString> respond(ByteString bytes) {
    ControlRequest request;
    try {
      request = MembershipService.parse(bytes);
    } catch (InvalidProtocolBufferException e) {
      return null;
    }
    if (!request.hasPage() || request.getClusterId() != replica.lifecycle.cluster()) {
      return null;
    } else if (!ReplicaService.isServing(replica.status())) {
      return head(ControlResponse.Status.WAIT, replica.node + " is not ready", 0);
    }
    replica.node.probe("PAGE_RELAYED", !request.getPage().getFirst());
    return replica
        .pages(Math.max(1, request.getPage().getPosition()), false)
        .take(request.getPage().getFirst() ? 1 : 2)
        .last()
        .flatMapMany(
            page ->
                head(ControlResponse.Status.DONE, "", page.position())
                    .concatWith(parts(page.events())))
        .onErrorResume(CompactedException.class, _ -> head(ControlResponse.Status.REJECTED, "", 0))
        .onErrorResume(e -> head(ControlResponse.Status.WAIT, String.valueOf(e.getMessage()), 0));
  }

  private static Flux<ByteString> head(
      ControlResponse.Status status, String message, long position) {
    return Flux.just(
        ControlResponse.newBuilder()
            .setStatus(status)
            .setMessage(message)
            .setPagePosition(position)
            .build()
            .toByteString());
  }

  private static Flux<ByteString> parts(ByteString events) {
    int max = TransportFactory.MAX_CONTROL_BYTES;
    return Flux.range(0, Math.ceilDiv(events.size(), max))
        .map(part -> events.substring(part * max, Math.min(events.size(), (part + 1) * max)));
  }
}
