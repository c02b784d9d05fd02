// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.stream;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.dial.HttpClients;
import io.raftwire.http.internal.remote.EventBus;
import io.raftwire.http.internal.remote.RemoteMember;
import io.raftwire.http.internal.server.TransportResources;
import io.raftwire.http.testkit.Await;
import io.raftwire.http.testkit.RawHttp;
import io.raftwire.http.testkit.RawServer;
import io.raftwire.internal.Turns;
import io.raftwire.internal.flow.Inbox;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.netty.NettyPipeline;

/** A reader that is stopped between the head of a response and its body. */
@Timeout(60)
class StreamReaderTest {

  private static final StreamType TYPE = StreamType.MESSAGE;

  private final RaftHttpConfig config =
      RaftHttpConfig.builder(MemberId.of(1), RawServer.CLUSTER).build();
  private final TransportResources resources = TransportResources.create(config, "");
  private final CompletableFuture<StreamReader> started = new CompletableFuture<>();
  private final CompletableFuture<HttpContent> firstChunk = new CompletableFuture<>();
  private final RawServer peer = new RawServer(head -> this::accept);

  @AfterEach
  void close() {
    peer.close();
    resources.connector().close().then(resources.loops().close()).block();
  }

  @Test
  void theChunkThatArrivedWithTheHeadIsReleased() throws Exception {
    StreamReader reader =
        reader(
            channel -> {
              channel.pipeline().addAfter(NettyPipeline.HttpCodec, null, new RetainsFirstChunk());
              started.join().stop();
            });

    reader.start();
    started.complete(reader);

    HttpContent chunk = firstChunk.get();
    Await.until("only the test retains the chunk", () -> chunk.refCnt() == 1);
    chunk.release();
  }

  private void accept(RawHttp connection, RawHttp.Head request) {
    started.join();
    // In one write, so that the reader gets the head and a part of a frame in one buffer.
    connection.send(RawServer.accepted() + RawHttp.chunk(new byte[4]));
  }

  private StreamReader reader(Consumer<Channel> onAccepted) {
    RemoteMember member =
        new RemoteMember(config, MemberId.of(2), PeerUrls.of(peer.url()), new EventBus());
    HttpClients clients = resources.connector().newClients(member.recorder());
    Inbox inbox = new Inbox(Turns.TIMED, 1 << 20, stall -> {});
    return new StreamReader(
        TYPE.channel(),
        TYPE.path(member.local()),
        member,
        url -> clients.dedicated(url, TYPE.channel()),
        () -> false,
        new StreamLoops(
            resources.loops()::nextForStream,
            resources.loops().linkScheduler(),
            resources.budget()),
        channel -> {
          onAccepted.accept(channel);
          return new IncomingMessages(TYPE, member, inbox, inbox.new Stream(1 << 20), channel);
        },
        failure -> {});
  }

  private final class RetainsFirstChunk extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      if (message instanceof HttpContent chunk && !firstChunk.isDone()) {
        firstChunk.complete(chunk.retain());
      }
      context.fireChannelRead(message);
    }
  }
}
