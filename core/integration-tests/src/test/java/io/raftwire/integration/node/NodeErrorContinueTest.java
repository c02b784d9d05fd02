// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;

/** A caller's {@code onErrorContinue} reaches into our operators, but must hide no failure. */
class NodeErrorContinueTest extends ClusterFixture {

  @Test
  void aStreamSkipsOnlyWhatFailsInTheCallersOwnProducer() {
    cluster.start(1);
    Flux<Long> parsed = Flux.just("1", "no number", "2").map(Long::valueOf);

    assertThat(get(node(1).proposeAll(parsed).onErrorContinue((error, value) -> {}).last()))
        .isEqualTo(3);
    assertFailsDespiteContinue(node(1).proposeAll(Flux.just(Sum.REJECTED)).then())
        .isInstanceOf(CommandRejectedException.class);
    assertFailsDespiteContinue(node(1).proposeAll(Flux.just(UNENCODABLE, 4L)).then())
        .hasMessageContaining("cannot encode");
    assertThat(read(1)).isEqualTo(3);
  }

  @Test
  void aFeedSkipsNoCommandThatItCannotDecode() {
    AtomicBoolean broken = new AtomicBoolean();
    Codec<Long> codec =
        new Codec<>() {
          @Override
          public ByteString encode(Long number) throws IOException {
            return Codec.LONG.encode(number);
          }

          @Override
          public Long decode(ByteString bytes) throws IOException {
            if (broken.getAndSet(false)) {
              throw new IOException("cannot decode");
            }
            return Codec.LONG.decode(bytes);
          }
        };
    try (var own = new TestCluster<>(Sum::new, codec, Codec.LONG).start(1)) {
      get(own.node(1).proposeAll(Flux.just(1L, 2L)).then());
      broken.set(true);

      assertFailsDespiteContinue(own.node(1).applied(1).next())
          .hasMessageContaining("cannot decode");
    }
  }

  @Test
  void aBackupFailsWithItsCause(@TempDir Path directory) throws IOException {
    cluster.start(1);
    Path noDirectory = Files.createFile(directory.resolve("a-file"));

    assertFailsDespiteContinue(node(1).backup(noDirectory.resolve("backup")));
  }
}
