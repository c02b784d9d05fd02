// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.identity;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A group's tombstone and identity. They are always written together, so a tombstone that is
 * carried forward cannot erase a later replica.
 *
 * <pre>
 * removals  removed member (if removals > 0)
 * if there is an identity: member  cluster  directory id  length of the context  context
 * </pre>
 *
 * <p>All numbers are varints.
 *
 * @param removals how many replicas of the group this directory has had before
 * @param removed the last of them
 */
public record ReplicaRecord(
    long removals, @Nullable MemberId removed, @Nullable Identity identity) {

  public static final ReplicaRecord NONE = new ReplicaRecord(0, null, null);

  public boolean isRemoved() {
    return removed != null && identity == null;
  }

  public int bytes() {
    int bytes = size(removals) + (removed == null ? 0 : size(removed.value()));
    if (identity != null) {
      bytes += size(identity.member().value()) + size(identity.cluster().value());
      bytes += size(identity.directoryId());
      bytes += CodedOutputStream.computeBytesSizeNoTag(identity.context());
    }
    return bytes;
  }

  public void writeTo(CodedOutputStream out) throws IOException {
    out.writeUInt64NoTag(removals);
    if (removed != null) {
      out.writeUInt64NoTag(removed.value());
    }
    if (identity != null) {
      out.writeUInt64NoTag(identity.member().value());
      out.writeUInt64NoTag(identity.cluster().value());
      out.writeUInt64NoTag(identity.directoryId());
      out.writeBytesNoTag(identity.context());
    }
  }

  public static ReplicaRecord parse(CodedInputStream in) throws IOException {
    long removals = in.readUInt64();
    MemberId removed = removals == 0 ? null : MemberId.of(in.readUInt64());
    if (in.isAtEnd()) {
      return new ReplicaRecord(removals, removed, null);
    }
    Identity identity =
        new Identity(
            MemberId.of(in.readUInt64()),
            ClusterId.of(in.readUInt64()),
            in.readUInt64(),
            in.readBytes());
    return new ReplicaRecord(removals, removed, identity);
  }

  private static int size(long number) {
    return CodedOutputStream.computeUInt64SizeNoTag(number);
  }
}
