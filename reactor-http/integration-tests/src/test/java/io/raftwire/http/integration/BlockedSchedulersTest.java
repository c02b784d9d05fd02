// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.integration;

import static io.raftwire.testkit.Retries.AFTER_PAUSE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.TransportEvent;
import io.raftwire.TransportFactory;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.http.testkit.Await;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.testkit.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Real nodes and hosts over HTTP, while the application occupies every thread of Reactor's
 * schedulers.
 */
@Tag("long")
@Isolated
@Timeout(120)
class BlockedSchedulersTest {
  private static final Duration WAIT = Duration.ofSeconds(30);

  private final List<String> urls = List.of(Ports.freeUrl(), Ports.freeUrl(), Ports.freeUrl());
  private final String members = "1=%s,2=%s,3=%s".formatted(urls.get(0), urls.get(1), urls.get(2));
  private final List<RaftNode<Long, Long, Sum>> nodes = new ArrayList<>();
  private final List<RaftHost<Long, Long, Sum>> hosts = new ArrayList<>();
  private final List<TransportEvent> events = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private Schedulers.Snapshot original;
  @TempDir Path directory;

  private static final class Sum implements StateMachine<Long, Long> {
    private long value;
    private boolean restored;

    @Override
    public Long apply(Long command, StateMachine.Context context) {
      value += command;
      return value;
    }

    @Override
    public SnapshotWriter snapshot() {
      String text = Long.toString(value);
      return target -> Files.writeString(target, text);
    }

    @Override
    public void restore(Path snapshot) throws IOException {
      value = Long.parseLong(Files.readString(snapshot));
      restored = true;
    }
  }

  /** The shared schedulers accept tasks, but their threads run none until the test is over. */
  @BeforeEach
  void blockSchedulers() {
    ThreadFactory blocked =
        task ->
            new Thread(
                () -> {
                  released.join();
                  task.run();
                });
    original =
        Schedulers.setFactoryWithSnapshot(
            new Schedulers.Factory() {
              @Override
              public Scheduler newParallel(int threads, ThreadFactory factory) {
                return Schedulers.Factory.super.newParallel(threads, blocked);
              }

              @Override
              public Scheduler newSingle(ThreadFactory factory) {
                return Schedulers.Factory.super.newSingle(blocked);
              }

              @Override
              public Scheduler newBoundedElastic(
                  int threads, int tasks, ThreadFactory factory, int ttlSeconds) {
                return Schedulers.Factory.super.newBoundedElastic(
                    threads, tasks, blocked, ttlSeconds);
              }
            });
  }

  @AfterEach
  void releaseSchedulers() {
    released.complete(null);
    try {
      Flux.fromIterable(nodes).flatMap(node -> node.kill().onErrorComplete()).blockLast(WAIT);
      Flux.fromIterable(hosts).flatMap(host -> host.kill().onErrorComplete()).blockLast(WAIT);
    } finally {
      Schedulers.resetFrom(original);
    }
  }

  @Test
  void aClusterNeedsNoSharedScheduler() {
    RaftNode<Long, Long, Sum> first = node(1);
    RaftNode<Long, Long, Sum> second = node(2);
    RaftNode<Long, Long, Sum> third = node(3);
    Mono.when(first.start(), second.start(), third.start())
        .then(first.found().retryWhen(AFTER_PAUSE))
        .block(WAIT);
    assertThat(third.propose("first", 1L).retryWhen(AFTER_PAUSE).block(WAIT)).isEqualTo(1);

    events.clear();
    third.stop().block(WAIT);
    for (int i = 0; i < 9; i++) {
      first.propose("while stopped " + i, 1L).retryWhen(AFTER_PAUSE).block(WAIT);
    }
    Await.until(
        "the third member is reported as unreachable",
        () ->
            events.stream()
                .anyMatch(
                    event ->
                        event instanceof TransportEvent.PeerUnreachable
                            && event.peer().equals(third.id())));

    Mono.when(second.readIndex().retryWhen(AFTER_PAUSE).then(second.snapshot()), first.snapshot())
        .block(WAIT);
    RaftNode<Long, Long, Sum> lagging = node(3);
    lagging.start().block(WAIT);
    assertThat(lagging.read(sum -> sum.value).retryWhen(AFTER_PAUSE).block(WAIT)).isEqualTo(10);
    assertThat(lagging.read(sum -> sum.restored).retryWhen(AFTER_PAUSE).block(WAIT)).isTrue();

    // A member that is removed while it is down cannot learn of that from the log.
    lagging.stop().block(WAIT);
    first.membership().remove(lagging.id()).retryWhen(AFTER_PAUSE).block(WAIT);
    RaftNode<Long, Long, Sum> removed = node(3);
    assertThat(removed.start().then(removed.onTermination()).materialize().block(WAIT))
        .extracting(signal -> signal.getThrowable())
        .isInstanceOf(MemberRemovedException.class);

    Mono.when(first.stop(), second.stop()).block(WAIT);
  }

  @Test
  void hostsNeedNoSharedScheduler() {
    RaftHost<Long, Long, Sum> third = host(3);
    List<RaftNode<Long, Long, Sum>> group =
        Flux.just(host(1), host(2), third)
            .flatMapSequential(
                host ->
                    host.start()
                        .then(host.found().then(host.createGroup(7)).retryWhen(AFTER_PAUSE))
                        .map(created -> host.replica(7).orElseThrow()))
            .collectList()
            .block(WAIT);
    RaftNode<Long, Long, Sum> first = group.get(0);
    RaftNode<Long, Long, Sum> second = group.get(1);
    assertThat(group.get(2).propose("first", 1L).retryWhen(AFTER_PAUSE).block(WAIT)).isEqualTo(1);

    third.stop().block(WAIT);
    for (int i = 0; i < 9; i++) {
      first.propose("while stopped " + i, 1L).retryWhen(AFTER_PAUSE).block(WAIT);
    }
    Mono.when(
            first.readIndex().retryWhen(AFTER_PAUSE).then(first.snapshot()),
            second.readIndex().retryWhen(AFTER_PAUSE).then(second.snapshot()))
        .block(WAIT);

    RaftHost<Long, Long, Sum> lagging = host(3);
    lagging.start().block(WAIT);
    RaftNode<Long, Long, Sum> replica = lagging.replica(7).orElseThrow();
    assertThat(replica.read(sum -> sum.value).retryWhen(AFTER_PAUSE).block(WAIT)).isEqualTo(10);
    assertThat(replica.read(sum -> sum.restored).retryWhen(AFTER_PAUSE).block(WAIT)).isTrue();

    lagging.stop().block(WAIT);
    hosts.get(1).admin().removeReplica(7, lagging.id()).retryWhen(AFTER_PAUSE).block(WAIT);
    RaftHost<Long, Long, Sum> removed = host(3);
    removed.start().block(WAIT);
    Await.until("the removed replica is deleted", () -> removed.catalog().storedGroups().isEmpty());

    Flux.fromIterable(hosts).flatMap(RaftHost::stop).blockLast(WAIT);
  }

  private RaftHost<Long, Long, Sum> host(int id) {
    RaftHost<Long, Long, Sum> host =
        RaftHost.builder(MemberId.of(id), group -> new Sum(), Codec.LONG, Codec.LONG)
            .directory(directory.resolve("h" + id))
            .urls(PeerUrls.of(urls.get(id - 1)))
            .initialMembers(members)
            .transport(HttpMultiplexTransport::create)
            .snapshotCatchUpEntries(1)
            .build();
    hosts.add(host);
    return host;
  }

  private RaftNode<Long, Long, Sum> node(int id) {
    TransportFactory http = RaftHttpTransport.factory();
    RaftNode<Long, Long, Sum> node =
        RaftNode.builder(MemberId.of(id), new Sum(), Codec.LONG, Codec.LONG)
            .directory(directory.resolve("m" + id))
            .initialMembers(members)
            .transport(
                new TransportFactory() {
                  @Override
                  public RaftTransport create(TransportFactory.Context context) {
                    RaftTransport transport = http.create(context);
                    transport.events().subscribe(events::add);
                    return transport;
                  }

                  @Override
                  public Flux<ByteString> request(PeerUrl url, ByteString request) {
                    return http.request(url, request);
                  }
                })
            .snapshotCatchUpEntries(1)
            .build();
    nodes.add(node);
    return node;
  }
}
