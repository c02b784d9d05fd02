// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.session;

import com.google.protobuf.ByteString;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.client.RequestIdReusedException;
import io.raftwire.raft.node.internal.proto.OutcomeRecord;
import org.jspecify.annotations.Nullable;

/**
 * What a duplicate receives instead of being applied.
 *
 * @param digest that of the command of a request id, and otherwise empty
 */
public record Outcome(OutcomeRecord.Kind kind, ByteString data, ByteString digest) {

  public static final Outcome OUT_OF_ORDER = of(OutcomeRecord.Kind.OUT_OF_ORDER, ByteString.EMPTY);
  public static final Outcome UNAVAILABLE = of(OutcomeRecord.Kind.UNAVAILABLE, ByteString.EMPTY);

  public static Outcome of(OutcomeRecord.Kind kind, ByteString data) {
    return new Outcome(kind, data, ByteString.EMPTY);
  }

  public static Outcome of(OutcomeRecord stored) {
    ByteString digest = stored.getCommandDigest();
    return stored.getKind() == OutcomeRecord.Kind.UNRECOGNIZED
        ? new Outcome(OutcomeRecord.Kind.UNAVAILABLE, ByteString.EMPTY, digest)
        : new Outcome(stored.getKind(), stored.getData(), digest);
  }

  public static Outcome rejected(String message) {
    return of(OutcomeRecord.Kind.REJECTED, ByteString.copyFromUtf8(message));
  }

  public OutcomeRecord.Builder toRecord() {
    return OutcomeRecord.newBuilder().setKind(kind).setData(data).setCommandDigest(digest);
  }

  /** Returns the result, or throws the exception that the proposer receives. */
  public <R> @Nullable R decode(Codec<R> results) {
    try {
      return switch (kind) {
        case VALUE -> results.decode(data);
        case NULL -> null;
        case REJECTED -> throw new CommandRejectedException(data.toStringUtf8());
        case REUSED ->
            throw new RequestIdReusedException(
                "the request id was used for a different command (expected: a new id)");
        case OUT_OF_ORDER -> throw SessionException.outOfOrder();
        case CALLER_EXPIRED -> throw SessionException.expired();
        default -> throw unavailable(null);
      };
    } catch (CommandRejectedException | RequestException | SessionException e) {
      throw e;
    } catch (Throwable e) {
      throw unavailable(e);
    }
  }

  private static RequestException unavailable(@Nullable Throwable cause) {
    return new RequestException(
        RequestException.Reason.RESULT_UNAVAILABLE,
        true,
        "the command may have been applied earlier, but its result is no longer available",
        cause);
  }
}
