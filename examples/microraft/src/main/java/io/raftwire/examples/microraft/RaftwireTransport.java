// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.microraft;

import com.google.protobuf.ByteString;
import io.microraft.RaftEndpoint;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.RaftMessage;
import io.microraft.transport.Transport;
import io.raftwire.MemberId;
import io.raftwire.Payloads;
import io.raftwire.RaftTransport;
import io.raftwire.raftpb.Message;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.Serializable;
import org.apache.commons.lang3.SerializationUtils;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;
import reactor.util.Loggers;

/** Carries MicroRaft's messages as payloads, in Java's serialization. */
record RaftwireTransport(RaftTransport transport) implements Transport {

  // Without a filter, a sender could make this JVM instantiate any class on its class path.
  private static final String ALLOWED =
      "maxdepth=20;maxarray=1000000;io.microraft.**;io.raftwire.examples.microraft.*;java.lang.*;java.util.*;!*";

  /** A member's ID, as MicroRaft needs it. */
  record Endpoint(long id) implements RaftEndpoint, Serializable {
    @Override
    public Object getId() {
      return id;
    }
  }

  /**
   * Does not block. If the peer's lane is full, the message is dropped and MicroRaft resends it.
   */
  @Override
  public void send(RaftEndpoint target, RaftMessage message) {
    MemberId to = MemberId.of(((Endpoint) target).id());
    ByteString bytes = ByteString.copyFrom(SerializationUtils.serialize(message));
    boolean bulk =
        message instanceof AppendEntriesRequest || message instanceof InstallSnapshotRequest;
    transport.offer(bulk ? Payloads.bulk(to, bytes) : Payloads.urgent(to, bytes));
  }

  @Override
  public boolean isReachable(RaftEndpoint endpoint) {
    return transport.peer(MemberId.of(((Endpoint) endpoint).id())).activeSince().isPresent();
  }

  /** Emits the received messages. It logs and skips a malformed one. */
  Flux<RaftMessage> inbound() {
    return transport.inbound().publishOn(Schedulers.parallel()).mapNotNull(this::read);
  }

  private @Nullable RaftMessage read(Message message) {
    try (ObjectInputStream in = new ObjectInputStream(Payloads.payloadOf(message).newInput())) {
      in.setObjectInputFilter(ObjectInputFilter.Config.createFilter(ALLOWED));
      return (RaftMessage) in.readObject();
    } catch (IOException | ClassNotFoundException | RuntimeException e) {
      Loggers.getLogger(getClass()).warn("malformed payload from " + message.getFrom(), e);
      return null;
    }
  }
}
