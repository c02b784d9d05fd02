// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.admin.internal;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftwireException;
import io.raftwire.TransportFactory;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.ClusterStatus;
import io.raftwire.raft.node.internal.membership.ClusterViews;
import io.raftwire.raft.node.internal.proto.AdminEvent;
import io.raftwire.raft.node.internal.proto.AdminRequest;
import io.raftwire.raft.node.internal.proto.AdminRequestEnvelope;
import io.raftwire.raft.node.internal.proto.AdminResponse;
import io.raftwire.raft.node.internal.proto.AdminResponseEnvelope;
import io.raftwire.raft.node.internal.proto.GroupReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * The client's side of {@code admin.proto}. Thread-safe.
 *
 * @param transport sends a control request
 * @param timeout for each response; a task may take any number of them
 */
public record AdminCalls(
    BiFunction<PeerUrl, ByteString, Flux<ByteString>> transport,
    Duration timeout,
    Scheduler timers) {

  /** Sends a request that starts no task. */
  public Mono<AdminResponse> ask(PeerUrl url, AdminRequest request) {
    return send(url, request).single().flatMap(response -> check(response).thenReturn(response));
  }

  /** Asks at one URL after the other. If all fail, the error has theirs as suppressed ones. */
  public Mono<Map.Entry<PeerUrl, AdminResponse>> askAny(List<PeerUrl> urls, AdminRequest request) {
    return Mono.defer(
        () -> {
          List<Throwable> errors = new ArrayList<>();
          return Flux.fromIterable(urls)
              .concatMap(
                  url ->
                      ask(url, request)
                          .map(response -> Map.entry(url, response))
                          .doOnError(errors::add)
                          .onErrorComplete())
              .next()
              .switchIfEmpty(Mono.error(() -> combine(errors)));
        });
  }

  private static RaftwireException combine(List<Throwable> errors) {
    RaftwireException all =
        new RaftwireException(
            errors.stream().map(Throwable::getMessage).collect(Collectors.joining("; ")));
    errors.forEach(all::addSuppressed);
    return all;
  }

  /**
   * Returns the reports of all groups in a host's catalog, in order, and fetches them page by page.
   */
  public Flux<GroupReport> list(PeerUrl url) {
    AdminRequest first = AdminRequest.newBuilder().setKind(AdminRequest.Kind.LIST).build();
    return ask(url, first)
        .expand(
            page -> {
              long last =
                  page.getGroupsCount() == 0
                      ? Long.MAX_VALUE
                      : page.getGroups(page.getGroupsCount() - 1).getGroup();
              return last == Long.MAX_VALUE
                  ? Mono.empty()
                  : ask(url, first.toBuilder().setGroup(last + 1).build());
            })
        .concatMapIterable(AdminResponse::getGroupsList, 1);
  }

  /** Runs a task and emits its events on demand. Cancelling the subscription cancels the task. */
  public Flux<AdminEvent> run(PeerUrl url, AdminRequest request) {
    return send(url, request)
        .concatWith(Mono.error(() -> new RaftwireException(url + " has not finished the task")))
        .takeUntil(response -> !response.getMore())
        .onErrorMap(
            e ->
                new RequestException(
                    RequestException.Reason.TIMEOUT,
                    request.getKind() != AdminRequest.Kind.BACKUP,
                    String.valueOf(e.getMessage()),
                    e))
        .concatMap(
            response ->
                Flux.fromIterable(response.getEventsList())
                    .concatWith(check(response).then(Mono.empty())),
            0)
        .onErrorStop()
        .contextWrite(context -> context.put(TransportFactory.LONG_RUNNING, true));
  }

  /** Runs a task at the first of a member's URLs that responds. */
  public Flux<AdminEvent> runAtAny(List<PeerUrl> urls, AdminRequest request) {
    return askAny(urls, AdminRequest.newBuilder().setLocal(true).build())
        .flatMapMany(found -> run(found.getKey(), request));
  }

  /** Converts the view in a report. */
  public static ClusterStatus toStatus(GroupReport report) {
    return ClusterViews.toStatus(report.getView());
  }

  /** Returns the URLs that a responder has named, without those that would give up its TLS. */
  public static List<PeerUrl> followable(PeerUrl responder, PeerUrls named) {
    return named.urls().stream().filter(url -> url.secure() || !responder.secure()).toList();
  }

  /** Returns the responses, and requests them from the transport one at a time. */
  private Flux<AdminResponse> send(PeerUrl url, AdminRequest request) {
    ByteString bytes = AdminRequestEnvelope.newBuilder().setRequest(request).build().toByteString();
    Mono<Long> deadline = Mono.delay(timeout, timers);
    return Flux.defer(
            () -> {
              // The time runs only while there is demand, so that a slow disk here is no timeout.
              AtomicReference<Sinks.Empty<Void>> demand = new AtomicReference<>(Sinks.empty());
              return transport
                  .apply(url, bytes)
                  // An error travels as a value, since Reactor logs one that arrives after the
                  // timeout.
                  .materialize()
                  .doOnNext(signal -> demand.set(Sinks.empty()))
                  .timeout(
                      deadline,
                      signal -> Objects.requireNonNull(demand.get()).asMono().then(deadline),
                      Mono.error(
                          () ->
                              new RaftwireException(
                                  "%s does not respond within %d ms"
                                      .formatted(url, timeout.toMillis()))))
                  .doOnRequest(count -> Objects.requireNonNull(demand.get()).tryEmitEmpty());
            })
        .<ByteString>dematerialize()
        .concatMap(element -> Mono.fromCallable(() -> parse(url, element)).hide(), 0)
        .onErrorStop();
  }

  private static AdminResponse parse(PeerUrl url, ByteString element)
      throws InvalidProtocolBufferException {
    AdminResponseEnvelope envelope = AdminResponseEnvelope.parseFrom(element);
    if (!envelope.hasResponse()) {
      throw new RaftwireException(url + " does not serve admin requests");
    }
    return envelope.getResponse();
  }

  private static Mono<Void> check(AdminResponse response) {
    if (!response.hasError()) {
      return Mono.empty();
    }
    for (RequestException.Reason reason : RequestException.Reason.values()) {
      if (reason.name().equals(response.getReason())) {
        return Mono.error(
            new RequestException(reason, response.getIndeterminate(), response.getError(), null));
      }
    }
    String error = response.getError();
    return Mono.error(
        response.getInvalid() ? new IllegalArgumentException(error) : new RaftwireException(error));
  }
}
