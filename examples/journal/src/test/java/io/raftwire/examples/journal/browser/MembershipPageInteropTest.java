// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.journal.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.LocatorAssertions.IsInViewportOptions;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ViewportSize;
import io.raftwire.examples.journal.Members;
import io.raftwire.metrics.browser.Chromium;
import io.raftwire.testkit.TcpProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Watches in a real browser how a process of the journal joins by a snapshot, and is removed. */
@Tag("interop")
@Tag("extended")
@Timeout(600)
class MembershipPageInteropTest {

  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final Pattern MEBIBYTES = Pattern.compile("[\\d.]+ MiB( total)?$");
  private static final List<ViewportSize> SCREENS =
      List.of(new ViewportSize(360, 640), new ViewportSize(1280, 720));

  /** Throws for what an ordinary change must not cause. The totals are kept through a reload. */
  private static final String WATCH =
      """
      setInterval(() => {
        const css = (element, name) => getComputedStyle(element).getPropertyValue(name);
        for (const element of document.querySelectorAll('[data-state], [data-tone]')) {
          if (element.checkVisibility() && css(element, '--state') === css(element, '--bad')) {
            throw new Error('red: ' + element.outerHTML);
          }
        }
        for (const {textContent} of document.querySelectorAll('#verdict, #timeline li')) {
          if (/ cut|saturated|unreachable/.test(textContent)) throw new Error(textContent);
        }
        for (const {id, title} of document.querySelectorAll('#sent[title], #received[title]')) {
          const total = Number(title.replace(/\\D/g, ''));
          if (total < sessionStorage[id]) throw new Error(`${id} has fallen to ${total}`);
          sessionStorage[id] = total;
        }
      }, 200);
      """;

  private final List<String> errors = new CopyOnWriteArrayList<>();

  @Test
  void aJoinAndARemovalAreOrdinaryAndKeepTheirBytes(@TempDir Path directory) throws IOException {
    PlaywrightAssertions.setDefaultAssertionTimeout((double) PATIENCE.toMillis());
    try (Chromium chromium = new Chromium();
        Members members = new Members(directory);
        TcpProxy toJoiner = new TcpProxy(members.peerPort(4))) {
      for (int id = 1; id <= 4; id++) {
        members.start(id);
      }
      members.found();
      compactTheLog(members);
      Page first = open(chromium, members, 1);
      assertThat(first.locator("#verdict")).containsText("3 of 3 members are ready");
      Locator role = first.locator("#members tbody tr:has(td:text-is('leader')) th");
      int leader = Integer.parseInt(role.textContent().replace("peer ", ""));
      first.close();
      Page page = open(chromium, members, leader);
      Page joiner = open(chromium, members, 4);
      List<String> colors = colors(page);

      toJoiner.trickle(16 << 10, Duration.ofMillis(250));
      Mono.fromRunnable(() -> members.call(leader, "PUT", "/members/4", toJoiner.url()))
          .subscribeOn(Schedulers.boundedElastic())
          .subscribe();
      assertThat(page.locator("#snapshots li")).containsText("to 4");
      assertThat(page.locator("#verdict")).containsText("receives a snapshot");
      assertThat(total(joiner, leader, "received")).containsText(Pattern.compile("\\d{3} KiB|MiB"));
      assertThat(row(joiner, leader)).hasAttribute("data-state", "not added yet");
      assertBytesOnFirstScreen(page, "joining");
      assertBytesOnFirstScreen(joiner, "joiner");
      toJoiner.trickle(64 << 10, Duration.ZERO);
      assertThat(page.locator("#verdict")).containsText("4 of 4 members are ready");
      assertThat(joiner.locator("#verdict")).containsText("4 of 4 members are ready");

      assertThat(total(joiner, leader, "received")).hasText(MEBIBYTES);
      assertThat(joiner.locator("#bytes tr[data-state='not a peer']", text("MiB"))).hasCount(0);
      assertOneFigureForTheSnapshot(joiner, leader);
      joiner.close();

      String color = row(page, 4).getAttribute("style");
      await()
          .atMost(PATIENCE)
          .until(() -> members.call(leader, "DELETE", "/members/4", "").startsWith("200 "));
      assertThat(row(page, 4)).hasAttribute("data-state", "removed");
      assertThat(page.locator("#verdict")).containsText("3 of 3 members are ready");
      assertThat(page.locator("#peers")).containsText("2 of 2");
      page.reload();
      assertThat(total(page, 4, "sent")).hasText(MEBIBYTES);
      assertThat(legend(page)).containsText("peer 4 (removed)");
      assertThat(colors(page)).containsAll(colors).contains(color).doesNotHaveDuplicates();
      assertBytesOnFirstScreen(page, "removed");

      assertBackKeepsTheSwitches(page, members.uri(leader, "/ready").toString());
      assertThat(errors).isEmpty();

      members.kill(leader);
      assertThat(page.locator("#live")).hasText("no connection");
      assertThat(page.locator("#role")).isHidden();
      assertThat(page.locator("#sent strong")).hasText("–");
      assertThat(page.locator("#dashboard [data-state=connected]:visible")).hasCount(0);
      assertThat(total(page, 4, "sent")).hasText(MEBIBYTES);
      page.screenshot(
          new Page.ScreenshotOptions().setPath(Path.of("target", "dead.png")).setFullPage(true));
    }
  }

  /** After a restart, a member's log begins at its snapshot. */
  private static void compactTheLog(Members members) throws IOException {
    for (int i = 0; i < 40; i++) {
      write(members, 250_000);
    }
    List<Integer> founders = List.of(1, 2, 3);
    founders.forEach(members::kill);
    for (int id : founders) {
      members.start(id);
    }
    write(members, 1);
  }

  private static void write(Members members, int bytes) {
    await()
        .atMost(PATIENCE)
        .pollDelay(Duration.ZERO)
        .pollInSameThread()
        .until(() -> members.call(1, "POST", "/lines", "x".repeat(bytes)).startsWith("200 "));
  }

  private static void assertOneFigureForTheSnapshot(Page joiner, int sender) {
    joiner.getByText("By class").click();
    Locator channel = joiner.locator("#links tr[data-key$=' %d snapshot'] td".formatted(sender));
    Locator received = channel.nth(4);
    assertThat(received).hasText(MEBIBYTES);
    Locator cell = joiner.locator("#matrix tbody tr").nth(sender - 1).locator("td").last();
    assertThat(cell).containsText("snapshot " + received.textContent());
  }

  private static void assertBackKeepsTheSwitches(Page page, String elsewhere) {
    page.getByText("By class").click();
    page.getByText("1 min", new Page.GetByTextOptions().setExact(true)).click();
    page.navigate(elsewhere);
    page.goBack();
    assertThat(page.locator("input[value=class]")).isChecked();
    assertThat(page.locator("input[value='60']")).isChecked();
    assertThat(legend(page)).containsText("heartbeat: ");
    page.getByText("By peer").click();
    assertThat(legend(page)).containsText("peer 4");
  }

  /** Also takes a screenshot for each screen and theme. */
  private static void assertBytesOnFirstScreen(Page page, String name) {
    for (ViewportSize screen : SCREENS) {
      page.setViewportSize(screen.width, screen.height);
      assertThat(page.locator("#bytes")).isInViewport(new IsInViewportOptions().setRatio(1));
      assertThat(page.evaluate("document.documentElement.scrollWidth")).isEqualTo(screen.width);
      for (ColorScheme scheme : List.of(ColorScheme.DARK, ColorScheme.LIGHT)) {
        page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(scheme));
        Path file = Path.of("target", "%s-%d-%s.png".formatted(name, screen.width, scheme));
        page.screenshot(new Page.ScreenshotOptions().setPath(file));
      }
    }
  }

  private static List<String> colors(Page page) {
    assertThat(page.locator("#bytes tr[data-state=connected]")).hasCount(2);
    return page.locator("#bytes tbody tr:not([data-state='not a peer'])").all().stream()
        .map(row -> row.getAttribute("style"))
        .toList();
  }

  private static Locator row(Page page, int peer) {
    return page.locator("#bytes tr[data-key=' %d']".formatted(peer));
  }

  private static Locator total(Page page, int peer, String direction) {
    return row(page, peer).locator("td span").nth(direction.equals("sent") ? 0 : 1);
  }

  private static Locator legend(Page page) {
    return page.locator("figure", text("Bytes sent")).locator(".legend");
  }

  private static Page.LocatorOptions text(String text) {
    return new Page.LocatorOptions().setHasText(text);
  }

  private Page open(Chromium chromium, Members members, int id) {
    await().atMost(PATIENCE).until(() -> !members.call(id, "GET", "/ready", "").equals("down"));
    Page page = chromium.browser.newPage();
    page.setDefaultTimeout((double) PATIENCE.toMillis());
    page.onPageError(errors::add);
    page.addInitScript(WATCH);
    page.navigate(members.uri(id, "/dashboard").toString());
    return page;
  }
}
