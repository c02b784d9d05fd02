// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import io.raftwire.examples.etcd.EtcdCluster;
import io.raftwire.examples.etcd.Programs;
import io.raftwire.examples.etcd.Web;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests the status page in a real browser. The timeouts only detect a hang: beside other builds,
 * Chromium needs ten times as long as alone.
 */
@Tag("interop")
@Timeout(600)
class PageInteropTest {

  private static final double STEP_TIMEOUT_MILLIS = 120_000;

  private static Playwright playwright;
  private static Browser browser;
  private static EtcdCluster cluster;

  /** Console messages, page errors and cross-origin requests; all are unexpected. */
  private final List<String> complaints = new CopyOnWriteArrayList<>();

  @BeforeAll
  static void start() {
    Path chromium = Path.of(Programs.chromium());
    playwright =
        Playwright.create(
            new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
    browser =
        playwright
            .chromium()
            .launch(
                new BrowserType.LaunchOptions()
                    .setExecutablePath(chromium)
                    // Containers seldom allow what the sandbox needs.
                    .setArgs(List.of("--no-sandbox")));
    cluster = EtcdCluster.start(3);
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
    if (browser != null) {
      browser.close();
      playwright.close();
    }
  }

  @AfterEach
  void nothingWentWrong() {
    // A link that a failed test has left cut would fail the next test too.
    cluster.heal();
    assertThat(complaints).as("browser console").isEmpty();
  }

  private Page open(int member, int width, ColorScheme scheme) {
    String url = cluster.endpoints().get(member);
    Page page =
        browser.newPage(
            new Browser.NewPageOptions().setViewportSize(width, 844).setColorScheme(scheme));
    page.setDefaultTimeout(STEP_TIMEOUT_MILLIS);
    page.onConsoleMessage(message -> complaints.add(message.text() + " " + message.location()));
    page.onPageError(complaints::add);
    page.onRequest(
        request -> {
          if (!request.url().startsWith(url)) {
            complaints.add("loaded from elsewhere: " + request.url());
          }
        });
    page.navigate(url);
    page.locator("#live[data-state=live]").waitFor();
    return page;
  }

  @Test
  void cuttingAndHealingALinkIsShown() {
    try (Page page = open(0, 1280, ColorScheme.LIGHT)) {
      Locator row = page.locator("#links tr.peer:has(button)").last();
      row.and(page.locator("[data-state=connected]")).waitFor();
      page.waitForCondition(() -> page.locator("#matrix td[data-state=connected]").count() == 6);
      row.locator("button").click();
      row.and(page.locator("[data-state=cut]")).waitFor();
      page.waitForCondition(() -> page.locator("#matrix td[data-state=cut]").count() == 2);
      page.locator("line[data-state=cut]").waitFor();
      assertThat(row.textContent()).containsPattern("m[23]cut").contains("Heal");
      for (int member : List.of(1, 2)) {
        try (Page other = open(member, 1280, ColorScheme.LIGHT)) {
          other.waitForCondition(() -> other.locator("#matrix td[data-state=cut]").count() == 2);
        }
      }
      row.locator("button").click();
      row.and(page.locator("[data-state=connected]")).waitFor();
    }
  }

  @Test
  void keysAreBrowsableByKeyboardOnAPhoneInDarkMode() {
    String key = "ключ/<b>&\"'?#%";
    Web web = new Web(cluster.endpoints().get(1));
    web.put("/registry/" + key, "{\"a\":[1,{}],\"large\":12345678901234567890}");
    web.put("/registry/other", "x");
    try (Page page = open(0, 360, ColorScheme.DARK)) {
      assertThat(page.evaluate("document.documentElement.scrollWidth")).isEqualTo(360);
      page.locator(".skip").press("Enter");
      assertThat(page.evaluate("document.activeElement.id")).isEqualTo("keys");
      // The page opens the only top-level prefix automatically.
      page.locator("#prefixes a", text("ключ/")).press("Enter");
      page.locator("#prefixes button", text("<b>&\"'?#%")).press("Enter");
      page.locator("#value pre", text("12345678901234567890")).waitFor();
      assertThat(page.locator("#value h3").textContent()).isEqualTo("/registry/" + key);
      assertThat(page.locator("#value pre").textContent())
          .isEqualTo("{\n  \"a\": [\n    1,\n    {}\n  ],\n  \"large\": 12345678901234567890\n}");
      page.goBack();
      page.locator("#prefixes button", text("other")).waitFor();
      assertThat(page.locator("#value").isVisible()).isFalse();
      page.locator("#prefix").fill("/registry/ot");
      page.locator("#prefix").press("Enter");
      page.locator("#prefixes tbody tr").and(page.locator(":only-child")).waitFor();
    }
  }

  @Test
  void theNumberOfKeysChangesTogetherWithTheirList() {
    try (Page page = open(0, 1280, ColorScheme.LIGHT)) {
      page.locator("#prefix").fill("/registry/new/");
      page.locator("#prefix").press("Enter");
      page.locator("#more:visible", text("No keys here")).waitFor();
      List<Route> held = new CopyOnWriteArrayList<>();
      page.route("**/page/prefixes", held::add);
      page.waitForCondition(() -> !held.isEmpty());
      String before = page.locator("#store").textContent();

      new Web(cluster.endpoints().get(0)).put("/registry/new/key", "x");
      for (int poll = 0; poll < 3; poll++) {
        page.waitForResponse("**/page/status", () -> {});
      }
      assertThat(page.locator("#store").textContent()).isEqualTo(before);

      held.forEach(Route::resume);
      page.locator("#prefixes button", text("key")).waitFor();
      assertThat(page.locator("#store").textContent()).contains("revision").isNotEqualTo(before);
    }
  }

  private static Page.LocatorOptions text(String text) {
    return new Page.LocatorOptions().setHasText(text);
  }

  @Test
  void pageReconnectsAfterMemberRestart() {
    try (Page page = open(2, 1280, ColorScheme.LIGHT)) {
      cluster.stop(2);
      page.locator("#live[data-state=lost]").waitFor();
      cluster.restart(2);
      page.locator("#live[data-state=live]").waitFor();
      complaints.removeIf(each -> each.contains("Failed to load resource"));
    }
  }

  @Test
  void usersLogInToSeeKeys() {
    try (EtcdCluster own = EtcdCluster.start(1)) {
      Web web = new Web(own.endpoints().get(0));
      web.put("secret", "hidden");
      web.post("/v3/auth/user/add", "{\"name\":\"root\",\"password\":\"r\"}");
      web.post("/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
      web.post("/v3/auth/enable", "{}");
      try (Page page = browser.newPage()) {
        page.setDefaultTimeout(STEP_TIMEOUT_MILLIS);
        page.navigate(own.endpoints().get(0));
        page.locator("#login input[name=user]").fill("root");
        assertThat(page.content()).doesNotContain("secret");
        page.locator("#login input[name=password]").fill("r");
        page.locator("#login button").click();
        page.locator("#prefixes button", text("secret")).click();
        page.locator("#value pre", text("hidden")).waitFor();
      }
    }
  }
}
