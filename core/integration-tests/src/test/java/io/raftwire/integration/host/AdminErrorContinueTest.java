// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.host;

import static io.raftwire.integration.testkit.ClusterFixture.assertFailsDespiteContinue;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static io.raftwire.integration.testkit.ClusterFixture.id;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.TransportFactory;
import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.HostFixture;
import io.raftwire.raft.admin.RaftAdmin;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A caller's {@code onErrorContinue} reaches into our operators, but must hide no failure. */
class AdminErrorContinueTest extends HostFixture {

  private final AtomicBoolean garbled = new AtomicBoolean();

  private RaftAdmin connect() {
    TransportFactory transport =
        new TransportFactory() {
          @Override
          public RaftTransport create(Context context) {
            return network.create(context);
          }

          @Override
          public Flux<ByteString> request(PeerUrl url, ByteString request) {
            return network
                .request(url, request)
                .map(response -> garbled.get() ? ByteString.copyFromUtf8("<html>") : response);
          }
        };
    return get(RaftAdmin.connect(transport, PeerUrls.of(url(1)), ClusterFixture.WAIT));
  }

  @Test
  void aRefusedTaskFails() {
    start(1);
    create(1, 1);

    for (RaftAdmin admin : List.of(host(1).admin(), connect())) {
      assertFailsDespiteContinue(admin.moveReplica(0, id(1), id(9)));
      assertFailsDespiteContinue(admin.removeHost(id(9)));
      assertFailsDespiteContinue(admin.restoreGroups(root.resolve("no-backup")));
      // The second id is out of range.
      assertFailsDespiteContinue(admin.createGroups(Long.MAX_VALUE, 2));
    }
  }

  @Test
  void aBackupWithAFailedStepLeavesNoFile() {
    start(1);
    create(1, 1);
    Path file = root.resolve("backup");

    for (RaftAdmin admin : List.of(host(1).admin(), connect())) {
      Mono<?> backup =
          admin.backup(
              file,
              Set.of(),
              bytes -> {
                throw new IllegalStateException("aborted");
              });
      assertFailsDespiteContinue(backup).hasMessage("aborted");
      assertThat(file).doesNotExist();
    }
  }

  @Test
  void noRequestSucceedsWithAMalformedResponse() {
    start(1);
    RaftAdmin admin = connect();
    garbled.set(true);

    List.of(
            admin.status(),
            admin.hosts(),
            admin.zones(),
            admin.group(0),
            admin.groups().then(),
            admin.moves().then(),
            admin.resetTime(),
            admin.createGroup(1))
        .forEach(ClusterFixture::assertFailsDespiteContinue);
  }
}
