// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.journal.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.LocatorAssertions.IsInViewportOptions;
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
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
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
  private final Disposable.Composite limits = Disposables.composite();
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
    limits.dispose();
    members.close();
    proxies.values().forEach(TcpProxy::close);
    if (chromium != null) {
      chromium.close();
    }
  }

  @Test
  void theFirstLineNamesACutBetweenTheOtherTwoMembers() {
    int leader = awaitHealthy(open(1, 1280, ColorScheme.LIGHT));
    int follower = leader % 3 + 1;
    int third = follower % 3 + 1;
    Page page = open(third, 1280, ColorScheme.LIGHT);
    awaitHealthy(page);
    assertOnFirstScreen(page, "healthy");

    proxies.get(leader).hold((head, direction) -> isFrom(follower, head));
    proxies.get(follower).hold((head, direction) -> isFrom(leader, head));

    // On a busy machine, the leader may have changed.
    awaitVerdict(
        page,
        now ->
            now == third
                ? "The link between %d and %d is cut"
                    .formatted(Math.min(leader, follower), Math.max(leader, follower))
                : "Member %d has no leader: its link to %d is cut"
                    .formatted(leader + follower - now, now));
    assertThat(page.locator("#peers")).hasText("This member's links2 of 2connected");
    assertThat(page.locator("#timeline li", text("was cut"))).hasCount(1);
    assertOnFirstScreen(page, "cut");
    for (int id : List.of(leader, follower)) {
      Locator verdict = open(id, 360, ColorScheme.LIGHT).locator("#verdict");
      assertThat(verdict).containsText(" is cut");
      assertThat(verdict).hasAttribute("data-tone", "bad");
    }

    proxies.values().forEach(TcpProxy::flow);
    awaitHealthy(page);
    assertThat(errors).isEmpty();
  }

  @Test
  void theFirstLineNamesAThinLinkWhoseRateIsWhatItsReceiverGets() {
    int leader = awaitHealthy(open(1, 1280, ColorScheme.LIGHT));
    int follower = leader % 3 + 1;
    Page page = open(leader, 1280, ColorScheme.LIGHT);
    // Whichever member leads, the follower gets at most 98 KiB/s of entries.
    List.of(leader, follower % 3 + 1).forEach(sender -> limitEntries(sender, follower));
    load.update(
        Flux.interval(Duration.ofMillis(500))
            .onBackpressureDrop()
            .take(100)
            .publishOn(Schedulers.boundedElastic(), 1)
            .subscribe(n -> members.call(leader, "POST", "/lines", "x".repeat(400_000))));

    int sender =
        awaitVerdict(
            page,
            now ->
                "Member %d is (falling behind|lagging): its link from %d is saturated"
                    .formatted(follower, now));
    assertThat(page.locator("#members tbody tr").nth(follower - 1)).not().containsText("ready");
    Locator cell = cell(page, sender, follower);
    for (int second = 0; second < 6; second++) {
      String shown = cell.textContent();
      assertThat(shown).endsWith("mostly append").contains(" KiB/s");
      // A report may come just before or after one of the proxy's pieces.
      assertThat(Double.parseDouble(shown.substring(0, shown.indexOf(' ')))).isLessThan(150);
      page.waitForCondition(() -> !cell.textContent().equals(shown));
    }
    assertOnFirstScreen(page, "thin-link");
    assertThat(errors).isEmpty();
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
    String down = "Member %d is down; 2 of 3 members are ready, and member %d is the leader";
    awaitVerdict(page, now -> down.formatted(leader, now));
    String lost = "Member %d became unreachable".formatted(leader);
    assertThat(page.locator("#timeline li", text(lost))).hasCount(1);
    assertThat(page.locator("#timeline")).not().containsText("was cut");
    assertOnFirstScreen(page, "killed-leader");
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
    String catchingUp = "Member %d is catching up: it receives a snapshot from %d";
    awaitVerdict(page, now -> catchingUp.formatted(leader, now));
    assertOnFirstScreen(page, "snapshot");
    proxies.get(leader).trickle(64 << 10, Duration.ZERO);
    assertThat(page.locator("#members tbody tr[data-state=connected]")).hasCount(3);
    assertThat(transfer).hasCount(0);
    awaitHealthy(page);
    page.close();

    for (ColorScheme scheme : List.of(ColorScheme.LIGHT, ColorScheme.DARK)) {
      int width = scheme == ColorScheme.DARK ? 360 : 1280;
      Page later = open(third, width, scheme);
      assertThat(later.locator("#timeline")).containsText(Pattern.compile(snapshot));
      assertThat(later.locator("#timeline")).containsText(Pattern.compile(election));
      assertThat(later.locator("#timeline")).containsText(lost);
      assertThat(later.locator("#timeline")).containsText(leader + " is reachable again");
      later.getByText("By class").click();
      // The totals are those of the receiver, so they outlast the restart of the sender.
      assertThat(cell(later, leader, follower))
          .containsText(Pattern.compile("append [\\d.]+\\s[KM]iB"));
      assertThat(later.evaluate("document.documentElement.scrollWidth")).isEqualTo(width);
      screenshot(later, "afterwards-" + width);
      later.close();
    }
    assertThat(errors).isEmpty();
  }

  private static int awaitHealthy(Page page) {
    return awaitVerdict(page, "3 of 3 members are ready, and member %d is the leader"::formatted);
  }

  /** Waits until the first line matches the pattern for the current leader, and returns that. */
  private static int awaitVerdict(Page page, IntFunction<String> pattern) {
    AtomicInteger leader = new AtomicInteger();
    await()
        .pollInSameThread()
        .atMost(PATIENCE)
        .untilAsserted(
            () -> {
              List<String> roles = page.locator("#members tbody td:nth-child(4)").allTextContents();
              assertThat(roles).containsOnlyOnce("leader");
              leader.set(roles.indexOf("leader") + 1);
              assertThat(page.locator("#verdict").textContent())
                  .matches(pattern.apply(leader.get()));
            });
    return leader.get();
  }

  /** Checks that the verdict is the first line on a phone and a desktop, and takes screenshots. */
  private static void assertOnFirstScreen(Page page, String name) {
    for (ColorScheme scheme : List.of(ColorScheme.DARK, ColorScheme.LIGHT)) {
      page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(scheme));
      for (int width : List.of(360, 1280)) {
        page.setViewportSize(width, width == 360 ? 640 : 844);
        page.evaluate("scrollTo(0, 0)");
        Locator verdict = page.locator("#verdict");
        assertThat(verdict).isInViewport(new IsInViewportOptions().setRatio(1));
        assertThat(verdict.boundingBox().y).isLessThan(page.locator("h1").boundingBox().y);
        Path file = Path.of("target", "%s-%d-%s.png".formatted(name, width, scheme));
        page.screenshot(new Page.ScreenshotOptions().setPath(file).setFullPage(width > 360));
      }
    }
  }

  private static boolean isFrom(int id, String head) {
    return head.toLowerCase(Locale.ROOT).contains("x-server-from: " + id + "\r");
  }

  /** Lets one read of 64 KiB pass every 653 ms, on the stream that the receiver has dialled. */
  private void limitEntries(int sender, int receiver) {
    TcpProxy proxy = proxies.get(sender);
    AtomicBoolean open = new AtomicBoolean();
    proxy.hold(
        (head, direction) ->
            direction == TcpProxy.Direction.TO_CLIENT
                && head.contains("/stream/msgapp")
                && isFrom(receiver, head)
                && !open.getAndSet(false));
    limits.add(
        Flux.interval(Duration.ofMillis(653))
            .subscribe(
                n -> {
                  open.set(true);
                  proxy.target(members.peerPort(sender)); // This wakes the held connections.
                }));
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
