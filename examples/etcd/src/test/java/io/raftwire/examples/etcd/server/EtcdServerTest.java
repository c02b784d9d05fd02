// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server;

import static io.raftwire.examples.etcd.server.Members.SOON;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftwire.PeerUrls;
import io.raftwire.examples.etcd.etcdserverpb.AlarmMember;
import io.raftwire.examples.etcd.etcdserverpb.AlarmType;
import io.raftwire.examples.etcd.etcdserverpb.CompactionRequest;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseGrantRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import io.raftwire.examples.etcd.etcdserverpb.StatusRequest;
import io.raftwire.examples.etcd.etcdserverpb.StatusResponse;
import io.raftwire.examples.etcd.membershippb.DowngradeInfoSetRequest;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.rpc.client.GrpcClient;
import io.raftwire.examples.etcd.store.membership.Member;
import io.raftwire.examples.etcd.store.membership.MemberChange;
import io.raftwire.examples.etcd.store.mvcc.KvStore;
import io.raftwire.examples.etcd.store.mvcc.Watch;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

class EtcdServerTest {

  @TempDir private Path directory;

  @Test
  void oneMemberHasItsKeysAfterARestart() {
    try (Members members = new Members(directory, "a")) {
      members.start("a");
      for (int i = 0; i < 120; i++) {
        members.put("a", "key", "value " + i);
      }
      var before = members.hash("a");
      members.stop("a");

      members.start("a");
      assertThat(members.read("a", "key")).isEqualTo("value 119");
      assertThat(members.hash("a")).isEqualTo(before);
    }
  }

  @Test
  void dataDirectoryIdentityOverridesConfiguration() {
    try (Members members = new Members(directory, "a")) {
      members.start("a");
      members.put("a", "key", "value");
      long id = members.get("a").host().memberId();
      members.stop("a");

      ServerConfig.Builder changed =
          ServerConfig.builder("b", directory.resolve("a"))
              .listenPeerUrls(members.cluster().get("a"))
              .initialMember("c", PeerUrls.of("http://127.0.0.1:1"));
      members.start(changed).block(SOON);
      assertThat(members.read("b", "key")).isEqualTo("value");
      assertThat(members.get("b").host().store().members().all())
          .extracting(Member::id, Member::name)
          .containsExactly(tuple(id, "b"));
    }
  }

  @Test
  void aMemberThatIsStoppedWhileItStartsLeavesNothingOpen() {
    try (Members members = new Members(directory, "a")) {
      members.create(members.config("a")).start().subscribe();
      members.stop("a");
      members.start("a"); // With the same port and the same files.
    }
  }

  @Test
  void readyFailsWhenMemberIsStopped() {
    try (Members members = new Members(directory, "a", "b").withLongElectionTimeout()) {
      Mono<Void> ready = members.start(members.config("a")); // It needs the other one.
      members.stop("a");
      assertThatThrownBy(() -> ready.block(SOON))
          .isInstanceOf(IllegalStateException.class)
          .hasMessage("the member was stopped before it was ready");
    }
  }

  @Test
  void stoppedMemberCannotStart() {
    try (Members members = new Members(directory, "a")) {
      EtcdServer stopped = members.create(members.config("a"));
      members.stop("a");
      assertThatThrownBy(() -> stopped.start().block(SOON))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("was stopped");
      members.start("a"); // With the same port and the same files.
    }
  }

  @Test
  void startDeletesOnlyLeftoverClientSnapshots() throws Exception {
    try (Members members = new Members(directory, "a")) {
      Path home = Files.createDirectories(directory.resolve("a"));
      Path left = Files.writeString(home.resolve("sent-to-client-1.tmp"), "a part");
      Path saved = Files.writeString(home.resolve("snapshot.db"), "a user's backup");
      members.start("a");
      assertThat(left).doesNotExist();
      assertThat(saved).exists();
    }
  }

  /** With Reactor Netty 1.3.7, the server occasionally stopped reading. */
  @Test
  @Tag("long")
  void largeRequestsFollowEachOtherOnOneConnection() throws Exception {
    String put = "{\"key\":\"YQ==\",\"value\":\"" + "YQYQ".repeat(66_667) + "\"}";
    try (Members members = new Members(directory, "a")) {
      members.start("a");
      try (Socket socket =
          new Socket(
              InetAddress.getLoopbackAddress(),
              members.get("a").clientAddresses().get(0).getPort())) {
        socket.setSoTimeout((int) SOON.toMillis());
        for (int i = 0; i < 300; i++) {
          String head = "POST /v3/kv/put HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n";
          socket.getOutputStream().write(head.formatted(put.length()).getBytes(US_ASCII));
          socket.getOutputStream().write(put.getBytes(US_ASCII));
          String response = "";
          while (!response.endsWith("}")) {
            byte[] part = new byte[1_000];
            int length = socket.getInputStream().read(part);
            assertThat(length).as(response).isPositive();
            response += new String(part, 0, length, US_ASCII);
          }
          assertThat(response).startsWith("HTTP/1.1 200");
        }
      }
    }
  }

  @Test
  @Tag("long")
  void threeMembersSurviveLossOfLeader() {
    try (Members members = new Members(directory, "a", "b", "c").withLongElectionTimeout()) {
      members.start("a", "b", "c");
      members.put("a", "key", "1");
      assertThat(members.read("b", "key")).isEqualTo("1");
      assertThat(members.read("c", "key")).isEqualTo("1");
      assertThat(members.get("c").host().store().members().all())
          .extracting(Member::name)
          .containsExactlyInAnyOrder("a", "b", "c");

      String leader = members.leader();
      members.stop(leader);
      String other = Stream.of("a", "b", "c").filter(one -> !one.equals(leader)).findAny().get();
      assertThat(members.read(other, "key")).isEqualTo("1"); // Waits for the next leader.
      members.put(other, "key", "2");
      members.start(leader);
      assertThat(members.read(leader, "key")).isEqualTo("2");
      assertThat(members.hash(leader)).isEqualTo(members.hash(other));
    }
  }

  @Test
  @Tag("long")
  void laggingMemberReceivesSnapshot() {
    try (Members members = new Members(directory, "a", "b", "c").withLongElectionTimeout()) {
      members.start("a", "b", "c");
      members.put("a", "key", "1");
      members.stop("c");
      assertThat(members.read("a", "key")).isEqualTo("1"); // Waits for the next leader.
      for (int i = 0; i < 200; i++) {
        members.put("a", "key " + i % 20, "value " + i);
      }

      members.start("c");
      assertThat(members.read("c", "key 19")).isEqualTo("value 199");
      assertThat(members.hash("c")).isEqualTo(members.hash("a"));
      assertThat(directory.resolve("c/snapshots")).isNotEmptyDirectory();
      members.stop("c");
      members.start("c");
      assertThat(members.hash("c")).isEqualTo(members.hash("a"));
    }
  }

  @Test
  void anotherMemberJoinsAsALearnerAndIsPromoted() {
    try (Members members = new Members(directory, "a")) {
      members.start("a");
      members.put("a", "key", "1");
      List<String> urls = List.of(members.add("b").toString());
      members
          .get("a")
          .operations()
          .changeMembers(MemberChange.add(new Member(7, urls, true, "", List.of())))
          .block(SOON);
      assertThat(members.get("a").host().store().members().get(7).learner()).isTrue();

      members.start(members.config("b").existing(true)).block(SOON);
      assertThat(members.read("b", "key")).isEqualTo("1");
      members.get("b").operations().promoteMember(7, null).block(SOON);
      assertThat(members.get("b").host().store().members().get(7).learner()).isFalse();
      assertThat(members.get("a").status().members().toConfState().getVotersList()).contains(7L);

      // A removed member may learn of its removal before it has the entry, and then stops.
      members.get("a").operations().changeMembers(MemberChange.remove(7)).block(SOON);
      assertThat(members.get("a").host().store().members().get(7)).isNull();
    }
  }

  @Test
  @Tag("long")
  void downgradeLowersClusterVersion() {
    try (Members members = new Members(directory, "a")) {
      members.start("a");
      waitForVersion(members, "3.7.0");
      var downgrade = DowngradeInfoSetRequest.newBuilder().setEnabled(true).setVer("3.6.0");
      members.propose("a", InternalRaftRequest.newBuilder().setDowngradeInfoSet(downgrade));
      waitForVersion(members, "3.6.0");
    }
  }

  private static void waitForVersion(Members members, String version) {
    Flux.interval(Duration.ofMillis(50))
        .onBackpressureDrop()
        .filter(tick -> version.equals(members.get("a").host().store().members().version()))
        .blockFirst(SOON);
  }

  @Test
  void strictCheckAllowsAddingToSingleMemberCluster() {
    try (Members members = new Members(directory, "a")) {
      members.start(members.config("a").strictReconfigCheck(true)).block(SOON);
      Member second = new Member(7, List.of("http://127.0.0.1:1"), true, "", List.of());
      members.get("a").operations().changeMembers(MemberChange.add(second)).block(SOON);
      assertThat(members.get("a").host().store().members().get(7)).isNotNull();
    }
  }

  @Test
  void lastVoterIsNotRemoved() {
    try (Members members = new Members(directory, "a")) {
      members.start("a");
      EtcdServer server = members.get("a");

      assertThatThrownBy(
              () ->
                  server
                      .operations()
                      .changeMembers(MemberChange.remove(server.host().memberId()))
                      .block(SOON))
          .hasMessageContaining("no voter");
      assertThat(server.host().store().members().all()).hasSize(1);
    }
  }

  @Test
  void memberWithUndialableUrlIsAdded() {
    try (Members members = new Members(directory, "a")) {
      members.start("a");
      Member learner = new Member(7, List.of("unix:@abstract"), true, "", List.of());
      members.get("a").operations().changeMembers(MemberChange.add(learner)).block(SOON);

      assertThat(members.get("a").host().store().members().get(7)).isEqualTo(learner);
      assertThat(members.put("a", "key", "value").error()).isNull();
    }
  }

  @Test
  void addingMemberWithDuplicatePeerUrlFails() {
    try (Members members = new Members(directory, "a")) {
      members.start("a");
      List<String> urls = List.of(members.cluster().get("a").toString());
      var adding =
          members
              .get("a")
              .operations()
              .changeMembers(MemberChange.add(new Member(7, urls, false, "", List.of())));

      assertThatThrownBy(() -> adding.block(SOON))
          .hasMessage("etcdserver: Peer URLs already exists");
      assertThat(members.get("a").status().members().toConfState().getVotersList()).hasSize(1);
    }
  }

  @Test
  @Tag("long")
  void leasesExpireAfterLeaderStops() {
    try (Members members = new Members(directory, "a", "b", "c").withLongElectionTimeout()) {
      members.start("a", "b", "c");
      grant(members, 7, 5);
      members.put("a", "key", "value", 7);
      String leader = members.leader();
      String other = Stream.of("a", "b", "c").filter(one -> !one.equals(leader)).findAny().get();
      assertThat(members.get(other).operations().renew(7).block(SOON)).isEqualTo(5);
      var request = LeaseTimeToLiveRequest.newBuilder().setID(7).setKeys(true).build();
      var ttl = members.get(other).operations().timeToLive(request).block(SOON);
      assertThat(ttl.getGrantedTTL()).isEqualTo(5);
      assertThat(ttl.getKeysList()).hasSize(1);

      members.stop(leader);
      while (!members.read(other, "key").isEmpty()) {
        // The new leader restarts the lease's TTL.
      }
      assertThatThrownBy(() -> members.get(other).operations().renew(7).block(SOON))
          .hasMessage(EtcdError.LEASE_NOT_FOUND.text());
    }
  }

  @Test
  void peerRequestWithoutContentLengthIsRejected() throws Exception {
    try (Members members = new Members(directory, "a")) {
      members.start("a");
      HttpRequest endless =
          HttpRequest.newBuilder(URI.create(members.cluster().get("a") + "/members/hashkv"))
              .version(HttpClient.Version.HTTP_1_1)
              .method("GET", BodyPublishers.ofInputStream(InputStream::nullInputStream))
              .build();
      assertThat(HttpClient.newHttpClient().send(endless, BodyHandlers.discarding()).statusCode())
          .isEqualTo(413);
    }
  }

  @Test
  void peerRoutesBoundTheirBodiesAndRefuseMalformedOnes() throws Exception {
    try (Members members = new Members(directory, "a")) {
      members.start("a");
      int port = members.cluster().get("a").urls().get(0).port();
      try (Socket large = postLease(port, 65_537, "");
          Socket malformed = postLease(port, 1, "\7")) {
        assertThat(status(large)).isEqualTo("HTTP/1.1 413");
        assertThat(status(malformed)).isEqualTo("HTTP/1.1 400");
      }
    }
  }

  private static Socket postLease(int port, int length, String body) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout((int) SOON.toMillis());
    String request =
        "POST /leases HTTP/1.1\r\nHost: a\r\nContent-Length: " + length + "\r\n\r\n" + body;
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  private static String status(Socket socket) throws IOException {
    return new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
  }

  @Test
  void contentLengthAboveIntRangeIsRejected() throws Exception {
    try (Members members = new Members(directory, "a")) {
      members.start("a");
      int port = members.cluster().get("a").urls().get(0).port();
      try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
        socket.setSoTimeout((int) SOON.toMillis());
        String request =
            "GET %s HTTP/1.1\r\nHost: a\r\nContent-Length: 3000000000\r\n\r\n"
                .formatted("/members/hashkv");
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        byte[] status = socket.getInputStream().readNBytes("HTTP/1.1 413".length());
        assertThat(new String(status, StandardCharsets.US_ASCII)).isEqualTo("HTTP/1.1 413");
      }
    }
  }

  private static void grant(Members members, long id, long ttl) {
    members.propose(
        "a",
        InternalRaftRequest.newBuilder()
            .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl)));
  }

  @Test
  void forceNewClusterRecoversFromQuorumLoss() {
    try (Members members = new Members(directory, "a", "b", "c").withLongElectionTimeout()) {
      members.start("a", "b", "c");
      members.put("a", "key", "1");
      List.of("a", "b", "c").forEach(members::stop);

      members.start(members.config("a").forceNewCluster(true)).block(SOON);
      assertThat(members.read("a", "key")).isEqualTo("1");
      members.put("a", "key", "2");
      assertThat(members.get("a").host().store().members().all())
          .extracting(Member::name)
          .containsExactly("a");
    }
  }

  @Test
  void aFullStoreRaisesAnAlarm() {
    try (Members members = new Members(directory, "a")) {
      members.start(members.config("a").quotaBackendBytes(1)).block(SOON);

      assertThatThrownBy(() -> members.put("a", "key", "value"))
          .hasMessage(EtcdError.NO_SPACE.text());
      assertThat(members.get("a").host().store().alarms().get(AlarmType.NOSPACE)).hasSize(1);
      StatusResponse status =
          new GrpcClient(members.get("a").clientAddresses().get(0))
              .call(
                  "etcdserverpb.Maintenance/Status",
                  StatusResponse.getDefaultInstance(),
                  Flux.just(StatusRequest.getDefaultInstance()))
              .blockLast(SOON);
      assertThat(status.getDbSizeQuota()).isEqualTo(1);
    }
  }

  @Test
  @Tag("long")
  void memberThatAppliesOverQuotaRaisesAlarm() {
    try (Members members = new Members(directory, "a", "b").withLongElectionTimeout()) {
      EtcdServer full = members.create(members.config("b").quotaBackendBytes(1));
      Mono<Void> ready = members.start(members.config("a").quotaBackendBytes(-1));
      full.start().then(ready).then(full.ready()).block(SOON);

      members.put("a", "key", "value");
      List<AlarmMember> alarms =
          Flux.interval(Duration.ofMillis(10))
              .map(tick -> members.get("a").host().store().alarms().get(AlarmType.NOSPACE))
              .filter(raised -> !raised.isEmpty())
              .blockFirst(SOON);
      assertThat(alarms)
          .extracting(AlarmMember::getMemberID)
          .containsExactly(members.get("b").host().memberId());
      assertThat(members.put("a", "key", "value").error()).isEqualTo(EtcdError.NO_SPACE);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void bindFailureIsReportedToCaller(boolean forClients) throws Exception {
    try (Members members = new Members(directory, "a");
        ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      PeerUrls url = PeerUrls.of("http://127.0.0.1:" + taken.getLocalPort());
      ServerConfig.Builder config = members.config("a");
      EtcdServer server =
          members.create(forClients ? config.listenClientUrls(url) : config.listenPeerUrls(url));

      assertThatThrownBy(() -> server.start().block(SOON)).hasMessageContaining(url.toString());
      assertThatThrownBy(() -> server.ready().block(SOON)).hasMessageContaining(url.toString());
      long begin = System.nanoTime();
      assertThatThrownBy(() -> server.onTermination().block(SOON))
          .hasMessageContaining(url.toString());
      // A longer time would mean that a shutdown step timed out.
      assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(9));

      members.start("a");
      members.put("a", "key", "value");
    }
  }

  @Test
  void compactionRunsBetweenEntries() {
    try (Members members = new Members(directory, "a")) {
      members.start("a");
      for (int i = 0; i < 10; i++) {
        members.put("a", "key", "value " + i);
      }
      KvStore keys = members.get("a").host().store().keys();
      long revision = keys.revision();
      members.propose(
          "a",
          InternalRaftRequest.newBuilder()
              .setCompaction(CompactionRequest.newBuilder().setRevision(revision)));
      Flux.interval(Duration.ofMillis(10)).filter(tick -> !keys.isCompacting()).blockFirst(SOON);
      assertThat(keys.compactRevision()).isEqualTo(revision);
      assertThat(members.read("a", "key")).isEqualTo("value 9");
    }
  }

  @Test
  void defragmentingLosesNothing() {
    try (Members members = new Members(directory, "a")) {
      members.start("a");
      members.put("a", "key", "1");
      members.get("a").operations().defragment().block(SOON);
      assertThat(members.read("a", "key")).isEqualTo("1");
      members.put("a", "key", "2");
      members.stop("a");
      members.start("a");
      assertThat(members.read("a", "key")).isEqualTo("2");
    }
  }

  @Test
  void aDefragmentationIsCompletedAfterItsClientHasLeft() throws IOException {
    CompletableFuture<Void> recovery = new CompletableFuture<>();
    CompletableFuture<Void> hanging = new CompletableFuture<>();
    try (Members members = new Members(directory, "a")) {
      members.start("a");
      EtcdServer server = members.get("a");
      Path store = directory.resolve("a").resolve("store");
      Path marker = Files.createFile(store.resolve("marker"));
      // A watch is notified on the apply thread, for which the defragmentation then waits.
      Runnable hang =
          () -> {
            hanging.complete(null);
            recovery.join();
          };
      server
          .host()
          .store()
          .keys()
          .watches()
          .watch(ByteString.copyFromUtf8("key"), ByteString.EMPTY, Watch.Options.NEWEST, hang)
          .poll();
      try {
        CompletableFuture<?> unused =
            CompletableFuture.runAsync(() -> members.put("a", "key", "1"));
        assertThat(hanging).succeedsWithin(SOON);
        Disposable call = server.operations().defragment().subscribe();
        await().atMost(SOON).until(EtcdServerTest::isDefragmenting);
        call.dispose();
      } finally {
        recovery.complete(null);
      }

      await().atMost(SOON).until(() -> !isDefragmenting());
      assertThat(marker).as("a file of the replaced store").doesNotExist();
      assertThat(directory.resolve("a")).isDirectoryNotContaining("glob:**/store.old");
      assertThat(members.read("a", "key")).isEqualTo("1");
    }
  }

  private static boolean isDefragmenting() {
    return Thread.getAllStackTraces().values().stream()
        .flatMap(Stream::of)
        .anyMatch(frame -> frame.getMethodName().equals("defragment"));
  }
}
