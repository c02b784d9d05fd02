// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client.internal;

import com.google.protobuf.ByteString;
import io.raftwire.group.CommandBurst;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Command;
import io.raftwire.group.GroupRequest.Session;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.group.GroupService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.scheduler.Scheduler;
import reactor.util.context.Context;

/**
 * Lets the numbered commands of one session share their first attempt as a {@link CommandBurst}. A
 * burst goes to the router with its first command, and takes further ones until the connector
 * writes it, so no command lingers. A command that needs another attempt continues alone, under the
 * same number and deadline. Other requests pass through. Thread-safe.
 */
public final class BurstSender implements GroupService {

  // With fewer earlier commands pending, a burst would rarely get a second one.
  private static final int MIN_PENDING = 8;
  // A connector counts a burst as one request, so its limit must get to see an overload.
  private static final int MAX_PENDING = 4096;
  private static final int MAX_BODY_BYTES = CommandBurst.MAX_BYTES / 8;
  private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private record Waiter(Command command, MonoSink<GroupResponse> sink, long deadline) {}

  private final RequestRouter router;
  private final Scheduler clock;
  private final long timeoutNanos;
  // The latest burst of each group, until it is sealed.
  private final Map<Long, Gathered> open = new ConcurrentHashMap<>();
  private volatile long pausedUntil;

  /** Creates a sender, given the router's clock and timeout. */
  public BurstSender(RequestRouter router, Scheduler clock, Duration timeout) {
    this.router = router;
    this.clock = clock;
    this.timeoutNanos = timeout.toNanos();
    this.pausedUntil = now();
  }

  @Override
  public Flux<GroupResponse> exchange(GroupRequest request) {
    return request instanceof Command command && suitsBurst(command)
        ? Mono.<GroupResponse>create(sink -> send(command, sink)).flux()
        : router.exchange(request);
  }

  private static boolean suitsBurst(Command command) {
    Session session = command.session();
    if (session == null || session.after() != 0 || !command.requestId().isEmpty()) {
      return false;
    }
    long pending = session.sequence() - session.floor();
    return pending >= MIN_PENDING
        && pending < MAX_PENDING
        && command.body().size() <= MAX_BODY_BYTES;
  }

  private void send(Command command, MonoSink<GroupResponse> sink) {
    long now = now();
    Waiter waiter = new Waiter(command, sink, now + timeoutNanos);
    if (now - pausedUntil < 0) {
      sendAlone(waiter, false);
      return;
    }
    Gathered latest = open.get(command.group());
    if (latest == null || !latest.add(waiter)) {
      Gathered burst = new Gathered(waiter);
      open.put(command.group(), burst);
      router
          .attemptOnce(command)
          .subscribe(burst::finish, burst::fail, null, Context.of(CommandBurst.class, burst));
    }
  }

  private void sendAlone(Waiter waiter, boolean indeterminate) {
    router
        .resume(waiter.command, waiter.deadline, indeterminate)
        .subscribe(waiter.sink::success, waiter.sink::error);
  }

  private long now() {
    return clock.now(TimeUnit.NANOSECONDS);
  }

  /** One burst. It signals no subscriber under its lock. */
  private final class Gathered implements CommandBurst {
    private final Command first;

    // Guarded by this. A waiter is replaced with null once it has left the burst.
    private final List<@Nullable Waiter> waiters = new ArrayList<>();
    private final List<ByteString> bodies = new ArrayList<>();
    private int bytes;
    private boolean sealed;

    Gathered(Waiter waiter) {
      first = waiter.command;
      add(waiter);
    }

    synchronized boolean add(Waiter waiter) {
      ByteString body = waiter.command.body();
      if (sealed
          || bodies.size() == MAX_COMMANDS
          || bytes + body.size() > MAX_BYTES
          || !isNext(waiter.command)) {
        return false;
      }
      waiters.add(waiter);
      bodies.add(body);
      bytes += body.size();
      return true;
    }

    // The floors may differ, since that of the first command is also true for the later ones.
    private boolean isNext(Command command) {
      Session start = Objects.requireNonNull(first.session());
      Session next = Objects.requireNonNull(command.session());
      return next.sequence() == start.sequence() + bodies.size()
          && next.issuedAt() == start.issuedAt()
          && command.applicationVersion() == first.applicationVersion();
    }

    @Override
    public synchronized List<ByteString> seal() {
      sealed = true;
      open.remove(first.group(), this);
      return bodies;
    }

    @Override
    public void respond(int offset, GroupResponse response) {
      release(offset, response, RequestRouter.triesAnother(response.status()));
    }

    /** Releases the commands that are left when the request has terminated. */
    void finish(GroupResponse response) {
      Status status = response.status();
      // The host's release has no bursts, or its limit is too low for one.
      if (status == Status.INVALID || status == Status.TOO_LARGE) {
        pausedUntil = now() + PAUSE_NANOS;
      }
      int count = seal().size();
      for (int offset = 0; offset < count; offset++) {
        release(offset, response, status != Status.OVERLOADED);
      }
    }

    void fail(Throwable cause) {
      finish(GroupResponse.failure(Status.NOT_RUNNING, true, cause.toString()));
    }

    private void release(int offset, GroupResponse response, boolean retries) {
      Waiter waiter;
      synchronized (this) {
        waiter = waiters.set(offset, null);
      }
      if (waiter == null) {
        return;
      } else if (retries && now() - waiter.deadline < 0) {
        sendAlone(waiter, response.indeterminate());
      } else {
        waiter.sink.success(response);
      }
    }
  }
}
