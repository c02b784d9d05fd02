// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import io.netty.channel.EventLoop;
import io.netty.handler.codec.dns.DefaultDnsQuestion;
import io.netty.handler.codec.dns.DnsPtrRecord;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.resolver.HostsFileEntriesProvider;
import io.netty.resolver.ResolvedAddressTypes;
import io.netty.resolver.dns.DnsNameResolver;
import io.netty.util.NetUtil;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import io.raftwire.http.internal.dial.PeerResolver;
import io.raftwire.internal.TransportThreads;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Verifies a client's IP address against the subject alternative names (SANs) of its certificate,
 * like {@code checkCertSAN} in etcd's {@code client/pkg/transport/listener_tls.go}. An address is
 * accepted if the certificate has neither IP nor DNS SANs, if it equals an IP SAN, if its reverse
 * lookup returns a DNS SAN or a name at any depth below a wildcard, or if a DNS SAN resolves to it.
 */
final class SanVerifier {

  // GeneralName tags (RFC 5280, 4.2.1.6).
  private static final int DNS_NAME = 2;
  private static final int IP_ADDRESS = 7;

  private final PeerResolver resolvers;
  private final Duration timeout;

  /** Creates a verifier whose lookups for one client take at most {@code timeout} in total. */
  SanVerifier(PeerResolver resolvers, Duration timeout) {
    this.resolvers = resolvers;
    this.timeout = timeout;
  }

  /**
   * Completes if the address is accepted, and fails with a {@link CertificateException} otherwise.
   * Never blocks. Signals on any thread, and synchronously if no lookup is needed.
   *
   * @param loop runs the DNS queries
   */
  Mono<Void> verify(X509Certificate certificate, InetAddress client, EventLoop loop) {
    List<String> addresses;
    List<String> names;
    try {
      addresses = sans(certificate, IP_ADDRESS);
      names = sans(certificate, DNS_NAME);
    } catch (CertificateParsingException e) {
      return Mono.error(e);
    }
    if ((addresses.isEmpty() && names.isEmpty())
        || addresses.stream()
            .map(NetUtil::createByteArrayFromIpAddressString)
            .anyMatch(address -> Arrays.equals(address, client.getAddress()))) {
      return Mono.empty();
    }
    Mono<Boolean> found = names.isEmpty() ? Mono.just(false) : isInDns(client, names, loop);
    return found.flatMap(
        match ->
            match
                ? Mono.empty()
                : Mono.error(
                    new CertificateException(
                        "client address: %s (expected: one of its certificate's IP SANs %s or DNS SANs %s)"
                            .formatted(NetUtil.toAddressString(client), addresses, names))));
  }

  private static List<String> sans(X509Certificate certificate, int tag)
      throws CertificateParsingException {
    Collection<List<?>> all = certificate.getSubjectAlternativeNames();
    return all == null
        ? List.of()
        : all.stream()
            .filter(san -> san.get(0).equals(tag))
            .map(san -> normalize(String.valueOf(san.get(1))))
            .toList();
  }

  /** The lookups run concurrently, so that a missing reverse zone does not delay a match. */
  private Mono<Boolean> isInDns(InetAddress client, List<String> sans, EventLoop loop) {
    ResolvedAddressTypes family =
        client instanceof Inet4Address
            ? ResolvedAddressTypes.IPV4_ONLY
            : ResolvedAddressTypes.IPV6_ONLY;
    Flux<String> names = Flux.fromIterable(sans).filter(san -> !isWildcard(san));
    return Mono.using(
            () -> resolvers.builder(loop).resolvedAddressTypes(family).build(),
            dns ->
                Flux.merge(
                        reverseLookup(dns, client).map(name -> matches(name, sans)),
                        names
                            .flatMap(san -> lookup(() -> dns.resolveAll(san), List::copyOf))
                            .map(client::equals),
                        names
                            .flatMap(san -> resolvers.askPlatform(san).onErrorComplete())
                            .map(addresses -> addresses.contains(client)))
                    .any(match -> match),
            DnsNameResolver::close)
        .timeout(timeout, Mono.just(false), TransportThreads.TIMER);
  }

  private static boolean matches(String name, List<String> sans) {
    return sans.stream()
        .anyMatch(san -> isWildcard(san) ? name.endsWith(san.substring(1)) : name.equals(san));
  }

  private static boolean isWildcard(String san) {
    return san.startsWith("*.");
  }

  /** Like Go's {@code LookupAddr}: the names in the hosts file, or else the PTR records. */
  private static Flux<String> reverseLookup(DnsNameResolver dns, InetAddress client) {
    DefaultDnsQuestion question = new DefaultDnsQuestion(reverseName(client), DnsRecordType.PTR);
    return Mono.fromCallable(() -> HostsFileEntriesProvider.parser().parseSilently())
        .subscribeOn(TransportThreads.WORKERS)
        .map(hosts -> client instanceof Inet4Address ? hosts.ipv4Entries() : hosts.ipv6Entries())
        .flatMapIterable(Map::entrySet)
        .filter(host -> host.getValue().contains(client))
        .map(Map.Entry::getKey)
        .switchIfEmpty(lookup(() -> dns.resolveAll(question), SanVerifier::hostNames))
        .map(SanVerifier::normalize);
  }

  private static List<String> hostNames(List<DnsRecord> records) {
    List<String> names = new ArrayList<>();
    for (DnsRecord record : records) {
      if (record instanceof DnsPtrRecord pointer) {
        names.add(pointer.hostname());
      }
      ReferenceCountUtil.release(record);
    }
    return names;
  }

  private static String reverseName(InetAddress address) {
    boolean ipv4 = address instanceof Inet4Address;
    StringBuilder name = new StringBuilder(ipv4 ? "in-addr.arpa." : "ip6.arpa.");
    for (byte octet : address.getAddress()) {
      name.insert(
          0, ipv4 ? (octet & 0xff) + "." : "%x.%x.".formatted(octet & 15, (octet >> 4) & 15));
    }
    return name.toString();
  }

  /** A failed lookup is empty. {@code read} runs even after cancellation, to release records. */
  private static <R, T> Flux<T> lookup(
      Supplier<Future<List<R>>> query, Function<List<R>, List<T>> read) {
    return Mono.<List<T>>create(
            sink -> {
              Future<List<R>> result = query.get();
              result.addListener(
                  done -> sink.success(done.isSuccess() ? read.apply(result.getNow()) : List.of()));
            })
        .onErrorComplete()
        .flatMapIterable(values -> values);
  }

  private static String normalize(String name) {
    return (name.endsWith(".") ? name.substring(0, name.length() - 1) : name)
        .toLowerCase(Locale.ROOT);
  }
}
