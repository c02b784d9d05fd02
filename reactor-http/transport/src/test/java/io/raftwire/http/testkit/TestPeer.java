// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.testkit;

import io.raftwire.ClusterId;
import io.raftwire.LinkFailure;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raftpb.Message;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One member in a conformance test: an in-process Raftwire transport, or a process that runs
 * another implementation. All methods may be called from any thread; tests poll for asynchronous
 * results.
 */
public interface TestPeer {

  /**
   * The implementation-independent configuration of a member.
   *
   * @param directory an empty directory for snapshot bodies; null if there are none
   */
  record Spec(
      MemberId id,
      @Nullable Path directory,
      ClusterId cluster,
      @Nullable String version,
      @Nullable Tls tls,
      @Nullable String socketUrl) {

    public static Spec of(long id, Path directory) {
      return new Spec(MemberId.of(id), directory, RaftwirePeer.CLUSTER, null, null, null);
    }

    public Spec cluster(ClusterId other) {
      return new Spec(id, directory, other, version, tls, socketUrl);
    }

    /** Returns a copy that advertises the given version. */
    public Spec version(String claimed) {
      return new Spec(id, directory, cluster, claimed, tls, socketUrl);
    }

    public Spec tls(Tls files) {
      return new Spec(id, directory, cluster, version, files, socketUrl);
    }

    /** Listens on a Unix domain socket instead of a TCP port. */
    public Spec socketUrl(String url) {
      return new Spec(id, directory, cluster, version, tls, url);
    }

    /** Returns the listen URL; the system chooses the port. */
    String listenUrl() {
      return socketUrl != null ? socketUrl : (tls == null ? "http" : "https") + "://127.0.0.1:0";
    }
  }

  /**
   * PEM files.
   *
   * @param mutual whether clients must present a certificate
   */
  record Tls(Path certificate, Path key, Path ca, boolean mutual) {}

  /** The body of a snapshot that was saved. */
  record Saved(long index, long bytes, String crc32) {}

  /** Returns the member's configuration. */
  Spec spec();

  /** The member's id. */
  default MemberId id() {
    return spec().id();
  }

  /** Returns the listen address, once the member has started. */
  String url();

  /** Returns the listen port. */
  default int port() {
    return PeerUrls.of(url()).urls().get(0).port();
  }

  /** Starts the member and returns once it listens. Add peers afterwards. */
  void start();

  /** Stops the member and returns once its resources are released. */
  void stop();

  /** Stops the member immediately, without a graceful shutdown if it is a process. */
  void kill();

  /** Makes another member its peer. */
  void addPeer(MemberId id, String url);

  /** Makes another member one that it talks to by POST only. */
  void addRemote(MemberId id, String url);

  /** Gives a peer another URL. */
  void updatePeer(MemberId id, String url);

  /** Removes a peer. */
  void removePeer(MemberId id);

  /** From now on the member counts as removed from the cluster. */
  void markRemoved(MemberId id);

  /** Whether the streams with the peer are up, both kinds and both ways. */
  boolean connected(MemberId peer);

  /** Whether it counts the peer as active. */
  boolean active(MemberId peer);

  /** How many active peers it counts. */
  int activePeers();

  /** Returns whether a probe of the peer has succeeded. A pause of the machine may fail others. */
  boolean probedHealthy(MemberId peer);

  /**
   * Returns the reasons for which peers have rejected it: {@code CLUSTER_ID}, {@code VERSION} or
   * {@code REMOVED}.
   */
  Set<LinkFailure.Reason> refusals();

  /** Offers a message; returns false if the member did not accept it. */
  boolean send(Message message);

  /**
   * Sends a snapshot with a body of random bytes.
   *
   * @param fromFile whether the bytes come from a file, for a member that sends files another way
   * @return completes with the body's CRC-32 when the peer has accepted it, or fails
   */
  CompletableFuture<String> sendSnapshot(Message snapshot, long bytes, boolean fromFile);

  /** The bodies it has saved, and deleted again. */
  Collection<Saved> saved();

  /** Returns the messages received for Raft, including proposals, in arrival order per stream. */
  Collection<Message> received();

  /** Clears the received messages. */
  void forgetReceived();

  /** Stops consuming messages from the transport until {@link #resumeReading}. */
  void pauseReading();

  /** Resumes consuming messages. */
  void resumeReading();

  /** Returns the number of messages accepted and then reported as dropped. */
  long reportedDrops();

  /** How often it reported a peer as unreachable, or a stream it wrote as lost. */
  long unreachableReports();
}
