// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SequenceMapTest {

  @Test
  void behavesLikeATreeMapWhileItGrowsAndShrinks() {
    long seed = Long.getLong("seed", System.nanoTime());
    System.out.println("SequenceMapTest: -Dseed=" + seed);
    Random random = new Random(seed);
    SequenceMap<Integer> map = new SequenceMap<>();
    TreeMap<Long, Integer> model = new TreeMap<>();
    long last = 0;
    for (int step = 0; step < 40_000; step++) {
      long first = model.isEmpty() ? last : model.firstKey();
      long any = random.nextLong(first - 3, Math.max(first, last) + 3);
      boolean inOrder = random.nextInt(4) > 0;
      boolean growing = step / 2000 % 3 == 0;
      if (random.nextInt(10) < (growing ? 7 : 3)) {
        long key = inOrder ? ++last : any;
        map.put(key, step);
        model.put(key, step);
      } else if (random.nextInt(200) == 0) {
        List<Integer> removed = new ArrayList<>();
        map.removeBelow(any, removed::add);
        assertThat(removed).containsExactlyElementsOf(model.headMap(any).values());
        model.headMap(any).clear();
      } else {
        long key = inOrder ? first : any;
        assertThat(map.remove(key)).isEqualTo(model.remove(key));
      }
      Map.Entry<Long, Integer> higher = model.higherEntry(any);
      assertThat(map.higher(any)).isEqualTo(higher == null ? null : higher.getValue());
      assertThat(map.get(any)).isEqualTo(model.get(any));
      assertThat(map.size()).isEqualTo(model.size());
      if (!model.isEmpty()) {
        assertThat(map.firstKey()).isEqualTo(model.firstKey());
      }
      if (step % 100 == 0) {
        map.forEach((value, key) -> map.put(key, value + 1));
        model.replaceAll((key, value) -> value + 1);
        assertThat(map.values()).isEqualTo(model.values().stream().toList());
      }
    }
  }
}
