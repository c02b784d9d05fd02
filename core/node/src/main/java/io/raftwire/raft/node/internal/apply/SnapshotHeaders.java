// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import com.google.protobuf.ByteString;
import io.raftwire.raft.node.internal.proto.SnapshotHeader;
import java.io.IOException;

/**
 * The two formats of a {@link SnapshotHeader}. A release of Raftwire without rules versions would
 * ignore that field, and apply the commands after the snapshot by the wrong rules. So a header that
 * has one starts with a zero, which is no protobuf tag, and with the number of its format.
 */
final class SnapshotHeaders {

  private static final ByteString FORMAT_2 = ByteString.copyFrom(new byte[] {0, 2});

  private SnapshotHeaders() {}

  static ByteString frame(ByteString header, int rulesVersion) {
    return rulesVersion == 0 ? header : FORMAT_2.concat(header);
  }

  static SnapshotHeader parse(ByteString stored) throws IOException {
    return SnapshotHeader.parseFrom(
        stored.substring(stored.startsWith(FORMAT_2) ? FORMAT_2.size() : 0));
  }
}
