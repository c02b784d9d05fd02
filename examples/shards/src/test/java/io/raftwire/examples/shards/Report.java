// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.shards;

/** The first word of a line that a process prints. The group and the listed words follow. */
enum Report {
  /** All groups exist. */
  CREATED,
  /** The value, and its position in the ledger. */
  ACKNOWLEDGED,
  /** The value, which must never be applied. */
  FAILED,
  /** The value, which may be applied once. */
  INDETERMINATE,
  /** The size of the ledger, from a watch. */
  WATCHED,
  /** The kind of a request, and the URL that has served it. */
  SERVED,
  /** A replica has moved. */
  MOVED,
  /** The group's last write has finished. */
  STOPPED,
  /** All values, from a linearizable read. */
  LEDGER;

  // A short line is one write to the pipe, so a kill does not truncate it.
  void print(long group, String words) {
    System.out.print(this + " " + group + " " + words + "\n");
  }

  static void exit(Throwable cause) {
    cause.printStackTrace();
    Runtime.getRuntime().halt(1);
  }
}
