// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ClusterOptionsTest {

  @Test
  void aListOfUrlsMayHaveEmptyItems() {
    ClusterOptions options =
        CommandLine.populateCommand(
            new ClusterOptions(),
            "--listen-peer-urls=,http://127.0.0.1:1,, http://127.0.0.1:2,",
            "--listen-client-urls=http://127.0.0.1:3,");

    assertThat(options.peerUrls()).hasToString("http://127.0.0.1:1,http://127.0.0.1:2");
    assertThat(options.clientUrls()).hasToString("http://127.0.0.1:3");
  }
}
