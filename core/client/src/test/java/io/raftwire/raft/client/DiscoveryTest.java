// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.group.GroupConnector;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Flux;
import reactor.test.scheduler.VirtualTimeScheduler;

/** Which URL a client uses, once it knows the one that the leader advertises. */
class DiscoveryTest {

  @ParameterizedTest
  @CsvSource({
    "http://given:1,  http://leader:1,  true,  http://leader:1",
    "http://given:1,  https://leader:1, true,  https://leader:1",
    "https://given:1, https://leader:1, true,  https://leader:1",
    "https://given:1, http://leader:1,  true,  https://given:1",
    "'https://given:1,http://silent:1', http://leader:1, true, https://given:1",
    "http://given:1,  http://leader:1,  false, http://given:1",
    "http://given:1,  http://silent:1,  true,  http://given:1"
  })
  void theConfigurationWinsOverDiscovery(
      String given, String advertised, boolean discovery, String used) {
    var cluster = new GroupResponse.Cluster(9, Map.of(MemberId.of(1), PeerUrl.parse(advertised)));
    List<String> commands = new ArrayList<>();
    List<String> dialled = new ArrayList<>();
    try (var client =
        RaftClient.builder(Codecs.withoutQueries(Codec.LONG, Codec.LONG))
            .urls(given)
            .discovery(discovery)
            .environment(VirtualTimeScheduler.create(), new Random(1))
            .connector(
                (url, request) -> {
                  dialled.add(url.toString());
                  if (request.kind() == Kind.COMMAND) {
                    commands.add(url.toString());
                  }
                  return url.host().equals("silent")
                      ? Flux.never()
                      : Flux.just(new GroupResponse(Status.OK, false, null, 1, 1, cluster));
                })
            .build()) {
      client.group(0).propose(1L).subscribe();
    }

    assertThat(commands).containsExactly(used);
    assertThat(dialled.contains(advertised))
        .isEqualTo(used.equals(advertised) || advertised.contains("silent"));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a new host is learned,           a,        9, a leader, leader",
    "fewer hosts are no news,         a leader, 9, a,        leader",
    "another cluster is not believed, a,        8, a leader, given|a"
  })
  void aLocationAddsToWhatThePingsHaveDescribed(
      String name, String pinged, long cluster, String located, String used) {
    List<String> commands = new ArrayList<>();
    try (var client =
        RaftClient.builder(Codecs.withoutQueries(Codec.LONG, Codec.LONG))
            .urls("http://given:1")
            .environment(VirtualTimeScheduler.create(), new Random(1))
            .connector(
                (url, request) -> {
                  if (request.kind() == Kind.COMMAND) {
                    commands.add(url.host() + " of cluster " + request.head().cluster());
                  }
                  return Flux.just(
                      request.kind() == Kind.PING
                          ? describe(9, pinged)
                          : describe(cluster, located));
                })
            .build()) {
      client.group(0).propose(1L).subscribe();
    }

    assertThat(commands).singleElement().asString().matches("(" + used + ") of cluster 9");
  }

  @ParameterizedTest
  @CsvSource({"'http://a:1,http://b:1,http://c:1', false", "http://a:1, true"})
  void theWatchesOfAFleetAreSpreadOverTheHosts(String given, boolean discovery) {
    Map<MemberId, PeerUrl> urls = new LinkedHashMap<>();
    for (String host : List.of("a", "b", "c")) {
      urls.put(MemberId.parse(host), PeerUrl.parse("http://" + host + ":1"));
    }
    var pong = new GroupResponse(Status.OK, false, null, 0, 0, new GroupResponse.Cluster(9, urls));
    Map<String, Integer> watches = new HashMap<>();
    Random random = new Random(1);
    for (int i = 0; i < 150; i++) {
      try (var client =
          RaftClient.builder(new Codecs<>(Codec.LONG, Codec.LONG, Codec.LONG, Codec.LONG))
              .urls(given)
              .discovery(discovery)
              .environment(VirtualTimeScheduler.create(), random)
              .connector(
                  (url, request) -> {
                    if (request.kind() == Kind.PING) {
                      return Flux.just(pong);
                    }
                    watches.merge(url.host(), 1, Integer::sum);
                    return Flux.never();
                  })
              .build()) {
        client.group(0).watch(1L).subscribe().dispose();
      }
    }

    assertThat(watches.values()).hasSize(3).allMatch(count -> count > 30);
  }

  @Test
  void theConnectorLearnsHowLongARequestMayWaitForTheLink() {
    List<Object> waits = new ArrayList<>();
    RaftClient.builder(Codecs.withoutQueries(Codec.LONG, Codec.LONG))
        .urls("http://a:1")
        .requestTimeout(Duration.ofSeconds(30))
        .environment(VirtualTimeScheduler.create(), new Random(1))
        .connector(
            (url, request) ->
                Flux.deferContextual(
                    context -> {
                      waits.add(context.get(GroupConnector.MAX_WAIT));
                      return Flux.never();
                    }))
        .build()
        .close();

    assertThat(waits).containsExactly(Duration.ofSeconds(10));
  }

  private static GroupResponse describe(long cluster, String hosts) {
    Map<MemberId, PeerUrl> urls = new HashMap<>();
    for (String host : hosts.split(" ", -1)) {
      urls.put(MemberId.of(host.equals("leader") ? 1 : 2), PeerUrl.parse("http://" + host + ":1"));
    }
    return new GroupResponse(
        Status.OK, false, null, 1, 1, new GroupResponse.Cluster(cluster, urls));
  }
}
