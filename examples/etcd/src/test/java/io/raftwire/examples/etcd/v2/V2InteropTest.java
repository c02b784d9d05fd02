// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.v2;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.examples.etcd.Programs;
import io.raftwire.examples.etcd.RealMember;
import io.raftwire.examples.etcd.testing.Ports;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Verifies that etcd 3.4 returns the same responses to the same requests, with two exceptions: the
 * indexes start at different values, and our server keeps a key's creation index when it is set
 * again.
 */
@Tag("interop")
class V2InteropTest {

  private static final String REQUESTS =
      """
      GET /keys
      GET /keys/
      PUT /keys/a value=1
      PUT /keys/a value=2%20%C3%A4%3C%26
      PUT /keys/a value=2&prevValue=1
      PUT /keys/a value=3&prevIndex={index}
      PUT /keys/a value=4&prevExist=true
      PUT /keys/a value=4&prevExist=false
      PUT /keys/a?prevExist=maybe value=4
      PUT /keys/none value=4&prevExist=true
      PUT /keys/none value=4&prevValue=1
      PUT /keys/a value=5&noValueOnSuccess=true
      PUT /keys/a prevValue=
      PUT /keys/a/b value=1
      GET /keys/a/b
      GET /keys/a/b/c
      PUT /keys/d dir=true
      PUT /keys/d dir=true
      PUT /keys/d value=1
      PUT /keys/d?dir=true&prevExist=true ttl=100
      PUT /keys/d/x value=1
      PUT /keys/d/x value=2&prevExist=true
      PUT /keys/d/y/z/_hidden value=
      PUT /keys/d/y/z/seen value=
      PUT /keys/_hidden value=1
      GET /keys/_hidden
      GET /keys/d?sorted=true
      GET /keys/d/y
      GET /keys/d?recursive=true&sorted=true
      GET /keys?recursive=true&sorted=true&quorum=true
      GET /keys/d/y/none/x
      POST /keys/queue value=1
      POST /keys/queue value=2&ttl=50
      POST /keys/queue/in/here dir=true
      POST /keys/a value=1
      GET /keys/queue?recursive=true&sorted=true
      PUT /keys/e value=1&ttl=100
      GET /keys/e
      PUT /keys/e ttl=200&refresh=true
      PUT /keys/e ttl=200&refresh=true&prevExist=true
      PUT /keys/e ttl=200&refresh=true&value=1
      PUT /keys/e refresh=true
      PUT /keys/none ttl=200&refresh=true
      PUT /keys/e value=2
      PUT /keys/e ttl=x
      PUT /keys/e?wait=true value=1
      GET /keys/e?wait=maybe
      GET /keys/e?waitIndex=-1
      PUT /keys/f/g value=1
      PUT /keys/file value=1
      PUT /keys/file dir=true
      DELETE /keys
      DELETE /keys/d
      DELETE /keys/d?dir=true
      DELETE /keys/none
      DELETE /keys/a?prevValue=1
      DELETE /keys/a?prevValue=5
      DELETE /keys/d?prevValue=5
      DELETE /keys/f/g
      DELETE /keys/f?dir=true
      DELETE /keys/d?recursive=true
      DELETE /keys/e?recursive=true
      GET /keys?recursive=true&sorted=true
      PATCH /keys/a
      GET /nothing
      """;

  /** Watch requests, each followed by the writes to perform while it waits. */
  private static final List<List<String>> WAITS =
      List.of(
          List.of("/keys/w?wait=true", "PUT /keys/w/x value=1", "DELETE /keys/w?recursive=true"),
          List.of(
              "/keys/w?wait=true&recursive=true",
              "PUT /keys/w/_x/y value=",
              "PUT /keys/w/z value="),
          List.of(
              "/keys/w/z?wait=true",
              "PUT /keys/w/z ttl=9&refresh=true",
              "DELETE /keys/w?recursive=true"),
          List.of("/keys?wait=true&recursive=true", "PUT /keys/v/x ttl=100&value=1"),
          List.of("/keys/v/x?wait=true", "PUT /keys/v/x value=2&prevValue=1"),
          List.of("/keys/v/x?wait=true", "DELETE /keys/v/x?prevValue=2"),
          List.of("/keys/v/x?wait=true", "PUT /keys/v/x value=2&ttl=10", "GET /keys/v"),
          List.of("/keys/v/x?wait=true&waitIndex={index}"),
          List.of("/keys/v?wait=true&recursive=true", "GET /keys/v"));

  @TempDir private Path directory;

  @Test
  void responsesMatchEtcd34() throws Exception {
    Path home = Files.createDirectories(directory.resolve("real"));
    String peer = "http://127.0.0.1:" + Ports.free();
    try (RealMember real = new RealMember(Programs.etcd("3.4"), home, peer, "", "--enable-v2");
        TestServer server = new TestServer(directory.resolve("ours"))) {
      V2Client theirs = new V2Client(real.url());
      V2Client ours = new V2Client(server.url());
      theirs.send("GET /keys");
      ours.send("GET /keys");
      long apart = theirs.index() - ours.index();

      for (String line : REQUESTS.lines().toList()) {
        V2Client.Response expected = theirs.send(indexed(line, theirs));
        V2Client.Response actual = ours.send(indexed(line, ours));
        assertThat(actual.status()).as(line).isEqualTo(expected.status());
        assertThat(comparable(actual.json(), apart))
            .as(line)
            .isEqualTo(comparable(expected.json(), 0));
        assertThat(ours.index() == 0 ? 0 : ours.index() + apart).as(line).isEqualTo(theirs.index());
      }
      for (List<String> wait : WAITS) {
        JsonNode expected = wait(theirs, wait);
        assertThat(comparable(wait(ours, wait), apart))
            .as(wait.toString())
            .isEqualTo(comparable(expected, 0));
      }
    }
  }

  private static String indexed(String line, V2Client client) {
    return line.replace("{index}", Long.toString(client.index()));
  }

  private static JsonNode wait(V2Client client, List<String> wait) throws Exception {
    HttpResponse<InputStream> waiting = client.begin("GET " + indexed(wait.get(0), client));
    for (String line : wait.subList(1, wait.size())) {
      client.send(line);
    }
    return V2Client.read(waiting).json();
  }

  /** Shifts indexes and removes clock-dependent fields. */
  private static JsonNode comparable(JsonNode json, long move) {
    if (!(json instanceof ObjectNode object)) {
      return json;
    }
    object.remove("createdIndex");
    for (String name : List.of("index", "modifiedIndex")) {
      if (object.path(name).asLong() != 0) {
        object.put(name, object.get(name).asLong() + move);
      }
    }
    for (String name : List.of("expiration", "ttl")) {
      object.replace(name, object.remove(name) == null ? null : object.booleanNode(true));
    }
    String key = object.path("key").asString();
    if (key.matches(".*/[0-9]{20}")) {
      int name = key.length() - 20;
      long index = Long.parseLong(key.substring(name)) + move;
      object.put("key", key.substring(0, name) + index);
    }
    for (String name : List.of("node", "prevNode")) {
      comparable(object.path(name), move);
    }
    object.path("nodes").forEach(node -> comparable(node, move));
    return object;
  }
}
