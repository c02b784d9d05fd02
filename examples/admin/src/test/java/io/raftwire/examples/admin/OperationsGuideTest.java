// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.raftwire.examples.counter.Counter;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.host.RaftHost;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** Follows the runbooks for nodes and for hosts, and compares the output with theirs. */
@Tag("long")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "the runbooks are written for Bash")
class OperationsGuideTest {

  private static final String JAVA =
      "\"$JAVA\" -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-PrintWarnings"
          + " -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote ";

  private static final int GROUPS = 6;

  private final Map<Integer, RaftHost<Long, Long, Lab.Sum>> hosts = new ConcurrentHashMap<>();

  // While the load runs, only the writer's thread accesses these three.
  private final long[] sums = new long[GROUPS];
  private long[] backedUp = new long[GROUPS];
  private int writes;

  private String cluster = "";

  @TempDir private Path dir;

  @Test
  @Tag("extended")
  void theRunbooksForNodesWorkAsWritten() throws Exception {
    String page = RunbookStep.page("runbooks-node.md");
    List<RunbookStep> steps = new ArrayList<>(RunbookStep.in(page));
    String dump = "raftwire-admin dump --from 52113900405 --to 52113900405 counter-1\n";
    assertThat(page).contains(dump);
    // Each cluster has indexes of its own.
    String index =
        "index=$(raftwire-admin dump counter-1 | sed -n 's/^index \\([0-9]*\\) .*/\\1/p' | tail -1)\n";
    steps.add(1, new RunbookStep(index + dump.replace("52113900405", "$index"), List.of()));

    assertThat(runInBash("nodes.sh", steps))
        .containsPattern("index \\d+  term")
        .contains("Removed member");
  }

  @Test
  @Tag("extended")
  void theRunbooksForHostsWorkAsWritten() throws Exception {
    List<RunbookStep> steps = RunbookStep.in(RunbookStep.page("runbooks-hosts.md"));

    assertThat(runInBash("hosts.sh", steps)).contains("Forced 6 groups");
  }

  /**
   * Interprets the commands in this JVM, which saves starting one for each. All groups get writes
   * until the backup, and one more after each status in which none has stopped.
   */
  @Test
  @Timeout(300)
  void theRunbooksForHostsLoseNoWriteUnderLoad() throws Exception {
    String page = RunbookStep.page("runbooks-hosts.md");
    // The last runbook starts a second cluster, which only Bash does.
    page = page.substring(0, page.indexOf("\n## Recover a group from an old directory"));
    ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
    try (Lab lab = new Lab(dir, false)) {
      Future<?> load = null;
      for (RunbookStep step : RunbookStep.in(page)) {
        StringBuilder output = new StringBuilder();
        for (String line : step.commands().lines().toList()) {
          if (line.startsWith("raftwire-admin backup ") && load != null) {
            // A backup lacks the later writes.
            assertThat(load).isNotDone();
            load.cancel(false);
            writer.submit(this::writeToAllGroups).get();
            backedUp = sums.clone();
          }
          String printed = interpret(lab, line, step);
          output.append(printed.replace(dir + "/", ""));
          if (line.startsWith("raftwire-admin group create ")) {
            load = writer.scheduleWithFixedDelay(this::writeToAllGroups, 0, 20, MILLISECONDS);
          } else if (line.startsWith("raftwire-admin restore ")) {
            System.arraycopy(backedUp, 0, sums, 0, GROUPS);
          } else if (line.startsWith("raftwire-admin group restore ")) {
            Arrays.stream(line.substring(line.lastIndexOf(' ') + 1).split(",", -1))
                .mapToInt(Integer::parseInt)
                .forEach(group -> sums[group] = backedUp[group]);
          } else if (printed.matches("(?s).*\nstopped: +-\n.*") && load != null) {
            writer.submit(this::writeToAllGroups).get();
            if (load.isCancelled()) {
              // A force keeps only the writes that have reached a survivor.
              Flux.fromIterable(hosts.values())
                  .flatMapIterable(host -> host.replicas().values())
                  .flatMap(node -> node.read(state -> state.sum))
                  .blockLast(Lab.PATIENCE);
            }
          }
          if (line.contains("--check") && line.contains("$(url 6)")) {
            assertThat(lab.json("status", "@6").get("hosts").findValuesAsString("replicas"))
                .containsExactly("3", "3", "3", "3", "3", "3");
          }
        }
        // The load changes the sums that "add" would print.
        if (!step.commands().matches("(?ms).*^add .*")) {
          assertThat(step.missingIn(output.toString())).as("%s%s", step, output).isEmpty();
        }
      }
      assertThat(load).isCancelled();
    } finally {
      writer.shutdownNow();
    }
  }

  /** Adds 1 to each group. A result shows if an earlier write was lost or applied twice. */
  private void writeToAllGroups() {
    String requestId = "write-" + ++writes;
    Arrays.setAll(sums, group -> sums[group] + 1);
    // The runbooks stop and replace hosts, so a request may fail or hang on the chosen one.
    Retry elsewhere =
        Retry.fixedDelay(Long.MAX_VALUE, Duration.ofMillis(20))
            .filter(e -> e instanceof RequestException || e instanceof TimeoutException);
    List<Long> results =
        Flux.range(0, GROUPS)
            .flatMapSequential(
                group ->
                    Mono.defer(() -> anyHost().group(group).propose(requestId, 1L))
                        .timeout(Duration.ofSeconds(3))
                        .retryWhen(elsewhere))
            .collectList()
            .block(Lab.PATIENCE);
    assertThat(results).isEqualTo(Arrays.stream(sums).boxed().toList());
  }

  private RaftHost<Long, Long, Lab.Sum> anyHost() {
    List<RaftHost<Long, Long, Lab.Sum>> all = List.copyOf(hosts.values());
    return all.get(ThreadLocalRandom.current().nextInt(all.size()));
  }

  /** Returns what the line prints. */
  private String interpret(Lab lab, String line, RunbookStep step) throws IOException {
    if (line.startsWith("CLUSTER=")) {
      cluster = lab.json("status", "@1").get("cluster").asString();
      return "";
    }
    String command =
        Pattern.compile("\\$\\(url (\\d)\\)|\\$CLUSTER|host-\\d\\S*|\\S+\\.backup|\\bformer\\b")
            .matcher(line.replaceFirst("^until (.*); do sleep \\d; done$", "until $1"))
            .replaceAll(found -> expand(lab, found));
    List<String> words = List.of(command.split(" ", -1));
    List<String> rest = words.subList(1, words.size());
    switch (words.get(0)) {
      case "add" -> {}
      case "start" -> rest.forEach(n -> start(lab, Integer.parseInt(n)));
      case "stop" -> rest.forEach(n -> remove(n).stop().block(Lab.PATIENCE));
      case "crash" -> rest.forEach(n -> remove(n).kill().block(Lab.PATIENCE));
      case "cp" -> Files.copy(Path.of(rest.get(0)), Path.of(rest.get(1)));
      case "rm" -> moveAway(rest.subList(1, rest.size()));
      case "mkdir" -> Files.createDirectory(Path.of(rest.get(0)));
      case "mv" -> moveAway(rest.subList(0, rest.size() - 1));
      case "raftwire-admin" -> {
        return step.isRepeatable()
            ? repeat(lab, rest, output -> step.missingIn(output).isEmpty())
            : lab.ok(rest.toArray());
      }
      case "until" -> {
        return repeat(lab, rest.subList(1, rest.size()), _ -> true);
      }
      default -> throw new AssertionError("command: " + line + " (expected: a known one)");
    }
    return "";
  }

  private void moveAway(List<String> directories) throws IOException {
    for (String name : directories) {
      Files.move(Path.of(name), Files.createTempDirectory(dir, "deleted").resolve("data"));
    }
  }

  private static String repeat(Lab lab, List<String> arguments, Predicate<String> accepted) {
    AtomicReference<Lab.Result> last = new AtomicReference<>();
    assertThatCode(
            () ->
                Lab.await(
                    () -> {
                      Lab.Result result = lab.run("", arguments.toArray());
                      last.set(result);
                      return result.code() == 0 && accepted.test(result.out());
                    }))
        .as(() -> arguments + ": " + last.get())
        .doesNotThrowAnyException();
    return Objects.requireNonNull(last.get()).out();
  }

  private void start(Lab lab, int n) {
    lab.hostSettings = builder -> builder.zone(List.of("c", "a", "b").get(n % 3));
    hosts.put(n, lab.host(n, n, "host-" + n, 1, 2, 3));
  }

  private RaftHost<Long, Long, Lab.Sum> remove(String n) {
    return Objects.requireNonNull(hosts.remove(Integer.valueOf(n)));
  }

  private String expand(Lab lab, MatchResult found) {
    String value;
    if (found.group(1) != null) {
      value = lab.url(Integer.parseInt(found.group(1)));
    } else if (found.group().equals("$CLUSTER")) {
      value = cluster;
    } else {
      value = dir.resolve(found.group()).toString();
    }
    return Matcher.quoteReplacement(value);
  }

  /** Runs steps in Bash, with a process for each member and each command. Returns the output. */
  private String runInBash(String script, List<RunbookStep> steps) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder("bash")
            .directory(dir.toFile())
            .redirectError(dir.resolve("bash.log").toFile());
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    builder
        .environment()
        .put("JAVA", Path.of(System.getProperty("java.home"), "bin", "java").toString());
    builder.environment().put("no_proxy", "127.0.0.1");

    StringBuilder all = new StringBuilder();
    Process bash = builder.start();
    try {
      run(bash, "set -e\ntrap 'kill -9 $(jobs -p) 2>/dev/null || true' EXIT\n" + functions(script));
      for (RunbookStep step : steps) {
        String output = run(bash, step.commands());
        for (int i = 0; i < 20 && step.isRepeatable() && !step.missingIn(output).isEmpty(); i++) {
          output = run(bash, step.commands());
        }
        assertThat(step.missingIn(output)).as(() -> step.commands() + logs()).isEmpty();
        all.append(output);
      }
    } finally {
      bash.descendants().forEach(ProcessHandle::destroyForcibly);
      bash.destroyForcibly();
    }
    return all.toString();
  }

  // The jars do not exist before the package phase, so the same classes run from the class path.
  private static String functions(String script) throws IOException {
    String functions =
        Files.readString(Path.of("practice", script))
            .replaceFirst("(?m)^EXAMPLES=.*", "")
            .replace(jar("admin"), JAVA + AdminTool.class.getName())
            .replace(jar("counter"), JAVA + Counter.class.getName())
            .replace(
                "java -XX:TieredStopAtLevel=1 -cp \"$EXAMPLES/shards/target/raftwire-shards.jar\"",
                JAVA)
            .replace("$EXAMPLES/admin", Path.of("").toAbsolutePath().toString());
    assertThat(functions).doesNotContain(".jar");
    return functions;
  }

  private static String jar(String name) {
    return "java -jar \"$EXAMPLES/%s/target/raftwire-%s.jar\"".formatted(name, name);
  }

  private String run(Process bash, String commands) throws IOException {
    Writer in = bash.outputWriter();
    in.write("{\n" + commands + "} </dev/null >step.log 2>&1\necho done\n");
    in.flush();
    BufferedReader out = bash.inputReader();
    FutureTask<Boolean> done = new FutureTask<>(() -> "done".equals(out.readLine()));
    Thread.ofVirtual().start(done);
    // The limit only detects a hang.
    assertThatCode(() -> assertThat(done.get(5, MINUTES)).isTrue())
        .as(() -> commands + logs())
        .doesNotThrowAnyException();
    return Files.readString(dir.resolve("step.log"));
  }

  private String logs() {
    StringBuilder text = new StringBuilder();
    try (Stream<Path> files = Files.list(dir)) {
      for (Path file : files.sorted().toList()) {
        if (file.getFileName().toString().endsWith(".log")) {
          text.append("\n==== ")
              .append(file.getFileName())
              .append('\n')
              .append(Files.readString(file));
        }
      }
    } catch (IOException e) {
      text.append(e);
    }
    return text.toString();
  }
}
