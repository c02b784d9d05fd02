// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.replication;

import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.raft.client.RequestException;
import java.util.concurrent.TimeoutException;

/** Translates request failures to etcd errors. */
public final class Failures {

  private Failures() {}

  /** Returns the etcd error for a failure, or the failure itself if etcd has no equivalent. */
  public static Throwable translated(Throwable failure) {
    if (failure instanceof RequestException refused) {
      return new EtcdException(
          switch (refused.reason()) {
            case NO_LEADER, TIMEOUT, REJECTED, RESULT_UNAVAILABLE -> EtcdError.TIMEOUT;
            case OVERLOADED -> EtcdError.REQUEST_TOO_MANY_REQUESTS;
            case LEADER_CHANGED -> EtcdError.TIMEOUT_DUE_TO_LEADER_FAIL;
            case REMOVED, NOT_RUNNING -> EtcdError.STOPPED;
          });
    }
    return failure instanceof TimeoutException ? new EtcdException(EtcdError.TIMEOUT) : failure;
  }
}
