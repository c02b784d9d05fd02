// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.network;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.raftwire.MemberId;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A transport as the {@link Network} sees it. A single member's messages are those of group 0. */
interface SimulatedEndpoint {

  SimulatedProcess process();

  /** Returns the machine that the transport's URL names. */
  MemberId address();

  boolean running();

  @Nullable Function<ByteString, Flux<ByteString>> controlHandler();

  /**
   * Checks a connection, as the receiver. {@code to} is the peer that the sender means to reach.
   */
  boolean admit(SimulatedEndpoint sender, MemberId to);

  /** Emits a message of a sender that was admitted. */
  void receive(SimulatedEndpoint sender, GroupMessage message);

  /** Stores the body of a snapshot. */
  Mono<Void> save(SimulatedEndpoint sender, GroupMessage snapshot, Flux<ByteBuf> body);

  /** Called one network delay after a snapshot was stored. */
  default void saved(SimulatedEndpoint sender, MemberId to, GroupMessage snapshot) {}

  /** Reports that messages to a peer were lost. */
  void unreachable(MemberId peer);

  /** Notes that nothing listened at a peer's URL when a message arrived. */
  default void refused(MemberId peer) {}
}
