// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.shards;

import io.raftwire.raft.node.StateMachine;
import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

/** The keys of one shard. A command is {@code key=value}, and its result is its log index. */
final class Shard implements StateMachine<String, Long> {

  final Properties values = new Properties();

  @Override
  public Long apply(String command, Context context) {
    String[] pair = command.split("=", 2);
    values.setProperty(pair[0], pair[1]);
    return context.index();
  }

  @Override
  public SnapshotWriter snapshot() {
    Properties captured = (Properties) values.clone();
    return file -> {
      try (Writer out = Files.newBufferedWriter(file)) {
        captured.store(out, null);
      }
    };
  }

  @Override
  public void restore(Path file) throws IOException {
    values.clear();
    try (Reader in = Files.newBufferedReader(file)) {
      values.load(in);
    }
  }
}
