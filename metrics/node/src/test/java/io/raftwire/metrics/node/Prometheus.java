// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftwire.metrics.Http;
import io.raftwire.testkit.Ports;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A real Prometheus server. The examples' tests use it through this module's test jar. */
public final class Prometheus implements AutoCloseable {

  private static final ObjectMapper JSON = new ObjectMapper();

  private final int port = Ports.free();
  private final Program server;

  /** One sample of an instant query. */
  public record Sample(Map<String, String> labels, double value) {}

  /** Skips the test if Prometheus is not installed, or fails it if the CI variable is set. */
  public static void require() {
    Program.require("prometheus", "prometheus");
    Program.require("promtool", "prometheus");
  }

  /** Checks the configuration and its rule files, starts a server and waits until it is ready. */
  public Prometheus(Path directory, String config) throws IOException, InterruptedException {
    Path file = Files.writeString(directory.resolve("prometheus.yml"), config);
    Program.run("promtool", "check", "config", file.toString());
    this.server =
        Program.start(
            directory.resolve("prometheus.log"),
            "prometheus",
            "--config.file=" + file,
            "--storage.tsdb.path=" + directory.resolve("tsdb"),
            "--web.listen-address=127.0.0.1:" + port);
    try {
      await("Prometheus is ready")
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(
              () -> assertThat(Http.get(url("/-/ready"))).as(server.tail()).contains("Ready"));
    } catch (RuntimeException e) {
      server.close();
      throw e;
    }
  }

  /** Runs an instant query. NaN samples are omitted, because Grafana does not draw them. */
  public List<Sample> query(String promql) {
    List<Sample> samples = new ArrayList<>();
    String query = URLEncoder.encode(promql, StandardCharsets.UTF_8);
    for (JsonNode series : api("query?query=" + query).at("/result")) {
      Map<String, String> labels = new TreeMap<>();
      series
          .at("/metric")
          .properties()
          .forEach(l -> labels.put(l.getKey(), l.getValue().asString()));
      double value =
          Double.parseDouble(series.at("/value/1").asString().replace("Inf", "Infinity"));
      if (!Double.isNaN(value)) {
        samples.add(new Sample(labels, value));
      }
    }
    return samples;
  }

  /** Returns the data of a successful response from an endpoint under {@code /api/v1}. */
  JsonNode api(String path) {
    JsonNode response = JSON.readTree(Http.get(url("/api/v1/" + path)));
    assertThat(response.at("/status").asString()).as("%s: %s", path, response).isEqualTo("success");
    return response.at("/data");
  }

  private String url(String path) {
    return "http://127.0.0.1:" + port + path;
  }

  @Override
  public void close() {
    server.close();
  }
}
