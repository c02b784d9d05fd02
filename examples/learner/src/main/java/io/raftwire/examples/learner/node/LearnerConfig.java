// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.learner.node;

import io.raftwire.PeerUrls;
import io.raftwire.examples.etcd.server.AuthTokens;
import io.raftwire.examples.learner.cluster.Enrolment;
import io.raftwire.examples.learner.cluster.Identity;
import io.raftwire.http.tls.PeerTls;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Configuration of a learner.
 *
 * @param name the name in the member list; null to publish none
 * @param keepEntries the number of committed entries that the log retains for subscribers that
 *     start at an earlier index
 * @param maxLearners the members' value of etcd's {@code --max-learners} flag
 * @param tls for https peer URLs, including non-Raft requests to members; null for none
 * @param urlMapper maps a member's advertised URLs to the URLs that this learner dials
 * @param auth how to verify the cluster's tokens; a cluster with JWTs needs their public key here
 */
public record LearnerConfig(
    Path dataDir,
    Identity identity,
    PeerUrls listenUrls,
    @Nullable String name,
    long keepEntries,
    int maxLearners,
    @Nullable PeerTls tls,
    UnaryOperator<PeerUrls> urlMapper,
    AuthTokens auth) {

  /** The default number of retained entries. */
  public static final long DEFAULT_KEEP_ENTRIES = 10_000;

  /** Returns a configuration with default values and without TLS. */
  public static LearnerConfig of(Path dataDir, Identity identity, PeerUrls listenUrls) {
    return new LearnerConfig(
        dataDir,
        identity,
        listenUrls,
        null,
        DEFAULT_KEEP_ENTRIES,
        Enrolment.DEFAULT_MAX_LEARNERS,
        null,
        UnaryOperator.identity(),
        AuthTokens.DEFAULT);
  }

  /** Returns a copy with the given URL mapper. */
  public LearnerConfig withUrlMapper(UnaryOperator<PeerUrls> newUrlMapper) {
    return new LearnerConfig(
        dataDir, identity, listenUrls, name, keepEntries, maxLearners, tls, newUrlMapper, auth);
  }

  /** Returns a copy with the given auth settings. */
  public LearnerConfig withAuth(AuthTokens newAuth) {
    return new LearnerConfig(
        dataDir, identity, listenUrls, name, keepEntries, maxLearners, tls, urlMapper, newAuth);
  }
}
