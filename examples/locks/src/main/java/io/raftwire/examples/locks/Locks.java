// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.locks;

import static java.util.Comparator.comparing;

import com.google.protobuf.ByteString;
import io.raftwire.examples.locks.Command.Acquire;
import io.raftwire.examples.locks.Command.Release;
import io.raftwire.examples.locks.Command.Renew;
import io.raftwire.json.Json;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.node.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import org.springframework.stereotype.Component;

/**
 * The replicated state: the locks that are held. Each expiry is a deadline, so the service needs no
 * clock or thread of its own.
 *
 * <p>A token is the position of its acquisition. A restored or forced cluster continues beyond the
 * positions of the cluster whose data it has, so the tokens keep growing. The exception is a backup
 * that was taken before an earlier restore or force. If you restore such a backup, stop the former
 * holders, and reset the highest token that each protected resource remembers.
 */
@Component
class Locks implements StateMachine<Command, Lock> {

  private static final Codec<Lock[]> SNAPSHOT = Json.state(Lock[].class);

  private final Map<String, Lock> byName = new HashMap<>();
  // Without the token, the set would keep only one of two locks with the same expiry.
  private final NavigableSet<Lock> byExpiry =
      new TreeSet<>(comparing(Lock::expiry).thenComparingLong(Lock::token));

  Optional<Lock> holder(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  boolean isAvailable(String name, String owner) {
    return holder(name).map(lock -> lock.owner().equals(owner)).orElse(true);
  }

  @Override
  public Lock apply(Command command, Context context) {
    if (command instanceof Acquire acquire) {
      if (!isAvailable(acquire.name(), acquire.owner())) {
        throw new CommandRejectedException(acquire.name() + " is held by another owner");
      }
      long token = holder(acquire.name()).map(Lock::token).orElse(context.position());
      Instant expiry = context.time().plusSeconds(acquire.ttl());
      return put(new Lock(acquire.name(), acquire.owner(), token, expiry));
    }
    if (command instanceof Renew renew) {
      Lock lock = held(renew.name(), renew.token());
      Instant expiry = context.time().plusSeconds(renew.ttl());
      return put(new Lock(lock.name(), lock.owner(), lock.token(), expiry));
    }
    Release release = (Release) command;
    return remove(held(release.name(), release.token()));
  }

  @Override
  public Optional<Instant> nextDeadline() {
    return byExpiry.isEmpty() ? Optional.empty() : Optional.of(byExpiry.first().expiry());
  }

  @Override
  public void onDeadline(Context context) {
    while (!byExpiry.isEmpty() && !byExpiry.first().expiry().isAfter(context.time())) {
      remove(byExpiry.first());
    }
  }

  @Override
  public SnapshotWriter snapshot() {
    Lock[] locks = byExpiry.toArray(Lock[]::new);
    return file -> Files.write(file, SNAPSHOT.encode(locks).toByteArray());
  }

  @Override
  public void restore(Path file) throws IOException {
    byName.clear();
    byExpiry.clear();
    for (Lock lock : SNAPSHOT.decode(ByteString.copyFrom(Files.readAllBytes(file)))) {
      put(lock);
    }
  }

  private Lock held(String name, long token) {
    return holder(name)
        .filter(lock -> lock.token() == token)
        .orElseThrow(() -> new CommandRejectedException(name + " is not held with token " + token));
  }

  private Lock put(Lock lock) {
    holder(lock.name()).ifPresent(byExpiry::remove);
    byName.put(lock.name(), lock);
    byExpiry.add(lock);
    return lock;
  }

  private Lock remove(Lock lock) {
    byName.remove(lock.name());
    byExpiry.remove(lock);
    return lock;
  }
}
