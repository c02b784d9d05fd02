// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.raftwire.http.tls.internal.AllowedNames;
import io.raftwire.http.tls.internal.Pem;
import io.raftwire.http.tls.internal.PemFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * The files and settings from which a member's credentials are loaded.
 *
 * @param clientCertificate the certificate to present when dialing
 * @param trustedCa null to use the platform's trust store
 * @param clientAuth whether connecting peers must present a certificate
 * @param settings customizes the SSL context builders
 */
record PemFiles(
    Path certificate,
    Path key,
    Path clientCertificate,
    Path clientKey,
    @Nullable Path trustedCa,
    @Nullable Path revocationLists,
    boolean clientAuth,
    AllowedNames names,
    Consumer<SslContextBuilder> settings) {

  /**
   * Loads the credentials. Blocks.
   *
   * @param last the previously loaded credentials, which are returned if the files are unchanged
   * @throws IllegalArgumentException if a file is missing or invalid
   */
  Credentials load(@Nullable Credentials last) {
    PemFile own = read("certificate", certificate, last);
    PemFile secret =
        key.equals(certificate) ? new PemFile("key", key, own.text()) : read("key", key, last);
    PemFile dialing =
        clientCertificate.equals(certificate)
            ? own
            : read("client certificate", clientCertificate, last);
    PemFile dialingSecret = clientKey.equals(key) ? secret : read("client key", clientKey, last);
    PemFile ca = trustedCa == null ? null : read("trusted CA", trustedCa, last);
    PemFile crl = revocationLists == null ? null : read("revocation lists", revocationLists, last);
    List<@Nullable PemFile> files = Arrays.asList(own, secret, dialing, dialingSecret, ca, crl);
    if (last != null && last.files().equals(files)) {
      return last;
    }
    PrivateKeyEntry identity = Pem.keyAndChain(own, secret);
    PrivateKeyEntry clientIdentity = Pem.keyAndChain(dialing, dialingSecret);
    X509Certificate[] chain = (X509Certificate[]) identity.getCertificateChain();
    X509Certificate[] clientChain = (X509Certificate[]) clientIdentity.getCertificateChain();
    X509Certificate[] authorities = ca == null ? new X509Certificate[0] : ca.certificates();
    // A list applies in whichever file it is.
    X509CRL[] revoked =
        files.stream()
            .filter(Objects::nonNull)
            .flatMap(file -> file.revocationLists(authorities, file.equals(crl)).stream())
            .distinct()
            .toArray(X509CRL[]::new);
    SslProvider provider =
        PeerTls.providerFor(
            Stream.of(chain, clientChain, authorities).flatMap(Stream::of).toList());
    try {
      PeerTrust peers = new PeerTrust(authorities, revoked, names);
      if (clientAuth) {
        peers.warmUp(chain);
      }
      KeyManagerFactory keys = Pem.keyManagers(identity);
      SslContextBuilder server = SslContextBuilder.forServer(keys);
      SslContextBuilder client = SslContextBuilder.forClient();
      for (SslContextBuilder context : List.of(server, client)) {
        settings.accept(context.sslProvider(provider));
        context.trustManager(peers);
      }
      server.keyManager(keys);
      client.keyManager(Pem.keyManagers(clientIdentity));
      server.clientAuth(clientAuth ? ClientAuth.REQUIRE : ClientAuth.NONE);
      List<X509Certificate> paths =
          Stream.of(chain, clientChain).map(peers::path).flatMap(List::stream).toList();
      return new Credentials(
          files,
          server.build(),
          client.build(),
          clientAuth,
          peers,
          List.of(authorities),
          paths,
          List.of());
    } catch (IOException | GeneralSecurityException e) {
      throw own.invalid("a matching certificate, key and CA", e);
    }
  }

  private static PemFile read(String purpose, Path path, @Nullable Credentials last) {
    if (last != null && Credentials.isPipe(path)) {
      for (Object file : last.files()) {
        if (file instanceof PemFile known && known.purpose().equals(purpose)) {
          return known;
        }
      }
    }
    return PemFile.read(purpose, path);
  }
}
