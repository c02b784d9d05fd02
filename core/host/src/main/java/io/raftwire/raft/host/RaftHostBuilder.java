// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host;

import static io.raftwire.raft.node.internal.runtime.Arguments.check;
import static io.raftwire.raft.node.internal.runtime.Arguments.checkDuration;
import static io.raftwire.raft.node.internal.runtime.Arguments.required;

import io.raftwire.InternalApi;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.internal.RecorderGuard;
import io.raftwire.multiplex.MultiplexTransport;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.host.internal.DefaultRaftHost;
import io.raftwire.raft.host.internal.PlacementDriver;
import io.raftwire.raft.node.AbstractRaftBuilder;
import io.raftwire.raft.node.Membership;
import io.raftwire.raft.node.RaftNodeBuilder;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.runtime.Addressing;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.spi.HostRecorder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Configures a {@link RaftHost}. It needs a {@link #directory}, its {@link #url}, the {@link
 * #initialMembers} and a {@link #transport}. Not thread-safe. An invalid value causes an {@link
 * IllegalArgumentException} that names it.
 *
 * @param <C> the command type
 * @param <R> the result type
 * @param <S> the state machines' type
 */
public final class RaftHostBuilder<C, R extends @Nullable Object, S extends StateMachine<C, R>>
    extends AbstractRaftBuilder<RaftHostBuilder<C, R, S>> {

  private static final Profile PROFILE =
      new Profile(
          "host", Level.DEBUG, Addressing.BY_HOST, /* memoryParts= */ 16, /* piggyback= */ true);

  private final @Nullable MemberId id;
  private final GroupType<C, R, S> defaultType;
  private final List<GroupType<?, ?, ?>> types = new ArrayList<>();
  private MultiplexTransport.@Nullable Factory transport;
  private int replicas = 3;
  private String zone = "";
  private int priority = 1;
  private boolean balanceReplicas = true;
  private Duration deadHostTimeout = Duration.ofMinutes(10);
  private int maxConcurrentSnapshots = 4;
  private int threads = Math.clamp(Runtime.getRuntime().availableProcessors() - 1, 1, 8);
  private boolean balanceLeaders = true;
  private boolean quiescence = true;
  private HostRecorder recorder = HostRecorder.NONE;

  RaftHostBuilder(@Nullable MemberId id, LongFunction<S> stateMachines, Codecs<C, R, ?, ?> codecs) {
    super(
        Math.min(1L << 30, Runtime.getRuntime().maxMemory() / 4),
        Math.min(2L << 30, Runtime.getRuntime().maxMemory()));
    if (id != null) {
      checkId(id);
    }
    this.id = id;
    this.defaultType = new GroupType<>(group -> true, stateMachines, codecs);
  }

  /**
   * @hidden
   */
  @InternalApi
  @Override
  protected void checkId(MemberId id) {
    check(id.value() > 0 && id.value() <= RaftHost.MAX_ID, "host id", id, "1 to ffffffffffff");
  }

  /**
   * Adds a further type of group; see {@link GroupType}. A group has the first added type that
   * includes its id, and otherwise the type that was passed to {@link RaftHost#builder}.
   */
  public RaftHostBuilder<C, R, S> groupType(GroupType<?, ?, ?> type) {
    types.add(Objects.requireNonNull(type, "type"));
    return this;
  }

  /** Sets the factory of the transport, such as {@code HttpMultiplexTransport::create}. */
  public RaftHostBuilder<C, R, S> transport(MultiplexTransport.Factory transport) {
    this.transport = Objects.requireNonNull(transport, "transport");
    return this;
  }

  /**
   * Sets how many replicas a group gets that this host creates or restores without naming its
   * hosts, 1 to 255. While there are fewer hosts, the group has a replica on each. Default 3.
   */
  public RaftHostBuilder<C, R, S> replicas(int count) {
    check(count >= 1 && count <= 255, "replicas", count, "1 to 255");
    this.replicas = count;
    return this;
  }

  /**
   * Names the hosts that may fail together with this one, such as {@code "eu-1a"}. The replicas of
   * each group, and the voters of the catalog, are spread over the zones as evenly as possible. So
   * with three zones, the loss of one stops nothing. By default, a host is a zone by itself. The
   * zone may change with a restart, after which replicas move.
   *
   * @param name 1 to 63 letters, digits, dots, hyphens or underscores, like a label in Kubernetes
   */
  public RaftHostBuilder<C, R, S> zone(String name) {
    check(
        Objects.requireNonNull(name, "name").matches("[\\w.-]{1,63}"),
        "zone",
        '"' + name + '"',
        "1 to 63 letters, digits, dots, hyphens or underscores");
    this.zone = name;
    return this;
  }

  /**
   * Sets this host's preference as a leader, 0 to 1,000,000. Default 1. For example, give 2 to the
   * hosts of the zone that is closest to the clients.
   *
   * <p>Each group is led by the caught-up voter whose host has the highest priority, unless that
   * host is slow or has cut links. The leaderships are balanced among hosts of equal priority.
   * Unlike a {@linkplain RaftNodeBuilder#priority node} with 0, a host with 0 leads and serves
   * until a better one can take over. The priority moves no replica.
   */
  public RaftHostBuilder<C, R, S> priority(int priority) {
    check(priority >= 0 && priority <= 1_000_000, "priority", priority, "0 to 1,000,000");
    this.priority = priority;
    return this;
  }

  /**
   * Sets whether replicas move until the hosts' numbers differ by at most one, as far as the zones
   * allow. Default true. Without it, replicas still leave dead hosts and crowded zones. The setting
   * of the catalog's leader counts, so give all hosts the same.
   */
  public RaftHostBuilder<C, R, S> balanceReplicas(boolean enabled) {
    this.balanceReplicas = enabled;
    return this;
  }

  /**
   * Sets for how long a host may be down before its replicas are rebuilt on other hosts. Default 10
   * minutes; choose more than a restart takes. Time without a leader of the catalog does not count.
   * The setting of that leader counts, so give all hosts the same. The down times of a host add up
   * until it has run for as long as it was down and for 600 election timeouts, or else for twice
   * this time. A stall of its disk counts too. Rare short outages do not add up.
   *
   * <p>A host that has failed twice in that time is <i>suspect</i> until it has run for as long as
   * it was down, and for 30 election timeouts. From then on, each second takes 50 ms from the sum.
   * After a single long outage, a host is suspect only for the 30 election timeouts. A suspect host
   * gets a new group or a vote in the catalog only if there are too few others.
   *
   * @param timeout positive; it starts once all hosts have missed the reports for an election
   *     timeout
   */
  public RaftHostBuilder<C, R, S> deadHostTimeout(Duration timeout) {
    boolean valid = Objects.requireNonNull(timeout, "timeout").compareTo(Duration.ZERO) > 0;
    check(valid, "deadHostTimeout", timeout, "positive");
    this.deadHostTimeout = timeout;
    return this;
  }

  /**
   * Sets how many snapshots this host takes at a time, and also how many it sends and receives, 1
   * to 256. Default 4. A snapshot counts until its writer has returned, so a state machine or
   * writer that hangs can keep other groups from their snapshots. That is logged as a warning.
   *
   * <p>The snapshot of a durable store is taken when a transfer or a backup needs it, and a
   * checkpoint replaces it afterwards. If the volume has no space for twice this number of such
   * copies, the host sends one at a time. A slow receiver or a hung writer then delays the other
   * transfers; {@link RaftHost#stopGroup} or a leadership transfer releases those that wait for a
   * writer. If the volume has no space for two copies, a broken transfer gets a new snapshot.
   *
   * <p>Further snapshots wait without a timeout. Those that repair a group are sent first unless
   * they keep failing, and one receiver never gets all transfers. On a tight volume, large groups
   * write their snapshots one at a time, and a group waits until its older snapshots are deleted.
   */
  public RaftHostBuilder<C, R, S> maxConcurrentSnapshots(int count) {
    check(count >= 1 && count <= 256, "maxConcurrentSnapshots", count, "1 to 256");
    this.maxConcurrentSnapshots = count;
    return this;
  }

  /**
   * Sets the number of threads each for Raft, the state machines, file operations and results, 1 to
   * 256. Default: one less than the number of processors, but 1 to 8. Spare threads stand in for
   * those that state machines or subscribers block. There is also one thread for the log.
   *
   * <p>A blocked state machine costs one thread, and its group loses the leadership. Other groups
   * are delayed until a spare thread stands in, within half an election timeout. At 1,024 apply
   * threads, the other groups wait, and the host logs a warning.
   */
  public RaftHostBuilder<C, R, S> threads(int count) {
    check(count >= 1 && count <= 256, "threads", count, "1 to 256");
    this.threads = count;
    return this;
  }

  /**
   * Sets whether this host transfers leaderships to hosts that lead fewer groups. Default true.
   * Turn it off on all hosts to place leaders with {@link Membership#transferLeadership}. The hosts
   * even out the number of leaders, not their load. A host that is starting or stopping is given no
   * leaderships.
   */
  public RaftHostBuilder<C, R, S> balanceLeaders(boolean enabled) {
    this.balanceLeaders = enabled;
    return this;
  }

  /**
   * Sets whether idle groups stop their ticks and heartbeats until they are used. Default true.
   *
   * <p>A group with nothing pending becomes quiescent within four heartbeats. Any request wakes it,
   * without an added round trip. To detect failures, each host sends each other host one report per
   * heartbeat interval. When a host is silent for an election timeout, the replicas that rely on it
   * wake and can elect a leader. Safety never depends on quiescence, not even for lease reads.
   *
   * <p>Between hosts that have run at least 64 groups, the reports also replace most heartbeats of
   * busy groups. With {@code false}, every group sends its own.
   */
  public RaftHostBuilder<C, R, S> quiescence(boolean enabled) {
    this.quiescence = enabled;
    return this;
  }

  /** Sets the recorder of the measurements of the host, its groups and its transport. */
  public RaftHostBuilder<C, R, S> recorder(HostRecorder recorder) {
    this.recorder = Objects.requireNonNull(recorder, "recorder");
    return this;
  }

  /** Builds a host that is not started. Opens nothing and does not block. */
  public RaftHost<C, R, S> build() {
    checkCommandBytes(HostConfig.ALWAYS_ACCEPTED_BYTES);
    Duration heartbeat =
        heartbeatInterval != null
            ? heartbeatInterval
            : checkDuration(
                "heartbeatInterval, a fifth of electionTimeout", electionTimeout.dividedBy(5));
    PeerUrls ownUrls = required("url", urls);
    check(
        id != null || initialMembers.byId().isEmpty(),
        "initial members",
        initialMembers,
        "only URLs, or an id for this host too");
    HostConfig config =
        hostConfig(
            id,
            PROFILE,
            null,
            ownUrls,
            heartbeat,
            maxConcurrentSnapshots,
            threads,
            balanceLeaders,
            quiescence,
            RecorderGuard.of(
                HostRecorder.class, recorder, HostRecorder.NONE, "host " + label(id, ownUrls)));
    return new DefaultRaftHost<>(
        config,
        required("transport", transport),
        defaultType,
        types,
        initialMembers,
        new PlacementDriver.Settings(replicas, zone, priority, balanceReplicas, deadHostTimeout));
  }
}
