// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.lifecycle;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.SendOutcome;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.AbstractRaftBuilder;
import io.raftwire.raft.node.ClusterStatus;
import io.raftwire.raft.node.DurableStateMachine;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.foreign.ClusterMode;
import io.raftwire.raft.node.internal.loop.Mailbox;
import io.raftwire.raft.node.internal.membership.InitialMembers;
import io.raftwire.raft.node.internal.membership.MemberChanges;
import io.raftwire.raft.node.internal.membership.NativeMemberFormat;
import io.raftwire.raft.node.internal.membership.Origin;
import io.raftwire.raft.node.internal.peers.HostTransport;
import io.raftwire.raft.node.internal.peers.KnownUrls;
import io.raftwire.raft.node.internal.peers.ReplicaEndpoint;
import io.raftwire.raft.node.internal.proto.HeartbeatExtension;
import io.raftwire.raft.node.internal.proto.MemberReport;
import io.raftwire.raft.node.internal.proto.Notice;
import io.raftwire.raft.node.internal.proto.SnapshotHeader;
import io.raftwire.raft.node.internal.proto.StoredGroup;
import io.raftwire.raft.node.internal.runtime.Addressing;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.runtime.PeerMessages;
import io.raftwire.raft.node.internal.runtime.Volume;
import io.raftwire.raft.node.internal.session.SessionCommand;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.raft.node.spi.ForeignCluster;
import io.raftwire.raft.node.spi.HostRecorder;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.raft.node.spi.ProposalFormat;
import io.raftwire.raft.node.spi.RequestTracer;
import io.raftwire.raft.storage.internal.identity.Identity;
import io.raftwire.raft.storage.internal.identity.Owner;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.ConfChangeType;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.slf4j.event.Level;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * One real replica in a temporary directory, whose peers the test plays. It has no threads: each
 * action runs the tasks that it causes, except those of the pools that are {@linkplain #hold held}.
 * Time passes only in {@link #tick} and {@link #advance}.
 *
 * <p>The replica is member 1 of the founders 1, 2 and 3, so the first entry after theirs has index
 * 4. A tick is 100 ms, and an election timeout ten ticks. A test changes the settings, and then
 * calls {@link #lead}, {@link #follow} or {@link #start}. It closes the replica, which throws a
 * fatal error that the test has not taken with {@link #termination}.
 */
public final class ScriptedReplica implements AutoCloseable {

  public static final Duration TICK = Duration.ofMillis(100);

  /**
   * A command that fills the budget for unwritten entries. Two exceed that for uncommitted ones.
   */
  public static final String LARGE = "x".repeat(40_000);

  /** A command that the codec encodes, and then fails to decode. */
  public static final String UNDECODABLE = "undecodable";

  private static final ClusterId CLUSTER = ClusterId.of(7);
  private static final int MAX_TASKS = 20_000;

  // ---- the settings, which take effect at the next start

  public final Settings settings = new Settings().memoryBytes(256 << 10).maxLogBytes(1 << 20);

  /** The values of {@link Environment#limit}. */
  public final Map<String, Integer> limits = new HashMap<>();

  public long id = 1;
  public long group;
  public int priority = Member.DEFAULT_PRIORITY;

  /** The founders, or none for a member that has joined. */
  public List<Member> founders = List.of(voter(1), voter(2), voter(3));

  public KnownUrls known = KnownUrls.NONE;
  public Machine machine = new Machine();
  public RequestTracer tracer = RequestTracer.NONE;

  // ---- the behaviour of the surroundings, which may change at any time

  /** The peers that grant votes and respond to heartbeats. */
  public final Set<Long> responding = new TreeSet<>();

  /** The peers that respond to appends. */
  public final Set<Long> acknowledging = new TreeSet<>();

  /** What the peers' processes report before each tick. */
  public final Map<Long, MemberReport.Builder> reports = new TreeMap<>();

  /** Whether the peer that the replica follows sends a heartbeat before each tick. */
  public boolean heartbeats;

  /** The random part of the next election timeouts, in ticks. */
  public int randomTicks;

  /** The messages that the transport does not accept. */
  public Predicate<Message> refused = message -> false;

  // ---- what the replica has done

  public final Recorder recorder = new Recorder();

  /** The peers that the transport dials. */
  public final Map<Long, PeerUrls> dialled = new TreeMap<>();

  /** The names of the {@linkplain Environment#probe probes} that were reached. */
  public final List<String> probes = new ArrayList<>();

  private final List<Message> sent = new ArrayList<>();
  private final Threads threads = new Threads();
  private final Network network = new Network();
  private final Map<Long, Long> matches = new HashMap<>();
  private boolean onHost;
  private ClusterMode mode = ClusterMode.NATIVE;
  private boolean agreeing;
  private boolean asleep;
  private @Nullable Path directory;
  private @Nullable ReplicaRuntime host;
  private @Nullable DefaultRaftNode<String, String, Machine> node;
  private @Nullable ReplicaEndpoint endpoint;
  private @Nullable Throwable failure;

  // The state of the peer that leads.
  private long leader;
  private long term;
  private long lastIndex;
  private long lastTerm;
  private long commit;
  private long acknowledged;
  private long sequence;

  /** Creates the default settings, and opens nothing. */
  public ScriptedReplica() {
    for (long peer = 1; peer <= 4; peer++) {
      reports.put(peer, MemberReport.newBuilder().setElectionNanos(TICK.toNanos() * 10));
    }
  }

  /** Makes the replica a group on a host, with quiescence. */
  public ScriptedReplica onHost() {
    onHost = true;
    return this;
  }

  /** Makes the replica a member of a foreign cluster, whose entries are "id:command". */
  public ScriptedReplica foreign() {
    ProposalFormat format =
        new ProposalFormat() {
          @Override
          public ByteString entry(long proposal, ByteString command) {
            return ByteString.copyFromUtf8(proposal + ":").concat(command);
          }

          @Override
          public long id(ByteString entry) {
            return Long.parseLong(entry.toStringUtf8().replaceFirst(":.*", ""));
          }
        };
    mode =
        new ClusterMode.Foreign(
            new ForeignCluster(
                CLUSTER, format, mode.memberFormat(), Map.of(), 0, () -> Long.MAX_VALUE, null));
    reports.clear();
    return this;
  }

  // ---- starting and stopping

  /** Returns the node, and creates it if necessary, without starting it. */
  public DefaultRaftNode<String, String, Machine> node() {
    if (node == null) {
      HostConfig config = settings.build(this);
      host = new ReplicaRuntime(config, network, 1, "remedy");
      Path store = directory().resolve("store");
      NodeContext context =
          new NodeContext(
              config, group, config.ownId(), urls(id), priority, recorder, own -> store, "remedy");
      Map<MemberId, PeerUrls> initial = new TreeMap<>();
      founders.forEach(founder -> initial.put(founder.id(), founder.urls()));
      Origin origin = new Origin(InitialMembers.of(initial), List.of(), true, known, null);
      Codecs<String, String, ?, ?> codecs = Codecs.withoutQueries(new Text(), new Text());
      NodeSpec<String, String, Machine> spec =
          new NodeSpec<>(context, origin, mode, machine, codecs, /* discovers= */ false);
      Lifecycle<String, String> lifecycle = host.newReplica(spec, network, why -> Mono.empty());
      lifecycle.onTermination().subscribe(null, cause -> failure = cause);
      node =
          new DefaultRaftNode<>(
              spec,
              lifecycle,
              lifecycle,
              () -> {
                throw new UnsupportedOperationException("a handle");
              });
    }
    return node;
  }

  public Mailbox mailbox() {
    return node().lifecycle.raft;
  }

  /** Returns the host, which outlives a stop of the node. */
  public ReplicaRuntime host() {
    return requireNonNull(host);
  }

  public GroupLog log() {
    return host().log.directory().log().group(group);
  }

  public SnapshotDirectory snapshots() {
    return node().lifecycle.snapshots();
  }

  public NodeStatus status() {
    return node().status();
  }

  /** Starts the replica. A new one that is the first founder asks for pre-votes at once. */
  public void start() {
    if (!node().lifecycle.isRunning()) {
      call(host().start());
      report();
    }
  }

  public void restart() {
    crash();
    start();
  }

  /** Kills the process, and silences the leader. The next start has the same directory. */
  public void crash() {
    call(host().kill());
    node = null;
    heartbeats = false;
    asleep = false;
    sent.clear();
    if (!(machine instanceof Store)) {
      machine.applied.clear();
    }
  }

  /** Returns the fatal error that has stopped the replica, or null. */
  public @Nullable Throwable termination() {
    Throwable taken = failure;
    failure = null;
    return taken;
  }

  @Override
  public void close() throws IOException {
    threads.held.clear();
    if (host != null) {
      call(host.kill());
    }
    DurableFiles.deleteRecursively(directory());
    if (failure != null) {
      throw new AssertionError("the replica has failed: " + failure.getMessage(), failure);
    }
  }

  private Path directory() {
    try {
      directory = directory != null ? directory : Files.createTempDirectory("replica");
      return directory;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  // ---- threads and time

  /** Keeps the tasks of a pool from running, like a disk or a state machine that hangs. */
  public void hold(Pool pool) {
    threads.held.add(pool);
  }

  public void release(Pool pool) {
    threads.held.remove(pool);
    run();
  }

  /** Runs the tasks that are due, which a direct call of the replica's methods does not do. */
  public void run() {
    threads.runUntil(threads.now);
  }

  /** Lets time pass, in which the peers send nothing by themselves. */
  public void advance(Duration time) {
    threads.runUntil(threads.now + time.toNanos());
  }

  public void tick() {
    tick(1);
  }

  /** Lets some ticks pass, each after the peers' reports and the leader's heartbeat. */
  public void tick(int count) {
    for (int i = 0; i < count; i++) {
      report();
      if (heartbeats) {
        heartbeat(HeartbeatExtension.newBuilder());
      }
      advance(TICK);
    }
  }

  /** Returns the wall clock, which all members share. */
  public Instant now() {
    return Instant.ofEpochMilli(threads.currentTimeMillis());
  }

  /** Returns whether any timer is set. */
  public boolean hasTimers() {
    return !threads.tasks.isEmpty();
  }

  /** Lets other groups claim the volume, up to some bytes. Those stay exact until the next tick. */
  public void leaveSpace(long bytes) {
    Volume volume = host().log.volume();
    long admissible = (2 * volume.freeBytes() - volume.requiredBytes()) / 3;
    host().shared().memory().unwritten().share().add(admissible - bytes);
  }

  // ---- requests

  /** Subscribes to a request. */
  public <T> Call<T> call(Publisher<T> request) {
    Call<T> call = new Call<>(request);
    run();
    return call;
  }

  public Call<String> propose(String command) {
    return call(node().propose(command));
  }

  // ---- messages

  /** Returns a message to the replica, in the replica's term. */
  public Message.Builder from(long peer, MessageType type) {
    return Message.newBuilder().setType(type).setFrom(peer).setTo(id).setTerm(status().term());
  }

  public void receive(Message.Builder message) {
    deliver(message.build());
    run();
  }

  public void receive(long peer, Notice.Builder notice) {
    receive(PeerMessages.of(MemberId.of(peer), MemberId.of(id), notice).setTerm(status().term()));
  }

  /** Returns the messages of a type that the replica has sent since the last call for that type. */
  public List<Message> sent(MessageType type) {
    return take(message -> message.getType() == type);
  }

  /** Like {@link #sent(MessageType)}, for the notices of a kind. */
  public List<Notice> sent(Notice.KindCase kind) {
    return take(message -> PeerMessages.notice(message).getKindCase() == kind).stream()
        .map(PeerMessages::notice)
        .toList();
  }

  private List<Message> take(Predicate<Message> wanted) {
    List<Message> taken = sent.stream().filter(wanted).toList();
    sent.removeIf(wanted);
    return taken;
  }

  private void deliver(Message message) {
    Mailbox raft = mailbox();
    if (onHost) {
      host().workers().get(0).execute(() -> raft.receive(message));
    } else {
      raft.process(message).onErrorComplete().subscribe();
    }
  }

  /** Delivers the reports of the peers' processes. */
  public void report() {
    for (long peer : List.copyOf(dialled.keySet())) {
      MemberReport.Builder report = reports.get(peer);
      if (report != null) {
        Notice.Builder notice =
            Notice.newBuilder().setReport(report.setClockMillis(now().toEpochMilli()));
        if (onHost) {
          host().monitor().receive(MemberId.of(peer), notice.build());
        } else {
          receive(peer, notice);
        }
      }
    }
    run();
  }

  /** Changes what a peer's process reports, from the next report on. */
  public MemberReport.Builder reportOf(long peer) {
    return requireNonNull(reports.get(peer));
  }

  // ---- the replica as the leader

  /** Has the replica elected, by peers that respond to everything, and forgets what it has sent. */
  public void lead() {
    responding.addAll(Set.of(2L, 3L, 4L));
    acknowledging.addAll(responding);
    heartbeats = false;
    start();
    for (int i = 0; i < 30 && !status().isLeader(); i++) {
      tick();
    }
    tick();
    sent.clear();
  }

  /** Stops all responses of some peers. Their processes still report. */
  public void silence(long... peers) {
    for (long peer : peers) {
      responding.remove(peer);
      acknowledging.remove(peer);
    }
  }

  /** Has member 2 forward a command. */
  public void forward(String command) {
    receive(from(2, MessageType.MsgProp).clearTerm().addEntries(entry(command)));
  }

  private void respond(Message request) {
    long peer = request.getTo();
    Message.Builder response =
        Message.newBuilder().setFrom(peer).setTo(id).setTerm(request.getTerm());
    MessageType type = request.getType();
    if (type == MessageType.MsgApp && acknowledging.contains(peer)) {
      boolean founder = founders.stream().anyMatch(one -> one.id().value() == peer);
      long match = matches.getOrDefault(peer, founder ? founders.size() : 0L);
      response.setType(MessageType.MsgAppResp).setIndex(request.getIndex());
      if (request.getIndex() > match) {
        response.setReject(true).setRejectHint(match);
      } else {
        response.setIndex(request.getIndex() + request.getEntriesCount());
        matches.put(peer, Math.max(match, response.getIndex()));
      }
      deliver(response.build());
    } else if (type == MessageType.MsgPreVote && responding.contains(peer)) {
      deliver(response.setType(MessageType.MsgPreVoteResp).build());
    } else if (type == MessageType.MsgVote && responding.contains(peer)) {
      deliver(response.setType(MessageType.MsgVoteResp).build());
    } else if (type == MessageType.MsgHeartbeat
        && responding.contains(peer)
        && !RawNode.isCommitNotice(request)) {
      response.setType(MessageType.MsgHeartbeatResp).setCommit(request.getCommit());
      HeartbeatExtension extension =
          HeartbeatExtension.newBuilder()
              .setQuiescent(agreeing && PeerMessages.extension(request).getQuiescent())
              .setPromiseNanos(host().config.promiseNanos())
              .setAppliedIndex(request.getCommit())
              .build();
      deliver(PeerMessages.extend(response.setContext(request.getContext()).build(), extension));
    }
  }

  // ---- the replica as a follower

  /** Makes a peer the leader of the next term, with the replica's log. It sends nothing yet. */
  public void elect(long peer) {
    start();
    sent.clear();
    leader = peer;
    term = status().term() + 1;
    lastIndex = log().lastIndex();
    lastTerm = log().term(lastIndex);
    commit = status().commitIndex();
  }

  public void follow() {
    follow(2);
  }

  /** Has a peer lead the next term and commit an entry, after forgetting what was sent before. */
  public void follow(long peer) {
    elect(peer);
    append(Entry.newBuilder());
    heartbeats = true;
    heartbeat(HeartbeatExtension.newBuilder());
    take(message -> message.getType().name().endsWith("Resp"));
  }

  /** Has the leader commit an entry with some commands. */
  public void append(String... commands) {
    append(entry(commands));
  }

  /** Has the leader commit an entry. */
  public void append(Entry.Builder entry) {
    receive(nextAppend(entry));
  }

  /** Adds a committed entry to the leader's log, and returns its message without delivering it. */
  public Message.Builder nextAppend(Entry.Builder entry) {
    Message.Builder append =
        from(leader, MessageType.MsgApp).setTerm(term).setIndex(lastIndex).setLogTerm(lastTerm);
    commit = ++lastIndex;
    lastTerm = term;
    return append.addEntries(entry.setIndex(lastIndex).setTerm(term)).setCommit(commit);
  }

  /** Has the leader commit the proposals that the replica has forwarded. */
  public void commitProposals() {
    for (Message proposal : sent(MessageType.MsgProp)) {
      proposal.getEntriesList().forEach(entry -> append(entry.toBuilder()));
    }
  }

  /** Has the leader respond to the replica's requests for a read index. */
  public void confirmReads() {
    for (Message read : sent(MessageType.MsgReadIndex)) {
      receive(
          from(leader, MessageType.MsgReadIndexResp)
              .setIndex(commit)
              .addAllEntries(read.getEntriesList()));
    }
  }

  /** Has the leader send a heartbeat. */
  public void heartbeat(HeartbeatExtension.Builder extension) {
    Message heartbeat =
        from(leader, MessageType.MsgHeartbeat)
            .setTerm(term)
            .setCommit(Math.min(commit, acknowledged))
            .build();
    receive(PeerMessages.extend(heartbeat, extension.setReadIndex(commit).build()).toBuilder());
  }

  /** Returns a snapshot of the leader, without its body. */
  public Message.Builder snapshotMessage(long index, Members members) {
    SnapshotMetadata.Builder metadata =
        SnapshotMetadata.newBuilder()
            .setIndex(index)
            .setTerm(term)
            .setConfState(members.toConfState());
    return from(leader, MessageType.MsgSnap)
        .setTerm(term)
        .setSnapshot(
            Snapshot.newBuilder()
                .setData(mode.memberFormat().write(members))
                .setMetadata(metadata));
  }

  /** Has the leader send a snapshot, whose state is the one command "snapshot". */
  public Call<Long> sendSnapshot(long index, Members members, SnapshotHeader header)
      throws Exception {
    SnapshotDirectory source = SnapshotDirectory.open(directory().resolve("leader"));
    source.save(index, header.toByteString(), target -> Files.write(target, List.of("snapshot")));
    Message message = snapshotMessage(index, members).build();
    Flux<ByteBuf> body = source.read(index, mode.snapshotEncoding(), threads.scheduler(Pool.IO));
    lastIndex = index;
    lastTerm = term;
    commit = index;
    return call(
        requireNonNull(endpoint).snapshots().save(message, body).doOnNext(n -> deliver(message)));
  }

  public Call<Long> sendSnapshot(long index) throws Exception {
    return sendSnapshot(index, status().members(), SnapshotHeader.getDefaultInstance());
  }

  // ---- quiescence

  /** Has the peers offer or agree to sleep, and forgets what the replica has sent. */
  public void sleep() {
    agreeing = true;
    tick(5);
    if (!status().isLeader()) {
      heartbeat(HeartbeatExtension.newBuilder().setQuiescent(true));
      heartbeats = false;
    }
    sent.clear();
  }

  public boolean isAsleep() {
    return asleep;
  }

  // ---- entries and members

  /** Returns an entry with commands of another member. */
  public Entry.Builder entry(String... commands) {
    List<ByteString> encoded = new ArrayList<>();
    for (String command : commands) {
      ByteString data = ByteString.copyFromUtf8(command);
      encoded.add(
          new SessionCommand(9, ++sequence, 1, 1, 1, ByteString.EMPTY, 0, null, data).encode());
    }
    return Entry.newBuilder().setData(ByteString.copyFrom(encoded));
  }

  public static Entry.Builder entry(ConfChange change) {
    return Entry.newBuilder().setType(EntryType.EntryConfChange).setData(change.toByteString());
  }

  /** Returns the change that adds a member or replaces its record. */
  public static ConfChange put(Member member) {
    return MemberChanges.change(
        member.voter() ? ConfChangeType.ConfChangeAddNode : ConfChangeType.ConfChangeAddLearnerNode,
        member.id(),
        NativeMemberFormat.toRecord(member).toByteString());
  }

  public static ConfChange remove(long member) {
    return MemberChanges.change(
        ConfChangeType.ConfChangeRemoveNode, MemberId.of(member), ByteString.EMPTY);
  }

  public static Member voter(long member) {
    return Member.of(MemberId.of(member), urls(member), true);
  }

  public static Member learner(long member) {
    return Member.of(MemberId.of(member), urls(member), false);
  }

  public static PeerUrls urls(long member) {
    return PeerUrls.parse("http://m" + member + ":1");
  }

  /** A subscription, and its signals so far. */
  public static final class Call<T> {

    public static final String PENDING = "(pending)";
    public static final String EMPTY = "(empty)";

    public final List<T> values = new ArrayList<>();
    private final Disposable subscription;
    private @Nullable Throwable error;
    private boolean completed;

    Call(Publisher<T> request) {
      subscription =
          Flux.from(request).subscribe(values::add, e -> error = e, () -> completed = true);
    }

    /** Returns the last value, the reason or the class of the error, or one of the constants. */
    public Object outcome() {
      if (error != null) {
        return error instanceof RequestException e ? e.reason() : error.getClass();
      }
      return !completed ? PENDING : values.isEmpty() ? EMPTY : value();
    }

    public T value() {
      if (values.isEmpty()) {
        throw new AssertionError("no value: " + outcome(), error);
      }
      return values.get(values.size() - 1);
    }

    public Throwable error() {
      return requireNonNull(error, "the error");
    }

    public void cancel() {
      subscription.dispose();
    }
  }

  /** A list of the commands. The result of a command is the command itself. */
  public static class Machine implements StateMachine<String, String> {

    public final List<String> applied = new ArrayList<>();
    public final List<Context> contexts = new ArrayList<>();

    /** Takes effect with the next entry. When it fires, "deadline" is added to the commands. */
    public @Nullable Instant deadline;

    @Override
    public String apply(String command, Context context) {
      applied.add(command);
      contexts.add(context);
      return command;
    }

    @Override
    public Optional<Instant> nextDeadline() {
      return Optional.ofNullable(deadline);
    }

    @Override
    public void onDeadline(Context context) {
      deadline = null;
      apply("deadline", context);
    }

    @Override
    public SnapshotWriter snapshot() {
      List<String> captured = List.copyOf(applied);
      return target -> Files.write(target, captured);
    }

    @Override
    public void restore(Path snapshot) throws IOException {
      applied.clear();
      applied.addAll(
          Files.readAllLines(Files.isDirectory(snapshot) ? snapshot.resolve("state") : snapshot));
    }
  }

  /** A durable machine, whose snapshot is a directory. A sync writes its commands to the store. */
  public static final class Store extends Machine implements DurableStateMachine<String, String> {

    private @Nullable Path file;

    @Override
    public long open(Path store) {
      file = store.resolve("state");
      return contexts.isEmpty() ? 0 : contexts.get(contexts.size() - 1).position();
    }

    @Override
    public void sync() throws IOException {
      Files.write(requireNonNull(file), applied);
    }

    @Override
    public SnapshotWriter snapshot() {
      SnapshotWriter writer = super.snapshot();
      return target -> writer.write(Files.createDirectory(target).resolve("state"));
    }

    @Override
    public void close() {}
  }

  /** A command that starts with "v1" needs application version 1. */
  private static final class Text implements Codec<String> {

    @Override
    public ByteString encode(String value) {
      return ByteString.copyFromUtf8(value);
    }

    @Override
    public String decode(ByteString bytes) throws IOException {
      if (bytes.toStringUtf8().equals(UNDECODABLE)) {
        throw new IOException("a malformed command");
      }
      return bytes.toStringUtf8();
    }

    @Override
    public int applicationVersion(String value) {
      return value.startsWith("v1") ? 1 : 0;
    }
  }

  /** The measurements. */
  public final class Recorder implements NodeRecorder {

    public final List<Event> events = new ArrayList<>();

    /** The latest value of each measurement, by the name of its method. */
    public final Map<String, Object> latest = new HashMap<>();

    public int leaderChanges;

    @Override
    public RequestTracer tracer() {
      return tracer;
    }

    @Override
    public void event(Event event) {
      events.add(event);
    }

    @Override
    public void leaderChanged() {
      leaderChanges++;
    }

    @Override
    public void status(NodeStatus status) {
      latest.put("status", status);
    }

    @Override
    public void pending(int proposals) {
      latest.put("pending", proposals);
    }

    @Override
    public void followerLag(long entries) {
      latest.put("followerLag", entries);
    }

    @Override
    public void cluster(MemberId local, Supplier<ClusterStatus> view) {
      latest.put("cluster", view.get());
    }

    @Override
    public void logOpened(LongSupplier bytes, long maxBytes) {
      latest.put("logOpened", maxBytes);
    }

    @Override
    public void volumeMeasured(LongSupplier freeBytes, LongSupplier requiredBytes) {
      latest.put("volumeMeasured", freeBytes.getAsLong());
    }

    @Override
    public void succeeded(Duration duration) {
      latest.put("succeeded", duration);
    }

    @Override
    public void failed(RequestException.Reason reason) {
      latest.put("failed", reason);
    }

    @Override
    public void stopped() {
      latest.put("stopped", true);
    }
  }

  /** The settings of the public builders. One snapshot is taken at a time, and one is sent. */
  public static final class Settings extends AbstractRaftBuilder<Settings> {

    Settings() {
      super(0, 0);
    }

    @Override
    protected void checkId(MemberId member) {}

    HostConfig build(ScriptedReplica replica) {
      directory(replica.directory().resolve("own")).environment(replica.threads);
      return hostConfig(
          MemberId.of(replica.id),
          replica.onHost
              ? new Profile("host", Level.DEBUG, Addressing.BY_HOST, 16, true)
              : new Profile("member", Level.INFO, Addressing.BY_MEMBER, 4, false),
          null,
          ScriptedReplica.urls(replica.id),
          TICK,
          /* snapshots= */ 1,
          /* threads= */ 1,
          /* balanceLeaders= */ false,
          /* quiescence= */ replica.onHost,
          new HostRecorder() {
            @Override
            public void quiescent(long group, boolean asleep) {
              replica.asleep = asleep;
            }
          });
    }
  }

  /** The transport, and the steps of a host whose directory belongs to the cluster already. */
  private final class Network implements HostTransport, ReplicaRuntime.Groups {

    private boolean created;

    @Override
    public Mono<Void> open() {
      return Mono.fromCallable(this::openDirectory).then();
    }

    private boolean openDirectory() throws IOException {
      host().openDirectory();
      MemberId self = MemberId.of(id);
      Owner.Kind kind = onHost ? Owner.Kind.HOST : Owner.Kind.NODE;
      host().log.directory().claim(new Owner(kind, self, ClusterId.of(0), 1));
      created = log().identity() == null;
      if (created) {
        StoredGroup.Builder stored = StoredGroup.newBuilder();
        founders.forEach(founder -> stored.addFounders(NativeMemberFormat.toRecord(founder)));
        log().writeIdentity(new Identity(self, CLUSTER, 1, stored.build().toByteString()));
        host().log.directory().log().sync();
      }
      return created;
    }

    @Override
    public Mono<Void> startGroups() {
      host().monitor().start(this);
      return node().lifecycle.start(created);
    }

    @Override
    public Mono<Void> close() {
      return Mono.fromRunnable(host().monitor()::stop);
    }

    @Override
    public Mono<Void> attach(ReplicaEndpoint replica) {
      endpoint = replica;
      return Mono.empty();
    }

    @Override
    public Mono<Void> detach(long detached) {
      return Mono.empty();
    }

    @Override
    public void retain(ReplicaEndpoint from, MemberId member, PeerUrls urls) {
      dialled.put(member.value(), urls);
      if (mode.isNative()) {
        host().monitor().add(member);
      }
    }

    @Override
    public void release(ReplicaEndpoint from, MemberId member, PeerUrls urls) {
      dialled.remove(member.value(), urls);
    }

    @Override
    public void ban(ReplicaEndpoint from, MemberId member) {
      host().monitor().remove(member);
    }

    @Override
    public void send(ReplicaEndpoint from, Message message) {
      if (refused.test(message)) {
        from.raft().reportDropped(message, SendOutcome.FULL);
        return;
      }
      sent.add(message);
      if (message.getType() == MessageType.MsgAppResp && !message.getReject()) {
        acknowledged = message.getIndex();
      }
      respond(message);
    }

    @Override
    public void sendNotice(Message notice) {
      sent.add(notice);
    }

    // The body is not read. The test reports the result through the mailbox.
    @Override
    public void sendSnapshot(ReplicaEndpoint from, Message snapshot, Flux<ByteBuf> body) {
      sent.add(snapshot);
    }

    @Override
    public boolean hasCapacity(ReplicaEndpoint from, MemberId to, long bytes) {
      return true;
    }

    @Override
    public boolean isConnected(MemberId member) {
      return true;
    }

    @Override
    public long receiveProgress(MemberId from) {
      return 0;
    }

    @Override
    public Flux<ByteString> request(PeerUrl url, ByteString request) {
      return Flux.error(new IOException("no control requests"));
    }
  }

  private record Task(long time, long number, Pool pool, Runnable action) {}

  /** Runs the tasks of all pools on the test's thread, in the order of their times. */
  private final class Threads implements Environment, RandomGenerator {

    final Set<Pool> held = EnumSet.noneOf(Pool.class);
    final TreeSet<Task> tasks =
        new TreeSet<>(Comparator.comparingLong(Task::time).thenComparingLong(Task::number));
    long now = Duration.ofHours(1).toNanos();
    private final Map<Pool, Scheduler> schedulers = new TreeMap<>();
    private final SplittableRandom random = new SplittableRandom(1);
    private long scheduled;

    void runUntil(long end) {
      for (int i = 0; i < MAX_TASKS; i++) {
        Task next =
            tasks.stream().filter(task -> !held.contains(task.pool())).findFirst().orElse(null);
        if (next == null || next.time() > Math.max(now, end)) {
          now = Math.max(now, end);
          return;
        }
        tasks.remove(next);
        now = Math.max(now, next.time());
        next.action().run();
      }
      throw new AssertionError("the replica does not come to rest");
    }

    @Override
    public Scheduler scheduler(Pool pool) {
      return schedulers.computeIfAbsent(pool, PoolScheduler::new);
    }

    @Override
    public long nanoTime() {
      return now;
    }

    @Override
    public long currentTimeMillis() {
      return 1_700_000_000_000L + TimeUnit.NANOSECONDS.toMillis(now);
    }

    @Override
    public int limit(String name, int usual) {
      return limits.getOrDefault(name, usual);
    }

    @Override
    public void probe(String name, boolean reached) {
      if (reached) {
        probes.add(name);
      }
    }

    @Override
    public RandomGenerator random() {
      return this;
    }

    @Override
    public long nextLong() {
      return random.nextLong();
    }

    // This is the random part of a pause.
    @Override
    public long nextLong(long bound) {
      return 0;
    }

    @Override
    public int nextInt(int bound) {
      return Math.min(randomTicks, bound - 1);
    }
  }

  private final class PoolScheduler implements Scheduler, Scheduler.Worker {

    private final Pool pool;

    PoolScheduler(Pool pool) {
      this.pool = pool;
    }

    @Override
    public Disposable schedule(Runnable action) {
      return schedule(action, 0, TimeUnit.NANOSECONDS);
    }

    @Override
    public Disposable schedule(Runnable action, long delay, TimeUnit unit) {
      Task task = new Task(threads.now + unit.toNanos(delay), threads.scheduled++, pool, action);
      threads.tasks.add(task);
      return () -> threads.tasks.remove(task);
    }

    @Override
    public Disposable schedulePeriodically(Runnable task, long delay, long period, TimeUnit unit) {
      throw new UnsupportedOperationException("a periodic task");
    }

    @Override
    public Worker createWorker() {
      return this;
    }

    @Override
    public void dispose() {}
  }
}
