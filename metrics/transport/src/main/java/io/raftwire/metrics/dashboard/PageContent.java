// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.dashboard;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftwire.metrics.dashboard.RaftwireDashboard.Response;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/** The page's files, and the headers of every response. */
final class PageContent {

  static final List<String> FILES =
      List.of(
          """
          index.html icon.svg dashboard.css uplot.css uplot.js
          settings.js chart.js clients-section.js colors.js
          cluster-rows.js cluster-section.js cluster.js dashboard.js dom.js format.js
          conditions.js glossary.js graph.js host-section.js link-changes.js links-table.js
          main.js matrix.js meters.js names.js parts.js queues-section.js raft-section.js
          timeline.js traffic-section.js traffic.js trends.js verdict.js view.js
          """
              .split("\\s+"));

  static final Response NOT_FOUND = text(404, "not found");
  static final Response CLOSED = text(503, "the dashboard is closed");

  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
          + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

  /** The version in the POM, for a shaded jar that has dropped the WebJar's own description. */
  private static final String UPLOT_VERSION = "1.6.30";

  private PageContent() {}

  /** Reads one of {@link #FILES} from the class path. Blocks. */
  static Response file(String name) {
    String type =
        switch (name.substring(name.lastIndexOf('.') + 1)) {
          case "html" -> "text/html";
          case "css" -> "text/css";
          case "svg" -> "image/svg+xml";
          default -> "text/javascript";
        };
    try (InputStream in =
        switch (name) {
          case "uplot.js" -> open(uplot("uPlot.esm.js"));
          case "uplot.css" -> open(uplot("uPlot.min.css"));
          default -> PageContent.class.getResourceAsStream(name);
        }) {
      return in == null
          ? text(404, name + " is not on the class path")
          : response(200, type, in.readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(name, e);
    }
  }

  /** The application may have chosen another version of the WebJar. */
  private static String uplot(String file) throws IOException {
    Properties pom = new Properties();
    try (InputStream in = open("META-INF/maven/org.webjars.npm/uplot/pom.properties")) {
      if (in != null) {
        pom.load(in);
      }
    }
    String version = pom.getProperty("version", UPLOT_VERSION);
    return "META-INF/resources/webjars/uplot/" + version + "/dist/" + file;
  }

  private static @Nullable InputStream open(String resource) {
    return PageContent.class.getClassLoader().getResourceAsStream(resource);
  }

  static Response json(String json) {
    return response(200, "application/json", json.getBytes(UTF_8));
  }

  private static Response text(int status, String text) {
    return response(status, "text/plain", (text + "\n").getBytes(UTF_8));
  }

  private static Response response(int status, String type, byte[] body) {
    return new Response(
        status,
        Map.of(
            "Content-Type", type + "; charset=utf-8",
            "Content-Length", Integer.toString(body.length),
            "Content-Security-Policy", POLICY,
            "Cache-Control", "no-store",
            "Cross-Origin-Resource-Policy", "same-origin",
            "Referrer-Policy", "no-referrer",
            "X-Content-Type-Options", "nosniff"),
        body);
  }
}
