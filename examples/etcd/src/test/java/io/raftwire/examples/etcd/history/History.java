// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.history;

import io.raftwire.examples.etcd.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import tools.jackson.databind.json.JsonMapper;

/** A timed history of client requests and responses, checked by Porcupine. */
final class History {

  private static final JsonMapper JSON = JsonMapper.builder().build();

  private final List<Operation> operations = new CopyOnWriteArrayList<>();

  /**
   * One request. An empty value stands for no such key.
   *
   * @param kind get, put or swap
   * @param expected the value that a swap expects
   * @param value the value written
   * @param found the value that a get or a swap observed
   * @param call the invocation time, in nanoseconds
   * @param returned the response time; 0 if the outcome is indeterminate
   */
  private record Operation(
      int client,
      String key,
      String kind,
      String expected,
      String value,
      String found,
      long call,
      long returned) {

    String json() throws IOException {
      return JSON.writeValueAsString(
          JSON.createObjectNode()
              .put("client", client)
              .put("key", key)
              .put("kind", kind)
              .put("expected", expected)
              .put("value", value)
              .put("found", found)
              .put("call", call)
              .put("return", returned));
    }
  }

  void read(int client, String key, String found, long call) {
    operations.add(new Operation(client, key, "get", "", "", found, call, System.nanoTime()));
  }

  void wrote(int client, String key, String value, long call) {
    operations.add(new Operation(client, key, "put", "", value, "", call, System.nanoTime()));
  }

  void mayHaveWritten(int client, String key, String value, long call) {
    operations.add(new Operation(client, key, "put", "", value, "", call, 0));
  }

  void swapped(int client, String key, String expected, String value, String found, long call) {
    operations.add(
        new Operation(client, key, "swap", expected, value, found, call, System.nanoTime()));
  }

  void mayHaveSwapped(int client, String key, String expected, String value, long call) {
    operations.add(new Operation(client, key, "swap", expected, value, "", call, 0));
  }

  int size() {
    return operations.size();
  }

  /**
   * Fails unless the history is linearizable. A failing history is kept, with an HTML
   * visualization.
   */
  void check(Path file) throws Exception {
    Files.createDirectories(file.getParent());
    StringBuilder text = new StringBuilder();
    for (Operation operation : operations) {
      text.append(operation.json()).append('\n');
    }
    Files.writeString(file, text);
    Programs.run(text.toString(), List.of(Programs.linearizable(), file + ".html"));
    Files.delete(file);
  }
}
