// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.raft.node.spi.DirectoryLock;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of an {@link EtcdReplica}, which reads it when it is opened. Not thread-safe.
 */
public final class ReplicaConfig {

  final DirectoryLock lock;
  final MemberId id;
  final ClusterId cluster;
  final PeerUrls urls;
  Map<MemberId, PeerUrls> known = Map.of();
  long knownIndex;
  PeerUrls listenUrls;
  @Nullable String name;
  long keepEntries = 10_000;
  LongSupplier retainLogFrom = () -> Long.MAX_VALUE;
  int maxLearners = 1;
  @Nullable PeerTls tls;
  UnaryOperator<PeerUrls> urlMapper = UnaryOperator.identity();
  AuthTokens tokens = AuthTokens.DEFAULT;

  /**
   * Creates a configuration with default values.
   *
   * @param lock the data directory, from {@link EtcdReplica#lock}; held until the replica has
   *     stopped
   * @param id the ID with which the replica was added to the cluster as a learner
   * @param urls the peer URLs with which it was added
   */
  public ReplicaConfig(DirectoryLock lock, MemberId id, ClusterId cluster, PeerUrls urls) {
    this.lock = lock;
    this.id = id;
    this.cluster = cluster;
    this.urls = urls;
    this.listenUrls = urls;
  }

  /** Sets the members' peer URLs, which supersede those in the log up to an index. */
  public ReplicaConfig knownMembers(Map<MemberId, PeerUrls> members, long index) {
    this.known = Map.copyOf(members);
    this.knownIndex = index;
    return this;
  }

  /**
   * Sets the URLs to listen on for peer traffic. Default: the advertised URLs. Without mutual TLS,
   * any client that reaches one can act as a member. With it, an http URL serves only TLS too.
   */
  public ReplicaConfig listenUrls(PeerUrls listenUrls) {
    this.listenUrls = listenUrls;
    return this;
  }

  /** Sets the name in the member list. Default: null, to publish none. */
  public ReplicaConfig name(@Nullable String name) {
    this.name = name;
    return this;
  }

  /** Sets how many applied entries the log retains. Default: 10,000. */
  public ReplicaConfig keepEntries(long keepEntries) {
    this.keepEntries = keepEntries;
    return this;
  }

  /** Sets the first index that a reader of the log still needs; retained up to 2 GiB. */
  public ReplicaConfig retainLogFrom(LongSupplier retainLogFrom) {
    this.retainLogFrom = retainLogFrom;
    return this;
  }

  /** Sets the members' value of {@code --max-learners}. Default: 1. */
  public ReplicaConfig maxLearners(int maxLearners) {
    this.maxLearners = maxLearners;
    return this;
  }

  /** Sets the TLS configuration for https peer URLs. Default: null, for none. */
  public ReplicaConfig tls(@Nullable PeerTls tls) {
    this.tls = tls;
    return this;
  }

  /** Sets the mapping from a member's advertised URLs to those that the replica dials. */
  public ReplicaConfig urlMapper(UnaryOperator<PeerUrls> urlMapper) {
    this.urlMapper = urlMapper;
    return this;
  }

  /** Sets how to verify the cluster's tokens; JWTs need their public key. */
  public ReplicaConfig tokens(AuthTokens tokens) {
    this.tokens = tokens;
    return this;
  }
}
