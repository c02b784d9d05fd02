// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftwireException;
import io.raftwire.group.GroupRequest;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.client.RaftHttpConnector;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.testkit.GroupRequests;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.netty.resources.LoopResources;

/** Reactor rethrows a {@link LinkageError} instead of signalling it. */
@Timeout(60)
class MixedJarsTest {

  private static final String REMEDY = "io.netty:netty-bom";
  private static final PeerUrl URL = PeerUrl.parse("http://127.0.0.1:1");
  private static final LoopResources BROKEN =
      useNative -> {
        throw new NoSuchMethodError("of another version");
      };

  @Test
  void aStartFailsWithTheRemedy() {
    RaftHttpTransport transport =
        RaftHttpTransport.create(
            RaftHttpConfig.builder(MemberId.of(1), ClusterId.of(1))
                .listenUrls(PeerUrls.of("http://127.0.0.1:0"))
                .loopResources(BROKEN)
                .build());
    assertThatThrownBy(transport.start()::block)
        .isInstanceOf(RaftwireException.class)
        .hasMessageContaining(REMEDY);
  }

  @Test
  void aRequestFailsWithTheRemedy() {
    RaftHttpConnector connector = RaftHttpConnector.builder().loopResources(BROKEN).build();
    GroupRequest ping = GroupRequests.of(GroupRequest.Kind.PING, 0, ByteString.EMPTY);
    assertThat(connector.exchange(URL, ping).collectList().block())
        .singleElement()
        .matches(response -> response.message().contains(REMEDY));
    assertThatThrownBy(
            RaftHttpTransport.factory(config -> config.loopResources(BROKEN))
                    .request(URL, ByteString.EMPTY)
                ::blockLast)
        .hasMessageContaining(REMEDY);
  }
}
