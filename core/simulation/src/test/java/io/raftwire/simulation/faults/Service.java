// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.faults;

import io.raftwire.TransportFactory;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import reactor.core.publisher.Mono;

/** One member of a service that counts its commands. Its storage outlives each process. */
interface Service {

  /** The number of entries that a compaction keeps for members that lag. */
  int CATCH_UP_ENTRIES = 20;

  /** Starts the member from its storage, and terminates with it. */
  Mono<Void> run(SimulatedProcess process, TransportFactory transport);

  /** Founds the cluster. Only one member is asked to. */
  Mono<Void> found();

  /** Completes when this member has applied the command. */
  Mono<Void> write(String command);

  /** Returns the number of commands, by a linearizable read. */
  Mono<Long> read();

  /** Takes a snapshot, and compacts the log. */
  Mono<Void> snapshot();

  boolean leads();

  long term();

  /** Shuts the member down as its guide shows. */
  Mono<Void> stop();

  /** Releases what the killed process holds in this JVM. */
  void release();

  /** Copies the storage, and returns the action that restores the copy. The member must be down. */
  Runnable copyStorage();

  /** Replaces the storage by an empty one. The member must be down. */
  void emptyStorage();
}
