// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerUrls;
import io.raftwire.TransportFactory;
import io.raftwire.faults.FaultyTransport;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.raft.admin.RaftAdmin;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.BackupInfo;
import io.raftwire.raft.node.RaftNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;
import tools.jackson.databind.JsonNode;

@Tag("long")
@Timeout(120)
class AdminNodeTest {

  @Test
  void aRemovedMemberJoinsAfterTheCommandThatItsErrorNames(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      RaftNode<Long, Long, Lab.Sum> first = lab.startGenerated(1, 1);
      lab.init(1);
      RaftNode<Long, Long, Lab.Sum> second = lab.startGenerated(2, 1);
      Lab.await(() -> first.status().members().voters().size() == 2);
      lab.ok("member", "remove", "@1", lab.url(2), "-y");
      second.kill().block(Lab.PATIENCE);

      Throwable refusal =
          catchThrowable(() -> lab.startGenerated(2, 1).onTermination().block(Lab.PATIENCE));
      assertThat(refusal).isInstanceOf(MemberRemovedException.class);
      String command = refusal.toString().replaceFirst(".*\"raftwire-admin (.*)\".*", "$1 @1");
      lab.ok((Object[]) command.split(" ", -1));

      RaftNode<Long, Long, Lab.Sum> admitted = lab.startGenerated(2, 1);
      Lab.await(() -> admitted.status().ready());
    }
  }

  @Test
  void theStatusShowsTheApplicationVersions(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      RaftNode<Long, Long, Lab.Sum> node =
          lab.start(lab.node(1, 0).initialMembers(lab.members(1)).applicationVersion(4));
      lab.init(1);
      Lab.await(() -> node.status().members().minApplicationVersion() == 4);
      assertThat(lab.json("status", "@1").get("minVersion").asInt()).isEqualTo(4);

      lab.ok("member", "add", "@1", "--learner", lab.url(9));
      JsonNode members = lab.json("member", "list", "@1");
      assertThat(members.findValuesAsString("version")).containsExactlyInAnyOrder("4", "0");
      assertThat(members.get("minVersion").asInt()).isZero();
    }
  }

  @Test
  void changesTheMembersAndReportsWithoutALeader(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      List<RaftNode<Long, Long, Lab.Sum>> nodes = lab.cluster(0, 1, 2, 3);
      Lab.await(() -> lab.run("", "status", "@2", "--check").code() == 0);
      JsonNode status = lab.json("status", "@2");
      assertThat(status.get("members").findValuesAsString("url"))
          .containsExactly(lab.url(1), lab.url(2), lab.url(3));
      assertThat(status.findValuesAsString("role"))
          .containsExactlyInAnyOrder("leader", "follower", "follower");
      assertThat(lab.ok("status", "@1")).contains(status.get("cluster").asString(), "LAST CONTACT");

      assertThat(lab.json("transfer-leadership", "@1", lab.url(3)).get("leader").asString())
          .isEqualTo("3");
      Lab.await(() -> nodes.get(2).status().isLeader());

      String id = lab.json("member", "add", "@1", "--learner", lab.url(9)).get("member").asString();
      assertThat(lab.json("member", "add", "@1", "--learner", lab.url(9)).get("member").asString())
          .isEqualTo(id);
      lab.ok("member", "update", "@1", id, lab.url(8));
      assertThat(lab.fails(3, "member", "remove", "@1", lab.url(8))).contains(id, "--yes");
      assertThat(nodes.get(0).status().members().learners()).containsExactly(MemberId.parse(id));
      assertThat(lab.run("yes\n", "member", "remove", "@1", lab.url(8)).code()).isZero();
      assertThat(lab.fails(1, "member", "promote", "@1", id)).contains("expected: an id or URL of");

      lab.ok("member", "add", "@1", "--learner", "--id=4", lab.url(4));
      RaftNode<Long, Long, Lab.Sum> fourth =
          lab.start(lab.node(4, 0).join(lab.url(1)).learner(true));
      lab.ok("member", "promote", "@1", "4");
      // The leader removes itself, at its own URL.
      lab.ok("member", "remove", "@3", "3", "--yes");
      Lab.await(
          () ->
              lab.json("member", "list", "@1")
                  .findValuesAsString("id")
                  .equals(List.of("1", "2", "4")));
      assertThat(lab.ok("member", "list", "@1")).doesNotContain("learner");

      Mono.when(nodes.get(1).kill(), fourth.kill()).block(Lab.PATIENCE);
      Lab.await(() -> nodes.get(0).status().leader().isEmpty());
      JsonNode alone = lab.json("status", "@1");
      assertThat(alone.get("state").asString()).isEqualTo("no leader");
      assertThat(alone.findValues("ready")).hasToString("[false, null, null]");
      assertThat(alone.findValues("reason")).hasToString("[\"no leader\", null, null]");
      assertThat(alone.at("/members/0/commitIndex").asLong())
          .isEqualTo(nodes.get(0).status().commitIndex());
      lab.fails(4, "status", "@1", "--check");
      assertThat(lab.fails(1, "status", "@2")).contains(lab.url(2));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDownloadedBackupFoundsANewCluster(boolean tls, @TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, tls)) {
      RaftNode<Long, Long, Lab.Sum> node = lab.cluster(3 << 20, 1).get(0);
      node.propose("first", 42L).block(Lab.PATIENCE);
      assertThat(lab.json("snapshot", "@1").get("index").asLong())
          .isEqualTo(node.status().appliedIndex());
      node.propose(8L).block(Lab.PATIENCE);
      Path file = Files.createDirectory(root.resolve("backups")).resolve("monday");
      assertThat(lab.json("backup", "@1", file).at("/groups/0/index").asLong())
          .isEqualTo(node.status().appliedIndex());
      lab.fails(3, "backup", "@1", file);
      assertThat(file.resolveSibling(".").toFile().list()).containsExactly("monday");
      assertThat(lab.ok("dump", file)).contains("data, " + ((3 << 20) + 8) + " bytes");

      lab.ok("restore", file, lab.directory(2));
      RaftNode<Long, Long, Lab.Sum> restored =
          lab.start(lab.node(2, 0).initialMembers(lab.members(2)));
      Lab.await(() -> restored.status().ready());
      assertThat(restored.propose("first", 42L).block(Lab.PATIENCE)).isEqualTo(42);
      assertThat(restored.read(sum -> sum.sum).block(Lab.PATIENCE)).isEqualTo(50);
    }
  }

  @Test
  @Tag("long")
  void aForceDoesNotCountAMemberThatRefusesTheToolAsLost(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, true)) {
      List<RaftNode<Long, Long, Lab.Sum>> nodes = lab.cluster(0, 1, 2, 3);
      String ended = "--cluster=" + lab.admin(1).cluster();
      nodes.get(0).stop().block(Lab.PATIENCE);
      Path directory = lab.directory(1);

      assertThat(lab.fails(1, "force-new-cluster", directory, ended, "-y"))
          .contains("may be running", "--cacert");
      Lab.await(() -> nodes.get(1).status().ready() && nodes.get(2).status().ready());
      assertThat(lab.fails(1, "force-new-cluster", directory, ended, "-y", Lab.TLS, "--lost=2,3"))
          .contains("a majority of cluster");
      lab.useCertificate("");
      assertThat(lab.fails(1, "force-new-cluster", directory, ended, "-y", Lab.TLS, "--lost=2"))
          .contains("member 3 may be running", "--cert", "--lost 3");

      Lab.Result forced = lab.run("", "force-new-cluster", directory, ended, "-y", "--lost=,2, 3,");
      assertThat(forced.code()).as("%s", forced).isZero();
      assertThat(forced.err()).contains("counted as lost", lab.url(1));
    }
  }

  @Test
  @Tag("long")
  void aForceIsRefusedWhileAMajorityRunsWithoutALeader(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      List<RaftNode<Long, Long, Lab.Sum>> nodes = lab.cluster(0, 1, 2, 3);
      String ended = "--cluster=" + lab.admin(1).cluster();
      nodes.get(0).stop().then(nodes.get(2).stop()).block(Lab.PATIENCE);
      Lab.await(() -> nodes.get(1).status().leader().isEmpty());
      TransportFactory partitioned =
          context -> {
            var transport = FaultyTransport.over(RaftHttpTransport.factory().create(context));
            transport.partition(MemberId.of(2));
            return transport;
          };
      RaftNode<Long, Long, Lab.Sum> third =
          lab.start(lab.node(3, 0).initialMembers(lab.members(1, 2, 3)).transport(partitioned));
      Lab.await(() -> lab.run("", "member", "list", "@3").out().contains(lab.url(2)));

      assertThat(lab.fails(1, "force-new-cluster", lab.directory(1), ended, "-y"))
          .contains("is running, without a leader");

      third.stop().block(Lab.PATIENCE);
      lab.ok("force-new-cluster", lab.directory(1), ended, "-y");
    }
  }

  @Test
  void growsRestoresAndForcesAClusterWithGeneratedIds(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      RaftNode<Long, Long, Lab.Sum> first = lab.startGenerated(1, 1);
      lab.init(1);
      Lab.await(() -> first.status().ready());
      first.propose(42L).block(Lab.PATIENCE);
      String added = lab.json("member", "add", "@1", lab.url(2)).get("member").asString();
      RaftNode<Long, Long, Lab.Sum> second = lab.startGenerated(2, 1);
      Lab.await(() -> second.status().members().voters().contains(MemberId.parse(added)));
      assertThat(second.id()).hasToString(added);
      assertThat(lab.json("inspect", lab.directory(2)).get("id").asString()).isEqualTo(added);
      JsonNode cluster = lab.json("status", "@2").get("cluster");

      Path file = root.resolve("backup");
      lab.ok("backup", "@2", file);
      lab.ok("restore", file, lab.directory(3));
      Mono.when(first.kill(), second.kill()).block(Lab.PATIENCE);
      lab.ok("force-new-cluster", lab.directory(2), "--cluster", cluster.asString(), "-y");
      for (int n : List.of(2, 3)) {
        RaftNode<Long, Long, Lab.Sum> node = lab.startGenerated(n, n);
        Lab.await(() -> node.status().ready());
        assertThat(node.read(sum -> sum.sum).block(Lab.PATIENCE)).isEqualTo(42);
        JsonNode status = lab.json("status", "@" + n);
        assertThat(status.get("cluster")).isNotEqualTo(cluster);
        assertThat(status.get("members")).hasSize(1);
        assertThat(lab.ok("inspect", lab.directory(n))).doesNotContain("yes");
      }
    }
  }

  @Test
  void anInterruptedBackupLeavesNothingAndFreesItsPlace(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      lab.cluster(3 << 20, 1);
      Path backups = Files.createDirectory(root.resolve("backups"));
      Path file = Files.writeString(backups.resolve("monday"), "earlier");
      for (int i = 0; i < 4; i++) {
        Mono<BackupInfo> backup =
            lab.admin(1)
                .backup(
                    file,
                    Set.of(),
                    bytes -> {
                      throw new IllegalStateException("interrupted");
                    });
        // The cancellation of the previous one may still be on its way.
        Mono<BackupInfo> admitted =
            backup.retryWhen(
                Retry.fixedDelay(100, Duration.ofMillis(100))
                    .filter(
                        error ->
                            error instanceof RequestException e
                                && e.reason() == RequestException.Reason.OVERLOADED));
        assertThatThrownBy(admitted::block).hasMessage("interrupted");
      }
      assertThat(backups.toFile().list()).containsExactly("monday");
      assertThat(file).hasContent("earlier");
    }
  }

  @Test
  void anotherClusterAtTheSameUrlRefusesChanges(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      RaftNode<Long, Long, Lab.Sum> first = lab.cluster(0, 1).get(0);
      RaftAdmin admin = lab.admin(1);
      Path file = root.resolve("backup");
      first.backup(file).then(first.stop()).block(Lab.PATIENCE);
      lab.ok("restore", file, root.resolve("copy"));
      RaftNode<Long, Long, Lab.Sum> second =
          lab.start(lab.node(1, 0).directory(root.resolve("copy")).initialMembers(lab.members(1)));
      Lab.await(() -> second.status().ready());
      assertThatThrownBy(admin.add(null, PeerUrls.of(lab.url(2)), false)::block)
          .hasMessageContaining("cluster id");
      assertThatThrownBy(admin.backup(file, Set.of(), bytes -> {})::block)
          .hasMessageContaining("cluster id");
      assertThatThrownBy(admin.group(0)::block).hasMessageContaining("cluster id");
      assertThat(second.status().members().all()).hasSize(1);
    }
  }

  @Test
  @Tag("long")
  void initClaimsNoFoundingBesideAClusterWithoutAMajority(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      lab.cluster(0, 1, 2).get(0).kill().block(Lab.PATIENCE);
      lab.start(
              lab.node(3, 0)
                  .initialMembers(lab.members(2, 3))
                  .requestTimeout(Duration.ofSeconds(3)))
          .start()
          .block(Lab.PATIENCE);

      // The call times out instead if the member spends that long on one attempt to join.
      assertThat(lab.run("", "init", "@3").toString())
          .containsAnyOf("has yet to join", "no cluster was founded")
          .doesNotContain("is founded");
    }
  }

  @Test
  void initSaysWhatItWaitsForAndMayBeRepeated(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      lab.start(
              lab.node(1, 0)
                  .initialMembers(lab.members(1, 2))
                  .requestTimeout(Duration.ofSeconds(3)))
          .start()
          .block(Lab.PATIENCE);
      JsonNode status = lab.json("status", "@1");
      assertThat(status.get("state").asString()).isEqualTo("waiting for a cluster");
      assertThat(status.get("cluster").isNull()).isTrue();
      lab.fails(4, "status", "@1", "--check");
      assertThat(lab.fails(1, "snapshot", "@1")).contains("waits for a cluster", "init");
      assertThat(lab.fails(1, "groups", "@1")).contains("single node");
      assertThat(lab.fails(1, "init", "@1"))
          .contains("waiting for all initial members", lab.url(2));

      for (int n : List.of(2, 3)) {
        lab.start(lab.node(n, 0).initialMembers(lab.members(1, 2))).start().block(Lab.PATIENCE);
      }
      assertThat(lab.fails(1, "init", "@3")).contains("expected: one of the initial members");
      assertThat(lab.ok("init", "@2")).contains("founded");
      assertThat(lab.json("status", "@2").get("cluster").isNull()).isFalse();
      Lab.await(() -> lab.json("status", "@2").get("members").size() == 3);
      lab.awaitCheck(2);
      String cluster = lab.admin(2).cluster().toString();
      for (String member : List.of("@1", "@2", "@3")) {
        assertThat(lab.ok("init", member)).contains(cluster, "exists already");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theCommandInTheLogFoundsTheCluster(boolean host, @TempDir Path root) throws Exception {
    CompletableFuture<String> command = new CompletableFuture<>();
    AppenderBase<ILoggingEvent> appender =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent line) {
            Pattern.compile("\"raftwire-admin ([^\"]+)\"")
                .matcher(line.getFormattedMessage())
                .results()
                .forEach(found -> command.complete(found.group(1)));
          }
        };
    Logger logger = (Logger) LoggerFactory.getLogger("io.raftwire");
    appender.start();
    logger.addAppender(appender);
    logger.setAdditive(false);
    logger.setLevel(Level.INFO);
    try (Lab lab = new Lab(root, false)) {
      if (host) {
        lab.host(1, 1, "host", 1);
      } else {
        lab.startGenerated(1, 1).start().block(Lab.PATIENCE);
      }
      lab.ok((Object[]) command.get(Lab.PATIENCE.toSeconds(), TimeUnit.SECONDS).split(" ", -1));
      lab.awaitProblems(
          1,
          (host ? "the catalog" : "the cluster")
              + " is at risk: 1 of 1 voters respond, and one more failure would stop it");
    } finally {
      logger.setLevel(null);
      logger.setAdditive(true);
      logger.detachAppender(appender);
    }
  }

  @Test
  void theCheckFailsForALearnerThatAwaitsItsPromotion(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      RaftNode<Long, Long, Lab.Sum> first = lab.cluster(0, 1).get(0);
      // The leader cannot dial the URL that member 2 advertises, so it never promotes it.
      RaftNode<Long, Long, Lab.Sum> second =
          lab.start(
              lab.node(2, 0)
                  .url(lab.url(9))
                  .transport(
                      RaftHttpTransport.factory(
                          config -> config.listenUrls(PeerUrls.of(lab.url(2)))))
                  .initialMembers(lab.members(1)));
      Lab.await(() -> first.status().members().learners().size() == 1);
      first.propose(5L).block(Lab.PATIENCE);
      Lab.await(() -> second.status().appliedIndex() >= first.status().commitIndex());

      Lab.Result result = lab.run("", "status", "@2", "--check", "--json");
      assertThat(result.code()).isEqualTo(4);
      assertThat(Lab.parse(result.out()).findValuesAsString("ready"))
          .containsExactly("true", "false");
    }
  }

  @Test
  void nodesAndHostsApplyTheRulesForClientCertificates(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, true)) {
      lab.cluster(0, 1);
      lab.host(2, 2, "host", 2);
      for (String member : List.of("@1", "@2")) {
        for (String refused : List.of("", "other-name", "other-address")) {
          lab.useCertificate(refused);
          assertThat(lab.fails(1, "status", member)).contains("control request to");
        }
        lab.useCertificate("peer");
        lab.ok("status", member);
      }
    }
  }

  @Test
  void aFailedHandshakeNamesTheOptionsForTls(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, true)) {
      lab.start(lab.node(1, 0).initialMembers(lab.members(1)));
      String authority = "--cacert=" + root.resolve("ca.pem");

      assertThat(
              List.of(
                  lab.fails(1, "status", "--url=" + lab.url(1)),
                  lab.fails(1, "status", "--url=" + lab.url(1), authority),
                  lab.fails(1, "status", "--url=" + lab.url(1).replace("https:", "http:"))))
          .allSatisfy(error -> assertThat(error).contains("https URL", "--cacert", "--cert"));
    }
  }
}
