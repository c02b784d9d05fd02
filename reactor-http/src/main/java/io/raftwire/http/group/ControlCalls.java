// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.group;

import static io.raftwire.TransportFactory.MAX_CONTROL_BYTES;

import com.google.protobuf.ByteString;
import io.raftwire.LinkFailure;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftwireException;
import io.raftwire.http.codec.GroupRecord.Control;
import io.raftwire.http.codec.GroupRecord.Step;
import io.raftwire.http.exchange.Failures;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/**
 * The control requests of all groups. They are records of the data streams, so they need no
 * connection of their own, and one that is slow holds up no other. Thread-safe.
 */
final class ControlCalls {

  private static final int MAX_REQUESTS_PER_GROUP = 64;
  private static final int MAX_ERROR_BYTES = 1024;

  // In link timeouts. A handler is not notified when the requester cancels, so it needs a limit.
  private static final int HANDLER_TIMEOUT_FACTOR = 12;

  private final Hosts hosts;
  private final Duration handlerTimeout;
  private final Map<Long, Call> pending = new ConcurrentHashMap<>();

  // Random, so that a late response to an earlier process of this host matches no call.
  private final AtomicLong lastCall = new AtomicLong(ThreadLocalRandom.current().nextLong());

  ControlCalls(Hosts hosts, Duration linkTimeout) {
    this.hosts = hosts;
    this.handlerTimeout = linkTimeout.multipliedBy(HANDLER_TIMEOUT_FACTOR);
  }

  Mono<ByteString> request(long group, PeerUrl url, ByteString body) {
    if (body.size() > MAX_CONTROL_BYTES) {
      return Mono.error(new IllegalArgumentException(tooLarge("control request")));
    }
    return Mono.create(
        sink -> {
          Call call =
              new Call(
                  new Control(Step.REQUEST, group, lastCall.incrementAndGet(), body), url, sink);
          PeerUrls urls = PeerUrls.of(url);
          pending.put(call.request.call(), call);
          hosts.subscribe(urls, call);
          sink.onDispose(
              () -> {
                pending.remove(call.request.call());
                hosts.unsubscribe(urls, call);
              });
        });
  }

  /**
   * Handles a record on a stream's event loop.
   *
   * @param view the view of the record's group, if there is one
   */
  void receive(Host host, Control control, @Nullable GroupView view) {
    if (control.step() == Step.REQUEST) {
      handle(control.body(), view)
          .subscribe(
              body -> respond(host, control, Step.RESPONSE, body),
              cause ->
                  respond(
                      host,
                      control,
                      Step.FAILURE,
                      truncated(ByteString.copyFromUtf8(Failures.text(cause)))));
      return;
    }
    Call call = pending.get(control.call());
    if (call == null || call.receiver != host) {
      return;
    }
    if (control.step() == Step.FAILURE) {
      call.fail(truncated(control.body()).toStringUtf8().replaceAll("\\p{Cc}", " "), null);
    } else if (call.finish()) {
      call.sink.success(control.body());
    }
  }

  private Mono<ByteString> handle(ByteString request, @Nullable GroupView view) {
    Function<ByteString, Mono<ByteString>> handler =
        view == null || !view.isRunning() ? null : view.context().controlHandler();
    if (view == null || handler == null) {
      return Mono.error(
          new RaftwireException("the group is not running there, or accepts no control requests"));
    }
    return Mono.using(
            view.controlRequests()::incrementAndGet,
            count ->
                count > MAX_REQUESTS_PER_GROUP
                    ? Mono.error(
                        new RaftwireException(
                            "already handling " + MAX_REQUESTS_PER_GROUP + " requests"))
                    : handler.apply(request),
            count -> view.controlRequests().decrementAndGet())
        .defaultIfEmpty(ByteString.EMPTY)
        .filter(response -> response.size() <= MAX_CONTROL_BYTES)
        .switchIfEmpty(Mono.error(() -> new RaftwireException(tooLarge("control response"))))
        .timeout(handlerTimeout, Mono.error(() -> new TimeoutException("the handler timed out")));
  }

  // If the lane refuses, the link is down, which fails the call.
  private static void respond(Host host, Control request, Step step, ByteString body) {
    host.data().new Queue(FairLane.Owner.NONE)
        .offer(new Control(step, request.group(), request.call(), body));
  }

  private static ByteString truncated(ByteString text) {
    return text.substring(0, Math.min(text.size(), MAX_ERROR_BYTES));
  }

  private static String tooLarge(String name) {
    return name + ": too large (expected: at most " + MAX_CONTROL_BYTES + " bytes)";
  }

  /** An outgoing request, which is sent when the link is up and fails when it is not. */
  private final class Call implements Route.Listener {

    private final Control request;
    private final PeerUrl url;
    private final MonoSink<ByteString> sink;
    private volatile @Nullable Host receiver;

    Call(Control request, PeerUrl url, MonoSink<ByteString> sink) {
      this.request = request;
      this.url = url;
      this.sink = sink;
    }

    @Override
    public void linkUp(Host host) {
      if (receiver == null && pending.containsKey(request.call())) {
        receiver = host;
        if (!host.data().new Queue(FairLane.Owner.NONE).offer(request)) {
          fail("the link is down", null);
        }
      }
    }

    @Override
    public void linkDown(LinkFailure cause) {
      fail(cause.detail(), cause.cause());
    }

    boolean finish() {
      return pending.remove(request.call()) != null;
    }

    void fail(String detail, @Nullable Throwable cause) {
      if (finish()) {
        sink.error(
            new RaftwireException("control request to " + url + " failed: " + detail, cause));
      }
    }
  }
}
