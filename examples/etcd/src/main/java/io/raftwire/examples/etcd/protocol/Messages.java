// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.protocol;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.Request;
import io.raftwire.examples.etcd.protocol.WireScanner.Dialect;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Decodes etcd's messages as Go does, in linear time. Unknown fields are validated and dropped.
 *
 * <p>protobuf-java's {@code parseFrom} must not be used on input that a client controls: it accepts
 * strings that etcd rejects, rejects nesting and unknown fields that etcd accepts, and keeps
 * unknown fields in a hundred times their size.
 */
public final class Messages {

  /** The maximum nesting of transactions in a request to this member, counting the outermost. */
  public static final int MAX_NESTED_TRANSACTIONS = 300;

  /**
   * Two levels per transaction, one for the innermost operation, and one for the entry. This depth
   * still fits on any thread's stack.
   */
  private static final int MAX_DEPTH = 2 * MAX_NESTED_TRANSACTIONS + 2;

  private static final long BYTES_PER_OBJECT = 48;
  private static final long STACK_BYTES_PER_LEVEL = 4096;
  private static final InternalRaftRequest ENTRY = InternalRaftRequest.getDefaultInstance();

  private Messages() {}

  /**
   * Parses a request or response as etcd 3.7 does. Transactions beyond {@link
   * #MAX_NESTED_TRANSACTIONS} lose their contents; the request check rejects such a request.
   *
   * @param type any message of the expected type
   * @throws InvalidProtocolBufferException with Go's message, if the data is malformed or a string
   *     is not UTF-8
   */
  public static <T extends Message> T parse(T type, ByteString data)
      throws InvalidProtocolBufferException {
    return parse(type, data, bytes -> {});
  }

  /**
   * Like {@link #parse(Message, ByteString)}, with memory accounting.
   *
   * @param memory receives the approximate size in bytes of the result before it is allocated,
   *     which may be thirty times that of the data; may throw to reject it
   */
  public static <T extends Message> T parse(T type, ByteString data, LongConsumer memory)
      throws InvalidProtocolBufferException {
    Scanned message = Scanned.of(type, data.toByteArray(), Dialect.STRICT, MAX_DEPTH);
    memory.accept(message.scanner.length() + BYTES_PER_OBJECT * message.scanner.objects());
    return message.parse(type);
  }

  /**
   * Parses a record that any release of etcd may have stored. Strings need not be UTF-8.
   *
   * @param type any message of the expected type, which must not be recursive
   * @throws InvalidProtocolBufferException if the data is malformed
   */
  public static <T extends Message> T parseStored(T type, ByteString data)
      throws InvalidProtocolBufferException {
    return Scanned.lenient(type, data).parse(type);
  }

  /**
   * Encodes a request for the log, without unknown fields, so that every release decodes it.
   *
   * @throws InvalidProtocolBufferException if a string is not UTF-8: etcd 3.7 would panic
   */
  public static ByteString encodeEntry(InternalRaftRequest request)
      throws InvalidProtocolBufferException {
    Scanned entry = Scanned.of(ENTRY, request.toByteArray(), Dialect.STRICT, Integer.MAX_VALUE);
    return UnsafeByteOperations.unsafeWrap(entry.bytes, 0, entry.scanner.length());
  }

  /**
   * Parses the data of a normal log entry, and passes it to a function that may recurse through it.
   * A v2 request is in the field {@code v2} (etcd's server.go, applyEntryNormal).
   *
   * <p>A member with a high {@code --max-txn-ops} may propose transactions that nest deeper than a
   * stack allows. For those, the caller blocks while the function runs on a thread with a larger
   * stack.
   *
   * @throws IllegalArgumentException if the data is neither a v3 nor a v2 request
   */
  public static <T extends @Nullable Object> T withEntry(
      ByteString data, Function<InternalRaftRequest, T> function) {
    Scanned entry;
    try {
      entry = Scanned.lenient(ENTRY, data);
    } catch (InvalidProtocolBufferException e) {
      return function.apply(parseV2(data, e));
    }
    int depth = entry.scanner.depth();
    if (depth <= MAX_DEPTH) {
      return function.apply(entry.parse(ENTRY));
    }
    try {
      return CompletableFuture.supplyAsync(
              () -> function.apply(entry.parse(ENTRY)),
              task ->
                  new Thread(null, task, "etcd-deep-entry", depth * STACK_BYTES_PER_LEVEL).start())
          .join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /**
   * Parses the data of a normal log entry for display, without blocking.
   *
   * @throws IllegalArgumentException if the data is not a request of a known type, or nests more
   *     than {@link #MAX_NESTED_TRANSACTIONS} transactions. The message describes the entry
   */
  public static InternalRaftRequest parseEntry(ByteString data) {
    Scanned entry;
    try {
      entry = Scanned.lenient(ENTRY, data);
    } catch (InvalidProtocolBufferException e) {
      return parseV2(data, e);
    }
    if (entry.scanner.unknownField() != 0) {
      throw new IllegalArgumentException(
          "request with field [" + entry.scanner.unknownField() + "]");
    }
    if (entry.scanner.depth() > MAX_DEPTH) {
      throw new IllegalArgumentException(
          "txn that nests more than " + MAX_NESTED_TRANSACTIONS + " transactions");
    }
    return entry.parse(ENTRY);
  }

  private static InternalRaftRequest parseV2(ByteString data, InvalidProtocolBufferException asV3) {
    try {
      Request request = parseStored(Request.getDefaultInstance(), data);
      // Almost anything parses as a v2 request, and would be skipped as one.
      if (!request.getMethod().isEmpty()) {
        return InternalRaftRequest.newBuilder().setV2(request).build();
      }
    } catch (InvalidProtocolBufferException e) {
      asV3.addSuppressed(e);
    }
    throw new IllegalArgumentException("EntryNormal that does not parse", asV3);
  }

  /** An encoded message that is valid and has no unknown fields. */
  private static final class Scanned {

    final byte[] bytes;
    final WireScanner scanner;

    private Scanned(byte[] bytes, Dialect dialect) {
      this.bytes = bytes;
      this.scanner = new WireScanner(bytes, dialect);
    }

    static Scanned of(Message type, byte[] bytes, Dialect dialect, int keptDepth)
        throws InvalidProtocolBufferException {
      Scanned scanned = new Scanned(bytes, dialect);
      scanned.scanner.scan(type.getDescriptorForType(), keptDepth);
      return scanned;
    }

    static Scanned lenient(Message type, ByteString data) throws InvalidProtocolBufferException {
      return of(type, data.toByteArray(), Dialect.LENIENT, Integer.MAX_VALUE);
    }

    @SuppressWarnings("unchecked") // The parser comes from such a message.
    <T extends Message> T parse(T type) {
      CodedInputStream input = CodedInputStream.newInstance(bytes, 0, scanner.length());
      input.setRecursionLimit(Integer.MAX_VALUE);
      try {
        return (T) type.getParserForType().parseFrom(input);
      } catch (InvalidProtocolBufferException e) {
        throw new IllegalStateException("A scanned message does not parse", e);
      }
    }
  }
}
