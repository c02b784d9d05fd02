// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.console;

import static io.raftwire.examples.etcd.Web.base64;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftwire.examples.etcd.EtcdCluster;
import io.raftwire.examples.etcd.Web;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

@Timeout(120)
class MemberPageTest {

  private static final ObjectMapper JSON = new ObjectMapper();

  private final EtcdCluster cluster =
      EtcdCluster.start(2, config -> config.timing(Duration.ofMillis(100), Duration.ofSeconds(3)));
  private final Web web = new Web(cluster.endpoints().get(0));

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void statusAndDashboardDescribeTheMember() throws IOException {
    web.put("a", "1");
    JsonNode status = JSON.readTree(web.get("/page/status").body());
    assertThat(status.path("revision").asInt()).isEqualTo(2);
    assertThat(status.path("keys").asInt()).isEqualTo(1);
    assertThat(status.path("names")).extracting(JsonNode::asString).containsOnly("m1", "m2");
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () ->
                assertThat(web.get("/page/dashboard/history.json").body())
                    .contains("raftwire.sent.wire.bytes", "raftwire.member.leader"));
  }

  @Test
  void keysAreCountedByPrefix() throws Exception {
    for (String key :
        new String[] {"/a/x/1", "/a/x/2", "/a/y", "/a/", "/ab", "b", "/c/1", "/c/1/2"}) {
      web.put(key, "v");
    }
    web.post("/v3/kv/deleterange", "{\"key\":\"%s\"}".formatted(base64("/c/1")));
    assertThat(prefixes("", 0)).isEqualTo("/a/ 4, /ab key, /c/ 1, b key");
    assertThat(prefixes("/a/", 0)).isEqualTo("/a/ key, /a/x/ 2, /a/y key");
    assertThat(prefixes("/a", 0)).isEqualTo("/a/ key, /a/x/ 2, /a/y key, /ab key");
    JsonNode changed = prefixes(request("", 7));
    assertThat(changed.path("prefixes").path(0).path("changed").asInt()).isZero();
    assertThat(changed.path("prefixes").path(2).path("changed").asInt()).isEqualTo(1);
  }

  private String prefixes(String prefix, long since) throws IOException {
    StringBuilder all = new StringBuilder();
    for (JsonNode each : prefixes(request(prefix, since)).path("prefixes")) {
      all.append(all.isEmpty() ? "" : ", ")
          .append(new String(each.path("name").binaryValue(), StandardCharsets.UTF_8))
          .append(each.path("is_key").asBoolean() ? " key" : " " + each.path("keys").asInt());
    }
    return all.toString();
  }

  private static String request(String prefix, long since) {
    return "{\"prefix\":\"%s\",\"since\":%d}".formatted(base64(prefix), since);
  }

  private JsonNode prefixes(String request, String... headers) throws IOException {
    return JSON.readTree(web.post("/page/prefixes", request, headers).body());
  }

  @Test
  void listingKeysRequiresReadPermission() throws Exception {
    web.put("/secret/1", "hidden");
    web.post("/v3/auth/user/add", "{\"name\":\"root\",\"password\":\"r\"}");
    web.post("/v3/auth/user/add", "{\"name\":\"ann\",\"password\":\"a\"}");
    web.post("/v3/auth/role/add", "{\"name\":\"reader\"}");
    web.post(
        "/v3/auth/role/grant",
        "{\"name\":\"reader\",\"perm\":{\"permType\":\"READ\",\"key\":\"%s\",\"range_end\":\"%s\"}}"
            .formatted(base64("/open/"), base64("/open0")));
    web.post("/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
    web.post("/v3/auth/user/grant", "{\"user\":\"ann\",\"role\":\"reader\"}");
    assertThat(web.post("/v3/auth/enable", "{}").statusCode()).isEqualTo(200);

    assertThat(prefixes(request("", 0)).path("message").asString())
        .isEqualTo("etcdserver: user name is empty");
    assertThat(
            prefixes(request("", 0), "Authorization", token("ann", "a")).path("message").asString())
        .isEqualTo("etcdserver: permission denied");
    assertThat(prefixes(request("/open/", 0), "Authorization", token("ann", "a")).has("message"))
        .isFalse();
    assertThat(prefixes(request("", 0), "Authorization", token("root", "r")).path("prefixes"))
        .hasSize(1);
    String status = web.get("/page/status", "Authorization", token("ann", "a")).body();
    assertThat(status + web.get("/page/dashboard/history.json").body())
        .doesNotContain("secret")
        .doesNotContain("hidden");
    String member = JSON.readTree(status).path("names").propertyNames().iterator().next();
    assertThat(web.post("/page/link", "{\"member\":\"" + member + "\",\"cut\":true}").statusCode())
        .as("cutting a link requires admin permission")
        .isEqualTo(400);
  }

  private String token(String user, String password) throws IOException {
    String json = "{\"name\":\"%s\",\"password\":\"%s\"}".formatted(user, password);
    return JSON.readTree(web.post("/v3/auth/authenticate", json).body()).path("token").asString();
  }

  @Test
  void crossOriginRequestsAndFramingAreRejected() {
    HttpResponse<String> page = web.get("/");
    assertThat(page.headers().firstValue("content-type")).contains("text/html; charset=utf-8");
    assertThat(page.headers().firstValue("content-security-policy").orElseThrow())
        .contains("default-src 'none'", "frame-ancestors 'none'");
    assertThat(page.headers().firstValue("x-content-type-options")).contains("nosniff");
    for (String path : new String[] {"/page/prefixes", "/page/link"}) {
      assertThat(web.post(path, "{}", "Origin", "http://evil.example").statusCode())
          .as(path)
          .isEqualTo(403);
    }
    assertThat(web.get("/page/status", "Origin", "http://evil.example").body())
        .contains("Origin: http://evil.example (expected: the member's own page)");
    assertThat(web.get("/page/status", "Sec-Fetch-Site", "cross-site").statusCode()).isEqualTo(403);
    assertThat(web.post("/page/prefixes", "{}", "Origin", web.endpoint()).statusCode())
        .isEqualTo(200);
  }
}
