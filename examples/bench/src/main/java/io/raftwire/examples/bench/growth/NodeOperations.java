// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.growth;

import java.util.List;

/** The operations of a node and of a composed service. */
final class NodeOperations {

  static final List<Operation> ALL = List.of();

  private NodeOperations() {}
}
