// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import io.raftwire.raft.client.Codec;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What the checks allocate for ordinary values. */
class GarbageTest {

  private static final int COUNT = 1000;

  record Table(List<List<String>> rows) {}

  @Test
  void anOrdinaryNumberIsParsedOnce() throws Exception {
    Codec<double[]> codec = Json.command(double[].class);
    ByteString json = codec.encode(new Random(1).doubles(COUNT).toArray());

    assertThat(allocatedBytes(() -> codec.decode(json)) / COUNT).isLessThan(300);
  }

  @Test
  void aViewNeedsNoStreamOfItsOwn() throws Exception {
    Codec<Table> codec = Json.state(Table.class);
    Table table =
        new Table(
            Stream.generate(() -> Collections.unmodifiableList(new ArrayList<String>()))
                .limit(COUNT)
                .toList());

    assertThat(allocatedBytes(() -> codec.encode(table)) / COUNT).isLessThan(2000);
  }

  private static long allocatedBytes(Callable<?> task) throws Exception {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    task.call(); // The first call loads classes.
    long before = threads.getCurrentThreadAllocatedBytes();
    task.call();
    return threads.getCurrentThreadAllocatedBytes() - before;
  }
}
