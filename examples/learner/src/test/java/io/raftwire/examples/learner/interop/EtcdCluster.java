// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.learner.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.examples.etcd.Programs;
import io.raftwire.examples.etcd.RealMember;
import io.raftwire.examples.etcd.etcdserverpb.PutRequest;
import io.raftwire.examples.etcd.etcdserverpb.PutResponse;
import io.raftwire.examples.etcd.rpc.client.GrpcClient;
import io.raftwire.examples.etcd.testing.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.stream.StreamSupport;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.TerminalFailureException;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Real etcd processes. */
final class EtcdCluster implements AutoCloseable {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int CONCURRENT_PUTS = 64;

  private final List<RealMember> nodes = new ArrayList<>();
  private volatile String token = "";

  private EtcdCluster() {}

  /**
   * Starts a cluster and waits for its leader.
   *
   * @param version of etcd
   * @param scheme of the peer URLs
   * @param flags more flags, as for {@link RealMember}
   */
  static EtcdCluster start(String version, Path directory, int size, String scheme, String... flags)
      throws Exception {
    List<String> peers = new ArrayList<>();
    List<String> initial = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      peers.add(scheme + "://127.0.0.1:" + Ports.free());
      initial.add("m" + i + "=" + peers.get(i));
    }
    List<String> all = new ArrayList<>(List.of(flags));
    all.add("--election-timeout=2000"); // Slow shared machines: keep the leader meanwhile.
    String program = Programs.etcd(version);
    EtcdCluster cluster = new EtcdCluster();
    for (int i = 0; i < size; i++) {
      Path home = Files.createDirectories(directory.resolve("m" + i));
      cluster.nodes.add(
          new RealMember(program, home, "m" + i, peers.get(i), String.join(",", initial), all));
    }
    try {
      await()
          .atMost(Duration.ofSeconds(60))
          .failFast("a member has exited", () -> !cluster.allAlive())
          .until(() -> cluster.leader() >= 0);
    } catch (ConditionTimeoutException | TerminalFailureException e) {
      cluster.close();
      throw new AssertionError("no leader; the members' last lines: " + cluster.lastLines(), e);
    }
    return cluster;
  }

  private boolean allAlive() {
    return nodes.stream().allMatch(RealMember::isAlive);
  }

  private String lastLines() throws IOException {
    StringBuilder lines = new StringBuilder();
    for (RealMember node : nodes) {
      List<String> all = node.log();
      all.subList(Math.max(0, all.size() - 10), all.size())
          .forEach(line -> lines.append('\n').append(line));
    }
    return lines.toString();
  }

  int size() {
    return nodes.size();
  }

  String endpoint(int node) {
    return nodes.get(node).url();
  }

  String endpoints() {
    return String.join(",", nodes.stream().map(RealMember::url).toList());
  }

  void kill(int node) {
    nodes.get(node).kill();
  }

  void restart(int node, String... flags) throws IOException {
    nodes.get(node).start(flags);
  }

  List<String> log(int node) throws IOException {
    return nodes.get(node).log();
  }

  /** Returns the leader's node, or -1 if there is none or no node responds. */
  int leader() {
    for (int i = 0; i < nodes.size(); i++) {
      try {
        JsonNode status = post(i, "/v3/maintenance/status", JSON.createObjectNode());
        String leader = status.path("leader").asString("0");
        if (!leader.equals("0") && leader.equals(status.at("/header/member_id").asString())) {
          return i;
        }
      } catch (IOException e) {
        // try the next node
      }
    }
    return -1;
  }

  MemberId id(int node) throws IOException {
    JsonNode status = post(node, "/v3/maintenance/status", JSON.createObjectNode());
    return MemberId.of(Long.parseUnsignedLong(status.at("/header/member_id").asString()));
  }

  /** Returns the member list of any node. */
  List<JsonNode> members() throws IOException {
    JsonNode list = post(leader(), "/v3/cluster/member/list", JSON.createObjectNode());
    return StreamSupport.stream(list.path("members").spliterator(), false).toList();
  }

  String peerUrl(MemberId id) throws IOException {
    return members().stream()
        .filter(member -> member.path("ID").asString().equals(Long.toUnsignedString(id.value())))
        .findFirst()
        .orElseThrow()
        .at("/peerURLs/0")
        .asString();
  }

  void move(MemberId member, String peerUrl) throws IOException {
    ObjectNode body = JSON.createObjectNode().put("ID", Long.toUnsignedString(member.value()));
    body.putArray("peerURLs").add(peerUrl);
    post(leader(), "/v3/cluster/member/update", body);
  }

  MemberId add(String peerUrl, boolean learner) throws IOException {
    ObjectNode body = JSON.createObjectNode().put("isLearner", learner);
    body.putArray("peerURLs").add(peerUrl);
    JsonNode added = post(leader(), "/v3/cluster/member/add", body);
    return MemberId.of(Long.parseUnsignedLong(added.at("/member/ID").asString()));
  }

  void remove(MemberId member) throws IOException {
    post(
        leader(),
        "/v3/cluster/member/remove",
        JSON.createObjectNode().put("ID", Long.toUnsignedString(member.value())));
  }

  String metrics(int node) throws IOException {
    return read(endpoint(node) + "/metrics");
  }

  /** Puts {@code count} keys, many at a time; every one has been committed on return. */
  void put(String prefix, int count) {
    GrpcClient any = new GrpcClient(URI.create(endpoint(Math.max(leader(), 0))), null);
    GrpcClient client = token.isEmpty() ? any : any.with("token", token);
    Mono<Long> responseCount =
        Flux.range(0, count)
            .map(
                i ->
                    PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(String.format("%s-%05d", prefix, i)))
                        .setValue(ByteString.copyFromUtf8("v" + i))
                        .build())
            .flatMap(
                put ->
                    client.call(
                        "etcdserverpb.KV/Put", PutResponse.getDefaultInstance(), Flux.just(put)),
                CONCURRENT_PUTS)
            .count();
    assertThat(responseCount.block(Duration.ofMinutes(2))).isEqualTo(count);
  }

  /** Returns the keys with a prefix in commit order. */
  List<String> keysInOrder(String prefix) throws IOException {
    ObjectNode range =
        JSON.createObjectNode()
            .put("key", base64(prefix + "-"))
            .put("range_end", base64(prefix + "."))
            .put("keys_only", true);
    JsonNode responseBody = post(leader(), "/v3/kv/range", range);
    return StreamSupport.stream(responseBody.path("kvs").spliterator(), false)
        .sorted(Comparator.comparingLong(kv -> kv.path("mod_revision").asLong()))
        .map(kv -> text(kv.path("key").asString()))
        .toList();
  }

  /** Enables authentication and sends further requests as this user. */
  void enableAuth(String user, String password) throws IOException {
    ObjectNode credentials = JSON.createObjectNode().put("name", user).put("password", password);
    post(0, "/v3/auth/user/add", credentials);
    post(0, "/v3/auth/user/grant", JSON.createObjectNode().put("user", user).put("role", "root"));
    post(0, "/v3/auth/enable", JSON.createObjectNode());
    token = post(0, "/v3/auth/authenticate", credentials).path("token").asString();
  }

  /** Returns the token of root, once auth is enabled. */
  String token() {
    return token;
  }

  private JsonNode post(int node, String path, ObjectNode body) throws IOException {
    return nodes.get(Math.max(node, 0)).post(path, body, token);
  }

  /** Returns the response body of a URL, whose server need not be etcd. */
  JsonNode get(String url) throws IOException {
    return JSON.readTree(read(url));
  }

  private static String read(String url) throws IOException {
    try (InputStream responseBody = URI.create(url).toURL().openStream()) {
      return new String(responseBody.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  static String text(String base64) {
    return new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
  }

  @Override
  public void close() {
    nodes.forEach(RealMember::kill);
  }
}
