// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.headers;

import io.netty.handler.codec.http.HttpHeaders;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.http.config.ProtocolVersion;
import io.raftwire.http.config.RaftHttpConfig;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The HTTP headers with which members identify themselves (rafthttp's {@code util.go}). */
public final class PeerHeaders {

  /** The body of a 412 response when the caller's version is incompatible with the local one. */
  public static final String INCOMPATIBLE_VERSION = "incompatible version";

  /** The body of a 412 response when the caller belongs to another cluster. */
  public static final String CLUSTER_ID_MISMATCH = "cluster ID mismatch";

  /** Marks a stream's response or a snapshot's request whose content is compressed. */
  public static final String ENCODING = "X-Raftwire-Encoding";

  /** The only value of {@link #ENCODING}. */
  public static final String DEFLATE = "deflate";

  private static final String SERVER_FROM = "X-Server-From";
  private static final String SERVER_VERSION = "X-Server-Version";
  private static final String MIN_CLUSTER_VERSION = "X-Min-Cluster-Version";
  private static final String CLUSTER_ID = "X-Etcd-Cluster-ID";
  private static final String CLUSTER_NAME = "X-Raftwire-Cluster-Name";
  private static final String PEER_URLS = "X-PeerURLs";
  private static final String RAFT_TO = "X-Raft-To";

  // Header values from unauthenticated clients may be logged, so they are truncated.
  private static final int MAX_LOGGED_CHARS = 40;

  private final RaftHttpConfig config;
  private final String nameHash;
  private volatile @Nullable PeerUrls advertisedUrls;

  /** Creates the headers of the local member, given a host's cluster name or "". */
  public PeerHeaders(RaftHttpConfig config, String clusterName) {
    this.nameHash = hash(clusterName);
    this.config = config;
    this.advertisedUrls = config.advertisedUrls();
  }

  // ---- local member -----------------------------------------------------------------------------

  /** Advertises the bound listen URLs, unless advertised URLs are configured. */
  public void listeningAt(PeerUrls urls) {
    if (config.advertisedUrls() == null) {
      advertisedUrls = urls;
    }
  }

  /** Returns the URLs advertised to peers, or null if there are none. */
  public @Nullable PeerUrls advertisedUrls() {
    return advertisedUrls;
  }

  /** Sets the headers that every request of the local member carries. */
  public void identify(HttpHeaders headers) {
    headers.set(SERVER_FROM, config.id().toString());
    headers.set(SERVER_VERSION, config.serverVersion().toString());
    headers.set(MIN_CLUSTER_VERSION, ProtocolVersion.MIN_CLUSTER.toString());
    headers.set(CLUSTER_ID, config.clusterId().toString());
    if (!nameHash.isEmpty()) {
      headers.set(CLUSTER_NAME, nameHash);
    }
    PeerUrls urls = advertisedUrls;
    if (urls != null) {
      headers.set(PEER_URLS, urls.toString());
    }
  }

  /** Sets the headers that every response of the local member carries. */
  public void identifyResponse(HttpHeaders headers) {
    headers.set(CLUSTER_ID, config.clusterId().toString());
    headers.set(SERVER_VERSION, config.serverVersion().toString());
  }

  /** Removes the local member's URLs from a request, so that the receiver does not dial them. */
  public static void omitPeerUrls(HttpHeaders headers) {
    headers.remove(PEER_URLS);
  }

  /** Sets the intended recipient of a stream request. */
  public static void to(HttpHeaders headers, MemberId peer) {
    headers.set(RAFT_TO, peer.toString());
  }

  // ---- remote member ----------------------------------------------------------------------------

  /** Returns the sender's id, or null if the header is missing or invalid. */
  public static @Nullable MemberId from(HttpHeaders headers) {
    String from = headers.get(SERVER_FROM);
    if (from == null) {
      return null;
    }
    try {
      return MemberId.parse(from);
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  /** Returns whether the content is compressed. */
  public static boolean isCompressed(HttpHeaders headers) {
    return DEFLATE.equals(headers.get(ENCODING));
  }

  /** Returns the sender's peer URLs unparsed, or null. */
  public static @Nullable String peerUrls(HttpHeaders headers) {
    return headers.get(PEER_URLS);
  }

  /** Returns the intended recipient, truncated if too long for an id; empty if absent. */
  public static String to(HttpHeaders headers) {
    return truncate(headers.get(RAFT_TO, ""));
  }

  /** Returns the remote member's cluster id, truncated if too long for an id; empty if absent. */
  public static String clusterId(HttpHeaders headers) {
    return truncate(headers.get(CLUSTER_ID, ""));
  }

  /** Returns whether the sender names the local member's cluster. */
  public static boolean isOfCluster(HttpHeaders headers, RaftHttpConfig config) {
    return clusterId(headers).equals(config.clusterId().toString());
  }

  /** Returns whether the sender's cluster name is the given one, or either of them is empty. */
  public static boolean matchesName(HttpHeaders headers, String clusterName) {
    String remote = headers.get(CLUSTER_NAME);
    return remote == null || clusterName.isEmpty() || remote.equals(hash(clusterName));
  }

  // A name may have characters that a header cannot carry.
  private static String hash(String name) {
    return name.isEmpty()
        ? ""
        : UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).toString();
  }

  private static String truncate(String text) {
    return text.length() <= MAX_LOGGED_CHARS ? text : text.substring(0, MAX_LOGGED_CHARS) + "…";
  }

  /** Returns the remote member's version. */
  public static ProtocolVersion serverVersion(HttpHeaders headers) {
    return version(headers.get(SERVER_VERSION));
  }

  /** Returns the minimum version that the remote member accepts. */
  public static ProtocolVersion minClusterVersion(HttpHeaders headers) {
    return version(headers.get(MIN_CLUSTER_VERSION));
  }

  // A missing version is 2.0.0, as in rafthttp. An invalid one is treated as missing.
  private static ProtocolVersion version(@Nullable String text) {
    if (text == null) {
      return ProtocolVersion.ABSENT;
    }
    try {
      return ProtocolVersion.parse(text);
    } catch (IllegalArgumentException e) {
      return ProtocolVersion.ABSENT;
    }
  }
}
