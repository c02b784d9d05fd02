// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.auth;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.authpb.User;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.protocol.Quirk;
import io.raftwire.examples.etcd.store.backend.Backend;
import io.raftwire.examples.etcd.store.backend.BackendException;
import java.time.InstantSource;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The auth store (etcd's auth/store.go). Only the apply thread may modify it; any thread may read.
 */
public final class Auth {

  private final AuthSettings settings;
  private final AuthTables tables;
  private final Tokens tokens;
  private final Access access;
  private final Users users;
  private final Roles roles;

  /**
   * Loads the auth state from a backend.
   *
   * @param clock a monotonic clock in milliseconds, for the expiry of simple tokens
   * @param quirks the quirks of the members whose log is applied; may change over time
   * @param previous the replaced instance, whose backend is still open; null if there is none. Its
   *     tokens stay valid unless the user's password has changed
   */
  public Auth(
      Backend backend,
      AuthSettings settings,
      LongSupplier clock,
      Set<Quirk> quirks,
      @Nullable Auth previous) {
    this.settings = settings;
    tables = new AuthTables(backend);
    tokens = previous == null ? tokens(settings, clock, quirks) : previous.tokens;
    access = new Access(tables);
    users = new Users(tables, this::changed, tokens);
    roles = new Roles(tables, this::changed, quirks);
    if (previous != null) {
      try {
        previous.tables.users().forEach(this::invalidateIfChanged);
      } catch (BackendException damaged) {
        tokens.invalidateAll(); // A damaged store must not prevent its own replacement.
      }
    }
  }

  /** A snapshot skips the entries that would have invalidated the tokens. etcd keeps them valid. */
  private void invalidateIfChanged(User before) {
    User now = tables.user(before.getName());
    if (now == null || !now.getPassword().equals(before.getPassword())) {
      tokens.invalidate(before.getName());
    }
  }

  private static Tokens tokens(AuthSettings settings, LongSupplier clock, Set<Quirk> quirks) {
    return settings.jwt() == null
        ? new SimpleTokens(clock, settings.tokenTtl(), quirks)
        : new JwtTokens(settings.jwt(), settings.tokenTtl(), InstantSource.system());
  }

  private void changed() {
    tables.nextRevision();
    access.changed();
  }

  /** Returns the users. */
  public Users users() {
    return users;
  }

  /** Returns the roles. */
  public Roles roles() {
    return roles;
  }

  /** Returns the permission checker. */
  public Access access() {
    return access;
  }

  /** Returns whether auth is enabled. */
  public boolean enabled() {
    return tables.enabled();
  }

  /** Returns the auth revision, which increases with each change to users or roles. */
  public long revision() {
    return tables.revision();
  }

  /**
   * Enables auth, so that only authenticated users may use the store.
   *
   * @throws EtcdException if there is no root user with the root role
   */
  public void enable() {
    if (tables.enabled()) {
      return;
    }
    User root = tables.user(Access.ROOT);
    if (root == null) {
      throw new EtcdException(EtcdError.NO_ROOT_USER);
    }
    if (!Access.isRoot(root)) {
      throw new EtcdException(EtcdError.NO_ROOT_ROLE);
    }
    tables.enable(true);
    access.changed();
  }

  /** Disables auth and invalidates all tokens. */
  public void disable() {
    if (tables.enabled()) {
      tables.enable(false);
      changed();
      tokens.invalidateAll();
    }
  }

  /**
   * Hashes a password for the log, where it appears base64-encoded as {@code hashedPassword}.
   * Deliberately slow.
   *
   * @throws EtcdException if the password is longer than 72 bytes
   */
  public ByteString hash(ByteString password) {
    return Passwords.hash(password, settings.bcryptCost());
  }

  /**
   * Verifies a password before the request for a token is proposed. Deliberately slow.
   *
   * @return the auth revision at which the password was verified
   * @throws EtcdException if the password is wrong, or auth is not enabled
   */
  public long checkPassword(ByteString name, ByteString password) {
    long revision = tables.revision();
    User user = userWithPassword(name, EtcdError.NO_PASSWORD_USER);
    if (!Passwords.match(password, user.getPassword())) {
      throw new EtcdException(EtcdError.AUTH_FAILED);
    }
    return revision;
  }

  /**
   * Issues a token to a user.
   *
   * @param prefix a random string, identical on all members
   * @param index the index of the entry that precedes the request
   * @throws EtcdException if there is no such user, auth is not enabled, or this member has no
   *     signing key
   */
  public String authenticate(ByteString name, String prefix, long index) {
    userWithPassword(name, EtcdError.AUTH_FAILED);
    return tokens.assign(name, prefix, index, tables.revision());
  }

  private User userWithPassword(ByteString name, EtcdError ifWithout) {
    if (!tables.enabled()) {
      throw new EtcdException(EtcdError.AUTH_NOT_ENABLED);
    }
    User user = tables.user(name);
    if (user == null) {
      throw new EtcdException(EtcdError.AUTH_FAILED);
    }
    if (user.getOptions().getNoPassword()) {
      throw new EtcdException(ifWithout);
    }
    return user;
  }

  /**
   * Returns the index that must be applied locally before {@link #caller} recognizes a token; 0 if
   * there is none.
   */
  public long index(String token) {
    return tokens.index(token);
  }

  /**
   * Returns the caller that a token identifies.
   *
   * @throws EtcdException if the token is invalid or expired
   */
  public Caller caller(String token) {
    Caller caller = tokens.caller(token, tables.revision());
    if (caller == null) {
      throw new EtcdException(EtcdError.INVALID_AUTH_TOKEN);
    }
    return caller;
  }
}
