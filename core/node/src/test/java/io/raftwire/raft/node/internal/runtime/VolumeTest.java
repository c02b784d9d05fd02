// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import static io.raftwire.raft.node.internal.runtime.ManualLog.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.raft.node.internal.LoggedLines;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Unless a test changes them, the volume has 100 MiB and the log may have 20 MiB. */
class VolumeTest {

  private static final int MIB = 1 << 20;
  private static final long RESERVE = 10 * MIB;
  private static final long BALLAST = 2 * MIB;

  private final LoggedLines lines = new LoggedLines(Volume.class);
  private ManualLog host;
  private Path ballast;
  private Volume volume;

  @BeforeEach
  void create(@TempDir Path directory) throws IOException {
    host = new ManualLog(directory);
    host.totalBytes = 100 * MIB;
    host.availableBytes = 100 * MIB;
    host.maxLogBytes = 20 * MIB;
    ballast = directory.resolve("raft.ballast");
    restart();
  }

  @AfterEach
  void close() throws IOException {
    lines.close();
    host.close();
  }

  @Test
  void aHostIsShortOfSpaceBelowTheReserveAndTheSizeOfItsLog() throws IOException {
    long required = RESERVE + logBytes();
    assertThat(volume.isMeasured()).isTrue();
    assertThat(volume.requiredBytes()).isEqualTo(required);

    measure(required);
    assertThat(volume.isShort()).isFalse();
    assertThat(lines.take()).isEmpty();

    measure(required - 2);
    assertThat(volume.isShort()).isTrue();
    assertThat(volume.hasSpaceFor(0)).isFalse();
    assertThat(lines.take()).singleElement().asString().startsWith("WARN").contains("" + required);

    measure(required - 2);
    measure(required);
    measure(required);
    assertThat(lines.takeLevels()).isEqualTo("INFO");
  }

  @Test
  void aVolumeThatReportsNoSizeIsUnlimited() throws IOException {
    host.totalBytes = 0;
    host.availableBytes = 0;
    restart();

    assertThat(volume.isMeasured()).isFalse();
    assertThat(volume.hasSpaceFor(1L << 40)).isTrue();
    assertThat(volume.logLimit()).isEqualTo(host.maxLogBytes);
  }

  @Test
  void aLogThatIsNotOpenYetTakesNoSpace() throws IOException {
    Volume early = host.newWriter().volume();

    early.update();

    assertThat(early.requiredBytes()).isEqualTo(RESERVE);
    assertThat(early.logLimit()).isEqualTo(host.maxLogBytes);
  }

  @Test
  void theLogsOwnWritesCountWithoutAMeasurement() throws IOException {
    measure(50 * MIB);
    long before = logBytes();

    host.append(0, MIB);

    assertThat(volume.freeBytes()).isEqualTo(50 * MIB - (logBytes() - before)).isLessThan(49 * MIB);
  }

  @Test
  void theVolumeIsMeasuredOncePerHeartbeatIntervalUnlessItIsShort() throws IOException {
    measure(50 * MIB);
    host.setFreeBytes(MIB);
    host.advance(99);
    volume.update();
    assertThat(volume.freeBytes()).isEqualTo(50 * MIB);

    host.advance(1);
    volume.update();
    assertThat(volume.freeBytes()).isEqualTo(MIB);

    host.setFreeBytes(40 * MIB);
    volume.update();
    assertThat(volume.freeBytes()).isEqualTo(40 * MIB);
  }

  @ParameterizedTest
  @CsvSource({"0, false", "1, true"})
  void aVolumeIsHalfFullOnceLessThanAHalfIsFree(int missing, boolean expected) throws IOException {
    measure(50 * MIB - missing);

    assertThat(volume.isHalfFull()).isEqualTo(expected);
  }

  @Test
  void commandsCountTwiceAndMayOvershootByAnEighthOfTheRequiredSpace() throws IOException {
    measure(volume.requiredBytes() + 2 * MIB);
    long most = MIB + volume.requiredBytes() / 8;

    assertThat(volume.hasSpaceFor(most)).isTrue();
    assertThat(volume.hasSpaceFor(most + 1)).isFalse();
  }

  @Test
  void receivedCommandsAreAdmittedWhileTheyLeaveHalfOfTheRequiredSpace() throws IOException {
    measure(2 * MIB + (volume.requiredBytes() + 2 * MIB) / 2);
    lines.take();

    assertThat(volume.tryAdmit(MIB, MIB)).isTrue();
    assertThat(volume.tryAdmit(1, MIB)).isFalse();
    assertThat(lines.takeLevels()).isEqualTo("WARN");

    volume.release(MIB);
    assertThat(volume.tryAdmit(2 * MIB, 0)).isTrue();
  }

  /** In KiB. The limit is a third of the space beyond the reserve, or a quarter of the reserve. */
  @ParameterizedTest
  @CsvSource({"102400, 20480, 61440", "40960, 10240, 20480", "15360, 2560, 2560"})
  void theLogAndTheReplicasShareTheAvailableSpace(long available, long limit, long forReplicas)
      throws IOException {
    measure((available << 10) - logBytes());

    assertThat(volume.logLimit()).isEqualTo(limit << 10);
    assertThat(volume.spareForReplicas()).isEqualTo(forReplicas << 10);
  }

  @ParameterizedTest
  @CsvSource({"0, 0, true, true", "1, 0, false, true", "0, 1, false, false"})
  void aLogMayBeRetainedBeyondItsMaximumButNotBeyondItsShare(
      int beyondMaximum, int beyondShare, boolean within, boolean retained) throws IOException {
    host.append(0, 3 * MIB);
    restart();
    host.maxLogBytes = logBytes() - beyondMaximum;
    restart();

    measure(RESERVE + 2 * logBytes() - beyondShare);

    assertThat(volume.isLogWithinLimit()).isEqualTo(within);
    assertThat(volume.canRetainLog()).isEqualTo(retained);
  }

  @Test
  void theIndexLimitsTheLogLikeTheVolume() throws IOException {
    host.memoryBytes = 60_000;
    host.heapBytes = 15_000;
    restart();

    growIndexTo(30_000);
    assertThat(volume.isShort()).isFalse();
    assertThat(volume.logLimit()).isEqualTo(logBytes() / 2);

    growIndexTo(30_001);
    assertThat(volume.isShort()).isTrue();
    assertThat(volume.describe()).contains("memoryBytes");

    growIndexTo(45_000);
    assertThat(volume.tryAdmit(1, 0)).isTrue();

    growIndexTo(45_001);
    assertThat(volume.tryAdmit(1, 0)).isFalse();
  }

  @Test
  void aStartWarnsIfTheVolumeIsTooSmallForTheLargestLog() throws IOException {
    host.stop();
    long logBytes = Files.size(ballast.resolveSibling("log/0000000000000001.seg"));
    host.setFreeBytes(70 * MIB - logBytes);
    restart();
    assertThat(lines.take()).isEmpty();

    host.setFreeBytes(40 * MIB);
    restart();

    assertThat(lines.take())
        .singleElement()
        .asString()
        .contains("WARN", ": 40 MiB are free (expected: 69 MiB)", "log to 10 MiB");
  }

  @Test
  void theBallastIsWrittenOnceWhenItIsAllowedAndLeavesSpaceForCommands() throws IOException {
    measure(90 * MIB);
    volume.keepBallast();
    measure(volume.requiredBytes() + 2 * BALLAST);
    assertThat(ballast).doesNotExist();

    measure(volume.requiredBytes() + 2 * BALLAST + 2);
    assertThat(ballast).hasSize(BALLAST);
    byte[] content = Files.readAllBytes(ballast);
    assertThat(Arrays.equals(content, new byte[content.length])).as("only zeros").isFalse();

    measure(90 * MIB);
    assertThat(Arrays.equals(Files.readAllBytes(ballast), content)).as("unchanged").isTrue();
  }

  @Test
  void aSmallLogHasASmallBallast() throws IOException {
    host.maxLogBytes = MIB;
    restart();

    writeBallast();

    assertThat(ballast).hasSize(MIB / 2);
  }

  @Test
  void aFullVolumeGetsHalfOfTheBallastAndHalfOfTheRestAtARestart() throws IOException {
    writeBallast();
    restart();
    measure(BALLAST / 5);
    assertThat(ballast).hasSize(BALLAST);

    measure(BALLAST / 5 - 1);
    assertThat(volume.freeBytes()).isEqualTo(BALLAST / 5 - 1 + BALLAST / 2);
    measure(0);
    assertThat(ballast).hasSize(BALLAST / 2);

    restart();
    assertThat(ballast).hasSize(BALLAST / 4);

    writeBallast();
    assertThat(ballast).hasSize(BALLAST);
  }

  @Test
  void anOperatorMayDeleteTheBallast() throws IOException {
    writeBallast();
    Files.delete(ballast);

    measure(0);

    assertThat(ballast).doesNotExist();
  }

  @Test
  void aBallastThatCannotBeWrittenIsReportedAndNotTriedAgain() throws IOException {
    Files.createDirectories(ballast.resolve("obstacle"));

    writeBallast();
    writeBallast();

    assertThat(lines.takeLevels()).isEqualTo("WARN");
  }

  private void restart() throws IOException {
    host.stop();
    volume = host.open().volume();
  }

  private long logBytes() {
    return host.log().bytes();
  }

  private void measure(long freeBytes) throws IOException {
    host.setFreeBytes(freeBytes);
    host.advance(100);
    volume.update();
  }

  private void writeBallast() throws IOException {
    volume.keepBallast();
    measure(90 * MIB);
  }

  // Each write that replaces an entry adds a position to the index.
  private void growIndexTo(long bytes) throws IOException {
    GroupLog group = host.log().group(0);
    while (host.log().indexBytes() < bytes) {
      long last = Math.max(1, group.lastIndex());
      group.append(List.of(entry(last, 0), entry(last + 1, 0)), null);
    }
  }
}
