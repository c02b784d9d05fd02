// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics;

import io.micrometer.common.docs.KeyName;

/** The tags of Raftwire's own meters and observations. Each has a bounded set of values. */
public enum RaftwireTag implements KeyName {
  /** This member's ID in hexadecimal, or {@code 0} for a client. */
  LOCAL_ID("local"),
  /** The peer's ID in hexadecimal, or {@code unknown} if the application has not added it. */
  PEER("peer"),
  /** The channel that carried the message. See {@link io.raftwire.PeerChannel}. */
  CHANNEL("channel"),
  /** The direction relative to this member. See {@link io.raftwire.PeerRecorder.Direction}. */
  DIRECTION("direction"),
  /** The message class. See {@link io.raftwire.MessageClass}. */
  CLASS("class"),
  /** The cause. See {@link io.raftwire.DropReason} and {@link io.raftwire.LinkFailure.Reason}. */
  REASON("reason"),
  /** The stage of a driver: {@code save} or {@code apply}. */
  STAGE("stage"),
  /** {@code heap} or {@code direct}. */
  MEMORY("memory"),
  /** {@code peer} for a transport, or the name passed to {@link CertificateExpiryMetrics}. */
  CERTIFICATE("certificate"),
  /** What a request to a group asks for. See {@code GroupRequest.Kind}. */
  KIND("kind"),
  /** The status of a response, in lower case. See {@code GroupResponse.Status}. */
  STATUS("status"),
  /** What a client port limits, in lower case. See {@code ClientPort.Resource}. */
  RESOURCE("resource"),
  /** The consistency of a read: {@code linearizable}, {@code lease} or {@code stale}. */
  CONSISTENCY("consistency"),
  /**
   * {@code success} or {@code failure}. An observation of a node has {@code cancelled}, {@code
   * rejected}, {@code error} or a {@code RequestException.Reason} instead of the latter, and that
   * of a request to a group may have a {@code GroupResponse.Status}.
   */
  OUTCOME("outcome"),
  /** The position among a host's busiest groups, from 1 (the busiest) to 10. */
  RANK("rank"),
  /** The id of a group that was selected for meters of its own, in decimal. */
  GROUP("group");

  private final String key;

  RaftwireTag(String key) {
    this.key = key;
  }

  @Override
  public String asString() {
    return key;
  }
}
