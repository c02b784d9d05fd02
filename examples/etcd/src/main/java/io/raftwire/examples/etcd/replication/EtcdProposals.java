// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.replication;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.RequestHeader;
import io.raftwire.raft.node.spi.ProposalFormat;
import java.io.IOException;

/**
 * The format of etcd's entries: an {@code InternalRaftRequest} with the proposal ID in its header.
 */
final class EtcdProposals implements ProposalFormat {

  /** Appends a header, which protobuf merges with the request's existing header. */
  @Override
  public ByteString entry(long id, ByteString command) {
    return command.concat(
        InternalRaftRequest.newBuilder()
            .setHeader(RequestHeader.newBuilder().setID(id))
            .build()
            .toByteString());
  }

  /** Returns the proposal ID, or 0 for entries in the format that predates etcd 3. */
  @Override
  public long id(ByteString entry) {
    try {
      return header(entry.newCodedInput());
    } catch (IOException e) {
      return 0;
    }
  }

  private static long header(CodedInputStream entry) throws IOException {
    long id = 0;
    for (int tag = entry.readTag(); tag != 0; tag = entry.readTag()) {
      if (tag
          == tag(InternalRaftRequest.HEADER_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED)) {
        int before = entry.pushLimit(entry.readRawVarint32());
        for (int part = entry.readTag(); part != 0; part = entry.readTag()) {
          if (part == tag(RequestHeader.ID_FIELD_NUMBER, WireFormat.WIRETYPE_VARINT)) {
            id = entry.readUInt64();
          } else {
            entry.skipField(part);
          }
        }
        entry.popLimit(before);
      } else {
        entry.skipField(tag);
      }
    }
    return id;
  }

  private static int tag(int field, int wireType) {
    return field << 3 | wireType;
  }
}
