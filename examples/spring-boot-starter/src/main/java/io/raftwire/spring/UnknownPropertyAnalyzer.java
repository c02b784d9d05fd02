// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Reports misspelled properties. Spring's own report has their values, which may be secrets. */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class UnknownPropertyAnalyzer
    extends AbstractFailureAnalyzer<UnboundConfigurationPropertiesException> {

  @Override
  protected @Nullable FailureAnalysis analyze(
      Throwable failure, UnboundConfigurationPropertiesException cause) {
    List<String> unknown =
        cause.getUnboundProperties().stream()
            .filter(property -> property.getName().toString().startsWith("raftwire."))
            .map(
                property ->
                    "The property %s is unknown. Its origin: %s"
                        .formatted(property.getName(), property.getOrigin()))
            .toList();
    return unknown.isEmpty()
        ? null
        : new FailureAnalysis(String.join("\n", unknown), "Correct its name, or remove it.", cause);
  }
}
