// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls;

import static io.raftwire.http.testkit.Member.PATIENT_LINK_TIMEOUT;
import static io.raftwire.http.testkit.Member.WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.handler.ssl.SslContextBuilder;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftwire.LinkFailure;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.TransportEvent;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.Sample;
import io.raftwire.raftpb.MessageType;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.netty.http.client.HttpClient;
import reactor.netty.resources.ConnectionProvider;

/** Host names with an underscore, as Docker's. A name below localhost needs no name server. */
@Timeout(60)
class UnderscoreTest {

  private static final String NAME = "raft_1.my_net.localhost";

  private static X509Bundle ca;

  @TempDir Path directory;

  @BeforeAll
  static void createAuthority() throws Exception {
    ca = PemDirectory.ca("CN=peer-ca");
  }

  /** Each side also verifies the address of its client against that name. */
  @Test
  void membersConnect() throws Exception {
    PeerTls tls = fromFiles(NAME);
    try (Member one = start(1, tls);
        Member two = start(2, tls)) {
      one.transport().addPeer(two.id(), url(two));
      two.transport().addPeer(one.id(), url(one));
      await().atMost(WAIT).until(() -> one.active(two) && two.active(one));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "raft_1.my_net.localhost, given, true",
    "*.my_net.localhost, files, true",
    "raft_2.my_net.localhost, unverified, true",
    "raft_2.my_net.localhost, files, false",
    "raft_2.my_net.localhost, given, false",
    "raft-1.my-net.localhost, files, false",
    "*.localhost, files, false"
  })
  void theServersCertificateMustHaveTheName(String san, String dialler, boolean accepted)
      throws Exception {
    PeerTls tls = dialler.equals("given") ? given() : fromFiles(NAME);
    try (Member one = start(1, tls.withHostNameVerification(!dialler.equals("unverified")));
        Member two = start(2, fromFiles(san))) {
      one.transport().addRemote(two.id(), url(two));
      // The second connection may resume the session of the first one.
      for (int i = 1; i <= 2; i++) {
        int sent = i;
        one.transport().offer(Sample.message(MessageType.MsgAppResp, 1, 2, i));
        await().atMost(WAIT).until(() -> two.inbound().size() + one.droppedMessages() >= sent);
      }

      assertThat(two.inbound()).hasSize(accepted ? 2 : 0);
      if (!accepted) {
        LinkFailure cause = one.events(TransportEvent.PeerInactive.class).get(0).cause();
        assertThat(cause.reason()).isEqualTo(LinkFailure.Reason.CONNECT);
        assertThat(cause.detail()).contains(san, NAME);
      }
    }
  }

  @Test
  void connectionsArePooled() throws Exception {
    PeerTls tls = fromFiles(NAME);
    ConnectionProvider pool = ConnectionProvider.create("one", 1);
    try (Member two = start(2, tls)) {
      Set<Object> connections = new HashSet<>();
      Function<PeerUrl, HttpClient> clients =
          RaftHttpTransport.peerClients(
              HttpClient.create(pool).doOnRequest((head, on) -> connections.add(on.channel())),
              tls);
      for (int i = 0; i < 2; i++) {
        HttpClient client = clients.apply(url(two).urls().get(0));
        client.get().uri("/raft/probing").responseContent().blockLast(WAIT);
      }
      assertThat(connections).hasSize(1);
    } finally {
      pool.disposeLater().block(WAIT);
    }
  }

  private static PeerUrls url(Member member) {
    return PeerUrls.of("https://" + NAME + ":" + member.port());
  }

  private static Member start(long id, PeerTls tls) {
    return Member.create(id, "https", config -> config.tls(tls).linkTimeout(PATIENT_LINK_TIMEOUT))
        .takingAll()
        .started();
  }

  private PeerTls fromFiles(String san) throws Exception {
    return new PemDirectory(directory).identity(issue(san)).trust(ca).tls().build();
  }

  private static PeerTls given() throws Exception {
    X509Bundle own = issue(NAME);
    return PeerTls.of(
        SslContextBuilder.forServer(own.toKeyManagerFactory()).build(),
        SslContextBuilder.forClient()
            .keyManager(own.toKeyManagerFactory())
            .trustManager(ca.getCertificate())
            .build());
  }

  // CertificateBuilder accepts neither underscores nor wildcards.
  private static X509Bundle issue(String san) throws Exception {
    byte[] names = new GeneralNames(new GeneralName(GeneralName.dNSName, san)).getEncoded();
    return new CertificateBuilder()
        .subject("CN=member")
        .addExtensionOctetString("2.5.29.17", false, names)
        .ecp256()
        .buildIssuedBy(ca);
  }
}
