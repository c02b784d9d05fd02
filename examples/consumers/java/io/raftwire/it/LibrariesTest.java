// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftwire.MemberId;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.metrics.node.RaftwireMetrics;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.StateMachine;
import java.io.File;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;

/** Runs in users' projects, which choose the versions of the libraries' dependencies. */
@Timeout(120)
class LibrariesTest {

  @TempDir private Path dir;

  @Test
  void usesTheExpectedVersions() {
    assertVersion("netty-(?!tcnative)[a-z0-9-]+", "expected.netty");
    assertVersion("reactor-netty-[a-z]+", "expected.reactor-netty");
    assertVersion("reactor-core", "expected.reactor-core");
    assertVersion("micrometer-[a-z]+", "expected.micrometer");
    assertVersion("protobuf-java", "expected.protobuf");
  }

  /** Asserts that the matching jars have one version, which starts with the property's value. */
  private static void assertVersion(String artifacts, String property) {
    Pattern jar = Pattern.compile(artifacts + "-(\\d+\\.\\d+\\.\\d+).*\\.jar");
    List<String> versions =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .map(path -> jar.matcher(new File(path).getName()))
            .filter(Matcher::matches)
            .map(match -> match.group(1))
            .distinct()
            .toList();
    String expected = System.getProperty(property) + ".";
    assertTrue(
        versions.size() == 1 && versions.get(0).startsWith(expected),
        property + ": " + versions + " (expected: one version " + expected + "x)");
  }

  @Test
  void twoMembersCommitACommandAndCountTheirBytes() throws IOException {
    String members;
    try (ServerSocket one = new ServerSocket(0);
        ServerSocket two = new ServerSocket(0)) {
      members =
          "1=http://127.0.0.1:%d,2=http://127.0.0.1:%d"
              .formatted(one.getLocalPort(), two.getLocalPort());
    }
    MeterRegistry registry = new SimpleMeterRegistry();
    List<RaftNode<Long, Long, Negation>> nodes =
        List.of(node(1, members, registry), node(2, members, new SimpleMeterRegistry()));
    try {
      Flux.fromIterable(nodes).flatMap(RaftNode::start).blockLast();
      nodes.get(0).found().retry(5).block();

      assertEquals(-7, nodes.get(0).propose("once", 7L).retry(5).block());
      assertTrue(
          registry.get("raftwire.sent.bytes").meters().stream()
              .flatMap(meter -> StreamSupport.stream(meter.measure().spliterator(), false))
              .anyMatch(bytes -> bytes.getValue() > 0));
    } finally {
      Flux.fromIterable(nodes).flatMap(RaftNode::stop).blockLast();
    }
  }

  private RaftNode<Long, Long, Negation> node(int id, String members, MeterRegistry registry) {
    return RaftNode.builder(MemberId.of(id), new Negation(), Codec.LONG, Codec.LONG)
        .directory(dir.resolve("member-" + id))
        .initialMembers(members)
        .transport(RaftHttpTransport.factory())
        .recorder(RaftwireMetrics.of(registry))
        .build();
  }

  private static final class Negation implements StateMachine<Long, Long> {
    @Override
    public Long apply(Long command, Context context) {
      return -command;
    }

    @Override
    public SnapshotWriter snapshot() {
      return file -> Files.writeString(file, "");
    }

    @Override
    public void restore(Path file) {}
  }
}
