// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Shows over an open connection that one end has a secret, although its certificate is from an
 * earlier one. The connection then survives a rotation, which would otherwise make all clients
 * reconnect at once.
 *
 * <p>A proof names the direction and the certificates of both ends, so it is useless to a process
 * that has only the dropped secret. A session keeps its latest proof, and checks it once per
 * reload. So 64 bits cannot be guessed. {@code client-protocol.md} has the frozen format.
 */
record SecretProof(SecretKey key) {

  private static final String RECEIVED = SecretProof.class.getName();
  private static final String OWN = RECEIVED + ".own";

  /**
   * Call it after a client's handshake. If BoringSSL resumes the session, that has its values, but
   * no local certificate.
   */
  static void keepOwnCertificate(SSLSession session) {
    Certificate[] own = session.getLocalCertificates();
    if (own != null) {
      session.putValue(OWN, own);
    }
  }

  private static Certificate @Nullable [] ownCertificates(SSLSession session) {
    return session.getValue(OWN) instanceof Certificate[] kept
        ? kept
        : session.getLocalCertificates();
  }

  /** Keeps the latest proof of the other end. */
  static void receive(SSLSession session, long proof) {
    session.putValue(RECEIVED, proof);
  }

  /** Returns the proof of this end, or 0 if the session lacks a certificate. */
  long ofOwn(SSLSession session, boolean isClient) {
    try {
      return compute(isClient, ownCertificates(session), session.getPeerCertificates());
    } catch (GeneralSecurityException | SSLPeerUnverifiedException e) {
      return 0;
    }
  }

  /** Returns whether the other end has shown that it has this secret. */
  boolean isReceived(SSLSession session, boolean fromClient) {
    try {
      return session.getValue(RECEIVED) instanceof Long received
          && received
              == compute(fromClient, session.getPeerCertificates(), ownCertificates(session));
    } catch (GeneralSecurityException | SSLPeerUnverifiedException e) {
      return false;
    }
  }

  private long compute(
      boolean fromClient, Certificate @Nullable [] sender, Certificate @Nullable [] receiver)
      throws GeneralSecurityException {
    if (sender == null || receiver == null) {
      throw new CertificateException("the session has no local certificate");
    }
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(key);
    mac.update((byte) (fromClient ? 1 : 0));
    mac.update(sender[0].getEncoded());
    return ByteBuffer.wrap(mac.doFinal(receiver[0].getEncoded())).getLong();
  }
}
