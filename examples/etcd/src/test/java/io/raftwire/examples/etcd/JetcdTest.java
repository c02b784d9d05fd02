// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.auth.Permission;
import io.etcd.jetcd.election.CampaignResponse;
import io.etcd.jetcd.election.NoLeaderException;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.CloseableClient;
import io.etcd.jetcd.support.Observers;
import io.etcd.jetcd.watch.WatchEvent;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Exercises the features of jetcd, the standard etcd client for the JVM. */
@Timeout(120)
class JetcdTest {

  @RegisterExtension
  static final EtcdExtension ETCD = EtcdExtension.members(3, EtcdClusterTest.PATIENT);

  private static final ByteSequence KEY = bytes("key");
  private static final ByteSequence NAME = bytes("name");

  private Client client;

  @BeforeEach
  void connect() {
    client = Client.builder().endpoints(ETCD.endpoints().toArray(new String[0])).build();
  }

  @AfterEach
  void disconnect() {
    client.close();
  }

  @Test
  void writesAreReadAndWatched() throws Exception {
    BlockingQueue<WatchEvent> events = watch();
    client.getKVClient().put(KEY, bytes("1")).get();
    client.getKVClient().delete(KEY).get();
    assertThat(next(events).getEventType()).isEqualTo(WatchEvent.EventType.PUT);
    assertThat(next(events).getEventType()).isEqualTo(WatchEvent.EventType.DELETE);
  }

  @Test
  @Tag("long")
  void aWatchResumesWhenItsMemberIsKilled() throws Exception {
    BlockingQueue<WatchEvent> events = watch();
    for (int member = 0; member < 3; member++) {
      put("" + member);
      assertThat(next(events).getKeyValue().getValue()).isEqualTo(bytes("" + member));
      ETCD.cluster().kill(member);
      put("without " + member);
      assertThat(next(events).getKeyValue().getValue()).isEqualTo(bytes("without " + member));
      ETCD.cluster().restart(member);
    }
  }

  /**
   * Watches from the current revision, so that no event is missed while the watch is being created.
   */
  private BlockingQueue<WatchEvent> watch() throws Exception {
    long now = client.getKVClient().get(KEY).get().getHeader().getRevision();
    WatchOption later = WatchOption.builder().withRevision(now + 1).build();
    BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
    client.getWatchClient().watch(KEY, later, response -> events.addAll(response.getEvents()));
    return events;
  }

  /** Retries while there is no leader. */
  private void put(String value) throws Exception {
    while (true) {
      try {
        client.getKVClient().put(KEY, bytes(value)).get();
        return;
      } catch (ExecutionException e) {
        assertThat(e).hasMessageContaining("UNAVAILABLE");
      }
    }
  }

  private static WatchEvent next(BlockingQueue<WatchEvent> events) throws InterruptedException {
    WatchEvent event = events.poll(60, TimeUnit.SECONDS);
    assertThat(event).isNotNull();
    return event;
  }

  @Test
  void transactionsTakeOneOfTwoBranches() throws Exception {
    CompletableFuture<TxnResponse> first = create("1");
    assertThat(first.get().isSucceeded()).isTrue();
    TxnResponse second = create("2").get();
    assertThat(second.isSucceeded()).isFalse();
    assertThat(second.getGetResponses().get(0).getKvs())
        .extracting(KeyValue::getValue)
        .containsExactly(bytes("1"));
  }

  private CompletableFuture<TxnResponse> create(String value) {
    return client
        .getKVClient()
        .txn()
        .If(new Cmp(KEY, Cmp.Op.EQUAL, CmpTarget.version(0)))
        .Then(Op.put(KEY, bytes(value), PutOption.DEFAULT))
        .Else(Op.get(KEY, GetOption.DEFAULT))
        .commit();
  }

  @Test
  @Tag("long")
  void aLeaseLivesAsLongAsItIsRenewed() throws Exception {
    long lease = client.getLeaseClient().grant(5).get().getID();
    PutOption leased = PutOption.builder().withLeaseId(lease).build();
    client.getKVClient().put(KEY, bytes("1"), leased).get();
    CountDownLatch renewals = new CountDownLatch(4);
    CloseableClient renewing =
        client
            .getLeaseClient()
            .keepAlive(
                lease,
                Observers.<LeaseKeepAliveResponse>observer(response -> renewals.countDown()));
    assertThat(renewals.await(60, TimeUnit.SECONDS)).isTrue();
    assertThat(client.getKVClient().get(KEY).get().getCount()).isEqualTo(1);
    renewing.close();
    client.getLeaseClient().revoke(lease).get();
    assertThat(client.getKVClient().get(KEY).get().getCount()).isZero();
  }

  @Test
  void aLockHasOneHolder() throws Exception {
    long mine = client.getLeaseClient().grant(60).get().getID();
    long yours = client.getLeaseClient().grant(60).get().getID();
    ByteSequence held = client.getLockClient().lock(NAME, mine).get().getKey();
    var waiting = client.getLockClient().lock(NAME, yours);
    assertThat(client.getKVClient().get(held).get().getCount()).isEqualTo(1);
    assertThat(waiting).isNotDone();
    client.getLockClient().unlock(held).get();
    assertThat(waiting.get().getKey()).isNotEqualTo(held);
  }

  @Test
  void anElectionHasOneLeader() throws Exception {
    long lease = client.getLeaseClient().grant(60).get().getID();
    CampaignResponse won = client.getElectionClient().campaign(NAME, lease, bytes("me")).get();
    assertThat(client.getElectionClient().leader(NAME).get().getKv().getValue())
        .isEqualTo(bytes("me"));
    client.getElectionClient().resign(won.getLeader()).get();
    assertThatThrownBy(() -> client.getElectionClient().leader(NAME).get())
        .hasCauseInstanceOf(NoLeaderException.class);
  }

  @Test
  void usersMayDoWhatTheirRolesAllow() throws Exception {
    var auth = client.getAuthClient();
    for (String name : List.of("root", "user")) {
      auth.userAdd(bytes(name), bytes("secret")).get();
      auth.roleAdd(bytes(name)).get();
      auth.userGrantRole(bytes(name), bytes(name)).get();
    }
    auth.roleGrantPermission(bytes("user"), KEY, bytes("kez"), Permission.Type.READWRITE).get();
    auth.authEnable().get();
    try (Client user =
        Client.builder()
            .endpoints(ETCD.endpoints().get(1))
            .user(bytes("user"))
            .password(bytes("secret"))
            .build()) {
      user.getKVClient().put(KEY, bytes("1")).get();
      assertThatThrownBy(() -> user.getKVClient().put(NAME, bytes("1")).get())
          .hasMessageContaining("permission denied");
    }
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }
}
