// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.ssl.SslContextBuilder;
import io.raftwire.http.tls.PeerTls;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class TlsOptionsTest {

  private static final String SUITE = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";

  @TempDir private Path directory;

  @Test
  void versionsAndSuitesApplyToClientsAndPeers() {
    for (SSLEngine engine : engines()) {
      assertThat(engine.getEnabledProtocols()).containsExactlyInAnyOrder("TLSv1.2", "TLSv1.3");
    }
    for (SSLEngine engine : engines("--tls-min-version=TLS1.3")) {
      assertThat(engine.getEnabledProtocols()).containsExactly("TLSv1.3");
    }
    for (SSLEngine engine : engines("--tls-max-version=TLS1.2", "--cipher-suites=" + SUITE)) {
      assertThat(engine.getEnabledProtocols()).containsExactly("TLSv1.2");
      assertThat(engine.getEnabledCipherSuites())
          .filteredOn(suite -> suite.contains("_WITH_")) // The others are of TLS 1.3.
          .containsExactly(SUITE);
    }
  }

  @Test
  @Tag("long")
  void trustedCaImpliesClientAuth() {
    for (SSLEngine engine : engines()) {
      assertThat(engine.getNeedClientAuth()).isTrue();
    }
  }

  @Test
  void invalidTlsFlagsAreRejected() {
    assertThatThrownBy(() -> engines("--tls-min-version=TLS1.3", "--tls-max-version=TLS1.2"))
        .hasMessageContaining("(expected: the other way round)");
    assertThatThrownBy(() -> engines("--tls-min-version=TLS1.3", "--cipher-suites=" + SUITE))
        .hasMessageContaining("(expected: none, as TLS 1.3 alone leaves no choice)");
    assertThatThrownBy(() -> engines("--cipher-suites=" + SUITE + ",ROT13"))
        .hasMessageContaining("--cipher-suites ROT13 (expected: one that this Java has");
  }

  /** Returns the SSL engines of the client port and the peer port. */
  private List<SSLEngine> engines(String... flags) {
    Consumer<SslContextBuilder> settings =
        CommandLine.populateCommand(new TlsOptions(), flags).settings();
    SelfSigned made = SelfSigned.in(directory, List.of("localhost"), 1);
    PeerTls forClients =
        CommandLine.populateCommand(
                new ClientTlsOptions(),
                "--cert-file=" + made.certificate(),
                "--key-file=" + made.key(),
                "--trusted-ca-file=" + made.certificate())
            .tls(settings);
    PeerTls forMembers =
        CommandLine.populateCommand(
                new PeerTlsOptions(),
                "--peer-cert-file=" + made.certificate(),
                "--peer-key-file=" + made.key(),
                "--peer-trusted-ca-file=" + made.certificate())
            .tls(settings);
    return List.of(engine(forClients), engine(forMembers));
  }

  private static SSLEngine engine(PeerTls tls) {
    return tls.serverContext().newEngine(UnpooledByteBufAllocator.DEFAULT);
  }
}
