// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.node.Queryable;
import java.util.ArrayDeque;
import java.util.Deque;
import org.springframework.context.annotation.Bean;

/** One shard of a job queue. */
final class JobQueue extends JsonStateMachine<JobQueue.Command, String, Deque<String>>
    implements Queryable<JobQueue.Size, Integer> {

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
  @JsonSubTypes({@JsonSubTypes.Type(Add.class), @JsonSubTypes.Type(Take.class)})
  sealed interface Command {}

  record Add(String job) implements Command {}

  record Take() implements Command {}

  record Size() {}

  JobQueue() {
    super(new ArrayDeque<>());
  }

  @Override
  public String apply(Command command, Context context) {
    if (command instanceof Add add) {
      state().add(add.job());
      return add.job();
    } else if (state().isEmpty()) {
      throw new CommandRejectedException("the queue is empty");
    }
    return state().remove();
  }

  @Override
  public Integer query(Size query) {
    return state().size();
  }

  static class Factory {
    @Bean
    StateMachineFactory<JobQueue> queues() {
      return group -> new JobQueue();
    }
  }
}
