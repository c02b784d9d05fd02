// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.snippets;

import com.google.protobuf.ByteString;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.TransportFactory;
import io.raftwire.examples.etcd.EtcdCluster;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.multiplex.MultiplexTransport;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.driver.Committed;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.host.RaftHostBuilder;
import io.raftwire.raft.node.Queryable;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.RaftNodeBuilder;
import io.raftwire.raft.node.SimpleStateMachine;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.storage.DiskStorage;
import io.raftwire.raftpb.Message;
import java.nio.file.Path;
import java.util.Map;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The variables and types that a README's snippet may use without declaring them. A snippet may
 * declare a variable of the same name with another type. Nothing here is ever run.
 */
abstract class Fixture {

  MemberId id;
  ClusterId clusterId;
  MeterRegistry registry;
  ObservationRegistry observationRegistry;

  RaftTransport transport;
  Flux<Message> outgoing;
  Engine engine;
  RaftDriver raft;
  DiskStorage storage;
  Map<MemberId, PeerUrls> founders;
  MultiplexTransport.Context hostContext;
  MemberId otherHostId;
  PeerUrls urls;
  Flux<GroupMessage> groupMessages;
  Router router;
  TransportFactory.Context groupContext;

  PeerTls tls;
  Path certificate;
  Path privateKey;
  Path ca;
  Map<String, String> principalsByToken;
  String token;

  Sum stateMachine;
  Codec<Long> commandCodec;
  Codec<Long> resultCodec;
  Codecs<String, Long, String, Long> codecs;
  RaftNodeBuilder<Long, Long, Sum> nodeBuilder;
  RaftHostBuilder<Long, Long, Sum> hostBuilder;
  RaftNode<Long, Long, Sum> node;
  RaftGroup<String, Long, String, Long> jobs;
  RaftGroup<Long, Long, String, Long> group;
  long position;

  EtcdCluster cluster;
  ByteString key;

  Mono<Void> apply(Committed work) {
    return Mono.empty();
  }

  /** A user's command that only the application itself may propose. */
  record Credit(String account, long amount) {}

  /** A user's own Raft implementation. */
  interface Engine {
    Mono<Void> step(Message message);

    Flux<Message> messages();
  }

  /** Passes a message to the engine of its group. */
  interface Router {
    void route(GroupMessage message);
  }

  /** A user's state machine of another type. */
  static final class Catalog implements StateMachine<String, String> {
    @Override
    public String apply(String command, Context context) {
      return command;
    }

    @Override
    public SnapshotWriter snapshot() {
      return target -> {};
    }

    @Override
    public void restore(Path snapshot) {}
  }

  /** A user's state machine with queries. */
  static final class Jobs extends SimpleStateMachine<String, Long, Long>
      implements Queryable<String, Long> {
    Jobs() {
      super(0L, Codec.LONG);
    }

    @Override
    public Long apply(String command, Context context) {
      return state();
    }

    @Override
    public Long query(String query) {
      return state();
    }
  }

  /** A user's state machine. */
  static final class Sum implements StateMachine<Long, Long>, Queryable<String, Long> {
    @Override
    public Long query(String query) {
      return value();
    }

    long value() {
      return 0;
    }

    @Override
    public Long apply(Long command, Context context) {
      return command;
    }

    @Override
    public SnapshotWriter snapshot() {
      return file -> {};
    }

    @Override
    public void restore(Path file) {}
  }
}
