// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.host;

import static io.raftwire.integration.testkit.ClusterFixture.assertFails;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftwire.integration.testkit.HostFixture;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.host.GroupType;
import io.raftwire.raft.node.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;

class RaftHostTypesTest extends HostFixture {

  private static final Codecs<String, String, ?, ?> CODECS =
      Codecs.withoutQueries(Codec.STRING, Codec.STRING);
  private static final GroupType<String, String, Text> TEXT =
      new GroupType<>(group -> group == 0, group -> new Text(), CODECS);

  @Test
  void groupsOfDifferentTypesSurviveARestart() {
    settings = builder -> builder.groupType(TEXT);
    start(1);
    get(host(1).admin().createGroup(0).then(host(1).group(0, CODECS).propose("a")));
    get(host(1).createGroup(1, on(1)).flatMap(node -> node.propose(5L)));

    get(host(1).stop());
    start(1);

    assertThat(get(host(1).group(0, CODECS).propose("b"))).isEqualTo("ab");
    assertThat(get(node(1, 1).propose(1L))).isEqualTo(6);
    assertThat(host(1).replicas()).containsOnlyKeys(1L);
    assertThat(host(1).replica(0)).isEmpty();
    assertThat(get(host(1).startGroup(0).hasElement())).isFalse();
    assertFails(host(1).createGroup(0)).hasMessageContaining("use admin().createGroup");
    assertThatIllegalArgumentException().isThrownBy(() -> host(1).group(0));
    assertThat(host(1).catalog().storedGroups()).containsExactly(0L, 1L);
  }

  @Test
  void aPredicateThatThrowsFailsOnlyTheCall() {
    Error error = new NoClassDefFoundError("injected");
    LongPredicate faulty =
        group -> {
          if (group == 7) {
            throw error;
          }
          return false;
        };
    settings =
        builder ->
            builder.groupType(
                new GroupType<>(faulty, group -> new Text(), Codec.STRING, Codec.STRING));
    start(1);
    get(host(1).createGroup(1, on(1)));

    assertFails(host(1).createGroup(7, on(1))).hasCause(error);

    assertThat(get(node(1, 1).propose(1L))).isEqualTo(1);
  }

  private static final class Text implements StateMachine<String, String> {
    private String text = "";

    @Override
    public String apply(String command, Context context) {
      text += command;
      return text;
    }

    @Override
    public SnapshotWriter snapshot() {
      String captured = text;
      return target -> Files.writeString(target, captured);
    }

    @Override
    public void restore(Path snapshot) throws IOException {
      text = Files.readString(snapshot);
    }
  }
}
