// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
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
    Map<String, Object> properties = new HashMap<>();
    properties.put("raftwire.directory", directory.toString());
    properties.put("raftwire.url", URL);
    properties.put("raftwire.initial-members", URL);
    properties.put("raftwire.client-port.url", "");
    properties.put("raftwire.exit-on-termination", false);
    for (String name : List.of("listen-url", "secret", "secret-file", "ssl-bundle")) {
      properties.put("raftwire." + name, "");
      properties.put("raftwire.client-port." + name, "");
    }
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
