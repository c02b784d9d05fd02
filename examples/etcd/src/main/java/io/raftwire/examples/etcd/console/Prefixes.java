// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.console;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.api.ApiContext;
import io.raftwire.examples.etcd.pagepb.Prefix;
import io.raftwire.examples.etcd.pagepb.PrefixesRequest;
import io.raftwire.examples.etcd.pagepb.PrefixesResponse;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.store.apply.EtcdStore;
import java.util.Comparator;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Counts keys by prefix, treating slashes as directory separators. Reads the index, not the values.
 */
final class Prefixes {

  private static final int MAX_PREFIXES = 200;

  private static final Comparator<Prefix.Builder> BY_ACTIVITY =
      Comparator.comparingInt(Prefix.Builder::getChanged).thenComparingInt(Prefix.Builder::getKeys);
  private static final Comparator<Prefix.Builder> BY_NAME =
      Comparator.comparing(Prefix.Builder::getName, ByteString.unsignedLexicographicalComparator());

  private final ApiContext context;

  Prefixes(ApiContext context) {
    this.context = context;
  }

  Mono<PrefixesResponse> read(Call call, PrefixesRequest request) {
    return context.read(
        false,
        store -> {
          ByteString prefix = request.getPrefix();
          ByteString first = prefix.isEmpty() ? ApiContext.FIRST_KEY : prefix;
          ByteString end = end(prefix);
          store.auth().access().checkRead(context.caller(call), first, end);
          PrefixesResponse.Builder response =
              PrefixesResponse.newBuilder()
                  .setKeys(store.keys().count())
                  .setRevision(store.keys().revision());
          Count count = new Count(prefix, watches(store, prefix));
          store
              .keys()
              .visit(first, end, (key, revision) -> count.add(key, revision > request.getSince()));
          return count.addTo(response).build();
        });
  }

  /** Returns the first key after all keys with the prefix, or a zero byte if there is none. */
  static ByteString end(ByteString prefix) {
    int last = prefix.size() - 1;
    while (last >= 0 && prefix.byteAt(last) == (byte) 0xff) {
      last--;
    }
    return last < 0
        ? ApiContext.FIRST_KEY
        : prefix
            .substring(0, last)
            .concat(ByteString.copyFrom(new byte[] {(byte) (prefix.byteAt(last) + 1)}));
  }

  private static Map<ByteString, Integer> watches(EtcdStore store, ByteString prefix) {
    return store.keys().watches().keys().stream()
        .filter(key -> key.startsWith(prefix))
        .collect(Collectors.toMap(key -> directory(prefix, key), key -> 1, Integer::sum));
  }

  /**
   * Returns the key up to and including the next slash after the prefix, or the whole key if there
   * is none.
   */
  private static ByteString directory(ByteString prefix, ByteString key) {
    int slash = slash(prefix, key);
    return slash < 0 ? key : key.substring(0, slash + 1);
  }

  /** Finds the next slash, ignoring one directly after the prefix: "/a/b" is in "/a/". */
  private static int slash(ByteString prefix, ByteString key) {
    for (int i = prefix.size() + 1; i < key.size(); i++) {
      if (key.byteAt(i) == '/') {
        return i;
      }
    }
    return -1;
  }

  /** Counts keys that arrive in sorted order, so the keys of a directory are adjacent. */
  private static final class Count {

    private final ByteString prefix;
    private final Map<ByteString, Integer> watches;
    private final PriorityQueue<Prefix.Builder> busiest = new PriorityQueue<>(BY_ACTIVITY);
    private Prefix.@Nullable Builder current;
    private int all;

    Count(ByteString prefix, Map<ByteString, Integer> watches) {
      this.prefix = prefix;
      this.watches = watches;
    }

    void add(byte[] key, boolean changed) {
      Prefix.Builder group = current;
      ByteString name = ByteString.copyFrom(key);
      if (group == null || group.getIsKey() || !name.startsWith(group.getName())) {
        keep();
        ByteString directory = directory(prefix, name);
        group =
            Prefix.newBuilder()
                .setName(directory)
                .setIsKey(slash(prefix, name) < 0)
                .setWatches(watches.getOrDefault(directory, 0));
        current = group;
        all++;
      }
      group.setKeys(group.getKeys() + 1).setChanged(group.getChanged() + (changed ? 1 : 0));
    }

    private void keep() {
      if (current != null) {
        busiest.add(current);
        if (busiest.size() > MAX_PREFIXES) {
          busiest.remove();
        }
      }
    }

    PrefixesResponse.Builder addTo(PrefixesResponse.Builder response) {
      keep();
      busiest.stream().sorted(BY_NAME).forEach(response::addPrefixes);
      return response.setAllPrefixes(all);
    }
  }
}
