// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.remote.EventBus;
import io.raftwire.http.internal.remote.RemoteMember;
import io.raftwire.http.internal.server.Refusal;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.junit.jupiter.api.Test;

/** An etcd member sends no token, so only its address can distinguish it from another caller. */
class StreamHandshakeTest {

  private static final String MEMBER = "10.0.0.2";
  private static final String OTHER = "10.0.0.9";

  private final StreamHandshake handshake = new StreamHandshake();
  private final RemoteMember member =
      new RemoteMember(
          RaftHttpConfig.builder(MemberId.of(1), ClusterId.of(1)).build(),
          MemberId.of(2),
          PeerUrls.of("http://" + MEMBER + ":2380"),
          new EventBus());

  @Test
  void anotherAddressCannotDisplaceAMemberWhileItIsConnected() {
    Channel dialled = dial();
    assertThat(statusOfCallFrom(MEMBER)).isEqualTo(200);

    assertThat(statusOfCallFrom(OTHER)).isEqualTo(409);
    assertThat(statusOfCallFrom(MEMBER)).isEqualTo(200);

    dialled.close().syncUninterruptibly();
    assertThat(statusOfCallFrom(OTHER)).isEqualTo(200);
  }

  @Test
  void aMemberThatCallsThroughAProxyMayChangeItsAddress() {
    dial();
    assertThat(statusOfCallFrom("10.0.0.100")).isEqualTo(200);
    assertThat(statusOfCallFrom("10.0.0.101")).isEqualTo(200);
  }

  private Channel dial() {
    Channel channel = channel(MEMBER);
    handshake.accepted(member, new DefaultHttpHeaders(), channel);
    return channel;
  }

  private int statusOfCallFrom(String address) {
    try {
      handshake.accept(
          member, true, new DefaultHttpHeaders(), new DefaultHttpHeaders(), channel(address));
      return 200;
    } catch (Refusal refusal) {
      return refusal.status().code();
    }
  }

  private static Channel channel(String address) {
    return new EmbeddedChannel() {
      @Override
      protected SocketAddress remoteAddress0() {
        return new InetSocketAddress(address, 2380);
      }
    };
  }
}
