// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.integration;

import static io.raftwire.http.testkit.Member.CLUSTER;
import static io.raftwire.http.testkit.Member.WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftwire.DirectorySnapshotStore;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.Raft;
import io.raftwire.RaftBinding;
import io.raftwire.RaftTransport;
import io.raftwire.SnapshotStore;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import io.raftwire.testing.MemoryNetwork;
import io.raftwire.testkit.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.DisposableServer;
import reactor.netty.http.server.HttpServer;

/** A caller's {@code onErrorContinue} reaches into our operators, but must hide no failure. */
class TransportErrorContinueTest {

  private static final MemberId ONE = MemberId.of(1);
  private static final MemberId TWO = MemberId.of(2);
  private static final Message SNAPSHOT =
      Message.newBuilder()
          .setType(MessageType.MsgSnap)
          .setTo(TWO.value())
          .setSnapshot(Snapshot.newBuilder().setMetadata(SnapshotMetadata.newBuilder().setIndex(5)))
          .build();

  // Under onErrorContinue, this body would lack its second part.
  private static final Flux<ByteBuf> DAMAGED_BODY =
      Flux.just("1", "unreadable", "3").map(part -> Unpooled.copyInt(Integer.parseInt(part)));

  private final MemoryNetwork network = new MemoryNetwork();
  private final List<RaftTransport> transports = new ArrayList<>();
  private final List<Throwable> skipped = new CopyOnWriteArrayList<>();

  @AfterEach
  void stopTransports() {
    transports.forEach(transport -> transport.stop().block(WAIT));
  }

  private <T> Mono<T> continuing(Mono<T> request) {
    return request.onErrorContinue((error, value) -> skipped.add(error));
  }

  private void assertFails(Mono<?> request, String cause) {
    assertThatThrownBy(() -> continuing(request).block(WAIT)).hasStackTraceContaining(cause);
    assertThat(skipped).isEmpty();
  }

  private static PeerUrls freeUrl() {
    return PeerUrls.of("http://127.0.0.1:" + Ports.free());
  }

  private RaftTransport create(String kind, MemberId id, PeerUrls url) {
    SnapshotStore store = (message, body) -> body.doOnNext(ByteBuf::release).count();
    RaftTransport transport =
        kind.equals("memory")
            ? network.transport(id, url, store)
            : RaftHttpTransport.create(
                RaftHttpConfig.builder(id, CLUSTER).listenUrls(url).snapshotStore(store).build());
    transports.add(transport);
    return transport;
  }

  @Test
  void aStartFailsOnAPortThatIsInUse() {
    PeerUrls url = freeUrl();
    create("http", ONE, url).start().block(WAIT);

    assertFails(create("http", TWO, url).start(), url.toString());
  }

  @ParameterizedTest
  @ValueSource(strings = {"http", "memory"})
  void aSnapshotFailsWithItsBody(String kind) {
    PeerUrls first = freeUrl();
    PeerUrls second = freeUrl();
    RaftTransport sender = create(kind, ONE, first);
    RaftTransport receiver = create(kind, TWO, second);
    receiver.inbound().subscribe();
    Mono.when(sender.start(), receiver.start()).block(WAIT);
    sender.addPeer(TWO, second);
    receiver.addPeer(ONE, first);

    assertFails(sender.sendSnapshot(SNAPSHOT, DAMAGED_BODY), "unreadable");
  }

  @Test
  void aStoreSavesNoBodyWithAGap(@TempDir Path directory) throws IOException {
    assertFails(DirectorySnapshotStore.open(directory).save(SNAPSHOT, DAMAGED_BODY), "unreadable");
  }

  @Test
  void aControlRequestFailsWithAMalformedResponse() {
    DisposableServer server =
        HttpServer.create()
            .host("127.0.0.1")
            .handle(
                (request, response) ->
                    response
                        .header("Content-Type", "application/vnd.raftwire.control")
                        .sendString(Mono.just("no length")))
            .bindNow();
    try {
      PeerUrl url = PeerUrl.parse("http://127.0.0.1:" + server.port());
      assertFails(
          RaftHttpTransport.factory().request(url, ByteString.EMPTY).then(), "control response");
    } finally {
      server.disposeNow();
    }
  }

  @Test
  void aBindingSkipsOnlyWhatFailsInTheCallersOwnPublisher() {
    Raft engine =
        new Raft() {
          @Override
          public Mono<Void> process(Message message) {
            return Mono.empty();
          }

          @Override
          public Optional<Path> snapshotFile(Snapshot snapshot) {
            throw new IllegalStateException("no such file");
          }
        };
    RaftBinding binding = RaftBinding.bind(engine, create("memory", ONE, freeUrl()));
    assertFails(binding.send(Mono.just(SNAPSHOT)), "no such file");

    Flux<Message> own =
        Flux.just("2", "no id").map(id -> Message.newBuilder().setTo(Long.parseLong(id)).build());
    continuing(binding.send(own)).block(WAIT);
    assertThat(skipped).singleElement().isInstanceOf(NumberFormatException.class);
  }
}
