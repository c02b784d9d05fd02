// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.internal.LogLimiter;
import io.raftwire.raft.Ready;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.internal.LoggedLines;
import io.raftwire.raft.node.internal.TestReplica;
import io.raftwire.raft.node.internal.concurrent.Request;
import io.raftwire.raft.node.internal.foreign.ClusterMode;
import io.raftwire.raft.node.internal.foreign.ProposalDelivery;
import io.raftwire.raft.node.internal.membership.MemberChanges;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proto.ProposalCheck;
import io.raftwire.raft.node.internal.session.LocalCommand;
import io.raftwire.raft.node.internal.session.SessionCommand;
import io.raftwire.raft.node.internal.time.Timestamps;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The proposals of one of three members, on the real algorithm and a manual clock.
 *
 * <p>In a script, a number lets milliseconds pass and ticks, and "wait" is an election timeout.
 * Nothing is sent between steps that "+" joins. A command may have a size in KiB, and a capital
 * letter needs the application version 1. "respond" returns the last probe, with the last index of
 * the leader. "hog" is another group that takes half of the window of a link, unless that is
 * "full". "free" releases all of those, and "free 1" the first. "overtake" commits the commands
 * after "a", up to a sequence number.
 *
 * <p>The events are the batches that were sent, as "a#sequence/floor", and the outcomes of
 * attempts. Commands that "&" joins share an entry. A question mark means indeterminate.
 */
class ProposalsTest implements ClusterMode, Proposals.Route {

  @AutoClose private final LoggedLines lines = new LoggedLines(Proposals.class);
  private final TestReplica replica = new TestReplica(1L, 2L, 3L);
  private final RaftState state = replica.state;
  private final LinkWindows windows = new LinkWindows(1 << 20);
  private final List<LinkWindows.Share> hogs = new ArrayList<>();
  private final List<String> events = new ArrayList<>();
  private final List<String> committed = new ArrayList<>();
  private final Map<String, Proposal> byName = new HashMap<>();
  private final Map<String, Request<Object>> requests = new HashMap<>();
  private final Map<String, Entry> entries = new HashMap<>();
  private ProposalDelivery delivery = ProposalDelivery.AT_LEAST_ONCE;
  private Proposals proposals;
  private int version;
  private long probedAt;
  private List<? extends LocalCommand> searched = List.of();
  private Runnable finishSearch;

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          it waits for a leader        | propose a, wait                                | ''
          it succeeds                  | leader, propose a, commit a, wait              | a#1/1 a=ok
          the floor is the oldest      | leader, propose a, propose b, commit a, propose c | a#1/1 b#2/1 a=ok c#3/2
          a new leader gets it again   | leader, propose a, leader                      | a#1/1 a#1/1
          a late one is not sent again | leader, propose a, wait, wait, wait, commit a  | a#1/1 probe probe probe a=ok
          a probe shows the loss       | leader, propose a, wait, propose b, respond 1  | a#1/1 probe b#2/1 lost a#1/1
          the leader may have it       | leader, propose a, wait, respond 2, wait, commit a | a#1/1 probe probe a=ok
          a lost one waits for a retry | leader, propose a, timeout a, wait, respond 1, wait, propose a | a#1/1 a=TIMEOUT? probe lost a#1/1
          an unsent one is never sent  | propose a, timeout a, leader, wait             | a=TIMEOUT
          a dormant one is not sent    | leader, propose a, timeout a, wait, leader     | a#1/1 a=TIMEOUT? probe
          a retry keeps its number     | leader, propose a, timeout a, wait, propose a, commit a | a#1/1 a=TIMEOUT? probe a=ok
          a retry gets a late result   | leader, propose a, timeout a, wait, commit a, propose a | a#1/1 a=TIMEOUT? probe a=ok
          the floor decides a lost one | leader, propose a, timeout a, wait, propose b, commit b, propose c, commit c, propose a | a#1/1 a=TIMEOUT? probe b#2/1 b=ok c#3/3 c=ok a=TIMEOUT
          a search holds the floor     | leader, propose a, timeout a, wait, snapshot, propose b, commit b, propose c, commit c, searched, propose d | a#1/1 a=TIMEOUT? probe b#2/1 b=ok c#3/1 c=ok d#4/4
          a retry is queued once       | leader, propose a, drop a, timeout a, 0 + propose a | a#1/1 a=TIMEOUT? a#1/1
          a probe is not sent early    | leader, propose a, 333, propose b, 1, 333      | a#1/1 b#2/1 probe
          a probe omits its own instant | leader, propose a, 400 + propose b, respond 1 | a#1/1 probe b#2/1 lost a#1/1
          a probe may show no loss     | leader, propose a, wait, commit a, respond 1   | a#1/1 probe a=ok
          another session decides nothing | leader, propose a, foreign, commit a        | a#1/1 a=ok
          the floor decides a retry    | leader, propose a, timeout a, wait, propose b, commit b, propose c, propose a, commit c | a#1/1 a=TIMEOUT? probe b#2/1 b=ok c#3/3 a=TIMEOUT c=ok
          a search precedes the floor  | leader, propose a, timeout a, wait, propose b, commit b, propose c, snapshot, commit c, found a, propose a | a#1/1 a=TIMEOUT? probe b#2/1 b=ok c#3/3 c=ok a=ok
          the floor follows a search   | leader, propose a, timeout a, wait, propose b, commit b, propose c, snapshot, commit c, searched, propose a | a#1/1 a=TIMEOUT? probe b#2/1 b=ok c#3/3 c=ok a=TIMEOUT
          also for a retry             | leader, propose a, timeout a, wait, propose b, commit b, propose c, snapshot, commit c, propose a, searched | a#1/1 a=TIMEOUT? probe b#2/1 b=ok c#3/3 c=ok a=TIMEOUT
          a search precedes a probe    | leader, propose a, wait, snapshot, respond 1, propose b, searched, 1 | a#1/1 probe b#2/1 lost a#1/1
          a found one is not sent again | leader, propose a, snapshot, found a, searched, leader, propose b | a#1/1 a=ok b#2/2
          an unsent one is not searched | propose a, snapshot, found a, leader          | a#1/1
          an expired one has failed    | leader, propose a, snapshot, searched, expire a | a#1/1 a=TIMEOUT
          few are dormant              | dormant 1, leader, propose a, propose b, timeout a, timeout b, wait, propose a, propose b, commit b | a#1/1 b#2/1 a=TIMEOUT? b=TIMEOUT? probe a=RESULT_UNAVAILABLE? b=ok
          an old one frees the floor   | dormant 2, leader, propose a, timeout a, wait, propose b, propose c | a#1/1 a=TIMEOUT? probe b#2/1 c#3/2
          an unsent one has failed     | propose a, timeout a, wait, leader, propose a  | a=TIMEOUT a=TIMEOUT
          also without a tick          | propose a, timeout a, leader, propose a        | a=TIMEOUT a=TIMEOUT
          a version is known           | version 1, leader, propose A                   | A#1/1
          a version is awaited         | leader, propose A, wait, propose b, version 1, 1, 1, commit A, commit b, idle | b#1/1 A#2/1 A=ok b=ok true
          but not for long             | leader, propose A, 2499, propose b, 1          | b#1/1 A=REJECTED
          unless it is unknown         | version -1, leader, propose A, propose b, commit b, 3000, version 1, 1 | b#1/1 b=ok A#2/2
          few bytes await a version    | leader, propose A 64, propose B 62, propose C 2, propose D | D=OVERLOADED
          small ones count too         | leader, propose A 127, propose B, propose C, propose D | D=OVERLOADED
          but not without a version    | version -1, leader, propose A 200, propose B   | ''
          a retry is recorded          | leader, propose a, retries, leader, retries    | a#1/1 0 a#1/1 1
          the pending ones are counted | leader, propose a, propose b, commit a, size   | a#1/1 b#2/1 a=ok 1
          only unsent ones are queued  | propose a, queued, leader, queued              | true a#1/1 false
          one in flight is not queued  | leader, propose a, wait, commit a, propose b, respond 1 + queued | a#1/1 probe a=ok b#2/2 false
          a span learns of the commit  | leader, propose a, propose b, commit b, committed | a#1/1 b#2/1 b=ok [b]
          a change travels alone       | leader, propose a + change b + propose c, commit b | a#1/1 b c#3/1 b=ok
          a dropped change is sent again | leader, change a, propose b, drop a, 1       | a b#2/1 a
          a change is never dormant    | leader, change a, timeout a, wait, propose b   | a a=TIMEOUT? b#2/2
          a dropped reset has no command | leader, propose a, dropReset, 1              | a#1/1
          a drop blocks the queue      | leader, propose a, drop a, propose b, unblock  | a#1/1 a#1/1&b#2/1
          a blocked queue says so      | leader, send, propose a, drop a + send         | true a#1/1 false
          it needs a commit index      | leader, uncommitted, propose a                 | ''
          garbage is not forwarded     | leader, propose a, forward a, forward garbage  | a#1/1 true false
          a batch ends at the window   | leader, propose a 99, propose b 30 + propose c 1 | a#1/1 b#2/1
          a full link is overload      | leader, hog 2, hog 2, propose a 4, 2501, logged | a=OVERLOADED WARN
          an old rate does not count   | window 1, leader, propose a 9, commit a, wait, propose b, propose c, wait, wait, propose d 1 | a#1/1 a=ok b#2/2 probe probe d=OVERLOADED
          a batch is bounded           | leader, propose a 15 + propose b 15 + propose c 15 | a#1/1+b#2/1 c#3/1
          small commands share an entry | leader, propose a + propose b + propose c 5 + propose d + propose e | a#1/1&b#2/1+c#3/1+d#4/1&e#5/1
          a dropped entry is sent again | leader, propose a + propose b, drop all, 1    | a#1/1&b#2/1 a#1/1&b#2/1
          the window counts commands   | window 2, leader, propose a + propose b + propose c, commit a | a#1/1&b#2/1 a=ok c#3/2
          the window counts bytes      | leader, propose a 99, propose b 99, propose c, commit a, propose d 99, propose e 99, propose f | a#1/1 b#2/1 a=ok c#3/2 d#4/2
          stored outcomes are bounded  | leader, propose a, overtake 65535, propose b, propose c, commit a | a#1/1 b#65536/1 a=ok c#65537/65536
          a long wait is refused       | window 1, leader, propose a, propose b, wait, 1500, 1, 333 | a#1/1 probe probe b=OVERLOADED probe
          but not without a leader     | propose a, 3000, leader                        | a#1/1
          overload is refused at once  | window 1, leader, propose a 10, propose b 1, propose c 4, wait, commit a, wait, propose d 8, propose e 4 | a#1/1 probe a=ok b#2/2 probe e=OVERLOADED
          but not at its beginning     | 2000, window 1, leader, propose a, propose b, wait, propose c | a#1/1 probe
          groups share a link          | leader, hog 2, hog 2, propose a 4, propose b 4, idle, free | false a#1/1 b#2/1
          but no other link            | leader, hog 3, hog 3, propose a 4              | a#1/1
          it holds a share             | leader, hog 2, propose a 64, hog 2, commit a, idle | a#1/1 full a=ok true
          unless it is stuck           | leader, 1, hog 2, propose a 64, 2500, hog 2, 1, hog 2 | a#1/1 probe full
          nor is a steady backlog      | leader, 1, hog 2, propose a, propose b 64, 2000, commit a, 1000, hog 2 | a#1/1 b#2/1 probe a=ok probe full
          a closed one holds none      | leader, hog 2, propose a 64, close + hog 2     | a#1/1
          nor one without a leader     | leader, hog 2, propose a 64, leaderless, hog 2 | a#1/1
          a tick releases a stuck share | leader, 1, hog 2, propose a 64, 2501 + hog 2  | a#1/1 probe
          commits widen the link       | leader, propose a 300, commit a, hog 2, hog 2, hog 2 | a#1/1 a=ok
          a turn is for one batch      | leader, hog 2, hog 2, propose a 64, propose b 4, free 1 | a#1/1
          an unneeded turn is passed   | leader, hog 2, hog 2, propose a 64, timeout a + free 1, hog 2 | a=TIMEOUT
          so is that of a blocked queue | leader, propose a, hog 2, hog 2, propose b 64, drop a + free 1, hog 2 | a#1/1
          a tick passes an unused turn | leader, hog 2, hog 2, propose a 64, uncommitted + free 1, hog 2, 1 + hog 2 | full
          a sent one needs no turn     | leader, propose a, hog 2, hog 2, propose b 4, drop a, unblock | a#1/1 a#1/1
          a leader uses a quorum's link | lead, acknowledge 3, 1, hog 2, hog 2, propose a 4, free, commit a, hog 3, hog 3, propose b 4 | a#1/1 a=ok
          """)
  void script(String name, String script, String expected) {
    replica.onReady = this::record;
    proposals =
        new Proposals(
            replica.node,
            this,
            state,
            () -> state.commitIndex,
            () -> 1 << 20,
            windows.share(() -> {}),
            this,
            new LogLimiter());

    for (String burst : script.split(", ", -1)) {
      for (String step : burst.split(" [+] ", -1)) {
        String[] words = (step + " 0 0").split(" ", -1);
        run(words[0], words[1], Integer.parseInt(words[2]));
      }
      proposals.send();
      replica.process();
    }

    assertThat(String.join(" ", events)).isEqualTo(expected);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          it is sent once              | leader, propose a, wait, wait, commit a        | a#1/1 a=ok
          a new term fails it          | leader, propose a, leader, term                | a#1/1 a=LEADER_CHANGED?
          a new leader may commit it   | leader, propose a, leader, commit a, term      | a#1/1 a=ok
          a retry only waits           | leader, propose a, timeout a, wait, propose a, commit a | a#1/1 a=TIMEOUT? a=ok
          a retry sees the new term    | leader, propose a, timeout a, wait, leader, term, propose a | a#1/1 a=TIMEOUT? a=LEADER_CHANGED?
          a dropped one was not sent   | leader, propose a, drop a, wait                | a#1/1 a#1/1
          so a new term does not fail it | leader, propose a, leader, drop a, term, 1 | a#1/1 a#1/1
          its own term does not fail it | leader, propose a, term, commit a              | a#1/1 a=ok
          """)
  void inAForeignCluster(String name, String script, String expected) {
    delivery = ProposalDelivery.AT_MOST_ONCE;
    script(name, script, expected);
  }

  private void run(String action, String name, int kib) {
    switch (action) {
      case "leader", "lead" -> {
        Runnable election = action.equals("lead") ? replica::lead : replica::follow;
        election.run();
        proposals.leaderChanged();
      }
      case "leaderless" -> {
        state.leader = 0;
        proposals.leaderChanged();
      }
      case "acknowledge" -> {
        replica.receive(
            MessageType.MsgAppResp, Long.parseLong(name), state.term, state.raft.lastIndex());
        state.dispatchedIndex = state.commitIndex;
      }
      case "term" -> {
        state.dispatchedTerm = state.term;
        proposals.reachedTerm(state.term);
      }
      case "propose" -> {
        int needed = Character.isUpperCase(name.charAt(0)) ? 1 : 0;
        byName.putIfAbsent(name, new Proposal(ByteString.EMPTY, null, needed));
        proposals.add(
            request(name), byName.get(name), ByteString.copyFromUtf8(name + " ".repeat(kib << 10)));
      }
      case "change" ->
          proposals.add(
              request(name),
              ConfChange.newBuilder()
                  .setNodeId(4)
                  .setContext(ByteString.copyFromUtf8(name))
                  .build());
      case "overtake" -> {
        ByteString none = ByteString.EMPTY;
        long session = commands(entries.get("a")).get(0).session();
        for (long next = 2; next <= Long.parseLong(name); next++) {
          proposals.add(request(name), new Proposal(none, null, 0), none);
          proposals.committed(new SessionCommand(session, next, 1, 1, 1, none, 0, null, none), 0);
        }
      }
      case "commit" -> commit(entries.get(name)).applied("ok", null);
      case "expire" -> commit(entries.get(name)).skip();
      case "foreign" -> {
        ByteString none = ByteString.EMPTY;
        SessionCommand other = new SessionCommand(7, 9, 9, 1, 1, none, 0, null, none);
        assertThat(commit(Entry.newBuilder().setData(other.encode()).build())).isNull();
      }
      case "timeout" -> requests.get(name).fail(RequestException.Reason.TIMEOUT, "late", null);
      case "drop" -> proposals.dropped(Message.newBuilder().addEntries(entries.get(name)).build());
      case "dropReset" ->
          proposals.dropped(
              Message.newBuilder()
                  .addEntries(Entry.newBuilder().setData(Timestamps.reset(1)))
                  .build());
      case "respond" ->
          proposals.checked(
              ProposalCheck.newBuilder()
                  .setSentNanos(probedAt)
                  .setTerm(state.term)
                  .setLastIndex(Long.parseLong(name))
                  .build());
      case "snapshot" ->
          proposals.skipEntries(
              (sent, onDone) -> {
                searched = sent;
                finishSearch = onDone;
              });
      case "found" ->
          searched.stream()
              .filter(byName.get(name)::equals)
              .forEach(one -> one.resolve("ok", null));
      case "searched" -> finishSearch.run();
      case "hog" -> {
        LinkWindows.Share hog = windows.share(() -> {});
        hog.use(MemberId.of(Long.parseLong(name)), replica.nanoTime(), 1, 128 << 10);
        hogs.add(hog);
        if (hog.tryAcquire(64 << 10)) {
          hog.hold(64 << 10);
        } else {
          hog.leave();
          events.add("full");
        }
      }
      case "free" ->
          (name.equals("1") ? hogs.subList(0, 1) : hogs).forEach(LinkWindows.Share::leave);
      case "logged" -> events.add(lines.takeLevels());
      case "committed" -> events.add(committed.toString());
      case "version" -> version = Integer.parseInt(name);
      case "window", "dormant" -> replica.limits.put(action, Integer.valueOf(name));
      case "retries" ->
          events.add(
              String.valueOf(
                  Collections.frequency(replica.events, NodeRecorder.Event.PROPOSAL_RETRIED)));
      case "size" -> events.add(String.valueOf(proposals.size()));
      case "queued" -> events.add(String.valueOf(proposals.hasQueued()));
      case "idle" -> events.add(String.valueOf(proposals.isIdle()));
      case "send" -> events.add(String.valueOf(proposals.send()));
      case "uncommitted" -> state.commitIndex = 0;
      case "forward" -> {
        Entry entry = entries.getOrDefault(name, Entry.getDefaultInstance());
        events.add(
            String.valueOf(proposals.isValid(Message.newBuilder().addEntries(entry).build())));
      }
      case "unblock" -> proposals.unblock();
      case "close" -> proposals.close();
      default -> {
        replica.advance(action.equals("wait") ? 1000 : Long.parseLong(action));
        proposals.tick();
      }
    }
  }

  private Request<Object> request(String name) {
    Request.Receiver<Object> receiver =
        new Request.Receiver<>() {
          @Override
          public void done(@Nullable Object result, @Nullable Throwable failure) {
            events.add(
                failure instanceof RequestException e
                    ? name + "=" + e.reason() + (e.isIndeterminate() ? "?" : "")
                    : name + "=" + result);
          }

          @Override
          public void committed() {
            committed.add(name);
          }
        };
    Request<Object> request = new Request<>(receiver, Runnable::run, null, 0);
    request.setDeadline(replica.nanoTime() + replica.node.settings().requestTimeout().toNanos());
    requests.put(name, request);
    return request;
  }

  private Proposal commit(Entry entry) {
    return entry.getType() == EntryType.EntryNormal
        ? proposals.committed(commands(entry).get(0), entry.getData().size())
        : proposals.committedChange(entry);
  }

  private void record(Ready ready) {
    ready.entries().stream()
        .filter(entry -> !entry.getData().isEmpty())
        .forEach(entry -> events.add(describe(entry)));
    for (Message message : ready.messages()) {
      if (message.getType() == MessageType.MsgProp) {
        events.add(
            message.getEntriesList().stream().map(this::describe).collect(Collectors.joining("+")));
      }
    }
  }

  private String describe(Entry entry) {
    if (entry.getType() != EntryType.EntryNormal) {
      String name = MemberChanges.decode(entry).getContext().toStringUtf8();
      entries.put(name, entry);
      return name;
    }
    entries.put("all", entry);
    return commands(entry).stream().map(this::describe).collect(Collectors.joining("&"));
  }

  private String describe(SessionCommand sent) {
    String name = sent.command().toStringUtf8().strip();
    entries.put(name, Entry.newBuilder().setData(sent.encode()).build());
    return name + "#" + sent.sequence() + "/" + sent.floor();
  }

  @Override
  public ProposalDelivery delivery() {
    return delivery;
  }

  @Override
  public void check(ProposalCheck check) {
    probedAt = check.getSentNanos();
    events.add("probe");
  }

  @Override
  public List<MemberId> voters() {
    return List.of(MemberId.of(1), MemberId.of(2), MemberId.of(3));
  }

  @Override
  public int minVersion() {
    return version;
  }

  @Override
  public void lost(int bytes) {
    events.add("lost");
  }
}
