// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.PeerUrls;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DefaultListenUrlsTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "https://raft-0.raft:2380",
        "https://localhost.example.org:2380",
        "https://a:2380,https://b:2380",
        "https://10.0.0.1:2380,https://a:2380"
      })
  void aHostNameListensOnAllAddresses(String urls) {
    assertThat(Listeners.defaultUrls(PeerUrls.parse(urls)))
        .isEqualTo(PeerUrls.of("https://0.0.0.0:2380"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://10.0.0.1:2380",
        "http://127.1:2380",
        "http://[::1]:2380",
        "http://LocalHost:2380",
        "http://localhost.:2380",
        "http://a.localhost:2380",
        "unix://a:2380",
        "http://a:0",
        "http://127.0.0.1:2380,https://a:2380"
      })
  void otherUrlsAreNotWidened(String urls) {
    assertThat(Listeners.defaultUrls(PeerUrls.parse(urls))).isEqualTo(PeerUrls.parse(urls));
  }
}
