// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.history;

import static io.raftwire.examples.etcd.TestClient.WHILE_UNAVAILABLE;
import static org.awaitility.Awaitility.await;

import io.raftwire.examples.etcd.TestClient;
import io.raftwire.examples.etcd.etcdserverpb.MemberAddRequest;
import io.raftwire.examples.etcd.etcdserverpb.MemberAddResponse;
import io.raftwire.examples.etcd.etcdserverpb.MemberRemoveRequest;
import io.raftwire.examples.etcd.etcdserverpb.MemberRemoveResponse;
import io.raftwire.examples.etcd.testing.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** A cluster of member processes, indexed from 0. */
final class Members implements AutoCloseable {

  static final Duration SOON = Duration.ofSeconds(60);

  private final Path directory;
  private final Map<String, String> peers = new TreeMap<>();
  private final List<String> endpoints;
  private final List<MemberProcess> processes = new ArrayList<>();

  public Members(Path directory, int count) throws IOException {
    this.directory = directory;
    this.endpoints = IntStream.range(0, count).mapToObj(member -> url()).toList();
    for (int member = 0; member < count; member++) {
      peers.put("m" + member, url());
    }
    for (int member = 0; member < count; member++) {
      processes.add(process(member));
    }
    awaitHealthy();
  }

  private static String url() {
    return "http://127.0.0.1:" + Ports.free();
  }

  private MemberProcess process(int member) throws IOException {
    return new MemberProcess(directory, "m" + member, endpoints.get(member), peers, false);
  }

  int count() {
    return processes.size();
  }

  List<String> endpoints() {
    return endpoints;
  }

  MemberProcess get(int member) {
    return processes.get(member);
  }

  /** Restarts a killed member. */
  void restart(int member) throws IOException {
    processes.set(member, process(member));
  }

  /** Adds a member, and removes it after the given time. */
  void addAndRemove(String name, long millis) throws Exception {
    TestClient client = new TestClient(endpoints.get(0));
    Map<String, String> all = new TreeMap<>(peers);
    all.put(name, url());
    long id =
        client
            .call(
                "Cluster/MemberAdd",
                MemberAddResponse.getDefaultInstance(),
                MemberAddRequest.newBuilder().addPeerURLs(all.get(name)).build())
            .blockOptional(SOON)
            .orElseThrow()
            .getMember()
            .getID();
    MemberProcess added = new MemberProcess(directory, name, url(), all, true);
    try {
      Thread.sleep(millis);
      client
          .call(
              "Cluster/MemberRemove",
              MemberRemoveResponse.getDefaultInstance(),
              MemberRemoveRequest.newBuilder().setID(id).build())
          .retryWhen(WHILE_UNAVAILABLE)
          .block(SOON);
    } finally {
      added.close();
    }
  }

  /** Waits until each member serves a read. */
  void awaitHealthy() {
    for (String endpoint : endpoints) {
      TestClient client = new TestClient(endpoint);
      // On a busy machine, the start of a JVM alone can take a minute.
      await(endpoint)
          .atMost(SOON.multipliedBy(4))
          .ignoreExceptions()
          .until(() -> client.get("any").timeout(Duration.ofSeconds(2)).hasElement().block());
    }
  }

  @Override
  public void close() {
    processes.forEach(MemberProcess::close);
  }
}
