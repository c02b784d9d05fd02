// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.group;

import com.google.protobuf.ByteString;
import io.raftwire.InternalApi;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The response to a {@link GroupRequest}, one value of a watch, or one page of a feed.
 *
 * @param status whether the request has succeeded, or why not
 * @param indeterminate whether a command that has failed may have taken effect, or still may
 * @param body the encoded result, or null if that is null; for a failure, its message in UTF-8
 * @param index an index that the group has committed, or 0. It covers the state that a result, a
 *     rejection, a value or a page shows.
 * @param leader the id of the process that leads the group, or 0
 * @param cluster the responder's cluster; only for a {@code PING} or a {@code LOCATE} of a client
 * @param position the last one that a feed's page or a positioned query covers; the one that is
 *     gone, if the status is {@code COMPACTED}, or may be gone, if it is {@code NO_LEADER}; and
 *     otherwise 0
 */
public record GroupResponse(
    Status status,
    boolean indeterminate,
    @Nullable ByteString body,
    long index,
    long leader,
    @Nullable Cluster cluster,
    long position) {

  /** Creates a response without a position. */
  public GroupResponse(
      Status status,
      boolean indeterminate,
      @Nullable ByteString body,
      long index,
      long leader,
      @Nullable Cluster cluster) {
    this(status, indeterminate, body, index, leader, cluster, 0);
  }

  /** The outcome of a request. */
  public enum Status {
    /** The request has succeeded. */
    OK,
    /** The state machine has rejected the command or the query. */
    COMMAND_REJECTED,
    /** The state machine has thrown another exception in a query. */
    QUERY_FAILED,
    /** A field of the request is invalid, or the codec cannot decode its body. */
    INVALID,
    /** The body exceeds the responder's limit. */
    TOO_LARGE,
    /** The client is not authenticated, or not authorized. */
    FORBIDDEN,
    /** The group was never created, or was deleted. */
    UNKNOWN_GROUP,
    /** The group has forgotten the session, and has not applied this copy of the command. */
    SESSION_EXPIRED,
    /**
     * A member, or the host that authorizes the request, lacks the request's application version.
     * Or the responder's release of Raftwire lacks such requests.
     */
    REJECTED,
    /** The command may have been applied earlier, and that outcome is lost. */
    RESULT_UNAVAILABLE,
    /** The group lacks the capacity at present. Another attempt would add to the load. */
    OVERLOADED,
    /** The request has not completed in time. */
    TIMEOUT,
    /** The responder's replica is not ready. Another one may be. */
    NO_LEADER,
    /** The responder has no running replica of the group, or cannot be reached. */
    NOT_RUNNING,
    /** The responder is at one of its limits. Another process may have the capacity. */
    HOST_OVERLOADED,
    /** The request id belongs to another command. This command has no effect. */
    REQUEST_ID_REUSED,
    /** The command's predecessor was not applied first. This sequence number never takes effect. */
    OUT_OF_ORDER,
    /** The responder does not have a feed's position. Another replica may have it. */
    COMPACTED
  }

  /**
   * A cluster as its clients see it.
   *
   * @param id the id of the cluster of nodes or of hosts
   * @param urls the client URLs of its live processes
   */
  public record Cluster(long id, Map<MemberId, PeerUrl> urls) {}

  /** Returns a success without an index and a leader. */
  public static GroupResponse ok(@Nullable ByteString body) {
    return new GroupResponse(Status.OK, false, body, 0, 0, null);
  }

  /** Returns a failure. */
  public static GroupResponse failure(Status status, boolean indeterminate, String message) {
    return new GroupResponse(status, indeterminate, ByteString.copyFromUtf8(message), 0, 0, null);
  }

  /**
   * Returns a copy with another status.
   *
   * @hidden
   */
  @InternalApi
  public GroupResponse withStatus(Status next) {
    return new GroupResponse(next, indeterminate, body, index, leader, cluster, position);
  }

  /** Returns whether the request has succeeded. */
  public boolean isOk() {
    return status == Status.OK;
  }

  /** Returns the message of a failure. */
  public String message() {
    return body == null ? "" : body.toStringUtf8();
  }
}
