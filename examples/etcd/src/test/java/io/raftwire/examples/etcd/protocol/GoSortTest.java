// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntBinaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The expected values are hashes of the permutations that sort.Sort of Go 1.26 produces. */
class GoSortTest {

  @Test
  void ordersEqualElementsAsGoDoes() {
    assertThat(hash((i, size) -> i * i * 7919 % 101 % 7)).isEqualTo(-892035229);
    assertThat(hash((i, size) -> i / 3)).isEqualTo(114173845);
    assertThat(hash((i, size) -> (size - i) / 2)).isEqualTo(119155809);
    assertThat(hash((i, size) -> i % 40 == 39 ? i / 9 : i / 4)).isEqualTo(1988500863);
    assertThat(hash((i, size) -> Math.min(i, size - i) / 2)).isEqualTo(-1294628753);
  }

  /** McIlroy's adversary assigns each value as late as possible, so that every pivot is bad. */
  @Test
  void fallsBackToHeapsortAsGoDoes() {
    int size = 200;
    int[] values = new int[size];
    Arrays.fill(values, size);
    Comparator<Integer> adversary =
        new Comparator<>() {
          private int assigned;
          private int candidate;

          @Override
          public int compare(Integer a, Integer b) {
            if (values[a] == size && values[b] == size) {
              values[a == candidate ? a : b] = assigned++;
            }
            candidate = values[a] == size ? a : values[b] == size ? b : candidate;
            return Integer.compare(values[a], values[b]);
          }
        };
    permutation(size, adversary);
    // Halving the values makes pairs of them equal.
    assertThat(permutation(size, Comparator.comparingInt(i -> values[i] / 2)).hashCode())
        .isEqualTo(394947631);
  }

  private static int hash(IntBinaryOperator value) {
    return IntStream.range(0, 300)
        .mapToObj(
            size -> permutation(size, Comparator.comparingInt(i -> value.applyAsInt(i, size))))
        .toList()
        .hashCode();
  }

  private static List<Integer> permutation(int size, Comparator<Integer> order) {
    List<Integer> indexes = new ArrayList<>(IntStream.range(0, size).boxed().toList());
    GoSort.sort(indexes, order);
    return indexes;
  }
}
