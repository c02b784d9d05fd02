// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.snippets;

import static io.raftwire.examples.snippets.Documents.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the relative links and the anchors of all Markdown files, as GitHub resolves them. */
class MarkdownLinksTest {

  private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
  private static final Pattern CODE_SPAN = Pattern.compile("`[^`]*`");
  private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} +(.*?) *$");

  private static final Pattern MANUAL = Pattern.compile("core/docs/[\\w-]+\\.md(#[\\w-]+)?");

  /** Matches the target of an inline link, an image, or a reference definition. */
  private static final Pattern LINK = Pattern.compile("(?m)(?:]\\(|^\\[[^]]+]: +)([^)\\s]+)");

  @Test
  void everyLinkResolves() throws IOException {
    assertThat(Documents.below(ROOT))
        .contains(ROOT.resolve("README.md"), ROOT.resolve(".github/CONTRIBUTING.md"));
    assertThat(brokenLinks(ROOT)).isEmpty();
  }

  @Test
  void everyPageOfTheManualIsOneClickFromTheReadme() throws IOException {
    String readme = Files.readString(ROOT.resolve("README.md"));

    assertThat(Documents.below(ROOT.resolve("core/docs")))
        .isNotEmpty()
        .allMatch(page -> readme.contains("](core/docs/" + page.getFileName() + ")"));
  }

  @Test
  void everyPageThatAnErrorOrACommentNamesExists() throws IOException {
    List<String> named = new ArrayList<>();
    for (Path source : Documents.below(ROOT, ".java")) {
      MANUAL.matcher(Files.readString(source)).results().forEach(page -> named.add(page.group()));
    }
    assertThat(named).isNotEmpty();
    for (String page : named) {
      assertThat(resolves(ROOT, ROOT.resolve("README.md"), URI.create(page))).as(page).isTrue();
    }
  }

  @Test
  void everyAlertNamesItsRunbook() throws IOException {
    String guide = "core/docs/alerts.md";
    Set<String> anchors = anchors(ROOT.resolve(guide));
    Path rules = ROOT.resolve("metrics/transport/src/main/resources/META-INF/raftwire/alerts.yml");
    assertThat(List.of(Files.readString(rules).split("- alert: ", -1)).stream().skip(1))
        .isNotEmpty()
        .allSatisfy(
            rule -> {
              String anchor =
                  rule.substring(0, rule.indexOf('\n')).strip().toLowerCase(Locale.ROOT);
              assertThat(rule).contains("runbook: \"" + guide + "#" + anchor + "\"");
              assertThat(anchors).contains(anchor);
            });
  }

  @Test
  void brokenLinksAreReported(@TempDir Path root) throws IOException {
    Files.writeString(
        root.resolve("b.md"),
        """
        # When `apply` throws, etc.
        ## Tests
        ## Tests
        ```sh
        # comment
        ```
        """);
    Files.writeString(
        root.resolve("a.md"),
        """
        # Top
        [good](#top) [good](b.md#when-apply-throws-etc) [good](b.md#tests-1) [good](.)
        [external](https://example.com/none#none) `[code](none.md)`
        [bad](#tests) [`bad`](b.md#comment) ![bad](none.png) [bad](B.md) [bad](..)

        [reference]: b.md#tests-2
        """);

    assertThat(brokenLinks(root))
        .containsExactly(
            "a.md: #tests",
            "a.md: b.md#comment",
            "a.md: none.png",
            "a.md: B.md",
            "a.md: ..",
            "a.md: b.md#tests-2");
  }

  private static List<String> brokenLinks(Path root) throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path document : Documents.below(root)) {
      String text = CODE_SPAN.matcher(withoutCodeBlocks(document)).replaceAll("");
      for (Matcher link = LINK.matcher(text); link.find(); ) {
        URI uri = URI.create(link.group(1));
        if (!uri.isAbsolute() && !resolves(root, document, uri)) {
          broken.add(root.relativize(document) + ": " + uri);
        }
      }
    }
    return broken;
  }

  private static boolean resolves(Path root, Path document, URI uri) throws IOException {
    Path target =
        uri.getPath().isEmpty() ? document : document.resolveSibling(uri.getPath()).normalize();
    if (!target.startsWith(root) || !Files.exists(target)) {
      return false;
    }
    // GitHub distinguishes upper and lower case, even if this file system does not.
    String name = String.valueOf(target.getFileName());
    if (!target.toRealPath(LinkOption.NOFOLLOW_LINKS).toString().endsWith(name)) {
      return false;
    }
    Path page = Files.isDirectory(target) ? target.resolve("README.md") : target;
    return uri.getFragment() == null
        || (Files.exists(page) && anchors(page).contains(uri.getFragment()));
  }

  private static Set<String> anchors(Path document) throws IOException {
    Set<String> anchors = new HashSet<>();
    for (Matcher heading = HEADING.matcher(withoutCodeBlocks(document)); heading.find(); ) {
      String title = heading.group(1).toLowerCase(Locale.ROOT);
      String base = title.replaceAll("]\\([^)]*\\)|[^\\p{L}\\p{N} _-]", "").replace(' ', '-');
      String anchor = base;
      for (int repeat = 1; !anchors.add(anchor); repeat++) {
        anchor = base + "-" + repeat;
      }
    }
    return anchors;
  }

  private static String withoutCodeBlocks(Path document) throws IOException {
    return CODE_BLOCK.matcher(Files.readString(document)).replaceAll("");
  }
}
