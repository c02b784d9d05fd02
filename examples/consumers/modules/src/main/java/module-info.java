// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** A user's module. It requires only Raftwire, which brings the types that its API names. */
module io.raftwire.it.modules {
  requires io.raftwire.http;
  requires io.raftwire.json;
  requires io.raftwire.metrics.node;
  requires io.raftwire.node;

  opens io.raftwire.it.modules;
}
