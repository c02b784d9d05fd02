// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.integration;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.TestRecorder;
import io.raftwire.testing.RaftTransportContract;
import io.raftwire.testkit.Ports;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

class HttpTransportContractTest extends RaftTransportContract {

  private final Map<MemberId, PeerUrls> urls = new ConcurrentHashMap<>();
  private final Map<MemberId, TestRecorder> recorders = new ConcurrentHashMap<>();

  @Override
  protected RaftTransport create(MemberId id) {
    return RaftHttpTransport.create(
        RaftHttpConfig.builder(id, Member.CLUSTER)
            .listenUrls(urls(id))
            .linkTimeout(Member.PATIENT_LINK_TIMEOUT)
            .drainTimeout(Duration.ofMillis(100))
            .recorder(recorders.computeIfAbsent(id, any -> new TestRecorder()))
            .build());
  }

  @Override
  protected PeerUrls urls(MemberId id) {
    return urls.computeIfAbsent(id, any -> PeerUrls.of("http://127.0.0.1:" + Ports.free()));
  }

  @Override
  protected boolean isConnected(RaftTransport sender, MemberId peer) {
    return recorders.get(sender.id()).peer(peer).connected();
  }
}
