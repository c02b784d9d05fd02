// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.testing;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;

class MemoryTransportContractTest extends RaftTransportContract {

  private final MemoryNetwork network = new MemoryNetwork();

  @Override
  protected RaftTransport create(MemberId id) {
    return network.transport(id, urls(id));
  }

  @Override
  protected PeerUrls urls(MemberId id) {
    return PeerUrls.of("http://member" + id + ":1");
  }
}
