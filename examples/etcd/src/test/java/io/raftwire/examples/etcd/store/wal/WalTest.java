// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.walpb.Metadata;
import io.raftwire.examples.etcd.walpb.Record;
import io.raftwire.raftpb.Entry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WalTest {

  private static final int METADATA = 1;
  private static final int ENTRY = 2;

  @TempDir private Path directory;
  private final ByteArrayOutputStream file = new ByteArrayOutputStream();
  private final CRC32C sum = new CRC32C();

  @BeforeEach
  void threeEntries() {
    add(METADATA, Metadata.newBuilder().setNodeID(7).build().toByteString());
    for (int i = 1; i <= 3; i++) {
      ByteString data = ByteString.copyFromUtf8("x".repeat(2000 + i));
      add(ENTRY, Entry.newBuilder().setIndex(i).setTerm(1).setData(data).build().toByteString());
    }
  }

  private void add(int type, ByteString data) {
    sum.update(data.toByteArray());
    Record record =
        Record.newBuilder().setType(type).setCrc((int) sum.getValue()).setData(data).build();
    int bytes = record.getSerializedSize();
    int padding = -bytes & 7;
    long length = padding == 0 ? bytes : bytes | ((0x80L | padding) << 56);
    file.writeBytes(ByteBuffer.allocate(8).order(ByteOrder.LITTLE_ENDIAN).putLong(length).array());
    file.writeBytes(record.toByteArray());
    file.writeBytes(new byte[padding]);
  }

  private int entries(byte[] content) throws IOException {
    Files.write(directory.resolve("0000000000000000-0000000000000000.wal"), content);
    return Wal.read(directory, 0).entries().size();
  }

  @Test
  void aTornLastRecordIsDiscarded() throws IOException {
    byte[] whole = file.toByteArray();
    assertThat(entries(whole)).isEqualTo(3);
    assertThat(entries(Arrays.copyOf(whole, whole.length - 100))).isEqualTo(2);

    byte[] withoutItsLastSector = whole.clone();
    Arrays.fill(withoutItsLastSector, whole.length - 600, whole.length, (byte) 0);
    assertThat(entries(withoutItsLastSector)).isEqualTo(2);
  }

  @Test
  void otherCorruptionIsRejected() throws IOException {
    byte[] changed = file.toByteArray();
    changed[changed.length - 100]++;
    assertThatThrownBy(() -> entries(changed)).hasMessageContaining("a wrong checksum");

    Files.createFile(directory.resolve("0000000000000001-0000000000000004.wal"));
    byte[] cutOff = Arrays.copyOf(file.toByteArray(), file.size() - 100);
    assertThatThrownBy(() -> entries(cutOff)).hasMessageContaining("bytes, with");
  }
}
