// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.group;

import io.raftwire.DropReason;
import io.raftwire.LinkException;
import io.raftwire.LinkFailure;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.MemberId;
import io.raftwire.MessageClass;
import io.raftwire.Peer;
import io.raftwire.PeerChannel;
import io.raftwire.PeerUrls;
import io.raftwire.SendOutcome;
import io.raftwire.TransportEvent;
import io.raftwire.TransportStoppedException;
import io.raftwire.http.codec.GroupRecord.Address;
import io.raftwire.http.codec.GroupRecord.RaftMessage;
import io.raftwire.http.codec.GroupRecord.Status;
import io.raftwire.http.exchange.Admission;
import io.raftwire.http.member.RateLimiter;
import io.raftwire.http.snapshot.SnapshotSender;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/**
 * A peer or remote of one group: its two queues in the lanes of its host, and its status.
 * Thread-safe. No subscriber's code runs under the lock.
 */
final class GroupPeer implements Peer, Route.Listener, FairLane.Owner {

  // The number of messages requested from a publisher ahead of free capacity.
  private static final int PREFETCH = 32;

  // A synchronous publisher that never has to wait yields its thread after this many messages.
  private static final int MESSAGES_PER_TURN = 1024;

  // Conditions that every dial or message would detect again are reported once per interval.
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(30);

  private record Link(Host host, FairLane.Queue control, FairLane.Queue data) {}

  private final GroupView view;
  private final MemberId id;
  private final Address address;
  private final Sinks.Empty<Void> closing = Sinks.empty();

  // Changed under the lock.
  private volatile @Nullable PeerUrls urls;
  private volatile boolean peer;
  private volatile @Nullable Link link;
  private volatile boolean linkUp;
  private volatile @Nullable Instant activeSince;
  private volatile boolean closed;
  private @Nullable PeerUrls subscribed;
  private Sinks.@Nullable Empty<Void> change;
  private @Nullable RateLimiter refusalLimiter;
  private boolean everInactive;
  private boolean removalReported;

  GroupPeer(GroupView view, MemberId id) {
    this.view = view;
    this.id = id;
    this.address =
        new Address(view.group(), view.clusterId().value(), view.id().value(), id.value());
  }

  @Override
  public MemberId id() {
    return id;
  }

  @Override
  public PeerUrls urls() {
    return Objects.requireNonNull(urls);
  }

  @Override
  public Optional<Instant> activeSince() {
    return Optional.ofNullable(activeSince);
  }

  boolean isPeer() {
    return peer;
  }

  // ---- lifecycle --------------------------------------------------------------------------------

  synchronized void configure(PeerUrls urls, boolean peer) {
    this.urls = urls;
    this.peer = peer;
    if (view.isRunning()) {
      connect();
    }
  }

  synchronized void connect() {
    PeerUrls next = urls;
    if (next != null && !Objects.equals(next, subscribed)) {
      unsubscribe();
      subscribed = next;
      view.groups().hosts().subscribe(next, this);
    }
  }

  private void unsubscribe() {
    if (subscribed != null) {
      view.groups().hosts().unsubscribe(subscribed, this);
      subscribed = null;
    }
  }

  /** Completes when the queues are empty, or after the timeout. */
  Mono<Void> drain(Duration timeout) {
    return until(
            () -> {
              Link current = link;
              return current == null || !(current.control().watch() || current.data().watch());
            })
        .timeout(timeout, Mono.empty());
  }

  /** Drops the queued messages, fails the publishers and transfers, and sends a last notice. */
  void close(@Nullable Status notice) {
    synchronized (this) {
      closed = true;
      activeSince = null;
      unsubscribe();
      closeQueues();
      Link last = link;
      if (last != null && notice != null) {
        last.host().control().offer(address, notice);
      }
    }
    closing.tryEmitEmpty();
  }

  // ---- status -----------------------------------------------------------------------------------

  @Override
  public synchronized void linkUp(Host host) {
    if (!closed) {
      bind(host);
      host.control().offer(address, Status.HELLO);
    }
  }

  private void bind(Host host) {
    if (!isAt(host)) {
      closeQueues();
      link = new Link(host, host.control().new Queue(this), host.data().new Queue(this));
    }
    linkUp = true;
  }

  private boolean isAt(Host host) {
    Link current = link;
    return current != null && current.host() == host;
  }

  private void closeQueues() {
    Link current = link;
    if (current != null) {
      current.control().close();
      current.data().close();
    }
  }

  @Override
  public synchronized void linkDown(LinkFailure cause) {
    boolean wasUp = linkUp;
    linkUp = false;
    deactivate(cause, wasUp);
  }

  /** Notes that the member has sent something from a host. */
  void onContact(Host host, PeerChannel channel) {
    if (activeSince != null && isAt(host)) {
      return;
    }
    synchronized (this) {
      if (!closed && urls == null) {
        bind(host);
      }
      if (!closed && linkUp && isAt(host) && activeSince == null) {
        activeSince = Instant.now();
        view.publish(new TransportEvent.PeerActive(id, channel));
        onCapacity();
      }
    }
  }

  /** Notes that a host does not accept messages for the member. */
  synchronized void onRefusal(Host host, LinkFailure cause) {
    // The host that a member has left does not speak for it.
    if (isAt(host)) {
      deactivate(cause, true);
    }
  }

  private void deactivate(LinkFailure cause, boolean mayHaveLost) {
    if (closed) {
      return;
    }
    if (activeSince != null || !everInactive) {
      activeSince = null;
      everInactive = true;
      view.publish(new TransportEvent.PeerInactive(id, cause));
    }
    if (mayHaveLost) {
      view.publish(new TransportEvent.PeerUnreachable(id, cause));
    }
    if (cause.reason() == Reason.REMOVED && !removalReported) {
      removalReported = true;
      view.publish(new TransportEvent.MemberRemoved(id, cause));
    } else if (cause.cause() instanceof Route.OtherCluster other && mayReport()) {
      view.publish(new TransportEvent.ClusterIdMismatch(id, view.clusterId(), other.id));
    } else if (cause.reason() == Reason.VERSION && mayReport()) {
      view.publish(new TransportEvent.IncompatibleVersion(id, cause.detail()));
    }
  }

  private boolean mayReport() {
    if (refusalLimiter == null) {
      refusalLimiter = new RateLimiter(REPORT_INTERVAL);
    }
    return refusalLimiter.tryAcquire();
  }

  @Override
  public void onDropped(PeerChannel channel, DropReason reason, long messages, long bytes) {
    view.publish(new TransportEvent.MessagesDropped(id, channel, reason, messages, bytes));
  }

  // ---- sending ----------------------------------------------------------------------------------

  @Override
  public SendOutcome send(Message message) {
    checkAddress(message);
    SendOutcome outcome = enqueue(message);
    Link current = link;
    if (outcome == SendOutcome.FULL && current != null && current.host().isUp()) {
      PeerChannel channel = isData(message) ? PeerChannel.MSGAPP : PeerChannel.MESSAGE;
      current
          .host()
          .member()
          .refused(channel, MessageClass.of(message), message.getSerializedSize());
    }
    return outcome;
  }

  private void checkAddress(Message message) {
    if (message.getTo() != id.value()) {
      throw new IllegalArgumentException(
          "message to " + MemberId.of(message.getTo()) + " (expected: to " + id + ")");
    }
  }

  private SendOutcome enqueue(Message original) {
    if (closed || !view.isRunning()) {
      return SendOutcome.STOPPED;
    }
    MessageClass messageClass = MessageClass.of(original);
    if (messageClass == MessageClass.LOCAL) {
      return SendOutcome.LOCAL_TYPE;
    }
    if (messageClass == MessageClass.SNAPSHOT) {
      return SendOutcome.SNAPSHOT;
    }
    Message message = view.withSender(original);
    if (message.getFrom() != address.from() && !Admission.isForwarded(message.getType())) {
      return SendOutcome.WRONG_SENDER;
    }
    int size = message.getSerializedSize();
    // protobuf returns the size as an int, so 2 to 4 GiB overflow to a negative value.
    if (size < 0 || size > view.groups().config().maxMessageBytes()) {
      return SendOutcome.TOO_LARGE;
    }
    Link current = link;
    return current != null
            && linkUp
            && (isData(message) ? current.data() : current.control())
                .offer(new RaftMessage(address, message))
        ? SendOutcome.QUEUED
        : SendOutcome.FULL;
  }

  private static boolean isData(Message message) {
    return message.getType() == MessageType.MsgApp || message.getType() == MessageType.MsgProp;
  }

  @Override
  public Mono<Void> send(Publisher<Message> messages) {
    Mono<Void> sending =
        Flux.from(messages)
            .index()
            .concatMap(next -> sendWhenCapacity(next.getT2(), next.getT1() + 1), PREFETCH)
            .then();
    // The stop signal first, because subscribing to the publisher may already send messages.
    return Mono.firstWithSignal(
        failWhenClosed(() -> new TransportStoppedException("send to peer " + id)), sending);
  }

  private Mono<Void> sendWhenCapacity(Message message, long number) {
    checkAddress(message);
    if (!tryToSend(message)) {
      return until(() -> tryToSend(message));
    }
    return number % MESSAGES_PER_TURN == 0
        ? Mono.<Void>empty().subscribeOn(Schedulers.parallel())
        : Mono.empty();
  }

  private boolean tryToSend(Message message) {
    if (activeSince == null) {
      return false;
    }
    SendOutcome outcome = enqueue(message);
    if (outcome != SendOutcome.QUEUED
        && outcome != SendOutcome.FULL
        && outcome != SendOutcome.STOPPED) {
      throw new IllegalArgumentException(
          message.getType() + " is " + outcome + " (expected: a message that may be sent)");
    }
    return outcome.queued();
  }

  /** Repeats an attempt after each change of capacity or status, off the shared event loops. */
  private Mono<Void> until(BooleanSupplier attempt) {
    AtomicBoolean done = new AtomicBoolean();
    return Mono.defer(
            () -> {
              Mono<Void> changed = nextChange();
              done.set(attempt.getAsBoolean());
              return done.get() ? Mono.<Void>empty() : changed.publishOn(Schedulers.parallel());
            })
        .repeat(() -> !done.get())
        .then();
  }

  private synchronized Mono<Void> nextChange() {
    if (change == null) {
      change = Sinks.empty();
    }
    return change.asMono();
  }

  @Override
  public synchronized void onCapacity() {
    if (change != null) {
      change.tryEmitEmpty();
      change = null;
    }
  }

  Mono<Void> sendSnapshot(boolean inline, Function<SnapshotSender, Mono<Void>> transfer) {
    Link current = link;
    if (current == null) {
      return Mono.error(snapshotFailure(Reason.CONNECT, "its host has not been reached yet"));
    }
    return Mono.firstWithSignal(
        failWhenClosed(() -> snapshotFailure(Reason.LOCAL, "the peer was removed")),
        view.groups()
            .sendSnapshot(current.host(), GroupEndpoints.snapshotPath(address, inline), transfer)
            .onErrorMap(LinkException.class, ofHost -> new LinkException(id, ofHost.failure())));
  }

  private LinkException snapshotFailure(Reason reason, String detail) {
    return new LinkException(id, LinkFailure.of(PeerChannel.SNAPSHOT, "post", reason, detail));
  }

  private Mono<Void> failWhenClosed(Supplier<RuntimeException> failure) {
    return closing.asMono().then(Mono.error(failure));
  }
}
