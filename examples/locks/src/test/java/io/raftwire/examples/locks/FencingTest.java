// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.locks;

import static io.raftwire.examples.locks.Members.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Clients compete for one lock while the members' processes are killed and paused. The order of the
 * holders is taken from the order of their requests, so it does not depend on the tokens.
 */
@Tag("interop")
@Tag("extended")
@Timeout(900)
class FencingTest {

  /** An acquisition, with the positions of its request and its response among all such events. */
  private record Grant(long token, long requested, long received) {
    boolean precedes(Grant other) {
      return received < other.requested;
    }
  }

  /** What the lock protects. It refuses a token that is lower than one that it has seen. */
  private static final class Resource {
    private final List<Grant> accepted = new ArrayList<>();
    private long highest;

    synchronized boolean write(Grant grant) {
      if (grant.token() < highest) {
        return false;
      }
      highest = grant.token();
      accepted.add(grant);
      return true;
    }

    synchronized List<Grant> accepted() {
      return List.copyOf(accepted);
    }
  }

  private enum Fault {
    PAUSE_LEADER,
    KILL_LEADER,
    KILL_ALL
  }

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  private Members members;
  private final ExecutorService clients = Executors.newCachedThreadPool();
  private final AtomicLong events = new AtomicLong();
  private final Queue<Grant> grants = new ConcurrentLinkedQueue<>();
  private final Resource resource = new Resource();
  private volatile boolean done;

  @BeforeEach
  void create() {
    members = new Members(directory);
  }

  @AfterEach
  void stop() throws InterruptedException {
    clients.shutdownNow();
    members.killAll();
  }

  @Test
  void tokensOnlyGrowAndAFormerHolderIsFencedOff() throws Exception {
    for (int member : Members.IDS) {
      members.start(member);
    }
    assertThat(members.send(1, "POST", "/init").statusCode()).isEqualTo(200);
    List<Future<?>> competitors = new ArrayList<>();
    for (int member : Members.IDS) {
      competitors.add(clients.submit(() -> compete(member)));
    }

    for (Fault fault : Fault.values()) {
      int leader = leader();
      // This client stalls while it holds the lock, until a later holder has written.
      Grant former = acquire(leader);
      resource.write(former);
      if (fault == Fault.PAUSE_LEADER) {
        signal("STOP", leader);
      } else {
        for (int member : fault == Fault.KILL_ALL ? Members.IDS : List.of(leader)) {
          members.process(member).destroyForcibly().waitFor();
        }
      }
      long injected = events.incrementAndGet();
      if (fault == Fault.KILL_ALL) {
        startKilled();
      }
      await(fault + ": a later holder writes")
          .atMost(PATIENCE)
          .until(() -> resource.accepted().stream().anyMatch(next -> next.requested() > injected));
      startKilled();
      signal("CONT", leader);

      assertThat(resource.write(former)).as("%s: the former holder's write", fault).isFalse();
      // A leader that was paused may still have the former holder in its state.
      assertThat(members.send(leader, "PUT", "/locks/a?ttl=1&token=" + former.token()).statusCode())
          .as("%s: the former holder's renewal", fault)
          .isEqualTo(422);
    }
    done = true;
    for (Future<?> competitor : competitors) {
      competitor.get();
    }

    assertThat(grants).extracting(Grant::token).doesNotHaveDuplicates();
    for (Grant grant : grants) {
      assertThat(grants)
          .filteredOn(grant::precedes)
          .allMatch(later -> later.token() > grant.token());
    }
    List<Grant> accepted = resource.accepted();
    for (int i = 0; i < accepted.size(); i++) {
      Grant next = accepted.get(i);
      assertThat(accepted.subList(i, accepted.size())).noneMatch(later -> later.precedes(next));
    }
    System.out.println(grants.size() + " holders, " + accepted.size() + " accepted writes");

    Grant last = acquire(1, 3600);
    HttpRequest watch = members.request(2, "GET", "/locks/a");
    await()
        .atMost(PATIENCE)
        .untilAsserted(
            () -> {
              try (Stream<String> lines = members.http.send(watch, BodyHandlers.ofLines()).body()) {
                assertThat(lines.findFirst().orElse(""))
                    .startsWith("data:")
                    .contains("\"token\":" + last.token());
              }
            });
  }

  /** Acquires the lock on one member, writes and releases it, until the test is done. */
  private Void compete(int member) throws InterruptedException {
    while (!done) {
      Grant grant = acquire(member);
      resource.write(grant);
      assertThat(members.send(member, "DELETE", "/locks/a?token=" + grant.token()).statusCode())
          .isIn(200, 422);
      // Gives the other clients their turn, and limits the load.
      Thread.sleep(100);
    }
    return null;
  }

  private Grant acquire(int member) throws InterruptedException {
    return acquire(member, 1);
  }

  private Grant acquire(int member, int ttl) throws InterruptedException {
    long requested = events.incrementAndGet();
    var response =
        members.send(member, "POST", "/locks/a/wait?ttl=" + ttl + "&owner=" + UUID.randomUUID());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    long token = JsonMapper.shared().readValue(response.body(), Lock.class).token();
    Grant grant = new Grant(token, requested, events.incrementAndGet());
    grants.add(grant);
    return grant;
  }

  /** Returns the member that reports itself as the leader. */
  private int leader() throws InterruptedException {
    while (true) {
      for (int member : Members.IDS) {
        JsonNode status =
            JsonMapper.shared().readTree(members.send(member, "GET", "/actuator/raftwire").body());
        if (status.has("leader") && status.get("leader").equals(status.get("id"))) {
          return member;
        }
      }
      Thread.sleep(200);
    }
  }

  private void startKilled() throws IOException {
    for (int member : Members.IDS) {
      if (!members.process(member).isAlive()) {
        members.start(member);
      }
    }
  }

  private void signal(String name, int member) throws IOException, InterruptedException {
    String command = "kill -" + name + " " + members.process(member).pid();
    assertThat(new ProcessBuilder("sh", "-c", command).start().waitFor()).isZero();
  }
}
