// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import reactor.test.util.RaceTestUtils;

class UrlPickerTest {

  private final UrlPicker picker =
      new UrlPicker(PeerUrls.of("http://a:1", "http://b:2", "http://c:3"));

  @Test
  void aUrlIsKeptUntilItFails() {
    PeerUrl a = picker.pick();
    assertThat(a).hasToString("http://a:1");
    assertThat(picker.pick()).isEqualTo(a);
    picker.failed(a);
    PeerUrl b = picker.pick();
    assertThat(b).hasToString("http://b:2");
    picker.failed(a);
    assertThat(picker.pick()).as("that URL has already failed").isEqualTo(b);
    picker.failed(b);
    picker.failed(picker.pick());
    assertThat(picker.pick()).isEqualTo(a);
    picker.failed(a);
    picker.update(PeerUrls.of("http://d:4"));
    assertThat(picker.pick()).hasToString("http://d:4");
    picker.failed(picker.pick());
    assertThat(picker.pick()).hasToString("http://d:4");
  }

  @RepeatedTest(200)
  void aFailureSeenTwiceAdvancesOnce() {
    PeerUrl a = picker.pick();
    RaceTestUtils.race(() -> picker.failed(a), () -> picker.failed(a));
    assertThat(picker.pick()).hasToString("http://b:2");
  }
}
