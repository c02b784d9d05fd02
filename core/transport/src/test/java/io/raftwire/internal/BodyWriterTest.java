// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

class BodyWriterTest {

  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final List<Byte> written = new ArrayList<>();

  @Test
  void aCancellationLeavesNoGapInTheWrittenBytes() {
    Sinks.Many<ByteBuf> body = Sinks.many().unicast().onBackpressureBuffer();
    Disposable transfer =
        Mono.<Long>create(sink -> new Recorder(sink).start(body.asFlux())).subscribe();
    body.tryEmitNext(Unpooled.wrappedBuffer(new byte[] {1})).orThrow();
    runTasks();
    // The writer's thread runs while the cancelling thread is releasing this buffer.
    ByteBuf second =
        new UnpooledHeapByteBuf(UnpooledByteBufAllocator.DEFAULT, 1, 1) {
          @Override
          protected void deallocate() {
            runTasks();
          }
        };
    ByteBuf third = Unpooled.wrappedBuffer(new byte[] {3});
    body.tryEmitNext(second.writeByte(2)).orThrow();
    body.tryEmitNext(third).orThrow();

    transfer.dispose();

    assertThat(written).containsExactly((byte) 1);
    assertThat(third.refCnt()).isZero();
  }

  private void runTasks() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  private final class Recorder extends BodyWriter {
    Recorder(MonoSink<Long> result) {
      super(Schedulers.fromExecutor(tasks::add), result);
    }

    @Override
    protected void open() {}

    @Override
    protected void write(ByteBuffer part) {
      written.add(part.get());
    }

    @Override
    protected void finish() {}

    @Override
    protected void discard() {}
  }
}
