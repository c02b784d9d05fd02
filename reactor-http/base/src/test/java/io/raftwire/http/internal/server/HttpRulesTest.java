// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Requests that only an older Netty passes on, so that no test with a socket can send them. */
class HttpRulesTest {

  @ParameterizedTest
  @CsvSource({
    "HTTP/1.1, false, false",
    "HTTP/1.1, true, true",
    "HTTP/1.0, false, true",
    "HTTP/1.0, true, true"
  })
  void aChunkedBodyNeedsHttp11AndNoLength(String version, boolean hasLength, boolean refused) {
    HttpRequest request =
        new DefaultHttpRequest(HttpVersion.valueOf(version), HttpMethod.POST, "/raft");
    request.headers().set("Host", "a").set("Transfer-Encoding", "chunked");
    if (hasLength) {
      request.headers().set("Content-Length", 1);
    }

    assertThat(HttpRules.refuse(request) != null).isEqualTo(refused);
  }
}
