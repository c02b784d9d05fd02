// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import static java.util.Objects.requireNonNull;

import io.raftwire.MemberId;
import io.raftwire.Peer;
import io.raftwire.Raft;
import io.raftwire.RaftBinding;
import io.raftwire.RaftTransport;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.driver.ClusterMembers;
import io.raftwire.raft.driver.RaftDriver;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** The transport that is bound to a driver, if there is one, and its peers. */
final class BoundTransport {

  private static final int INBOUND_CONCURRENCY = 16;

  // More than the fields of an append and of its entry take.
  private static final int APPEND_OVERHEAD_BYTES = 256;

  private final DriverSettings settings;
  private final long maxAppendBytes;
  private final List<RaftBinding> bindings = new CopyOnWriteArrayList<>();
  private final Set<MemberId> invited = new HashSet<>();
  private volatile @Nullable RaftTransport transport;
  private volatile ClusterMembers members = ClusterMembers.EMPTY;

  BoundTransport(DriverSettings settings, RaftConfig config) {
    this.settings = settings;
    this.maxAppendBytes = config.maxAppendBytes();
  }

  /** See {@link RaftDriver#bind}. From any thread. */
  RaftBinding bind(Raft callbacks, RaftTransport transport) {
    MemberId id = settings.id();
    if (!requireNonNull(transport, "transport").id().equals(id)) {
      throw new IllegalArgumentException(
          "id of the transport: %s (expected: %s)".formatted(transport.id(), id));
    }
    // The batch's size omits the tags and lengths of its entries.
    if ((transport.maxMessageBytes() - APPEND_OVERHEAD_BYTES) / 2 < maxAppendBytes) {
      throw new IllegalArgumentException(
          "maxMessageBytes of the transport: %s (expected: more than twice maxAppendBytes, %s)"
              .formatted(transport.maxMessageBytes(), maxAppendBytes));
    }
    // The failure of a second subscription to the inbound flux would terminate the driver.
    if (transport.equals(this.transport) && !bindings.stream().allMatch(RaftBinding::isDisposed)) {
      throw new IllegalStateException("the transport is bound already (expected: one binding)");
    }
    RaftBinding binding = RaftBinding.bind(callbacks, transport, INBOUND_CONCURRENCY);
    bindings.add(binding);
    this.transport = transport;
    return binding;
  }

  /** Returns the members that the peers follow. From any thread. */
  ClusterMembers members() {
    return members;
  }

  /** Makes the peers follow these members. */
  void follow(ClusterMembers next) {
    members = next;
    invited.removeIf(id -> next.contains(id.value()));
    RaftTransport bound = transport;
    if (bound != null) {
      next.withUrls(settings.peerUrls()).updatePeers(bound);
    }
  }

  /** Adds a peer for each voter that is no member yet, in the place of those of the last call. */
  void invite(ClusterMembers proposed) {
    RaftTransport bound = transport;
    if (bound == null) {
      return;
    }
    invited.forEach(bound::removePeer);
    invited.clear();
    ClusterMembers dialled = proposed.withUrls(settings.peerUrls());
    for (MemberId voter : proposed.voters()) {
      boolean isNew = !members.contains(voter.value()) && !voter.equals(settings.id());
      if (isNew && dialled.urls(voter).map(urls -> bound.addPeer(voter, urls)).orElse(false)) {
        invited.add(voter);
      }
    }
  }

  void markFailed() {
    Optional.ofNullable(transport).ifPresent(RaftTransport::markFailed);
  }

  /** Returns {@code Peer.receiveProgress} of a member, or 0 without a transport. */
  long receiveProgress(long from) {
    RaftTransport bound = transport;
    return bound == null
        ? 0
        : bound.findPeer(MemberId.of(from)).map(Peer::receiveProgress).orElse(0L);
  }

  /**
   * Throws unless each member can receive an entry with these bytes after a header. From any
   * thread.
   */
  void checkSize(long bytes, int headerBytes) {
    RaftTransport bound = transport;
    long own = bound == null ? Integer.MAX_VALUE : bound.maxMessageBytes();
    checkSize(bytes, headerBytes, own, settings.id());
    // No member binds a transport that cannot carry a batch.
    if (bound != null && bytes > maxAppendBytes) {
      bound
          .peers()
          .forEach(peer -> checkSize(bytes, headerBytes, peer.maxMessageBytes(), peer.id()));
    }
  }

  private static void checkSize(
      long bytes, int headerBytes, long maxMessageBytes, MemberId member) {
    long max = maxMessageBytes - APPEND_OVERHEAD_BYTES - headerBytes;
    // An entry that no append can carry would hold up all later ones. An empty one would pass for
    // that of a new leader.
    if (bytes + headerBytes == 0 || bytes > max) {
      throw new IllegalArgumentException(
          "size of the proposal: %s (expected: 1 to %s bytes, by maxMessageBytes of the transport of member %s)"
              .formatted(bytes, max, member));
    }
  }

  void disposeInbound() {
    bindings.forEach(RaftBinding::disposeInbound);
  }

  /** From any thread. */
  void dispose() {
    bindings.forEach(RaftBinding::dispose);
  }
}
