// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.snippets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.Payloads;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.http.tls.SecretFile;
import io.raftwire.raftpb.Message;
import io.raftwire.testkit.Ports;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Runs the transport's snippets, each beside a peer that sends as fast as it can. */
@Tag("long")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TransportGuideTest {

  private static final String GUIDE = "core/docs/transport.md";
  private static final MemberId ONE = MemberId.of(1);
  private static final MemberId TWO = MemberId.of(2);

  // The nested RaftHttpTransport collects the transports of a snippet, so that they can be stopped.
  private static final String PROGRAM =
      """
      import io.raftwire.*;
      import io.raftwire.http.config.RaftHttpConfig;
      import io.raftwire.http.tls.PeerTls;
      import io.raftwire.raftpb.*;
      import java.nio.file.Path;
      import java.time.Duration;
      import java.util.List;
      import reactor.core.publisher.*;
      %s
      public class Snippet {
        %s
        static class RaftHttpTransport {
          static RaftTransport create(RaftHttpConfig config) {
            created.add(io.raftwire.http.RaftHttpTransport.create(config));
            return created.get(created.size() - 1);
          }
        }
        static List<RaftTransport> created;
        static RaftTransport transport;
        public static void run(Path directory, List<RaftTransport> all, Flux<Message> outgoing) throws Exception {
          created = all;
          transport = all.get(0);
          MemberId id = MemberId.of(2);
          { %s }
        }
      }
      """;

  @TempDir private Path directory;

  private PeerUrls localUrls = PeerUrls.of(Ports.freeUrl());
  private PeerUrls peerUrls = PeerUrls.of(Ports.freeUrl());
  private PeerTls tls;
  private final List<RaftTransport> transports = new CopyOnWriteArrayList<>();
  private final Queue<String> printed = new ConcurrentLinkedQueue<>();
  private final AtomicLong arrived = new AtomicLong();
  private final PrintStream console = System.out;

  @BeforeEach
  void captureTheOutput() throws IOException {
    Files.writeString(directory.resolve("state.db"), "the state");
    // A console is slower than the peer.
    System.setOut(
        new PrintStream(OutputStream.nullOutputStream()) {
          @Override
          public void println(Object line) {
            for (long start = System.nanoTime(); System.nanoTime() - start < 50_000; ) {
              Thread.onSpinWait();
            }
            printed.add(String.valueOf(line));
          }

          @Override
          public void println(String line) {
            println((Object) line);
          }
        });
  }

  @AfterEach
  void stop() {
    System.setOut(console);
    Flux.fromIterable(transports).flatMap(RaftTransport::stop).blockLast();
  }

  @Test
  void aTransportWithASecretSendsAndReceives() throws Exception {
    Path secret = directory.resolve("cluster.secret");
    SecretFile.create(secret);
    tls = PeerTls.fromSecret(secret);
    localUrls = PeerUrls.of("https://127.0.0.1:" + Ports.free());
    peerUrls = PeerUrls.of("https://127.0.0.1:" + Ports.free());
    flood(create(TWO, 0x1000, peerUrls), ONE);
    // The peer connects while the main thread is delayed after the start.
    String delay =
        "while (transport.peer(id).activeSince().isEmpty()) Thread.sleep(5); Thread.sleep(300);";

    Block block = blocks("Run on separate machines").getFirst();
    run(
        block.imports(),
        "",
        block
            .code()
            .replace("https://10.0.0.1:2380", localUrls.toString())
            .replace("https://10.0.0.2:2380", peerUrls.toString())
            .replace("transport.start().block();", "transport.start().block();" + delay));

    awaitTraffic("MsgBulkPayload", 10_000);
  }

  @Test
  void theWholeProgramCompilesAloneAndPrintsItsMessage() throws Exception {
    Block block = blocks("Run two members").getFirst();
    String source =
        (block.imports() + block.code())
            .replace("http://127.0.0.1:7001", localUrls.toString())
            .replace("http://127.0.0.1:7002", peerUrls.toString());

    compile("TwoMembers", source)
        .getMethod("main", String[].class)
        .invoke(null, (Object) new String[0]);

    assertThat(printed).containsOnlyOnce("hello from member 1");
    assertThat(guide()).contains("`hello from member 1`");
  }

  @Test
  void aBoundEngineSendsAndReceives() throws Exception {
    bind(
        "Bind an engine with etcd's messages",
        """
        connect(new Engine() {
          public Mono<Void> step(Message m) { return Mono.fromRunnable(() -> System.out.println(m.getType())); }
          public Flux<Message> messages() { return outgoing.delayElements(Duration.ofNanos(1)); }
        }, transport);
        """);

    awaitTraffic("MsgBulkPayload", 10_000);
  }

  @Test
  void anEngineWithItsOwnBytesSendsAndReceives() throws Exception {
    bind(
        "Bind an engine with its own bytes",
        """
        connect((from, bytes) -> System.out.println(from + " sent " + bytes.length), transport);
        while (transport.peer(id).activeSince().isEmpty()) Thread.sleep(5);
        send(transport, id, new byte[1], true);
        send(transport, id, new byte[1], false);
        """);

    awaitTraffic("2 sent 100", 2);
  }

  @Test
  void theReceiverNamesAFileWithTheSendersState() throws Exception {
    PeerUrls senderUrls = PeerUrls.of(Ports.freeUrl());
    RaftTransport sender = create(ONE, 0x1000, senderUrls);
    sender.addPeer(TWO, localUrls);
    sender.start().block();
    flood(create(MemberId.of(3), 0x1000, peerUrls), TWO);
    String joinsThird = "receiver.addPeer(MemberId.of(3), PeerUrls.of(\"" + peerUrls + "\"));";
    Block receiving = blocks("Send a snapshot").getFirst();
    Block sending = blocks("Send a snapshot").getLast();

    run(
        receiving.imports() + sending.imports(),
        "",
        (receiving.code() + sending.code())
            .replace("http://127.0.0.1:7001", senderUrls.toString())
            .replace("http://127.0.0.1:7002", localUrls.toString())
            .replace("receiver.inbound()", joinsThird + "receiver.inbound()"));

    Path received = directory.resolve("snapshots/000000000000002a.snap.db");
    assertThat(printed).contains(received.toString());
    assertThat(received).hasContent("the state");
  }

  /** Adds a section's code to a class with the imports of the whole program, and calls it. */
  private void bind(String section, String calls) throws Exception {
    create(ONE, 1, localUrls).addPeer(TWO, peerUrls);
    flood(create(TWO, 1, peerUrls), ONE);
    run(blocks("Run two members").getFirst().imports(), blocks(section).getFirst().code(), calls);
  }

  private void awaitTraffic(String line, int sent) {
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> printed.size() > 10_000 && arrived.get() >= sent);
    assertThat(printed).contains(line);
  }

  private RaftTransport create(MemberId id, long cluster, PeerUrls urls) {
    RaftHttpConfig.Builder config =
        RaftHttpConfig.builder(id, ClusterId.of(cluster))
            .listenUrls(urls)
            .drainTimeout(Duration.ZERO)
            .snapshotStore((snapshot, body) -> body.map(ByteBuf::release).count());
    RaftTransport transport =
        RaftHttpTransport.create((tls == null ? config : config.tls(tls)).build());
    transports.add(transport);
    return transport;
  }

  private void flood(RaftTransport sender, MemberId receiver) {
    sender.addPeer(receiver, localUrls);
    sender.inbound().subscribe(message -> arrived.incrementAndGet());
    sender
        .start()
        .then(sender.peer(receiver).send(endless(receiver)))
        .onErrorComplete()
        .subscribe();
  }

  private static Flux<Message> endless(MemberId to) {
    return Mono.just(Payloads.bulk(to, ByteString.copyFrom(new byte[100]))).repeat();
  }

  private record Block(String imports, String code) {}

  private static String guide() throws IOException {
    return Files.readString(Documents.ROOT.resolve(GUIDE));
  }

  /** Returns the Java blocks of a section. */
  private static List<Block> blocks(String section) throws IOException {
    String text = guide().split("\n## " + section + "\n", 2)[1].split("\n## ", 2)[0];
    return Pattern.compile("(?ms)^```java\n((?:import [^\n]*\n)*)(.*?)^```")
        .matcher(text)
        .results()
        .map(block -> new Block(block.group(1), block.group(2)))
        .toList();
  }

  /** Runs statements in a class with the given members, and returns after the last statement. */
  private void run(String imports, String members, String statements) throws Exception {
    String code = statements.replace("Path.of(", "directory.resolve(");
    compile("Snippet", PROGRAM.formatted(imports, members, code))
        .getMethod("run", Path.class, List.class, Flux.class)
        .invoke(null, directory, transports, endless(TWO));
  }

  private Class<?> compile(String name, String source) throws Exception {
    Path file = Files.writeString(directory.resolve(name + ".java"), source);
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", "" + file))
        .isZero();
    // The loader stays open, because the snippet's subscribers run on.
    return new URLClassLoader(new URL[] {directory.toUri().toURL()}).loadClass(name);
  }
}
