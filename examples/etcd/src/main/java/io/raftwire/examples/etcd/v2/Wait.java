// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.v2;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.api.ApiSchedulers;
import io.raftwire.examples.etcd.api.LocalMember;
import io.raftwire.examples.etcd.api.WatchFlux;
import io.raftwire.examples.etcd.mvccpb.KeyValue;
import io.raftwire.examples.etcd.store.apply.EtcdStore;
import io.raftwire.examples.etcd.store.mvcc.CompactedException;
import io.raftwire.examples.etcd.store.mvcc.KvRead;
import io.raftwire.examples.etcd.store.mvcc.Watch;
import io.raftwire.examples.etcd.v2.V2Exception.Code;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/** A v2 watch on a path or its descendants. */
final class Wait {

  private final KeyRequest request;
  private final LocalMember member;

  private Wait(KeyRequest request, LocalMember member) {
    this.request = request;
    this.member = member;
  }

  /** Emits all events from the request's index on, with backpressure; never completes. */
  static Flux<Event> events(KeyRequest request, LocalMember member) {
    Wait wait = new Wait(request, member);
    return WatchFlux.of(wait::open, wait::poll, ApiSchedulers.CALLS)
        .onErrorMap(
            CompactedException.class, e -> cleared(request.waitIndex(), e.compactRevision()));
  }

  /** Rejects an index at or below the compact revision: an event also needs the previous state. */
  static void requireKept(long index, long compacted) {
    if (index != 0 && index <= compacted) {
      throw cleared(index, compacted);
    }
  }

  private static V2Exception cleared(long index, long compacted) {
    return new V2Exception(
        Code.EVENT_INDEX_CLEARED,
        "the requested history has been cleared [%d/%d]".formatted(compacted, index));
  }

  private Watch open(Runnable wake) {
    ByteString key = ByteString.copyFromUtf8(request.path());
    ByteString end = ByteString.copyFromUtf8(Tree.rangeEnd(request.path()));
    Watch.Options options = new Watch.Options(request.waitIndex(), false, event -> true);
    return member.store().keys().watches().watch(key, end, options, wake);
  }

  private boolean poll(Watch watch, Consumer<Event> client) {
    Watch.Batch batch = member.read(store -> watch.poll());
    if (batch == null) {
      return false;
    }
    Map<Long, String> changed = new LinkedHashMap<>();
    for (var event : batch.events()) {
      KeyValue key = event.getKv();
      changed.putIfAbsent(key.getModRevision(), key.getKey().toStringUtf8());
    }
    changed.forEach(
        (index, key) -> {
          Event event = member.read(store -> event(store, index, key));
          if (event != null) {
            client.accept(event);
          }
        });
    return true;
  }

  /** Returns the client's event for a change, or null. It may concern a parent directory. */
  private @Nullable Event event(EtcdStore now, long index, String key) {
    KvRead.Options then = new KvRead.Options(index, 1);
    List<KeyValue> last =
        now.keys().range(ByteString.copyFromUtf8(Change.LAST), ByteString.EMPTY, then).keyValues();
    Tree after = new Tree(now.keys(), index, now.leases());
    Tree before = new Tree(now.keys(), index - 1, now.leases());
    if (!last.isEmpty() && last.get(0).getModRevision() == index) {
      String[] done = last.get(0).getValue().toStringUtf8().split(" ", 2);
      // A refresh does not notify watchers.
      return Change.REFRESH.startsWith(done[0]) ? null : event(done[0], done[1], before, after);
    }
    // The change came from a v3 client or from a lease expiry.
    String path = key.endsWith("/") ? key.substring(0, key.length() - 1) : key;
    if (Tree.isTooDeep(path)) {
      return null;
    }
    Node gone = after.find(path) == null ? before.find(path) : null;
    boolean expired = gone != null && gone.stored().getLease() != 0;
    return event(gone == null ? "set" : expired ? "expire" : "delete", path, before, after);
  }

  private @Nullable Event event(String action, String path, Tree before, Tree after) {
    Node old = action.equals("create") ? null : before.find(path);
    @Nullable Node node = Event.deletes(action) ? old : after.find(path);
    return node != null && concerns(action, path)
        ? new Event(action, node, old, after.index())
        : null;
  }

  private boolean concerns(String action, String path) {
    String watched = request.path().equals("/") ? "" : request.path();
    if (path.equals(request.path())) {
      return true;
    }
    if (path.startsWith(watched + "/")) {
      return request.recursive() && !path.substring(watched.length()).contains("/_");
    }
    return Event.deletes(action) && watched.startsWith(path + "/");
  }
}
