// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.growth;

import java.util.List;

/** The operations of hosts with many groups, of clients and of the tools. */
final class HostOperations {

  static final List<Operation> ALL = List.of();

  private HostOperations() {}
}
