// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.client.internal;

import io.raftwire.group.GroupRequest.Feed;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupService;
import io.raftwire.group.PageMemory;
import java.util.Objects;
import reactor.core.publisher.Flux;
import reactor.core.publisher.SynchronousSink;

/**
 * One feed at a port, whose pages are charged to the {@link FeedShare}. A page from another host
 * arrives without a reservation. If it does not fit, it is dropped, and requested again once its
 * memory is reserved. Its signals are serial.
 */
final class ChargedFeed {

  private final Gate gate;
  private final FeedShare.Holder memory;
  private volatile Feed rest;
  // The size of the page that was dropped, or 0.
  private volatile int dropped;

  ChargedFeed(Gate gate, FeedShare.Holder memory, Feed request) {
    this.gate = gate;
    this.memory = memory;
    this.rest = request;
  }

  /** Returns the pages. The subscriber releases the memory once it has written one. */
  Flux<GroupResponse> pages(GroupService service) {
    return Flux.defer(() -> Gate.serve(service, rest))
        .handle(this::charge)
        .repeatWhen(
            ends -> ends.takeWhile(_ -> dropped > 0).concatMap(_ -> memory.whenReserved(dropped)))
        .contextWrite(context -> context.put(PageMemory.class, memory))
        .doFinally(_ -> memory.close());
  }

  private void charge(GroupResponse page, SynchronousSink<GroupResponse> sink) {
    int bytes = page.isOk() ? Objects.requireNonNull(page.body()).size() : 0;
    if (page.isOk() && bytes == 0 && dropped > 0) {
      // The empty first page of a further request must not release the reservation.
      return;
    }
    dropped = 0;
    if (bytes > gate.bytes().limit()) {
      sink.next(gate.noMemory(bytes, false));
      sink.complete();
    } else if (memory.keep(bytes)) {
      rest = new Feed(rest.head(), page.position() + 1);
      sink.next(page);
    } else {
      dropped = bytes;
      sink.complete();
    }
  }
}
