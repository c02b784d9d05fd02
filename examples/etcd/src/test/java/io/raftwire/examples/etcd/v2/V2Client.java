// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.v2;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A minimal v2 client that sends requests as shell scripts do. */
final class V2Client {

  private static final ObjectMapper JSON = new ObjectMapper();

  private final HttpClient http = HttpClient.newHttpClient();
  private final String url;
  private long index;

  V2Client(String url) {
    this.url = url;
  }

  record Response(int status, JsonNode json) {}

  /** Returns the index of the last response. */
  long index() {
    return index;
  }

  /**
   * Sends a request such as {@code PUT /keys/a?dir=true value=1&ttl=5}, and returns once there is a
   * status.
   */
  HttpResponse<InputStream> begin(String line) throws IOException, InterruptedException {
    String[] parts = line.split(" ", 3);
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url + "/v2" + parts[1])).timeout(Duration.ofSeconds(60));
    if (parts.length > 2) {
      request.header("Content-Type", "application/x-www-form-urlencoded");
    }
    request.method(
        parts[0], parts.length > 2 ? BodyPublishers.ofString(parts[2]) : BodyPublishers.noBody());
    HttpResponse<InputStream> response = http.send(request.build(), BodyHandlers.ofInputStream());
    index = response.headers().firstValueAsLong("X-Etcd-Index").orElse(index);
    return response;
  }

  /** Waits for the complete response, or for the next line of a streaming one. */
  static Response read(HttpResponse<InputStream> response) throws IOException {
    StringBuilder line = new StringBuilder();
    InputStream body = response.body();
    for (int next = body.read(); next >= 0 && next != '\n'; next = body.read()) {
      line.append((char) next);
    }
    boolean isJson = line.toString().startsWith("{");
    return new Response(
        response.statusCode(),
        isJson
            ? JSON.readTree(line.toString())
            : JSON.getNodeFactory().stringNode(line.toString()));
  }

  Response send(String line) throws IOException, InterruptedException {
    return read(begin(line));
  }
}
