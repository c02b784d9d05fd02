// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.model;

import com.google.protobuf.ByteString;
import io.raftwire.raft.node.DurableStateMachine;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.simulation.internal.disk.Disk;
import io.raftwire.simulation.internal.disk.SimulatedPath;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The {@link CheckedStateMachine} of a durable state machine. */
public final class CheckedDurableStateMachine<
        C, R extends @Nullable Object, S extends StateMachine<C, R>>
    extends CheckedStateMachine<C, R, S>
    implements DurableStateMachine<ByteString, @Nullable ByteString> {

  private final DurableStateMachine<?, ?> store;
  private final Disk disk;
  private List<String> path = List.of();
  private boolean open;

  CheckedDurableStateMachine(
      Application<C, R, S> application,
      S machine,
      DurableStateMachine<?, ?> store,
      NodeInstance node) {
    super(application, machine, node);
    this.store = store;
    this.disk = node.host.disk;
  }

  @Override
  public long open(Path directory) throws Exception {
    enter("open");
    injectFault(true);
    path = SimulatedPath.of(directory).names();
    disk.store = path;
    long stored = store.open(application.realFiles() ? cluster.realFiles.store(disk) : directory);
    open = true;
    recovered(stored, false);
    // An empty store must also be ahead of a log that begins at a random index.
    return disk.storeAhead ? stored + Positions.of(1L << 43) : stored;
  }

  // A store that copies its snapshot keeps its former files until the sync that follows. The hosts
  // plan no space for that, so the guide asks the operator for it.
  @Override
  public void restore(Path snapshot) throws Exception {
    disk.temporaryBytes = disk.used(path);
    try {
      super.restore(snapshot);
    } catch (Throwable noSyncFollows) {
      disk.temporaryBytes = 0;
      throw noSyncFollows;
    }
  }

  @Override
  public void sync() throws Exception {
    enter("sync");
    injectFault(true);
    node.group.history.saved(observe("sync"));
    store.sync();
    disk.temporaryBytes = 0;
  }

  @Override
  public void close() throws Exception {
    if (!open || !super.released()) {
      node.violation("close was called while the store was closed or had a snapshot writer");
    }
    release();
  }

  @Override
  boolean released() {
    return !open && super.released();
  }

  @Override
  void release() throws Exception {
    super.release();
    if (open) {
      open = false;
      store.close();
    }
  }
}
