// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node;

import static io.raftwire.raft.node.internal.runtime.Arguments.atLeast;
import static io.raftwire.raft.node.internal.runtime.Arguments.check;
import static io.raftwire.raft.node.internal.runtime.Arguments.parse;
import static io.raftwire.raft.node.internal.runtime.Arguments.required;

import io.raftwire.InternalApi;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.TransportFactory;
import io.raftwire.internal.RecorderGuard;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.node.internal.foreign.ClusterMode;
import io.raftwire.raft.node.internal.lifecycle.NodeSpec;
import io.raftwire.raft.node.internal.membership.Origin;
import io.raftwire.raft.node.internal.peers.KnownUrls;
import io.raftwire.raft.node.internal.runtime.Addressing;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.spi.DirectoryLock;
import io.raftwire.raft.node.spi.ForeignCluster;
import io.raftwire.raft.node.spi.ForeignNode;
import io.raftwire.raft.node.spi.HostRecorder;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Configures a {@link RaftNode}. It needs a {@link #directory}, a {@link #transport}, its {@link
 * #url} and the {@link #initialMembers}. Not thread-safe. An invalid value causes an {@link
 * IllegalArgumentException} that names it.
 *
 * @param <C> the command type
 * @param <R> the result type
 * @param <S> the state machine's type
 */
public final class RaftNodeBuilder<C, R extends @Nullable Object, S extends StateMachine<C, R>>
    extends AbstractRaftBuilder<RaftNodeBuilder<C, R, S>> {

  private static final Profile PROFILE =
      new Profile(
          "member", Level.INFO, Addressing.BY_MEMBER, /* memoryParts= */ 4, /* piggyback= */ false);

  private final @Nullable MemberId id;
  private final S stateMachine;
  private final Codecs<C, R, ?, ?> codecs;
  private @Nullable TransportFactory transport;
  private List<PeerUrls> seeds = List.of();
  private boolean learner;
  private boolean forceNewCluster;
  private int priority = Member.DEFAULT_PRIORITY;
  private NodeRecorder recorder = NodeRecorder.NONE;

  RaftNodeBuilder(@Nullable MemberId id, S stateMachine, Codecs<C, R, ?, ?> codecs) {
    super(Math.min(192L << 20, Runtime.getRuntime().maxMemory() / 8), 2L << 30);
    if (id != null) {
      checkId(id);
    }
    this.id = id;
    this.stateMachine = Objects.requireNonNull(stateMachine, "stateMachine");
    this.codecs = Objects.requireNonNull(codecs, "codecs");
  }

  /** Sets the factory of the transport, such as {@code RaftHttpTransport.factory()}. */
  public RaftNodeBuilder<C, R, S> transport(TransportFactory transport) {
    this.transport = Objects.requireNonNull(transport, "transport");
    return this;
  }

  /**
   * Sets where to join a running cluster, in place of the {@link #initialMembers}. This member
   * cannot be a founder, and {@code start} completes only when it has joined.
   *
   * @param url the URL of any member, or several, comma-separated
   */
  public RaftNodeBuilder<C, R, S> join(String url) {
    this.seeds = Origin.split(parse("url", url, PeerUrls::parse));
    return this;
  }

  /**
   * Sets whether this member stays a learner if it adds itself to a running cluster. Default false:
   * it is promoted once it has caught up and the leader can dial it.
   */
  public RaftNodeBuilder<C, R, S> learner(boolean learner) {
    this.learner = learner;
    return this;
  }

  /**
   * Sets this member's preference as the leader. A leader transfers the leadership to a caught-up
   * voter with a higher priority. A voter with 0 is elected only if its longer log blocks the
   * election of the others, or if one of those runs and none is elected for four election timeouts.
   * That time doubles with each such election, up to 64. It then transfers the leadership at once,
   * without becoming {@link NodeStatus#readyToLead}; it keeps the leadership only if no voter has a
   * higher priority. Default 1.
   */
  public RaftNodeBuilder<C, R, S> priority(int priority) {
    this.priority = (int) atLeast(0, "priority", priority);
    return this;
  }

  /**
   * Sets whether a member of a {@linkplain #build(ForeignCluster) foreign cluster} removes all
   * others at each start, like etcd's {@code --force-new-cluster}. Default false.
   */
  public RaftNodeBuilder<C, R, S> forceNewCluster(boolean force) {
    this.forceNewCluster = force;
    return this;
  }

  /** Sets the recorder of the node's and its transport's measurements. Default: none. */
  public RaftNodeBuilder<C, R, S> recorder(NodeRecorder recorder) {
    this.recorder = Objects.requireNonNull(recorder, "recorder");
    return this;
  }

  /** Builds a node that is not started. Opens nothing and does not block. */
  public RaftNode<C, R, S> build() {
    check(
        !forceNewCluster,
        "forceNewCluster",
        true,
        "false; a cluster of Raftwire nodes is forced with RaftFiles.forceNewCluster");
    checkCommandBytes(HostConfig.ALWAYS_ACCEPTED_BYTES);
    return host(ClusterMode.NATIVE, KnownUrls.NONE, null).node();
  }

  /** Builds a member of a cluster of another implementation, which cannot {@link #join}. */
  public ForeignNode<C, R, S> build(ForeignCluster cluster) {
    Objects.requireNonNull(cluster, "cluster");
    checkCommandBytes(512 << 20);
    check(clientPort == null, "clientPort", "set", "none in a foreign cluster");
    check(id != null, "member id", "not given", "one for a foreign cluster");
    check(seeds.isEmpty(), "join", "set", "neither initial members nor a foreign cluster with it");
    check(
        initialMembers.isEmpty() || initialMembers.byId().containsKey(id),
        "member id",
        String.valueOf(id),
        "one of the initial members " + initialMembers);

    KnownUrls known = new KnownUrls(cluster.knownMembers(), cluster.knownIndex());
    return new DefaultForeignNode<>(host(new ClusterMode.Foreign(cluster), known, cluster.lock()));
  }

  private SingleGroupHost<C, R, S> host(
      ClusterMode mode, KnownUrls known, @Nullable DirectoryLock lock) {
    check(
        seeds.isEmpty() || initialMembers.isEmpty(),
        "join",
        "set",
        "neither initial members nor a foreign cluster with it");
    Map<MemberId, PeerUrls> listed = initialMembers.byId();
    check(
        id != null || listed.isEmpty(),
        "initial members",
        initialMembers,
        "only URLs, or an id for this member too");
    PeerUrls ownUrls = required("url", urls != null || id == null ? urls : listed.get(id));
    NodeRecorder own =
        RecorderGuard.of(
            NodeRecorder.class, recorder, NodeRecorder.NONE, "node " + label(id, ownUrls));
    HostConfig host =
        hostConfig(
            id,
            PROFILE,
            lock,
            ownUrls,
            Objects.requireNonNullElse(heartbeatInterval, Duration.ofMillis(100)),
            /* snapshots= */ 4,
            /* threads= */ 1,
            /* balanceLeaders= */ false,
            /* quiescence= */ false,
            new HostRecorder() {
              @Override
              public void synced(Duration duration, int entries) {
                own.synced(duration, entries);
              }

              @Override
              public void clocks(Optional<Duration> offset, Duration timeAhead) {
                own.clocks(offset, timeAhead);
              }
            });
    NodeContext node =
        new NodeContext(
            host,
            DataDirectory.DEFAULT_GROUP,
            host.ownId(),
            ownUrls,
            priority,
            own,
            member -> host.directory().resolve(DataDirectory.STATE),
            mode.remedy());
    Origin.Backup source =
        new Origin.Backup(host.directory().resolve(DataDirectory.BACKUP), null, true);
    Origin origin = new Origin(initialMembers, seeds, !learner, known, source);
    return new SingleGroupHost<>(
        new NodeSpec<>(
            node, origin, mode, stateMachine, codecs, /* discovers= */ mode.fixedCluster() == null),
        required("transport", transport),
        forceNewCluster);
  }

  /**
   * @hidden
   */
  @InternalApi
  @Override
  protected void checkId(MemberId id) {
    check(id.value() > 0 || id.value() < -2, "member id", id, "1 to fffffffffffffffd");
  }
}
