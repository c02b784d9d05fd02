// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.metrics;

import com.google.protobuf.Message;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.raftwire.examples.etcd.protocol.EtcdError.Status;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.rpc.GrpcException;
import io.raftwire.examples.etcd.rpc.Method;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Signal;

/** Counts client calls, with the same metrics as Go's gRPC servers. */
final class CallMeters {

  /** Prometheus's default buckets. */
  private static final Duration[] BUCKETS =
      LongStream.of(5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10_000)
          .mapToObj(Duration::ofMillis)
          .toArray(Duration[]::new);

  private final boolean timed;
  private final boolean eager;
  private final MeterRegistry registry;
  private final Counter receivedBytes;
  private final Counter sentBytes;
  private final List<Counting> methods = new CopyOnWriteArrayList<>();

  /**
   * Creates the meters.
   *
   * @param eager whether to register a method's counters before its first call or {@link
   *     #registerAll}
   */
  CallMeters(MeterRegistry registry, boolean timed, boolean eager) {
    this.eager = eager;
    this.timed = timed;
    this.registry = registry;
    this.receivedBytes = bytes("received", "from");
    this.sentBytes = bytes("sent", "to");
  }

  private Counter bytes(String verb, String preposition) {
    return Counter.builder("etcd.network.client.grpc." + verb + ".bytes")
        .description("The total number of bytes %s %s grpc clients.".formatted(verb, preposition))
        .register(registry);
  }

  /** Wraps a method so that its calls are counted. */
  <I extends Message, O extends Message> Method<I, O> over(Method<I, O> method) {
    Counting counting = new Counting(method);
    methods.add(counting);
    if (eager) {
      counting.counts();
    }
    return method.with(counting);
  }

  /** Registers the counters of the methods that have not been called, so that they read zero. */
  void registerAll() {
    methods.forEach(Counting::counts);
  }

  private static Status status(Throwable error) {
    if (error instanceof EtcdException known) {
      return known.error().status();
    }
    return error instanceof GrpcException known ? known.status() : Status.INTERNAL;
  }

  /** The counters of one method. */
  private final class Counts {

    private final Tags tags;
    private final Counter started;
    private final Counter received;
    private final Counter sent;
    private final @Nullable Timer handling;
    private final Map<String, Counter> handled = new ConcurrentHashMap<>();

    Counts(Method<?, ?> method) {
      String[] parts = method.name().split("/", 2);
      String type =
          method.streamsRequests() ? "bidi_stream" : method.streams() ? "server_stream" : "unary";
      this.tags = Tags.of("grpc_type", type, "grpc_service", parts[0], "grpc_method", parts[1]);
      this.started = counter("started", "Total number of RPCs started on the server.");
      this.received =
          counter("msg.received", "Total number of RPC stream messages received on the server.");
      this.sent = counter("msg.sent", "Total number of gRPC stream messages sent by the server.");
      this.handling = timed ? handlingTimer() : null;
      handled("OK");
    }

    private Timer handlingTimer() {
      return Timer.builder("grpc.server.handling")
          .description("Histogram of response latency of RPCs handled by the server.")
          .tags(tags)
          .serviceLevelObjectives(BUCKETS)
          .register(registry);
    }

    private Counter counter(String name, String help, String... more) {
      return Counter.builder("grpc.server." + name)
          .description(help)
          .tags(tags.and(more))
          .register(registry);
    }

    private Counter handled(String code) {
      return handled.computeIfAbsent(
          code,
          one ->
              counter(
                  "handled",
                  "Total number of RPCs completed on the server, regardless of success or failure.",
                  "grpc_code",
                  one));
    }
  }

  /** Counts the calls of one method. Registering all counters up front would delay the start. */
  private final class Counting implements Method.Interceptor {

    private final Method<?, ?> method;
    private volatile @Nullable Counts counts;

    Counting(Method<?, ?> method) {
      this.method = method;
    }

    /** A race is harmless: the registry returns the same counters. */
    Counts counts() {
      Counts known = counts;
      if (known == null) {
        known = new Counts(method);
        counts = known;
      }
      return known;
    }

    @Override
    public <I extends Message, O extends Message> Mono<O> unary(
        Call call, I request, Method.UnaryHandler<I, O> next) {
      CountedCall counted = new CountedCall(counts());
      counted.received(request);
      return Mono.defer(() -> next.respond(call, request))
          .doOnEach(
              signal -> {
                counted.signalled(signal);
                counted.end("OK"); // The caller of a unary method does not wait for onComplete.
              })
          .doOnCancel(counted::cancelled);
    }

    @Override
    public <I extends Message, O extends Message> Flux<O> stream(
        Call call, Flux<I> requests, Method.Handler<I, O> next) {
      CountedCall counted = new CountedCall(counts());
      return next.handle(call, requests.doOnNext(counted::received))
          .doOnEach(counted::signalled)
          .doOnCancel(counted::cancelled);
    }
  }

  /** One call, whose end is counted once. */
  private final class CountedCall {

    private final Counts counts;
    private final long start = System.nanoTime();
    private final AtomicBoolean ended = new AtomicBoolean();

    CountedCall(Counts counts) {
      this.counts = counts;
      counts.started.increment();
    }

    void received(Message request) {
      counts.received.increment();
      receivedBytes.increment(request.getSerializedSize());
    }

    void signalled(Signal<? extends Message> signal) {
      Message response = signal.get();
      Throwable error = signal.getThrowable();
      if (response != null) {
        counts.sent.increment();
        sentBytes.increment(response.getSerializedSize());
      } else {
        end(error == null ? "OK" : status(error).goName());
      }
    }

    void cancelled() {
      end(Status.CANCELED.goName());
    }

    void end(String code) {
      if (ended.compareAndSet(false, true)) {
        counts.handled(code).increment();
        if (counts.handling != null) {
          counts.handling.record(System.nanoTime() - start, TimeUnit.NANOSECONDS);
        }
      }
    }
  }
}
