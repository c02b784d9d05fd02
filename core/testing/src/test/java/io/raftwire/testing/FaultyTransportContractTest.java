// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.Payloads;
import io.raftwire.faults.FaultyTransport;
import io.raftwire.raftpb.Message;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.publisher.Mono;

class FaultyTransportContractTest extends MemoryTransportContractTest {

  @Override
  protected FaultyTransport create(MemberId id) {
    return FaultyTransport.over(super.create(id));
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void anEndlessSendIntoAPartitionReturnsAndDiscards() {
    MemberId peer = MemberId.of(4);
    FaultyTransport sender = create(MemberId.of(3));
    sender.addPeer(peer, urls(peer));
    sender.partition(peer);
    AtomicLong discarded = new AtomicLong();

    sender
        .peer(peer)
        .send(Mono.just(Payloads.bulk(peer, ByteString.EMPTY)).repeat())
        .doOnDiscard(Message.class, message -> discarded.incrementAndGet())
        .subscribe()
        .dispose();

    assertThat(discarded).hasPositiveValue();
  }
}
