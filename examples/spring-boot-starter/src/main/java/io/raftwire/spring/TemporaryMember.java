// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.FileSystemUtils;

/** Sets the properties of {@link AutoConfigureTestMember}, before they are bound. */
final class TemporaryMember implements BeanFactoryPostProcessor, DisposableBean {

  private static final String URL = "http://127.0.0.1:0";

  private final Path directory;

  TemporaryMember() throws IOException {
    directory = Files.createTempDirectory("raftwire-test-");
  }

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    Map<String, Object> properties =
        Map.of(
            "raftwire.directory",
            directory.toString(),
            "raftwire.url",
            URL,
            "raftwire.initial-members",
            URL,
            "raftwire.listen-url",
            "",
            "raftwire.ssl-bundle",
            "",
            "raftwire.client-port.url",
            "",
            "raftwire.client-port.listen-url",
            "",
            "raftwire.client-port.ssl-bundle",
            "",
            "raftwire.exit-on-termination",
            false);
    beans
        .getBean(ConfigurableEnvironment.class)
        .getPropertySources()
        .addFirst(new MapPropertySource("raftwireTestMember", properties));
  }

  @Override
  public void destroy() throws IOException {
    FileSystemUtils.deleteRecursively(directory);
  }
}
