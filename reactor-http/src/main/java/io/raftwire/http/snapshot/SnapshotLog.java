// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.snapshot;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Logs transfers.
 *
 * @param quiet whether all lines are at debug level, because a host may transfer thousands of
 *     snapshots in a row. A failure still reaches the sending group and both recorders.
 */
record SnapshotLog(Logger logger, boolean quiet) {

  void info(String format, @Nullable Object... arguments) {
    if (quiet) {
      logger.debug(format, arguments);
    } else {
      logger.info(format, arguments);
    }
  }

  void warn(String format, @Nullable Object... arguments) {
    if (quiet) {
      logger.debug(format, arguments);
    } else {
      logger.warn(format, arguments);
    }
  }
}
