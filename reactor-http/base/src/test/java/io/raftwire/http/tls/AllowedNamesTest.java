// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the allowed names against a peer with a certificate for peer.east.example. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
class AllowedNamesTest {

  private static final String SUBJECT_ALTERNATIVE_NAME = "2.5.29.17";

  private static X509Bundle ca;
  private static X509Bundle east;

  @TempDir static Path directory;

  private static PemDirectory files;
  private static PeerTls peer;

  @BeforeAll
  static void issue() throws Exception {
    ca = PemDirectory.ca("CN=peer-ca");
    east =
        new CertificateBuilder()
            .subject("CN=peer-east, OU=raft, O=Example")
            .addExtensionOctetString(SUBJECT_ALTERNATIVE_NAME, false, names())
            .ecp256()
            .buildIssuedBy(ca);
    files = new PemDirectory(directory).identity(east).trust(ca);
    peer = files.tls().build();
  }

  // ---- accepted and rejected peers

  @Test
  void acceptsAnAllowedCommonName() {
    assertAccepted(tls -> tls.allowedCommonNames("peer-north", "peer-east"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "peer.east.example",
        "PEER.East.Example",
        "anything.west.example",
        "127.0.0.1",
        "fd00:0:0::1"
      })
  @Tag("long")
  void acceptsAnAllowedHostName(String name) {
    assertAccepted(tls -> tls.allowedHostNames("elsewhere.example", name));
  }

  @ParameterizedTest
  @ValueSource(strings = {"peer-west", "Peer-East", "peer-eas", "peer.east.example", "raft"})
  @Tag("long")
  void rejectsAnotherCommonName(String name) {
    assertThat(refused(tls -> tls.allowedCommonNames(name)))
        .isEqualTo(
            "the peer's certificate is for the common name \"peer-east\" (expected: one of ["
                + name
                + "])");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "east.example",
        "peer.east.example.org",
        "west.example",
        ".west.example",
        "two.labels.west.example",
        "*.west.example.org",
        "127.0.0.2",
        "fd00::2",
        "peer-east"
      })
  @Tag("long")
  void rejectsAnotherHostName(String name) {
    assertThat(refused(tls -> tls.allowedHostNames(name)))
        .isEqualTo(
            "the peer's certificate is for the hosts [peer.east.example, *.west.example, 127.0.0.1,"
                + " fd00:0:0:0:0:0:0:1] (expected: one of ["
                + name
                + "])");
  }

  @Test
  void checksServerNamesToo() {
    assertThat(clientRefusal(tls -> tls.allowedCommonNames("peer-west")))
        .isEqualTo(
            "the peer's certificate is for the common name \"peer-east\""
                + " (expected: one of [peer-west])");
    assertThat(clientRefusal(tls -> tls.allowedHostNames("b.example", "a.example")))
        .contains("peer.east.example")
        .endsWith("(expected: one of [b.example, a.example])");
  }

  @Test
  void rejectsAPeerWithoutNames() throws Exception {
    X509Bundle leaf = new CertificateBuilder().subject("O=Example").ecp256().buildIssuedBy(ca);
    PeerTls nameless = new PemDirectory(directory).identity(leaf).trust(ca).tls().build();
    assertThat(refused(nameless, tls -> tls.allowedHostNames("127.0.0.1")))
        .isEqualTo("the peer's certificate is for the hosts [] (expected: one of [127.0.0.1])");
    assertThat(refused(nameless, tls -> tls.allowedCommonNames("Example")))
        .isEqualTo(
            "the peer's certificate is for the common name \"\" (expected: one of [Example])");
  }

  // ---- settings

  @Test
  void rejectsConflictingSettings() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> files.tls().allowedCommonNames("a").allowedHostNames("b", "c").build())
        .withMessage(
            "allowed names of peers: common names [a] and host names [b, c]"
                + " (expected: one kind)");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> files.tls().clientAuth(false).allowedHostNames("b").build())
        .withMessage(
            "allowed names of peers: [b]"
                + " (expected: none, unless client certificates are required)");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> files.tls().allowedCommonNames("a", " ").build())
        .withMessage("allowed names of peers: [a,  ] (expected: none is blank)");
  }

  // ---- helpers

  /** Encodes two DNS names and two IP addresses by hand, because the builder rejects wildcards. */
  private static byte[] names() {
    ByteArrayOutputStream names = new ByteArrayOutputStream();
    name(names, 0x82, "peer.east.example".getBytes(StandardCharsets.US_ASCII));
    name(names, 0x82, "*.west.example".getBytes(StandardCharsets.US_ASCII));
    name(names, 0x87, HexFormat.of().parseHex("7f000001"));
    name(names, 0x87, HexFormat.of().parseHex("fd" + "0".repeat(29) + "1"));
    ByteArrayOutputStream sequence = new ByteArrayOutputStream();
    name(sequence, 0x30, names.toByteArray());
    return sequence.toByteArray();
  }

  private static void name(ByteArrayOutputStream out, int tag, byte[] value) {
    out.write(tag);
    out.write(value.length);
    out.writeBytes(value);
  }

  private static void assertAccepted(UnaryOperator<PeerTls.Builder> rules) {
    Handshake.assertMutuallyAccepted(peer, rules.apply(files.tls()).build());
  }

  private static String refused(UnaryOperator<PeerTls.Builder> rules) {
    return refused(peer, rules);
  }

  private static String refused(PeerTls peer, UnaryOperator<PeerTls.Builder> rules) {
    return Handshake.between(peer, rules.apply(files.tls()).build()).refusal();
  }

  private static String clientRefusal(UnaryOperator<PeerTls.Builder> rules) {
    return Handshake.between(rules.apply(files.tls()).build(), peer).clientRefusal();
  }
}
