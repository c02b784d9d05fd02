// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node;

import static io.raftwire.raft.node.internal.runtime.Arguments.atLeast;
import static io.raftwire.raft.node.internal.runtime.Arguments.checkDuration;
import static io.raftwire.raft.node.internal.runtime.Arguments.required;

import io.raftwire.InternalApi;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.group.ClientPort;
import io.raftwire.internal.LogLimiter;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.internal.rules.CatchUpEntries;
import io.raftwire.raft.node.internal.concurrent.SupervisedEnvironment;
import io.raftwire.raft.node.internal.membership.InitialMembers;
import io.raftwire.raft.node.internal.runtime.Addressing;
import io.raftwire.raft.node.internal.runtime.Arguments;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.internal.runtime.OwnId;
import io.raftwire.raft.node.internal.runtime.SystemEnvironment;
import io.raftwire.raft.node.internal.session.SessionBudget;
import io.raftwire.raft.node.spi.DirectoryLock;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.node.spi.HostRecorder;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * The settings that {@link RaftNodeBuilder} and {@code RaftHostBuilder} have in common. On a host,
 * they apply to each group unless noted.
 *
 * @param <B> the type of the builder
 */
@SuppressWarnings(
    "exports") // The protected members are only for the builders of a node and of a host.
public abstract class AbstractRaftBuilder<B extends AbstractRaftBuilder<B>> {
  @Nullable Path directory;

  /**
   * For the builders of a node and of a host.
   *
   * @hidden
   */
  @InternalApi protected @Nullable PeerUrls urls;

  /**
   * For the builders of a node and of a host.
   *
   * @hidden
   */
  @InternalApi protected InitialMembers initialMembers = InitialMembers.NONE;

  private String clusterName = "";
  private int applicationVersion;

  /**
   * For the builders of a node and of a host.
   *
   * @hidden
   */
  @InternalApi protected @Nullable Duration heartbeatInterval;

  /**
   * For the builders of a node and of a host.
   *
   * @hidden
   */
  @InternalApi protected Duration electionTimeout = Duration.ofSeconds(1);

  private Duration requestTimeout = Duration.ofSeconds(7);
  private int maxCommandBytes = 4 << 20;
  private long memoryBytes;
  private int retainedRequestIds = 100_000;
  private long snapshotCount = 100_000;
  private Duration minSnapshotInterval = Duration.ofSeconds(10);
  private long snapshotCatchUpEntries = CatchUpEntries.DEFAULT;
  private Duration feedRetention = Duration.ofSeconds(10);
  private boolean hasFeedRetention;
  private long maxLogBytes;
  private @Nullable Environment environment;
  @Nullable ClientPort clientPort;
  private @Nullable InstantSource clock;

  /**
   * For the builders of a node and of a host.
   *
   * @hidden
   */
  @InternalApi
  protected AbstractRaftBuilder(long memoryBytes, long maxLogBytes) {
    this.memoryBytes = memoryBytes;
    this.maxLogBytes = maxLogBytes;
  }

  @SuppressWarnings("unchecked") // Both subclasses pass their own type.
  private B self() {
    return (B) this;
  }

  /**
   * Sets this member's or host's own directory, which is created if it is missing.
   *
   * <p>Never start a member from an older copy of its directory, because that is not reliably
   * detected. Replace the member, or restore a backup.
   *
   * <p>The file system must meet these conditions:
   *
   * <ul>
   *   <li>It supports fsync on directories. Otherwise the start fails with "cannot fsync". On
   *       Windows, Java cannot fsync a directory, so a power loss may undo a recent rename.
   *   <li>After a power loss, a file shows no bytes that were never written to it. ext4 with {@code
   *       data=writeback} can show such bytes, and the start would refuse the log as damaged.
   * </ul>
   *
   * <p>The directory has these entries:
   *
   * <ul>
   *   <li>{@code raft.identity} names the owner, and how far the log is known to reach, so that a
   *       lost log is detected.
   *   <li>{@code raft.lock} keeps a second process out.
   *   <li>{@code raft.ballast} holds space that the member frees if another process fills the
   *       volume.
   *   <li>{@code raft.backup} is a backup that founds a cluster at the next start, and is then
   *       deleted. It is a symbolic link if the backup exceeds a quarter of the free space.
   *   <li>{@code log/<number>.seg} is the write-ahead log of all groups, with each group's identity
   *       and tombstone.
   *   <li>{@code snapshots/<group>} has a group's snapshots. Its name has the suffix {@code .<n>}
   *       after the group was removed here n times. In it, {@code <index>.partial} and {@code
   *       .previous} only shorten a transfer, and may be deleted. The file {@code skips} lists the
   *       command at which the state machine has failed, and those that an operator has skipped.
   *   <li>{@code state} is the store of a {@link DurableStateMachine}. On a host, it has a
   *       subdirectory for each replica.
   *   <li>{@code removed-<n>} has the data of a member that its cluster has removed. Delete it when
   *       you no longer need it.
   *   <li>{@code ended/<group>-<cluster>-<member>} is a replica that a host has set aside. A force
   *       has superseded it, or it was replaced in a group that has since lost its majority, or it
   *       is a copy that the catalog has refused. Delete it when you no longer need it.
   * </ul>
   */
  public B directory(Path directory) {
    this.directory = Objects.requireNonNull(directory, "directory");
    return self();
  }

  /**
   * Sets the URL at which peers reach this member or host, such as {@code
   * https://raft-0.raft:2380}; or several, comma-separated. If it differs from that of the last
   * start, the peers and the stored members follow. Default for a node: the entry with its id in
   * the initial members.
   */
  public B url(String url) {
    return urls(Arguments.parse("url", url, PeerUrls::parse));
  }

  /** Sets the {@link #url}. */
  public B urls(PeerUrls urls) {
    this.urls = Objects.requireNonNull(urls, "urls");
    return self();
  }

  /**
   * Sets the URLs of the members or hosts with which the cluster is founded. All get the same
   * value, including those that are added later.
   *
   * <p>A member with an empty directory asks these URLs. If a cluster runs there, the member joins
   * it, in place of the member that had its {@link #url}. Otherwise it waits, and logs what for. It
   * never founds a cluster by itself; see {@link RaftNode#found}.
   *
   * <p>A member that has data uses the URLs only to find peers whose addresses have changed. So the
   * value may change at any restart after the founding.
   *
   * @param members such as {@code https://a:2380,https://b:2380,https://c:2380}. To fix the ids,
   *     write {@code 1=https://a:2380,2=https://b:2380,3=https://c:2380}, with hexadecimal ids.
   */
  public B initialMembers(String members) {
    return initialMembers(Arguments.parse("members", members, InitialMembers::parse));
  }

  /** Sets the {@link #initialMembers(String)}, with their ids. */
  public B initialMembers(Map<MemberId, PeerUrls> members) {
    return initialMembers(InitialMembers.of(Arguments.noNulls("members", members)));
  }

  private B initialMembers(InitialMembers members) {
    members.byId().keySet().forEach(this::checkId);
    this.initialMembers = members;
    return self();
  }

  /**
   * For the builders of a node and of a host.
   *
   * @hidden
   */
  @InternalApi
  protected abstract void checkId(MemberId id);

  /**
   * Sets a name that keeps deployments apart, such as {@code ledger-production}, of up to 128
   * characters. A member with an empty directory founds or joins a cluster only with members of the
   * same name, and a directory that was used with another name is refused. Without names, an
   * outdated DNS record can lead an empty member into another deployment. Default: none.
   *
   * <p>The name also keeps two deployments of hosts apart whose given ids overlap.
   */
  public B clusterName(String name) {
    Objects.requireNonNull(name, "name");
    Arguments.check(name.length() <= 128, "clusterName", name, "at most 128 characters");
    this.clusterName = name;
    return self();
  }

  /**
   * Sets the version of the application, at least 0. Raise it with each release that can apply a
   * new kind of command, and let {@link Codec#applicationVersion} name it for those commands. If
   * the log has another version for this member, the member publishes this one with one entry, as
   * soon as there is a leader. A host does so in each group that it runs. Default 0.
   *
   * <p>A command waits until all members have published its version, including learners and stopped
   * members. A member counts as 0 until it has published one, so start an added member soon. If
   * many commands wait, further ones fail with {@code OVERLOADED}. A waiting command delays no
   * others, except the later ones of its {@code proposeAll}. A query does not wait, so send a new
   * kind of query only after all members have its version.
   *
   * <p>A handle sends the version that its own codec names, and other clients send a header. A
   * replica refuses the request as invalid if its codec names a higher version than the client did.
   * So a host of an older release never authorizes a request that it does not understand. But a
   * replica of an older release cannot notice that a client has omitted the version. If a client
   * may omit it, let the codec refuse whatever it does not know, such as unknown protobuf fields.
   */
  public B applicationVersion(int version) {
    this.applicationVersion = (int) atLeast(0, "applicationVersion", version);
    return self();
  }

  /**
   * Sets the interval of the leader's heartbeats, at least 1 ms. Default: 100 ms for a node, and a
   * fifth of the election timeout for a host, where heartbeats are much of the cost of many awake
   * groups.
   *
   * <p>The members may have different values. A follower whose election timeout is too short for
   * the leader's interval requests further heartbeats.
   */
  public B heartbeatInterval(Duration interval) {
    this.heartbeatInterval = checkDuration("heartbeatInterval", interval);
    return self();
  }

  /**
   * Sets how long a follower waits for the leader before it campaigns; the actual time is random,
   * up to twice as long. A multiple of the heartbeat interval, at least twice. Default 1 s. A
   * leader whose fsync takes two election timeouts, or whose state machine makes no progress for
   * three, transfers the leadership.
   *
   * <p>At its first start with a shorter timeout, a member does not vote until the earlier timeout
   * has passed.
   *
   * <p>The members may have different values. The leader's lease is the shortest time for which a
   * follower has promised not to vote.
   *
   * <p>Below 300 ms, replacing a stalled connection can take more than three election timeouts.
   */
  public B electionTimeout(Duration timeout) {
    this.electionTimeout = checkDuration("electionTimeout", timeout);
    return self();
  }

  /** Sets how long a request may take, including retries. Default 7 s, as in etcd. */
  public B requestTimeout(Duration timeout) {
    this.requestTimeout = checkDuration("requestTimeout", timeout);
    return self();
  }

  /**
   * Sets the maximum size of an encoded command that this member proposes. Default 4 MiB. It may be
   * up to 14 MiB, which every member accepts from its peers, whatever its own settings and heap.
   *
   * <p>A member of a foreign cluster may have up to 512 MiB. It accepts the larger of that value
   * and about a sixteenth of its heap.
   */
  public B maxCommandBytes(int bytes) {
    this.maxCommandBytes = (int) atLeast(1, "maxCommandBytes", bytes);
    return self();
  }

  /**
   * Checks the size of a command against the maximum for the kind of cluster that is built.
   *
   * @hidden
   */
  @InternalApi
  protected final void checkCommandBytes(int max) {
    Arguments.check(maxCommandBytes <= max, "maxCommandBytes", maxCommandBytes, "1 to " + max);
  }

  /**
   * Sets the heap budget in bytes, at least 4096. A quarter each is for pending requests and the
   * log's index and cache, and an eighth each for unwritten entries, entries being applied, the
   * transport and stored results; each admits one larger item. The sessions of clients may take
   * half as much in addition, request ids as much again, and the recent events of feeds a
   * sixteenth. The commands that other members have forwarded count as pending requests while they
   * wait at the leader; on a single node they have another quarter. On a host, the budget is for
   * all groups together, and one group can take only a part. A larger request of more than 4 KiB is
   * refused while it would leave the other groups less than a quarter of the bytes for requests.
   * Default: an eighth of the maximum heap up to 192 MiB for a node, and a quarter up to 1 GiB for
   * a host.
   *
   * <p>A client or a host has one <i>session</i> in each group to which it proposes. The session
   * stores the outcomes that a retry may need. Closing the client releases them. Otherwise the
   * session expires ten minutes after its last command, by the replicated time.
   *
   * <p>When the memory for sessions runs short, those that have been idle for 15 s expire. A retry
   * after a longer outage may then fail with {@code RESULT_UNAVAILABLE}. If the sessions in use
   * still exceed the group's share, the group drops its oldest outcomes. It also drops the least
   * recently used sessions of the principal that has the most sessions. A group always has capacity
   * for 16 sessions and 256 outcomes. An early eviction logs a warning.
   */
  public B memoryBytes(long bytes) {
    this.memoryBytes = atLeast(4096, "memoryBytes", bytes);
    return self();
  }

  /**
   * Sets how many of the latest request ids a group remembers for more than the guaranteed 30 s, at
   * about 250 bytes of heap each. Each command carries its proposer's value, so all members expire
   * the same ids. If the ids of handles and clients exceed a group's share of {@link #memoryBytes},
   * it keeps fewer, but at least 1,000, and logs that. Default 100,000, at most 1,000,000.
   */
  public B retainedRequestIds(int count) {
    int max = SessionBudget.MAX_REQUEST_IDS;
    Arguments.check(count >= 1 && count <= max, "retainedRequestIds", count, "1 to " + max);
    this.retainedRequestIds = count;
    return self();
  }

  /**
   * Sets the number of applied commands and other entries that triggers a snapshot. The default is
   * 100,000, or those of the last 10 seconds if they are more, so that a fast group does not write
   * snapshots all the time. The size of the log also triggers snapshots.
   */
  public B snapshotCount(long commands) {
    this.snapshotCount = atLeast(1, "snapshotCount", commands);
    this.minSnapshotInterval = Duration.ZERO;
    return self();
  }

  /**
   * Sets how many entries before a snapshot stay in the log for slow followers. Except for up to
   * 256 of the oldest, they serve feeds too. Default 5,000.
   *
   * <p>Concurrent commands share an entry of up to 64 KiB.
   */
  public B snapshotCatchUpEntries(long entries) {
    this.snapshotCatchUpEntries = atLeast(0, "snapshotCatchUpEntries", entries);
    this.feedRetention = hasFeedRetention ? feedRetention : Duration.ZERO;
    return self();
  }

  /**
   * Sets for how long a command stays in the log, so that a feed can resume there; at least 0. That
   * is the replicated time, and it holds across restarts. The {@link #snapshotCatchUpEntries} stay
   * in any case, so a group with few commands has a much longer history.
   *
   * <p>{@link #maxLogBytes} takes precedence: a log that reaches half of that size loses up to
   * three quarters of its history.
   *
   * <p>The default is 10 s, which covers a failover. It is 0 if you set {@code
   * snapshotCatchUpEntries}. A foreign cluster has no time, and ignores this setting.
   */
  public B feedRetention(Duration retention) {
    Objects.requireNonNull(retention, "retention");
    Arguments.check(!retention.isNegative(), "feedRetention", retention, "at least 0");
    this.feedRetention = retention;
    this.hasFeedRetention = true;
    return self();
  }

  /**
   * Sets the size in bytes above which the log is compacted regardless of slow followers and
   * readers, at least 4096. An eighth of it in applied entries triggers a snapshot. Default 2 GiB,
   * and for a host at most the maximum heap. A lower size applies if the log's index would exceed
   * its share of {@link #memoryBytes}. Above it, a replica whose state machine hangs refuses
   * commands.
   *
   * <p>For a member that is receiving a snapshot or catching up after it, the leader's log may grow
   * beyond this size, up to a third of the volume's available space.
   *
   * <p>The volume should have three times this size free, and 256 MiB. Otherwise the start logs a
   * warning, and a third of the available space takes the place of this size.
   *
   * <p>On a host, this is the size of the shared log. From half of it on, the oldest segments are
   * reclaimed: groups with many entries there take snapshots in turn, and what remains is
   * rewritten. The entries of stopped groups stay. If many groups write small commands, the log's
   * index takes about a tenth of the log's size.
   *
   * <p><b>The log never fills its volume.</b> The member refuses commands first, while reads and
   * changes of members go on. A volume needs three times this size, twice the size of the
   * snapshots, the store of a {@link DurableStateMachine}, and a reserve. The reserve is a tenth of
   * the volume, but at most 256 MiB. The <i>available</i> space is the log's size plus the free
   * space, less the reserve.
   *
   * <ul>
   *   <li>If the log exceeds a third of the available space, a slow or dead follower holds no
   *       entries back.
   *   <li>If it exceeds half, the member is <i>short of space</i>. It logs a warning, is not ready,
   *       and refuses commands with {@code OVERLOADED}. The other half remains for the next
   *       snapshot. A member is also short of space if its snapshots keep failing, so that the
   *       log's index outgrows its memory.
   *   <li>If it exceeds about two thirds, the member also drops the commands that other members
   *       have accepted, and so falls behind. If that leaves no quorum, a new leader commits
   *       nothing, and serves no reads.
   * </ul>
   *
   * <p>A leader that is short of space transfers the leadership, provided that a quorum of voters
   * has space. Otherwise all members refuse commands. A command that a follower forwarded before it
   * knew of the shortage may time out instead. {@code proposeAll} slows its producer instead of
   * failing, and deadlines wait. Both continue within three election timeouts once there is space.
   * The members of a foreign cluster do not report their space, so each refuses commands only for
   * its own volume.
   *
   * <p>A member refuses to receive a snapshot that would use the reserve, and the leader retries
   * with a backoff. But a snapshot that the member writes itself can fill the volume until its
   * writer fails, and so can another process. A write to the log at that moment terminates the
   * member. It loses nothing, and restarts on the full volume with the space of {@code
   * raft.ballast}.
   */
  public B maxLogBytes(long bytes) {
    this.maxLogBytes = atLeast(4096, "maxLogBytes", bytes);
    return self();
  }

  /**
   * Opens a port for a {@link io.raftwire.raft.client.RaftClient} or any HTTP client, such as
   * {@code RaftHttpClientPort.at("http://127.0.0.1:2379")}. It serves commands, queries, watches
   * and, if it allows them, feeds of all groups, wherever their replicas are, and nothing else.
   * Default: none.
   */
  public B clientPort(ClientPort port) {
    this.clientPort = Objects.requireNonNull(port, "port");
    return self();
  }

  /**
   * Replaces this member's wall clock, for tests that advance {@link StateMachine.Context#time}.
   * The time then stands still while the clocks do, or are earlier. It follows a jump once a
   * majority has reported it, or at once with an {@link Environment.SharedClock}. Timeouts and
   * elections do not use the clock. It is called on the node's threads, so it must not block.
   */
  public B clock(InstantSource clock) {
    this.clock = Objects.requireNonNull(clock, "clock");
    return self();
  }

  /**
   * Replaces the threads, clock and randomness. Default: the node's or host's own daemon threads.
   */
  public B environment(Environment environment) {
    this.environment = Objects.requireNonNull(environment, "environment");
    return self();
  }

  /**
   * Returns the name of a member or host in its threads' names, where the id comes too late.
   *
   * @hidden
   */
  @InternalApi
  protected static String label(@Nullable MemberId id, PeerUrls urls) {
    return id != null ? id.toString() : "port" + urls.urls().get(0).port();
  }

  /**
   * The defaults and constants in which a single node differs from a host of many groups.
   *
   * @hidden
   */
  @InternalApi
  protected record Profile(
      String noun, Level routine, Addressing addressing, int memoryParts, boolean piggyback) {
    public Profile {}
  }

  /**
   * For the builders of a node and of a host.
   *
   * @hidden
   */
  @InternalApi
  protected HostConfig hostConfig(
      @Nullable MemberId id,
      Profile profile,
      @Nullable DirectoryLock lock,
      PeerUrls ownUrls,
      Duration heartbeat,
      int snapshots,
      int threads,
      boolean balanceLeaders,
      boolean quiescence,
      HostRecorder recorder) {
    Arguments.checkTicks(heartbeat, electionTimeout);
    SupervisedEnvironment supervised =
        new SupervisedEnvironment(
            environment != null ? environment : new SystemEnvironment(label(id, ownUrls)),
            profile.noun() + " " + label(id, ownUrls));
    return new HostConfig(
        OwnId.of(id),
        profile.noun(),
        profile.routine(),
        new LogLimiter(50, LogLimiter.INTERVAL, supervised::nanoTime),
        profile.addressing(),
        lock != null ? lock.directory() : required("directory", directory),
        lock,
        ownUrls,
        clusterName,
        applicationVersion,
        heartbeat,
        electionTimeout,
        requestTimeout,
        maxCommandBytes,
        memoryBytes,
        memoryBytes / profile.memoryParts(),
        retainedRequestIds,
        snapshotCount,
        minSnapshotInterval,
        snapshotCatchUpEntries,
        feedRetention,
        maxLogBytes,
        snapshots,
        threads,
        profile.piggyback(),
        balanceLeaders,
        quiescence,
        recorder,
        clock,
        clientPort,
        supervised);
  }
}
