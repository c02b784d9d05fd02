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
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/** Counts client calls, with the same metrics as Go's gRPC servers. */
final class CallMeters {

  /** Prometheus's default buckets. */
  private static final Duration[] BUCKETS =
      LongStream.of(5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10_000)
          .mapToObj(Duration::ofMillis)
          .toArray(Duration[]::new);

  private final boolean timed;
  private final MeterRegistry registry;
  private final Counter receivedBytes;
  private final Counter sentBytes;

  CallMeters(MeterRegistry registry, boolean timed) {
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
    Counts counts = new Counts(method);
    return method.with((call, requests) -> counts.reply(method, call, requests));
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

    <I extends Message, O extends Message> Flux<O> reply(
        Method<I, O> method, Call call, Flux<I> requests) {
      AtomicBoolean over = new AtomicBoolean();
      long start = System.nanoTime();
      started.increment();
      return method
          .handler()
          .handle(call, requests.doOnNext(request -> count(request, received, receivedBytes)))
          .doOnNext(
              reply -> {
                count(reply, sent, sentBytes);
                if (!method.streams()) {
                  end(
                      over, start,
                      "OK"); // The caller of a unary method does not wait for onComplete.
                }
              })
          .doOnComplete(() -> end(over, start, "OK"))
          .doOnError(error -> end(over, start, status(error).goName()))
          .doOnCancel(() -> end(over, start, Status.CANCELED.goName()));
    }

    private void count(Message message, Counter messages, Counter bytes) {
      messages.increment();
      bytes.increment(message.getSerializedSize());
    }

    private void end(AtomicBoolean over, long start, String code) {
      if (over.compareAndSet(false, true)) {
        handled(code).increment();
        if (handling != null) {
          handling.record(System.nanoTime() - start, TimeUnit.NANOSECONDS);
        }
      }
    }
  }
}
