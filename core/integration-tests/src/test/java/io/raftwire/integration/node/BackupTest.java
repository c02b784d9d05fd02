// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.PeerUrls;
import io.raftwire.RaftwireException;
import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.admin.RaftFiles;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.RaftNodeBuilder;
import io.raftwire.raft.storage.internal.file.Envelope;
import io.raftwire.raft.storage.internal.identity.LockFile;
import io.raftwire.testing.MemoryNetwork;
import io.raftwire.testing.TestCluster;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/** Backups of single nodes, and the clusters that are founded from them. */
class BackupTest extends ClusterFixture {
  @TempDir Path root;
  private final MemoryNetwork network = new MemoryNetwork();
  private final List<RaftNode<Long, Long, Sum>> nodes = new ArrayList<>();

  @AfterEach
  void killNodes() {
    nodes.forEach(node -> get(node.kill()));
  }

  private static String url(int id) {
    return "http://node-" + id + ":2380";
  }

  private static String members(int... ids) {
    return Arrays.stream(ids).mapToObj(id -> id + "=" + url(id)).collect(Collectors.joining(","));
  }

  private RaftNode<Long, Long, Sum> build(
      int id, String directory, Consumer<RaftNodeBuilder<Long, Long, Sum>> settings) {
    RaftNodeBuilder<Long, Long, Sum> builder =
        RaftNode.builder(id(id), Sum.of(kind), Codec.LONG, Codec.LONG)
            .directory(root.resolve(directory))
            .urls(PeerUrls.of(url(id)))
            .transport(network)
            .heartbeatInterval(Duration.ofMillis(20))
            .electionTimeout(Duration.ofMillis(200))
            .requestTimeout(Duration.ofSeconds(30));
    settings.accept(builder);
    RaftNode<Long, Long, Sum> node = builder.build();
    nodes.add(node);
    return node;
  }

  private RaftNode<Long, Long, Sum> restored(int id, Path backup, int... initial) {
    restore(backup, root.resolve("new-" + id));
    return member(id, initial);
  }

  private RaftNode<Long, Long, Sum> member(int id, int... initial) {
    return build(id, "new-" + id, b -> b.initialMembers(members(initial)));
  }

  private static RaftNode<Long, Long, Sum> started(RaftNode<Long, Long, Sum> node) {
    get(node.start());
    return node;
  }

  /** Adds to the fixture's member 1, and returns a backup of it. */
  private Path backupAfter(long number) {
    add(1, number);
    Path file = root.resolve("backup-" + number);
    get(node(1).backup(file));
    return file;
  }

  @ParameterizedTest
  @EnumSource(Sum.Kind.class)
  @Tag("long")
  void aFollowersBackupFoundsAClusterOfAnotherSize(Sum.Kind machines) throws IOException {
    kind = machines;
    startWithoutElections(1, 0, 0);
    assertThat(get(node(1).propose("first", 5L))).isEqualTo(5);
    add(1, 2);
    Path file = root.resolve("backup");
    get(node(2).backup(file));
    add(1, 100);

    RaftNode<Long, Long, Sum> seven = started(restored(7, file, 7, 8));
    RaftNode<Long, Long, Sum> eight = started(member(8, 7, 8));
    assertThat(get(eight.propose("first", 5L))).isEqualTo(5);
    assertThat(get(seven.propose(1L))).isEqualTo(8);
    await(() -> seven.status().members().voters().equals(ids(7, 8)));

    Files.delete(file);
    get(seven.kill());
    get(eight.stop());
    started(member(7, 7, 8));
    started(member(8, 7, 8));
    RaftNode<Long, Long, Sum> joined = started(build(9, "new-9", b -> b.join(url(7))));
    assertThat(get(joined.read(Sum::value))).isEqualTo(8);
    assertThat(get(joined.propose("first", 5L))).isEqualTo(5);
    assertThat(read(1)).isEqualTo(107);
  }

  @Test
  @Tag("long")
  void backupsSucceedWhileWritesAndSnapshotsContinue() {
    kind = Sum.Kind.DURABLE;
    cluster.configure((id, builder) -> builder.snapshotCount(2)).start(1);
    AtomicLong acknowledged = new AtomicLong(add(1, 1));
    Disposable writes =
        Mono.defer(() -> node(1).propose(1L))
            .repeat()
            .onErrorComplete()
            .subscribe(acknowledged::set);
    for (int id = 1; id <= 8; id++) {
      long before = acknowledged.get();
      get(node(1).backup(root.resolve("backup")));
      RaftNode<Long, Long, Sum> copy = started(restored(id, root.resolve("backup"), id));
      assertThat(get(copy.read(Sum::value))).isGreaterThanOrEqualTo(before);
    }
    writes.dispose();
  }

  @Test
  @Tag("long")
  void aRehearsalWithTheSameConfigurationDoesNotAffectTheLiveCluster() {
    Consumer<RaftNodeBuilder<Long, Long, Sum>> live = b -> b.initialMembers(members(1, 2, 3));
    RaftNode<Long, Long, Sum> one = started(build(1, "live-1", live));
    started(build(2, "live-2", live));
    RaftNode<Long, Long, Sum> three = started(build(3, "live-3", live));
    get(three.found().then(three.propose(5L)));
    get(three.stop());
    Path file = root.resolve("backup");
    get(one.backup(file));

    RaftNode<Long, Long, Sum> twin = restored(3, file, 1, 2, 3);
    assertWaits(twin);
    RaftNode<Long, Long, Sum> rehearsal = started(restored(4, file, 1, 2, 3));
    assertThat(get(rehearsal.propose(100L))).isEqualTo(105);
    assertThat(get(one.propose(1L))).isEqualTo(6);
    assertThat(get(rehearsal.read(Sum::value))).isEqualTo(105);
    assertThat(get(started(build(3, "live-3", live)).read(Sum::value))).isEqualTo(6);
  }

  @Test
  @Tag("long")
  void aRestoreAtTheUrlOfAMemberThatHasJoinedIsNoRehearsal() {
    RaftNode<Long, Long, Sum> one = started(member(1, 1, 2));
    started(member(2, 1, 2));
    get(one.found().then(one.propose(5L)));
    RaftNode<Long, Long, Sum> lost = started(build(3, "lost", b -> b.join(url(1))));
    await(() -> lost.status().members().voters().contains(id(3)));
    Path file = root.resolve("backup");
    get(lost.kill().then(one.backup(file)));
    restore(file, root.resolve("restored"));

    // It listens for a third of the request timeout, unless the leader calls.
    assertWaits(
        build(
            3,
            "restored",
            b -> b.initialMembers(members(1, 2)).electionTimeout(Duration.ofSeconds(5))));
  }

  @Test
  @Tag("long")
  void aSecondMemberJoinsWithTheSameBackupAndWaitsWithAnother() {
    kind = Sum.Kind.DURABLE;
    cluster.start(1);
    Path older = backupAfter(1);
    Path newer = backupAfter(2);
    get(started(restored(1, older, 1, 2)).propose(10L));

    assertWaits(restored(2, newer, 1, 2));

    assertThat(get(started(restored(2, older, 1, 2)).read(Sum::value))).isEqualTo(11);
  }

  @Test
  @Tag("long")
  void aRestoreThatHasSeenALivingClusterWaitsAlsoWhileThatIsSilent() {
    RaftNode<Long, Long, Sum> one = started(member(1, 1, 2));
    RaftNode<Long, Long, Sum> two =
        started(build(2, "live-2", b -> b.initialMembers(members(1, 2))));
    get(one.found().then(one.propose(5L)));
    Path file = root.resolve("backup");
    get(one.backup(file).then(two.stop()));
    assertWaits(restored(2, file, 1, 2));

    get(one.stop());
    assertWaits(member(2, 1, 2));

    started(build(1, "empty-1", b -> b.initialMembers(members(1, 2))));
    assertThat(get(started(member(2, 1, 2)).read(Sum::value))).isEqualTo(5);
  }

  @Test
  @Tag("long")
  void aForcedCopyWaitsWhileAnotherInitialMemberBelongsToACluster() throws IOException {
    RaftNode<Long, Long, Sum> one = started(member(1, 1, 2));
    RaftNode<Long, Long, Sum> two =
        started(build(2, "live-2", b -> b.initialMembers(members(1, 2))));
    get(two.found().then(two.propose(5L)).then(two.stop()));
    ClusterFixture.forceCopy(root.resolve("live-2"), root.resolve("new-2"));

    assertWaits(member(2, 1, 2));
    // The URL distinguishes a rehearsal from a repair, whatever id the copy has.
    assertWaits(build(2, "new-2", b -> b.initialMembers("1=" + url(1) + ",7=" + url(2))));
    ClusterFixture.forceCopy(root.resolve("live-2"), root.resolve("rehearsal"));
    RaftNode<Long, Long, Sum> rehearsal =
        build(2, "rehearsal", b -> b.initialMembers(members(1, 2)).url(url(9)));
    assertThat(get(started(rehearsal).propose(100L))).isEqualTo(105);

    get(one.stop());
    RaftNode<Long, Long, Sum> empty =
        started(build(3, "empty-3", b -> b.initialMembers(members(2, 3))));
    assertThat(get(started(member(2, 2, 3)).propose(1L))).isEqualTo(6);
    assertThat(get(empty.read(Sum::value))).isEqualTo(6);
  }

  @Test
  void aForcedCopyStartsOnceTheOtherInitialMemberIsEmptied() throws IOException {
    RaftNode<Long, Long, Sum> one = started(member(1, 1, 2));
    RaftNode<Long, Long, Sum> two =
        started(build(2, "live-2", b -> b.initialMembers(members(1, 2))));
    get(two.found().then(two.propose(5L)).then(two.stop()));
    ClusterFixture.forceCopy(root.resolve("live-2"), root.resolve("new-2"));
    assertWaits(member(2, 1, 2));
    get(one.stop());
    started(build(3, "empty-3", b -> b.initialMembers(members(2, 3))));
    RaftNode<Long, Long, Sum> absent = started(member(2, 2, 3, 4));

    // Meanwhile, the copy's own hellos have reached member 3.
    started(build(4, "empty-4", b -> b.initialMembers(members(2, 4))));

    assertThat(get(absent.propose(1L))).isEqualTo(6);
  }

  // The start completes once the member has either entered a cluster or decided to wait.
  private static void assertWaits(RaftNode<?, ?, ?> node) {
    get(node.start());
    assertThat(get(node.clusterStatus()).members()).isEmpty();
    assertThat(node).asString().contains("last index unknown");
    get(node.kill());
  }

  @Test
  @Tag("long")
  void everyDamageIsRefusedAndLeavesNothing() throws IOException {
    cluster.start(1);
    byte[] intact = Files.readAllBytes(backupAfter(1));
    for (int i = 0; i < intact.length; i++) {
      byte[] flipped = intact.clone();
      flipped[i] ^= (byte) (1 << (i % 8));
      assertRefused(flipped, i < 4 ? "is not a backup" : "is damaged");
      assertRefused(Arrays.copyOf(intact, i), "truncated");
    }
    assertRefused(Arrays.copyOf(intact, intact.length + 1), "trailing bytes");
    assertRefused(new byte[100], "is not a backup");
    ByteBuffer newer = ByteBuffer.wrap(intact).putInt(4, 4);
    newer.putInt(60, Envelope.checksum(newer, 0, 60));
    assertRefused(intact, "format version 4 (expected: 3)");
  }

  private void assertRefused(byte[] content, String reason) throws IOException {
    Path directory = Files.createDirectories(root.resolve("new-1"));
    Path file = Files.write(directory.resolve("raft.backup"), content);
    assertFails(member(1, 1).start())
        .isInstanceOf(RaftwireException.class)
        .hasMessageContainingAll("cannot restore from " + file, reason);
    assertThat(RaftFiles.inspect(directory).groups()).allMatch(one -> one.cluster().value() == 0);
  }

  @Test
  @Tag("long")
  void aDirectoryOfManyBuffersIsRestoredByteForByte() {
    byte[] content = new byte[(9 << 20) + 1];
    new Random(1).nextBytes(content);
    AtomicReference<byte[]> loaded = new AtomicReference<>();
    Supplier<Sum> machines =
        () ->
            new Sum() {
              @Override
              public SnapshotWriter snapshot() {
                return target ->
                    Files.write(Files.createDirectories(target.resolve("a")).resolve("b"), content);
              }

              @Override
              public void restore(Path snapshot) throws IOException {
                loaded.set(Files.readAllBytes(snapshot.resolve("a/b")));
              }
            };
    Path file = root.resolve("backup");
    try (var source = new TestCluster<>(machines, Codec.LONG, Codec.LONG).start(1);
        var target = new TestCluster<>(machines, Codec.LONG, Codec.LONG)) {
      get(source.node(1).backup(file));
      restore(file, target.directory(1));
      target.start(1);
      assertThat(Arrays.equals(loaded.get(), content)).isTrue();
    }
  }

  @Test
  void aFailureOrCancellationLeavesNoFile() throws IOException {
    cluster.start(1);
    add(1, 1);
    Path occupied = Files.createDirectories(root.resolve("occupied/child")).getParent();
    assertFails(node(1).backup(occupied)).hasMessageContaining("cannot write the backup");
    assertFails(node(1).backup(root.resolve("no/such"))).hasMessageContaining("cannot write");
    assertThat(DurableFiles.list(root)).containsExactly(occupied);

    add(1, 1);
    cluster.stateMachine(1).beforeWrite = gate::await;
    Disposable backup = node(1).backup(root.resolve("backup")).subscribe();
    await(() -> DurableFiles.list(root).size() == 2);
    backup.dispose();
    await(() -> DurableFiles.list(root).equals(List.of(occupied)));
  }

  @Test
  @Tag("long")
  void theLockSurvivesACopyOfTheDirectory() throws Exception {
    cluster.start(1);
    Path copy = root.resolve("copy");
    try (Stream<Path> paths = Files.walk(cluster.directory(1), 1)) {
      for (Path path : paths.toList()) {
        Files.copy(path, copy.resolve(cluster.directory(1).relativize(path)));
      }
    }
    assertThat(tryLockInAnotherProcess(cluster.directory(1), copy)).isEqualTo("refused locked");
    cluster.stop(1);
    assertThat(tryLockInAnotherProcess(cluster.directory(1), copy)).isEqualTo("locked locked");
    // That process has exited without releasing the lock.
    cluster.restart(1);
  }

  private static String tryLockInAnotherProcess(Path first, Path second) throws Exception {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path")
                    + File.pathSeparator
                    + System.getProperty("jdk.module.path", ""),
                Locker.class.getName(),
                first.toString(),
                second.toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).isZero();
    return output.strip();
  }

  /** Prints whether it can lock each directory. */
  static final class Locker {
    private Locker() {}

    public static void main(String[] directories) throws IOException {
      for (String directory : directories) {
        System.out.print(LockFile.tryAcquire(Path.of(directory)) == null ? "refused " : "locked ");
      }
    }
  }
}
