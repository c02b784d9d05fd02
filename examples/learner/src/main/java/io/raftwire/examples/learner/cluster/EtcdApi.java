// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.learner.cluster;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.netty.handler.ssl.SslContext;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.examples.etcd.etcdserverpb.AuthenticateRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthenticateResponse;
import io.raftwire.examples.etcd.etcdserverpb.HashKVRequest;
import io.raftwire.examples.etcd.etcdserverpb.HashKVResponse;
import io.raftwire.examples.etcd.etcdserverpb.Member;
import io.raftwire.examples.etcd.etcdserverpb.MemberAddRequest;
import io.raftwire.examples.etcd.etcdserverpb.MemberAddResponse;
import io.raftwire.examples.etcd.etcdserverpb.MemberListRequest;
import io.raftwire.examples.etcd.etcdserverpb.MemberListResponse;
import io.raftwire.examples.etcd.etcdserverpb.MemberRemoveRequest;
import io.raftwire.examples.etcd.etcdserverpb.MemberRemoveResponse;
import io.raftwire.examples.etcd.etcdserverpb.MemberUpdateRequest;
import io.raftwire.examples.etcd.etcdserverpb.MemberUpdateResponse;
import io.raftwire.examples.etcd.etcdserverpb.RangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.RangeResponse;
import io.raftwire.examples.etcd.etcdserverpb.ResponseHeader;
import io.raftwire.examples.etcd.etcdserverpb.SnapshotRequest;
import io.raftwire.examples.etcd.etcdserverpb.SnapshotResponse;
import io.raftwire.examples.etcd.etcdserverpb.StatusRequest;
import io.raftwire.examples.etcd.etcdserverpb.StatusResponse;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.rpc.client.GrpcClient;
import io.raftwire.examples.etcd.rpc.client.RefusedException;
import io.raftwire.internal.file.DurableFiles;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The parts of etcd's client API a learner needs, over gRPC. All calls block. */
public final class EtcdApi {

  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration SNAPSHOT_IDLE_TIMEOUT = Duration.ofMinutes(1);

  /** Errors that trigger re-authentication, as in etcd's own client. */
  private static final List<EtcdError> REAUTHENTICATE_ERRORS =
      List.of(EtcdError.INVALID_AUTH_TOKEN, EtcdError.AUTH_OLD_REVISION, EtcdError.USER_EMPTY);

  private final List<Endpoint> endpoints;
  private final @Nullable Login login;
  private volatile String token = "";

  private record Endpoint(URI url, GrpcClient client) {}

  /**
   * Creates a client that tries the given endpoints in order.
   *
   * @param tls for https endpoints, with ALPN for "h2"; null if there is none
   * @param login for a cluster with authentication; null for one without
   */
  public EtcdApi(List<URI> endpoints, @Nullable SslContext tls, @Nullable Login login) {
    this(
        endpoints.stream()
            .map(
                url ->
                    new Endpoint(
                        url, new GrpcClient(url, "https".equals(url.getScheme()) ? tls : null)))
            .toList(),
        login);
  }

  /**
   * Creates a client without TLS or authentication, for endpoints such as {@code
   * http://127.0.0.1:2379}.
   */
  public static EtcdApi of(String... endpoints) {
    return new EtcdApi(Stream.of(endpoints).map(URI::create).toList(), null, null);
  }

  private EtcdApi(List<Endpoint> endpoints, @Nullable Login login) {
    this.endpoints = endpoints;
    this.login = login;
  }

  /** Returns one client per endpoint, for requests whose result may differ between members. */
  public List<EtcdApi> each() {
    return endpoints.stream().map(endpoint -> new EtcdApi(List.of(endpoint), login)).toList();
  }

  /** Credentials for a cluster with authentication enabled. */
  public record Login(String user, String password) {}

  /** The cluster's id and members. */
  public record Cluster(ClusterId id, List<Member> members) {}

  /** A newly added member and the resulting cluster. */
  public record Added(MemberId id, Cluster cluster) {}

  /** Lists the cluster's members. */
  public Cluster list() {
    MemberListResponse list =
        execute(
            "Cluster/MemberList",
            MemberListRequest.newBuilder().setLinearizable(true).build(),
            MemberListResponse.getDefaultInstance());
    return cluster(list.getHeader(), list.getMembersList());
  }

  /** Returns the Raft index of the first endpoint that responds. */
  public long raftIndex() {
    return execute(
            "Maintenance/Status",
            StatusRequest.getDefaultInstance(),
            StatusResponse.getDefaultInstance())
        .getRaftIndex();
  }

  /** Returns the cluster's current revision, using a linearizable read. */
  public long revision() {
    // A single zero byte is unlikely to exist as a key; only the response header matters.
    RangeRequest range =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFrom(new byte[1]))
            .setCountOnly(true)
            .build();
    return execute("KV/Range", range, RangeResponse.getDefaultInstance()).getHeader().getRevision();
  }

  /**
   * A member's hash of the key-value history.
   *
   * @param compactRevision the revision of the preceding compaction
   */
  public record KeysHash(int value, long compactRevision) {}

  /** Hashes the history up to a revision. */
  public KeysHash hash(long revision) {
    HashKVResponse response =
        execute(
            "Maintenance/HashKV",
            HashKVRequest.newBuilder().setRevision(revision).build(),
            HashKVResponse.getDefaultInstance());
    return new KeysHash(response.getHash(), response.getCompactRevision());
  }

  /** Writes a member's database to a file, as {@code etcdctl snapshot save} does. */
  public void snapshot(Path file) {
    execute(
        client ->
            Mono.using(
                () ->
                    new BufferedOutputStream(
                        Channels.newOutputStream(
                            DurableFiles.open(
                                file,
                                StandardOpenOption.CREATE,
                                StandardOpenOption.TRUNCATE_EXISTING,
                                StandardOpenOption.WRITE))),
                database ->
                    client
                        .call(
                            "etcdserverpb.Maintenance/Snapshot",
                            SnapshotResponse.getDefaultInstance(),
                            Flux.just(SnapshotRequest.getDefaultInstance()))
                        .timeout(SNAPSHOT_IDLE_TIMEOUT)
                        .publishOn(Schedulers.boundedElastic(), 16)
                        .concatMap(part -> Mono.fromCallable(() -> write(part, database)))
                        .count()));
  }

  private static SnapshotResponse write(SnapshotResponse part, OutputStream database)
      throws IOException {
    part.getBlob().writeTo(database);
    return part;
  }

  /** Adds a learner. */
  public Added addLearner(PeerUrls urls) {
    MemberAddResponse added =
        execute(
            "Cluster/MemberAdd",
            MemberAddRequest.newBuilder().setIsLearner(true).addAllPeerURLs(texts(urls)).build(),
            MemberAddResponse.getDefaultInstance());
    return new Added(
        MemberId.of(added.getMember().getID()), cluster(added.getHeader(), added.getMembersList()));
  }

  /** Updates a member's peer URLs. */
  public void move(MemberId id, PeerUrls urls) {
    execute(
        "Cluster/MemberUpdate",
        MemberUpdateRequest.newBuilder().setID(id.value()).addAllPeerURLs(texts(urls)).build(),
        MemberUpdateResponse.getDefaultInstance());
  }

  /** Removes a member permanently. */
  public void remove(MemberId id) {
    execute(
        "Cluster/MemberRemove",
        MemberRemoveRequest.newBuilder().setID(id.value()).build(),
        MemberRemoveResponse.getDefaultInstance());
  }

  private static List<String> texts(PeerUrls urls) {
    return urls.urls().stream().map(PeerUrl::toString).toList();
  }

  private static Cluster cluster(ResponseHeader header, List<Member> members) {
    return new Cluster(ClusterId.of(header.getClusterId()), members);
  }

  // ---- requests ---------------------------------------------------------------------------------

  private <O extends Message> O execute(String method, Message request, O response) {
    return execute(client -> call(client, method, request, response));
  }

  private <T> T execute(Function<GrpcClient, Mono<T>> call) {
    if (login != null && token.isEmpty()) {
      logIn(login);
    }
    try {
      return executeOnAnyEndpoint(call);
    } catch (ClusterException e) {
      // Tokens expire, are lost when their member stops, or are invalidated by user changes.
      if (login == null || !matchesAny(e, REAUTHENTICATE_ERRORS)) {
        throw e;
      }
      logIn(login);
      return executeOnAnyEndpoint(call);
    }
  }

  private static <O extends Message> Mono<O> call(
      GrpcClient client, String method, Message request, O response) {
    String timeoutMessage = "no response within " + TIMEOUT.toSeconds() + " s";
    return client
        .call("etcdserverpb." + method, response, Flux.just(request))
        .next()
        .timeout(TIMEOUT, Mono.error(() -> new IOException(timeoutMessage)));
  }

  private void logIn(Login login) {
    AuthenticateRequest request =
        AuthenticateRequest.newBuilder()
            .setName(login.user())
            .setPassword(login.password())
            .build();
    token = "";
    try {
      token =
          executeOnAnyEndpoint(
                  client ->
                      call(
                          client,
                          "Auth/Authenticate",
                          request,
                          AuthenticateResponse.getDefaultInstance()))
              .getToken();
    } catch (ClusterException e) {
      if (!matchesAny(e, List.of(EtcdError.AUTH_NOT_ENABLED))) {
        throw e;
      }
    }
  }

  /** Ignores the "etcdserver" prefix, because some errors of etcd 3.4 use a different one. */
  private static boolean matchesAny(ClusterException refusal, List<EtcdError> errors) {
    return errors.stream()
        .map(error -> error.text().replaceFirst("^etcdserver: ", ""))
        .anyMatch(String.valueOf(refusal.getMessage())::contains);
  }

  private <T> T executeOnAnyEndpoint(Function<GrpcClient, Mono<T>> call) {
    List<String> failures = new ArrayList<>();
    for (Endpoint endpoint : endpoints) {
      try {
        GrpcClient client = endpoint.client();
        T response = call.apply(token.isEmpty() ? client : client.with("token", token)).block();
        if (response != null) {
          return response;
        }
        failures.add(endpoint.url() + ": no etcd response");
      } catch (RefusedException e) {
        throw new ClusterException(hint(e.text()), e);
      } catch (RuntimeException e) {
        Throwable cause = Exceptions.unwrap(e);
        String why =
            cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
        failures.add(endpoint.url() + ": " + why);
      }
    }
    throw new ClusterException(
        "endpoints: none responds (expected: an etcd client URL): " + String.join("; ", failures));
  }

  private String hint(String refusal) {
    return login == null && refusal.contains(EtcdError.USER_EMPTY.text())
        ? refusal + " (expected: --user, as the cluster has authentication)"
        : refusal;
  }
}
