// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import static io.raftwire.raft.TestMember.messageFrom;
import static io.raftwire.raftpb.MessageType.MsgApp;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.ConfChangeType;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The appends that {@link RaftConfig#thrifty()} holds back, and those that it must not. */
class ThriftyTest {

  private static final ByteString DATA = ByteString.copyFromUtf8("x");
  private static final Entry ENTRY = Entry.newBuilder().setData(DATA).build();

  private TestMember leader;
  private List<Message> sent;

  /** Elects member 1, which commits index 2 with member 2 while member 3 has yet to respond. */
  private void start(Consumer<RaftConfig.Builder> settings) {
    leader =
        TestMember.of(3)
            .start(1, bound -> 0, config -> settings.accept(config.piggyback(true).thrifty(true)))
            .lead();
    assertThat(write()).containsExactly("2: [2]", "3: [2]");
    acceptOn(2);
    assertThat(leader.commit()).isEqualTo(2);
  }

  private void start() {
    start(config -> {});
  }

  private List<String> write() {
    leader.node.propose(DATA);
    return appends();
  }

  private List<String> acceptOn(long member) {
    leader.acceptAll(sent.stream().filter(message -> message.getTo() == member).toList());
    return appends();
  }

  /** Returns the recipient and the indexes of each new append that has entries. */
  private List<String> appends() {
    sent = leader.work();
    return sent.stream()
        .filter(message -> message.getType() == MsgApp && message.getEntriesCount() > 0)
        .map(
            append ->
                append.getTo()
                    + ": "
                    + append.getEntriesList().stream().map(Entry::getIndex).toList())
        .toList();
  }

  private void writeWithMember2(int index) {
    assertThat(write()).containsExactly("2: [" + index + "]");
    assertThat(acceptOn(2)).isEmpty();
    assertThat(leader.commit()).isEqualTo(index);
  }

  @Test
  void withoutItEveryMemberGetsEachEntryAtOnce() {
    start(config -> config.thrifty(false));

    assertThat(write()).containsExactly("2: [3]", "3: [3]");
  }

  @Test
  void aMemberOutsideOfTheQuorumGetsItsEntriesTogether() {
    start();
    writeWithMember2(3);
    writeWithMember2(4);

    leader.node.sendDeferredAppends();

    assertThat(appends()).containsExactly("3: [3, 4]");
    assertThat(sent).singleElement().extracting(Message::getCommit).isEqualTo(4L);
    assertThat(write()).containsExactly("2: [5]", "3: [5]");
  }

  @Test
  void aLeaderStaysBusyForOnePeriod() {
    start();
    leader.node.sendDeferredAppends();
    assertThat(write()).containsExactly("2: [3]", "3: [3]");
    acceptOn(2);
    assertThat(write()).containsExactly("2: [4]");
    List<Message> first = sent;

    leader.node.sendDeferredAppends();
    assertThat(appends()).containsExactly("3: [4]");
    leader.acceptAll(first);

    assertThat(write()).containsExactly("2: [5]", "3: [5]");
    assertThat(leader.commit()).isEqualTo(4);
  }

  @Test
  void itRequiresPiggyback() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> start(config -> config.piggyback(false)))
        .withMessage("thrifty: true (expected: false, unless piggyback is on)");
  }

  @Test
  void aMemberWithAFullWindowIsAskedWhetherItsAppendsWereLost() {
    start(config -> config.maxInflightMessages(1));
    writeWithMember2(3);
    Message response = messageFrom(3, MessageType.MsgHeartbeatResp, 1).build();

    leader.node.step(response);
    leader.node.step(response);

    assertThat(leader.work()).extracting(Message::getType).containsExactly(MsgApp);
  }

  @Test
  void aTickSendsThemToo() {
    start();
    writeWithMember2(3);

    leader.tick(1);

    assertThat(appends()).containsExactly("3: [3]");
  }

  @Test
  void theOtherMemberTakesOverFromOneThatFails() {
    start();
    assertThat(write()).containsExactly("2: [3]");

    leader.node.sendDeferredAppends();
    assertThat(appends()).containsExactly("3: [3]");
    acceptOn(3);

    assertThat(leader.commit()).isEqualTo(3);
    assertThat(write()).containsExactly("3: [4]");
  }

  @Test
  void aMemberThatHasForwardedAProposalGetsItAtOnce() {
    start();
    writeWithMember2(3);

    leader.node.step(messageFrom(3, MessageType.MsgProp, 0).addEntries(ENTRY).build());

    assertThat(appends()).containsExactly("2: [4]", "3: [3, 4]");
  }

  @Test
  void aMemberThatReadsGetsItsEntriesAtOnce() {
    start();
    writeWithMember2(3);

    leader.node.step(messageFrom(3, MessageType.MsgReadIndex, 0).addEntries(ENTRY).build());

    assertThat(appends()).containsExactly("3: [3]");
  }

  @Test
  void theTargetOfATransferGetsItsEntriesAtOnce() {
    start();
    writeWithMember2(3);

    leader.node.transferLeadership(3);

    assertThat(appends()).containsExactly("3: [3]");
    acceptOn(3);
    assertThat(sent).extracting(Message::getType).contains(MessageType.MsgTimeoutNow);
  }

  @Test
  void allMembersGetAConfigurationChangeAtOnce() {
    start();

    leader.node.proposeConfChange(
        ConfChange.newBuilder().setType(ConfChangeType.ConfChangeAddNode).setNodeId(4).build());

    assertThat(appends()).containsExactly("2: [3]", "3: [3]");
  }

  @Test
  void aMemberThatCatchesUpIsLimitedOnlyByFlowControl() {
    start(config -> config.maxAppendBytes(0).maxInflightMessages(2));
    writeWithMember2(3);
    writeWithMember2(4);
    leader.node.sendDeferredAppends();
    assertThat(appends()).containsExactly("3: [3]");
    Message slow = sent.get(0);
    writeWithMember2(5);

    leader.node.step(TestMember.accept(slow));

    assertThat(appends()).containsExactly("3: [4]", "3: [5]");
  }

  @Test
  void aProbeIsNotHeldBack() {
    start();

    leader.node.reportUnreachable(3);

    assertThat(write()).containsExactly("2: [3]", "3: [2, 3]");
  }
}
