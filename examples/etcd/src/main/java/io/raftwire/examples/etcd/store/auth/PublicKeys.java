// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.auth;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.X509EncodedKeySpec;
import org.bouncycastle.crypto.params.AsymmetricKeyParameter;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.params.RSAKeyParameters;
import org.bouncycastle.crypto.params.RSAPrivateCrtKeyParameters;
import org.bouncycastle.crypto.util.PrivateKeyFactory;
import org.bouncycastle.crypto.util.SubjectPublicKeyInfoFactory;

/** Derives public keys from private ones with Bouncy Castle, an optional dependency. */
final class PublicKeys {

  private PublicKeys() {}

  static PublicKey of(PrivateKey key) throws GeneralSecurityException, IOException {
    AsymmetricKeyParameter parsed = PrivateKeyFactory.createKey(key.getEncoded());
    AsymmetricKeyParameter derived;
    if (parsed instanceof RSAPrivateCrtKeyParameters rsa) {
      derived = new RSAKeyParameters(false, rsa.getModulus(), rsa.getPublicExponent());
    } else if (parsed instanceof ECPrivateKeyParameters ec) {
      derived =
          new ECPublicKeyParameters(
              ec.getParameters().getG().multiply(ec.getD()), ec.getParameters());
    } else if (parsed instanceof Ed25519PrivateKeyParameters ed) {
      derived = ed.generatePublicKey();
    } else {
      throw new KeyException("unsupported type of key");
    }
    byte[] encoded = SubjectPublicKeyInfoFactory.createSubjectPublicKeyInfo(derived).getEncoded();
    return KeyFactory.getInstance(key.getAlgorithm())
        .generatePublic(new X509EncodedKeySpec(encoded));
  }
}
