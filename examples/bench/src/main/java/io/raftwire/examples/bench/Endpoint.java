// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.DirectorySnapshotStore;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.examples.bench.node.Deployment;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.metrics.MicrometerRecorder;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.HdrHistogram.Histogram;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * One endpoint of a measurement, implemented with Raftwire. main.go is its equivalent with
 * rafthttp, and the two interoperate. The arguments are a directory, the local URL, the peer's URL,
 * and the workload:
 *
 * <pre>
 * receive WORKLOAD...           respond when the sender asks for it
 * msgapp ENTRIES SIZE WINDOW    send MsgApps, with at most WINDOW of them unacknowledged
 * callback SIZE                 send each MsgApp from the callback of the last one's response
 * pipeline ENTRIES SIZE WINDOW  the same without streams, so that each message is a POST
 * snapshot                      send the file "snapshot" repeatedly
 * fsync                         the same, and time a log's slowest fsync during each transfer
 * heartbeat [LIMIT]             the same, at most LIMIT bytes per second, and time heartbeats
 * </pre>
 *
 * Both print READY once they are. A sender reads a duration in seconds from standard input, sends
 * for that long, and waits for all responses. It then prints the number of messages or MiB, the
 * elapsed seconds, and the median and 99th percentile of the round-trip time in microseconds.
 */
final class Endpoint {

  private static final long SENDER = 1;
  private static final long RECEIVER = 2;
  private static final long TERM = 1;
  private static final int MAX_BATCH = 64;
  private static final int CHAIN_LENGTH = 1000;
  private static final int LOG_RECORD_BYTES = 128;
  private static final int RESPONSE_TIMEOUT_SECONDS = 10;
  private static final int HEARTBEAT_INTERVAL_MILLIS = 5;

  /** One step of a workload. */
  private interface Step {

    /** Records round-trip times in nanoseconds, and returns the number of messages or MiB sent. */
    int run(Histogram roundTrips) throws IOException, InterruptedException;
  }

  private final Path directory;
  private final long id;
  private final long peer;
  private final boolean posts;
  private final RaftHttpTransport transport;

  // Unbounded, because the sender's window already limits the messages in flight.
  private final Sinks.Many<Message> outbound =
      Sinks.unsafe().many().unicast().onBackpressureBuffer();

  // Receiver state.
  private long received;

  // Sender state. A response carries the number of messages received so far.
  private final BlockingQueue<Long> responses = new LinkedBlockingQueue<>();
  private volatile LongConsumer onResponse = responses::add;
  private long sent;
  private long acknowledged;
  private long index = 1;

  Endpoint(Path directory, String localUrl, String peerUrl, List<String> work) throws IOException {
    boolean sends = !work.get(0).equals("receive");
    this.posts = work.contains("pipeline");
    this.directory = directory;
    this.id = sends ? SENDER : RECEIVER;
    this.peer = sends ? RECEIVER : SENDER;
    RaftHttpConfig.Builder config =
        RaftHttpConfig.builder(MemberId.of(id), ClusterId.of(1))
            .listenUrls(PeerUrls.of(localUrl))
            // The rows without TLS also run between namespaces, and carry only generated data.
            .allowUnauthenticated(!localUrl.startsWith("https"))
            .recorder(MicrometerRecorder.builder(Deployment.registry()).build())
            .snapshotStore(DirectorySnapshotStore.open(directory.resolve("received")));
    if (work.get(0).equals("heartbeat") && work.size() > 1) {
      config.snapshotBytesPerSecond(Long.parseLong(work.get(1)));
    }
    if (localUrl.startsWith("https")) {
      Path certificate = directory.resolve("cert.pem");
      PeerTls.Builder files = PeerTls.fromPem(certificate, directory.resolve("key.pem"));
      PeerTls tls = Deployment.peerTls().orElseGet(() -> files.trustedCa(certificate).build());
      config.tls(tls);
      System.err.printf("%s with %s, ", sends ? "sends" : "receives", tls.providerName());
    }
    transport = RaftHttpTransport.create(config.build());
    transport.inbound().subscribe(this::receive);
    transport.start().block();
    if (posts) {
      transport.addRemote(MemberId.of(peer), PeerUrls.of(peerUrl));
    } else {
      transport.addPeer(MemberId.of(peer), PeerUrls.of(peerUrl));
      transport.peer(MemberId.of(peer)).send(outbound.asFlux()).subscribe();
    }
  }

  /** Runs one endpoint until its standard input is closed. */
  public static void main(String[] args) throws Exception {
    boolean sends = !args[3].equals("receive");
    List<String> workload = List.of(args).subList(3, args.length);
    Endpoint endpoint = new Endpoint(Path.of(args[0]), args[1], args[2], workload);
    Step work = endpoint.step(workload);
    if (sends) {
      endpoint.connect();
    }
    System.out.println("READY");
    BufferedReader input =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      System.out.println(endpoint.measure(Integer.parseInt(line), work));
    }
  }

  private Step step(List<String> work) {
    return switch (work.get(0)) {
      case "msgapp", "pipeline" -> {
        int entries = Integer.parseInt(work.get(1));
        ByteString data = ByteString.copyFrom(new byte[Integer.parseInt(work.get(2))]);
        int window = Integer.parseInt(work.get(3));
        yield timed(roundTrips -> sendMessages(entries, data, window));
      }
      case "callback" -> {
        ByteString data = ByteString.copyFrom(new byte[Integer.parseInt(work.get(1))]);
        yield roundTrips -> sendFromCallbacks(data, roundTrips);
      }
      case "fsync" -> this::syncLogDuringSnapshot;
      case "heartbeat" -> this::sendHeartbeatsDuringSnapshot;
      default -> roundTrips -> sendSnapshot();
    };
  }

  /** Handles an inbound message. Calls are serialized. */
  private void receive(Message message) {
    if (message.getType() == MessageType.MsgApp) {
      received++;
      if (message.getCommit() > 0) {
        send(message(MessageType.MsgAppResp, received).build());
      }
    } else if (message.getType() == MessageType.MsgHeartbeat) {
      send(message(MessageType.MsgHeartbeatResp, ++received).build());
    } else if (message.getType() == MessageType.MsgAppResp
        || message.getType() == MessageType.MsgHeartbeatResp) {
      onResponse.accept(message.getIndex());
    }
  }

  /** Sends single messages for a while, because they use the pipeline until the streams open. */
  void connect() throws InterruptedException {
    long start = System.nanoTime();
    for (int i = 0; i < 100 || System.nanoTime() - start < TimeUnit.SECONDS.toNanos(1); i++) {
      sendMessages(1, ByteString.EMPTY, 1);
    }
  }

  /** Runs the workload for the given time and returns the result line. */
  private String measure(int seconds, Step work) throws IOException, InterruptedException {
    Histogram roundTrips = new Histogram(3);
    long count = 0;
    long start = System.nanoTime();
    do {
      count += work.run(roundTrips);
    } while (System.nanoTime() - start < TimeUnit.SECONDS.toNanos(seconds));
    awaitAcknowledgements(sent);
    return String.format(
        Locale.ROOT,
        "%d %.6f %.1f %.1f",
        count,
        (System.nanoTime() - start) / 1e9,
        roundTrips.getValueAtPercentile(50) / 1e3,
        roundTrips.getValueAtPercentile(99) / 1e3);
  }

  /** Records the duration of a step as a round trip. */
  private static Step timed(Step step) {
    return roundTrips -> {
      long start = System.nanoTime();
      int count = step.run(roundTrips);
      roundTrips.recordValue(System.nanoTime() - start);
      return count;
    };
  }

  /** Sends a batch of messages and waits until the window has capacity for another. */
  private int sendMessages(int entries, ByteString data, int window) throws InterruptedException {
    int count = Math.max(1, Math.min(MAX_BATCH, window / 8));
    for (int i = 1; i <= count; i++) {
      sendAppend(entries, data, i == count);
    }
    sent += count;
    awaitAcknowledgements(sent + count - window);
    return count;
  }

  private void sendAppend(int entries, ByteString data, boolean wantsResponse) {
    Message.Builder message = message(MessageType.MsgApp, index);
    for (int j = 0; j < entries; j++) {
      index++;
      message.addEntries(Entry.newBuilder().setTerm(TERM).setIndex(index).setData(data));
    }
    // A commit index asks for a response.
    send(message.setCommit(wantsResponse ? index : 0).build());
  }

  /** Runs a chain of round trips, in which each response's callback sends the next message. */
  private int sendFromCallbacks(ByteString data, Histogram roundTrips) throws InterruptedException {
    long last = sent + CHAIN_LENGTH;
    AtomicLong start = new AtomicLong(System.nanoTime());
    onResponse =
        count -> {
          long now = System.nanoTime();
          roundTrips.recordValue(now - start.getAndSet(now));
          if (count < last) {
            sendAppend(1, data, true);
          } else {
            responses.add(count);
          }
        };
    sendAppend(1, data, true);
    sent = last;
    awaitAcknowledgements(last);
    return CHAIN_LENGTH;
  }

  private void awaitAcknowledgements(long count) throws InterruptedException {
    while (acknowledged < count) {
      Long next = responses.poll(RESPONSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      if (next == null) {
        throw new IllegalStateException(
            "timed out: %d messages sent, %d acknowledged".formatted(sent, acknowledged));
      }
      acknowledged = next;
    }
  }

  /** Sends the snapshot and returns its size in MiB once the receiver has saved it. */
  private int sendSnapshot() throws IOException {
    snapshotTransfer().block();
    return deleteReceivedSnapshot();
  }

  /** Times heartbeats until a snapshot has been saved, and returns its size in MiB. */
  private int sendHeartbeatsDuringSnapshot(Histogram roundTrips)
      throws IOException, InterruptedException {
    CompletableFuture<?> transfer = snapshotTransfer().toFuture();
    while (!transfer.isDone()) {
      long start = System.nanoTime();
      send(message(MessageType.MsgHeartbeat, 0).build());
      awaitAcknowledgements(++sent);
      roundTrips.recordValue(System.nanoTime() - start);
      Thread.sleep(HEARTBEAT_INTERVAL_MILLIS);
    }
    transfer.join();
    return deleteReceivedSnapshot();
  }

  /** Records the slowest fsync of a log until a snapshot has been saved on the same disk. */
  private int syncLogDuringSnapshot(Histogram slowest) throws IOException, InterruptedException {
    long maxNanos = 0;
    try (FileChannel log = FileChannel.open(directory.resolve("log"), CREATE, WRITE)) {
      log.force(true); // The deletion of the last snapshot is no part of this transfer.
      CompletableFuture<?> transfer = snapshotTransfer().toFuture();
      while (!transfer.isDone()) {
        log.write(ByteBuffer.allocate(LOG_RECORD_BYTES), log.size());
        long start = System.nanoTime();
        log.force(false);
        maxNanos = Math.max(maxNanos, System.nanoTime() - start);
        Thread.sleep(1);
      }
      transfer.join();
    }
    slowest.recordValue(maxNanos);
    return deleteReceivedSnapshot();
  }

  private Mono<Void> snapshotTransfer() {
    SnapshotMetadata metadata =
        SnapshotMetadata.newBuilder()
            .setIndex(1)
            .setTerm(TERM)
            .setConfState(ConfState.newBuilder().addVoters(SENDER).addVoters(RECEIVER))
            .build();
    return transport.sendSnapshot(
        message(MessageType.MsgSnap, 0)
            .setSnapshot(Snapshot.newBuilder().setMetadata(metadata))
            .build(),
        directory.resolve("snapshot"));
  }

  private int deleteReceivedSnapshot() throws IOException {
    Files.delete(directory.resolve("received/0000000000000001.snap.db"));
    return (int) (Files.size(directory.resolve("snapshot")) >> 20);
  }

  private Message.Builder message(MessageType type, long index) {
    return Message.newBuilder()
        .setType(type)
        .setFrom(id)
        .setTo(peer)
        .setTerm(TERM)
        .setLogTerm(TERM)
        .setIndex(index);
  }

  private void send(Message message) {
    if (posts) {
      transport.offer(message); // A remote has no sink. A dropped message causes a timeout.
    } else {
      // A response's callback may run before the call that sent its request has returned.
      synchronized (outbound) {
        outbound.emitNext(message, Sinks.EmitFailureHandler.FAIL_FAST);
      }
    }
  }
}
