// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rotates a secret under connections that were opened with the old one. */
class SecretProofTest {

  @TempDir private Path directory;

  private final List<Handshake> connections = new ArrayList<>();
  private String old;
  private String next;
  private PeerTls client;
  private PeerTls server;

  @BeforeEach
  void loadTheOldSecret() throws IOException {
    SecretFile.create(directory.resolve("next"));
    SecretFile.create(file());
    old = Files.readString(file());
    next = Files.readString(directory.resolve("next"));
    client = PeerTls.fromSecret(file());
    server = PeerTls.fromSecret(file(), "127.0.0.1");
  }

  @AfterEach
  void close() {
    connections.forEach(Handshake::close);
  }

  private Path file() {
    return directory.resolve("secret");
  }

  private Handshake connect(PeerTls from) {
    Handshake connection = Handshake.open(from, server).succeeds().withTicket();
    from.closeOnceDistrusted(connection.client());
    server.closeOnceDistrusted(connection.server());
    connections.add(connection);
    return connection;
  }

  private void load(String secrets) throws IOException {
    Files.writeString(file(), secrets);
    assertThat(List.of(client.reload(), server.reload())).containsOnly(true);
  }

  private static boolean isOpen(EmbeddedChannel channel) {
    channel.runPendingTasks();
    return channel.isOpen();
  }

  private void exchangeProofs(Handshake connection) {
    PeerTls.receiveProof(connection.server(), client.proveSecret(connection.client()));
    PeerTls.receiveProof(connection.client(), server.proveSecret(connection.server()));
  }

  @Test
  void aConnectionSurvivesIfBothEndsHaveTheNewSecret() throws IOException {
    Handshake first = connect(client);
    Handshake resumed = connect(client);
    load(next + old);
    connections.forEach(this::exchangeProofs);
    load(next);

    assertThat(List.of(first.client(), first.server(), resumed.client(), resumed.server()))
        .allMatch(SecretProofTest::isOpen);
  }

  @Test
  void aProofOfTheDroppedSecretIsWorthless() throws IOException {
    Handshake connection = connect(client);
    load(old + next);
    exchangeProofs(connection);
    load(next);

    assertThat(List.of(connection.client(), connection.server()))
        .noneMatch(SecretProofTest::isOpen);
  }

  @Test
  void aProofCanNeitherBeReflectedNorMovedToAnotherConnection() throws IOException {
    Handshake honest = connect(client);
    Handshake reflecting = connect(PeerTls.fromSecretText(old));
    Handshake replaying = connect(PeerTls.fromSecretText(old));
    load(next + old);
    PeerTls.receiveProof(reflecting.server(), server.proveSecret(reflecting.server()));
    PeerTls.receiveProof(replaying.server(), client.proveSecret(honest.client()));
    load(next);

    assertThat(List.of(reflecting.server(), replaying.server())).noneMatch(SecretProofTest::isOpen);
  }
}
