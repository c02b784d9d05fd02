// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import static io.raftwire.spring.Fixtures.AFTER_PAUSE;
import static io.raftwire.spring.Fixtures.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.group.ClientPort;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.spring.JobQueue.Add;
import io.raftwire.spring.JobQueue.Command;
import io.raftwire.spring.JobQueue.Size;
import io.raftwire.testkit.Ports;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import reactor.core.publisher.Flux;

/** The properties with which a cluster extends to a far region. */
@Tag("long")
@Timeout(180)
class RegionsTest {

  private final String founder = Ports.freeUrl();
  private final List<AnnotationConfigApplicationContext> contexts = new ArrayList<>();

  @TempDir private Path directory;

  record Jobs(RaftClient<Command, String, Size, Integer> client) {}

  /** Counts the reads that reach a member's client port. */
  static final class Reads implements ClientPort.Authorizer {
    final AtomicInteger count = new AtomicInteger();

    @Override
    public boolean allows(String principal, long group, Kind kind, Object request) {
      if (kind == Kind.QUERY) {
        count.incrementAndGet();
      }
      return true;
    }
  }

  @AfterEach
  void close() {
    contexts.reversed().forEach(AnnotationConfigApplicationContext::close);
  }

  @Test
  void theMemberWithTheHighestPriorityLeads() {
    node(startMember(founder)).found().retryWhen(AFTER_PAUSE).block();
    RaftNode<?, ?, ?> preferred = node(startMember(Ports.freeUrl(), "raftwire.priority=2"));

    eventually().until(() -> preferred.status().isLeader());
  }

  @Test
  void aLearnerBecomesReadyAndServesTheReadsOfAClientBesideIt() {
    ApplicationContext voter = startMember(founder, "raftwire.client-port.url=" + Ports.freeUrl());
    node(voter).found().retryWhen(AFTER_PAUSE).block();
    String near = Ports.freeUrl();
    ApplicationContext learner =
        startMember(Ports.freeUrl(), "raftwire.learner=true", "raftwire.client-port.url=" + near);
    eventually().until(learner.getBean(RaftwireLifecycle.class)::isReady);
    assertThat(node(learner).status().members().learners()).containsExactly(node(learner).id());

    List<String> properties =
        List.of(
            "raftwire.client.urls=" + near,
            "raftwire.client.read-from-nearest=true",
            "raftwire.client.request-timeout=1m");
    var group = start(properties, Jobs.class).getBean(Jobs.class).client().group(0);
    AtomicInteger served = learner.getBean(Reads.class).count;
    assertThat(group.propose(new Add("a")).block()).isEqualTo("a");
    eventually()
        .untilAsserted(
            () -> {
              served.set(0);
              assertThat(Flux.range(0, 20).concatMap(i -> group.read(new Size())).toIterable())
                  .containsOnly(1);
              assertThat(served).hasValueGreaterThanOrEqualTo(20);
            });
  }

  private static RaftNode<?, ?, ?> node(ApplicationContext member) {
    return member.getBean(RaftNode.class);
  }

  private ApplicationContext startMember(String url, String... more) {
    List<String> properties = new ArrayList<>(List.of(more));
    properties.add("raftwire.directory=" + directory.resolve("member-" + contexts.size()));
    properties.add("raftwire.url=" + url);
    properties.add("raftwire.initial-members=" + founder);
    properties.add("raftwire.request-timeout=1m");
    properties.add("raftwire.exit-on-termination=false");
    return start(properties, JobQueue.class, Reads.class);
  }

  private ApplicationContext start(List<String> properties, Class<?>... beans) {
    var context = new AnnotationConfigApplicationContext();
    contexts.add(context);
    TestPropertyValues.of(properties).applyTo(context);
    context.register(beans);
    context.register(RaftwireAutoConfiguration.class, RaftwireClientAutoConfiguration.class);
    context.refresh();
    return context;
  }
}
