// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.auth;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.protocol.Quirk;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Simple tokens (etcd's auth/simple_token.go). A token consists of a random prefix, which is
 * replicated through the log, a dot, and the index of the preceding entry. Tokens do not survive a
 * restart.
 */
final class SimpleTokens implements Tokens {

  /** Keyed by prefix, since members of different versions disagree on the index. */
  private final Map<String, Token> tokens = new HashMap<>();

  private final LongSupplier clock;
  private final long ttl;
  private final Set<Quirk> quirks;

  SimpleTokens(LongSupplier clock, Duration ttl, Set<Quirk> quirks) {
    this.quirks = quirks;
    this.clock = clock;
    this.ttl = ttl.toMillis();
  }

  @Override
  public synchronized String assign(ByteString user, String prefix, long index, long revision) {
    long now = clock.getAsLong();
    tokens.values().removeIf(token -> token.expiry <= now);
    // A member that uses JWTs logs an empty prefix, which anyone could guess.
    if (!prefix.isEmpty()) {
      tokens.put(prefix, new Token(user, index, now + ttl));
    }
    return text(prefix, index);
  }

  /** Each use extends the token's lifetime. */
  @Override
  public synchronized @Nullable Caller caller(String text, long revision) {
    String prefix = text.substring(0, Math.max(0, text.indexOf('.')));
    Token token = tokens.get(prefix);
    long now = clock.getAsLong();
    if (token == null || token.expiry <= now || !hasIndex(text, prefix, token.index)) {
      return null;
    }
    tokens.put(prefix, new Token(token.user, token.index, now + ttl));
    return new Caller(token.user, revision);
  }

  private boolean hasIndex(String text, String prefix, long index) {
    return text.equals(text(prefix, index))
        || (quirks.contains(Quirk.TOKENS_WITH_OWN_INDEX) && text.equals(text(prefix, index + 1)));
  }

  private static String text(String prefix, long index) {
    return prefix + "." + Long.toUnsignedString(index);
  }

  @Override
  public long index(String token) {
    try {
      return Long.parseUnsignedLong(token.substring(token.indexOf('.') + 1)) + 1;
    } catch (NumberFormatException e) {
      return 0; // The token is malformed.
    }
  }

  @Override
  public synchronized void invalidate(ByteString user) {
    tokens.values().removeIf(token -> token.user.equals(user));
  }

  @Override
  public synchronized void invalidateAll() {
    tokens.clear();
  }

  private record Token(ByteString user, long index, long expiry) {}
}
