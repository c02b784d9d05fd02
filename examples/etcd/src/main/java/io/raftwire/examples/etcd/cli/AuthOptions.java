// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import io.raftwire.examples.etcd.server.AuthTokens;
import io.raftwire.examples.etcd.server.ServerConfig;
import io.raftwire.examples.etcd.store.auth.AuthSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/** The authentication flags. */
public final class AuthOptions {

  private static final String EXPECTED =
      "simple, or jwt,sign-method=RS256,pub-key=FILE,priv-key=FILE,ttl=5m";
  private static final Set<String> JWT = Set.of("sign-method", "pub-key", "priv-key", "ttl");

  @Option(
      names = "--auth-token",
      paramLabel = "simple|jwt,...",
      description = "Type of auth token: " + EXPECTED)
  private String token = "simple";

  @Option(
      names = "--auth-token-ttl",
      paramLabel = "SECONDS",
      description = "Lifetime of a simple token after its last use.")
  private int tokenTtl = 300;

  @Option(
      names = "--bcrypt-cost",
      paramLabel = "4-31",
      description = "Cost factor of bcrypt for hashing passwords.")
  private int bcryptCost = 10;

  AuthOptions() {}

  /** Applies the flags. */
  void addTo(ServerConfig.Builder config) {
    // As in etcd, the defaults replace values that are out of range.
    int cost = bcryptCost < 4 || bcryptCost > 31 ? AuthSettings.DEFAULT.bcryptCost() : bcryptCost;
    config.auth(parse(token, tokenTtl), cost);
  }

  /**
   * Parses {@code --auth-token} and reads its key files. As in etcd, unknown options are ignored.
   *
   * @param tokenTtl the TTL of simple tokens, in seconds
   */
  public static AuthTokens parse(String token, int tokenTtl) {
    String[] parts = token.split(",", -1);
    Map<String, String> options = new HashMap<>();
    for (int i = 1; i < parts.length; i++) {
      String[] option = parts[i].split("=", -1);
      if (option.length != 2 || options.put(option[0], option[1]) != null) {
        throw unexpected(parts[i]);
      }
      if (!JWT.contains(option[0])) {
        LoggerFactory.getLogger(AuthOptions.class).warn("--auth-token: ignoring {}", option[0]);
      }
    }
    if (parts[0].equals("simple") || token.isEmpty()) {
      return tokenTtl == 0 ? AuthTokens.DEFAULT : AuthTokens.simple(Duration.ofSeconds(tokenTtl));
    }
    if (!parts[0].equals("jwt")) {
      throw unexpected(parts[0]);
    }
    String ttl = options.getOrDefault("ttl", "");
    return AuthTokens.jwt(
        options.getOrDefault("sign-method", ""),
        path(options.get("pub-key")),
        path(options.get("priv-key")),
        GoDuration.parse("--auth-token ttl", ttl.isEmpty() ? "5m" : ttl));
  }

  private static IllegalArgumentException unexpected(String part) {
    return new IllegalArgumentException("--auth-token " + part + " (expected: " + EXPECTED + ")");
  }

  private static @Nullable Path path(@Nullable String file) {
    return file == null || file.isEmpty() ? null : Path.of(file);
  }
}
