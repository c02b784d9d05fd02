// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import static io.raftwire.spring.Fixtures.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.node.Queryable;
import io.raftwire.raft.node.RaftNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** The auto-configured codecs behind a real client port. */
@Timeout(180)
class ClientJsonTest {

  private final HttpClient http = HttpClient.newHttpClient();

  record Add(String job) {}

  /** A result needs no declaration for its null. */
  record Result(int size, String warning) {}

  record Size() {}

  record Application(RaftClient<Add, Result, Size, Result> client) {}

  static final class Jobs extends JsonStateMachine<Add, Result, TreeMap<String, Long>>
      implements Queryable<Size, Result> {
    Jobs() {
      super(new TreeMap<>());
    }

    @Override
    public Result apply(Add add, Context context) {
      state().put(add.job(), context.position());
      return query(new Size());
    }

    @Override
    public Result query(Size query) {
      return new Result(state().size(), null);
    }
  }

  @Test
  void anInvalidCommandGets400AndTheGroupGoesOn(@TempDir Path directory) throws Exception {
    List<String> urls = Fixtures.freePorts(2).stream().map(n -> "http://127.0.0.1:" + n).toList();
    String url = urls.get(1);
    new ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(
                RaftwireAutoConfiguration.class, RaftwireClientAutoConfiguration.class))
        .withBean(Jobs.class)
        .withBean(Application.class)
        .withPropertyValues(
            "raftwire.directory=" + directory,
            "raftwire.url=" + urls.get(0),
            "raftwire.initial-members=" + urls.get(0),
            "raftwire.client-port.url=" + url,
            "raftwire.client.urls=" + url,
            "raftwire.client.request-timeout=1m",
            "raftwire.request-timeout=1m",
            "raftwire.exit-on-termination=false")
        .run(
            context -> {
              RaftNode<?, ?, ?> node = context.getBean(RaftNode.class);
              node.found().block();
              eventually().until(() -> node.status().readyToLead());

              HttpResponse<String> response = post(url, "{}");
              assertThat(response.statusCode()).as(response.body()).isEqualTo(400);
              assertThat(response.body()).contains("Add.job: missing or null (expected: ");
              for (String body : List.of("", "null", "{\"job\":null}")) {
                assertThat(post(url, body).statusCode()).as(body).isEqualTo(400);
              }

              for (String job : List.of("\\uD800", "k".repeat(60_000))) {
                assertThat(post(url, "{\"job\":\"" + job + "\"}").statusCode()).isEqualTo(200);
              }
              assertThat(node.snapshot().block()).isNotNull();
              var group = context.getBean(Application.class).client().group(0);
              assertThat(group.propose(new Add("a")).block()).isEqualTo(new Result(3, null));
              assertThat(group.read(new Size()).block()).isEqualTo(new Result(3, null));
            });
  }

  private HttpResponse<String> post(String url, String body) throws Exception {
    return http.send(
        HttpRequest.newBuilder(URI.create(url + "/groups/0/commands"))
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(body))
            .build(),
        BodyHandlers.ofString());
  }
}
