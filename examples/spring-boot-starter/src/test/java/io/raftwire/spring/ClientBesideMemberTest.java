// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftwire.TransportRecorder;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.raft.client.RaftClient;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** An application that is a member of one cluster, and a client of another. */
@Tag("long")
class ClientBesideMemberTest {

  @Test
  void theStallGaugeIsTheMembersAlthoughTheClientComesFirst(@TempDir Path directory) {
    MeterRegistry meters = new SimpleMeterRegistry();
    MemberRecorder member = new MemberRecorder();
    String url = "http://127.0.0.1:" + Fixtures.freePorts(1).getFirst();
    new ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(
                RaftwireAutoConfiguration.class, RaftwireClientAutoConfiguration.class))
        .withPropertyValues(
            "raftwire.directory=" + directory,
            "raftwire.url=" + url,
            "raftwire.initial-members=" + url,
            "raftwire.exit-on-termination=false",
            "raftwire.client.urls=http://127.0.0.1:1")
        .withBean(MeterRegistry.class, () -> meters)
        .withBean(Caller.class)
        .withBean(Sum.class)
        .withBean(RaftwireCustomizer.class, () -> member)
        .run(
            context -> {
              member.recorder.inboundStallBegan();

              assertThat(meters.get("raftwire.inbound.stalled").gauge().value()).isOne();
            });
  }

  record Caller(RaftClient<Long, Long, Void, Void> client) {}

  private static final class MemberRecorder implements RaftwireCustomizer {
    volatile TransportRecorder recorder = TransportRecorder.noop();

    @Override
    public void transport(RaftHttpConfig.Builder builder) {
      recorder = builder.build().recorder();
    }
  }
}
