// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.remote;

import io.raftwire.DropReason;
import io.raftwire.LinkFailure;
import io.raftwire.MemberId;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerUrls;
import io.raftwire.SendOutcome;
import io.raftwire.TransportEvent;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.server.Callers;
import io.raftwire.internal.LogLimiter;
import io.raftwire.internal.flow.Admission;
import io.raftwire.raftpb.Message;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state of one remote member, shared by all channels to it. Thread-safe. */
public final class RemoteMember implements Callers.KnownCaller {

  private static final Logger log = LoggerFactory.getLogger(RemoteMember.class);

  // etcd probes each peer every 4 s, whatever its settings.
  private static final Duration ETCD_PROBE_TIMEOUT = Duration.ofSeconds(10);

  private final RaftHttpConfig config;
  private final MemberId id;
  private final UrlPicker urls;
  private final PeerRecorder recorder;
  private final EventBus events;
  private final MemberStatus status;
  // Every dial detects these two conditions again, so their events are limited.
  private final LogLimiter clusterIdLimiter = new LogLimiter();
  private final LogLimiter versionLimiter = new LogLimiter();
  private final AtomicBoolean removalReported = new AtomicBoolean();
  private final LogLimiter dropped = new LogLimiter();

  private final LogLimiter tooLarge = new LogLimiter();
  private final List<DialledPeer> dialled = new CopyOnWriteArrayList<>();

  private volatile StreamTerms terms;
  private volatile long receiveProgress;
  private volatile long lastSeenNanos = System.nanoTime();
  private volatile long etcdProbeNanos = System.nanoTime();
  private volatile long noStreamsNanos = System.nanoTime();

  /** Creates the state of a member, which counts as a caller until its recorder is notified. */
  public RemoteMember(RaftHttpConfig config, MemberId id, PeerUrls urls, EventBus events) {
    this.config = config;
    this.id = id;
    this.urls = new UrlPicker(urls);
    this.recorder = config.recorder().caller(config.id(), id);
    this.events = events;
    this.status = new MemberStatus(config.id(), id, recorder, events);
    this.terms = new StreamTerms(config.maxMessageBytes(), config.linkTimeout(), null, false);
  }

  /** Returns the transport's configuration. */
  public RaftHttpConfig config() {
    return config;
  }

  /** Returns the id of the local member. */
  public MemberId local() {
    return config.id();
  }

  /** Returns the id of the remote member. */
  public MemberId id() {
    return id;
  }

  /** Returns the picker of the URLs at which the peer is dialled. */
  public UrlPicker urls() {
    return urls;
  }

  /** Returns the recorder of the peer's metrics. */
  @Override
  public PeerRecorder recorder() {
    return recorder;
  }

  /** Returns the status that tracks whether the peer is active. */
  public MemberStatus status() {
    return status;
  }

  /** Returns the limit on log lines, which all members of the transport share. */
  public LogLimiter logLimiter() {
    return events.logLimiter();
  }

  /** Returns whether the local member has failed. */
  public boolean hasOwnerFailed() {
    return events.hasFailed();
  }

  // ---- handshakes -------------------------------------------------------------------------------

  /** Returns an element for each open stream from the member. The list is live and thread-safe. */
  public List<DialledPeer> dialled() {
    return dialled;
  }

  /** Returns the terms of the member's latest stream request, or else the local settings. */
  public StreamTerms terms() {
    return terms;
  }

  /** Records the terms of an accepted stream request. */
  public void terms(StreamTerms terms) {
    this.terms = terms;
  }

  /** Returns the size of the largest message that both sides accept, in bytes. */
  public long maxMessageBytes() {
    return Math.min(config.maxMessageBytes(), terms.maxMessageBytes());
  }

  /** Like {@link Admission#validate}, and logs, rate-limited, that a message is too large. */
  public @Nullable SendOutcome validate(Message message, MessageClass type, MemberId sender) {
    SendOutcome invalid = Admission.validate(message, type, sender, maxMessageBytes());
    if (invalid == SendOutcome.TOO_LARGE) {
      logTooLarge(message.getSerializedSize());
    }
    return invalid;
  }

  private void logTooLarge(int bytes) {
    tooLarge.warn(
        log,
        "{}: did not send a message of {} bytes to peer {}, whose maxMessageBytes is {}; the local"
            + " one is {} (expected: limits above the size of the message)",
        config.id(),
        Integer.toUnsignedLong(bytes),
        id,
        terms.maxMessageBytes(),
        config.maxMessageBytes());
  }

  // ---- liveness ---------------------------------------------------------------------------------

  /** Records activity from the peer: stream bytes, a request or a response. */
  @Override
  public void seen() {
    lastSeenNanos = System.nanoTime();
  }

  /**
   * Returns whether the peer has shown no activity for the given time. This decides whether a
   * stalled link has failed, because a live peer that does not read is only applying back-pressure.
   */
  public boolean isSilentFor(Duration time) {
    return System.nanoTime() - lastSeenNanos > time.toNanos();
  }

  /** Records that the local port has received an anonymous probe, which may be this member's. */
  public void probedByEtcd() {
    etcdProbeNanos = System.nanoTime();
  }

  /** Records the peer's report that it has no stream, given the {@code nanoTime} of the request. */
  public void reportedNoStreams(long askedNanos) {
    noStreamsNanos = askedNanos;
  }

  /**
   * Returns whether the peer is alive, but has given up a stream from the local member. If a
   * firewall drops the packets to the local port, the stream's socket looks like that of a slow
   * reader, and neither the peer's close nor its next request arrives. Raftwire reports that it has
   * no stream in its response to a probe. etcd reports nothing, but its own probes stop arriving.
   *
   * @param openedNanos the {@code nanoTime} at which the stream was accepted
   */
  public boolean hasGivenUp(long openedNanos) {
    if (terms.raftwire()) {
      // A probe may overtake the response that opens the stream.
      return noStreamsNanos - openedNanos > config.linkTimeout().toNanos();
    }
    long now = System.nanoTime();
    long timeout = ETCD_PROBE_TIMEOUT.toNanos();
    // A peer that opens a stream long after its last probe can reach the port, and just lacks them.
    return openedNanos - etcdProbeNanos < timeout
        && Math.min(now - openedNanos, now - etcdProbeNanos) > timeout
        && !isSilentFor(config.linkTimeout());
  }

  /** Returns the bytes that the stream of appends has read, or 0 if it is between two frames. */
  public long receiveProgress() {
    return receiveProgress;
  }

  /** Records the {@link #receiveProgress()}. */
  public void receiveProgress(long bytes) {
    receiveProgress = bytes;
  }

  // ---- reporting --------------------------------------------------------------------------------

  /** Publishes an event about the peer. */
  public void publish(TransportEvent event) {
    events.publish(event);
  }

  /** Reports that messages to the peer may have been lost. */
  public void unreachable(LinkFailure cause) {
    events.publish(new TransportEvent.PeerUnreachable(id, cause));
  }

  /** Records that a message was rejected for lack of capacity. The caller notifies the sender. */
  public void refused(PeerChannel channel, MessageClass messageClass, long bytes) {
    recorder.sendFailed(channel);
    recorder.dropped(channel, messageClass, DropReason.FULL, 1, bytes);
    logDrops(channel, DropReason.FULL, 1);
  }

  /** Records and reports that previously accepted messages were dropped. */
  public void dropped(
      PeerChannel channel,
      MessageClass messageClass,
      DropReason reason,
      long messages,
      long bytes) {
    recorder.dropped(channel, messageClass, reason, messages, bytes);
    reportDrops(channel, reason, messages, bytes);
  }

  /** Logs and publishes drops that are already recorded. Does nothing if there are none. */
  public void reportDrops(PeerChannel channel, DropReason reason, long messages, long bytes) {
    if (messages > 0) {
      // A stream that closes is logged by itself, and may have been closed by an orderly shutdown.
      // A transport that stops has one line for all peers.
      if (reason != DropReason.STREAM_LOST && !status.mayBeAbsent() && !events.isStopping()) {
        logDrops(channel, reason, messages);
      }
      events.publish(new TransportEvent.MessagesDropped(id, channel, reason, messages, bytes));
    }
  }

  private void logDrops(PeerChannel channel, DropReason reason, long messages) {
    dropped.warn(
        log,
        "{}: dropped {} message(s) for peer {} on {} ({})",
        config.id(),
        messages,
        id,
        channel.label(),
        reason.label());
  }

  /** Reports, once only, the peer's response that the local member was removed from the cluster. */
  public void reportRemoved(LinkFailure cause) {
    if (!removalReported.getAndSet(true)) {
      // Each peer may report it; the event's subscriber decides whether that is an error.
      events.logLimiter().info(log, "{}: peer {} reports that {}", config.id(), id, cause.detail());
      events.publish(new TransportEvent.MemberRemoved(id, cause));
    }
  }

  /** Reports, rate-limited, that the peer belongs to another cluster. */
  public void clusterIdMismatch(String remote) {
    if (clusterIdLimiter.tryAcquire()) {
      events.publish(new TransportEvent.ClusterIdMismatch(id, config.clusterId(), remote));
    }
  }

  /** Reports, rate-limited, that the peer's version is incompatible with the local one. */
  public void incompatibleVersion(String detail) {
    if (versionLimiter.tryAcquire()) {
      events.publish(new TransportEvent.IncompatibleVersion(id, detail));
    }
  }
}
