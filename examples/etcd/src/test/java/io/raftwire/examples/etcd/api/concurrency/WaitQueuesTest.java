// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.concurrency;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import io.raftwire.examples.etcd.api.ApiSettings;
import io.raftwire.examples.etcd.api.TestMember;
import io.raftwire.examples.etcd.api.routes.ApiRoutes;
import io.raftwire.examples.etcd.client.EtcdClient;
import io.raftwire.examples.etcd.etcdserverpb.LeaseGrantRequest;
import io.raftwire.examples.etcd.etcdserverpb.RangeRequest;
import io.raftwire.examples.etcd.rpc.client.InProcessServer;
import io.raftwire.examples.etcd.v3electionpb.CampaignRequest;
import io.raftwire.examples.etcd.v3electionpb.CampaignResponse;
import io.raftwire.examples.etcd.v3lockpb.LockRequest;
import io.raftwire.examples.etcd.v3lockpb.LockResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

/** Tests what a cancelled Lock or Campaign leaves behind. */
@Timeout(60)
class WaitQueuesTest {

  enum Kind {
    LOCK,
    CAMPAIGN
  }

  private final TestMember member = new TestMember("http://localhost:2379");
  private final InProcessServer server = new InProcessServer(Schedulers.immediate());
  private final EtcdClient client = new EtcdClient(server.channel());
  private final Sinks.Empty<Void> results = Sinks.empty();

  @BeforeEach
  void start() {
    server.start(ApiRoutes.forMember(member, member, ApiSettings.DEFAULT));
    for (long lease = 1; lease <= 2; lease++) {
      client.leaseGrant(LeaseGrantRequest.newBuilder().setID(lease).setTTL(600).build()).block();
    }
  }

  private static Mono<? extends Message> acquire(EtcdClient client, Kind kind, long lease) {
    return kind == Kind.LOCK
        ? client
            .channel()
            .call(
                "v3lockpb.Lock/Lock",
                LockResponse.getDefaultInstance(),
                Flux.just(
                    LockRequest.newBuilder().setName(copyFromUtf8("q")).setLease(lease).build()))
            .single()
        : client
            .channel()
            .call(
                "v3electionpb.Election/Campaign",
                CampaignResponse.getDefaultInstance(),
                Flux.just(
                    CampaignRequest.newBuilder()
                        .setName(copyFromUtf8("q"))
                        .setLease(lease)
                        .build()))
            .single();
  }

  private boolean exists(String key) {
    RangeRequest range =
        RangeRequest.newBuilder().setKey(copyFromUtf8(key)).setSerializable(true).build();
    return client.range(range).block().getCount() == 1;
  }

  private void awaitKey(String key, boolean present) {
    await()
        .pollInterval(Duration.ofMillis(5))
        .atMost(Duration.ofSeconds(30))
        .until(() -> exists(key) == present);
  }

  /** Returns after all earlier proposals have been applied. */
  private void flush() {
    client.put("other", "").block();
  }

  @ParameterizedTest
  @EnumSource
  void cancellingDuringTheProposalRemovesTheKey(Kind kind) {
    member.beforeResult = results.asMono();
    Disposable call = acquire(client, kind, 1).subscribe();
    awaitKey("q/1", true);
    call.dispose();
    results.tryEmitEmpty();
    awaitKey("q/1", false);
  }

  @ParameterizedTest
  @EnumSource
  void aDeadlineRemovesTheKeyOfAWaiter(Kind kind) {
    acquire(client, kind, 1).block();
    StepVerifier.create(acquire(client.withTimeout(Duration.ofMillis(100)), kind, 2))
        .verifyErrorMessage("4 etcdserver: context deadline exceeded");
    flush();
    awaitKey("q/2", false);
    assertThat(exists("q/1")).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void aRetryKeepsTheKeyOfACancelledCall(Kind kind) throws Exception {
    member.beforeResult = results.asMono();
    acquire(client, kind, 1).subscribe().dispose();
    CompletableFuture<?> retry = acquire(client, kind, 1).toFuture();
    results.tryEmitEmpty();
    retry.get();
    flush();
    assertThat(exists("q/1")).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void aHolderKeepsItsKeyWhenItCancelsAnotherCall(Kind kind) throws InterruptedException {
    acquire(client, kind, 1).block();
    CountDownLatch reading = new CountDownLatch(1);
    member.barrier = Mono.<Void>never().doOnRequest(n -> reading.countDown());
    Disposable again = acquire(client, kind, 1).subscribe();
    reading.await();
    again.dispose();
    flush();
    assertThat(exists("q/1")).isTrue();
  }
}
