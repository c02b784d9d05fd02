// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.ledger;

import io.raftwire.examples.ledger.Command.PayInterest;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.node.RaftNode;
import java.time.Duration;
import java.time.Instant;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.stereotype.Component;
import reactor.core.publisher.Flux;
import reactor.util.retry.Retry;

/** The leader's job. A new leader may repeat a period, which the {@link Ledger} rejects. */
@Component
final class Interest implements ApplicationRunner {

  private static final Duration TICK = Duration.ofSeconds(1);

  private final RaftNode<Command, Receipt, Ledger> node;
  private final long seconds;

  Interest(
      RaftNode<Command, Receipt, Ledger> node, @Value("${ledger.interest-seconds}") long seconds) {
    if (seconds < 1) {
      throw new IllegalArgumentException(
          "ledger.interest-seconds: " + seconds + " (expected: at least 1)");
    }
    this.node = node;
    this.seconds = seconds;
  }

  /** Pays interest at the start of each period, while this member is the leader. */
  @Override
  public void run(ApplicationArguments arguments) {
    Flux<Receipt> job =
        Flux.interval(Duration.ZERO, TICK)
            .map(tick -> new PayInterest(Instant.now().getEpochSecond() / seconds * seconds))
            .distinctUntilChanged()
            .onBackpressureLatest()
            .concatMap(
                command -> node.propose(command).onErrorComplete(CommandRejectedException.class))
            .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, TICK));
    node.whileLeader(job).subscribe();
  }
}
