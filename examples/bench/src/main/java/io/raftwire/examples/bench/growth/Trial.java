// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.growth;

import io.raftwire.examples.bench.node.Workspace;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;

/** Measures one run of an operation at one size. Only the thread that runs the work may use it. */
final class Trial {

  /** The part of an operation that is timed. */
  interface Step {
    void run() throws Exception;
  }

  private final Path directory;
  private final long heapBefore = liveHeap();
  private long nanos;
  private long heapBytes;

  private Trial(Path directory) {
    this.directory = directory;
  }

  /**
   * Runs the process of one operation, and prints the nanoseconds and the bytes of each trial.
   *
   * @param args the operation's name, a directory, and the sizes in their order
   */
  public static void main(String[] args) throws IOException {
    Operation operation = Operation.of(args[0]);
    for (int i = 2; i < args.length; i++) {
      try (Workspace workspace = new Workspace(Path.of(args[1]))) {
        Trial trial = new Trial(workspace.directory());
        operation.work().run(Integer.parseInt(args[i]), trial);
        System.out.println(trial.nanos + " " + trial.heapBytes);
      } catch (Exception e) {
        e.printStackTrace();
        System.exit(1);
      }
    }
    System.exit(0);
  }

  /** Returns an empty directory, which is deleted after the trial. */
  Path directory() {
    return directory;
  }

  /** Runs a step, and adds its elapsed time to the trial's. */
  void time(Step step) throws Exception {
    long start = System.nanoTime();
    step.run();
    nanos += System.nanoTime() - start;
  }

  /**
   * Runs a full GC, and notes how much the live heap has grown since the trial began. The largest
   * value counts. Call this between two timed steps.
   */
  void measureHeap() {
    heapBytes = Math.max(heapBytes, liveHeap() - heapBefore);
  }

  private static long liveHeap() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
