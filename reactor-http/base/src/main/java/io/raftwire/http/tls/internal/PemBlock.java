// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One value from a PEM block (RFC 7468) or a DER file.
 *
 * @param label only a hint, because tools disagree on labels
 * @param der one character per byte; may be damaged
 */
record PemBlock(String label, String der) {

  private static final Pattern BLOCK =
      Pattern.compile("(?s)-----BEGIN ((?:(?!-----).)*+)-----((?:(?!-----).)*+)-----END \\1-----");
  private static final Pattern COMMENT = Pattern.compile("(?m)^[^!-~\r\n]*#.*");

  // As in a value that was copied from JSON, or from an environment variable.
  private static final Pattern ESCAPED_LINE_BREAK = Pattern.compile("\\\\[nr]");

  // An END line, or a full line of Base64 that begins a SEQUENCE.
  private static final Pattern REMAINS = Pattern.compile("-----END |\\bM[A-I][A-Za-z0-9+/]{62}");

  // DER always has such bytes, and so has PEM in UTF-16. Comments may have any others.
  private static final Pattern BINARY = Pattern.compile("[\\x00-\\x08]");

  /**
   * Returns the values of a file that is either wholly DER, or PEM blocks with text around them.
   *
   * @param text one character per byte
   * @throws IllegalArgumentException if the rest of the file might hide a value
   */
  static List<PemBlock> parse(String text) {
    if (BINARY.matcher(text).find()) {
      List<PemBlock> values = split("DER", text);
      require(
          values.stream().allMatch(value -> length(value.der) > 0),
          "the file is neither UTF-8 text nor complete DER; it may be UTF-16, as Windows"
              + " PowerShell writes it, or DER mixed with PEM");
      return values;
    }
    String uncommented = COMMENT.matcher(text).replaceAll("");
    Matcher block = BLOCK.matcher(ESCAPED_LINE_BREAK.matcher(uncommented).replaceAll("\n"));
    String rest = block.replaceAll("\n");
    require(!rest.contains("-----BEGIN"), "unterminated PEM block");
    require(!REMAINS.matcher(rest).find(), "PEM block without a BEGIN line");
    require(
        block.reset().find() || !text.contains("\\n-----BEGIN"),
        "the file is one comment, since it begins with # and has \\n in place of line breaks");
    return block.reset().results().flatMap(one -> decode(one.group(1), one.group(2))).toList();
  }

  private static Stream<PemBlock> decode(String label, String body) {
    if (body.contains("Proc-Type: 4,ENCRYPTED")) {
      return Stream.of(new PemBlock("ENCRYPTED " + label, ""));
    }
    try {
      byte[] der = Base64.getDecoder().decode(body.replaceAll("[^!-~]", ""));
      return split(label, new String(der, ISO_8859_1)).stream();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(label + " is not Base64: " + e.getMessage(), e);
    }
  }

  /**
   * Separates SEQUENCEs, because the JDK ignores what follows some of them. Anything else but white
   * space becomes the last value.
   */
  private static List<PemBlock> split(String label, String der) {
    List<PemBlock> values = new ArrayList<>();
    do {
      int end = length(der) > 0 ? length(der) : der.length();
      values.add(new PemBlock(label, der.substring(0, end)));
      der = der.substring(end).replaceFirst("^[\\s\\x1a]+", "");
    } while (!der.isEmpty());
    return values;
  }

  /** Returns the bytes of the SEQUENCE at the start, or 0 if there is no complete one. */
  private static int length(String der) {
    int header = header(der);
    if (der.length() <= header || der.charAt(0) != Der.SEQUENCE) {
      return 0;
    }
    long content = 0;
    for (int i = header == 2 ? 1 : 2; i < header; i++) {
      content = Math.min(content << 8 | der.charAt(i), der.length());
    }
    return header + content <= der.length() ? header + (int) content : 0;
  }

  /** Returns the bytes of the tag and the length at the start. */
  private static int header(String der) {
    return der.length() < 2 || der.charAt(1) < 0x80 ? 2 : 2 + (der.charAt(1) & 0x7f);
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new IllegalArgumentException(otherwise);
    }
  }

  byte[] bytes() {
    return der.getBytes(ISO_8859_1);
  }

  /** Returns the value without its tag and length. */
  String content() {
    return der.substring(Math.min(header(der), der.length()));
  }

  /** Returns whether it begins as PKCS#8, PKCS#1 and SEC1 do, with the version 0 or 1. */
  boolean isPrivateKey() {
    return content().matches("(?s)\\x02\\x01[\\x00\\x01].+");
  }

  /** Returns only the label, because the value may be a private key. */
  @Override
  public String toString() {
    return label;
  }
}
