// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.watch;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.api.ApiContext;
import io.raftwire.examples.etcd.etcdserverpb.ResponseHeader;
import io.raftwire.examples.etcd.etcdserverpb.WatchCreateRequest;
import io.raftwire.examples.etcd.etcdserverpb.WatchCreateRequest.FilterType;
import io.raftwire.examples.etcd.etcdserverpb.WatchResponse;
import io.raftwire.examples.etcd.mvccpb.Event;
import io.raftwire.examples.etcd.store.mvcc.Watch;
import io.raftwire.examples.etcd.store.mvcc.Watches;
import java.util.ArrayList;
import java.util.List;

/** A client's watch and its options. Not thread-safe. */
final class ServedWatch {

  private final long id;
  private final boolean puts;
  private final boolean deletes;
  private final boolean fragment;
  private final boolean progressNotify;
  private final int fragmentBytes;
  private final Watch watch;
  private boolean progressDue;

  /**
   * Starts the watch.
   *
   * @param fragmentBytes the size above which responses are fragmented, if the client requested
   *     that
   * @param ready see {@link Watches#watch}
   */
  ServedWatch(
      long id, WatchCreateRequest request, int fragmentBytes, Watches watches, Runnable ready) {
    this.id = id;
    // The request is not kept: its list of filters may be megabytes long.
    this.puts = !request.getFiltersList().contains(FilterType.NOPUT);
    this.deletes = !request.getFiltersList().contains(FilterType.NODELETE);
    this.fragment = request.getFragment();
    this.progressNotify = request.getProgressNotify();
    this.fragmentBytes = fragmentBytes;
    // An empty key stands for the smallest key.
    ByteString key = request.getKey().isEmpty() ? ApiContext.FIRST_KEY : request.getKey();
    Watch.Options options =
        new Watch.Options(request.getStartRevision(), request.getPrevKv(), this::wants);
    this.watch = watches.watch(key, request.getRangeEnd(), options, ready);
    this.progressDue = progressNotify;
  }

  private boolean wants(Event event) {
    return event.getType() == Event.EventType.PUT ? puts : deletes;
  }

  long id() {
    return id;
  }

  Watch watch() {
    return watch;
  }

  /**
   * Returns whether a progress notification is due, that is, no event was sent since the previous
   * call.
   */
  boolean isProgressDue() {
    boolean due = progressDue;
    progressDue = progressNotify;
    return due;
  }

  /** Returns the events as a single response or as fragments. */
  List<WatchResponse> responses(ResponseHeader header, List<Event> events) {
    progressDue = false;
    WatchResponse.Builder response = WatchResponse.newBuilder().setHeader(header).setWatchId(id);
    if (!fragment) {
      return List.of(response.addAllEvents(events).build());
    }
    List<WatchResponse> fragments = new ArrayList<>();
    int bytes = 0;
    for (Event event : events) {
      if (bytes > 0 && bytes + event.getSerializedSize() >= fragmentBytes) {
        fragments.add(response.setFragment(true).build());
        response.clearEvents();
        bytes = 0;
      }
      bytes += event.getSerializedSize();
      response.addEvents(event);
    }
    fragments.add(response.setFragment(false).build());
    return fragments;
  }
}
