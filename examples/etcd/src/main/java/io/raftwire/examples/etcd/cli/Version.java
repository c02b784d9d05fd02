// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import io.raftwire.examples.etcd.api.ApiContext;
import picocli.CommandLine;

/** Reports the compatible etcd version, in the format that etcd's own tools parse. */
final class Version implements CommandLine.IVersionProvider {

  @Override
  public String[] getVersion() {
    String own = Version.class.getPackage().getImplementationVersion();
    return new String[] {
      "etcd Version: " + ApiContext.VERSION,
      "Raftwire Version: " + (own == null ? "development" : own),
      "Java Version: " + Runtime.version()
    };
  }
}
