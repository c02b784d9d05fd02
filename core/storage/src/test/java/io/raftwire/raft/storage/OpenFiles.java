// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage;

import io.raftwire.internal.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The files that this process has open. On Linux only. */
public final class OpenFiles {

  private OpenFiles() {}

  /** Returns the names of those at or below a path, once per descriptor. */
  public static List<String> below(Path path) throws IOException {
    Path real = path.toRealPath();
    List<String> names = new ArrayList<>();
    for (Path descriptor : DurableFiles.list(Path.of("/proc/self/fd"))) {
      try {
        Path file = Files.readSymbolicLink(descriptor);
        if (file.startsWith(real)) {
          names.add(DurableFiles.name(file));
        }
      } catch (NoSuchFileException closed) {
        // The listing includes its own descriptor.
      }
    }
    return names;
  }

  /** Returns how many deleted files below a directory still take space. */
  public static long deletedBelow(Path directory) throws IOException {
    return below(directory).stream().filter(name -> name.endsWith(" (deleted)")).count();
  }
}
