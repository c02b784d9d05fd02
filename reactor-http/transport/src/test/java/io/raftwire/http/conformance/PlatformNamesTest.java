// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftwire.PeerUrls;
import io.raftwire.http.testkit.Await;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.tls.PeerTls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A name that only {@code InetAddress} knows, from a hosts file that a JVM chooses at its start.
 */
@Timeout(120)
@Tag("long")
class PlatformNamesTest {

  private static final String NAME = "member.test";

  @Test
  void theNameIsDialledAndVerifiesTheAddressOfAClient(@TempDir Path directory) throws Exception {
    X509Bundle own =
        new CertificateBuilder()
            .subject("CN=member")
            .addSanDnsName(NAME)
            .setIsCertificateAuthority(true)
            .ecp256()
            .buildSelfSigned();
    Path pem =
        Files.writeString(
            directory.resolve("own.pem"), own.getCertificatePEM() + own.getPrivateKeyPEM());
    Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 " + NAME + "\n");

    Process members =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djdk.net.hosts.file=" + hosts,
                "-cp",
                System.getProperty("java.class.path"),
                PlatformNamesTest.class.getName(),
                pem.toString())
            .redirectErrorStream(true)
            .start();

    String output = new String(members.getInputStream().readAllBytes(), UTF_8);
    assertThat(members.waitFor()).as(output).isZero();
  }

  public static void main(String[] arguments) {
    Path pem = Path.of(arguments[0]);
    PeerTls tls = PeerTls.fromPem(pem, pem).trustedCa(pem).build();
    try (Member one = Member.create(1, "https", config -> config.tls(tls)).started();
        Member two = Member.create(2, "https", config -> config.tls(tls)).started()) {
      one.transport().addPeer(two.id(), PeerUrls.of("https://" + NAME + ":" + two.port()));
      two.transport().addPeer(one.id(), PeerUrls.of("https://" + NAME + ":" + one.port()));
      Await.until("connected", Duration.ofSeconds(40), () -> one.active(two) && two.active(one));
    }
  }
}
