// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.config;

import io.raftwire.RaftwireException;
import io.raftwire.internal.linkage.Linkage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Refuses a mix of Netty 4.1 and 4.2. Most such mixes start, and then fail within each connection's
 * pipeline, where Netty only logs the error.
 */
final class NettyVersions {

  // One class of each jar that every connection needs. They are named, so that none is linked.
  private static final Map<String, String> LOADED =
      versions(
          List.of(
              "io.netty.util.ReferenceCounted",
              "io.netty.buffer.ByteBufAllocator",
              "io.netty.channel.ChannelHandler",
              "io.netty.handler.timeout.IdleState",
              "io.netty.handler.codec.http.HttpConstants"));

  private NettyVersions() {}

  private static Map<String, String> versions(List<String> classes) {
    Map<String, String> versions = new TreeMap<>();
    for (String name : classes) {
      try {
        Package jar = Class.forName(name, false, NettyVersions.class.getClassLoader()).getPackage();
        // A package in a named module has no version.
        if (jar.getImplementationVersion() != null) {
          versions.put(jar.getName(), jar.getImplementationVersion());
        }
      } catch (ClassNotFoundException e) {
        // A relocated Netty has been packaged as a whole.
      }
    }
    return versions;
  }

  static void check() {
    check(LOADED);
  }

  static void check(Map<String, String> versions) {
    if (versions.values().stream().map(each -> each.startsWith("4.1.")).distinct().count() > 1) {
      throw new RaftwireException(
          "Netty's jars: " + versions + " (expected: one version); " + Linkage.REMEDY);
    }
  }
}
