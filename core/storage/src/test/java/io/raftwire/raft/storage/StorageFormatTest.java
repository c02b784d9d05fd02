// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage;

import static io.raftwire.raft.storage.Fixtures.contents;
import static io.raftwire.raft.storage.Fixtures.entries;
import static io.raftwire.raft.storage.Fixtures.hardState;
import static io.raftwire.raft.storage.Fixtures.openDirectory;
import static io.raftwire.raft.storage.Fixtures.snapshot;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory.Encoding;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The golden bytes come from a separate implementation of the documented formats. */
class StorageFormatTest {

  private static final String SEGMENT =
      "5257414c00000002000000000000000300000000000000010000000076b2d92a"
          + "000000030000000b00000000000000070000002076b2d92a572670eb75bf25a9"
          + "cc8a09d08d8367e769c0e08a0ccde2fa08f8fd438c185f0fa73076fd0b62db24"
          + "000000010000001000000000000000070000002075bf25a9bd6cff8a7f2ff503"
          + "83ed688ecbc761f62327fa444311d80dbf596bffd25b3c215d90e5b951a5b836"
          + "000000030000001d0000000000000007000000207f2ff503f9d4cee80243c503"
          + "ff027052257f3b998436e707acd5afa7386765d72d0a21c2d9a4dd81c85c9fd7"
          + "00000003000000070000000000000007000000200243c503a1ae642954c57c0f"
          + "5cd555140f712f62fb0ccecd8ebaaa77994448870e05268c377bc2408d4fa2a1"
          + "0000000000000000000000000000000000000000000000000000000000000000";
  private static final String IDENTITY_FILE =
      "52574944000000040000002c0000000100000000000000010000000000000002"
          + "000000000000000300000001000000010000012054c57c0f4fbbb0f9";
  private static final String IDENTITY_FILE_OF_VERSION_1 =
      "5257494400000001000000400000000000000001000000000000000200000000"
          + "0000000300000000000000030000000100000001000000a081c7464f00000000"
          + "00000004000000000000000560b6a644";
  private static final String MANIFEST =
      "5257534e000000010000008200000000000000090000000000000001b96298fc"
          + "8006686561646572aaa9402664f1a41f40ebbc52c9993eb66aeb366602958fdf"
          + "aa283b71e64db123ffffffffffffffff00000000000464617461000000000000"
          + "0003252368858006646174612f613608bca1e44ea6c4d268eb6db02260269892"
          + "c0b42b86bbf1e77a6fa16c3c92828c58c788";
  private static final String CHECKPOINT = "525743500000000100000009000000000000000868d8d34dc8";

  @TempDir Path directory;

  @Test
  void anOlderFormatIsRefused() throws Exception {
    Path file = directory.resolve("raft.identity");
    Files.write(file, HexFormat.of().parseHex(IDENTITY_FILE_OF_VERSION_1));

    assertThatThrownBy(() -> DataDirectory.open(directory, 1024, 0))
        .hasMessage(
            file + " was written by another version of Raftwire: format version 1 (expected: 4)");
  }

  @Test
  void filesAndArchive() throws Exception {
    DataDirectory data = openDirectory(directory, 1024, 0);
    GroupLog log = data.log().group(7);
    log.writeIdentity(Fixtures.IDENTITY);
    log.append(entries(1, 1, 2, 1), hardState(2, 1));
    log.compact(snapshot(1, 2), 2);
    SnapshotDirectory snapshots = data.snapshots(7);
    snapshots.save(8, ByteString.copyFromUtf8("h"), null);
    snapshots.save(
        9,
        ByteString.copyFromUtf8("h"),
        target -> Files.writeString(Files.createDirectory(target).resolve("a"), "xyz"));
    byte[] archive = SnapshotTransferTest.read(snapshots, 9, Encoding.ARCHIVE);
    log.remove();
    data.close(true);

    assertThat(HexFormat.of().formatHex(archive)).isEqualTo(MANIFEST + "68" + "78797a");
    assertThat(contents(directory))
        .containsEntry("raft.identity", IDENTITY_FILE)
        .containsEntry("log/0000000000000001.seg", SEGMENT)
        .containsEntry("snapshots/0000000000000007/0000000000000008.checkpoint", CHECKPOINT)
        .containsEntry("snapshots/0000000000000007/0000000000000009.snap/manifest", MANIFEST)
        .containsEntry("snapshots/0000000000000007/0000000000000009.snap/header", "68")
        .containsEntry("snapshots/0000000000000007/0000000000000009.snap/data/a", "78797a");
  }
}
