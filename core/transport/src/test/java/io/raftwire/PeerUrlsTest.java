// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 10, unit = TimeUnit.SECONDS)
class PeerUrlsTest {

  @ParameterizedTest
  @CsvSource({
    "http://127.0.0.1:2380, http://127.0.0.1:2380",
    "http://127.0.0.1:2380/, http://127.0.0.1:2380",
    "HTTPS://Example.COM:2380, https://example.com:2380",
    "http://[::1]:2380, http://[::1]:2380",
    "http://[2001:DB8::1]:1, http://[2001:db8::1]:1",
    "http://[::ffff:10.0.0.1]:1, http://[::ffff:10.0.0.1]:1",
    "http://[FE80::1%25Eth0.1]:2380, http://[fe80::1%25Eth0.1]:2380",
    "http://[fe80::1%eth0]:2380, http://[fe80::1%25eth0]:2380",
    "http://etcd_0.etcd_net:2380, http://etcd_0.etcd_net:2380",
    "http://infra-0.etcd.svc.cluster.local:65535, http://infra-0.etcd.svc.cluster.local:65535",
    "http://a:0, http://a:0",
    "' http://a:1 ', http://a:1"
  })
  void normalizesUrls(String text, String expected) {
    assertThat(PeerUrls.of(text)).hasToString(expected);
    assertThat(PeerUrls.of(text).urls()).containsExactly(PeerUrl.parse(expected));
  }

  @ParameterizedTest
  @CsvSource({
    "http://Example.com:2380, false, example.com, 2380, example.com:2380",
    "https://10.0.0.1:1, true, 10.0.0.1, 1, 10.0.0.1:1",
    "HTTP://[::1]:0, false, ::1, 0, [::1]:0",
    "https://[fe80::1%25eth0]:2380, true, fe80::1%eth0, 2380, [fe80::1%25eth0]:2380"
  })
  void exposesHostAndPort(String text, boolean secure, String host, int port, String authority) {
    PeerUrl url = PeerUrl.parse(text);
    assertThat(url).isEqualTo(new PeerUrl(secure, host, port));
    assertThat(url.secure()).isEqualTo(secure);
    assertThat(url.host()).isEqualTo(host);
    assertThat(url.port()).isEqualTo(port);
    assertThat(url.authority()).isEqualTo(authority);
    assertThat(url.withPort(7)).isEqualTo(new PeerUrl(secure, host, 7));
    assertThat(url.socketPath()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "unix://Member1:2380, false, Member1:2380, member1:2380",
    "unixs://127.0.0.1:2380, true, 127.0.0.1:2380, 127.0.0.1:2380",
    "unixs://[::1]:2380, true, [::1]:2380, [::1]:2380",
    "unix://localhost:2100112345, false, localhost:2100112345, localhost:0",
    "unixs://127.0.0.1:2100112345, true, 127.0.0.1:2100112345, 127.0.0.1:0",
    "unix:///run/Raft.sock, false, /run/Raft.sock, localhost:0",
    "unixs:/run/raft.sock, true, /run/raft.sock, localhost:0",
    "unix:///my%20files/a+b, false, /my files/a+b, localhost:0",
    "unix://run/raft.sock, false, run/raft.sock, localhost:0",
    "unix:../raft.sock, false, ../raft.sock, localhost:0"
  })
  void parsesUnixUrlsAndPreservesTheirSpelling(
      String text, boolean secure, String path, String authority) {
    PeerUrl url = PeerUrl.parse(text);
    assertThat(url).hasToString(text).isNotEqualTo(new PeerUrl(secure, url.host(), url.port()));
    assertThat(url.secure()).isEqualTo(secure);
    assertThat(url.socketPath()).contains(path);
    assertThat(url.authority()).isEqualTo(authority);
    assertThatIllegalStateException().isThrownBy(() -> url.withPort(7)).withMessageContaining(text);
  }

  @Test
  void rejectsInvalidHostOrPort() {
    for (String host :
        List.of("", "a b", "a/b", "[::1]", "::1::", "1:2", "::1%", "::1%a\r\nX: y")) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> new PeerUrl(false, host, 1))
          .withMessageStartingWith("peer URL: host \"" + host + "\", port 1 (expected: ");
    }
    for (int port : new int[] {-1, 65536}) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> PeerUrl.parse("http://a:1").withPort(port))
          .withMessageStartingWith("peer URL: host \"a\", port " + port + " (expected: ");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "a",
        "a:2380",
        "127.0.0.1:2380",
        "//a:2380",
        "ftp://a:2380",
        "unix:",
        "unix://",
        "unix:///",
        "unix:///run/",
        "unix:///a b",
        "unix:///a,b",
        "unix:///a?x=y",
        "unix:///a#f",
        "unix:///a%zz",
        "unix:///a%00b",
        "unix:///a\r\nX: y",
        "unix:@abstract",
        "unixx://a:2380",
        "http:a:2380",
        "http://",
        "http://:2380",
        "http://a",
        "http://a:",
        "http://a:-1",
        "http://a:65536",
        "http://a:99999999999",
        "http://a:port",
        "http://a:2380/raft",
        "http://a:2380//",
        "http://a:2380?x=y",
        "http://a:2380?",
        "http://a:2380#f",
        "http://user@a:2380",
        "http://user:password@a:2380",
        "http://a b:2380",
        "http://[::1:2380",
        "http://a:2380\r\nX: y",
        "http://%:1",
        "http://a%25eth0:1",
        "http://a\u0000:1",
        "http://\u00e9:1",
        "http://::1:2380",
        "http://[a]:1",
        "http://[10.0.0.1]:1",
        "http://[1::2::3]:1",
        "http://[12345::1]:1",
        "http://[::1%25]:1",
        "http://[::1%25a%0d%0aX]:1",
        "http://[::1]",
        "http://[::1]2380"
      })
  void rejectsInvalidUrlAndQuotesIt(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> PeerUrls.of(text))
        .withMessage(
            "peer URL: \"" + text.trim() + "\" (expected: http[s]://host:port or unix[s]://path)");
  }

  @Test
  void namesTheInvalidUrlInAList() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> PeerUrls.parse("http://a:1,http://b,http://c:3"))
        .withMessageContaining("\"http://b\"");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "%s,%s,",
        ",%s,,%s",
        " %s ,\t%s , ",
        "%s,\r\n  %s,\r\n",
        "%s\n%s\n",
        "\uFEFF%s,\u00A0%s"
      })
  void aListAsPeopleWriteItGivesTheCleanOne(String form) {
    assertThat(PeerUrls.parse(form.formatted("http://a:1", "http://b:1")))
        .hasToString("http://a:1,http://b:1");
    assertThat(PeerUrls.parseMembers(form.formatted("1=http://a:1", "2 = http://b:1")))
        .hasToString("{1=http://a:1, 2=http://b:1}");
  }

  @ParameterizedTest
  @CsvSource({
    "[fd00::1], [fd00:0:0:0:0:0:0:1]",
    "[fd00::1], [fd00:0000::0001]",
    "[::], [0:0:0:0:0:0:0:0]",
    "[fe80::1%25eth0], [fe80:0:0:0:0:0:0:1%25eth0]",
    "[::ffff:10.0.0.1], [::ffff:a00:1]"
  })
  void twoSpellingsOfAnAddressAreEqualAndKeepTheirTexts(String host, String other) {
    PeerUrls one = PeerUrls.of("http://" + host + ":1");
    PeerUrls two = PeerUrls.of("http://" + other + ":1");

    assertThat(two).isEqualTo(one).hasSameHashCodeAs(one).hasToString("http://" + other + ":1");
    assertThat(two)
        .isNotIn(
            PeerUrls.of("https://" + host + ":1"),
            PeerUrls.of("http://" + host + ":2"),
            PeerUrls.of("http://[fe80::1%25eth1]:1"),
            PeerUrls.of("http://[fd00::1:0]:1"));
    // These name two files.
    assertThat(PeerUrls.of("unix://[::1]:1")).isNotEqualTo(PeerUrls.of("unix://[0::1]:1"));
  }

  // Directories and running members have these ids.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "http://[fd00::1]:1 | 1eacb7b77c92f8a7",
        "http://[fd00:0:0:0:0:0:0:1]:1 | e3e8629c33aa3789",
        "http://[fd00::1]:1,http://[fd00:0:0:0:0:0:0:1]:1 | 19395379fee6722e"
      })
  void aClusterKeepsTheIdOfItsSpelling(String urls, String id) {
    assertThat(ClusterId.of("shop", Map.of(MemberId.of(1), PeerUrls.parse(urls)))).hasToString(id);
  }

  @Test
  void rejectsAnEmptyList() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> PeerUrls.of(List.of()))
        .withMessage("peer URLs: none given (expected: at least one)");
    assertThatIllegalArgumentException().isThrownBy(() -> PeerUrls.parse(""));
    assertThatIllegalArgumentException().isThrownBy(() -> PeerUrls.parse(" , "));
    assertThatIllegalArgumentException().isThrownBy(() -> PeerUrls.parseMembers(","));
  }

  @Test
  void preservesOrderAndRemovesDuplicates() {
    PeerUrls urls = PeerUrls.parse("http://b:1,http://a:2, http://B:1/ ,https://b:1");
    assertThat(urls).hasToString("http://b:1,http://a:2,https://b:1");
    assertThat(PeerUrls.parse(urls.toString())).isEqualTo(urls).hasSameHashCodeAs(urls);
    assertThat(PeerUrls.parse("http://a:2,http://b:1")).isNotEqualTo(urls);
    PeerUrl first = PeerUrl.parse("http://b:1");
    assertThat(PeerUrls.of(first, PeerUrl.parse("http://a:2"), first, PeerUrl.parse("https://b:1")))
        .isEqualTo(urls);
  }

  @Test
  void parsesTheUrlsOfSeveralMembers() {
    assertThat(PeerUrls.parseMembers("1=http://a:1, b=http://b:1,1=http://a:2"))
        .isEqualTo(
            Map.of(
                MemberId.of(1), PeerUrls.of("http://a:1", "http://a:2"),
                MemberId.of(11), PeerUrls.of("http://b:1")));
    assertThatThrownBy(() -> PeerUrls.parseMembers("1=http://a:1,http://b:1"))
        .hasMessage("member: http://b:1 (expected: id=url)");
  }
}
