// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.testkit.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;
import reactor.netty.ByteBufMono;
import reactor.netty.http.client.HttpClient;
import tools.jackson.databind.JsonNode;

@Tag("interop")
@Timeout(300)
class EtcdCertificateInteropTest {

  private static final String HOST = "127.0.0.1";

  private final String etcdUrl = "https://" + HOST + ":" + Ports.free();
  private final String ownUrl = "https://" + HOST + ":" + Ports.free();
  private final String clientUrl = Ports.freeUrl();

  @Test
  void etcdWithTheExportedFilesHasStreamsInBothDirections(@TempDir Path root) throws Exception {
    try (Lab lab = new Lab(root, false)) {
      Path secret = root.resolve("cluster.secret");
      Path log = root.resolve("etcd.log");
      lab.ok("secret", secret);
      JsonNode exported =
          lab.json(
              "certificate", "--secret-file", secret, "--host=etcd," + HOST, root.resolve("pem"));
      Process etcd = startEtcd(root.resolve("data"), exported.path("flags"), log);
      try {
        Lab.await(() -> read(log).contains("serving client traffic") || !etcd.isAlive());
        assertThat(etcd.isAlive()).as(read(log)).isTrue();
        exchangeMessages(PeerTls.fromSecret(secret, HOST), log);
      } finally {
        etcd.destroyForcibly().waitFor();
        System.out.println(read(log));
      }
    }
  }

  private void exchangeMessages(PeerTls tls, Path log) {
    JsonNode added = addLearner();
    MemberId own = MemberId.of(id(added.at("/member/ID")));
    MemberId etcd = MemberId.of(id(added.at("/header/member_id")));
    RaftHttpTransport transport =
        RaftHttpTransport.create(
            RaftHttpConfig.builder(own, ClusterId.of(id(added.at("/header/cluster_id"))))
                .listenUrls(PeerUrls.of(ownUrl))
                .tls(tls)
                .build());
    transport.addPeer(etcd, PeerUrls.of(etcdUrl));
    try {
      transport.start().block(Lab.PATIENCE);
      // The leader repeats its probe of a learner's log only after a response to a heartbeat.
      Message append =
          transport
              .inbound()
              .doOnNext(message -> transport.offer(heartbeatResponse(message)))
              .filter(message -> message.getType() == MessageType.MsgApp)
              .skip(3)
              .blockFirst(Lab.PATIENCE);
      assertThat(append).isNotNull();
      Lab.await(() -> hasStream(log, "stream-reader-type") && hasStream(log, "stream-writer-type"));
    } finally {
      transport.stop().block(Lab.PATIENCE);
    }
  }

  private static Message heartbeatResponse(Message request) {
    return Message.newBuilder()
        .setType(MessageType.MsgHeartbeatResp)
        .setFrom(request.getTo())
        .setTo(request.getFrom())
        .setTerm(request.getTerm())
        .build();
  }

  private Process startEtcd(Path data, JsonNode flags, Path log) throws IOException {
    ProcessBuilder etcd =
        new ProcessBuilder(
            "etcd",
            "--name=etcd",
            "--logger=zap",
            "--data-dir=" + data,
            "--listen-client-urls=" + clientUrl,
            "--advertise-client-urls=" + clientUrl,
            "--listen-peer-urls=" + etcdUrl,
            "--initial-advertise-peer-urls=" + etcdUrl,
            "--initial-cluster=etcd=" + etcdUrl);
    flags.forEach(flag -> etcd.command().add(flag.asString()));
    try {
      return etcd.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    } catch (IOException e) {
      assumeTrue(System.getenv("CI") != null, "etcd is not installed");
      throw e;
    }
  }

  private JsonNode addLearner() {
    String request = "{\"peerURLs\": [\"" + ownUrl + "\"], \"isLearner\": true}";
    return HttpClient.newConnection()
        .post()
        .uri(clientUrl + "/v3/cluster/member/add")
        .send(ByteBufMono.fromString(Mono.just(request)))
        .responseSingle((response, body) -> body.asString())
        .map(Lab::parse)
        .blockOptional(Lab.PATIENCE)
        .orElseThrow();
  }

  private static long id(JsonNode decimal) {
    return Long.parseUnsignedLong(decimal.asString());
  }

  private static boolean hasStream(Path log, String role) {
    return read(log)
        .lines()
        .anyMatch(line -> line.contains("established TCP streaming") && line.contains(role));
  }

  private static String read(Path log) {
    try {
      return Files.readString(log, UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
