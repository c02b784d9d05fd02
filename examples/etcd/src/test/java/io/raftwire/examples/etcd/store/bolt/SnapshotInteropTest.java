// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.bolt;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.examples.etcd.Programs;
import io.raftwire.examples.etcd.RealMember;
import io.raftwire.examples.etcd.store.backend.Backend;
import io.raftwire.examples.etcd.store.backend.SqliteBackend;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Round-trips snapshots from etcd through our backend and back into etcd. */
@Tag("interop")
class SnapshotInteropTest {

  private static final int KEYS = 3000;

  @TempDir Path directory;

  @Test
  void etcd34RestoresARoundTrippedSnapshot() throws Exception {
    bringThereAndBack(Programs.etcd("3.4"));
  }

  @Test
  void etcd37RestoresARoundTrippedSnapshot() throws Exception {
    bringThereAndBack(Programs.etcd("3.7"));
  }

  private void bringThereAndBack(String program) throws Exception {
    String etcdutl = Programs.etcdutl("3.7");
    Path saved = directory.resolve("saved");
    Path written = directory.resolve("written");
    try (RealMember member = new RealMember(program, directory)) {
      fill(member);
      etcdctl(member, "snapshot", "save", saved.toString());
    }
    assertThat(SnapshotDigest.check(saved)).isTrue();
    try (Backend store = new SqliteBackend(directory.resolve("store"))) {
      BoltDump.read(saved, store);
      try (Backend.View view = store.view()) {
        BoltDump.write(view, written);
      }
    }
    // This verifies every page and hashes all bucket names, keys and values.
    assertThat(status(etcdutl, written)).isEqualTo(status(etcdutl, saved));

    SnapshotDigest.append(written);
    Path restored = directory.resolve("restored");
    Programs.run(
        etcdutl,
        "snapshot",
        "restore",
        written.toString(),
        "--data-dir=" + restored.resolve("data"));
    try (RealMember member = new RealMember(program, restored)) {
      assertThat(etcdctl(member, "get", "key 17")).isEqualTo("key 17\nvalue 17\n");
      assertThat(etcdctl(member, "get", "", "--prefix", "--keys-only").lines())
          .filteredOn(line -> !line.isEmpty())
          .hasSize(KEYS);
      // Compaction deletes keys from every page, and bbolt merges the underfilled ones.
      assertThat(etcdctl(member, "del", "", "--prefix")).isEqualTo(KEYS + "\n");
      etcdctl(member, "compaction", "--physical", Integer.toString(revision(member)));
      etcdctl(member, "put", "key", "value");
      etcdctl(member, "defrag");
      assertThat(etcdctl(member, "get", "", "--prefix")).isEqualTo("key\nvalue\n");
    }
  }

  private static void fill(RealMember member) throws Exception {
    List<String> puts = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      puts.add("put \"key %d\" \"value %d\"".formatted(i, i));
      if (puts.size() == 100) {
        etcdctl(member, "\n" + String.join("\n", puts) + "\n\n\n", List.of("txn"));
        puts.clear();
      }
    }
    etcdctl(member, "put", "key 1", "large ".repeat(10_000));
    etcdctl(member, "lease", "grant", "1000");
    etcdctl(member, "user", "add", "somebody:password");
    etcdctl(member, "role", "add", "something");
  }

  private static int revision(RealMember member) throws Exception {
    String status = etcdctl(member, "get", "none", "-w", "fields");
    return Integer.parseInt(status.replaceAll("(?s).*\"Revision\" : (\\d+).*", "$1"));
  }

  private static String status(String etcdutl, Path file) throws Exception {
    return Programs.run(etcdutl, "snapshot", "status", file.toString(), "-w=json")
        .replaceAll("\"totalSize\":\\d+", "");
  }

  private static String etcdctl(RealMember member, String... arguments) throws Exception {
    return etcdctl(member, "", List.of(arguments));
  }

  private static String etcdctl(RealMember member, String input, List<String> arguments)
      throws Exception {
    List<String> command = new ArrayList<>(List.of("etcdctl", "--endpoints=" + member.url()));
    command.addAll(arguments);
    return Programs.run(input, command);
  }
}
