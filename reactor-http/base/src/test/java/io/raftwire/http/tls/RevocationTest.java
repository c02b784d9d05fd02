// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls;

import static io.raftwire.http.tls.PemDirectory.leaf;
import static io.raftwire.http.tls.PemDirectory.revocationList;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.netty.pkitesting.X509Bundle;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The second member's CRLs revoke the first member's certificate. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("long")
class RevocationTest {

  private static X509Bundle ca;
  private static X509Bundle otherCa;
  private static X509Bundle east;
  private static X509Bundle west;

  @TempDir Path directory;

  private PemDirectory first;
  private PemDirectory second;

  @BeforeAll
  static void issue() throws Exception {
    ca = PemDirectory.ca("CN=peer-ca");
    otherCa = PemDirectory.ca("CN=other-ca");
    east = leaf().subject("CN=east").ecp256().buildIssuedBy(ca);
    west = leaf().subject("CN=west").ecp256().buildIssuedBy(ca);
  }

  @BeforeEach
  void write() throws Exception {
    first = new PemDirectory(directory).identity(east).trust(ca);
    second = new PemDirectory(directory).identity(west).trust(ca);
  }

  // ---- accepted and rejected peers

  @Test
  void rejectsARevokedClient() throws Exception {
    second.writeCrls(revocationList(ca, east));
    assertThat(refusal()).isEqualTo(reason());
  }

  @Test
  void rejectsARevokedServer() throws Exception {
    second.writeCrls(revocationList(ca, east));
    PeerTls peer = first.tls().build();
    assertThat(Handshake.between(listing().build(), peer).clientRefusal()).isEqualTo(reason());
    assertThat(Handshake.between(listing().clientAuth(false).build(), peer).clientRefusal())
        .as("without client authentication")
        .isEqualTo(reason());
    assertThat(Handshake.between(listing().build(), peer).refusal())
        .as("the alert that the revoked peer receives")
        .containsIgnoringCase("certificate_revoked");
  }

  @Test
  void acceptsCertificatesThatAreNotRevoked() throws Exception {
    second.writeCrls(revocationList(ca, west));
    assertAccepted();
    second.writeCrls(revocationList(ca));
    assertAccepted();
  }

  @Test
  void ignoresTheSameSerialNumberInAnotherCasList() throws Exception {
    X509Bundle sameNumber =
        leaf().serial(east.getCertificate().getSerialNumber()).ecp256().buildIssuedBy(otherCa);
    second.writeCrls(revocationList(otherCa, sameNumber)).trust(ca, otherCa);
    assertAccepted();
  }

  @Test
  void anExpiredListStillApplies() throws Exception {
    second.writeCrls(revocationList(ca, Instant.now().minus(Duration.ofDays(1)), east));
    assertThat(refusal()).isEqualTo(reason());
  }

  @Test
  void theListsOfSeveralAuthoritiesFitOneFile() throws Exception {
    byte[] other = revocationList(otherCa);
    byte[] own = revocationList(ca, west, east);
    second.writeCrls(two(pem(other), pem(own)));
    assertThat(refusal()).isEqualTo(reason());
    second.writeCrls(two(other, own));
    assertThat(refusal()).isEqualTo(reason());
  }

  @Test
  void rejectsCertificatesOfARevokedIntermediateCa() throws Exception {
    X509Bundle between =
        leaf().subject("CN=between").setIsCertificateAuthority(true).ecp256().buildIssuedBy(ca);
    X509Bundle below = leaf().subject("CN=below").ecp256().buildIssuedBy(between);
    first.identity(below);
    second.writeCrls(revocationList(ca, east));
    assertAccepted();
    second.writeCrls(revocationList(ca, between));
    assertThat(refusal()).startsWith("the peer's certificate of CN=between, serial number ");
    second.writeCrls(revocationList(between, below));
    assertThat(refusal())
        .as("revoked by the intermediate CA's CRL")
        .startsWith("the peer's certificate of CN=below, serial number ");
  }

  @Test
  void aPeerCannotOmitARevokedIntermediateCaThatIsTrusted() throws Exception {
    X509Bundle between =
        leaf().subject("CN=between").setIsCertificateAuthority(true).ecp256().buildIssuedBy(ca);
    X509Bundle below = leaf().subject("CN=below").ecp256().buildIssuedBy(between);
    first.identityWithoutChain(below);
    second.trust(ca, between).writeCrls(revocationList(ca, east));
    assertAccepted();

    second.writeCrls(revocationList(ca, between));

    // The text depends on whether the peer sends a certificate whose issuer is not accepted.
    assertThat(refusal()).isNotEmpty();
  }

  @Test
  void theTrustedCasBelowARevokedOneAreNotTrusted() throws Exception {
    X509Bundle upper =
        leaf().subject("CN=upper").setIsCertificateAuthority(true).ecp256().buildIssuedBy(ca);
    X509Bundle lower =
        leaf().subject("CN=lower").setIsCertificateAuthority(true).ecp256().buildIssuedBy(upper);
    first.identityWithoutChain(leaf().subject("CN=below").ecp256().buildIssuedBy(lower));
    second.trust(ca, upper, lower).writeCrls(revocationList(ca, east));
    assertAccepted();

    second.writeCrls(revocationList(ca, upper));
    assertThat(refusal()).isNotEmpty();

    second.trust(upper, lower);
    assertThat(refusal()).startsWith("all trusted CAs are revoked");
  }

  @Test
  void aNamesakeDoesNotKeepTheCasBelowARevokedOneTrusted() throws Exception {
    X509Bundle upper =
        leaf().subject("CN=upper").setIsCertificateAuthority(true).ecp256().buildIssuedBy(ca);
    X509Bundle rekeyed =
        leaf().subject("CN=upper").setIsCertificateAuthority(true).ecp256().buildIssuedBy(ca);
    X509Bundle lower =
        leaf().subject("CN=lower").setIsCertificateAuthority(true).ecp256().buildIssuedBy(upper);
    first.identityWithoutChain(leaf().subject("CN=below").ecp256().buildIssuedBy(lower));
    second.trust(ca, upper, rekeyed, lower).writeCrls(revocationList(ca, upper));

    assertThat(refusal()).isNotEmpty();
  }

  // ---- lists that change

  @Test
  void aChangedListAppliesAfterReloading() throws Exception {
    second.writeCrls(revocationList(ca));
    PeerTls tls = listing().build();
    Handshake.assertMutuallyAccepted(first.tls().build(), tls);
    second.writeCrls(revocationList(ca, east));
    assertThat(tls.reload()).isTrue();
    assertThat(Handshake.between(first.tls().build(), tls).refusal()).isEqualTo(reason());
  }

  // ---- invalid lists

  @Test
  void theErrorNamesAnInvalidFile() throws Exception {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> listing().build())
        .withMessageStartingWith(
            "revocation lists: " + second.revocationLists() + " (expected: a readable file)");
    byte[] list = revocationList(ca, east);
    X509Bundle impostor = PemDirectory.ca("CN=peer-ca");
    for (byte[] bad :
        new byte[][] {
          {},
          "no list".getBytes(StandardCharsets.US_ASCII),
          Arrays.copyOf(list, list.length - 1),
          Arrays.copyOf(pem(list), 200),
          two(pem(list), Arrays.copyOf(pem(list), 200)),
          two(pem(list), Arrays.copyOf(pem(list), pem(list).length - 3)),
          two(pem(list), "-----BEGIN X509".getBytes(StandardCharsets.US_ASCII)),
          two(list, Arrays.copyOf(list, list.length - 1)),
          ca.getCertificatePEM().getBytes(StandardCharsets.US_ASCII),
          revocationList(impostor, east)
        }) {
      second.writeCrls(bad);
      assertThatIllegalArgumentException()
          .isThrownBy(() -> listing().build())
          .withMessageStartingWith(
              "revocation lists: "
                  + second.revocationLists()
                  + " (expected: a PEM or DER file with lists of the trusted CA): ");
    }
  }

  @Test
  void anInvalidListKeepsThePreviousOne() throws Exception {
    second.writeCrls(revocationList(ca, east));
    PeerTls tls = listing().build();
    second.writeCrls(new byte[] {1, 2, 3});
    assertThatIllegalArgumentException().isThrownBy(tls::reload);
    Files.delete(second.revocationLists());
    assertThatIllegalArgumentException().isThrownBy(tls::reload);
    assertThat(Handshake.between(first.tls().build(), tls).refusal()).isEqualTo(reason());
  }

  // ---- helpers

  private PeerTls.Builder listing() {
    return second.tls().revocationLists(second.revocationLists());
  }

  private void assertAccepted() {
    Handshake.assertMutuallyAccepted(first.tls().build(), listing().build());
  }

  private String refusal() {
    return Handshake.between(first.tls().build(), listing().build()).refusal();
  }

  private static String reason() {
    return "the peer's certificate of CN=east, serial number "
        + east.getCertificate().getSerialNumber().toString(16)
        + ", was revoked at "
        + PemDirectory.REVOKED;
  }

  private static byte[] two(byte[] first, byte[] second) {
    ByteArrayOutputStream both = new ByteArrayOutputStream();
    both.writeBytes(first);
    both.writeBytes(second);
    return both.toByteArray();
  }

  /**
   * Encodes like {@code openssl crl -text}, after a line that the JDK's parser mistakes for DER.
   */
  private static byte[] pem(byte[] der) {
    String block =
        "0 lists before\n"
            + "Certificate Revocation List (CRL):\n"
            + "        Version 2 (0x1)\n"
            + "-----BEGIN X509 CRL-----\n"
            + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der)
            + "\n-----END X509 CRL-----\n";
    return block.getBytes(StandardCharsets.US_ASCII);
  }
}
