// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftwire.PeerUrls;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.PutRequest;
import io.raftwire.examples.etcd.etcdserverpb.RangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.RangeResponse;
import io.raftwire.examples.etcd.store.apply.Outcome;
import io.raftwire.examples.etcd.store.auth.Caller;
import io.raftwire.examples.etcd.store.mvcc.KvHash;
import io.raftwire.examples.etcd.testing.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Members of one cluster in this JVM, over loopback. */
final class Members implements AutoCloseable {

  static final Duration SOON = Duration.ofSeconds(60);

  private final Path directory;
  private final Map<String, PeerUrls> cluster = new TreeMap<>();
  private final Map<String, EtcdServer> running = new TreeMap<>();
  private Duration election = Duration.ofMillis(500);

  public Members(Path directory, String... names) {
    this.directory = directory;
    for (String name : names) {
      add(name);
    }
  }

  /**
   * Keeps the leader through a pause of the machine, since an election fails the proposals in
   * flight. This costs little: a new cluster campaigns early, and a stopping leader transfers.
   */
  Members withLongElectionTimeout() {
    election = Duration.ofSeconds(2);
    return this;
  }

  PeerUrls add(String name) {
    PeerUrls urls = PeerUrls.of("http://127.0.0.1:" + Ports.free());
    cluster.put(name, urls);
    return urls;
  }

  Map<String, PeerUrls> cluster() {
    return cluster;
  }

  /**
   * Returns a member's configuration, with fast elections, cheap password hashing and early log
   * compaction.
   */
  ServerConfig.Builder config(String name) {
    ServerConfig.Builder config =
        ServerConfig.builder(name, directory.resolve(name))
            .listenPeerUrls(cluster.get(name))
            .listenClientUrls(PeerUrls.of("http://127.0.0.1:0"))
            .timing(Duration.ofMillis(50), election)
            .auth(AuthTokens.DEFAULT, 4)
            .strictReconfigCheck(false)
            .snapshots(50, 10);
    cluster.forEach(config::initialMember);
    return config;
  }

  /** Starts members, and waits until the cluster knows them. */
  void start(String... names) {
    List<Mono<Void>> ready = new ArrayList<>();
    for (String name : names) {
      ready.add(start(config(name)));
    }
    Flux.merge(ready).blockLast(SOON);
  }

  EtcdServer create(ServerConfig.Builder config) {
    ServerConfig built = config.build();
    EtcdServer server = EtcdServer.create(built);
    running.put(built.name, server);
    return server;
  }

  Mono<Void> start(ServerConfig.Builder config) {
    EtcdServer server = create(config);
    server.start().block(SOON);
    return server.ready();
  }

  EtcdServer get(String name) {
    return running.get(name);
  }

  Collection<EtcdServer> all() {
    return running.values();
  }

  void stop(String name) {
    running.remove(name).stop().block(SOON);
  }

  /** Waits for a leader and returns its name. */
  String leader() {
    return await().atMost(SOON).until(this::leaderNow, Optional::isPresent).orElseThrow();
  }

  private Optional<String> leaderNow() {
    return running.keySet().stream().filter(name -> get(name).status().isLeader()).findFirst();
  }

  Outcome put(String at, String key, String value) {
    return put(at, key, value, 0);
  }

  Outcome put(String at, String key, String value, long lease) {
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFromUtf8(value))
            .setLease(lease)
            .build();
    return propose(at, InternalRaftRequest.newBuilder().setPut(put));
  }

  Outcome propose(String at, InternalRaftRequest.Builder request) {
    return get(at).operations().propose(request.build()).block(SOON);
  }

  /** Reads a key linearizably; empty if there is none. */
  String read(String at, String key) {
    get(at).host().barrier().block(SOON);
    RangeResponse found =
        get(at)
            .host()
            .store()
            .read(
                Caller.ANONYMOUS,
                RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build(),
                bytes -> {});
    return found.getKvsCount() == 0 ? "" : found.getKvs(0).getValue().toStringUtf8();
  }

  KvHash hash(String at) {
    get(at).host().barrier().block(SOON);
    return get(at).host().store().hash(0);
  }

  @Override
  public void close() {
    Flux.fromIterable(running.values()).flatMap(EtcdServer::stop).blockLast(SOON);
  }
}
