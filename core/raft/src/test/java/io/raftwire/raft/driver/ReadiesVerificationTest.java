// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import io.raftwire.MemberId;
import io.raftwire.raft.MemoryStorage;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.Ready;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.reactivestreams.Publisher;
import org.reactivestreams.tck.PublisherVerification;
import org.reactivestreams.tck.TestEnvironment;
import org.testng.annotations.Test;
import reactor.test.scheduler.VirtualTimeScheduler;

/** The rules of Reactive Streams for {@link RaftDriver#readies}. */
@Test
public class ReadiesVerificationTest extends PublisherVerification<Ready> {

  public ReadiesVerificationTest() {
    // In virtual time, all signals arrive on the requesting thread.
    super(new TestEnvironment(200, 10));
  }

  private static RaftDriver driver(MemoryStorage storage) {
    return RaftDriver.builder(RaftConfig.builder(1, storage, bound -> 0).build())
        .scheduler(VirtualTimeScheduler.create())
        .bootstrap(List.of(MemberId.of(1), MemberId.of(2)))
        .build();
  }

  /** Each campaign causes one further Ready. The operators pass demand on unchanged. */
  @Override
  public Publisher<Ready> createPublisher(long elements) {
    MemoryStorage storage = new MemoryStorage();
    RaftDriver raft = driver(storage);
    AtomicInteger count = new AtomicInteger();
    if (elements == 0) {
      raft.stop().subscribe();
    }
    return raft.readies()
        .doOnNext(ready -> storage.save(ready).subscribe())
        .doOnNext(
            ready -> {
              boolean last = count.incrementAndGet() == elements;
              (last ? raft.stop() : raft.advance().then(raft.campaign()))
                  .onErrorComplete()
                  .subscribe();
            });
  }

  @Override
  public Publisher<Ready> createFailedPublisher() {
    RaftDriver raft = driver(new MemoryStorage());
    raft.reportError(new IllegalStateException("failed"));
    return raft.readies();
  }
}
