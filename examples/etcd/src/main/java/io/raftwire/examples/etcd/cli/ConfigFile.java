// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import java.io.IOException;
import java.io.Reader;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.reader.UnicodeReader;

/**
 * Sets flags from etcd's YAML configuration file (embed/config.go). Keys are case-insensitive,
 * unknown keys and null values are skipped, and durations are integers in nanoseconds.
 */
final class ConfigFile {

  private static final Map<String, String> CLIENT_SECURITY =
      Map.of(
          "cert-file", "cert-file",
          "key-file", "key-file",
          "client-cert-file", "client-cert-file",
          "client-key-file", "client-key-file",
          "client-cert-auth", "client-cert-auth",
          "trusted-ca-file", "trusted-ca-file",
          "auto-tls", "auto-tls",
          "allowed-cn", "client-cert-allowed-cn",
          "allowed-hostname", "client-cert-allowed-hostname");

  private static final Map<String, String> PEER_SECURITY =
      Map.of(
          "cert-file", "peer-cert-file",
          "key-file", "peer-key-file",
          "client-cert-file", "peer-client-cert-file",
          "client-key-file", "peer-client-key-file",
          "client-cert-auth", "peer-client-cert-auth",
          "trusted-ca-file", "peer-trusted-ca-file",
          "auto-tls", "peer-auto-tls",
          "allowed-cn", "peer-cert-allowed-cn",
          "allowed-hostname", "peer-cert-allowed-hostname",
          "skip-client-san-verification", "peer-skip-client-san-verification");

  /** Maps each section's keys to flags. */
  private static final Map<String, Map<String, String>> SECTIONS =
      Map.of(
          "client-transport-security",
          CLIENT_SECURITY,
          "peer-transport-security",
          PEER_SECURITY,
          "discovery-config",
          Map.of("endpoints", "discovery-endpoints"),
          "socket-options",
          Map.of("reuse-address", "socket-reuse-address", "reuse-port", "socket-reuse-port"));

  /** The flags that are not top-level keys. */
  private static final Pattern NOT_A_KEY =
      Pattern.compile(
          "(peer|client|raft|socket)-.*|discovery-(?!srv).*|(cert|key|trusted-ca|config)-file"
              + "|auto-tls|h|help|version");

  private static final Pattern LIST =
      Pattern.compile("cipher-suites|log-outputs|discovery-endpoints|.*-allowed-(cn|hostname)");

  private final FlagSet flags;
  private final Set<String> unknown = new TreeSet<>();

  private ConfigFile(FlagSet flags) {
    this.flags = flags;
  }

  /**
   * Sets flags from a file.
   *
   * @return the keys that etcd does not know
   * @throws StartupException if the file is unreadable or a value is invalid
   */
  static Set<String> read(Path file, FlagSet flags) {
    ConfigFile config = new ConfigFile(flags);
    LoaderOptions options = new LoaderOptions();
    options.setMergeOnCompose(true);
    try (Reader text = new UnicodeReader(Files.newInputStream(file))) {
      var documents = new Yaml(options).composeAll(text).iterator();
      if (documents.hasNext()) {
        entries("the file", documents.next()).forEach(config::setTopLevel);
      }
    } catch (IOException e) {
      throw new StartupException("--config-file " + file + " (expected: a readable file)", e);
    } catch (MarkedYAMLException e) {
      // Its message quotes the line, which may have a password.
      throw new StartupException(
          "--config-file %s: a syntax error %s (expected: YAML)"
              .formatted(file, place(e.getProblemMark())));
    } catch (YAMLException | StartupException e) {
      throw new StartupException("--config-file " + file + ": " + e.getMessage(), e);
    }
    return config.unknown;
  }

  private void setTopLevel(String key, Node value) {
    Map<String, String> section = SECTIONS.get(key);
    if (section == null) {
      set(key, NOT_A_KEY.matcher(key).matches() ? null : key, value);
    } else {
      entries(key, value).forEach((name, each) -> set(key + "." + name, section.get(name), each));
    }
  }

  private void set(String key, @Nullable String flag, Node value) {
    Class<?> type = flag == null ? null : flags.type(flag);
    if (flag == null || type == null) {
      // Without a space after the colon, a key can include its value.
      unknown.add(key.split("[:=\\s]", 2)[0]);
    } else if (!value.getTag().equals(Tag.NULL)) {
      String text = LIST.matcher(flag).matches() ? list(key, value) : scalar(key, type, value);
      // In the file only, etcd replaces these two zero values with the defaults.
      if (!Set.of("initial-cluster-state=", "self-signed-cert-validity=0")
          .contains(flag + "=" + text)) {
        flags.set(flag, text);
      }
    }
  }

  /** Returns the entries of a mapping, with keys in lower case. The last duplicate wins. */
  private static Map<String, Node> entries(String key, Node node) {
    Map<String, Node> entries = new LinkedHashMap<>();
    if (node instanceof MappingNode mapping) {
      for (NodeTuple entry : mapping.getValue()) {
        entries.put(text(key, entry.getKeyNode()).toLowerCase(Locale.ROOT), entry.getValueNode());
      }
    } else if (!node.getTag().equals(Tag.NULL)) {
      // Without a space after a colon, the scalar has whole lines.
      throw new StartupException(
          "%s: a %s %s (expected: keys with values)"
              .formatted(key, node.getNodeId(), place(node.getStartMark())));
    }
    return entries;
  }

  private static String list(String key, Node node) {
    if (!(node instanceof SequenceNode sequence)) {
      throw unexpected(key, node, "a list, such as [a, b]");
    }
    for (Node element : sequence.getValue()) {
      if (text(key, element).contains(",")) {
        throw unexpected(key, element, "a list element without a comma");
      }
    }
    return sequence.getValue().stream().map(e -> text(key, e)).collect(Collectors.joining(","));
  }

  /** Converts a scalar to the command-line form of a type. Only strings may be quoted. */
  private static String scalar(String key, Class<?> type, Node node) {
    String plain = node instanceof ScalarNode scalar && scalar.isPlain() ? scalar.getValue() : "";
    if (type == boolean.class) {
      if (!plain.matches("(?i)y|yes|on|true|n|no|off|false")) {
        throw unexpected(key, node, "true or false");
      }
      return Boolean.toString(plain.matches("(?i)y|yes|on|true"));
    }
    if (!List.of(int.class, long.class, Duration.class).contains(type)) {
      return text(key, node);
    }
    try {
      BigInteger number = FlagSet.integer(plain);
      if (number == null) {
        number = new BigDecimal(plain.replace("_", "")).toBigIntegerExact(); // Such as 8e9.
      }
      return number + (type == Duration.class ? "ns" : "");
    } catch (NumberFormatException | ArithmeticException e) {
      throw unexpected(key, node, type == Duration.class ? "nanoseconds" : "an integer");
    }
  }

  private static String text(String key, Node node) {
    if (node instanceof ScalarNode scalar) {
      return scalar.getValue();
    }
    throw unexpected(key, node, "a single value");
  }

  private static String place(Mark mark) {
    return "in line " + (mark.getLine() + 1) + ", column " + (mark.getColumn() + 1);
  }

  private static StartupException unexpected(String key, Node node, String expected) {
    String value = "a " + node.getNodeId();
    if (node instanceof ScalarNode scalar) {
      value = scalar.isPlain() ? scalar.getValue() : '"' + scalar.getValue() + '"';
    }
    return new StartupException(key + ": " + value + " (expected: " + expected + ")");
  }
}
