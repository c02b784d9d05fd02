// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class PeerTlsOptionsTest {

  @TempDir Path directory;

  @Test
  void verifiesClientAddressesUnlessSkipped() {
    SelfSigned files = SelfSigned.in(directory, List.of("localhost"), 1);
    String certificate = "--peer-cert-file=" + files.certificate();
    String key = "--peer-key-file=" + files.key();
    assertThat(verifies(certificate, key)).isTrue();
    assertThat(verifies(certificate, key, "--peer-skip-client-san-verification")).isFalse();
  }

  private static boolean verifies(String... flags) {
    return CommandLine.populateCommand(new PeerTlsOptions(), flags)
        .tls(settings -> {})
        .verifiesClientAddress();
  }
}
