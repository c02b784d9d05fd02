// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.snippets;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.group.ClientPort;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.driver.ClusterChanges;
import io.raftwire.raft.driver.Commands;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.Queryable;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.storage.DiskStorage;
import io.raftwire.testkit.Retries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * A running member that replicates a sum, at any of the three levels.
 *
 * @param increment adds 1 for each subscription
 * @param announce gives the cluster the member's URL, if the member does not do that by itself
 */
record SumMember(
    Mono<?> found, Mono<Long> increment, Mono<Long> read, Mono<?> announce, Mono<?> stop) {

  static final Codecs<Long, Long, String, Long> CODECS =
      new Codecs<>(Codec.LONG, Codec.LONG, Codec.STRING, Codec.LONG);

  // No request times out, however slow the machine is.
  static final Duration PATIENCE = Duration.ofMinutes(2);

  static class Sum implements StateMachine<Long, Long>, Queryable<String, Long> {
    private long value;

    @Override
    public Long apply(Long number, Context context) {
      value += number;
      return value;
    }

    @Override
    public Long query(String query) {
      return value;
    }

    @Override
    public SnapshotWriter snapshot() {
      String captured = Long.toString(value);
      return file -> Files.writeString(file, captured);
    }

    @Override
    public void restore(Path file) throws IOException {
      value = Long.parseLong(Files.readString(file));
    }
  }

  /** What a member is started with. */
  record Settings(
      Path directory,
      String url,
      String initialMembers,
      Consumer<RaftHttpConfig.Builder> http,
      Optional<ClientPort> clientPort) {}

  static SumMember node(Settings settings) {
    var builder =
        RaftNode.builder(new Sum(), CODECS)
            .directory(settings.directory())
            .url(settings.url())
            .initialMembers(settings.initialMembers())
            .requestTimeout(PATIENCE)
            .transport(RaftHttpTransport.factory(settings.http()));
    settings.clientPort().ifPresent(builder::clientPort);
    var node = builder.build();
    node.start().block();
    return new SumMember(
        node.found(),
        Mono.defer(() -> node.propose(1L)),
        node.read(sum -> sum.query("value")),
        Mono.empty(),
        node.stop());
  }

  static SumMember host(Settings settings) {
    var builder =
        RaftHost.builder(group -> new Sum(), CODECS)
            .directory(settings.directory())
            .url(settings.url())
            .initialMembers(settings.initialMembers())
            .requestTimeout(PATIENCE)
            .transport(HttpMultiplexTransport.factory(settings.http()));
    settings.clientPort().ifPresent(builder::clientPort);
    var host = builder.build();
    host.start().block();
    return new SumMember(
        host.found().then(Mono.defer(() -> host.createGroup(0)).retryWhen(Retries.AFTER_PAUSE)),
        Mono.defer(() -> host.group(0).propose(1L)),
        Mono.defer(() -> host.<String, Long>group(0).read("value")),
        Mono.empty(),
        host.stop());
  }

  static SumMember composed(MemberId id, Map<MemberId, PeerUrls> founders, Settings settings) {
    ClusterId cluster = ClusterId.of("sum", founders);
    PeerUrls urls = PeerUrls.of(settings.url());
    DiskStorage storage = DiskStorage.create(settings.directory(), id, cluster);
    RaftHttpConfig.Builder config =
        RaftHttpConfig.builder(id, cluster)
            .listenUrls(urls)
            .electionTimeout(Duration.ofSeconds(1))
            .snapshotStore(storage.snapshotStore());
    settings.http().accept(config);
    RaftTransport transport = RaftHttpTransport.create(config.build());
    RaftDriver raft = RaftDriver.builder(id, storage).build();
    Commands<ByteString, Long> commands = Commands.create(raft, bytes -> bytes, PATIENCE);
    AtomicLong sum = new AtomicLong();
    Mono<Void> stages =
        Mono.when(
            raft.bind(transport).send(raft.messages()),
            raft.saveWith(storage::save),
            raft.applyBlocking(
                work -> commands.in(work).forEach(one -> one.complete(sum.incrementAndGet()))));
    var running = raft.run(transport, stages).toFuture();
    Mono<Boolean> announce =
        raft.proposeConfChange(ClusterChanges.update(id, urls))
            .then(raft.members().any(members -> members.urls(id).equals(Optional.of(urls))))
            .timeout(Duration.ofSeconds(5))
            .retryWhen(Retry.indefinitely().filter(TimeoutException.class::isInstance));
    return new SumMember(
        Mono.defer(() -> raft.found(founders)),
        Mono.defer(() -> commands.propose(ByteString.copyFromUtf8("1"))),
        raft.query(sum::get),
        announce,
        raft.close().then(Mono.fromFuture(running)));
  }
}
