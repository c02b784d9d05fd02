// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Int32Value;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import io.raftwire.examples.etcd.api.ApiContext;
import io.raftwire.examples.etcd.api.ApiSettings;
import io.raftwire.examples.etcd.api.TestMember;
import io.raftwire.examples.etcd.api.concurrency.WaitQueues;
import io.raftwire.examples.etcd.etcdserverpb.AlarmRequest;
import io.raftwire.examples.etcd.etcdserverpb.AlarmType;
import io.raftwire.examples.etcd.etcdserverpb.AuthEnableRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserAddRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserAddResponse;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserChangePasswordRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserChangePasswordResponse;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserGrantRoleRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthenticateRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthenticateResponse;
import io.raftwire.examples.etcd.etcdserverpb.CompactionRequest;
import io.raftwire.examples.etcd.etcdserverpb.CompactionResponse;
import io.raftwire.examples.etcd.etcdserverpb.DeleteRangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.InternalAuthenticateRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseGrantRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseGrantResponse;
import io.raftwire.examples.etcd.etcdserverpb.LeaseKeepAliveRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseKeepAliveResponse;
import io.raftwire.examples.etcd.etcdserverpb.MemberAddRequest;
import io.raftwire.examples.etcd.etcdserverpb.MemberAddResponse;
import io.raftwire.examples.etcd.etcdserverpb.MemberListRequest;
import io.raftwire.examples.etcd.etcdserverpb.MemberListResponse;
import io.raftwire.examples.etcd.etcdserverpb.PutRequest;
import io.raftwire.examples.etcd.etcdserverpb.PutResponse;
import io.raftwire.examples.etcd.etcdserverpb.RangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.RangeResponse;
import io.raftwire.examples.etcd.etcdserverpb.RangeStreamResponse;
import io.raftwire.examples.etcd.etcdserverpb.SnapshotRequest;
import io.raftwire.examples.etcd.etcdserverpb.SnapshotResponse;
import io.raftwire.examples.etcd.etcdserverpb.WatchCreateRequest;
import io.raftwire.examples.etcd.etcdserverpb.WatchRequest;
import io.raftwire.examples.etcd.etcdserverpb.WatchResponse;
import io.raftwire.examples.etcd.rpc.client.GrpcClient;
import io.raftwire.examples.etcd.rpc.server.ApiServer;
import io.raftwire.examples.etcd.store.auth.Passwords;
import io.raftwire.examples.etcd.store.bolt.SnapshotDigest;
import io.raftwire.examples.etcd.v3electionpb.CampaignRequest;
import io.raftwire.examples.etcd.v3electionpb.CampaignResponse;
import io.raftwire.examples.etcd.v3electionpb.LeaderRequest;
import io.raftwire.examples.etcd.v3electionpb.LeaderResponse;
import io.raftwire.examples.etcd.v3electionpb.ResignRequest;
import io.raftwire.examples.etcd.v3electionpb.ResignResponse;
import io.raftwire.examples.etcd.v3lockpb.LockRequest;
import io.raftwire.examples.etcd.v3lockpb.LockResponse;
import io.raftwire.examples.etcd.v3lockpb.UnlockRequest;
import io.raftwire.examples.etcd.v3lockpb.UnlockResponse;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.netty.http.client.HttpClient;
import reactor.test.StepVerifier;

class MemberApiTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final ByteString QUEUE = utf8("queue");

  private final TestMember member = new TestMember("http://localhost:2379");
  private final ApiServer server =
      ApiServer.start(
              ApiRoutes.forMember(member, member, ApiSettings.DEFAULT), "127.0.0.1", 0, null)
          .block(TIMEOUT);
  private final GrpcClient client = new GrpcClient(server.address());

  @AfterEach
  void close() {
    server.close().block(TIMEOUT);
  }

  private static ByteString utf8(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private <O extends Message> Flux<O> call(String method, O response, Message request) {
    return call(client, method, response, request);
  }

  private static <O extends Message> Flux<O> call(
      GrpcClient client, String method, O response, Message request) {
    String service = method.contains("pb.") ? "" : "etcdserverpb.";
    return client.call(service + method, response, Flux.just(request));
  }

  private Flux<PutResponse> put(GrpcClient client, String key, ByteString value) {
    return call(
        client,
        "KV/Put",
        PutResponse.getDefaultInstance(),
        PutRequest.newBuilder().setKey(utf8(key)).setValue(value).build());
  }

  private void put(String key, String value) {
    put(client, key, utf8(value)).blockLast(TIMEOUT);
  }

  private static void refused(Flux<?> responses, String status) {
    StepVerifier.create(responses).expectErrorMessage(status).verify(TIMEOUT);
  }

  @Test
  void theHealthServiceKnowsOnlyTheWholeServer() {
    assertThat(health("Check", "").blockLast(TIMEOUT)).isEqualTo(1);
    refused(health("Check", "other"), "5 unknown service");
    assertThat(health("Watch", "").blockFirst(TIMEOUT)).isEqualTo(1);
    assertThat(health("Watch", "other").blockFirst(TIMEOUT)).isEqualTo(3);
  }

  private Flux<Integer> health(String method, String service) {
    return client
        .call(
            "grpc.health.v1.Health/" + method,
            Int32Value.getDefaultInstance(),
            Flux.just(StringValue.of(service)))
        .map(Int32Value::getValue);
  }

  @Test
  void theLargestRequestLimitDoesNotOverflow() {
    assertThat(new ApiSettings(Integer.MAX_VALUE, 128, TIMEOUT, false).maxMessageBytes())
        .isEqualTo(Integer.MAX_VALUE);
  }

  @Test
  void aResponseHeaderIdentifiesTheMember() {
    var header = put(client, "a", utf8("1")).blockLast(TIMEOUT).getHeader();
    assertThat(header.getClusterId()).isEqualTo(member.clusterId());
    assertThat(header.getMemberId()).isEqualTo(TestMember.ID);
    assertThat(header.getRevision()).isEqualTo(2);
    assertThat(header.getRaftTerm()).isEqualTo(2);
  }

  @Test
  void aRequestIsRefusedBeforeItIsProposed() {
    long before = member.committedIndex();
    refused(put(client, "", utf8("1")), "3 etcdserver: key is not provided");
    refused(
        put(client, "a", ByteString.copyFrom(new byte[3 << 19])),
        "3 etcdserver: request is too large");
    assertThat(member.committedIndex()).isEqualTo(before);
  }

  @Test
  void usersAuthenticateWithAPasswordAndThenUseAToken() {
    call(
            "Auth/UserAdd",
            AuthUserAddResponse.getDefaultInstance(),
            AuthUserAddRequest.newBuilder().setName("root").setPassword("secret").build())
        .blockLast(TIMEOUT);
    assertThat(member.proposed().getAuthUserAdd().getPassword()).isEmpty();
    assertThat(member.proposed().getAuthUserAdd().getHashedPassword()).isNotEmpty();
    enableAuth();

    refused(put(client, "a", utf8("1")), "3 etcdserver: user name is empty");
    refused(
        put(client.with("token", "none.1"), "a", utf8("1")), "16 etcdserver: invalid auth token");
    refused(
        authenticate("wrong"), "3 etcdserver: authentication failed, invalid user ID or password");
    String token = authenticate("secret").blockLast(TIMEOUT).getToken();
    put(client.with("token", token), "a", utf8("1")).blockLast(TIMEOUT);
    assertThat(member.proposed().getHeader().getUsername()).isEqualTo("root");
    assertThat(member.proposed().getHeader().getAuthRevision())
        .isEqualTo(member.store().auth().revision());
  }

  @Test
  void anEmptyNewPasswordDisablesLogin() {
    member.apply(entry -> entry.setAuthUserAdd(AuthUserAddRequest.newBuilder().setName("root")));
    call(
            "Auth/UserChangePassword",
            AuthUserChangePasswordResponse.getDefaultInstance(),
            AuthUserChangePasswordRequest.newBuilder().setName("root").build())
        .blockLast(TIMEOUT);
    enableAuth();
    refused(authenticate(""), "3 etcdserver: authentication failed, invalid user ID or password");
  }

  private void enableAuth() {
    member.apply(
        entry ->
            entry.setAuthUserGrantRole(
                AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root")));
    member.apply(entry -> entry.setAuthEnable(AuthEnableRequest.getDefaultInstance()));
  }

  @Test
  void aCallWaitsForATokenIssuedByAnotherMember() {
    member.apply(entry -> entry.setAuthUserAdd(AuthUserAddRequest.newBuilder().setName("root")));
    enableAuth();
    var login = InternalAuthenticateRequest.newBuilder().setName("root").setSimpleToken("word");
    member.barrier =
        Mono.<Void>fromRunnable(() -> member.apply(entry -> entry.setAuthenticate(login)))
            .subscribeOn(Schedulers.boundedElastic());
    String token = "word." + member.store().appliedIndex();
    put(client.with("token", token), "a", utf8("1")).blockLast(TIMEOUT);
  }

  @Test
  void aRejectedWatchHasTheCancelReasonThatClientsMatch() {
    member.apply(entry -> entry.setAuthUserAdd(AuthUserAddRequest.newBuilder().setName("root")));
    enableAuth();
    WatchResponse response =
        call(
                client.with("token", "old.1"),
                "Watch/Watch",
                WatchResponse.getDefaultInstance(),
                WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder().setKey(utf8("a")))
                    .build())
            .blockFirst(TIMEOUT);
    assertThat(response.getCancelReason())
        .isEqualTo("rpc error: code = Unauthenticated desc = etcdserver: invalid auth token");
  }

  /** Each password check deliberately takes a tenth of a second. */
  @Test
  @Tag("long")
  void readsDoNotWaitForPasswords() {
    String hash =
        Base64.getEncoder().encodeToString(Passwords.hash(utf8("secret"), 12).toByteArray());
    member.apply(
        entry ->
            entry.setAuthUserAdd(
                AuthUserAddRequest.newBuilder().setName("root").setHashedPassword(hash)));
    enableAuth();
    AtomicInteger refused = new AtomicInteger();
    Disposable attempts =
        Flux.range(0, 100)
            .flatMap(
                i ->
                    authenticate("wrong")
                        .doOnError(e -> refused.incrementAndGet())
                        .onErrorComplete(),
                100)
            .subscribe();
    try {
      await().atMost(TIMEOUT).until(() -> refused.get() > 0);
      refused(
          call(
              "KV/Range",
              RangeResponse.getDefaultInstance(),
              RangeRequest.newBuilder().setKey(utf8("a")).build()),
          "3 etcdserver: user name is empty");
      assertThat(refused).hasValueLessThan(50);
    } finally {
      attempts.dispose();
    }
  }

  @Test
  void aReadFailsOnOutOfMemoryError() {
    ApiContext session = new ApiContext(member, ApiSettings.DEFAULT);
    StepVerifier.create(
            session.read(
                false,
                store -> {
                  throw new OutOfMemoryError("simulated");
                }))
        .expectErrorMessage("etcdserver: too many requests")
        .verify(TIMEOUT);
  }

  @Test
  @Tag("long")
  void aWatchIsCancelledIfPreviousValuesExceedTheMemoryLimit() {
    ByteString large = ByteString.copyFrom(new byte[(int) (Runtime.getRuntime().maxMemory() / 32)]);
    for (String key : List.of("a", "b", "c", "d", "e")) {
      member.apply(
          entry -> entry.setPut(PutRequest.newBuilder().setKey(utf8(key)).setValue(large)));
    }
    member.apply(
        entry ->
            entry.setDeleteRange(
                DeleteRangeRequest.newBuilder().setKey(utf8("a")).setRangeEnd(utf8("z"))));
    Flux<WatchResponse> watch =
        call(
            "Watch/Watch",
            WatchResponse.getDefaultInstance(),
            WatchRequest.newBuilder()
                .setCreateRequest(
                    WatchCreateRequest.newBuilder()
                        .setKey(utf8("a"))
                        .setRangeEnd(utf8("z"))
                        .setStartRevision(member.store().keys().revision())
                        .setPrevKv(true))
                .build());
    WatchResponse end = watch.skip(1).blockFirst(TIMEOUT);
    assertThat(end.getCanceled()).isTrue();
    assertThat(end.getCancelReason()).isEqualTo("etcdserver: too many requests");
  }

  private Flux<AuthenticateResponse> authenticate(String password) {
    return call(
        "Auth/Authenticate",
        AuthenticateResponse.getDefaultInstance(),
        AuthenticateRequest.newBuilder().setName("root").setPassword(password).build());
  }

  @Test
  void keepAliveOfAMissingLeaseReturnsZeroTtl() {
    long lease =
        call(
                "Lease/LeaseGrant",
                LeaseGrantResponse.getDefaultInstance(),
                LeaseGrantRequest.newBuilder().setTTL(60).build())
            .blockLast(TIMEOUT)
            .getID();
    assertThat(lease).isPositive();
    Flux<LeaseKeepAliveRequest> renewals =
        Flux.just(lease, lease + 1).map(id -> LeaseKeepAliveRequest.newBuilder().setID(id).build());
    StepVerifier.create(
            client
                .call(
                    "etcdserverpb.Lease/LeaseKeepAlive",
                    LeaseKeepAliveResponse.getDefaultInstance(),
                    renewals)
                .map(LeaseKeepAliveResponse::getTTL))
        .expectNext(60L, 0L)
        .expectComplete()
        .verify(TIMEOUT);
  }

  @Test
  void aLearnerServesSerializableReadsOnly() {
    member.becomeLearner();
    RangeRequest.Builder read = RangeRequest.newBuilder().setKey(utf8("a"));
    refused(range(read), "9 etcdserver: rpc not supported for learner");
    refused(put(client, "a", utf8("1")), "9 etcdserver: rpc not supported for learner");
    assertThat(range(read.setSerializable(true)).blockLast(TIMEOUT).getCount()).isZero();
  }

  private Flux<RangeResponse> range(RangeRequest.Builder read) {
    return call("KV/Range", RangeResponse.getDefaultInstance(), read.build());
  }

  @Test
  void aLargeRangeIsStreamedInChunksAtOneRevision() {
    IntStream.range(100, 150).forEach(i -> put("k" + i, "v"));
    RangeRequest all =
        RangeRequest.newBuilder().setKey(utf8("k")).setRangeEnd(utf8("l")).setLimit(45).build();
    List<RangeResponse> parts =
        call("KV/RangeStream", RangeStreamResponse.getDefaultInstance(), all)
            .map(RangeStreamResponse::getRangeResponse)
            .concatMap(part -> put(client, "k1000", utf8("late")).then(Mono.just(part)))
            .collectList()
            .block(TIMEOUT);
    assertThat(parts).hasSizeGreaterThan(2);
    assertThat(
            parts.stream()
                .flatMap(part -> part.getKvsList().stream())
                .map(found -> found.getKey().toStringUtf8()))
        .hasSize(45)
        .isSorted()
        .doesNotHaveDuplicates()
        .doesNotContain("k1000");
    RangeResponse last = parts.get(parts.size() - 1);
    assertThat(last.getCount()).isEqualTo(50);
    assertThat(last.getMore()).isTrue();
    assertThat(last.getHeader().getRevision()).isEqualTo(51);
    assertThat(parts.get(0).hasHeader()).isFalse();
  }

  @Test
  void aPhysicalCompactionCompletesWhenOldRevisionsAreDeleted() {
    IntStream.range(0, 10).forEach(i -> put("a", "" + i));
    call(
            "KV/Compact",
            CompactionResponse.getDefaultInstance(),
            CompactionRequest.newBuilder().setRevision(11).setPhysical(true).build())
        .blockLast(TIMEOUT);
    refused(
        range(RangeRequest.newBuilder().setKey(utf8("a")).setRevision(3)),
        "11 etcdserver: mvcc: required revision has been compacted");
  }

  @Test
  void aSnapshotEndsWithItsDigest(@TempDir Path directory) throws Exception {
    put("a", "1");
    List<SnapshotResponse> parts =
        call(
                "Maintenance/Snapshot",
                SnapshotResponse.getDefaultInstance(),
                SnapshotRequest.getDefaultInstance())
            .collectList()
            .block(TIMEOUT);
    Path file = directory.resolve("snapshot");
    try (OutputStream out = Files.newOutputStream(file)) {
      for (SnapshotResponse part : parts) {
        part.getBlob().writeTo(out);
      }
    }
    assertThat(SnapshotDigest.check(file)).isTrue();
    assertThat(parts.get(parts.size() - 1).getRemainingBytes()).isZero();
    assertThat(parts.get(0).getRemainingBytes() + parts.get(0).getBlob().size())
        .isEqualTo(Files.size(file) - 32);
    assertThat(parts.get(0).getVersion()).isEqualTo("3.7.0");
  }

  @Test
  void aLockIsGrantedInArrivalOrder() {
    LockResponse first = lock().blockLast(TIMEOUT);
    var impatient = lock().subscribe();
    await().atMost(TIMEOUT).until(() -> member.store().keys().watches().count() == 1); // It waits.
    StepVerifier.create(lock())
        .then(() -> awaitKeys(3))
        .then(impatient::dispose)
        .then(() -> awaitKeys(2))
        .then(
            () ->
                call(
                        "v3lockpb.Lock/Unlock",
                        UnlockResponse.getDefaultInstance(),
                        UnlockRequest.newBuilder().setKey(first.getKey()).build())
                    .blockLast(TIMEOUT))
        .assertNext(second -> assertThat(second.getKey()).isNotEqualTo(first.getKey()))
        .expectComplete()
        .verify(TIMEOUT);
  }

  private Flux<LockResponse> lock() {
    return call(
        "v3lockpb.Lock/Lock",
        LockResponse.getDefaultInstance(),
        LockRequest.newBuilder().setName(QUEUE).build());
  }

  private void awaitKeys(int count) {
    range(
            RangeRequest.newBuilder()
                .setKey(WaitQueues.prefix(QUEUE))
                .setRangeEnd(WaitQueues.end(QUEUE))
                .setCountOnly(true))
        .repeatWhen(completions -> completions.delayElements(Duration.ofMillis(20)))
        .filter(found -> found.getCount() == count)
        .blockFirst(TIMEOUT);
  }

  @Test
  void anElectionObserverReceivesEachLeader() {
    AtomicReference<CampaignResponse> first = new AtomicReference<>();
    StepVerifier.create(
            call(
                    "v3electionpb.Election/Observe",
                    LeaderResponse.getDefaultInstance(),
                    LeaderRequest.newBuilder().setName(QUEUE).build())
                .map(leader -> leader.getKv().getValue().toStringUtf8()))
        .then(() -> first.set(campaign("one")))
        .expectNext("one")
        .then(() -> resign(first.get()))
        .then(() -> campaign("two"))
        .expectNext("two")
        .thenCancel()
        .verify(TIMEOUT);
  }

  private CampaignResponse campaign(String name) {
    return call(
            "v3electionpb.Election/Campaign",
            CampaignResponse.getDefaultInstance(),
            CampaignRequest.newBuilder().setName(QUEUE).setValue(utf8(name)).build())
        .blockLast(TIMEOUT);
  }

  private void resign(CampaignResponse won) {
    call(
            "v3electionpb.Election/Resign",
            ResignResponse.getDefaultInstance(),
            ResignRequest.newBuilder().setLeader(won.getLeader()).build())
        .blockLast(TIMEOUT);
  }

  @Test
  void addingAMemberRequiresAValidPeerUrl() {
    refused(add("localhost:1"), "3 etcdserver: given member URLs are invalid");
    refused(add("http://localhost"), "3 etcdserver: given member URLs are invalid");
    refused(add("http://localhost:1/"), "3 etcdserver: given member URLs are invalid");
    assertThat(add("http://localhost:1").blockLast(TIMEOUT).getMembersCount()).isEqualTo(2);
    refused(add("http://localhost:1"), "9 etcdserver: Peer URLs already exists");
    // A host name as Docker Compose generates it.
    assertThat(add("http://project_etcd_1:2380").blockLast(TIMEOUT).getMembersCount()).isEqualTo(3);
  }

  private Flux<MemberAddResponse> add(String url) {
    return call(
        "Cluster/MemberAdd",
        MemberAddResponse.getDefaultInstance(),
        MemberAddRequest.newBuilder().addPeerURLs(url).build());
  }

  @Test
  void aCallThatRequiresALeaderFailsWithoutOne() {
    member.leader = 0;
    refused(
        call(
            client.with("hasleader", "true"),
            "Cluster/MemberList",
            MemberListResponse.getDefaultInstance(),
            MemberListRequest.getDefaultInstance()),
        "14 etcdserver: no leader");
  }

  @Test
  void anAlarmMakesAMemberUnhealthyUnlessItIsExcluded() {
    assertThat(get("/health")).isEqualTo("200 {\"health\":\"true\",\"reason\":\"\"}");
    member.apply(
        entry ->
            entry.setAlarm(
                AlarmRequest.newBuilder()
                    .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                    .setMemberID(1)
                    .setAlarm(AlarmType.NOSPACE)));
    assertThat(get("/health")).isEqualTo("503 {\"health\":\"false\",\"reason\":\"ALARM NOSPACE\"}");
    assertThat(get("/health?exclude=NOSPACE")).startsWith("200");
    assertThat(get("/livez")).isEqualTo("200 ok\n");
    assertThat(get("/readyz?verbose&exclude=non_learner"))
        .isEqualTo(
            """
            200 [+]data_corruption ok
            [+]serializable_read ok
            [+]linearizable_read ok
            ok
            """);
  }

  @Test
  void aMemberThatCannotReadInTimeIsUnhealthy() {
    member.barrier = Mono.never();
    member.requestTimeout = Duration.ofMillis(10);
    assertThat(get("/health"))
        .isEqualTo(
            "503 {\"health\":\"false\",\"reason\":"
                + "\"RANGE ERROR:etcdserver: request timed out\"}");
  }

  private String get(String path) {
    return HttpClient.create()
        .get()
        .uri("http://127.0.0.1:" + server.address().getPort() + path)
        .responseSingle(
            (response, body) -> body.asString().map(text -> response.status().code() + " " + text))
        .block(TIMEOUT);
  }
}
