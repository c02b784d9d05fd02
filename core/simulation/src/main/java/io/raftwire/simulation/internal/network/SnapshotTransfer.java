// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.network;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.raftwire.LinkException;
import io.raftwire.LinkFailure;
import io.raftwire.MemberId;
import io.raftwire.PeerChannel;
import io.raftwire.PeerUrl;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.kernel.Statistic;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscription;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.MonoSink;
import reactor.core.publisher.Sinks;

/**
 * Carries a snapshot's body to the receiver's store in random pieces, and then delivers its
 * message. It may be aborted at any step, and fails when it makes no progress.
 */
final class SnapshotTransfer extends BaseSubscriber<ByteBuf> {

  private final Network network;
  private final SimulationLoop loop;
  private final SimulatedEndpoint sender;
  private final @Nullable SimulatedEndpoint receiver;
  private final Network.Link link;
  private final MemberId to;
  private final GroupMessage message;
  private final MonoSink<Void> result;
  private final Sinks.Many<byte[]> pieces = Sinks.many().unicast().onBackpressureBuffer();
  private final Disposable.Swap saving = Disposables.swap();
  // The start of the body, which has the manifest.
  private ByteBuffer start = ByteBuffer.allocate(0);
  private long lastProgress;
  private long lastArrival;
  private boolean finished;

  SnapshotTransfer(
      Network network,
      SimulatedEndpoint sender,
      PeerUrl url,
      MemberId to,
      GroupMessage message,
      MonoSink<Void> result) {
    this.network = network;
    this.loop = network.loop;
    this.sender = sender;
    this.receiver = network.listener(url);
    this.link = network.link(sender.address(), Network.host(url));
    this.to = to;
    this.message = message;
    this.result = result;
  }

  boolean finished() {
    return finished;
  }

  void start(Publisher<ByteBuf> body) {
    long timeout = network.settings.electionTimeout;
    lastProgress = loop.now();
    result.onCancel(this::abort);
    network.onTransfer.run();
    loop.repeat(
        timeout,
        () -> !finished,
        () -> {
          if (!connected() || loop.now() - lastProgress > 5 * timeout) {
            abort();
          }
        });
    travel(
        target -> {
          if (!target.admit(sender, to)) {
            abort();
            return;
          }
          Flux<ByteBuf> received = pieces.asFlux().map(Unpooled::wrappedBuffer);
          saving.update(
              target
                  .save(sender, message, received)
                  .subscribe(null, this::failed, () -> loop.after(0, this::saved)));
          sender.process().run(() -> body.subscribe(this));
        });
  }

  @Override
  protected void hookOnSubscribe(Subscription subscription) {
    request(1);
  }

  @Override
  protected void hookOnNext(ByteBuf buffer) {
    byte[] bytes = ByteBufUtil.getBytes(buffer);
    buffer.release();
    start = start.capacity() == 0 ? ByteBuffer.wrap(bytes) : start;
    int split = (int) loop.between(0, bytes.length);
    if (split > 0) {
      travel(target -> pieces.tryEmitNext(Arrays.copyOf(bytes, split)));
      // Most bodies are one buffer, and the loss of single steps would rarely end one halfway.
      if (network.settings.loss > 0 && network.fault(0.2)) {
        travel(target -> abort());
      }
    }
    travel(
        target -> {
          pieces.tryEmitNext(Arrays.copyOfRange(bytes, split, bytes.length));
          sender.process().run(() -> request(1));
        });
  }

  @Override
  protected void hookOnComplete() {
    travel(target -> pieces.tryEmitComplete());
  }

  @Override
  protected void hookOnError(Throwable error) {
    abort();
  }

  /** Counts the files of the manifest that the inventory in the message has shortened. */
  private void countOmissions() {
    ByteBuffer inventory = message.message().getContext().asReadOnlyByteBuffer();
    if (!inventory.hasRemaining()) {
      return;
    }
    int end = 12 + start.getInt(8);
    for (int at = 20; at < end && end <= start.capacity(); ) {
      long size = start.getLong(at);
      int length = start.getChar(at + 12);
      at += 14 + (length & 0x7fff);
      if (length > 0x7fff) {
        for (int item = 0; item < inventory.limit(); item += 40) {
          long held = inventory.getLong(item + 32);
          if (held > 0 && inventory.slice(item, 32).equals(start.slice(at, 32))) {
            loop.count(held < size ? Statistic.TRANSFER_RESUMED : Statistic.TRANSFER_SKIPPED_FILE);
          }
        }
        at += 32;
      }
    }
  }

  private void saved() {
    countOmissions();
    travel(
        target -> {
          target.saved(sender, to, message);
          if (network.fault(network.settings.loss)) {
            abort();
          } else {
            finished = true;
            loop.after(network.delay(link), () -> sender.process().run(result::success));
          }
        });
  }

  private boolean connected() {
    return sender.running()
        && receiver != null
        && receiver.running()
        && !link.blocked
        && !link.losesLarge
        && !link.refusesSnapshots;
  }

  /** Runs the next step in the receiver's process, in order. */
  private void travel(Consumer<SimulatedEndpoint> step) {
    lastArrival = Math.max(lastArrival, loop.now() + network.delay(link));
    loop.after(
        lastArrival - loop.now(),
        () -> {
          SimulatedEndpoint target = receiver;
          if (target == null || !connected() || network.fault(network.settings.loss / 8)) {
            abort();
            return;
          }
          target
              .process()
              .run(
                  () -> {
                    if (!finished) {
                      lastProgress = loop.now();
                      step.accept(target);
                    }
                  });
        });
  }

  /** Passes the text of a refusal to the sender. */
  private void failed(Throwable error) {
    if (error instanceof IllegalArgumentException) {
      abort(
          LinkFailure.of(
              PeerChannel.SNAPSHOT,
              "post",
              LinkFailure.Reason.REFUSED,
              String.valueOf(error.getMessage())));
    } else {
      abort();
    }
  }

  private void abort() {
    abort(SimulatedTransport.failure(LinkFailure.Reason.CONNECT));
  }

  private void abort(LinkFailure failure) {
    if (finished) {
      return;
    }
    finished = true;
    loop.count(Statistic.TRANSFER_ABORTED);
    loop.note(sender.process() + " snapshot transfer aborted");
    LinkException error = new LinkException(to, failure);
    Runnable disconnect = loop.chance(0.5) ? saving::dispose : () -> pieces.tryEmitError(error);
    loop.after(
        network.delay(link),
        () -> {
          if (receiver != null) {
            receiver.process().run(disconnect);
          }
          sender
              .process()
              .run(
                  () -> {
                    cancel();
                    result.error(error);
                  });
        });
  }
}
