// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("long")
@Tag("extended")
class FeedAndNearCommandTest {

  private static final String SHORT =
      " --rounds=1 --seconds=1 --warmup=1 --jvm-option=-XX:TieredStopAtLevel=1";
  private static final String RATE = " \\| [1-9][0-9,]* \\|";

  @Test
  @Tag("interop")
  void comparesFeedsWithEtcdsWatch(@TempDir Path directory) {
    assertThat(run("feed --rows=catch-up-many,live" + SHORT, directory))
        .containsPattern("\\| catch-up-many \\| raftwire" + RATE)
        .containsPattern("\\| catch-up-many \\| etcd" + RATE)
        .containsPattern("\\| live \\| raftwire" + RATE)
        .containsPattern("\\| live \\| etcd" + RATE);
  }

  @Test
  void comparesWritersWithAndWithoutIdleFeeds(@TempDir Path directory) {
    assertThat(run("feed --rows=idle-stalled,idle-quiet --quiet-groups=2" + SHORT, directory))
        .containsPattern("\\| idle-stalled \\| raftwire" + RATE)
        .containsPattern("\\| idle-quiet \\| raftwire" + RATE)
        .containsPattern("\\| idle-quiet \\| no feeds" + RATE);
  }

  @Test
  void aLinearizableReadBesideTheLearnerTakesTheWholeRoundTrip(@TempDir Path directory) {
    assertThat(run("near --seconds=1", directory))
        .contains("| STALE | true |", "| readStale(1 s) | false |")
        .containsPattern("\\| linearizable \\| true \\| [0-9]{3,}\\.[0-9] ms \\|");
  }

  private static String run(String arguments, Path directory) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream console = System.out;
    System.setOut(new PrintStream(output, true, UTF_8));
    try {
      String[] all = (arguments + " --directory").split(" ", -1);
      all[all.length - 1] += "=" + directory;
      assertThat(new CommandLine(new NodeCommand()).execute(all)).isZero();
    } finally {
      System.setOut(console);
    }
    assertThat(directory).isEmptyDirectory();
    return output.toString(UTF_8);
  }
}
