// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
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
    "'https://given:1,http://other:1', http://leader:1, true, https://given:1",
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
}
