// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.grpc;

import com.google.protobuf.Message;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.raftwire.examples.etcd.EtcdError;
import io.raftwire.examples.etcd.EtcdError.Status;
import io.raftwire.examples.etcd.EtcdException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * Serves methods to callers in this process, without a port (etcd's api/v3client). They get the
 * same checks and the same errors as the clients of an {@link ApiServer}. For a deadline they use
 * Reactor's {@code timeout}, not the header. Any thread.
 */
public final class InProcessServer {

  private final Scheduler subscribers;
  private final OpenCalls open = new OpenCalls();

  /** Completes at the end of a pause; null while there is none. */
  private final AtomicReference<Sinks.@Nullable Empty<Void>> pause = new AtomicReference<>();

  private volatile @Nullable Routes routes;
  private volatile boolean closed;

  /**
   * A server that is not started.
   *
   * @param subscribers where callers get their answers, so that they hold up no thread of the
   *     server
   */
  public InProcessServer(Scheduler subscribers) {
    this.subscribers = subscribers;
  }

  /** Serves these methods from now on. Until then, calls are refused as unavailable. */
  public void start(Routes routes) {
    this.routes = routes;
  }

  /** The way in. It needs no closing. */
  public GrpcChannel channel() {
    return new Channel(new DefaultHttpHeaders());
  }

  /** Has the server hang: no request gets in, and no answer out. */
  public void pause() {
    pause.compareAndSet(null, Sinks.empty());
  }

  /** Ends {@link #pause}. */
  public void resume() {
    Sinks.Empty<Void> ended = pause.getAndSet(null);
    if (ended != null) {
      ended.tryEmitEmpty();
    }
  }

  /** Ends all calls, also later ones, with etcd's "server stopped". */
  public void close() {
    closed = true;
    open.stop();
  }

  private Flux<? extends Message> answer(String path, Call call, Flux<? extends Message> requests) {
    if (closed) {
      throw new EtcdException(EtcdError.STOPPED);
    }
    Routes served = routes;
    if (served == null) {
      throw new GrpcException(Status.UNAVAILABLE, "the member has not been started");
    }
    Method<?, ?> method = served.byName(path);
    if (method == null) {
      throw new GrpcException(Status.UNIMPLEMENTED, "unknown method " + path);
    }
    return unlessPaused(answer(method, served.maxMessageBytes(), call, unlessPaused(requests)));
  }

  /** Requests are parsed as if they came over the network: the log must be able to read them. */
  private static <I extends Message, O extends Message> Flux<O> answer(
      Method<I, O> method, int maxBytes, Call call, Flux<? extends Message> requests) {
    Flux<I> parsed =
        requests.map(
            request -> {
              if (request.getSerializedSize() > maxBytes) {
                throw MessageReader.tooLarge(request.getSerializedSize(), maxBytes);
              }
              return MessageReader.parse(method.request(), request.toByteString());
            });
    return method.handler().answer(call, parsed);
  }

  /** Holds back errors, too: a server that hangs reports no timeout. */
  private <T> Flux<T> unlessPaused(Flux<T> messages) {
    return messages.materialize().delayUntil(signal -> resumed()).dematerialize();
  }

  private Mono<Void> resumed() {
    Sinks.Empty<Void> current = pause.get();
    return current == null ? Mono.empty() : current.asMono();
  }

  /** Other errors, such as those of the caller's own requests, are more useful as they are. */
  private static boolean isRefusal(Throwable error) {
    return error instanceof EtcdException || error instanceof GrpcException;
  }

  private static RefusedException refusal(Throwable error) {
    Failure failure = Failure.of(error);
    return new RefusedException(failure.status().number(), failure.text());
  }

  /** A caller may have classes of its own for etcd's messages. */
  @SuppressWarnings("unchecked") // The class is checked.
  private static <O extends Message> O as(O type, Message answer) {
    return type.getClass().isInstance(answer)
        ? (O) answer
        : MessageReader.parse(type, answer.toByteString());
  }

  private final class Channel implements GrpcChannel {

    private final HttpHeaders headers;

    Channel(HttpHeaders headers) {
      this.headers = headers;
    }

    @Override
    public GrpcChannel with(String header, String value) {
      return new Channel(headers.copy().set(header, value));
    }

    @Override
    public <O extends Message> Flux<O> call(
        String method, O answer, Flux<? extends Message> requests) {
      String path = "/" + method;
      Call call = new Call(path, headers, () -> null);
      Flux<? extends Message> answers = Flux.defer(() -> answer(path, call, requests));
      return Interruption.on(open.onStop(), answers)
          .publishOn(subscribers, 1)
          .map(message -> as(answer, message))
          .onErrorMap(InProcessServer::isRefusal, InProcessServer::refusal);
    }
  }
}
