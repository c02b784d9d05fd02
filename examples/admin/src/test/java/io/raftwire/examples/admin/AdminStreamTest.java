// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.RaftwireException;
import io.raftwire.TransportFactory;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.raft.admin.GroupStatus;
import io.raftwire.raft.admin.RaftAdmin;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.BackupInfo;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.testkit.TcpProxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** A task is one response over HTTP, and lasts as long as its connection. */
@Tag("long")
@Timeout(120)
class AdminStreamTest {

  // More than the buffers of the sockets hold.
  private static final int SNAPSHOT_BYTES = 48 << 20;

  /** A download that stops reading after its first bytes, until it is resumed. */
  private static final class Paused {
    final CompletableFuture<Void> resume = new CompletableFuture<>();
    final CompletableFuture<BackupInfo> result;

    Paused(RaftAdmin admin, Path file) {
      Sinks.Empty<Void> started = Sinks.empty();
      result =
          admin
              .backup(
                  file,
                  Set.of(),
                  bytes -> {
                    started.tryEmitEmpty();
                    resume.join();
                  })
              .doOnError(started::tryEmitError)
              .toFuture();
      started.asMono().block(Lab.PATIENCE);
    }
  }

  @Test
  void slowReadersKeepTheirPermitsAndOutlastTheirOwnTimeout(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      lab.cluster(SNAPSHOT_BYTES, 1);
      Duration timeout = Duration.ofSeconds(5);
      RaftAdmin admin = connect(lab, timeout);
      List<Paused> downloads =
          List.of(new Paused(admin, root.resolve("a")), new Paused(admin, root.resolve("b")));

      assertThat(lab.fails(1, "backup", "@1", root.resolve("c"))).contains("2 such admin tasks");
      lab.ok("snapshot", "@1");
      Mono.delay(timeout.plusSeconds(1)).block();

      downloads.forEach(download -> download.resume.complete(null));
      downloads.forEach(download -> assertThat(download.result).succeedsWithin(Lab.PATIENCE));
      lab.ok("backup", "@1", root.resolve("c"));
    }
  }

  @Test
  void aLongerTimeoutLetsTheStatusWaitForASlowMember(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      lab.cluster(0, 1, 2);
      TransportFactory http = RaftHttpTransport.factory();
      PeerUrls first = PeerUrls.of(lab.url(1));
      TransportFactory slow =
          new TransportFactory() {
            @Override
            public RaftTransport create(Context context) {
              return http.create(context);
            }

            @Override
            public Flux<ByteString> request(PeerUrl url, ByteString request) {
              Duration delay = Duration.ofSeconds(first.urls().contains(url) ? 0 : 4);
              return http.request(url, request).delaySubscription(delay);
            }
          };

      GroupStatus status =
          RaftAdmin.connect(slow, first, Duration.ofMinutes(5)).flatMap(RaftAdmin::status).block();

      assertThat(status.members()).hasSize(2).allMatch(member -> member.own().isPresent());
    }
  }

  @Test
  void aBackupFailsWhenItsMemberStops(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      RaftNode<Long, Long, Lab.Sum> node = lab.cluster(SNAPSHOT_BYTES, 1).get(0);
      Path backups = Files.createDirectory(root.resolve("backups"));
      Paused download = new Paused(lab.admin(1), backups.resolve("a"));

      node.stop().block(Lab.PATIENCE);
      download.resume.complete(null);

      assertThatThrownBy(download.result::join).hasCauseInstanceOf(RaftwireException.class);
      assertThat(backups).isEmptyDirectory();
    }
  }

  @Test
  void aSilentTaskOutlastsTheTimeoutAndFailsWhenItsMemberStops(@TempDir Path root)
      throws Exception {
    try (Lab lab = new Lab(root, false)) {
      RaftNode<Long, Long, Lab.Sum> node = lab.cluster(0, 1).get(0);
      Duration timeout = Duration.ofSeconds(5);
      RaftAdmin admin = connect(lab, timeout);
      MemberId absent = admin.add(MemberId.of(2), PeerUrls.of(lab.url(2)), false).block();

      CompletableFuture<Void> promotion = admin.promote(absent).toFuture();
      Mono.delay(timeout.plusSeconds(1)).block();
      assertThat(promotion).isNotDone();

      node.stop().block(Lab.PATIENCE);
      assertThatThrownBy(promotion::join).hasCauseInstanceOf(RaftwireException.class);
    }
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Process.destroy runs no shutdown hooks")
  void aSignalDeletesThePartialFileAndEndsTheTask(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false);
        TcpProxy proxy = new TcpProxy()) {
      lab.cluster(SNAPSHOT_BYTES, 1);
      Path backups = Files.createDirectory(root.resolve("backups"));
      Paused other = new Paused(lab.admin(1), root.resolve("other"));
      proxy.target(PeerUrls.of(lab.url(1)).urls().get(0).port());
      // The tool gets only the first megabyte, so the signal always arrives in the middle.
      proxy.hold((head, way) -> way == TcpProxy.Direction.TO_CLIENT && proxy.toClient() > 1 << 20);
      Process tool =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-XX:TieredStopAtLevel=1",
                  "-cp",
                  System.getProperty("java.class.path"),
                  AdminTool.class.getName(),
                  "backup",
                  "--timeout=100",
                  "--url=" + proxy.url(),
                  backups.resolve("a").toString())
              .redirectErrorStream(true)
              .redirectOutput(root.resolve("output").toFile())
              .start();
      try {
        Lab.await(() -> Objects.requireNonNull(backups.toFile().list()).length > 0);
        assertThatThrownBy(lab.admin(1).backup(root.resolve("b"), Set.of(), bytes -> {})::block)
            .isInstanceOf(RequestException.class);

        // The JVM handles SIGTERM like the SIGINT of Ctrl-C.
        tool.destroy();
        assertThat(tool.waitFor()).isNotZero();
      } finally {
        tool.destroyForcibly();
      }

      assertThat(backups).isEmptyDirectory();
      assertThat(root.resolve("output")).content().doesNotContain("\tat ");
      // The member may not have seen the end of the connection yet. The other download still has
      // its permit at the end, so this one was not freed by the timeout for clients that do not
      // read.
      Lab.await(() -> lab.run("", "backup", "@1", root.resolve("b")).code() == 0);
      other.resume.complete(null);
      assertThat(other.result).succeedsWithin(Lab.PATIENCE);
    }
  }

  private static RaftAdmin connect(Lab lab, Duration timeout) {
    return RaftAdmin.connect(RaftHttpTransport.factory(), PeerUrls.of(lab.url(1)), timeout)
        .blockOptional()
        .orElseThrow();
  }
}
