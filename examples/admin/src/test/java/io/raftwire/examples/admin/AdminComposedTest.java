// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import static io.raftwire.examples.admin.Lab.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.raft.driver.ClusterChanges;
import io.raftwire.raft.driver.ClusterMembers;
import io.raftwire.raft.driver.CommandFailedException;
import io.raftwire.raft.driver.Commands;
import io.raftwire.raft.driver.Committed;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.storage.DiskStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;
import tools.jackson.databind.JsonNode;

/** The tool on the directories of a composed service, whose members run on real sockets. */
@Tag("long")
@Timeout(120)
class AdminComposedTest {

  private final List<Part> parts = new ArrayList<>();
  private Lab lab;
  private Map<MemberId, PeerUrls> founders;
  private ClusterId cluster;

  /** A member of a service that records its commands, and ignores a repeated one. */
  private final class Part {
    final DiskStorage storage;
    final RaftTransport transport;
    final RaftDriver raft;
    final Commands<String, String> commands;
    final CompletableFuture<Void> running;
    final AtomicReference<Committed> applied = new AtomicReference<>();
    String state = "";

    Part(int id) {
      this(id, id, lab.directory(id), cluster);
    }

    Part(int id, int url, Path directory, ClusterId of) {
      storage = DiskStorage.create(directory, MemberId.of(id), of);
      transport =
          RaftHttpTransport.create(
              RaftHttpConfig.builder(MemberId.of(id), of)
                  .listenUrls(urls(url))
                  .snapshotStore(storage.snapshotStore())
                  .build());
      raft =
          RaftDriver.builder(MemberId.of(id), storage)
              .tickInterval(Duration.ofMillis(20))
              .snapshotCatchUpEntries(0)
              .build();
      commands = Commands.create(raft, ByteString::toStringUtf8);
      Mono<Void> stages =
          Mono.when(
              raft.bind(transport).send(raft.messages()),
              raft.saveWith(storage::save),
              raft.applyBlocking(this::apply));
      running = raft.run(transport, stages).toFuture();
      parts.add(this);
    }

    private void apply(Committed work) throws IOException {
      if (work.snapshot().isPresent()) {
        state = work.snapshot().get().read().toStringUtf8();
      }
      for (var command : commands.in(work)) {
        state += state.contains(command.value()) ? "" : command.value();
        command.complete(state);
      }
      applied.set(work);
    }

    // A pause of the machine can cause an election, which fails a command.
    void add(String letter) {
      Mono.defer(() -> commands.propose(ByteString.copyFromUtf8(letter)))
          .retryWhen(Retry.max(10).filter(CommandFailedException.class::isInstance))
          .block(PATIENCE);
    }

    String read() {
      return Objects.requireNonNull(raft.query(() -> state).block(PATIENCE));
    }

    ClusterMembers members() {
      return Objects.requireNonNull(raft.query(() -> applied.get().members()).block(PATIENCE));
    }

    void snapshot() {
      raft.query(() -> Map.entry(applied.get().checkpoint(), state))
          .flatMap(
              at ->
                  storage.createSnapshot(
                      at.getKey(), file -> Files.writeString(file, at.getValue())))
          .block(PATIENCE);
    }

    void addLearner(int id) {
      raft.proposeConfChange(ClusterChanges.addLearner(MemberId.of(id), urls(id)))
          .then(raft.members().any(members -> members.learners().contains(MemberId.of(id))))
          .block(PATIENCE);
    }

    void close() {
      raft.stop().then(raft.close()).block(PATIENCE);
    }
  }

  @BeforeEach
  void createLab(@TempDir Path root) throws Exception {
    lab = new Lab(root, false);
    founders = PeerUrls.parseMembers(lab.members(1, 2, 3));
    cluster = ClusterId.of("demo", founders);
  }

  @AfterEach
  void closeAll() {
    parts.forEach(Part::close);
    lab.close();
  }

  private PeerUrls urls(int n) {
    return PeerUrls.of(lab.url(n));
  }

  /** Returns three founders that have applied the command "a". */
  private List<Part> found() {
    List<Part> three = List.of(new Part(1), new Part(2), new Part(3));
    three.get(0).raft.found(founders).block(PATIENCE);
    three.get(0).add("a");
    three.forEach(part -> assertThat(part.read()).isEqualTo("a"));
    return three;
  }

  private String force(Path directory) {
    return lab.ok("force-new-cluster", directory, "--cluster", cluster, "-y");
  }

  private Path copy(Path directory, String name) throws IOException {
    Path copy = lab.root.resolve(name);
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(directory.relativize(file)));
      }
    }
    return copy;
  }

  @Test
  void theReadingCommandsShowTheMembersAndTheCommands() {
    List<Part> three = found();
    Path directory = lab.directory(1);
    assertThat(lab.ok("verify", directory)).contains("is intact");
    three.forEach(Part::close);

    JsonNode found = lab.json("inspect", directory);
    assertThat(found.get("kind").asString()).isEqualTo("composed");
    assertThat(found.get("id").asString()).isEqualTo("1");
    assertThat(found.get("cluster").asString()).isEqualTo(cluster.toString());
    assertThat(found.at("/groups/0/members").findValuesAsString("url"))
        .containsExactly(lab.url(1), lab.url(2), lab.url(3));
    assertThat(lab.ok("dump", directory))
        .contains("AddNode 1 " + lab.url(1), "LeaveJoint", "founding id ")
        .containsPattern("  command.*1 bytes: \"a\"");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theSurvivorServesAndGrowsAndItsFormerMembersTerminate(boolean withSnapshot) {
    List<Part> three = found();
    if (withSnapshot) {
      three.get(0).snapshot();
    }
    three.get(0).add("b");
    three.get(0).close();
    three.get(1).add("x");
    assertThat(three.get(2).read()).isEqualTo("abx");
    assertThat(lab.fails(1, "force-new-cluster", lab.directory(1), "--cluster", cluster, "-y"))
        .contains("may be running", "accepts connections", "--lost");
    three.forEach(Part::close);

    assertThat(force(lab.directory(1))).contains("only voter", "new ids");
    Part survivor = new Part(1);
    survivor.add("c");
    assertThat(survivor.members().voters()).containsExactly(MemberId.of(1));
    assertThat(survivor.transport.peers()).isEmpty();
    survivor.addLearner(4);
    Part byLog = new Part(4);
    assertThat(byLog.read()).isEqualTo("abc");

    // They are a majority of the former voters, and have a later write.
    for (Part former : List.of(new Part(2), new Part(3))) {
      assertThat(former.running)
          .failsWithin(PATIENCE)
          .withThrowableThat()
          .withCauseInstanceOf(MemberRemovedException.class);
    }
    assertThat(lab.ok("dump", lab.directory(2))).contains("\"x\"");

    survivor.snapshot();
    survivor.close();
    Part restarted = new Part(1);
    restarted.add("d");
    restarted.addLearner(5);
    Part bySnapshot = new Part(5);
    for (Part part : List.of(restarted, byLog, bySnapshot)) {
      assertThat(part.read()).isEqualTo("abcd");
      assertThat(List.of(MemberId.of(2), MemberId.of(3))).allMatch(part.members()::isRemoved);
    }
    assertThat(bySnapshot.storage.snapshot()).isPresent();
  }

  @Test
  void aCopyIsRestoredTwiceBesideItsRunningCluster() throws IOException {
    List<Part> three = found();
    three.get(2).close();
    Path backup = copy(lab.directory(3), "backup");
    Part original = new Part(3);
    original.add("x");

    assertThat(
            lab.fails(1, "force-new-cluster", backup, "--cluster", cluster, "--lost", "1,2", "-y"))
        .contains("member 3 may be running");
    for (int joiner : List.of(4, 5)) {
      Path restored = copy(backup, "restored-" + joiner);
      assertThat(lab.ok("force-new-cluster", restored, "--cluster", cluster, "--copy", "-y"))
          .contains("spare URL");
      Part first = new Part(3, 9, restored, cluster);
      first.add("" + joiner);
      first.addLearner(joiner);
      Part second = new Part(joiner, joiner, lab.directory(joiner), cluster);
      assertThat(second.read()).isEqualTo("a" + joiner);
      assertThat(second.transport.peers()).noneMatch(peer -> peer.urls().equals(urls(3)));
      second.close();
      first.close();
    }
    assertThat(original.read()).isEqualTo("ax");
    assertThat(three).filteredOn(part -> part.running.isDone()).containsExactly(three.get(2));
  }

  @Test
  void aMemberJoinsOnceItsFoundersAreCorrected() {
    Part member = found().get(0);
    member.addLearner(4);
    ClusterId wrong = ClusterId.of("demo", PeerUrls.parseMembers(lab.members(1, 2, 3, 4)));
    Part mistaken = new Part(4, 4, lab.directory(4), wrong);
    mistaken.raft.status().block(PATIENCE);
    mistaken.close();
    assertThat(lab.json("inspect", lab.directory(4)).get("cluster").asString())
        .isEqualTo(wrong.toString());

    assertThat(new Part(4).read()).isEqualTo("a");
  }
}
