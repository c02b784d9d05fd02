// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.client.internal;

import com.google.protobuf.ByteString;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Close;
import io.raftwire.group.GroupRequest.Command;
import io.raftwire.group.GroupRequest.Feed;
import io.raftwire.group.GroupRequest.Head;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupRequest.Locate;
import io.raftwire.group.GroupRequest.Ping;
import io.raftwire.group.GroupRequest.Query;
import io.raftwire.group.GroupRequest.Session;
import io.raftwire.group.GroupRequest.Watch;
import io.raftwire.group.QueryConsistency;
import io.raftwire.group.QueryConsistency.Level;
import io.raftwire.group.QueryConsistency.MaxAge;
import io.raftwire.http.internal.netty.Failures;
import java.nio.ByteBuffer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The optional fields of a request on the wire, where each kind has the same ones. A kind ignores
 * those that it does not use.
 */
record RequestFields(
    int version, String requestId, @Nullable Session session, String consistency, long minIndex) {

  private static final RequestFields NONE = new RequestFields(0, "", null, "", 0);
  private static final Pattern MAX_AGE = Pattern.compile("stale-([0-9]{1,19})ms");

  static RequestFields of(GroupRequest request) {
    return switch (request) {
      case Command(_, _, int version, String id, var session) ->
          new RequestFields(version, id, session, "", 0);
      case Query(_, _, int version, var consistency, long minIndex) ->
          new RequestFields(version, "", null, name(consistency), minIndex);
      case Watch watch -> new RequestFields(watch.applicationVersion(), "", null, "", 0);
      case Close close -> new RequestFields(0, "", close.session(), "", 0);
      case Feed _, Ping _, Locate _ -> NONE;
    };
  }

  /** Returns the body of a request on the wire. That of a feed is its position. */
  static ByteString body(GroupRequest request) {
    return switch (request) {
      case GroupRequest.Encoded encoded -> encoded.body();
      case Feed feed -> ByteString.copyFrom(ByteBuffer.allocate(8).putLong(0, feed.position()));
      case Close _, Ping _, Locate _ -> ByteString.EMPTY;
    };
  }

  /** Returns the request, or throws an {@link IllegalArgumentException}. */
  GroupRequest toRequest(Kind kind, Head head, ByteString body) {
    // The authorizer does not see such a request, so any client could load the links with it.
    if (!kind.needsAuthorization() && !body.isEmpty()) {
      throw new IllegalArgumentException(
          "body: %d bytes (expected: none in a %s)".formatted(body.size(), kind));
    }
    return switch (kind) {
      case COMMAND -> new Command(head, body, version, requestId, session);
      case QUERY -> new Query(head, body, version, parse(consistency), minIndex);
      case WATCH -> new Watch(head, body, version);
      case FEED -> new Feed(head, position(body));
      case PING -> new Ping(head);
      case LOCATE -> new Locate(head);
      case CLOSE -> {
        if (session == null) {
          throw new IllegalArgumentException("session: none (expected: the one to close)");
        }
        yield new Close(head, session);
      }
    };
  }

  private static long position(ByteString body) {
    if (body.size() != Long.BYTES) {
      throw new IllegalArgumentException("body: no position (expected: 8 bytes)");
    }
    return body.asReadOnlyByteBuffer().getLong();
  }

  private static String name(QueryConsistency consistency) {
    return switch (consistency) {
      case Level.LINEARIZABLE -> "";
      case Level.POSITIONED -> "positioned";
      case Level.LEASE -> "lease";
      case Level.STALE -> "stale";
      case MaxAge(long millis) -> "stale-" + millis + "ms";
    };
  }

  private static QueryConsistency parse(String name) {
    return switch (name) {
      case "", "linearizable" -> Level.LINEARIZABLE;
      case "positioned" -> Level.POSITIONED;
      case "lease" -> Level.LEASE;
      case "stale" -> Level.STALE;
      default -> {
        Matcher age = MAX_AGE.matcher(name);
        if (!age.matches()) {
          throw new IllegalArgumentException(
              "consistency: %s (expected: linearizable, positioned, lease, stale, or one like stale-500ms)"
                  .formatted(Failures.printable(name)));
        }
        yield new MaxAge(Long.parseLong(age.group(1)));
      }
    };
  }
}
