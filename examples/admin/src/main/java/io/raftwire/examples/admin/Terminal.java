// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Reader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Prints results as tables or as JSON, shows progress, and asks for confirmations. */
final class Terminal {

  private static final long PROGRESS_NANOS = Duration.ofSeconds(2).toNanos();
  private static final int MAX_LISTED = 10;

  @Option(
      names = "--json",
      scope = ScopeType.INHERIT,
      description = "Print JSON instead of tables.")
  boolean json;

  @Option(
      names = {"-y", "--yes"},
      scope = ScopeType.INHERIT,
      description = "Do not ask for a confirmation.")
  boolean yes;

  final PrintWriter out;
  final PrintWriter err;
  private final BufferedReader in;

  Terminal(Reader in, PrintWriter out, PrintWriter err) {
    this.in = new BufferedReader(in);
    this.out = out;
    this.err = err;
  }

  /** The operator has not confirmed a command. */
  static final class Declined extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Declined() {
      super("not confirmed, so nothing was changed (expected: \"yes\", or the option --yes)");
    }
  }

  static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  void confirm(String consequence) throws IOException {
    if (!yes) {
      err.print(printable(consequence) + " Continue? [yes/no] ");
      err.flush();
      String reply = in.readLine();
      if (reply == null || !reply.strip().matches("(?i)y|yes")) {
        throw new Declined();
      }
    }
  }

  /** Prints a line every two seconds until the result is closed. */
  Progress progress(String activity, String unit) {
    return new Progress(
        count -> Mono.just(activity + (unit.isEmpty() ? " ..." : ": " + count + " " + unit)));
  }

  /**
   * Receives a count from any thread. Until it is closed, Ctrl-C interrupts the command and waits
   * for it, so that it cancels its task and deletes its temporary files before the JVM halts.
   */
  final class Progress implements LongConsumer, AutoCloseable {
    private final AtomicLong count = new AtomicLong();
    private final Disposable lines;
    private final Thread command = Thread.currentThread();
    private final Thread hook = new Thread(this::interrupt);
    private final CountDownLatch closed = new CountDownLatch(1);

    private Progress(LongFunction<Mono<String>> line) {
      Runtime.getRuntime().addShutdownHook(hook);
      lines =
          Flux.interval(Duration.ofNanos(PROGRESS_NANOS))
              .onBackpressureDrop()
              .flatMap(tick -> line.apply(count.get()), 1)
              .subscribe(text -> err.println(printable(text)));
    }

    private void interrupt() {
      command.interrupt();
      try {
        if (!closed.await(30, TimeUnit.SECONDS)) {
          err.println("the command has not stopped; it may leave a temporary file");
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    @Override
    public void accept(long value) {
      count.set(value);
    }

    @Override
    public void close() {
      lines.dispose();
      closed.countDown();
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException shuttingDown) {
        // The hook is running, and returns now.
      }
    }
  }

  /** Waits for work that may take long. */
  <T> Optional<T> await(String activity, Mono<T> work) {
    return await(Mono.just(activity + " ..."), work);
  }

  /** Waits for work, and subscribes to a description of its state for each line of progress. */
  <T> Optional<T> await(Mono<String> state, Mono<T> work) {
    Progress progress = new Progress(count -> state);
    try (progress) {
      return work.blockOptional();
    }
  }

  /** Keeps only the first rows of a table for people, and adds the number of the others. */
  void shortenTable(ObjectNode result, String name) {
    if (!json && result.get(name) instanceof ArrayNode rows && rows.size() > MAX_LISTED) {
      result.put(name + "NotShown", rows.size() - MAX_LISTED);
      result.putArray(name).addAll(rows.valueStream().limit(MAX_LISTED).toList());
    }
  }

  /** Prints a sentence for people, or the fields for scripts. */
  void done(String sentence, ObjectNode fields) {
    out.println(json ? fields : printable(sentence));
  }

  /** Prints an object's values line by line, and then its arrays of objects as tables. */
  void print(ObjectNode result) {
    if (json) {
      out.println(result);
      return;
    }
    List<List<String>> values = new ArrayList<>();
    List<JsonNode> tables = new ArrayList<>();
    for (Map.Entry<String, JsonNode> field : result.properties()) {
      if (field.getValue().path(0).isObject()) {
        tables.add(field.getValue());
      } else {
        values.add(List.of(words(field.getKey()) + ":", cell(field.getValue())));
      }
    }
    align(values);
    for (JsonNode table : tables) {
      List<List<String>> rows = new ArrayList<>();
      rows.add(
          table.get(0).properties().stream()
              .map(field -> words(field.getKey()).toUpperCase(Locale.ROOT))
              .toList());
      table.forEach(
          row -> rows.add(row.properties().stream().map(field -> cell(field.getValue())).toList()));
      out.println();
      align(rows);
    }
  }

  private void align(List<List<String>> rows) {
    int[] widths = new int[rows.isEmpty() ? 0 : rows.get(0).size()];
    rows.forEach(row -> Arrays.setAll(widths, i -> Math.max(widths[i], row.get(i).length())));
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < widths.length; i++) {
        line.append(row.get(i)).append(" ".repeat(widths[i] - row.get(i).length() + 2));
      }
      out.println(line.toString().stripTrailing());
    }
  }

  private static String words(String key) {
    return key.replaceAll("([A-Z])", " $1").toLowerCase(Locale.ROOT);
  }

  private static String cell(JsonNode value) {
    if (value.isNull() || (value.isArray() && value.isEmpty())) {
      return "-";
    }
    if (value.isContainer()) {
      List<String> parts = new ArrayList<>();
      value.forEach(part -> parts.add(cell(part)));
      return value.isArray() ? shorten(parts) : String.join(" ", parts);
    }
    return value.isBoolean() ? (value.asBoolean() ? "yes" : "no") : printable(value.asString());
  }

  /** Returns the first elements of a list, and the number of the others. */
  static String shorten(List<?> all) {
    return all.stream().limit(MAX_LISTED).map(String::valueOf).collect(Collectors.joining(", "))
        + (all.size() > MAX_LISTED ? " and " + (all.size() - MAX_LISTED) + " more" : "");
  }

  /** Keeps text from a member or a file from controlling the terminal. */
  static String printable(String text) {
    return text.replaceAll("\\p{Cc}", " ");
  }
}
