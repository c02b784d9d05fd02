// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.membership;

import com.google.protobuf.ByteString;
import java.util.List;

/** The Raft configuration after a membership change. It is never joint in etcd. */
public record ConfState(List<Long> voters, List<Long> learners) {

  /** Returns this configuration in etcd's storage format. */
  public ByteString stored() {
    return new JsonObject()
        .putUnlessEmpty("voters", voters)
        .putUnlessEmpty("learners", learners)
        .put("auto_leave", false)
        .toBytes();
  }
}
