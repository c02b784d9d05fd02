// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics;

import io.micrometer.common.docs.KeyName;

/** The labels of {@link EtcdMeter}. Each value is a member ID in hexadecimal. */
public enum EtcdTag implements KeyName {
  /** This member. */
  LOCAL("Local"),
  /** The remote member. */
  REMOTE("Remote"),
  /** The recipient. */
  TO("To"),
  /** The sender, or {@code unknown} if it is not a known member. */
  FROM("From");

  private final String key;

  EtcdTag(String key) {
    this.key = key;
  }

  @Override
  public String asString() {
    return key;
  }
}
