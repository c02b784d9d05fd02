// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.testkit;

import reactor.blockhound.BlockHound;
import reactor.blockhound.integration.BlockHoundIntegration;

/** Allows blocking calls that third-party code makes on event loops. */
public final class AllowedBlocking implements BlockHoundIntegration {

  @Override
  public void applyTo(BlockHound.Builder builder) {
    // Logging may block on the console, depending on how the application configures it.
    builder.allowBlockingCallsInside("ch.qos.logback.classic.Logger", "callAppenders");
    // The subscriber of the Reactive Streams TCK takes the lock of a queue that the test polls.
    builder.allowBlockingCallsInside("org.reactivestreams.tck.TestEnvironment$Receptacle", "add");
    builder.allowBlockingCallsInside(
        "org.reactivestreams.tck.TestEnvironment$Receptacle", "complete");
    // Netty's allocator briefly takes a lock when it grows. Netty allows this for its older
    // allocator, and elsewhere in the adaptive one. Without this rule, a stream was reset when its
    // allocation contended for the lock.
    builder.allowBlockingCallsInside(
        "io.netty.buffer.AdaptivePoolingAllocator$MagazineGroup", "tryExpandMagazines");
  }
}
