// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.ledger.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** The Secret that the guide's command creates, as the files and links that a kubelet mounts. */
final class SecretVolume {

  static final String DIRECTORY = "secret";
  static final String CLUSTER_SECRET = "cluster.secret";

  private static final Path CURRENT = Path.of("..data");

  private final Map<String, String> values = new ConcurrentHashMap<>();
  private final Path volume;
  private int version;

  SecretVolume(Path parent) throws IOException, InterruptedException {
    volume = Files.createDirectory(parent.resolve(DIRECTORY));
    for (String key : commands().keySet()) {
      update(key, generate(key));
      Files.createSymbolicLink(volume.resolve(key), CURRENT.resolve(key));
    }
  }

  /** Returns the Secret's keys, each with the command that prints a value. */
  static Map<String, String> commands() throws IOException {
    return Pattern.compile("--from-file=(\\S+)=<\\((.+)\\)")
        .matcher(Manifests.guide())
        .results()
        .collect(toMap(option -> option.group(1), option -> option.group(2)));
  }

  static String generate(String key) throws IOException, InterruptedException {
    Process command = new ProcessBuilder("sh", "-c", commands().get(key)).start();
    String value = new String(command.getInputStream().readAllBytes(), UTF_8);
    assertThat(command.waitFor()).as("the status of the command for %s", key).isZero();
    return value;
  }

  String get(String key) {
    return Objects.requireNonNull(values.get(key), key).strip();
  }

  /** Writes all files to a new directory, and then replaces the link to the current one. */
  void update(String key, String value) throws IOException {
    values.put(key, value);
    version++;
    Path next = Files.createDirectory(volume.resolve(".." + version));
    for (Map.Entry<String, String> entry : values.entrySet()) {
      Files.writeString(next.resolve(entry.getKey()), entry.getValue());
    }
    Path link = Files.createSymbolicLink(volume.resolve("..data_tmp"), next.getFileName());
    Files.move(link, volume.resolve(CURRENT), ATOMIC_MOVE);
  }
}
