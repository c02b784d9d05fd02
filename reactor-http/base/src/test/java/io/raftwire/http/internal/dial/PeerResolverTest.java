// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.dial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramChannel;
import io.netty.handler.codec.dns.DatagramDnsQuery;
import io.netty.handler.codec.dns.DatagramDnsQueryDecoder;
import io.netty.handler.codec.dns.DatagramDnsResponse;
import io.netty.handler.codec.dns.DatagramDnsResponseEncoder;
import io.netty.handler.codec.dns.DefaultDnsRawRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsSection;
import io.netty.resolver.HostsFileEntriesResolver;
import io.netty.resolver.dns.SequentialDnsServerAddressStreamProvider;
import io.netty.resolver.dns.SingletonDnsServerAddressStreamProvider;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.publisher.Flux;
import reactor.netty.resources.LoopResources;

/** Resolves names against an embedded DNS server whose records have a TTL of one hour. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PeerResolverTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final String NAME = "etcd-0.example.org";
  private static final int AN_HOUR = 3600;

  private final LoopResources loops = LoopResources.create("dns", 1, true);
  private final EventLoop loop = loops.onServer(LoopResources.DEFAULT_NATIVE).next();
  private Channel server;
  private volatile byte lastByte;
  private volatile int records = 1;
  private volatile boolean ignoresAaaa;

  @BeforeEach
  void startServer() {
    server =
        new Bootstrap()
            .group(loop)
            .channelFactory(() -> loops.onChannel(DatagramChannel.class, loop.parent()))
            .handler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    channel
                        .pipeline()
                        .addLast(
                            new DatagramDnsQueryDecoder(),
                            new DatagramDnsResponseEncoder(),
                            new DnsHandler());
                  }
                })
            .bind("127.0.0.1", 0)
            .syncUninterruptibly()
            .channel();
  }

  @AfterEach
  void stopServer() {
    server.close().syncUninterruptibly();
    loops.disposeLater(Duration.ZERO, TIMEOUT).block(TIMEOUT);
  }

  @Test
  void addressChangeTakesEffectImmediately() {
    try (PeerResolver names = resolver(PeerResolverTest::unknown)) {
      lastByte = 1;
      assertThat(resolve(names)).isEqualTo("127.0.0.1");

      lastByte = 2;
      assertThat(resolve(names)).isEqualTo("127.0.0.2");
    }
  }

  @Test
  void aClientStaysAtAnAddressUntilItFailsAndThenTriesEachOtherOne() {
    lastByte = 1;
    records = 3;
    try (PeerResolver names = resolver(PeerResolverTest::unknown)) {
      List<String> used = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        // All connections to an address fail together.
        List<Runnable> connections = Stream.generate(() -> names.failover(NAME)).limit(3).toList();
        used.add(resolve(names));
        assertThat(resolve(names)).isEqualTo(used.get(i));
        connections.forEach(Runnable::run);
      }

      assertThat(used).containsExactlyInAnyOrder("127.0.0.1", "127.0.0.2", "127.0.0.3");
    }
  }

  @Test
  void theSecondServerIsAskedBeforeTheQueryToTheFirstTimesOut() throws IOException {
    lastByte = 7;
    try (DatagramSocket silent = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        PeerResolver names =
            new PeerResolver(
                loops,
                Duration.ofHours(1),
                new SequentialDnsServerAddressStreamProvider(
                    (InetSocketAddress) silent.getLocalSocketAddress(),
                    (InetSocketAddress) server.localAddress()),
                PeerResolverTest::unknown)) {
      assertThat(resolve(names)).isEqualTo("127.0.0.7");
    }
  }

  /** Netty sends AAAA queries only on a machine that has an IPv6 address. */
  @Test
  void aServerMayIgnoreAaaaQueries() {
    lastByte = 7;
    ignoresAaaa = true;
    try (PeerResolver names = resolver(PeerResolverTest::unknown)) {
      assertThat(resolve(names)).isEqualTo("127.0.0.7");
    }
  }

  @Test
  void theHostsFileIsReadAgainWithoutBlockingTheLookup() {
    HostsFileEntriesResolver before = (host, types) -> null;
    HostsFileEntriesResolver after = (host, types) -> InetAddress.getLoopbackAddress();
    CompletableFuture<HostsFileEntriesResolver> read = new CompletableFuture<>();
    HostsFile file = new HostsFile(before, read::join, Duration.ZERO);

    assertThat(file.entries()).isSameAs(before);

    read.complete(after);
    Flux.interval(Duration.ofMillis(1)).filter(tick -> file.entries().equals(after)).blockFirst();
  }

  @Test
  @Tag("long")
  void dialsShareASlowLookupOfThePlatformAndDoNotCancelIt() {
    records = 0;
    AtomicInteger lookups = new AtomicInteger();
    CompletableFuture<InetAddress[]> response = new CompletableFuture<>();
    try (PeerResolver names =
        resolver(
            host -> {
              lookups.incrementAndGet();
              return response.join();
            })) {
      Future<InetSocketAddress> abandoned = lookUp(names);
      await().atMost(TIMEOUT).until(() -> lookups.get() == 1);
      abandoned.cancel(false);
      names.askPlatform(NAME).subscribe().dispose();
      CompletableFuture<List<InetAddress>> later = names.askPlatform(NAME).toFuture();

      response.complete(new InetAddress[] {InetAddress.getLoopbackAddress()});

      assertThat(later.join()).containsExactly(InetAddress.getLoopbackAddress());
      assertThat(lookups).hasValue(1);
      assertThat(resolve(names)).isEqualTo(InetAddress.getLoopbackAddress().getHostAddress());
      assertThat(lookups).hasValue(2);
    }
  }

  @Test
  void closingFailsALookupThatWaitsForThePlatform() {
    CompletableFuture<InetAddress[]> response = new CompletableFuture<>();
    PeerResolver names = resolver(host -> response.join());
    CompletableFuture<List<InetAddress>> lookup = names.askPlatform(NAME).toFuture();

    names.closeSockets().block(TIMEOUT);

    assertThat(lookup).isCompletedExceptionally();
    response.cancel(false);
  }

  @Test
  void aNameThatNoSourceKnowsFails() {
    records = 0;
    try (PeerResolver names = resolver(PeerResolverTest::unknown)) {
      assertThat(lookUp(names).awaitUninterruptibly().cause())
          .isInstanceOf(UnknownHostException.class)
          .hasMessageContaining(NAME);
    }
  }

  private static InetAddress[] unknown(String host) throws UnknownHostException {
    throw new UnknownHostException(host);
  }

  private PeerResolver resolver(PeerResolver.Platform platform) {
    InetSocketAddress address = (InetSocketAddress) server.localAddress();
    return new PeerResolver(
        loops, Duration.ofHours(1), new SingletonDnsServerAddressStreamProvider(address), platform);
  }

  private Future<InetSocketAddress> lookUp(PeerResolver names) {
    return names.getResolver(loop).resolve(InetSocketAddress.createUnresolved(NAME, 2380));
  }

  private String resolve(PeerResolver names) {
    return lookUp(names).syncUninterruptibly().getNow().getAddress().getHostAddress();
  }

  private final class DnsHandler extends SimpleChannelInboundHandler<DatagramDnsQuery> {
    private int queries;

    @Override
    protected void channelRead0(ChannelHandlerContext context, DatagramDnsQuery query) {
      var question = query.recordAt(DnsSection.QUESTION);
      if (ignoresAaaa && question.type().equals(DnsRecordType.AAAA)) {
        return;
      }
      var response = new DatagramDnsResponse(query.recipient(), query.sender(), query.id());
      response.addRecord(DnsSection.QUESTION, question);
      if (question.type().equals(DnsRecordType.A)) {
        // Like many name servers, it rotates its records.
        queries++;
        for (int i = 0; i < records; i++) {
          byte[] address = {127, 0, 0, (byte) (lastByte + (queries + i) % records)};
          response.addRecord(
              DnsSection.ANSWER,
              new DefaultDnsRawRecord(
                  question.name(), DnsRecordType.A, AN_HOUR, Unpooled.wrappedBuffer(address)));
        }
      }
      context.writeAndFlush(response);
    }
  }
}
