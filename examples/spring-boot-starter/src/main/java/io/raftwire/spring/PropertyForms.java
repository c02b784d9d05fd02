// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.convert.ConverterNotFoundException;

/** Handles the values of {@link RaftwireProperties} that Spring would misread. */
final class PropertyForms implements ConfigurationPropertiesBindHandlerAdvisor {

  private static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of("raftwire");

  // Spring reads a bare number as milliseconds. Below these, it was probably meant as seconds.
  // All other durations always need a unit.
  private static final Map<String, Long> MIN_BARE_MILLIS =
      Map.of(
          "heartbeat-interval", 10L,
          "election-timeout", 100L,
          "request-timeout", 1000L,
          "client.request-timeout", 1000L);

  @Override
  public BindHandler apply(BindHandler parent) {
    return new AbstractBindHandler(parent) {
      @Override
      public @Nullable Object onSuccess(
          ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
        if (ROOT.isAncestorOf(name) && result instanceof Duration duration) {
          requireUnit(name.subName(1).toString(), text(name, context), duration);
        }
        return super.onSuccess(name, target, context, result);
      }

      // An empty number or duration becomes null, which Spring would report as an unknown property.
      @Override
      public void onFinish(
          ConfigurationPropertyName name,
          Bindable<?> target,
          BindContext context,
          @Nullable Object result)
          throws Exception {
        ConfigurationProperty given = context.getConfigurationProperty();
        if (result == null
            && ROOT.isAncestorOf(name)
            && given != null
            && given.getName().equals(name)) {
          Object _ = super.onSuccess(name, target, context, "");
        }
        super.onFinish(name, target, context, result);
      }

      @Override
      public @Nullable Object onFailure(
          ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error)
          throws Exception {
        if (!ROOT.isParentOf(name) || !(error instanceof ConverterNotFoundException)) {
          return super.onFailure(name, target, context, error);
        }
        // Kubernetes sets RAFTWIRE_CLIENT_PORT in all pods if a Service is named raftwire-client.
        if (text(name, context).matches("(tcp|udp|sctp)://.*")) {
          return null;
        }
        throw new InvalidSetupException(
            "The property " + name + " has a value (expected: only properties below it)",
            "Remove it. A URL belongs in raftwire.client-port.url or raftwire.client.urls.");
      }
    };
  }

  private static String text(ConfigurationPropertyName name, BindContext context) {
    return context.getBinder().bind(name, Bindable.of(String.class)).map(String::strip).orElse("");
  }

  private static void requireUnit(String name, String text, Duration read) {
    if (text.matches("\\+?\\d+")
        && !read.isZero()
        && read.toMillis() < MIN_BARE_MILLIS.getOrDefault(name, Long.MAX_VALUE)) {
      throw InvalidSetupException.property(
          name, "'%1$s': it has no unit (expected: one, as in %1$ss or %1$sms)".formatted(text));
    }
  }
}
