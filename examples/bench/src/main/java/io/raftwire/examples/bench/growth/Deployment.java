// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.growth;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.examples.bench.growth.CountingState.Padding;
import io.raftwire.examples.bench.growth.Service.Settings;
import io.raftwire.examples.etcd.testing.Ports;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import reactor.core.publisher.Flux;

/** The members of one cluster, on the disk and on loopback ports. */
final class Deployment<S extends Service> implements AutoCloseable {

  private final Function<Settings, S> factory;
  private final Path directory;
  private final Padding padding;
  private final Map<MemberId, PeerUrls> founders = new TreeMap<>();
  private final List<S> members = new ArrayList<>();
  private final List<WeakReference<?>> states = new ArrayList<>();
  private final List<Socket> reservedPorts = new ArrayList<>();

  /** Starts the founders, and founds their cluster. */
  Deployment(Function<Settings, S> factory, int voters, Padding padding, Trial trial) {
    this.factory = factory;
    this.directory = trial.directory();
    this.padding = padding;
    for (int id = 1; id <= voters; id++) {
      founders.put(MemberId.of(id), url(Ports.free()));
    }
    founders.forEach(this::build);
    Flux.fromIterable(members).flatMap(Service::start).blockLast();
    members.get(0).found().retry(10).block();
  }

  private static PeerUrls url(int port) {
    return PeerUrls.of("http://127.0.0.1:" + port);
  }

  private S build(MemberId id, PeerUrls urls) {
    Path own = directory.resolve("member-" + id);
    S member = factory.apply(new Settings(id, urls, founders, own, new CountingState(padding)));
    members.add(member);
    states.add(new WeakReference<>(member.settings().state()));
    return member;
  }

  /** Returns the states of all members so far, without retaining them. */
  List<WeakReference<?>> states() {
    return states;
  }

  /** Returns a further member, which is neither added nor started. */
  S newMember() {
    return build(MemberId.of(members.size() + 1L), url(Ports.free()));
  }

  /** Stops a member, and returns a new one on its directory, which is not started. */
  S replace(S member) {
    member.stop().block();
    members.remove(member);
    return build(member.settings().id(), member.settings().urls());
  }

  /** Returns the URLs of a member that is down. Its port is bound, and refuses connections. */
  PeerUrls unreachableUrls() throws IOException {
    Socket socket = new Socket();
    reservedPorts.add(socket);
    socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    return url(socket.getLocalPort());
  }

  /** Waits for a leader that responds to a query. */
  S leader() throws InterruptedException {
    members.get(0).query().block(Service.TIMEOUT);
    await("a leader", () -> findLeader().isPresent());
    return findLeader().orElseThrow();
  }

  private Optional<S> findLeader() {
    return members.stream().filter(Service::leads).findFirst();
  }

  /** Stops all members but the first one, and returns that. */
  S loseQuorum() throws InterruptedException {
    leader();
    Flux.fromIterable(members).skip(1).flatMap(Service::stop).blockLast();
    return members.get(0);
  }

  /** Polls a condition each millisecond, and throws after the timeout. */
  static void await(String expected, BooleanSupplier condition) throws InterruptedException {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - start > Service.TIMEOUT.toNanos()) {
        throw new IllegalStateException("timed out (expected: " + expected + ")");
      }
      Thread.sleep(1);
    }
  }

  @Override
  public void close() throws IOException {
    Flux.fromIterable(members).flatMap(Service::stop).blockLast();
    for (Socket socket : reservedPorts) {
      socket.close();
    }
  }
}
