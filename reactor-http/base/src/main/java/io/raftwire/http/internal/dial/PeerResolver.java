// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.dial;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.resolver.InetSocketAddressResolver;
import io.netty.resolver.ResolvedAddressTypes;
import io.netty.resolver.dns.DnsNameResolver;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import io.netty.resolver.dns.DnsServerAddressStream;
import io.netty.resolver.dns.DnsServerAddressStreamProvider;
import io.netty.resolver.dns.DnsServerAddressStreamProviders;
import io.netty.resolver.dns.NoopAuthoritativeDnsServerCache;
import io.netty.resolver.dns.NoopDnsCache;
import io.netty.resolver.dns.NoopDnsCnameCache;
import io.netty.resolver.dns.SingletonDnsServerAddressStreamProvider;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import io.raftwire.PeerUrl;
import io.raftwire.http.internal.netty.ChannelOwner;
import io.raftwire.http.internal.netty.LateSignals;
import io.raftwire.internal.TransportThreads;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.netty.resources.LoopResources;

/**
 * Resolves a member's host name on every dial and ignores the record's TTL, so that an address
 * change takes effect immediately. Dials are rare enough to need no cache.
 *
 * <p>Netty asks the next name server only after a query has timed out, and starts over for each
 * search domain, which takes longer than a dial may. So each server gets a lookup of its own,
 * shortly after the one before it, and the first addresses win.
 *
 * <p>The last lookup is the JVM's, which has further sources and waits longer for a slow server. It
 * is not the only one, because its cache would hide an address change for 30 s.
 */
public final class PeerResolver extends AddressResolverGroup<InetSocketAddress> {

  private static final long NEXT_SERVER_DELAY_MILLIS = 250;

  private final LoopResources loops;
  private final Duration timeout;
  private final DnsServerAddressStreamProvider servers;
  private final Platform platform;
  private final Map<String, CompletableFuture<List<InetAddress>>> running =
      new ConcurrentHashMap<>();
  private final Sinks.Empty<List<InetAddress>> stopped = Sinks.empty();
  private final ChannelOwner channels = new ChannelOwner();
  private final long seed = ThreadLocalRandom.current().nextLong();
  // How often each name of a client port has failed over.
  private final Map<String, Integer> failovers = new ConcurrentHashMap<>();

  /** The JVM's lookup, which blocks. */
  @FunctionalInterface
  public interface Platform {
    InetAddress[] resolve(String host) throws UnknownHostException;
  }

  /** Creates a resolver that queries the system's name servers. */
  PeerResolver(LoopResources loops, Duration timeout) {
    this(loops, timeout, systemServers(), InetAddress::getAllByName);
  }

  // Netty reads files for this, which should not happen on an event loop. On macOS it also warns
  // about an optional native library, which members with IP addresses do not need.
  private static DnsServerAddressStreamProvider systemServers() {
    return System.getProperty("os.name", "").startsWith("Mac")
        ? host -> DnsServerAddressStreamProviders.platformDefault().nameServerAddressStream(host)
        : DnsServerAddressStreamProviders.platformDefault();
  }

  public PeerResolver(
      LoopResources loops,
      Duration timeout,
      DnsServerAddressStreamProvider servers,
      Platform platform) {
    this.loops = loops;
    this.timeout = timeout;
    this.servers = servers;
    this.platform = platform;
  }

  /** Returns the socket address of a URL, unresolved if its host is a name. */
  static InetSocketAddress address(PeerUrl url) {
    if (!NetUtil.isValidIpV4Address(url.host()) && !NetUtil.isValidIpV6Address(url.host())) {
      return InetSocketAddress.createUnresolved(url.host(), url.port());
    }
    try {
      return new InetSocketAddress(InetAddress.getByName(url.host()), url.port());
    } catch (UnknownHostException e) {
      // An IPv6 zone that this host does not have; the dial will report the error.
      return InetSocketAddress.createUnresolved(url.host(), url.port());
    }
  }

  /**
   * Treats the addresses of a name as different processes, which this resolver lists in a random
   * order of its own. A dial skips only an address that does not accept the connection.
   *
   * @return makes later dials start at the next address. Of all the results that were obtained for
   *     one address, only the first to run has an effect.
   */
  public Runnable failover(String host) {
    int count = failovers.computeIfAbsent(host, any -> 0);
    return () -> failovers.replace(host, count, count + 1);
  }

  private List<InetAddress> inOrder(String host, List<InetAddress> addresses) {
    Integer count = failovers.get(host);
    if (count == null) {
      return addresses;
    }
    List<InetAddress> ordered = new ArrayList<>(addresses);
    // A name server may rotate its records, which could undo a failover.
    ordered.sort(Comparator.comparing(InetAddress::getHostAddress));
    Collections.shuffle(ordered, new Random(seed));
    // The family that the platform does not prefer may have no route.
    ordered.sort(Comparator.comparing(one -> one.getClass() != addresses.get(0).getClass()));
    Collections.rotate(ordered, -count);
    return ordered;
  }

  /**
   * Resolves a name as the JVM does, on a worker. Callers share a lookup that is running, and none
   * cancels it. Otherwise, dials that time out would each block a thread, and none would succeed.
   */
  public Mono<List<InetAddress>> askPlatform(String host) {
    // A result after the stop would find no event loop, for which Netty logs an error.
    return stopped
        .asMono()
        .or(Mono.fromFuture(() -> sharedLookup(host), true))
        .contextWrite(LateSignals.context());
  }

  private CompletableFuture<List<InetAddress>> sharedLookup(String host) {
    CompletableFuture<List<InetAddress>> lookup = new CompletableFuture<>();
    CompletableFuture<List<InetAddress>> earlier = running.putIfAbsent(host, lookup);
    if (earlier != null) {
      return earlier;
    }
    Mono.fromCallable(() -> List.of(platform.resolve(host)))
        .subscribeOn(TransportThreads.WORKERS)
        .doOnEach(signal -> running.remove(host, lookup))
        .subscribe(lookup::complete, lookup::completeExceptionally);
    return lookup;
  }

  /** Closes the resolvers and completes when their sockets are closed. Later lookups fail. */
  Mono<Void> closeSockets() {
    return channels
        .close()
        .doFirst(() -> stopped.tryEmitError(new IllegalStateException("the transport is stopped")))
        .then(Mono.fromRunnable(this::close));
  }

  @Override
  protected AddressResolver<InetSocketAddress> newResolver(EventExecutor executor) {
    Lookups lookups = new Lookups((EventLoop) executor);
    return new InetSocketAddressResolver(executor, lookups) {
      @Override
      protected void doResolveAll(InetSocketAddress name, Promise<List<InetSocketAddress>> result) {
        Future<List<InetAddress>> all = lookups.resolveAll(name.getHostName());
        all.addListener(
            done -> {
              if (all.isSuccess()) {
                result.trySuccess(AddressTrial.attempts(all.getNow(), name.getPort()));
              } else {
                result.tryFailure(all.cause());
              }
            });
      }
    };
  }

  /** Returns a builder of DNS resolvers without a cache that run on the given event loop. */
  public DnsNameResolverBuilder builder(EventLoop loop) {
    if (channels.isClosed()) {
      throw new IllegalStateException("the transport is stopped");
    }
    return new DnsNameResolverBuilder(loop)
        .datagramChannelFactory(() -> owned(loops.onChannel(DatagramChannel.class, loop)))
        .socketChannelFactory(() -> owned(loops.onChannel(SocketChannel.class, loop)))
        .resolveCache(NoopDnsCache.INSTANCE)
        .cnameCache(NoopDnsCnameCache.INSTANCE)
        .authoritativeDnsServerCache(NoopAuthoritativeDnsServerCache.INSTANCE)
        .hostsFileEntriesResolver(HostsFile.SYSTEM.entries())
        .nameServerProvider(servers)
        .queryTimeoutMillis(timeout.toMillis());
  }

  private <C extends Channel> C owned(C channel) {
    channel
        .pipeline()
        .addLast(
            new ChannelInitializer<>() {
              @Override
              protected void initChannel(Channel registered) {
                channels.add(registered);
              }
            });
    return channel;
  }

  /** The lookups of one event loop. */
  private final class Lookups extends InetNameResolver {

    private final EventLoop loop;

    Lookups(EventLoop loop) {
      super(loop);
      this.loop = loop;
    }

    @Override
    protected void doResolve(String host, Promise<InetAddress> result) {
      Future<List<InetAddress>> all = resolveAll(host);
      all.addListener(
          done -> {
            if (all.isSuccess()) {
              result.trySuccess(all.getNow().get(0));
            } else {
              result.tryFailure(all.cause());
            }
          });
    }

    @Override
    protected void doResolveAll(String host, Promise<List<InetAddress>> result) {
      DnsServerAddressStream stream = servers.nameServerAddressStream(host);
      int count = stream.size();
      List<Throwable> failures = new CopyOnWriteArrayList<>();
      Consumer<Throwable> onFailure =
          cause -> {
            failures.add(cause);
            if (failures.size() == count + 2) {
              // The JVM's cached failures have no reason, so the name server's is reported.
              result.tryFailure(failures.get(0));
            }
          };
      for (int i = 0; i < count; i++) {
        InetSocketAddress server = stream.next();
        inTurn(i, result, () -> ask(server, null, host, result, onFailure));
      }
      // A server that ignores AAAA queries fails the other lookups at the first search domain.
      inTurn(
          count,
          result,
          () -> ask(stream.next(), ResolvedAddressTypes.IPV4_ONLY, host, result, onFailure));
      inTurn(
          count + 1,
          result,
          () ->
              askPlatform(host)
                  .subscribe(found -> result.trySuccess(inOrder(host, found)), onFailure));
    }

    private void inTurn(int turn, Promise<?> result, Runnable lookup) {
      Future<?> timer =
          loop.schedule(lookup, turn * NEXT_SERVER_DELAY_MILLIS, TimeUnit.MILLISECONDS);
      result.addListener(done -> timer.cancel(false));
    }

    private void ask(
        InetSocketAddress server,
        @Nullable ResolvedAddressTypes families,
        String host,
        Promise<List<InetAddress>> result,
        Consumer<Throwable> onFailure) {
      DnsNameResolver dns;
      try {
        dns =
            builder(loop)
                .resolvedAddressTypes(families)
                .nameServerProvider(new SingletonDnsServerAddressStreamProvider(server))
                .build();
      } catch (RuntimeException e) {
        result.tryFailure(e);
        return;
      }
      result.addListener(done -> dns.close());
      Future<List<InetAddress>> lookup = dns.resolveAll(host);
      lookup.addListener(
          done -> {
            if (lookup.isSuccess()) {
              result.trySuccess(inOrder(host, lookup.getNow()));
            } else {
              onFailure.accept(lookup.cause());
            }
          });
    }
  }
}
