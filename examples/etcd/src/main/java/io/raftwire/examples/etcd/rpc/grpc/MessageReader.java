// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.raftwire.examples.etcd.protocol.EtcdError.Status;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.protocol.Messages;
import io.raftwire.examples.etcd.rpc.GrpcException;
import java.util.function.LongConsumer;
import reactor.core.publisher.Flux;
import reactor.core.publisher.SynchronousSink;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Decodes gRPC's length-prefixed messages from the body of a call. Each has a five-byte header: a
 * compression flag and the length.
 */
public final class MessageReader<T extends Message> {

  static final int HEAD = 5;

  /** Not the event loop: a kilobyte of compressed input can take tens of milliseconds to decode. */
  private static final Scheduler DECOMPRESSION =
      Schedulers.newParallel("etcd-gzip", Math.max(1, Schedulers.DEFAULT_POOL_SIZE / 2), true);

  private final T prototype;
  private final int maxBytes;
  private final boolean gzip;
  private final LongConsumer memory;
  private ByteString pending = ByteString.EMPTY;

  private MessageReader(T prototype, int maxBytes, boolean gzip, LongConsumer memory) {
    this.memory = memory;
    this.prototype = prototype;
    this.maxBytes = maxBytes;
    this.gzip = gzip;
  }

  /** Decodes a server's responses, without a size limit. */
  public static <T extends Message> Flux<T> read(T prototype, boolean gzip, Flux<byte[]> body) {
    return read(prototype, Integer.MAX_VALUE, gzip, bytes -> {}, body);
  }

  /**
   * Decodes messages on demand, buffering at most one incomplete message.
   *
   * @param maxBytes the maximum message size, before and after decompression
   * @param gzip whether the call's {@code grpc-encoding} is gzip
   * @param memory is given the number of bytes held, and may throw to fail the call; a decoded
   *     message counts until the next one is requested
   */
  public static <T extends Message> Flux<T> read(
      T prototype, int maxBytes, boolean gzip, LongConsumer memory, Flux<byte[]> body) {
    return Flux.defer(
        () -> {
          MessageReader<T> reader = new MessageReader<>(prototype, maxBytes, gzip, memory);
          return body.concatMap(reader::add, 1).concatWith(Flux.defer(reader::end));
        });
  }

  private Flux<T> add(byte[] part) {
    pending = pending.concat(UnsafeByteOperations.unsafeWrap(part));
    Flux<T> messages = Flux.generate(this::next);
    return gzip ? messages.subscribeOn(DECOMPRESSION) : messages;
  }

  /** Decodes one message at a time, since a chunk of compressed ones can expand a thousandfold. */
  private void next(SynchronousSink<T> sink) {
    try {
      memory.accept(pending.size());
      int length = pending.size() < HEAD ? 0 : length();
      if (pending.size() - HEAD < length) {
        sink.complete();
        return;
      }
      boolean compressed = pending.byteAt(0) != 0;
      ByteString message = pending.substring(HEAD, HEAD + length);
      pending = pending.substring(HEAD + length);
      if (compressed) {
        message =
            Gzip.decompress(
                message, maxBytes, size -> memory.accept((long) pending.size() + length + size));
      }
      sink.next(parse(prototype, message, decoded -> memory.accept(pending.size() + decoded)));
    } catch (GrpcException | EtcdException e) {
      pending = ByteString.EMPTY;
      sink.error(e);
    }
  }

  private int length() {
    int flag = Byte.toUnsignedInt(pending.byteAt(0));
    if (flag > 1) {
      throw new GrpcException(Status.INTERNAL, "grpc: received unexpected payload format " + flag);
    }
    if (flag == 1 && !gzip) {
      throw new GrpcException(
          Status.INTERNAL, "grpc: compressed flag set with identity or empty encoding");
    }
    int length = pending.substring(1, HEAD).asReadOnlyByteBuffer().getInt();
    if (length < 0 || length > maxBytes) {
      throw tooLarge(Integer.toUnsignedLong(length), maxBytes);
    }
    return length;
  }

  public static GrpcException tooLarge(long length, int maxBytes) {
    return new GrpcException(
        Status.RESOURCE_EXHAUSTED,
        "grpc: received message larger than max (" + length + " vs. " + maxBytes + ")");
  }

  public static <T extends Message> T parse(T prototype, ByteString message) {
    return parse(prototype, message, bytes -> {});
  }

  public static <T extends Message> T parse(T prototype, ByteString message, LongConsumer memory) {
    try {
      return Messages.parse(prototype, message, memory);
    } catch (InvalidProtocolBufferException e) {
      throw new GrpcException(
          Status.INTERNAL, "grpc: error unmarshalling request: " + e.getMessage());
    }
  }

  private Flux<T> end() {
    return pending.isEmpty()
        ? Flux.empty()
        : Flux.error(new GrpcException(Status.INTERNAL, "grpc: a message ends too early"));
  }
}
