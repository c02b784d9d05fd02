// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.examples.etcd.Programs;
import io.raftwire.examples.etcd.RealMember;
import io.raftwire.examples.etcd.Web;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Sends the same JSON requests to a Go member and to a Java member, and compares the responses. */
@Tag("interop")
class GatewayInteropTest {

  private static final ObjectMapper JSON = new ObjectMapper();

  /** Path, body, and optionally a header, in which TOKEN stands for root's token. */
  private static final String REQUESTS =
      """
      /v3/kv/put | {"key":"YQ==","value":"Yg=="}
      /v3beta/kv/range | {"key":"YQ=="}
      /v3alpha/kv/range | {"key":"YQ=="}
      /v3/kv/nothing | {}
      /v3/kv/range |
      /v3/kv/range | null
      /v3/kv/range | []
      /v3/kv/range | {"key":"YQ=="
      /v3/kv/range | {"key":"YQ=="} trailing
      /v3/kv/range | {"key":"YQ=="}{"key":"Yg=="}
      /v3/kv/range | {key:"YQ=="}
      /v3/kv/range | {'key':'YQ=='}
      /v3/kv/range | {"key":"YQ==",}
      /v3/kv/range | {"key":"YQ==" /* comment */}
      /v3/kv/range | {"key":"YQ==","key":"YQ=="}
      /v3/kv/range | {"key":"YQ==","keys_only":null,"keysOnly":true}
      /v3/kv/range | {"key":"YQ==","keysOnly":true,"limit":null}
      /v3/kv/range | {"key":"YQ==","x":{"y":[1e999999,"}\\"",{}]},"x":1,"Key":2}
      /v3/kv/range | {"key":"YQ==","x":01}
      /v3/kv/range | {"key":"YQ==","x":"ÿ"}
      /v3/kv/range | {"key":"YQ"}
      /v3/kv/range | {"key":"YQ="}
      /v3/kv/range | {"key":"YR=="}
      /v3/kv/range | {"key":"YQ==\\n"}
      /v3/kv/range | {"key":"YQ\\n"}
      /v3/kv/range | {"key":"Y Q="}
      /v3/kv/range | {"key":"-_8="}
      /v3/kv/range | {"key":"-/8="}
      /v3/kv/range | {"key":["YQ=="]}
      /v3/kv/put | {"key":"YQ==","value":8080}
      /v3/kv/put | {"key":"YQ==","value":true}
      /v3/kv/range | {"key":"YQ==","count_only":"true"}
      /v3/kv/range | {"key":"YQ==","count_only":1}
      /v3/kv/range | {"key":"YQ==","revision":"2"}
      /v3/kv/range | {"key":"YQ==","revision":0.2e1}
      /v3/kv/range | {"key":"YQ==","revision":"1E2"}
      /v3/kv/range | {"key":"YQ==","revision":1.5}
      /v3/kv/range | {"key":"YQ==","revision":""}
      /v3/kv/range | {"key":"YQ==","revision":" 1"}
      /v3/kv/range | {"key":"YQ==","revision":"+1"}
      /v3/kv/range | {"key":"YQ==","revision":"01"}
      /v3/kv/range | {"key":"YQ==","revision":true}
      /v3/kv/range | {"key":"YQ==","revision":-9223372036854775808}
      /v3/kv/range | {"key":"YQ==","revision":9223372036854775808}
      /v3/kv/range | {"key":"YQ==","revision":1e999999999}
      /v3/kv/range | {"key":"YQ==","revision":"1e-999999999"}
      /v3/kv/range | {"key":"YQ==","revision":0e999999999}
      /v3/kv/range | {"key":"YQ==","sort_order":"DESCEND","sort_target":1}
      /v3/kv/range | {"key":"YQ==","sort_order":"sideways"}
      /v3/kv/range | {"key":"YQ==","sort_order":"7"}
      /v3/kv/range | {"key":"YQ==","sort_order":7}
      /v3/kv/range | {"key":"YQ==","sort_order":true}
      /v3/cluster/member/remove | {"ID":18446744073709551615}
      /v3/cluster/member/remove | {"ID":-1}
      /v3/auth/role/add | {"name":5}
      /v3/auth/role/add | {"name":"\\ud800"}
      /v3/auth/role/add | {"name":"<\\ud83d\\ude00>"}
      /v3/auth/role/list | {}
      /v3/kv/txn | {"success":{}}
      /v3/kv/txn | {"success":[null]}
      /v3/kv/txn | {"success":[{"request_range":{"key":"YQ=="},"request_put":{"key":"YQ=="}}]}
      /v3/kv/txn | {"success":[{"requestRange":{"key":"YQ=="},"request_put":null}]}
      /v3/kv/txn | {"compare":[{"key":"eg==","target":"CREATE","create_revision":0}]}
      /v3/kv/range | {"key":"YQ=="} | Grpc-Timeout: 1H
      /v3/kv/range | {"key":"YQ=="} | Grpc-Timeout: 0S
      /v3/kv/range | {"key":"YQ=="} | Grpc-Timeout: -1S
      /v3/kv/range | {"key":"YQ=="} | Grpc-Timeout: soon
      /v3/watch | {} | Grpc-Timeout: 5
      /v3/lease/grant | {"ID":7,"TTL":600}
      /v3/lease/grant | {"ID":8,"TTL":600}
      /v3/lease/keepalive |
      /v3/lease/keepalive | {"ID":7}{"ID":9} {"ID":8}
      /v3/lease/keepalive | {"ID":7} {"ID":true} {"ID":8}
      /v3/lease/keepalive | {"ID":7} garbage {"ID":8}
      /v3/election/observe | garbage
      /v3/election/observe | {"name":"ZQ=="} | Grpc-Timeout: 100m
      /v3/lock/lock | {"name":"bA==","lease":7}
      /v3/auth/user/add | {"name":"root","password":"p"}
      /v3/auth/user/grant | {"user":"root","role":"root"}
      /v3/auth/enable | {}
      /v3/kv/range | {"key":"YQ=="}
      /v3/kv/range | {"key":"YQ=="} | Authorization: TOKEN
      /v3/kv/range | {"key":"YQ=="} | Authorization: Bearer TOKEN
      /v3/kv/range | {"key":"YQ=="} | Grpc-Metadata-Token: TOKEN
      /v3/kv/range | {"key":"YQ=="} | grpc-metadata-authorization: TOKEN
      /v3/kv/range | {"key":"YQ=="} | Token: TOKEN
      /v3/kv/range | {"key":"YQ=="} | Cookie: token=TOKEN
      /v3/kv/range | {"key":"YQ=="} | Authorization: old.1
      /v3/lease/keepalive | {"ID":7} | Authorization: old.1
      /v3/maintenance/snapshot | {} | Authorization: old.1
      """;

  @TempDir private Path directory;

  @Test
  void bothRespondAlike() throws Exception {
    try (Members members = new Members(directory, "a");
        RealMember real = new RealMember(Programs.etcd("3.7"), directory)) {
      members.start("a");
      String ours = "http://127.0.0.1:" + members.get("a").clientAddresses().get(0).getPort();
      List<String> requests = new ArrayList<>(REQUESTS.lines().toList());
      requests.add(
          1,
          "/v3/kv/txn | "
              + "{\"success\":[{\"request_txn\":".repeat(100)
              + "{}"
              + "}]}".repeat(100));
      requests.add(1, "/v3/kv/range | {\"x\":" + "[".repeat(20_000) + "]".repeat(20_000) + "}");
      SoftAssertions all = new SoftAssertions();
      for (String request : requests) {
        all.assertThat(send(ours, request))
            .as("%.150s", request)
            .isEqualTo(send(real.url(), request));
      }
      all.assertThat(webSockets(ours)).isEqualTo(webSockets(real.url()));
      all.assertAll();
    }
  }

  private static List<Object> send(String url, String request) throws IOException {
    String[] parts = request.split(" \\| ?", -1);
    HttpURLConnection connection =
        (HttpURLConnection) URI.create(url + parts[0]).toURL().openConnection();
    connection.setReadTimeout(30_000);
    connection.setDoOutput(true);
    if (parts.length > 2) {
      String[] header = parts[2].split(": ", 2);
      connection.setRequestProperty(
          header[0],
          header[1].contains("TOKEN") ? header[1].replace("TOKEN", token(url)) : header[1]);
    }
    try (OutputStream body = connection.getOutputStream()) {
      body.write(parts[1].getBytes(ISO_8859_1)); // So that ÿ is invalid UTF-8.
    }
    int status = connection.getResponseCode();
    List<Object> response = new ArrayList<>(List.of(status));
    try (InputStream body =
        status >= 400 ? connection.getErrorStream() : connection.getInputStream()) {
      for (String line : new String(body.readAllBytes(), UTF_8).lines().toList()) {
        response.add(line.startsWith("{") ? normalized(line) : line);
      }
    }
    return response;
  }

  private static String token(String url) throws IOException {
    String login = "{\"name\":\"root\",\"password\":\"p\"}";
    return JSON.readTree(new Web(url).post("/v3/auth/authenticate", login).body())
        .get("token")
        .asString();
  }

  /** Removes what identifies the member, and the wording of parser errors. */
  private static JsonNode normalized(String line) throws IOException {
    JsonNode json = JSON.readTree(line);
    for (JsonNode header : json.findValues("header")) {
      ((ObjectNode) header).retain("revision");
    }
    // In etcd, the deadlines of the gateway and of the server race, and are worded differently.
    if (json.at("/error/message").asString().endsWith("RST_STREAM with error code: CANCEL")) {
      ((ObjectNode) json.get("error")).put("message", "context deadline exceeded");
    }
    String message = json.path("message").asString();
    if (message.matches(
        "(?s)(bad JSON|proto:|invalid character|unexpected EOF|exceeded max depth).*")) {
      ((ObjectNode) json).put("message", "malformed");
    }
    return json;
  }

  private static List<Object> webSockets(String url) throws Exception {
    String token = token(url);
    List<UnaryOperator<WebSocket.Builder>> credentials =
        List.of(
            options -> options,
            options -> options.subprotocols("Bearer", token),
            options -> options.subprotocols("Bearer", "old.1"),
            options -> options.header("Authorization", token),
            options -> options.header("Cookie", "a=b; token=" + token),
            options -> options.header("Cookie", "token=old.1").subprotocols("Bearer", token));
    List<Object> seen = new ArrayList<>();
    for (UnaryOperator<WebSocket.Builder> options : credentials) {
      try (WebSocketClient watch = new WebSocketClient(url + "/v3/watch", options)) {
        seen.add(watch.socket().getSubprotocol());
        seen.add(normalized(watch.exchange("{\"create_request\":{\"key\":\"YQ==\"}}")));
      }
    }
    try (WebSocketClient lease =
        new WebSocketClient(url + "/v3beta/lease/keepalive", credentials.get(1))) {
      seen.add(normalized(lease.exchange("{\"ID\":7}")));
      seen.add(normalized(lease.exchange("{\"ID\":8}")));
    }
    assertThat(seen.toString()).contains("\"TTL\":\"600\"");
    return seen;
  }
}
