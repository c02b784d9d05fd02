// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509KeyManager;
import org.jspecify.annotations.Nullable;

/** Presents one key in both roles. Spring applies a bundle's alias only to servers. */
final class NamedKeyManager extends X509ExtendedKeyManager {

  private final X509KeyManager keys;
  private final String alias;

  NamedKeyManager(X509KeyManager keys, String alias) {
    if (keys.getPrivateKey(alias) == null) {
      throw new IllegalArgumentException(
          "key.alias: " + alias + " (expected: a private key's alias, as keytool -list spells it)");
    }
    this.keys = keys;
    this.alias = alias;
  }

  @Override
  public String chooseEngineClientAlias(String[] types, Principal[] issuers, SSLEngine engine) {
    return alias;
  }

  @Override
  public String chooseEngineServerAlias(String type, Principal[] issuers, SSLEngine engine) {
    return alias;
  }

  @Override
  public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
    return alias;
  }

  @Override
  public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
    return alias;
  }

  @Override
  public String[] getClientAliases(String type, Principal[] issuers) {
    return new String[] {alias};
  }

  @Override
  public String[] getServerAliases(String type, Principal[] issuers) {
    return new String[] {alias};
  }

  @Override
  public X509Certificate @Nullable [] getCertificateChain(String name) {
    return keys.getCertificateChain(name);
  }

  @Override
  public @Nullable PrivateKey getPrivateKey(String name) {
    return keys.getPrivateKey(name);
  }
}
