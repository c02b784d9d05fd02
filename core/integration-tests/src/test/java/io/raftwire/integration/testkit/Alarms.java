// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.testkit;

import io.raftwire.raft.node.DurableStateMachine;
import io.raftwire.raft.node.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;

/**
 * Each command sets an alarm some milliseconds later, or none if negative, and returns its time.
 */
public class Alarms implements StateMachine<Long, Long> {

  private final PriorityQueue<Long> pending = new PriorityQueue<>();
  // For each alarm that has fired: the position, the deadline and the time.
  private final List<String> fired = new ArrayList<>();
  public long position;

  @Override
  public Long apply(Long delay, Context context) throws IOException {
    if (delay >= 0) {
      pending.add(context.time().toEpochMilli() + delay);
    }
    changed(context);
    return context.time().toEpochMilli();
  }

  @Override
  public Optional<Instant> nextDeadline() {
    return Optional.ofNullable(pending.peek()).map(Instant::ofEpochMilli);
  }

  // One alarm per call, so that the leader has to append further entries.
  @Override
  public void onDeadline(Context context) throws IOException {
    fired.add(context.position() + " " + pending.remove() + " " + context.time().toEpochMilli());
    changed(context);
  }

  void changed(Context context) throws IOException {
    position = context.position();
  }

  public List<String> fired() {
    return List.copyOf(fired);
  }

  @Override
  public SnapshotWriter snapshot() {
    List<String> lines = lines();
    return file -> Files.write(file, lines);
  }

  public List<String> lines() {
    List<String> lines = new ArrayList<>(List.of(Long.toString(position)));
    pending.forEach(deadline -> lines.add(deadline.toString()));
    lines.addAll(fired);
    return lines;
  }

  @Override
  public void restore(Path file) throws IOException {
    List<String> lines = Files.readAllLines(file);
    position = Long.parseLong(lines.get(0));
    pending.clear();
    fired.clear();
    for (String line : lines.subList(1, lines.size())) {
      if (line.contains(" ")) {
        fired.add(line);
      } else {
        pending.add(Long.valueOf(line));
      }
    }
  }

  /** Writes each change through, so that the store is ahead of the snapshot after a crash. */
  public static final class Durable extends Alarms implements DurableStateMachine<Long, Long> {

    private Path file;

    @Override
    public long open(Path directory) throws IOException {
      file = directory.resolve("alarms");
      if (Files.exists(file)) {
        restore(file);
      }
      return position;
    }

    @Override
    void changed(Context context) throws IOException {
      super.changed(context);
      sync();
    }

    @Override
    public void sync() throws IOException {
      Path next = Files.write(file.resolveSibling("next"), lines());
      Files.move(next, file, StandardCopyOption.REPLACE_EXISTING);
    }

    @Override
    public void close() {}
  }
}
