// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.apply;

import com.google.protobuf.Message;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import org.jspecify.annotations.Nullable;

/**
 * The result of applying an entry, for its proposer: a response, an error, or neither if the entry
 * has no response.
 *
 * @param response the response, with only the revision in its header; the sender fills in the rest
 * @param error the reason why the request was rejected
 */
public record Outcome(@Nullable Message response, @Nullable EtcdError error) {

  static final Outcome NOTHING = new Outcome(null, null);

  /**
   * Returns the response to a request that has one.
   *
   * @throws EtcdException if the request was rejected
   */
  public Message orThrow() {
    if (error != null) {
      throw new EtcdException(error);
    }
    if (response == null) {
      throw new IllegalStateException("A client request was applied without a response");
    }
    return response;
  }
}
