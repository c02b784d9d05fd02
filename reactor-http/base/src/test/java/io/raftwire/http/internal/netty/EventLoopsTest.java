// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.EventLoop;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.http.config.RaftHttpConfig;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.netty.resources.LoopResources;

@Timeout(120)
class EventLoopsTest {

  private final RaftHttpConfig.Builder config =
      RaftHttpConfig.builder(MemberId.of(1), ClusterId.of(1));

  @Test
  void theSharedLoopRunsAnAcceptedTaskAlsoIfItShutsDown() throws Exception {
    EventLoops loops = new EventLoops(config.build());
    Executor shared = loops.share().orElseThrow();
    EventLoop loop = loops.nextForStream();
    CompletableFuture<Boolean> onLoop = new CompletableFuture<>();

    shared.execute(
        () -> {
          shared.execute(() -> onLoop.complete(loop.inEventLoop()));
          loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        });

    assertThat(onLoop.get()).isTrue();
    loops.close().block();
    assertThatThrownBy(() -> shared.execute(() -> {}))
        .isInstanceOf(RejectedExecutionException.class);
  }

  @Test
  void eachTaskFromAnotherThreadIsRunOrRejectedWhileTheLoopShutsDown() {
    for (int round = 0; round < 100; round++) {
      EventLoops loops = new EventLoops(config.build());
      Executor shared = loops.share().orElseThrow();
      EventLoop loop = loops.nextForStream();
      AtomicLong waiting = new AtomicLong();
      loop.schedule(
          () -> loop.shutdownGracefully(0, 0, TimeUnit.SECONDS), 1, TimeUnit.MILLISECONDS);

      assertThatThrownBy(
              () -> {
                while (true) {
                  shared.execute(waiting::decrementAndGet);
                  waiting.incrementAndGet();
                }
              })
          .isInstanceOf(RejectedExecutionException.class);

      loop.terminationFuture().syncUninterruptibly();
      loops.close().block();
      assertThat(waiting).hasValue(0);
    }
  }

  @Test
  void theApplicationsLoopsAreNotShared() {
    LoopResources own = LoopResources.create("application");
    EventLoops loops = new EventLoops(config.loopResources(own).build());

    assertThat(loops.share()).isEmpty();
    loops.close().then(own.disposeLater()).block();
  }
}
