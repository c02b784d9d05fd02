// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.testkit;

import com.google.protobuf.ByteString;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Head;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.QueryConsistency;

/** Requests without options, for the tests that cover several kinds. */
public final class GroupRequests {

  private GroupRequests() {}

  /** Returns a request of any kind. Only a command, a query and a watch get the body. */
  public static GroupRequest of(Kind kind, long group, ByteString body) {
    return of(kind, Head.of(group), body, 0);
  }

  /** Like {@link #of(Kind, long, ByteString)}, with the body's application version. */
  public static GroupRequest of(Kind kind, Head head, ByteString body, int version) {
    return switch (kind) {
      case COMMAND -> new GroupRequest.Command(head, body, version, "", null);
      case QUERY ->
          new GroupRequest.Query(head, body, version, QueryConsistency.Level.LINEARIZABLE, 0);
      case WATCH -> new GroupRequest.Watch(head, body, version);
      case FEED -> new GroupRequest.Feed(head, 1);
      case PING -> new GroupRequest.Ping(head);
      case LOCATE -> new GroupRequest.Locate(head);
      case CLOSE -> new GroupRequest.Close(head, new GroupRequest.Session(1, 1, 1, 0));
    };
  }

  /** Returns a command without a request id or a session. */
  public static GroupRequest.Command command(long group, ByteString body) {
    return new GroupRequest.Command(Head.of(group), body, 0, "", null);
  }

  /** Returns the command or query of a request, or else no bytes. */
  public static ByteString body(GroupRequest request) {
    return request instanceof GroupRequest.Encoded encoded ? encoded.body() : ByteString.EMPTY;
  }
}
