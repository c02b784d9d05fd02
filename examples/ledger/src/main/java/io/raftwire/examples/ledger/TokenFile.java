// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.diagnostics.FailureAnalyzedException;
import org.springframework.util.StringUtils;

/** The accepted tokens, one on each line of a file. A file without a path has none. */
final class TokenFile {

  private static final Logger log = LoggerFactory.getLogger(TokenFile.class);

  private final String property;
  private final String path;
  private volatile List<byte[]> tokens;
  private boolean failing;

  /** Reads the file. No error has the path, because a token may have been pasted in its place. */
  TokenFile(String property, String path) {
    this.property = property;
    this.path = path;
    this.tokens = read();
  }

  boolean isSet() {
    return !path.isEmpty();
  }

  /** Compares in constant time, so that a response's delay reveals nothing of a token. */
  boolean accepts(String presented) {
    byte[] bytes = presented.getBytes(UTF_8);
    return tokens.stream().anyMatch(token -> MessageDigest.isEqual(token, bytes));
  }

  /** Reads the file again, and keeps the former tokens if it is invalid. Blocks. */
  synchronized void reload() {
    try {
      tokens = read();
      failing = false;
    } catch (FailureAnalyzedException e) {
      if (!failing) {
        log.warn("{} The former tokens stay valid.", e.getMessage());
      }
      failing = true;
    }
  }

  private List<byte[]> read() {
    if (!isSet()) {
      return List.of();
    }
    String text;
    try {
      text = Files.readString(Path.of(path));
    } catch (IOException e) {
      throw invalid("is not a readable file in UTF-8 (" + e.getClass().getSimpleName() + ")");
    }
    String[] lines = StringUtils.tokenizeToStringArray(text, "\r\n\uFEFF");
    if (lines.length == 0 || !Stream.of(lines).allMatch(TokenFile::isStrong)) {
      throw invalid("has no token, or a line that is not 64 random hexadecimal digits");
    }
    return Stream.of(lines).map(line -> line.getBytes(UTF_8)).toList();
  }

  // The cluster's secret is Base64, so it cannot be handed to clients as their token by mistake.
  private static boolean isStrong(String token) {
    return token.matches("\\p{XDigit}{64}") && token.chars().distinct().count() >= 10;
  }

  private FailureAnalyzedException invalid(String problem) {
    return new FailureAnalyzedException(
        "The file that " + property + " names " + problem + ".",
        "Set " + property + " to the path of a file with the output of \"openssl rand -hex 32\".");
  }
}
