// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.netty;

import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.raftwire.internal.TransportThreads;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import reactor.core.publisher.Mono;
import reactor.netty.resources.LoopResources;

/** Addresses and files of Unix domain sockets. */
public final class UnixSockets {

  // S_IFMT and S_IFSOCK of stat(2).
  private static final int FILE_TYPE_MASK = 0xf000;
  private static final int SOCKET_FILE_TYPE = 0xc000;

  private UnixSockets() {}

  /** Returns a socket file's address: Netty's type for a native transport, the JDK's for NIO. */
  public static SocketAddress address(String path, LoopResources loops) {
    Class<?> channelType =
        loops.onChannelClass(
            ServerSocketChannel.class, loops.onServer(LoopResources.DEFAULT_NATIVE));
    return channelType == NioServerSocketChannel.class
        ? UnixDomainSocketAddress.of(path)
        : new DomainSocketAddress(path);
  }

  /**
   * Deletes a socket file that a terminated process has left behind. Unlike etcd's {@code
   * NewUnixListener}, it fails with a {@link BindException} for a socket that is in use or any
   * other kind of file. Netty deletes the file when its listener closes.
   */
  public static Mono<Void> deleteIfStale(String path) {
    return Mono.fromCallable(
            () -> {
              Path file = Path.of(path);
              // This check precedes bind, because Netty's native transports replace a socket that
              // is in use.
              if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
                if (!isSocket(file)) {
                  throw new BindException(path + " exists (expected: no file, or a stale socket)");
                }
                if (!refusesConnections(file)) {
                  throw new BindException("Address already in use");
                }
              }
              return Files.deleteIfExists(file);
            })
        .subscribeOn(TransportThreads.WORKERS)
        .then();
  }

  private static boolean isSocket(Path file) throws IOException {
    if (!file.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
          .isOther();
    }
    int mode = (Integer) Files.getAttribute(file, "unix:mode", LinkOption.NOFOLLOW_LINKS);
    return (mode & FILE_TYPE_MASK) == SOCKET_FILE_TYPE;
  }

  private static boolean refusesConnections(Path file) throws IOException {
    try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      // A blocking connect would wait indefinitely for a listener whose backlog is full.
      channel.configureBlocking(false);
      channel.connect(UnixDomainSocketAddress.of(file));
      return false;
    } catch (ConnectException e) {
      return true;
    }
  }
}
