// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls;

import com.google.protobuf.ByteString;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.raftwire.http.tls.SecretAuthority.Issued;
import io.raftwire.http.tls.internal.AllowedNames;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A list of secrets. The first one issues the certificates, and all are trusted.
 *
 * @param source where the text is from, for error messages, which never quote the text
 */
record Secrets(String source, String text) {

  static final int SECRET_BYTES = 32;

  // A few dozen secrets. A rotation needs two.
  static final int MAX_LENGTH = 4096;

  private static final String PROTOCOL = "TLSv1.3";

  // Files that are concatenated may have no final newline, or a byte order mark each. A variable
  // may have its line breaks as escapes.
  private static final Pattern SEPARATOR = Pattern.compile("[\\s,\\uFEFF]+|\\\\[nr]|(?<==)");

  // The last character of an encoder's output has two unused bits, which are zero.
  private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=");

  /**
   * Returns the credentials of a holder, or the last ones if the text is unchanged.
   *
   * @param hosts the names and addresses in the certificate of its server
   * @throws IllegalArgumentException if a secret is malformed or weak
   */
  Credentials credentials(List<String> hosts, @Nullable Credentials last) {
    if (last != null && last.files().equals(List.of(this))) {
      return last;
    }
    try {
      List<SecretAuthority> all = authorities();
      X509Certificate[] trusted =
          all.stream().map(SecretAuthority::certificate).toArray(X509Certificate[]::new);
      PeerTrust peers = new PeerTrust(trusted, new X509CRL[0], new AllowedNames(true, List.of()));
      // etcd accepts a client from any address, also through NAT, if its certificate names none.
      Issued dialing = all.get(0).issue(List.of());
      Issued serving = hosts.isEmpty() ? dialing : all.get(0).issue(hosts);
      peers.warmUp(new X509Certificate[] {serving.certificate()});
      SslContextBuilder client = SslContextBuilder.forClient().keyManager(dialing.keyManagers());
      return new Credentials(
          List.of(this),
          serverContext(serving.keyManagers(), peers),
          build(client, peers),
          true,
          peers,
          List.of(trusted),
          List.of(),
          all.stream().map(SecretAuthority::proof).toList());
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException("TLS: " + e + " (expected: a JDK with TLS 1.3 and P-256)", e);
    }
  }

  private static SslContext serverContext(KeyManagerFactory keys, PeerTrust peers)
      throws IOException, GeneralSecurityException {
    if (SslContext.defaultServerProvider() != SslProvider.JDK) {
      return build(SslContextBuilder.forServer(keys).clientAuth(ClientAuth.REQUIRE), peers);
    }
    // Netty's builder would first test itself with an RSA key, which delays the start of a process.
    SSLContext jdk = SSLContext.getInstance("TLS");
    jdk.init(keys.getKeyManagers(), new TrustManager[] {peers}, null);
    return new JdkSslContext(
        jdk,
        false,
        null,
        IdentityCipherSuiteFilter.INSTANCE,
        null,
        ClientAuth.REQUIRE,
        new String[] {PROTOCOL},
        false);
  }

  private static SslContext build(SslContextBuilder context, PeerTrust peers) throws IOException {
    return context.protocols(PROTOCOL).trustManager(peers).build();
  }

  /** Returns the authority of each secret, of which there is at least one. */
  List<SecretAuthority> authorities() throws GeneralSecurityException {
    if (text.length() > MAX_LENGTH) {
      throw invalid("it has more than " + MAX_LENGTH + " characters");
    }
    List<SecretAuthority> authorities = new ArrayList<>();
    for (String word : SEPARATOR.splitAsStream(text).filter(one -> !one.isEmpty()).toList()) {
      String which = "secret " + (authorities.size() + 1);
      if (!BASE64.matcher(word).matches()) {
        throw invalid(which + " is not the Base64 of 32 bytes, which has 44 characters");
      }
      byte[] secret = Base64.getDecoder().decode(word);
      if (isWeak(secret)) {
        throw invalid(which + " is weak, since it encodes a text or a pattern");
      }
      authorities.add(new SecretAuthority(secret));
    }
    if (authorities.isEmpty()) {
      throw invalid("it is empty");
    }
    return authorities;
  }

  // Any client gets a certificate against which it can try guesses, so a password is not enough.
  // Of random secrets, about one in 100 million is refused.
  private static boolean isWeak(byte[] secret) {
    IntStream values = IntStream.range(0, secret.length).map(i -> secret[i]);
    IntStream steps = IntStream.range(1, secret.length).map(i -> secret[i] - secret[i - 1]);
    return ByteString.copyFrom(secret).isValidUtf8()
        || Math.min(values.distinct().count(), steps.distinct().count()) < SECRET_BYTES / 2;
  }

  IllegalArgumentException invalid(String problem) {
    return new IllegalArgumentException(
        "%s: %s (expected: the output of \"openssl rand -base64 32\")".formatted(source, problem));
  }

  @Override
  public String toString() {
    return source;
  }
}
