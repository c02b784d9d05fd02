// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.snippets;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles every {@code java} block of every document.
 *
 * <p>A block that starts with an annotation, a modifier or a type declaration holds the members of
 * a class; any other block holds statements. It can use the fields of {@link Fixture}, the {@link
 * #IMPORTS}, and its own imports at its top. A line with only "…" stands for omitted code.
 */
@Tag("long")
class ReadmeSnippetsTest {

  private static final String IMPORTS =
      Stream.of(
              "static org.junit.jupiter.api.Assertions.*",
              "io.etcd.jetcd.Client",
              "io.micrometer.core.instrument.MeterRegistry",
              "io.micrometer.core.instrument.simple.SimpleMeterRegistry",
              "io.raftwire.*",
              "io.raftwire.examples.etcd.*",
              "io.raftwire.examples.etcd.client.*",
              "io.raftwire.examples.etcd.server.EtcdReplica",
              "io.raftwire.examples.learner.cluster.*",
              "io.raftwire.examples.learner.node.*",
              "io.raftwire.group.*",
              "io.raftwire.http.*",
              "io.raftwire.http.client.*",
              "io.raftwire.http.config.*",
              "io.raftwire.http.multiplex.*",
              "io.raftwire.http.tls.*",
              "io.raftwire.metrics.*",
              "io.raftwire.metrics.dashboard.*",
              "io.raftwire.metrics.driver.*",
              "io.raftwire.metrics.node.*",
              "io.raftwire.multiplex.*",
              "io.raftwire.raft.CompactedException",
              "io.raftwire.raft.catalog.*",
              "io.raftwire.raft.client.*",
              "io.raftwire.raft.driver.*",
              "io.raftwire.raft.node.*",
              "io.raftwire.raft.host.*",
              "io.raftwire.raft.admin.*",
              "io.raftwire.raftpb.*",
              "io.raftwire.simulation.*",
              "io.raftwire.testing.*",
              "java.io.*",
              "java.net.URI",
              "java.nio.file.*",
              "java.time.*",
              "java.util.*",
              "org.junit.jupiter.api.Test",
              "org.junit.jupiter.api.extension.RegisterExtension",
              "reactor.core.publisher.*",
              "reactor.util.retry.Retry")
          .map(name -> "import " + name + ";")
          .collect(joining());

  private static final Pattern BLOCK =
      Pattern.compile("(?ms)^ *```java\\b[^\n]*\n((?:\\s*import [^\n]*\n)*)(.*?)^ *```");
  private static final Pattern MEMBERS =
      Pattern.compile("\\s*(//.*\\s*)*(@|(public|private|static|class|interface|record|enum) )");

  /** The blocks of these pages need Spring, or build on each other. Their own tests run them. */
  private static final Set<String> TESTED_ELSEWHERE =
      Set.of("core/docs/compose.md", "core/docs/spring.md", "core/docs/spring-operations.md");

  @TempDir private Path dir;

  @Test
  void everySnippetCompiles() throws IOException {
    List<Snippet> snippets = snippets(Documents.ROOT);

    assertThat(snippets)
        .extracting(Snippet::getName)
        .contains("README.md", "core/docs/monitoring.md");
    assertThat(errors(snippets)).isEmpty();
    assertThat(InternalApiUses.in(snippets)).isEmpty();
  }

  @Test
  void aWrongSnippetIsReportedWithItsLine() throws IOException {
    Files.writeString(
        Files.createDirectory(dir.resolve("module")).resolve("README.md"),
        """
        # Title

        ```java
        import java.util.concurrent.Executor;

        Executor executor = Runnable::run;
        …
        node.noSuchMethod();
        ```
        """);

    assertThat(errors(snippets(dir))).singleElement().asString().startsWith("module/README.md:8:");
  }

  @Test
  void aUseOfInternalApiIsFoundDespiteAMissingDependency() throws IOException {
    Files.writeString(
        dir.resolve("README.md"),
        """
        ```java
        import no.such.Dependency;

        Dependency.accept(TransportFactory.SENDER);
        TransportRecorder.noop().report().block();
        new io.raftwire.raft.MemoryStorage().lastIndex();
        Runnable local = () -> { abstract class Own implements TransportRecorder {
          public void partitions(java.util.function.BiPredicate<MemberId, PeerRecorder.Direction> p) {}
        }};
        ```
        """);

    assertThat(InternalApiUses.in(snippets(dir)))
        .map(use -> use.replaceAll("\\(.*", ""))
        .containsExactly("README.md: SENDER", "README.md: partitions", "README.md: report");
  }

  private static List<Snippet> snippets(Path root) throws IOException {
    List<Snippet> snippets = new ArrayList<>();
    for (Path readme : Documents.below(root)) {
      String text = Files.readString(readme);
      String name = root.relativize(readme).toString().replace('\\', '/');
      if (TESTED_ELSEWHERE.contains(name)) {
        continue;
      }
      for (Matcher block = BLOCK.matcher(text); block.find(); ) {
        String code = block.group(2).replaceAll("(?m)^ *…$", "");
        code = code.replaceAll("(?m)^(?=(public )?(final |abstract )?class )", "static ");
        // The wrapper adds no line, so that the compiler reports the README's line numbers.
        String source =
            "package io.raftwire.examples.snippets;%s%s%s class Snippet%d extends Fixture {%s}"
                .formatted(
                    IMPORTS,
                    text.substring(0, block.start(1)).replaceAll("[^\n]", ""),
                    block.group(1),
                    snippets.size(),
                    MEMBERS.matcher(code).lookingAt()
                        ? code
                        : "void run() throws Exception {" + code + "}");
        snippets.add(new Snippet(name, snippets.size(), source));
      }
    }
    return snippets;
  }

  private List<String> errors(List<Snippet> snippets) throws IOException {
    JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
    DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
    List<String> options = List.of("-proc:none", "-d", dir.toString());
    try (var files = javac.getStandardFileManager(null, Locale.ROOT, UTF_8)) {
      javac.getTask(null, files, diagnostics, options, null, snippets).call();
    }
    return diagnostics.getDiagnostics().stream()
        .filter(diagnostic -> diagnostic.getKind() == Diagnostic.Kind.ERROR)
        .map(Object::toString)
        .toList();
  }

  private static final class Snippet extends SimpleJavaFileObject {
    private final String readme;
    private final String source;

    Snippet(String readme, int number, String source) {
      super(URI.create("snippet:///Snippet" + number + ".java"), Kind.SOURCE);
      this.readme = readme;
      this.source = source;
    }

    @Override
    public String getName() {
      return readme;
    }

    @Override
    public CharSequence getCharContent(boolean ignoreEncodingErrors) {
      return source;
    }
  }
}
