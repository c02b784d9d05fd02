// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.read.ListAppender;
import io.netty.buffer.Unpooled;
import io.raftwire.ClusterId;
import io.raftwire.LinkException;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.TransportEvent.PeerUnreachable;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.remote.RemoteMember;
import io.raftwire.http.testkit.Await;
import io.raftwire.http.testkit.RawServer;
import io.raftwire.http.testkit.Sample;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/** A connection lost during a request is reported by the transport, not by Reactor Netty. */
@Timeout(60)
class ConnectionLossLogTest {

  private static final MemberId PEER = MemberId.of(2);

  @ParameterizedTest
  @CsvSource({
    "http,pooled,close",
    "http,pooled,reset",
    "http,dedicated,close",
    "http,dedicated,reset",
    "https,pooled,close",
    "https,dedicated,reset"
  })
  void failsTheRequestWithoutAWarningOrARetry(String scheme, String connection, String loss)
      throws Exception {
    Logger reactor = (Logger) LoggerFactory.getLogger("reactor");
    ListAppender<ILoggingEvent> logged = new ListAppender<>();
    logged.start();
    reactor.addAppender(logged);
    RaftHttpTransport transport =
        RaftHttpTransport.create(
            RaftHttpConfig.builder(MemberId.of(1), ClusterId.of(1))
                .linkTimeout(Duration.ofDays(1))
                .build());
    try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      transport.start().block();
      transport.addRemote(PEER, PeerUrls.of(scheme + "://127.0.0.1:" + server.getLocalPort()));
      CompletableFuture<?> failure;
      if (connection.equals("pooled")) {
        failure = transport.events().ofType(PeerUnreachable.class).next().toFuture();
        transport.offer(Sample.append(1, 2, 1, 10));
      } else {
        failure =
            transport
                .sendSnapshot(Sample.snapshot(1, 2, 1), Mono.just(Unpooled.EMPTY_BUFFER))
                .cast(Object.class)
                .onErrorResume(LinkException.class, Mono::just)
                .toFuture();
      }
      try (Socket accepted = server.accept()) {
        assertThat(accepted.getInputStream().read()).isNotNegative();
        if (loss.equals("reset")) {
          accepted.setSoLinger(true, 0);
        } else {
          accepted.shutdownOutput();
          accepted.getInputStream().readAllBytes();
        }
      }
      // A retry would never get a response.
      assertThat(failure.get()).isNotNull();
    } finally {
      transport.stop().block();
      reactor.detachAppender(logged);
    }
    assertThat(logged.list).isEmpty();
  }

  @Test
  void anErrorResponseThatRacesWithCancellationIsNotLoggedAsDropped() throws Exception {
    Logger reactor = (Logger) LoggerFactory.getLogger("reactor");
    Logger member = (Logger) LoggerFactory.getLogger(RemoteMember.class);
    ListAppender<ILoggingEvent> logged = new ListAppender<>();
    Disposable.Swap request = Disposables.swap();
    // The removal is logged after the response has arrived and before its error is signalled.
    AppenderBase<ILoggingEvent> cancel =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            request.dispose();
          }
        };
    logged.start();
    cancel.start();
    reactor.addAppender(logged);
    member.addAppender(cancel);
    member.setLevel(Level.INFO);
    RaftHttpTransport transport =
        RaftHttpTransport.create(RaftHttpConfig.builder(MemberId.of(1), RawServer.CLUSTER).build());
    RawServer.Script removed =
        (connection, head) -> connection.send(RawServer.refusal(403, "removed")).rest();
    try (RawServer server = new RawServer(head -> removed)) {
      transport.start().block();
      transport.addRemote(PEER, PeerUrls.of(server.url()));
      request.update(
          transport.sendSnapshot(Sample.snapshot(1, 2, 1)).onErrorComplete().subscribe());
      Await.until("cancelled", request::isDisposed);
    } finally {
      transport.stop().block();
      reactor.detachAppender(logged);
      member.detachAppender(cancel);
      member.setLevel(null);
    }
    assertThat(logged.list).isEmpty();
  }
}
