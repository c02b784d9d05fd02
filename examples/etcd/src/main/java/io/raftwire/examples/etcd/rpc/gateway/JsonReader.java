// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc.gateway;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.raftwire.examples.etcd.protocol.EtcdError.Status;
import io.raftwire.examples.etcd.rpc.ClientMemory;
import io.raftwire.examples.etcd.rpc.GrpcException;
import io.raftwire.examples.etcd.rpc.grpc.MessageReader;
import java.util.ArrayList;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Decodes the requests of one call from a sequence of JSON objects, which chunks may split
 * anywhere. Buffers at most one incomplete object.
 */
final class JsonReader<T extends Message> {

  /** Allowance for field names and white space, in bytes. */
  private static final int OVERHEAD = 64 << 10;

  private final T prototype;
  private final int maxBytes;
  private final ClientMemory.Account memory;
  private ByteString.Output pending = ByteString.newOutput();
  private long scanned;
  private int depth;
  private boolean inString;
  private boolean escaped;
  private boolean decodedAny;

  /**
   * Creates a reader for one subscription.
   *
   * @param maxBytes the maximum protobuf size of a request; its JSON form may be a third larger
   */
  JsonReader(T prototype, int maxBytes, ClientMemory.Account memory) {
    this.prototype = prototype;
    this.maxBytes = maxBytes;
    this.memory = memory;
  }

  /** Returns the maximum size of a request in JSON, where base64 encodes three bytes as four. */
  static int maxJsonBytes(int maxBytes) {
    return (int) Math.min(Integer.MAX_VALUE, maxBytes * 4L / 3 + OVERHEAD);
  }

  /** Decodes the first object and ignores what follows. An empty body is an empty request. */
  Mono<T> first(Flux<byte[]> body) {
    return objects(body).next().map(this::decode).defaultIfEmpty(prototype);
  }

  /**
   * Decodes objects on demand. As in grpc-gateway, malformed input after the first request only
   * completes the requests, so that the watches they created continue.
   */
  Flux<T> all(Flux<byte[]> body) {
    return objects(body)
        .map(this::decode)
        .onErrorComplete(
            error ->
                decodedAny
                    && error instanceof GrpcException known
                    && known.status() == Status.INVALID_ARGUMENT);
  }

  private Flux<ByteString> objects(Flux<byte[]> body) {
    return body.concatMapIterable(this::split, 1)
        .concatWith(
            Mono.defer(
                () ->
                    depth == 0
                        ? Mono.empty()
                        : Mono.error(JsonTranscoder.malformed("unexpected end of input"))));
  }

  /**
   * Finds the ends of objects by counting braces; the transcoder checks the syntax. A character
   * that cannot start an object is returned alone, and fails when its turn comes.
   */
  private List<ByteString> split(byte[] chunk) {
    List<ByteString> objects = new ArrayList<>();
    int bytes = pending.size() + chunk.length;
    int limit = maxJsonBytes(maxBytes);
    int start = 0;
    for (int i = 0; i < chunk.length; i++) {
      byte next = chunk[i];
      // White space counts too, so that it cannot be endless.
      if (++scanned > limit) {
        throw GrpcException.tooLarge(scanned / 4 * 3, maxBytes);
      }
      if (depth == 0 && (next == ' ' || next == '\n' || next == '\r' || next == '\t')) {
        start = i + 1;
      } else if (depth == 0 && next != '{') {
        objects.add(ByteString.copyFrom(chunk, i, 1));
        return objects;
      } else if (endsObject(next)) {
        pending.write(chunk, start, i + 1 - start);
        objects.add(pending.toByteString());
        pending = ByteString.newOutput();
        scanned = 0;
        start = i + 1;
      }
    }
    pending.write(chunk, start, chunk.length - start);
    memory.hold(bytes);
    return objects;
  }

  private boolean endsObject(byte next) {
    if (inString) {
      inString = escaped || next != '"';
      escaped = !escaped && next == '\\';
    } else if (next == '"') {
      inString = true;
    } else if (next == '{') {
      depth++;
    } else if (next == '}') {
      return --depth == 0;
    }
    return false;
  }

  private T decode(ByteString object) {
    if (object.byteAt(0) != '{') {
      throw JsonTranscoder.malformed("'" + object.toStringUtf8() + "' (expected: an object)");
    }
    ByteString binary = JsonTranscoder.transcode(prototype.getDescriptorForType(), object);
    T request =
        MessageReader.parse(prototype, binary, decoded -> memory.hold(pending.size() + decoded));
    if (request.getSerializedSize() > maxBytes) {
      throw GrpcException.tooLarge(request.getSerializedSize(), maxBytes);
    }
    decodedAny = true;
    return request;
  }
}
