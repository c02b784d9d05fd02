// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Validates request heads against RFC 9112. Reactor Netty limits only the size of a head. It
 * accepts 2,000 empty fields in 8 KiB, with which many connections fill the heap. It serves
 * requests with an unknown version, two hosts or an unknown transfer coding, which a proxy may
 * frame differently (request smuggling). For each head that it refuses it logs a warning, so a
 * client could flood the log.
 */
final class HttpRules {

  // As in Apache httpd and Tomcat. A parsed field takes about 100 bytes, and may have cost 3.
  private static final int MAX_HEADER_FIELDS = 100;

  // The maximum size of the buffers in which a snapshot body is emitted.
  private static final int MAX_CHUNK_BYTES = 64 * 1024;

  private HttpRules() {}

  /** Returns a codec that limits the number of header and trailer fields, besides their size. */
  static HttpServerCodec newCodec() {
    return new HttpServerCodec(
        new HttpDecoderConfig()
            .setMaxChunkSize(MAX_CHUNK_BYTES)
            .setHeadersFactory(new LimitedFields(DefaultHttpHeadersFactory.headersFactory()))
            .setTrailersFactory(new LimitedFields(DefaultHttpHeadersFactory.trailersFactory())));
  }

  private record LimitedFields(DefaultHttpHeadersFactory factory) implements HttpHeadersFactory {
    @Override
    public HttpHeaders newHeaders() {
      AtomicInteger fields = new AtomicInteger();
      return factory
          .withNameValidator(
              name -> {
                if (fields.incrementAndGet() > MAX_HEADER_FIELDS) {
                  throw new TooLongHttpHeaderException(
                      "more than " + MAX_HEADER_FIELDS + " fields");
                }
                factory.getNameValidator().validateName(name);
              })
          .newHeaders();
    }

    @Override
    public HttpHeaders newEmptyHeaders() {
      return factory.newEmptyHeaders();
    }
  }

  /** Returns the refusal for an invalid request, or null if the request is valid. */
  static @Nullable Refusal refuse(HttpRequest request) {
    HttpHeaders headers = request.headers();
    boolean http11 = request.protocolVersion().equals(HttpVersion.HTTP_1_1);
    int hosts = headers.getAll(HttpHeaderNames.HOST).size();
    List<String> encodings = headers.getAll(HttpHeaderNames.TRANSFER_ENCODING);
    if (request.decoderResult().isFailure()) {
      return unreadable(request.decoderResult().cause());
    }
    if (!http11 && !request.protocolVersion().equals(HttpVersion.HTTP_1_0)) {
      return new Refusal(
          HttpResponseStatus.HTTP_VERSION_NOT_SUPPORTED, "unsupported protocol version");
    }
    if (hosts > 1 || (http11 && hosts == 0)) {
      return new Refusal(
          HttpResponseStatus.BAD_REQUEST,
          hosts == 0 ? "missing required Host header" : "too many Host headers");
    }
    // Reactor Netty would log a warning for each such request.
    if (!hasValidPort(headers.get(HttpHeaderNames.HOST, ""))) {
      return new Refusal(HttpResponseStatus.BAD_REQUEST, "malformed Host header");
    }
    // RFC 9112, 6.3: the body's length is unknown. Only newer versions of Netty reject this.
    if (!encodings.isEmpty() && !endsWithChunked(encodings.get(encodings.size() - 1))) {
      return new Refusal(HttpResponseStatus.BAD_REQUEST, "malformed HTTP request");
    }
    // RFC 9112, 6.1. An older Netty passes both on, and a body that is longer than announced would
    // be copied once for each chunk.
    if (!encodings.isEmpty() && (!http11 || headers.contains(HttpHeaderNames.CONTENT_LENGTH))) {
      return new Refusal(HttpResponseStatus.BAD_REQUEST, "malformed HTTP request");
    }
    if (encodings.size() > 1
        || (encodings.size() == 1
            && !HttpHeaderValues.CHUNKED.contentEqualsIgnoreCase(encodings.get(0)))) {
      return new Refusal(HttpResponseStatus.NOT_IMPLEMENTED, "unsupported transfer encoding");
    }
    try {
      new URI(request.uri());
      return null;
    } catch (URISyntaxException e) {
      return new Refusal(HttpResponseStatus.BAD_REQUEST, "invalid request target");
    }
  }

  private static boolean hasValidPort(String host) {
    int colon = host.indexOf(':', host.startsWith("[") ? host.indexOf(']') : 0);
    try {
      return colon < 0 || Integer.parseInt(host.substring(colon + 1)) >= 0;
    } catch (NumberFormatException e) {
      return false;
    }
  }

  private static boolean endsWithChunked(String encodings) {
    String last = encodings.substring(encodings.lastIndexOf(',') + 1).strip();
    return HttpHeaderValues.CHUNKED.contentEqualsIgnoreCase(last);
  }

  private static Refusal unreadable(Throwable cause) {
    if (cause instanceof TooLongHttpLineException) {
      return new Refusal(HttpResponseStatus.REQUEST_URI_TOO_LONG, "request line too long");
    }
    if (cause instanceof TooLongHttpHeaderException) {
      return new Refusal(
          HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE, "request header too large");
    }
    return new Refusal(HttpResponseStatus.BAD_REQUEST, "malformed HTTP request");
  }
}
