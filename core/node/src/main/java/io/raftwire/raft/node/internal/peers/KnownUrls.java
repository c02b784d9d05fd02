// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.peers;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import java.util.Map;

/** The members' URLs as of an index that the local log may not have reached. */
public record KnownUrls(Map<MemberId, PeerUrls> urls, long index) {
  public static final KnownUrls NONE = new KnownUrls(Map.of(), 0);
}
