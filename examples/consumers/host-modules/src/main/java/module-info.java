// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** A user's module. The host and its transport bring the client, the client port and RaftAdmin. */
module io.raftwire.it.hosts {
  requires io.raftwire.host;
  requires io.raftwire.http.multiplex;
  requires io.raftwire.metrics.node;
}
