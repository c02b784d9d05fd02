// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.internal.TestReplica;
import io.raftwire.raft.node.internal.proto.Notice;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/**
 * The peers of member 1. "2@5" is member 2 at the URL of host 5, and "update 7 1 2@5 -3" is the
 * configuration at index 7, from which member 3 is removed. "known" gives the URLs that the member
 * starts with. The events are the calls of the transport, and the results of "found" and "named",
 * of which only the former may add a peer.
 */
class PeersTest {

  private static final MemberId TWO = MemberId.of(2);

  private final TestReplica replica = new TestReplica();
  private final List<String> events = new ArrayList<>();
  private final HostTransport transport =
      (HostTransport)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {HostTransport.class},
              (proxy, method, arguments) -> called(method.getName(), arguments));
  private Peers peers = new Peers(replica.node, transport, null, KnownUrls.NONE);

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          the others are dialled once      | update 1 1 2, update 2 1 2 3, reached 3      | retain 2@2, retain 3@3
          until the replica stops          | update 1 2, close                            | retain 2@2, release 2@2
          new URLs precede the release     | update 1 2, update 2 2@5                     | retain 2@2, retain 2@5, release 2@2
          a removed member stays           | update 1 2, update 2 -2                      | retain 2@2
          until it is banned               | update 1 2, ban 2, ban 2, close              | retain 2@2, ban 2, release 2@2
          an earlier removal is not sent   | known 1 2, update 2 -2, ban 2                | ''
          found URLs win over the log      | update 1 2, found 2@5, named 2@5, update 2 2 3 | retain 2@2, retain 2@5, release 2@2, true, false, retain 3@3
          until it changes that member's   | found 2@5, update 1 2                        | retain 2@5, true, retain 2@2, release 2@5
          an unknown one may not be added  | named 2                                      | false
          nor a removed member             | update 1 -2, found 2                         | false
          nor a replica of this host       | found 1, found 281474976710657@1             | false, false
          nor one without a host           | found 281474976710656@2                      | false
          newer known URLs win             | known 5 2@5, update 4 2, reached 4           | retain 2@5
          until the log reaches them       | known 5 2@5, update 4 2, reached 5           | retain 2@5, retain 2@2, release 2@5
          or has a configuration as new    | known 5 2@5 3, update 5 2                    | retain 2@2, retain 3@3
          """)
  void script(String name, String script, String expected) {
    Arrays.stream(script.split(", ", -1)).forEach(this::run);

    assertThat(String.join(", ", events)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "1 2 3,   '',    1 2,   true,  1 2 3",
    "1 2 3,   '',    1 4,   false, 1 2 3",
    "1 2 3 4, '',    1 2,   false, 1 2 3 4",
    "1 2 3,   3 4 5, 1 2 4, false, 1 2 3 4 5",
    "1 2 3,   3 4 5, 1 4 5, false, 1 2 3 4 5",
    "1 2 3,   3 4 5, 1 3 5, true,  1 2 3 4 5"
  })
  void aQuorumIsAMajorityOfTheVotersAndOfTheOutgoingOnes(
      String voters, String outgoing, String agreeing, boolean quorum, String all) {
    Members members = new Members(members(voters).all(), Set.of(), List.of(), ids(outgoing));

    peers.update(members, 7);

    assertThat(peers.isQuorum(ids(agreeing)::contains)).isEqualTo(quorum);
    assertThat(peers.voters()).isEqualTo(ids(voters));
    assertThat(peers.allVoters()).isEqualTo(ids(all));
    assertThat(peers.configIndex()).isEqualTo(7);
  }

  @Test
  void theNumberOfPeersThatOnlyResponsesHaveNamedIsBounded() {
    IntStream.range(2, 100).forEach(id -> run("found " + id));

    assertThat(peers.ids()).hasSize(64);
    assertThat(peers.urls()).hasSize(64).startsWith(peers.urls(TWO));
  }

  @Test
  void aPeerIsActiveForAnElectionTimeoutAfterItsLastMessage() {
    run("update 1 1 2 3");
    long before = replica.nanoTime();
    List.of(2L, 4L).forEach(from -> receive(MessageType.MsgHeartbeat, from));
    assertThat(peers.isActiveSince(TWO, before + 1)).isFalse();

    replica.advance(1000);
    assertThat(ids("1 2 3 4").stream().filter(peers::isActive)).isEqualTo(ids("1 2"));
    assertThat(peers.silentNanos(TWO)).isEqualTo(1_000_000_000);
    assertThat(peers.silentNanos(MemberId.of(3))).isNull();

    replica.advance(1);
    assertThat(peers.isActiveSince(TWO, before)).isFalse();
    peers.contact(2, replica.nanoTime());
    assertThat(peers.isActive(TWO)).isTrue();
  }

  @Test
  void aMemberThatHasStoppedOrIsBannedIsInactiveAtOnce() {
    run("update 1 2 3 4 5");
    List.of(2L, 3L, 4L, 5L).forEach(from -> receive(MessageType.MsgHeartbeat, from));

    peers.stopped(2);
    run("ban 3");
    run("ban 4");

    assertThat(ids("2 3 4 5").stream().filter(peers::isActive)).isEqualTo(ids("5"));
    assertThat(ids("2 3 4 5").stream().filter(peers::isBanned)).isEqualTo(ids("3 4"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"MsgPreVote", "MsgVote"})
  void aMemberCampaignsWhileItsLastMessageRequestsAVote(MessageType request) {
    run("update 1 1 2");
    assertThat(peers.isCampaigning(TWO)).isFalse();

    receive(request, 2);
    assertThat(peers.isCampaigning(TWO)).isTrue();

    receive(MessageType.MsgAppResp, 2);
    assertThat(peers.isCampaigning(TWO)).isFalse();
  }

  @Test
  void theTransportCarriesNoticesAndSnapshotsAndKnowsWhoIsReachable() {
    peers.send(TWO, 7, Notice.newBuilder());
    peers.sendSnapshot(Message.newBuilder().setTo(3).setTerm(8).build(), Flux.empty());

    assertThat(events).containsExactly("send 2 in 7", "sendSnapshot 3 in 8");
    assertThat(ids("2 3").stream().filter(peers::isConnected)).containsExactly(TWO);
    assertThat(ids("2 3").stream().filter(id -> peers.hasCapacity(id, 1))).containsExactly(TWO);
  }

  /** Records a call of a transport that only reaches member 2. */
  private @Nullable Boolean called(String method, Object[] arguments) {
    switch (method) {
      case "isConnected", "hasCapacity" -> {
        return Arrays.asList(arguments).contains(TWO);
      }
      case "send", "sendSnapshot" -> {
        Message message = (Message) arguments[1];
        events.add(method + " " + message.getTo() + " in " + message.getTerm());
      }
      case "ban" -> events.add("ban " + ((MemberId) arguments[1]).value());
      default -> {
        String host = arguments[2].toString().replaceAll(".*host|:.*", "");
        events.add(method + " " + ((MemberId) arguments[1]).value() + "@" + host);
      }
    }
    return null;
  }

  private void run(String step) {
    String[] words = step.split(" ", 3);
    switch (words[0]) {
      case "known" -> {
        Map<MemberId, PeerUrls> urls = new TreeMap<>();
        members(words[2]).all().forEach((id, member) -> urls.put(id, member.urls()));
        KnownUrls known = new KnownUrls(urls, Long.parseLong(words[1]));
        peers = new Peers(replica.node, transport, null, known);
      }
      case "update" -> peers.update(members(words[2]), Long.parseLong(words[1]));
      case "reached" -> peers.reached(Long.parseLong(words[1]));
      case "found", "named" -> {
        Member member = member(words[1]);
        boolean isNew = peers.found(member.id(), member.urls(), words[0].equals("found"));
        events.add(String.valueOf(isNew));
      }
      case "ban" -> peers.ban(Set.copyOf(ids(words[1])));
      case "close" -> peers.close();
      default -> throw new IllegalArgumentException(step);
    }
  }

  private void receive(MessageType type, long from) {
    peers.received(Message.newBuilder().setType(type).setFrom(from).build(), replica.nanoTime());
  }

  private static Members members(String text) {
    Map<MemberId, Member> all = new TreeMap<>();
    Set<MemberId> removed = new TreeSet<>();
    for (String word : text.split(" ", -1)) {
      if (word.startsWith("-")) {
        removed.add(member(word.substring(1)).id());
      } else {
        all.put(member(word).id(), member(word));
      }
    }
    return new Members(all, removed);
  }

  private static Member member(String word) {
    long[] parts = Arrays.stream(word.split("@", -1)).mapToLong(Long::parseLong).toArray();
    return Member.of(MemberId.of(parts[0]), TestReplica.urls(parts[parts.length - 1]), true);
  }

  private static List<MemberId> ids(String text) {
    return text.isEmpty() ? List.of() : members(text).voters();
  }
}
