// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.journal.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.ColorScheme;
import io.raftwire.examples.journal.Members;
import io.raftwire.metrics.browser.Chromium;
import io.raftwire.testkit.TcpProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/** Watches three processes of the journal in a real browser. */
@Tag("interop")
@Timeout(600)
class JournalPageInteropTest {

  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final List<String> errors = new CopyOnWriteArrayList<>();
  private final Map<Integer, TcpProxy> proxies = new HashMap<>();
  private final Disposable.Swap load = Disposables.swap();
  private Chromium chromium;
  private Members members;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    members = new Members(directory);
    chromium = new Chromium();
    PlaywrightAssertions.setDefaultAssertionTimeout((double) PATIENCE.toMillis());
    List.of(1, 2, 3).forEach(id -> proxies.put(id, members.proxy(id)));
    for (int id : proxies.keySet()) {
      members.start(id);
    }
    members.found();
    proxies.keySet().forEach(id -> write(id, 1));
  }

  @AfterEach
  void stop() throws IOException {
    load.dispose();
    members.close();
    proxies.values().forEach(TcpProxy::close);
    if (chromium != null) {
      chromium.close();
    }
  }

  @Test
  void showsAFollowersLoadAnElectionAndASnapshotAndListsThemAfterwards() throws Exception {
    Page first = open(1, 1280, ColorScheme.LIGHT);
    assertThat(first.locator("#members tbody td:nth-child(4)", text("follower"))).hasCount(2);
    assertThat(first.locator("#members tbody td:nth-child(5)"))
        .hasText(new String[] {"0", "0", "0"});
    assertThat(first.locator("#members thead th:visible"))
        .hasText(new String[] {"Member", "State", "Address", "Role", "Lag"});
    int leader = loadAFollower(first);
    int follower = leader % 3 + 1;
    int third = follower % 3 + 1;
    first.close();

    Page page = open(follower, 1280, ColorScheme.LIGHT);
    page.getByText("By class").click();
    assertThat(page.locator("figure", text("Bytes sent")).locator(".legend"))
        .containsText("proposal: ");

    members.kill(leader);
    String cut = "Member %d: the link to %d was cut".formatted(third, leader);
    assertThat(page.locator("#timeline")).containsText(cut);
    Locator others = page.locator("#members tbody tr:not([data-state=down]) td:nth-child(4)");
    assertThat(others.filter(new Locator.FilterOptions().setHasText("leader"))).hasCount(1);
    String election = "Election: the leader is [%d%d] in term".formatted(follower, third);
    assertThat(page.locator("#timeline")).containsText(Pattern.compile(election));

    // A compaction spares the last 5,000 entries.
    for (int i = 0; i < 5_000; i++) {
      write(follower, 1);
    }
    // The transfer of this state takes about two minutes, until the proxy is released.
    for (int i = 0; i < 60; i++) {
      write(follower, 500_000);
    }
    proxies.get(leader).trickle(64 << 10, Duration.ofMillis(250));
    members.start(leader);
    String snapshot = "Snapshot from [%d%d] to %d: [\\d.]+ MiB".formatted(follower, third, leader);
    Locator transfer = page.locator("#snapshots li");
    assertThat(transfer).hasText(Pattern.compile(snapshot + " of [\\d.]+ MiB"));
    double begun = progress(transfer);
    await().pollInSameThread().atMost(PATIENCE).until(() -> progress(transfer) != begun);
    assertThat(progress(transfer)).isStrictlyBetween(0.0, 1.0);
    assertThat(page.locator("#members tbody tr").nth(leader - 1)).containsText("catching up");
    assertThat(page.locator("figure", text("Lag in entries")).locator(".legend"))
        .containsText(Pattern.compile("peer " + leader + ": [1-9]"));
    screenshot(page, "in-transit");
    proxies.get(leader).trickle(64 << 10, Duration.ZERO);
    assertThat(page.locator("#members tbody tr[data-state=connected]")).hasCount(3);
    assertThat(transfer).hasCount(0);
    page.close();

    for (ColorScheme scheme : List.of(ColorScheme.LIGHT, ColorScheme.DARK)) {
      int width = scheme == ColorScheme.DARK ? 360 : 1280;
      Page later = open(third, width, scheme);
      assertThat(later.locator("#timeline")).containsText(Pattern.compile(snapshot));
      assertThat(later.locator("#timeline")).containsText(Pattern.compile(election));
      assertThat(later.locator("#timeline"))
          .containsText("Member %d: the link to %d was cut".formatted(follower, leader));
      later.getByText("By class").click();
      assertThat(cell(later, follower, leader))
          .containsText(Pattern.compile("proposal [\\d.]+\\s[KM]iB"));
      assertThat(later.evaluate("document.documentElement.scrollWidth")).isEqualTo(width);
      screenshot(later, "afterwards-" + width);
      later.close();
    }
    assertThat(errors).isEmpty();
  }

  private void write(int id, int bytes) {
    await()
        .atMost(PATIENCE)
        .pollDelay(Duration.ZERO)
        .until(() -> members.call(id, "POST", "/lines", "x".repeat(bytes)).startsWith("200 "));
  }

  /** Loads the member after the leader until the page shows it, and returns that leader. */
  private int loadAFollower(Page page) {
    AtomicInteger leader = new AtomicInteger(1);
    load.update(
        Flux.interval(Duration.ofMillis(100))
            .onBackpressureDrop()
            .publishOn(Schedulers.boundedElastic(), 1)
            .subscribe(
                n -> members.call(leader.get() % 3 + 1, "POST", "/lines", "x".repeat(20_000))));
    // On a busy machine, the leader may change meanwhile.
    await()
        .pollInSameThread()
        .atMost(PATIENCE)
        .untilAsserted(
            () -> {
              List<String> roles = page.locator("#members tbody td:nth-child(4)").allTextContents();
              assertThat(roles).containsOnlyOnce("leader");
              leader.set(roles.indexOf("leader") + 1);
              int follower = leader.get() % 3 + 1;
              assertThat(cell(page, follower, leader.get()).textContent())
                  .contains("mostly proposal");
              assertThat(cell(page, leader.get(), follower).textContent())
                  .contains("mostly append");
            });
    return leader.get();
  }

  private static double progress(Locator transfer) {
    return Double.parseDouble(transfer.locator("progress").getAttribute("value"));
  }

  private static Locator cell(Page page, int from, int to) {
    return page.locator("#matrix tbody tr").nth(from - 1).locator("td").nth(to - 1);
  }

  private static Page.LocatorOptions text(String text) {
    return new Page.LocatorOptions().setHasText(text);
  }

  private static void screenshot(Page page, String name) {
    Path file = Path.of("target", name + ".png");
    page.screenshot(new Page.ScreenshotOptions().setPath(file).setFullPage(true));
  }

  private Page open(int id, int width, ColorScheme scheme) {
    Page page =
        chromium.browser.newPage(
            new Browser.NewPageOptions().setViewportSize(width, 844).setColorScheme(scheme));
    page.onPageError(errors::add);
    page.navigate(members.uri(id, "/dashboard").toString());
    return page;
  }
}
