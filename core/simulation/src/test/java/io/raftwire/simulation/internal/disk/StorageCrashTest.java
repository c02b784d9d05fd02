// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raft.storage.internal.identity.Identity;
import io.raftwire.raft.storage.internal.identity.Owner;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Crashes a data directory with many groups at any file operation. What it recovers must be a state
 * that all groups had together, at or after the last fsync.
 */
@Timeout(600)
class StorageCrashTest {

  private static final Owner OWNER = new Owner(Owner.Kind.HOST, MemberId.of(1), ClusterId.of(0), 7);

  @Test
  @Tag("long")
  void recoversAPrefixOfRandomWrites() {
    long first = Long.getLong("seed", new Random().nextInt());
    System.out.println("StorageCrashTest: -Dseed=" + first);
    for (long seed = first; seed < first + Integer.getInteger("runs", 12); seed++) {
      try {
        Machine machine = new Machine(seed, 2 + new Random(seed).nextInt(24));
        for (int life = 0; life < 12; life++) {
          machine.live(
              1 + machine.random.nextInt(1 << machine.random.nextInt(3, 12)),
              () -> {
                for (int step = 0; step < 400; step++) {
                  machine.step();
                }
              });
        }
        machine.live(0, () -> {});
      } catch (Exception | AssertionError e) {
        throw new AssertionError("-Dseed=" + seed, e);
      }
    }
  }

  /** A large batch extends its segment with a hole, which the recovery then truncates. */
  @Test
  @Tag("long")
  void recoversFromACrashInALargeBatchAndAnotherInTheRecovery() throws Exception {
    for (int seed = 0; seed < 120; seed++) {
      Machine machine = new Machine(seed, 1, 4 << 20);
      machine.live(
          0,
          () -> {
            machine.create(0);
            machine.append(0, 1, 1, 300_000);
            machine.sync();
            machine.files.crashAt(1 + machine.random.nextInt(6), machine.process::kill);
            machine.append(0, 2, 1, 400_000);
            machine.sync();
          });
      machine.live(1 + seed % 20, () -> {});
      machine.live(0, () -> assertThat(machine.read(0).entries()).isNotEmpty());
    }
  }

  @Test
  @Tag("long")
  void aCrashDuringAPreallocationLosesNoEntries() throws Exception {
    int interruptedExtensions = 0;
    for (int call = 1; call <= 60; call++) {
      int crashAt = call;
      Machine machine = new Machine(call, 1, 4 << 20);
      machine.live(
          0,
          () -> {
            machine.create(0);
            machine.sync();
            machine.files.crashAt(crashAt, machine.process::kill);
            for (int index = 1; index <= 20; index++) {
              machine.append(0, index, 1, 20_000);
              machine.sync();
            }
          });
      interruptedExtensions += machine.preallocating ? 1 : 0;
      machine.live(0, () -> {});
    }

    assertThat(interruptedExtensions).isPositive();
  }

  @Test
  void theRecoveryErasesWholeSectorsOfALongTail() throws Exception {
    Machine machine = new Machine(1, 1, 4 << 20);
    machine.live(
        0,
        () -> {
          machine.create(0);
          for (int index = 1; index <= 2; index++) {
            machine.append(0, index, 1, 300_000);
            machine.sync();
          }
        });

    machine.live(0, () -> assertThat(machine.data.log().bytes() % Inode.SECTOR).isZero());
  }

  @Test
  void anExportThatDoesNotFitLeavesTheSpaceToTheLog() throws Exception {
    Machine machine = new Machine(1, 1, 4 << 20);
    machine.disk.capacity = 10 << 20;
    machine.live(
        0,
        () -> {
          machine.create(0);
          machine.append(0, 1, 60, 100_000);
          machine.sync();
          Identity identity = machine.read(0).identity();
          Path aside = machine.files.getPath("/data/aside");

          assertThatThrownBy(() -> machine.data.export(0, identity, aside.resolve("none"), aside))
              .hasMessageContaining("not enough free space");

          assertThat(Files.exists(aside)).isFalse();
          machine.append(0, 61, 10, 100_000);
          machine.sync();
        });
  }

  /** tikv/raft-engine#288. */
  @Test
  @Tag("long")
  void raftEngine288ACrashDuringARewriteLosesNoEntries() throws Exception {
    boolean crashed = true;
    for (int call = 1; crashed; call++) {
      int crashAt = call;
      Machine machine = new Machine(call, 2, 32 << 10);
      crashed =
          machine.live(
              0,
              () -> {
                machine.create(0);
                machine.create(1);
                // More than fits in one copy.
                machine.append(0, 1, 10, 15_000);
                machine.append(1, 1, 2, 200_000);
                machine.remove(1);
                machine.sync();
                machine.files.crashAt(crashAt, machine.process::kill);
                while (machine.data.log().reclaim(0, Long.MAX_VALUE)) {
                  machine.sync();
                }
                assertThat(machine.data.log().bytes()).isLessThan(300_000);
              });
      machine.live(0, () -> assertThat(machine.read(0).entries()).hasSize(10));
    }
  }

  private interface Action {
    void run() throws Exception;
  }

  /** All that a group's log reveals. */
  private record Group(
      @Nullable Identity identity,
      @Nullable MemberId tombstone,
      HardState hardState,
      Snapshot snapshot,
      long firstIndex,
      List<Entry> entries) {

    static Group empty(@Nullable Identity identity, @Nullable MemberId tombstone) {
      return new Group(
          identity,
          tombstone,
          HardState.getDefaultInstance(),
          Snapshot.getDefaultInstance(),
          1,
          List.of());
    }

    Group with(HardState state, Snapshot covering, long first, List<Entry> all) {
      return new Group(identity, tombstone, state, covering, first, List.copyOf(all));
    }

    long lastIndex() {
      return firstIndex + entries.size() - 1;
    }

    List<Entry> slice(long from, long to) {
      return entries.subList((int) (from - firstIndex), (int) (to - firstIndex));
    }

    @Override
    public String toString() {
      return "%s after %s: %s to %s, commit %s"
          .formatted(
              identity == null ? null : identity.member(),
              tombstone,
              firstIndex,
              lastIndex(),
              hardState.getCommit());
    }
  }

  /** A disk, the process that uses it, and the model. */
  private static final class Machine {

    final Random random;
    final SimulationLoop loop;
    final Disk disk;
    final int groups;
    final int segmentBytes;
    // The states of all groups after each write, starting with the last one that is known durable.
    final List<List<Group>> history = new ArrayList<>();
    SimulatedProcess process;
    SimulatedFileSystem files;
    DataDirectory data;
    long term = 1;
    boolean preallocating;

    Machine(long seed, int groups) {
      this(seed, groups, 1024 << Math.floorMod(seed, 10));
    }

    Machine(long seed, int groups, int segmentBytes) {
      this.random = new Random(seed);
      this.loop = new SimulationLoop(seed, null);
      this.disk = new Disk(loop);
      this.groups = groups;
      this.segmentBytes = segmentBytes;
      history.add(Collections.nCopies(groups, Group.empty(null, null)));
    }

    /** Recovers, checks and acts until a crash; returns whether that interrupted the action. */
    boolean live(int crashAt, Action action) throws Exception {
      process = new SimulatedProcess(loop, "1", new RunSettings(loop, true));
      files = new SimulatedFileSystem(disk, process);
      files.crashAt(crashAt, process::kill);
      data = null;
      boolean crashed = false;
      try {
        data = DataDirectory.open(files.getPath("/data"), segmentBytes, random.nextInt(3) * 5000L);
        data.claim(OWNER);
        checkRecovered();
        action.run();
      } catch (IOException e) {
        if (process.alive()) {
          throw e;
        }
        crashed = true;
      } finally {
        process.kill();
        if (data != null) {
          data.close(false);
        }
      }
      if (random.nextInt(4) > 0) {
        disk.losePower();
      }
      return crashed;
    }

    private void checkRecovered() throws IOException {
      List<Group> found = new ArrayList<>();
      for (int id = 0; id < groups; id++) {
        found.add(read(id));
      }
      assertThat(history).contains(found);
      history.clear();
      history.add(found);
      Inode snapshots = disk.find(List.of("data", "snapshots"));
      for (int id = 0; id < groups; id++) {
        Group group = found.get(id);
        long index = group.snapshot().getMetadata().getIndex();
        if (index > 0) {
          assertThat(data.snapshots(id).header(index)).isEqualTo(header(group));
        }
        String prefix = "%016x".formatted(id);
        if (snapshots != null) {
          assertThat(snapshots.children.keySet().stream().filter(name -> name.startsWith(prefix)))
              .hasSizeLessThanOrEqualTo(group.identity() == null ? 0 : 1);
        }
      }
    }

    Group read(int id) {
      GroupLog log = data.log().group(id);
      List<Entry> entries = log.entries(log.firstIndex(), log.lastIndex() + 1, Long.MAX_VALUE);
      entries.forEach(entry -> assertThat(log.term(entry.getIndex())).isEqualTo(entry.getTerm()));
      return new Group(
          log.identity(),
          log.tombstone(),
          log.hardState(),
          log.snapshot().orElseThrow(),
          log.firstIndex(),
          entries);
    }

    void step() throws Exception {
      // Few groups are busy, so the others must be rewritten.
      int id = random.nextInt(1 + random.nextInt(1 + random.nextInt(groups)));
      id = random.nextInt(20) == 0 ? random.nextInt(groups) : id;
      Group group = model(id);
      long commit = group.hardState().getCommit();
      long covered = group.snapshot().getMetadata().getIndex();
      int choice = random.nextInt(100);
      if (group.identity() == null) {
        create(id);
      } else if (choice < 2) {
        remove(id);
      } else if (choice < 4) {
        install(id, random.nextLong(commit + 1, group.lastIndex() + 5));
      } else if (choice < 6) {
        Identity old = group.identity();
        identify(
            id,
            new Identity(
                old.member(), ClusterId.of(random.nextLong()), old.directoryId(), old.context()));
      } else if (choice < 14 && commit > covered) {
        compact(id, random.nextLong(covered + 1, commit + 1));
      } else if (choice < 26) {
        data.log().reclaim(segmentBytes, Long.MAX_VALUE);
      } else if (choice < 36) {
        sync();
      } else if (choice < 46) {
        data.log().flush();
      } else if (choice < 50) {
        int any = random.nextInt(groups);
        assertThat(read(any)).isEqualTo(model(any));
      } else {
        long next = group.lastIndex() + 1;
        long first = choice < 58 ? random.nextLong(commit + 1, next + 1) : next;
        term += first != next || choice == 99 ? 1 : 0;
        append(
            id, first, random.nextInt(6), random.nextInt(random.nextInt(60) == 0 ? 40_000 : 200));
      }
    }

    void create(int id) throws IOException {
      MemberId removed = model(id).tombstone();
      MemberId member = MemberId.of(removed == null ? 1 : removed.value() + (1L << 48));
      identify(id, new Identity(member, ClusterId.of(0), 7, bytes(9)));
    }

    private void identify(int id, Identity identity) throws IOException {
      Group old = model(id);
      expect(
          id,
          Group.empty(identity, old.tombstone())
              .with(old.hardState(), old.snapshot(), old.firstIndex(), old.entries()));
      data.log().group(id).writeIdentity(identity);
    }

    void remove(int id) throws IOException {
      expect(id, Group.empty(null, model(id).identity().member()));
      data.log().group(id).remove();
      if (random.nextBoolean()) {
        data.log().sync();
        data.deleteRemoved(id);
        durable();
      }
    }

    void append(int id, long first, int count, int entryBytes) throws IOException {
      Group old = model(id);
      List<Entry> added = new ArrayList<>();
      for (long index = first; index < first + count; index++) {
        added.add(
            Entry.newBuilder().setIndex(index).setTerm(term).setData(bytes(entryBytes)).build());
      }
      List<Entry> all =
          new ArrayList<>(count == 0 ? old.entries() : old.slice(old.firstIndex(), first));
      all.addAll(added);
      HardState state =
          random.nextBoolean()
              ? null
              : hardState(
                  random.nextLong(old.hardState().getCommit(), old.firstIndex() + all.size()));
      expect(
          id,
          old.with(state == null ? old.hardState() : state, old.snapshot(), old.firstIndex(), all));
      data.log().group(id).append(added, state);
    }

    private void compact(int id, long index) throws Exception {
      Group old = model(id);
      Snapshot snapshot = save(id, index);
      long keepFrom =
          random.nextBoolean() ? index + 1 : random.nextLong(old.firstIndex(), index + 2);
      expect(
          id,
          old.with(old.hardState(), snapshot, keepFrom, old.slice(keepFrom, old.lastIndex() + 1)));
      data.log().group(id).compact(snapshot, keepFrom);
      if (random.nextInt(4) == 0) {
        sync();
        data.snapshots(id).deleteBefore(index);
      }
    }

    private void install(int id, long index) throws Exception {
      Snapshot snapshot = save(id, index);
      expect(id, model(id).with(hardState(index), snapshot, index + 1, List.of()));
      data.log().group(id).install(snapshot, hardState(index));
    }

    private Snapshot save(int id, long index) throws Exception {
      Identity durable = history.get(0).get(id).identity();
      if (durable == null || !durable.member().equals(model(id).identity().member())) {
        sync();
      }
      data.snapshots(id)
          .save(index, header(model(id)), random.nextBoolean() ? null : Files::createFile);
      return Snapshot.newBuilder()
          .setMetadata(SnapshotMetadata.newBuilder().setIndex(index).setTerm(term))
          .build();
    }

    void sync() throws IOException {
      data.log().sync();
      durable();
      preallocating = true;
      data.log().preallocate();
      preallocating = false;
    }

    private void durable() {
      history.subList(0, history.size() - 1).clear();
    }

    private Group model(int id) {
      return history.get(history.size() - 1).get(id);
    }

    private void expect(int id, Group next) {
      List<Group> all = new ArrayList<>(history.get(history.size() - 1));
      all.set(id, next);
      history.add(all);
    }

    private HardState hardState(long commit) {
      return HardState.newBuilder().setTerm(term).setVote(1).setCommit(commit).build();
    }

    private ByteString bytes(int size) {
      byte[] bytes = new byte[size];
      random.nextBytes(bytes);
      return ByteString.copyFrom(bytes);
    }

    // Differs between the replicas of a group.
    private static ByteString header(Group group) {
      return group.identity().context();
    }
  }
}
