// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.util.ReferenceCountUtil;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The SSL contexts for new connections and the requirements for peers' certificates.
 *
 * @param files the contents of the source files, to detect a change; empty for user-supplied
 *     contexts
 * @param clientAuth whether connecting peers must present a certificate
 * @param peers verifies peers' certificates; null for user-supplied contexts
 * @param authorities the trusted CAs; empty if they are unknown
 * @param own the certificates that this member presents, and their issuers; empty if they are
 *     unknown
 * @param proofs one for each secret, in their order
 */
record Credentials(
    List<? extends @Nullable Object> files,
    @Nullable SslContext server,
    @Nullable SslContext client,
    boolean clientAuth,
    @Nullable PeerTrust peers,
    List<X509Certificate> authorities,
    List<X509Certificate> own,
    List<SecretProof> proofs) {

  private static final String VERDICT = Credentials.class.getName();

  /** The verification result, cached in the session so that its certificates are verified once. */
  private record Verdict(Credentials by, @Nullable String refusal, Instant notAfter) {}

  static Credentials given(
      @Nullable SslContext server,
      @Nullable SslContext client,
      List<X509Certificate> authorities,
      X509Certificate... own) {
    return new Credentials(
        List.of(),
        server,
        client,
        server != null && requiresClientAuth(server),
        null,
        List.copyOf(authorities),
        List.of(own),
        List.of());
  }

  /** Returns whether a file can be read only once, so that a reload must keep its contents. */
  static boolean isPipe(Path file) {
    return Files.exists(file) && !Files.isRegularFile(file) && !Files.isDirectory(file);
  }

  boolean isFromSecret() {
    return !proofs.isEmpty();
  }

  /** Returns the own certificate that expires first. */
  Optional<X509Certificate> firstToExpire() {
    return own.stream().min(Comparator.comparing(X509Certificate::getNotAfter));
  }

  private static boolean requiresClientAuth(SslContext server) {
    SSLEngine engine = server.newEngine(ByteBufAllocator.DEFAULT);
    try {
      return engine.getNeedClientAuth();
    } finally {
      ReferenceCountUtil.release(engine);
    }
  }

  /** See {@link PeerTls#refuse}. */
  @Nullable String refuse(@Nullable SSLSession session) {
    if (!clientAuth) {
      return null;
    }
    if (session == null) {
      return "the connection has no TLS (expected: TLS with a client certificate)";
    }
    Verdict verdict =
        session.getValue(VERDICT) instanceof Verdict cached && cached.by.equals(this)
            ? cached
            : verify(session);
    // A connection, or a session that is resumed, may outlive its certificate.
    return verdict.refusal == null && Instant.now().isAfter(verdict.notAfter)
        ? "the peer's certificate has expired at " + verdict.notAfter
        : verdict.refusal;
  }

  /** Returns why the other side of an established connection is not trusted, or null if it is. */
  @Nullable String refusePeer(SSLEngine engine) {
    if (!engine.getUseClientMode()) {
      return refuse(engine.getSession());
    }
    try {
      if (peers != null && !isProven(engine.getSession(), false)) {
        // This is the JDK's name for a key exchange that does not depend on the key's type.
        peers.checkServerTrusted(chain(engine.getSession()), "UNKNOWN");
      }
      return null;
    } catch (SSLPeerUnverifiedException | CertificateException e) {
      return "the peer's certificate is not trusted: " + e.getMessage();
    }
  }

  private boolean isProven(SSLSession session, boolean byClient) {
    return proofs.stream().anyMatch(proof -> proof.isReceived(session, byClient));
  }

  private static X509Certificate[] chain(SSLSession session) throws SSLPeerUnverifiedException {
    Certificate[] presented = session.getPeerCertificates();
    return Arrays.copyOf(presented, presented.length, X509Certificate[].class);
  }

  private Verdict verify(SSLSession session) {
    String refusal = null;
    Instant notAfter = Instant.MAX;
    try {
      X509Certificate[] chain = chain(session);
      notAfter = chain[0].getNotAfter().toInstant();
      if (peers != null && !isProven(session, true)) {
        peers.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
      }
    } catch (SSLPeerUnverifiedException e) {
      refusal = "the peer presented no certificate (expected: a client certificate)";
    } catch (CertificateException e) {
      refusal = "the peer's certificate is not trusted: " + e.getMessage();
    }
    Verdict verdict = new Verdict(this, refusal, notAfter);
    session.putValue(VERDICT, verdict);
    return verdict;
  }
}
