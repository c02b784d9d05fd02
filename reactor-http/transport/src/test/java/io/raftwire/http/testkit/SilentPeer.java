// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.testkit;

import io.raftwire.PeerUrls;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;

/**
 * A peer that never reads or responds. A Unix socket connects within the system call, so the
 * timeout for connecting cannot expire first, however short it is.
 */
public final class SilentPeer implements AutoCloseable {

  private final ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
  private final Path file;

  /** Listens at a file in the directory. */
  public SilentPeer(Path directory) throws IOException {
    this.file = directory.resolve("s");
    socket.bind(UnixDomainSocketAddress.of(file), 1024);
  }

  /** Returns the peer's address. */
  public PeerUrls urls() {
    return PeerUrls.of("unix://" + file);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
