// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import static org.springframework.util.StringUtils.hasLength;

import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.http.tls.PeerTls;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.AccessDeniedException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.env.Environment;

/**
 * The TLS of the peer port, the client port or a client, from the one property that sets it. No
 * error quotes the value of a secret's property, not even that of its file.
 *
 * @param property the name of that property, without {@code raftwire.}
 */
record Credential(String property, PeerTls tls) {

  /** The properties of which at most one may be set. */
  interface Source {
    @Nullable String secret();

    @Nullable String secretFile();

    @Nullable String sslBundle();
  }

  static boolean isSet(Source source) {
    return !namesInUse(source).isEmpty();
  }

  /**
   * Returns the credential, or null if no property sets one. Reads files.
   *
   * @param prefix what the properties' names have after {@code raftwire.}, such as {@code client.}
   * @param fromBundle converts the bundle with a name
   * @param hosts the names in the certificate of a secret, for callers that verify them
   */
  static @Nullable Credential load(
      String prefix,
      Source source,
      BeanFactory beans,
      BiFunction<SslBundles, String, PeerTls> fromBundle,
      String... hosts) {
    List<String> names = namesInUse(source).stream().map(name -> prefix + name).toList();
    if (names.isEmpty()) {
      return null;
    }
    if (names.size() > 1) {
      throw new InvalidSetupException(
          "The properties raftwire."
              + String.join(" and raftwire.", names)
              + " are set (expected: only one of them)",
          "Remove all but one, also from the environment variables.");
    }
    String name = names.get(0);
    String secret = source.secret();
    String file = source.secretFile();
    if (secret != null && !secret.isEmpty()) {
      return new Credential(name, fromText(name, secret, beans, hosts));
    }
    if (file != null && !file.isEmpty()) {
      return new Credential(name, fromFile(name, file, hosts));
    }
    PeerTls tls =
        Settings.required(
            name,
            source.sslBundle(),
            bundle -> {
              Bundles.refuseRevocationLists(beans.getBean(Environment.class), bundle);
              return fromBundle.apply(beans.getBean(SslBundles.class), bundle);
            },
            "peers");
    return new Credential(name, tls);
  }

  private static List<String> namesInUse(Source source) {
    List<String> names = new ArrayList<>();
    if (hasLength(source.secret())) {
      names.add("secret");
    }
    if (hasLength(source.secretFile())) {
      names.add("secret-file");
    }
    if (hasLength(source.sslBundle())) {
      names.add("ssl-bundle");
    }
    return names;
  }

  private static PeerTls fromText(String name, String secrets, BeanFactory beans, String... hosts) {
    PeerTls tls;
    try {
      tls = PeerTls.fromSecretText(secrets, hosts);
    } catch (IllegalArgumentException e) {
      throw invalidSecret(name, e.getMessage());
    }
    if (isOnCommandLine(secrets, beans)) {
      throw invalidSecret(
          name, "it is on the command line, where the process list shows it to other users");
    }
    return tls;
  }

  /** Searches for the value, because a placeholder or JSON can bring it under any name. */
  private static boolean isOnCommandLine(String secrets, BeanFactory beans) {
    List<String> arguments =
        new ArrayList<>(ManagementFactory.getRuntimeMXBean().getInputArguments());
    beans
        .getBeanProvider(ApplicationArguments.class)
        .ifAvailable(application -> arguments.addAll(List.of(application.getSourceArgs())));
    String commandLine = String.join(" ", arguments);
    return SecretSanitizer.secretsIn(secrets).anyMatch(commandLine::contains);
  }

  private static PeerTls fromFile(String name, String path, String... hosts) {
    // The library's error would name the path, which may be a secret that was pasted here.
    String hidden = " The value is not shown, because it may be a secret.";
    try {
      Path file = Path.of(path);
      file.getFileSystem().provider().checkAccess(file);
    } catch (AccessDeniedException e) {
      throw invalidSecret(
          name,
          "permission denied (expected: a path whose directories the user %s may enter).%s"
              .formatted(System.getProperty("user.name"), hidden));
    } catch (IOException | InvalidPathException e) {
      throw invalidSecret(
          name,
          "no such file (expected: a path without trailing white space or a prefix such as file:, absolute or relative to %s).%s"
              .formatted(Path.of("").toAbsolutePath(), hidden));
    }
    try {
      return PeerTls.fromSecret(Path.of(path), hosts);
    } catch (IllegalArgumentException e) {
      throw invalidSecret(name, e.getMessage());
    }
  }

  private static InvalidSetupException invalidSecret(String name, @Nullable String problem) {
    String secret = "raftwire." + name.replace("-file", "");
    String variable = secret.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_");
    return new InvalidSetupException(
        "The property raftwire." + name + " is invalid: " + problem,
        "A secret is the output of \"openssl rand -base64 32\". Set "
            + secret
            + "-file to the path of a file that has it, or put it into the environment variable "
            + variable
            + ".");
  }

  boolean isBundle() {
    return property.endsWith("ssl-bundle");
  }

  /** Refuses an http URL in a property, which would silently bypass this credential. */
  void requireHttps(String name, PeerUrls urls) {
    if (urls.urls().stream().allMatch(PeerUrl::secure)) {
      return;
    }
    String action = "Use https in raftwire." + name + ".";
    if (property.startsWith("secret")) {
      action +=
          " While a running cluster moves from http to a secret, set"
              + " raftwire.allow-unauthenticated=true instead.";
    }
    throw new InvalidSetupException(
        "The property raftwire.%s is invalid: %s (expected: https, because raftwire.%s is set)"
            .formatted(name, urls, property),
        action);
  }
}
