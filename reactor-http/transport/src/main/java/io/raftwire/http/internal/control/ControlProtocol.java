// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.control;

import static io.raftwire.TransportFactory.MAX_CONTROL_BYTES;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.raftwire.RaftwireException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** What a control request and its response have in common. */
final class ControlProtocol {

  static final String PATH = "/raftwire/control";

  /** Not CORS-safelisted, so a browser must first send a preflight request, which fails. */
  static final String CONTENT_TYPE = "application/vnd.raftwire.control";

  private ControlProtocol() {}

  static boolean hasContentType(HttpHeaders headers) {
    return CONTENT_TYPE.equalsIgnoreCase(headers.get(HttpHeaderNames.CONTENT_TYPE));
  }

  /** Returns an element of a response: its length in four bytes, big-endian, and its bytes. */
  static ByteBuf encode(ByteString element) {
    byte[] bytes = new byte[Integer.BYTES + element.size()];
    element.copyTo(ByteBuffer.wrap(bytes).putInt(element.size()));
    // Unpooled: Reactor Netty does not release a buffer that it cannot send on a closed connection.
    return Unpooled.wrappedBuffer(bytes);
  }

  /** Splits a response body into its elements, and reads one part of it ahead of the demand. */
  static Flux<ByteString> decode(Flux<ByteString> body) {
    Decoder decoder = new Decoder();
    return body.concatMapIterable(decoder::add, 1).concatWith(Mono.fromRunnable(decoder::end));
  }

  /** Holds only the bytes that have arrived, whatever length they announce. */
  private static final class Decoder {
    private ByteString rest = ByteString.EMPTY;

    List<ByteString> add(ByteString part) {
      rest = rest.concat(part);
      List<ByteString> elements = new ArrayList<>();
      while (rest.size() >= Integer.BYTES) {
        int length = rest.substring(0, Integer.BYTES).asReadOnlyByteBuffer().getInt();
        if (length < 0 || length > MAX_CONTROL_BYTES) {
          throw new RaftwireException(tooLarge("control response"));
        }
        if (rest.size() < Integer.BYTES + length) {
          break;
        }
        elements.add(rest.substring(Integer.BYTES, Integer.BYTES + length));
        rest = rest.substring(Integer.BYTES + length);
      }
      return elements;
    }

    void end() {
      if (!rest.isEmpty()) {
        throw new RaftwireException("the control response is truncated");
      }
    }
  }

  static String tooLarge(String name) {
    return name + ": too large (expected: at most " + MAX_CONTROL_BYTES + " bytes)";
  }
}
