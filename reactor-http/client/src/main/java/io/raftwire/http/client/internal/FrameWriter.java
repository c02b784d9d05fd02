// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.client.internal;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.raftwire.internal.Wakeups;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Writes {@link Frames} as the chunks of a body. It takes the frames that its source has, and
 * writes one chunk at a time. So a frame stays with the source while the socket is full, and a
 * large one takes no more than a chunk of direct memory. Confined to the event loop, except for
 * {@link #wake}.
 */
final class FrameWriter {

  /** The size of a TLS record. */
  static final int SMALL_CHUNK_BYTES = 16 * 1024;

  /** With small chunks, a burst of commands reaches the server in parts, and takes more rounds. */
  static final int LARGE_CHUNK_BYTES = 64 * 1024;

  private static final int MAX_CHUNKS_PER_TURN = 64;

  /** Provides the frames. */
  interface Source {

    /**
     * Writes the next frame up to its body, and returns that. Returns null if there is no frame.
     * The writer no longer needs the previous frame.
     */
    @Nullable ByteString next(ByteBuf out);

    /** Notes that the writer has stopped, because it is idle or blocked, or its turn is over. */
    void paused(boolean idle);
  }

  private final Channel channel;
  private final Source source;
  private final int chunkBytes;
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final Runnable turn = this::turn;
  private final Runnable schedule = this::schedule;
  private ByteString rest = ByteString.EMPTY;
  private boolean blocked;
  private boolean stopped;
  private boolean keepalive;
  private long proof;
  private boolean proofIsDue;
  // The ticks since a write has last completed.
  private int quietTicks;

  FrameWriter(Channel channel, Source source, int chunkBytes) {
    this.channel = channel;
    this.source = source;
    this.chunkBytes = chunkBytes;
  }

  /** Writes in the event loop's next turn, so that frames share a chunk. From any thread. */
  void wake() {
    if (!scheduled.get()) {
      Wakeups.wake(schedule);
    }
  }

  private void schedule() {
    if (scheduled.compareAndSet(false, true)) {
      try {
        channel.eventLoop().execute(turn);
      } catch (RejectedExecutionException e) {
        channel.close(); // The event loop has shut down.
      }
    }
  }

  private void turn() {
    scheduled.set(false);
    drain();
  }

  /** Writes now, unless the socket is full. */
  void drain() {
    boolean idle = false;
    for (int i = 0; i < MAX_CHUNKS_PER_TURN && !idle && !blocked && !stopped; i++) {
      ByteBuf chunk = channel.alloc().ioBuffer(SMALL_CHUNK_BYTES);
      try {
        idle = fill(chunk);
        if (chunk.isReadable()) {
          write(chunk.retain());
        }
      } catch (RuntimeException | Error e) {
        // A frame may be incomplete, so nothing else can follow it.
        stop();
        channel.close();
        throw e;
      } finally {
        chunk.release();
      }
    }
    if (!stopped) {
      if (!idle && !blocked) {
        wake();
      }
      source.paused(idle && !blocked);
    }
  }

  /** Adds frames to a chunk, and returns whether the source has no further one. */
  private boolean fill(ByteBuf chunk) {
    // The head of another frame usually fits into the rest of the chunk.
    while (chunk.readableBytes() < chunkBytes - 256) {
      if (rest.isEmpty()) {
        if (proofIsDue) {
          proofIsDue = false;
          Frames.write(chunk, Frames.KEEPALIVE, proof, ByteString.EMPTY);
        }
        ByteString body = source.next(chunk);
        if (body == null) {
          if (keepalive && !chunk.isReadable()) {
            Frames.write(chunk, Frames.KEEPALIVE, 0, ByteString.EMPTY);
          }
          keepalive = false;
          return true;
        }
        rest = body;
      }
      int bytes = Math.min(rest.size(), Math.max(0, chunkBytes - chunk.readableBytes()));
      chunk.writeBytes(rest.substring(0, bytes).asReadOnlyByteBuffer());
      rest = rest.substring(bytes);
    }
    return false;
  }

  private void write(ByteBuf chunk) {
    var written = channel.writeAndFlush(new DefaultHttpContent(chunk));
    if (written.isSuccess()) {
      quietTicks = 0;
      return;
    }
    blocked = true;
    written.addListener(
        done -> {
          if (done.isSuccess()) {
            blocked = false;
            quietTicks = 0;
            wake();
          } else {
            channel.close();
          }
        });
  }

  /**
   * Writes a keepalive if the last interval had no write, or if there is a new proof of a secret.
   *
   * @param ownProof the result of {@code PeerTls.proveSecret}, or 0
   * @return for how many intervals the socket has been full
   */
  int tick(long ownProof) {
    if (ownProof != 0 && ownProof != proof) {
      proof = ownProof;
      proofIsDue = true;
    }
    int quiet = quietTicks++;
    if (quiet > 0 || proofIsDue) {
      keepalive = true;
      drain();
    }
    return blocked ? quiet : 0;
  }

  boolean isBlocked() {
    return blocked;
  }

  /** Writes nothing further, so that the body can be terminated. */
  void stop() {
    stopped = true;
  }
}
