// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftwire.http.tls.SecretAuthority.Issued;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/** Tools for the file of {@link PeerTls#fromSecret}. All methods block. */
public final class SecretFile {

  private SecretFile() {}

  /**
   * Creates a file with a new secret. On a POSIX file system, only its owner can read it.
   *
   * @throws FileAlreadyExistsException if the file exists, which is left as it is
   */
  public static void create(Path file) throws IOException {
    byte[] secret = new byte[Secrets.SECRET_BYTES];
    new SecureRandom().nextBytes(secret);
    write(file, Base64.getEncoder().encodeToString(secret) + "\n");
  }

  /**
   * Writes the PEM files with which another program, such as etcd, is a peer of those that have the
   * secret: {@code ca.pem}, {@code peer.pem} and {@code peer.key}. They give the same rights as the
   * secret, and are valid until the members drop it.
   *
   * @param hosts the names and addresses at which the program is dialled
   * @param directory is created if it is missing
   * @throws IllegalArgumentException if the secret or a host is invalid
   * @throws FileAlreadyExistsException if one of the files exists; nothing is written then
   */
  public static void export(Path file, List<String> hosts, Path directory) throws IOException {
    Path trusted = directory.resolve("ca.pem");
    Path certificate = directory.resolve("peer.pem");
    Path key = directory.resolve("peer.key");
    if (Stream.of(trusted, certificate, key).anyMatch(Files::exists)) {
      throw new FileAlreadyExistsException(
          directory.toString(), null, "it has ca.pem, peer.pem or peer.key (expected: none)");
    }
    try {
      List<SecretAuthority> all = read(file).authorities();
      Issued peer = all.get(0).issue(hosts);
      StringBuilder authorities = new StringBuilder();
      for (SecretAuthority authority : all) {
        authorities.append(pem("CERTIFICATE", authority.certificate().getEncoded()));
      }
      Files.createDirectories(directory);
      write(trusted, authorities.toString());
      write(certificate, pem("CERTIFICATE", peer.certificate().getEncoded()));
      write(key, pem("PRIVATE KEY", peer.key().getEncoded()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("TLS: " + e + " (expected: a JDK with P-256)", e);
    }
  }

  private static String pem(String label, byte[] der) {
    String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
  }

  private static void write(Path file, String text) throws IOException {
    if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.createFile(
          file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    } else {
      Files.createFile(file);
    }
    Files.writeString(file, text, US_ASCII, StandardOpenOption.SYNC);
  }

  /** Returns the file's contents, or throws an {@link IllegalArgumentException} that names it. */
  static Secrets read(Path file) {
    String source = "secret file " + file;
    try (InputStream in = Files.newInputStream(file)) {
      ByteBuffer bytes = ByteBuffer.wrap(in.readNBytes(Secrets.MAX_LENGTH + 1));
      return new Secrets(source, UTF_8.newDecoder().decode(bytes).toString());
    } catch (CharacterCodingException e) {
      throw new Secrets(source, "")
          .invalid("it is not UTF-8, but perhaps binary, or UTF-16 as from Windows PowerShell");
    } catch (IOException e) {
      // The exception quotes the path, and that may be the secret itself, in the wrong setting.
      if (file.toString().matches("(?s).*[A-Za-z0-9+/]{36}=.*")) {
        throw new IllegalArgumentException(
            "secret file: its name looks like a secret (expected: the path of a file)");
      }
      throw new IllegalArgumentException(source + ": " + e + " (expected: a readable file)", e);
    }
  }
}
