// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import io.raftwire.raft.node.RaftNode;
import java.util.stream.Stream;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;

/** One member that serves the feed of its notes, on either web stack. */
@EnableAutoConfiguration
@AutoConfigureTestMember
@Import(NotesApplication.Notes.class)
@RestController
class NotesApplication {

  record Note(String text) {}

  static class Notes extends JsonStateMachine<Note, Integer, int[]> {
    Notes() {
      super(new int[1]);
    }

    @Override
    public Integer apply(Note note, Context context) {
      return ++state()[0];
    }
  }

  final RaftNode<Note, Integer, Notes> node;

  NotesApplication(RaftNode<Note, Integer, Notes> node) {
    this.node = node;
  }

  /** Starts an application whose shutdown would exceed the test's timeout if it waited. */
  static ConfigurableApplicationContext run(Class<?> type, String stack, String... settings) {
    Stream<String> common =
        Stream.of(
            "--server.address=127.0.0.1",
            "--server.port=0",
            "--spring.main.web-application-type=" + stack,
            "--spring.lifecycle.timeout-per-shutdown-phase=10m");
    return SpringApplication.run(
        type, Stream.concat(common, Stream.of(settings)).toArray(String[]::new));
  }

  static int port(ConfigurableApplicationContext context) {
    return context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
  }

  static void add(ConfigurableApplicationContext context, String text) {
    context
        .getBean(NotesApplication.class)
        .node
        .propose(new Note(text))
        .retryWhen(Fixtures.AFTER_PAUSE)
        .block();
  }

  @GetMapping("/feed")
  FeedResponse feed() {
    return FeedResponse.of(node::applied);
  }

  @GetMapping("/public")
  Mono<FeedResponse> publicTexts() {
    return Mono.just(
        FeedResponse.of(node::applied, note -> note.text().equals("secret") ? null : note.text()));
  }
}
