// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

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
import io.netty.handler.codec.dns.DefaultDnsPtrRecord;
import io.netty.handler.codec.dns.DefaultDnsRawRecord;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.netty.handler.codec.dns.DnsSection;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.resolver.dns.SingletonDnsServerAddressStreamProvider;
import io.netty.util.NetUtil;
import io.raftwire.http.internal.dial.PeerResolver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.netty.resources.LoopResources;

/** Tests the rules of etcd's {@code checkCertSAN} against an embedded DNS server. */
@Timeout(60)
class SanVerifierTest {

  private static final Duration WAIT = Duration.ofSeconds(15);

  private static final Map<String, List<String>> ADDRESSES =
      Map.of(
          "forward.example.", List.of("192.0.2.9", "192.0.2.1", "2001:db8::1"),
          "other.example.", List.of("192.0.2.9"));

  private static final Map<String, List<String>> POINTERS =
      Map.of(
          "1.2.0.192.in-addr.arpa.",
          List.of("first.example.", "a.b.pods.example."),
          "1." + "0.".repeat(23) + "8.b.d.0.1.0.0.2.ip6.arpa.",
          List.of("six.pods.example."));

  private final LoopResources loops = LoopResources.create("dns", 1, true);
  private final EventLoop loop = loops.onClient(false).next();
  private Channel server;
  private volatile boolean silent;

  @BeforeEach
  void startServer() {
    server =
        new Bootstrap()
            .group(loop)
            .channelFactory(() -> loops.onChannel(DatagramChannel.class, loop))
            .handler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    channel
                        .pipeline()
                        .addLast(
                            new DatagramDnsQueryDecoder(),
                            new DatagramDnsResponseEncoder(),
                            new Zone());
                  }
                })
            .bind("127.0.0.1", 0)
            .syncUninterruptibly()
            .channel();
  }

  @AfterEach
  void stopServer() {
    server.close().syncUninterruptibly();
    loops.disposeLater(Duration.ZERO, WAIT).block(WAIT);
  }

  @ParameterizedTest
  @CsvSource({
    "192.0.2.1, 192.0.2.9 192.0.2.1, true",
    "192.0.2.1, 192.0.2.9, false",
    "2001:db8::1, 2001:db8:0::1, true",
    "192.0.2.1, 192.0.2.9 forward.example, true",
    "192.0.2.1, missing.example forward.example, true",
    "2001:db8::1, forward.example, true",
    "192.0.2.1, other.example missing.example, false",
    "192.0.2.1, jvm.example, true",
    "192.0.2.2, jvm.example, false",
    "192.0.2.1, first.example, true",
    "192.0.2.1, *.pods.example, true",
    "2001:db8::1, *.pods.example, true",
    "192.0.2.2, *.pods.example, false",
    "192.0.2.1, *.ods.example, false",
    "192.0.2.1, *.first.example, false",
    "192.0.2.1, pods.example, false"
  })
  void matchesTheAddressLikeEtcd(String client, String sans, boolean accepted) throws Exception {
    assertThat(accepts(client, sans, WAIT)).isEqualTo(accepted);
  }

  @Test
  void rejectsWhenLookupsTimeOut() throws Exception {
    silent = true;
    assertThat(accepts("192.0.2.1", "forward.example", Duration.ofMillis(100))).isFalse();
  }

  private Boolean accepts(String client, String sans, Duration timeout) throws Exception {
    // Encoded here, because CertificateBuilder does not accept wildcards.
    GeneralName[] names =
        Stream.of(sans.split(" ", -1))
            .map(
                san ->
                    new GeneralName(
                        san.endsWith("example") ? GeneralName.dNSName : GeneralName.iPAddress, san))
            .toArray(GeneralName[]::new);
    X509Certificate certificate =
        new CertificateBuilder()
            .subject("CN=client")
            .addExtensionOctetString("2.5.29.17", false, new GeneralNames(names).getEncoded())
            .setIsCertificateAuthority(true)
            .ecp256()
            .buildSelfSigned()
            .getCertificate();
    InetAddress address = InetAddress.getByName(client);
    var servers =
        new SingletonDnsServerAddressStreamProvider((InetSocketAddress) server.localAddress());
    PeerResolver.Platform platform =
        host -> InetAddress.getAllByName(host.equals("jvm.example") ? "192.0.2.1" : "192.0.2.9");
    SanVerifier verifier =
        new SanVerifier(new PeerResolver(loops, WAIT, servers, platform), timeout);
    // On the event loop, where BlockHound detects a blocking lookup.
    return Mono.defer(() -> verifier.verify(certificate, address, loop))
        .subscribeOn(Schedulers.fromExecutor(loop))
        .thenReturn(true)
        .onErrorReturn(CertificateException.class, false)
        .block(WAIT.multipliedBy(2));
  }

  private final class Zone extends SimpleChannelInboundHandler<DatagramDnsQuery> {

    @Override
    protected void channelRead0(ChannelHandlerContext context, DatagramDnsQuery query) {
      if (silent) {
        return;
      }
      DnsRecord question = query.recordAt(DnsSection.QUESTION);
      String name = question.name();
      var response = new DatagramDnsResponse(query.recipient(), query.sender(), query.id());
      response.addRecord(DnsSection.QUESTION, question);
      for (String host : POINTERS.getOrDefault(name, List.of())) {
        response.addRecord(
            DnsSection.ANSWER, new DefaultDnsPtrRecord(name, DnsRecord.CLASS_IN, 60, host));
      }
      for (String address : ADDRESSES.getOrDefault(name, List.of())) {
        byte[] bytes = NetUtil.createByteArrayFromIpAddressString(address);
        DnsRecordType type = bytes.length == 4 ? DnsRecordType.A : DnsRecordType.AAAA;
        if (type.equals(question.type())) {
          response.addRecord(
              DnsSection.ANSWER,
              new DefaultDnsRawRecord(name, type, 60, Unpooled.wrappedBuffer(bytes)));
        }
      }
      if (response.count(DnsSection.ANSWER) == 0) {
        response.setCode(DnsResponseCode.NXDOMAIN);
      }
      context.writeAndFlush(response);
    }
  }
}
