// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.faults;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.RaftTransport;
import io.raftwire.SendOutcome;
import io.raftwire.TransportFactory;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.raftpb.Message;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import io.raftwire.simulation.internal.kernel.SimulatedScheduler;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A machine that runs a {@link Service}, and the faults of that machine. */
final class Member {

  final MemberId id;
  final Service service;

  /** Selects the outgoing messages that are lost without a report. */
  Predicate<Message> loses = message -> false;

  /** The bytes of its snapshots that this member sends in an election timeout. */
  long snapshotBandwidth = Long.MAX_VALUE;

  private final FaultCluster cluster;
  private SimulatedProcess process;
  private CompletableFuture<Void> running;

  Member(FaultCluster cluster, MemberId id, Service service) {
    this.cluster = cluster;
    this.id = id;
    this.service = service;
  }

  void start() {
    process = new SimulatedProcess(cluster.loop, toString(), cluster.settings);
    TransportFactory network = cluster.network.factory(id, process);
    TransportFactory faulty =
        new TransportFactory() {
          @Override
          public RaftTransport create(Context context) {
            return withFaults(network.create(context));
          }

          @Override
          public Flux<ByteString> request(PeerUrl url, ByteString request) {
            return network.request(url, request);
          }
        };
    running = service.run(process, faulty).toFuture();
  }

  // A FaultyTransport cannot make a snapshot slow.
  private RaftTransport withFaults(RaftTransport transport) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getName().equals("offer") && loses.test((Message) arguments[0])) {
            return SendOutcome.QUEUED;
          }
          if (method.getName().equals("sendSnapshot")) {
            Publisher<?> body = arguments.length > 1 ? (Publisher<?>) arguments[1] : Flux.empty();
            return sendSnapshot(
                transport, (Message) arguments[0], Flux.from(body).cast(ByteBuf.class));
          }
          try {
            return method.invoke(transport, arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    return (RaftTransport)
        Proxy.newProxyInstance(
            RaftTransport.class.getClassLoader(), new Class<?>[] {RaftTransport.class}, handler);
  }

  private Mono<Void> sendSnapshot(RaftTransport transport, Message snapshot, Flux<ByteBuf> body) {
    Flux<ByteBuf> slow =
        body.concatMap(part -> transmit(part.readableBytes()).thenReturn(part), 0)
            .doOnDiscard(ByteBuf.class, ByteBuf::release);
    return transmit(snapshot.getSerializedSize()).then(transport.sendSnapshot(snapshot, slow));
  }

  private Mono<Long> transmit(long bytes) {
    Duration time = FaultCluster.ELECTION_TIMEOUT.multipliedBy(bytes).dividedBy(snapshotBandwidth);
    return Mono.delay(time, thread(Pool.TIMER));
  }

  void crash() {
    if (process.alive()) {
      process.kill();
      service.release();
    }
  }

  /** Returns a thread of the current process, which can hang or be slow. */
  SimulatedScheduler thread(Pool pool) {
    return process.scheduler(pool);
  }

  boolean isRunning() {
    return process.alive() && !running.isDone();
  }

  boolean leads() {
    return isRunning() && service.leads();
  }

  /** Returns the error with which the member has terminated by itself, or null. */
  Throwable failure() {
    return process.alive() ? running.handle((result, error) -> error).getNow(null) : null;
  }

  @Override
  public String toString() {
    return "member " + id;
  }
}
