// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.raftwire.PeerUrl;
import io.raftwire.group.GroupConnector;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.http.client.RaftHttpConnector;
import io.raftwire.metrics.MicrometerRecorder;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.client.RaftGroup;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Raftwire's client with the default settings. It is given one URL, and finds the leader. */
final class RaftwireClient implements Cluster {

  private final GroupConnector connector;
  private final PeerUrl url;
  private final RaftGroup<ByteString, Long, Long, Long> group;

  private RaftwireClient(String url) {
    this.url = PeerUrl.parse(url);
    connector = connector();
    group =
        RaftClient.builder(RaftwireCluster.CODECS).urls(url).connector(connector).build().group(0);
  }

  private static GroupConnector connector() {
    RaftHttpConnector.Builder http = RaftHttpConnector.builder();
    Deployment.clientTls().ifPresent(http::tls);
    return http.recorder(MicrometerRecorder.builder(Deployment.registry()).build()).build();
  }

  static RaftClient.Builder<ByteString, Long, Long, Long> builder(String urls) {
    return RaftClient.builder(RaftwireCluster.CODECS).urls(urls).connector(connector());
  }

  /** Runs the client's process; see {@link Cluster#serve}. */
  public static void main(String[] args) {
    Cluster.serve(args, (directory, ports) -> new RaftwireClient(Deployment.url(ports.get(0))));
  }

  @Override
  public Optional<Proposer> leader(Operation operation) {
    if (operation == Operation.READS) {
      return Optional.of(
          (unused, onSuccess, onFailure) ->
              group.read(0L).subscribe(count -> onSuccess.run(), onFailure));
    }
    return Optional.of(proposer(group));
  }

  static Proposer proposer(RaftGroup<ByteString, Long, ?, ?> group) {
    return (command, onSuccess, onFailure) ->
        group
            .propose(UnsafeByteOperations.unsafeWrap(command))
            .subscribe(count -> onSuccess.run(), onFailure);
  }

  @Override
  public List<Long> applied() {
    return List.of();
  }

  /** Also responds to {@code ping}, which is like {@code commands} with a PING for each command. */
  @Override
  public String respond(String... request) throws IOException, InterruptedException {
    return request[0].equals("ping")
        ? Cluster.load((command, onSuccess, onFailure) -> ping(onSuccess, onFailure), request)
        : Cluster.super.respond(request);
  }

  private void ping(Runnable onSuccess, Consumer<Throwable> onFailure) {
    connector
        .exchange(url, new GroupRequest.Ping(GroupRequest.Head.of(0)))
        .filter(GroupResponse::isOk)
        .single()
        .subscribe(response -> onSuccess.run(), onFailure);
  }
}
