// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.learner.feed;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.Request;
import io.raftwire.examples.etcd.protocol.Messages;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.ConfChangeV2;
import io.raftwire.raftpb.Entry;
import java.util.List;
import java.util.Map;

/** Decodes the log entries of etcd 3.4 to 3.7. */
public final class EntryDecoder {

  private EntryDecoder() {}

  /**
   * Decodes an entry. Returns {@link Content.Unknown} instead of failing if it cannot be parsed.
   */
  public static Content decode(Entry entry) {
    ByteString data = entry.getData();
    try {
      return switch (entry.getType()) {
        case EntryNormal -> data.isEmpty() ? new Content.Empty() : request(data);
        case EntryConfChange -> confChange(ConfChange.parseFrom(data));
        case EntryConfChangeV2 -> confChange(ConfChangeV2.parseFrom(data));
      };
    } catch (InvalidProtocolBufferException e) {
      return new Content.Unknown(entry.getType() + " that does not parse");
    }
  }

  private static Content confChange(ConfChange change) {
    return new Content.ConfChange(
        io.raftwire.raftpb.ConfChangeTransition.ConfChangeTransitionAuto,
        List.of(new Content.ConfChange.Change(change.getType(), change.getNodeId())),
        change.getContext().toStringUtf8());
  }

  private static Content confChange(ConfChangeV2 change) {
    return new Content.ConfChange(
        change.getTransition(),
        change.getChangesList().stream()
            .map(one -> new Content.ConfChange.Change(one.getType(), one.getNodeId()))
            .toList(),
        change.getContext().toStringUtf8());
  }

  private static Content request(ByteString data) {
    InternalRaftRequest request;
    try {
      request = Messages.parseEntry(data);
    } catch (IllegalArgumentException e) {
      return new Content.Unknown(String.valueOf(e.getMessage()));
    }
    for (Map.Entry<FieldDescriptor, Object> field : request.getAllFields().entrySet()) {
      boolean body = field.getKey().getJavaType() == FieldDescriptor.JavaType.MESSAGE;
      if (body && !field.getKey().getName().equals("header")) {
        return request.hasV2()
            ? v2(request.getV2())
            : new Content.Request(field.getKey().getName(), (Message) field.getValue());
      }
    }
    return new Content.Unknown("request without a body");
  }

  private static Content v2(Request request) {
    return new Content.RequestV2(request.getMethod(), request.getPath());
  }
}
