// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.raft.Checkpoint;
import io.raftwire.raft.LogWrite;
import io.raftwire.raft.MemoryStorage;
import io.raftwire.raftpb.Entry;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** Runs {@link LogStorageContract} on storages that have one fault each. */
class PlantedFaultsTest {

  private static final class KeepsAReplacedSuffix extends MemoryStorageContractTest {
    @Override
    protected Mono<Void> save(MemoryStorage storage, LogWrite write) {
      List<Entry> added = write.entries();
      long next = added.isEmpty() ? Long.MAX_VALUE : added.get(added.size() - 1).getIndex() + 1;
      List<Entry> stale =
          next > storage.lastIndex()
              ? List.of()
              : storage.entries(next, storage.lastIndex() + 1, Long.MAX_VALUE);
      return storage.save(write).doOnSuccess(saved -> storage.append(stale));
    }
  }

  private static final class CompactsUpToTheSnapshot extends MemoryStorageContractTest {
    @Override
    protected Mono<Void> createSnapshot(MemoryStorage storage, Checkpoint at, ByteString data) {
      return storage.createSnapshot(
          new Checkpoint(at.metadata(), max -> Mono.just(at.index())), data);
    }
  }

  private static final class ForgetsItsVote extends MemoryStorageContractTest {
    @Override
    protected MemoryStorage reopen(MemoryStorage storage) {
      storage.setHardState(storage.hardState().toBuilder().clearVote().build());
      return storage;
    }
  }

  @Test
  void aSuffixThatOutlivesAShorterOneIsFound() throws Exception {
    assertThat(failures(KeepsAReplacedSuffix::new))
        .containsOnlyKeys("replacesASuffix")
        .allSatisfy((test, message) -> assertThat(message).startsWith("lastIndex"));
  }

  @Test
  void aCompactionThatSparesNothingIsFound() throws Exception {
    assertThat(failures(CompactsUpToTheSnapshot::new))
        .containsOnlyKeys("sparesTheEntriesThatAMemberNeeds")
        .allSatisfy((test, message) -> assertThat(message).startsWith("firstIndex"));
  }

  @Test
  void aVoteThatARestartLosesIsFound() throws Exception {
    assertThat(failures(ForgetsItsVote::new))
        .containsKey("keepsEntriesAndTheLastHardState")
        .allSatisfy((test, message) -> assertThat(message).startsWith("vote"));
  }

  /** Returns the messages of the tests that fail, by their names. */
  private static Map<String, String> failures(Supplier<LogStorageContract<?>> contracts)
      throws Exception {
    Map<String, String> failures = new TreeMap<>();
    for (Method test : LogStorageContract.class.getMethods()) {
      if (test.isAnnotationPresent(Test.class)) {
        LogStorageContract<?> contract = contracts.get();
        contract.openStorage();
        try {
          test.invoke(contract);
        } catch (InvocationTargetException e) {
          failures.put(test.getName(), e.getCause().getMessage());
        } finally {
          contract.closeStorage();
        }
      }
    }
    return failures;
  }
}
