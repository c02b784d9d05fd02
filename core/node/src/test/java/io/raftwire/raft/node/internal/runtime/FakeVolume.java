// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import java.io.File;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/** A volume whose size and free space a test sets. */
final class FakeVolume {

  private FakeVolume() {}

  /**
   * Returns a path to a directory through which {@link Volume} measures the given bytes. The log is
   * opened through its lock, at the real path.
   */
  static Path of(Path directory, LongSupplier totalBytes, LongSupplier freeBytes) {
    @SuppressWarnings("serial") // It is never serialized.
    File measured =
        new File(directory.toString()) {
          @Override
          public long getTotalSpace() {
            return totalBytes.getAsLong();
          }

          @Override
          public long getUsableSpace() {
            return freeBytes.getAsLong();
          }
        };
    return (Path)
        Proxy.newProxyInstance(
            FakeVolume.class.getClassLoader(),
            new Class<?>[] {Path.class},
            (proxy, method, arguments) ->
                method.getName().equals("toFile") ? measured : method.invoke(directory, arguments));
  }
}
