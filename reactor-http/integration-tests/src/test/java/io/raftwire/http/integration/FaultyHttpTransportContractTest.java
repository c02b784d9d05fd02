// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.integration;

import io.raftwire.MemberId;
import io.raftwire.RaftTransport;
import io.raftwire.faults.FaultyTransport;
import org.junit.jupiter.api.Tag;

@Tag("long")
class FaultyHttpTransportContractTest extends HttpTransportContractTest {

  @Override
  protected RaftTransport create(MemberId id) {
    return FaultyTransport.over(super.create(id));
  }
}
