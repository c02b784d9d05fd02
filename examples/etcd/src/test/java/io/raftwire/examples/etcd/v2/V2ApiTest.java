// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.v2;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.api.ReadMemory;
import io.raftwire.examples.etcd.authpb.UserAddOptions;
import io.raftwire.examples.etcd.etcdserverpb.AuthEnableRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserAddRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserGrantRoleRequest;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.PutRequest;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.server.Internals;
import io.raftwire.examples.etcd.store.apply.Outcome;
import io.raftwire.examples.etcd.store.mvcc.KvRead;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;
import tools.jackson.databind.JsonNode;

/** Tests the interaction between the v2 and v3 APIs. */
class V2ApiTest {

  @TempDir private Path directory;
  private TestServer server;
  private V2Client client;

  @BeforeEach
  void start() {
    server = new TestServer(directory);
    client = new V2Client(server.url());
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void v2AndV3ShareTheirKeys() throws Exception {
    client.send("PUT /keys/a/b value=old");
    ByteString key = ByteString.copyFromUtf8("/a/b");
    var found =
        Internals.host(server.server())
            .store()
            .keys()
            .range(key, ByteString.EMPTY, KvRead.Options.NEWEST);
    assertThat(found.keyValues().get(0).getValue().toStringUtf8()).isEqualTo("old");

    propose(
        InternalRaftRequest.newBuilder()
            .setPut(
                PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("/c/d/e"))
                    .setValue(ByteString.copyFromUtf8("new"))));
    assertThat(client.send("GET /keys/c/d").json().at("/node/nodes/0/value").asString())
        .isEqualTo("new");
    assertThat(client.send("DELETE /keys/c?recursive=true").status()).isEqualTo(200);
    assertThat(client.send("GET /keys/c/d/e").status()).isEqualTo(404);
  }

  @Test
  void aVeryDeepV3KeyDoesNotFillTheHeap() throws Exception {
    ByteString key = ByteString.copyFromUtf8("/a".repeat(200_000));
    propose(InternalRaftRequest.newBuilder().setPut(PutRequest.newBuilder().setKey(key)));

    assertThat(client.send("GET /keys/a").json().at("/node/nodes/0/key").asString())
        .isEqualTo("/a/a");
    assertThat(client.send("GET /keys/a?recursive=true").json().at("/cause").asString())
        .contains("levels (expected: at most 256");

    long index = client.send("PUT /keys/a/b value=1").json().at("/node/modifiedIndex").asLong();
    String replay = "GET /keys/a?wait=true&recursive=true&waitIndex=" + (index - 1);
    assertThat(client.send(replay).json().at("/node/key").asString()).isEqualTo("/a/b");
  }

  @Test
  void aListingHasAKeyOfTheGreatestDepth() throws Exception {
    String key = "/a".repeat(256);
    client.send("PUT /keys" + key + " value=1");

    try (var body = client.begin("GET /keys?recursive=true").body()) {
      assertThat(body).asString(StandardCharsets.UTF_8).contains("\"" + key + "\"");
    }
  }

  @Test
  void aDeepHiddenKeyFailsNoListing() throws Exception {
    client.send("PUT /keys/_hidden" + "/a".repeat(300) + " value=1");

    assertThat(client.send("GET /keys?recursive=true").status()).isEqualTo(200);
  }

  @Test
  void aNumberSignDoesNotEndAForm() throws Exception {
    client.send("PUT /keys/colour value=#ff0000");

    assertThat(client.send("PUT /keys/colour value=#00ff00&prevExist=false").status())
        .isEqualTo(412);
    assertThat(client.send("GET /keys/colour").json().at("/node/value").asString())
        .isEqualTo("#ff0000");
  }

  @Test
  void aRejectedWriteLeavesNoLease() throws Exception {
    client.send("PUT /keys/lock value=mine&ttl=100&prevExist=false");
    int leases = Internals.host(server.server()).store().leases().count();
    assertThat(client.send("PUT /keys/lock value=yours&ttl=100&prevExist=false").status())
        .isEqualTo(412);
    assertThat(Internals.host(server.server()).store().leases().count()).isEqualTo(leases);
  }

  @Test
  void eachPostCreatesAUniqueKey() {
    List<JsonNode> replies =
        Flux.fromStream(IntStream.range(0, 30).boxed())
            .flatMap(
                i ->
                    Mono.fromCallable(() -> client.send("POST /keys/queue value=" + i))
                        .subscribeOn(Schedulers.boundedElastic()),
                10)
            .map(V2Client.Response::json)
            .collectList()
            .block(Duration.ofSeconds(60));
    assertThat(replies).hasSize(30).allMatch(reply -> reply.has("node"));
    assertThat(replies)
        .extracting(reply -> reply.at("/node/key").asString())
        .doesNotHaveDuplicates()
        .allMatch(key -> key.startsWith("/queue/"));
  }

  @Test
  void aReadThatTakesTooMuchMemoryIsRefused() throws Exception {
    client.send("PUT /keys/a value=" + "v".repeat(1000));
    client.send("PUT /keys/b value=" + "v".repeat(1000));
    V2Keys keys =
        new V2Keys(
            Internals.host(server.server()),
            Internals.operations(server.server()),
            new ReadMemory(8000));
    Duration limit = Duration.ofSeconds(60);
    assertThat(keys.get(KeyRequest.of("GET", "/a", "", "")).block(limit).status()).isEqualTo(200);
    StepVerifier.create(keys.get(KeyRequest.of("GET", "/", "recursive=true", "")))
        .expectErrorMessage(EtcdError.REQUEST_TOO_MANY_REQUESTS.text())
        .verify(limit);
  }

  @Test
  void rejectsRequestsWhenAuthIsEnabled() throws Exception {
    propose(
        InternalRaftRequest.newBuilder()
            .setAuthUserAdd(
                AuthUserAddRequest.newBuilder()
                    .setName("root")
                    .setOptions(UserAddOptions.newBuilder().setNoPassword(true))));
    propose(
        InternalRaftRequest.newBuilder()
            .setAuthUserGrantRole(
                AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root")));
    propose(InternalRaftRequest.newBuilder().setAuthEnable(AuthEnableRequest.getDefaultInstance()));
    assertThat(client.send("GET /keys").status()).isEqualTo(401);
    assertThat(client.send("PUT /keys/a value=1").json().path("errorCode").asInt()).isEqualTo(110);

    // A member that lags passes the first check, and applies the change while the read waits.
    V2Keys keys =
        new V2Keys(
            Internals.host(server.server()),
            Internals.operations(server.server()),
            new ReadMemory(1 << 20));
    StepVerifier.create(keys.get(KeyRequest.of("GET", "/", "quorum=true", "")))
        .expectErrorMessage(V2Keys.unauthorized().getMessage())
        .verify(Duration.ofSeconds(60));
  }

  private void propose(InternalRaftRequest.Builder request) {
    Outcome outcome =
        Internals.operations(server.server())
            .propose(request.build())
            .block(Duration.ofSeconds(60));
    assertThat(outcome.error()).isNull();
  }
}
