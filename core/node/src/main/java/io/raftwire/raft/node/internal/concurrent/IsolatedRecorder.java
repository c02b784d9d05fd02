// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.concurrent;

import static java.util.Objects.requireNonNull;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.TransportRecorder;
import io.raftwire.raft.admin.Move;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.ClusterStatus;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.spi.HostRecorder;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.raft.node.spi.RequestTracer;
import io.raftwire.raft.node.spi.RequestTracer.Span;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import reactor.util.context.ContextView;

/**
 * Wraps a recorder, and those that it returns, so that a faulty one can only make metrics
 * inaccurate. A call that throws, or returns null, has the result of the recorder that does
 * nothing.
 */
public final class IsolatedRecorder {

  private final Isolation isolation;

  private IsolatedRecorder(String owner) {
    this.isolation = new Isolation(owner, "a recorder");
  }

  /** Returns a recorder that does not throw. Log lines start with the owner. */
  public static NodeRecorder of(NodeRecorder recorder, String owner) {
    return NodeRecorder.NONE.equals(recorder)
        ? recorder
        : new IsolatedRecorder(owner).new Node(recorder);
  }

  /** Returns a recorder that does not throw. Log lines start with the owner. */
  public static HostRecorder of(HostRecorder recorder, String owner) {
    return HostRecorder.NONE.equals(recorder)
        ? recorder
        : new IsolatedRecorder(owner).new Host(recorder);
  }

  private void run(Runnable call) {
    get(
        () -> {
          call.run();
          return true;
        },
        false);
  }

  private <T> T get(Supplier<T> call, T none) {
    boolean interrupted = Isolation.isInterrupted();
    try {
      return requireNonNull(call.get(), "the recorder returned null");
    } catch (Throwable e) {
      isolation.log(e);
      return none;
    } finally {
      if (!interrupted) {
        Isolation.clearInterrupt();
      }
    }
  }

  // Callers compare a recorder with NONE to skip their measurements, so that one stays unwrapped.
  private <T> T isolate(Supplier<T> call, T none, UnaryOperator<T> decorator) {
    T result = get(call, none);
    return none.equals(result) ? none : decorator.apply(result);
  }

  /** Calls the source once, since a second recorder could replace the meters of the first. */
  private TransportRecorder shared(Supplier<TransportRecorder> source) {
    return get(
        () -> TransportRecorder.safe(requireNonNull(source.get())), TransportRecorder.noop());
  }

  private final class Node implements NodeRecorder {
    private final NodeRecorder delegate;
    private final TransportRecorder transport;

    Node(NodeRecorder delegate) {
      this.delegate = delegate;
      this.transport = shared(delegate::transport);
    }

    @Override
    public TransportRecorder transport() {
      return transport;
    }

    @Override
    public RequestTracer tracer() {
      return isolate(() -> delegate.tracer(), RequestTracer.NONE, Tracer::new);
    }

    @Override
    public void status(NodeStatus status) {
      run(() -> delegate.status(status));
    }

    @Override
    public void leaderChanged() {
      run(() -> delegate.leaderChanged());
    }

    @Override
    public void pending(int proposals) {
      run(() -> delegate.pending(proposals));
    }

    @Override
    public void followerLag(long entries) {
      run(() -> delegate.followerLag(entries));
    }

    @Override
    public void logOpened(LongSupplier bytes, long maxBytes) {
      run(() -> delegate.logOpened(bytes, maxBytes));
    }

    @Override
    public void volumeMeasured(LongSupplier freeBytes, LongSupplier requiredBytes) {
      run(() -> delegate.volumeMeasured(freeBytes, requiredBytes));
    }

    @Override
    public void cluster(MemberId local, Supplier<ClusterStatus> view) {
      run(() -> delegate.cluster(local, view));
    }

    @Override
    public void succeeded(Duration duration) {
      run(() -> delegate.succeeded(duration));
    }

    @Override
    public void failed(RequestException.Reason reason) {
      run(() -> delegate.failed(reason));
    }

    @Override
    public void clocks(Optional<Duration> offset, Duration timeAhead) {
      run(() -> delegate.clocks(offset, timeAhead));
    }

    @Override
    public void synced(Duration duration, int entries) {
      run(() -> delegate.synced(duration, entries));
    }

    @Override
    public void event(Event event) {
      run(() -> delegate.event(event));
    }

    @Override
    public void stopped() {
      run(delegate::stopped);
    }
  }

  private final class Host implements HostRecorder {
    private final HostRecorder delegate;
    private final TransportRecorder transport;

    Host(HostRecorder delegate) {
      this.delegate = delegate;
      this.transport = shared(delegate::transport);
    }

    @Override
    public TransportRecorder transport() {
      return transport;
    }

    @Override
    public NodeRecorder group(long group) {
      return isolate(() -> delegate.group(group), NodeRecorder.NONE, Node::new);
    }

    @Override
    public void groupFailed(long group) {
      run(() -> delegate.groupFailed(group));
    }

    @Override
    public void groupStopped(long group) {
      run(() -> delegate.groupStopped(group));
    }

    @Override
    public void groupsAtRisk(Supplier<List<Risk>> groups) {
      run(() -> delegate.groupsAtRisk(groups));
    }

    @Override
    public void zones(Supplier<Map<MemberId, String>> zones) {
      run(() -> delegate.zones(zones));
    }

    @Override
    public void moves(Supplier<List<Move>> moves) {
      run(() -> delegate.moves(moves));
    }

    @Override
    public void groupsStopped(Supplier<List<Long>> ids) {
      run(() -> delegate.groupsStopped(ids));
    }

    @Override
    public void readiness(Supplier<String> condition) {
      run(() -> delegate.readiness(condition));
    }

    @Override
    public void cluster(Supplier<ClusterId> id) {
      run(() -> delegate.cluster(id));
    }

    @Override
    public void groupRemoved(long group) {
      run(() -> delegate.groupRemoved(group));
    }

    @Override
    public void clocks(Optional<Duration> offset, Duration timeAhead) {
      run(() -> delegate.clocks(offset, timeAhead));
    }

    @Override
    public void synced(Duration duration, int entries) {
      run(() -> delegate.synced(duration, entries));
    }

    @Override
    public void quiescent(long group, boolean quiescent) {
      run(() -> delegate.quiescent(group, quiescent));
    }

    @Override
    public void stopped() {
      run(delegate::stopped);
    }
  }

  private final class Tracer implements RequestTracer {
    private final RequestTracer delegate;

    Tracer(RequestTracer delegate) {
      this.delegate = delegate;
    }

    @Override
    public Span propose(ContextView context) {
      return isolate(() -> delegate.propose(context), Span.NONE, IsolatedSpan::new);
    }

    @Override
    public Span read(ReadConsistency consistency, ContextView context) {
      return isolate(() -> delegate.read(consistency, context), Span.NONE, IsolatedSpan::new);
    }
  }

  private final class IsolatedSpan implements Span {
    private final Span delegate;

    IsolatedSpan(Span delegate) {
      this.delegate = delegate;
    }

    @Override
    public void committed() {
      run(() -> delegate.committed());
    }

    @Override
    public void applied() {
      run(() -> delegate.applied());
    }

    @Override
    public void succeeded() {
      run(() -> delegate.succeeded());
    }

    @Override
    public void failed(Throwable error) {
      run(() -> delegate.failed(error));
    }

    @Override
    public void cancelled() {
      run(() -> delegate.cancelled());
    }
  }
}
