// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.group;

import com.google.protobuf.ByteString;
import io.raftwire.DropReason;
import io.raftwire.LogLimiter;
import io.raftwire.MessageClass;
import io.raftwire.MultiplexTransport;
import io.raftwire.PeerChannel;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.TransportFactory;
import io.raftwire.TransportStoppedException;
import io.raftwire.http.client.Connector;
import io.raftwire.http.codec.GroupRecord;
import io.raftwire.http.codec.GroupRecord.Address;
import io.raftwire.http.codec.GroupRecord.Control;
import io.raftwire.http.codec.GroupRecord.Notice;
import io.raftwire.http.codec.GroupRecord.RaftMessage;
import io.raftwire.http.codec.GroupRecord.Status;
import io.raftwire.http.codec.GroupRecord.Step;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.link.HostLink;
import io.raftwire.http.link.HostLinks;
import io.raftwire.http.link.QueueBudget;
import io.raftwire.http.server.Callers;
import io.raftwire.http.stream.StreamLoops;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Holds the groups that run on this host and what they share, and passes each received record to
 * its group. Thread-safe.
 */
public final class GroupDispatcher implements HostLink.Receiver, GroupView.Registry {

  private static final Logger log = LoggerFactory.getLogger(GroupDispatcher.class);

  private static final String DROPPED = "{}: dropped a message for group {} from host {} ({})";

  private final RaftHttpConfig config;
  private final HostLinks hosts;
  private final ControlCalls calls;
  private final QueueBudget inboxBudget;
  private final SnapshotPermits snapshots;
  private final Map<Long, GroupView> views = new ConcurrentHashMap<>();

  // All groups share this limit, so that more groups do not cause more log lines.
  private final LogLimiter dropped = new LogLimiter();

  // Changed under the lock, with which views are registered.
  private volatile boolean running;

  /** Creates a host's dispatcher, which accepts no group until it is started. */
  public GroupDispatcher(
      RaftHttpConfig config,
      MultiplexTransport.Context limits,
      Connector connector,
      StreamLoops loops) {
    this.config = config;
    // Lanes and inboxes get half of the memory each, so that groups that do not read cannot keep
    // the others from sending.
    this.hosts =
        new HostLinks(config, connector, loops, this, new QueueBudget(limits.memoryBytes() / 2));
    this.inboxBudget = new QueueBudget(limits.memoryBytes() / 2);
    this.calls = new ControlCalls(hosts, config.linkTimeout());
    this.snapshots = new SnapshotPermits(config, calls, limits.maxConcurrentSnapshots());
  }

  /** Returns the other hosts, as the request guard needs them. */
  public Callers callers() {
    return hosts;
  }

  /** Starts accepting groups and hosts. */
  public synchronized void start() {
    hosts.start();
    running = true;
  }

  /** Stops all views, then closes the links. */
  public Mono<Void> stop() {
    return Flux.defer(() -> Flux.fromIterable(close()))
        .flatMap(view -> view.stop().onErrorComplete(), Integer.MAX_VALUE)
        .then(hosts.stop());
  }

  private synchronized List<GroupView> close() {
    running = false;
    return List.copyOf(views.values());
  }

  /** Returns the factory of a group's views. */
  public TransportFactory factory(long group) {
    return new TransportFactory() {
      @Override
      public RaftTransport create(TransportFactory.Context context) {
        if (config.maxMessageBytes() < context.maxMessageBytes()) {
          throw new IllegalArgumentException(
              "maxMessageBytes: %s (expected: at least %s, the size of the group's largest message)"
                  .formatted(config.maxMessageBytes(), context.maxMessageBytes()));
        }
        if (context.id().value() == 0) {
          throw new IllegalArgumentException("member id: 0 (expected: any other)");
        }
        return new GroupView(
            GroupDispatcher.this,
            new GroupContext(group, context, config, hosts, snapshots),
            inboxBudget);
      }

      @Override
      public Mono<ByteString> request(PeerUrl url, ByteString request) {
        return Mono.defer(
            () ->
                running
                    ? calls.request(Step.REQUEST, group, PeerUrls.of(url), request)
                    : Mono.error(new TransportStoppedException("control request")));
      }
    };
  }

  HostLinks hosts() {
    return hosts;
  }

  SnapshotPermits snapshots() {
    return snapshots;
  }

  @Override
  public synchronized void register(GroupView view) {
    if (!running) {
      throw new TransportStoppedException("start group " + view.group());
    }
    if (views.putIfAbsent(view.group(), view) != null) {
      throw new IllegalStateException(
          "group " + view.group() + ": running (expected: stopped, to start it again)");
    }
  }

  @Override
  public void unregister(GroupView view) {
    views.remove(view.group(), view);
  }

  /** Returns the running view of the receiving member, or null. */
  @Nullable GroupView find(Address address) {
    GroupView view = views.get(address.group());
    // A view without a cluster only serves control requests.
    return view != null
            && view.isRunning()
            && view.clusterId().value() != 0
            && view.id().value() == address.to()
        ? view
        : null;
  }

  // ---- received records -------------------------------------------------------------------------

  @Override
  public void receive(
      HostLink host, PeerChannel channel, GroupRecord record, int size, Executor afterIo) {
    if (record instanceof Control control) {
      calls.receive(host, control, this::respond);
      return;
    }
    Address address =
        record instanceof Notice notice ? notice.address() : ((RaftMessage) record).address();
    try {
      if (record instanceof RaftMessage raft) {
        DropReason reason = deliver(host, channel, raft, size, afterIo);
        if (reason != null) {
          host.member()
              .recorder()
              .dropped(channel, MessageClass.of(raft.message()), reason, 1, size);
          if (reason == DropReason.UNKNOWN_GROUP
              || reason == DropReason.REMOVED
              || find(address) == null) {
            // These drops are routine: hosts start, stop and remove a group at different times, and
            // a host may have taken over the URL of another.
            host.member().recorder().receiveFailed(channel);
            log.debug(DROPPED, config.id(), address.group(), host.member().id(), reason.label());
          } else {
            failed(host, channel, address.group(), reason.label());
          }
        }
      } else if (record instanceof Notice notice) {
        notice(host, address, notice.status());
      }
    } catch (Throwable e) {
      // The group's predicate for removed members has thrown. Only a message gets a notice in
      // return, because a notice about a notice could provoke another.
      if (record instanceof RaftMessage) {
        invalid(host, channel, address, e.toString());
      } else {
        failed(host, channel, address.group(), e.toString());
      }
    }
  }

  private Mono<ByteString> respond(Control request) {
    GroupView view = views.get(request.group());
    if (view == null || !view.isRunning()) {
      return ControlCalls.notRunning();
    }
    return request.step() == Step.SNAPSHOT_REQUEST
        ? Mono.just(snapshots.responseToRequest())
        : calls.invoke(request, view.context().controlHandler(), view.controlRequests());
  }

  /** Counts and logs a record that its group cannot process, and notifies the sender. */
  @Override
  public void invalid(HostLink host, PeerChannel channel, Address address, String reason) {
    host.control().offer(address.reversed(), Status.DROPPED, false);
    failed(host, channel, address.group(), reason);
  }

  private void failed(HostLink host, PeerChannel channel, long group, String reason) {
    host.member().recorder().receiveFailed(channel);
    dropped.warn(log, DROPPED, config.id(), group, host.member().id(), reason);
  }

  private @Nullable DropReason deliver(
      HostLink host, PeerChannel channel, RaftMessage raft, int size, Executor afterIo) {
    Address address = raft.address();
    GroupView view = find(address);
    if (view == null) {
      respondAbsent(host, address);
      GroupView other = views.get(address.group());
      // The receiver may have started since the first lookup.
      return other != null
              && other.isRunning()
              && other.clusterId().value() != 0
              && other.id().value() != address.to()
          ? DropReason.WRONG_ADDRESS
          : DropReason.UNKNOWN_GROUP;
    }
    Status status = view.check(address);
    if (status == Status.PRESENT) {
      DropReason reason = view.deliver(host, channel, raft, size, afterIo);
      if (reason != null) {
        view.respond(host, address, Status.DROPPED);
      }
      return reason;
    }
    view.respond(host, address, status);
    return status == Status.REMOVED ? DropReason.REMOVED : DropReason.WRONG_ADDRESS;
  }

  private void notice(HostLink host, Address address, Status status) {
    GroupView view = find(address);
    if (view != null) {
      view.onNotice(host, address, status);
    } else if (status == Status.HELLO) {
      respondAbsent(host, address);
    }
  }

  private void respondAbsent(HostLink host, Address address) {
    host.control().offer(address.reversed(), Status.ABSENT, false);
    // A view may have started meanwhile. The notice would override its greeting, so it greets
    // again.
    GroupView view = find(address);
    if (view != null) {
      view.respond(host, address, Status.HELLO);
    }
  }
}
