// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.browser;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Playwright;
import io.raftwire.metrics.node.Program;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The Chromium on the PATH. Without one, the constructor skips the test, or fails it in CI. */
public final class Chromium implements AutoCloseable {

  public final Browser browser;
  private final Playwright playwright;

  public Chromium() {
    Program.require("chromium", "chromium");
    Path chromium =
        Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
            .map(entry -> Path.of(entry, "chromium"))
            .filter(Files::isExecutable)
            .findFirst()
            .orElseThrow();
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
  }

  @Override
  public void close() {
    playwright.close();
  }
}
