// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import static io.raftwire.spring.Fixtures.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.raft.client.CommandTooLargeException;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.host.RaftHost;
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

  private final List<String> urls =
      Fixtures.freePorts(2).stream().map(n -> "http://127.0.0.1:" + n).toList();
  private final String url = urls.get(1);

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
    application(directory)
        .withBean(Jobs.class)
        .run(
            context -> {
              @SuppressWarnings("unchecked")
              RaftNode<Add, Result, Jobs> node = context.getBean(RaftNode.class);
              node.found().block();
              eventually().until(() -> node.status().readyToLead());

              HttpResponse<String> response = post(url, "{}");
              assertThat(response.statusCode()).as(response.body()).isEqualTo(400);
              assertThat(response.body()).contains("job: missing or null (expected: ");
              for (String body : List.of("", "null", "{\"job\":null}")) {
                assertThat(post(url, body).statusCode()).as(body).isEqualTo(400);
              }

              for (String job : List.of("\\uD800", "k".repeat(60_000))) {
                assertThat(post(url, "{\"job\":\"" + job + "\"}").statusCode()).isEqualTo(200);
              }
              String large = "k".repeat(70_000);
              response = post(url, "{\"job\":\"" + large + "\"}");
              assertThat(response.statusCode()).isEqualTo(413);
              assertThat(response.body()).contains("70010 bytes", "maxRequestBytes, 65536");
              assertThat(node.snapshot().block()).isNotNull();
              var group = context.getBean(Application.class).client().group(0);
              assertThat(group.propose(new Add("a")).block()).isEqualTo(new Result(3, null));
              assertThat(group.read(new Size()).block()).isEqualTo(new Result(3, null));
              assertThatThrownBy(() -> group.propose(new Add(large)).block())
                  .isInstanceOf(CommandTooLargeException.class);

              // A member's own command is trusted.
              assertThat(node.propose(new Add(large)).block()).isEqualTo(new Result(4, null));
            });
  }

  static final class Factory implements StateMachineFactory<Jobs> {
    @Override
    public Jobs create(long group) {
      return new Jobs();
    }
  }

  @Test
  void aHostLimitsTheRequestsOfClientsButNotThoseOfItsOwnHandles(@TempDir Path directory) {
    application(directory)
        .withBean(Factory.class)
        .withPropertyValues("raftwire.client-port.max-request-size=11B")
        .run(
            context -> {
              @SuppressWarnings("unchecked")
              RaftHost<Add, Result, Jobs> host = context.getBean(RaftHost.class);
              host.found().block();
              var own = host.createGroup(0).block();
              var remote = context.getBean(Application.class).client().group(0);

              assertThat(own.propose(new Add("ab")).block()).isEqualTo(new Result(1, null));
              assertThat(remote.propose(new Add("a")).block()).isEqualTo(new Result(2, null));
              assertThatThrownBy(() -> remote.propose(new Add("ab")).block())
                  .hasMessage(
                      "command: 12 bytes (expected: at most the codec's maxRequestBytes, 11)");
            });
  }

  private ApplicationContextRunner application(Path directory) {
    return new ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(
                RaftwireAutoConfiguration.class, RaftwireClientAutoConfiguration.class))
        .withBean(Application.class)
        .withPropertyValues(
            "raftwire.directory=" + directory,
            "raftwire.url=" + urls.get(0),
            "raftwire.initial-members=" + urls.get(0),
            "raftwire.client-port.url=" + url,
            "raftwire.client.urls=" + url,
            "raftwire.client.request-timeout=1m",
            "raftwire.request-timeout=1m",
            "raftwire.exit-on-termination=false");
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
