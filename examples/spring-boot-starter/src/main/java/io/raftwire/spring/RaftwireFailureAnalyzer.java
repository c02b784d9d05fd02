// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Reports a wrong property or bean in place of a stack trace. */
@Order(Ordered.HIGHEST_PRECEDENCE) // before the analyzer of a failed binding
final class RaftwireFailureAnalyzer extends AbstractFailureAnalyzer<InvalidSetupException> {

  @Override
  protected FailureAnalysis analyze(Throwable failure, InvalidSetupException cause) {
    return new FailureAnalysis(cause.getMessage(), cause.action(), cause);
  }
}
