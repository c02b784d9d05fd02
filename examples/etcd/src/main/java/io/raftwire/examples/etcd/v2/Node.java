// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.v2;

import io.raftwire.examples.etcd.mvccpb.KeyValue;
import java.time.Instant;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A key with its value, or a directory.
 *
 * @param stored the v3 record; empty for a directory that is only implied by its contents
 * @param expiryMillis in epoch milliseconds; 0 if the node has no TTL or expires with its directory
 */
record Node(String path, boolean dir, KeyValue stored, long expiryMillis) {

  static final Node ROOT = new Node("/", true, KeyValue.getDefaultInstance(), 0);

  String value() {
    return stored.getValue().toStringUtf8();
  }

  long createdIndex() {
    return stored.getCreateRevision();
  }

  /** For a directory, returns the creation index: only its TTL can change, which does not count. */
  long modifiedIndex() {
    return dir ? stored.getCreateRevision() : stored.getModRevision();
  }

  /** Returns the JSON representation, without children. */
  ObjectNode json() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    if (!path.equals(ROOT.path)) {
      json.put("key", path);
    }
    if (dir) {
      json.put("dir", true);
    } else {
      json.put("value", value());
    }
    if (expiryMillis != 0) {
      json.put("expiration", Instant.ofEpochMilli(expiryMillis).toString());
      long left = expiryMillis - System.currentTimeMillis();
      putIndex(json, "ttl", Math.max(0, (left + 999) / 1000));
    }
    return json;
  }

  /** Appends the indexes, omitting those that are 0. */
  ObjectNode indexed(ObjectNode json) {
    putIndex(json, "modifiedIndex", modifiedIndex());
    putIndex(json, "createdIndex", createdIndex());
    return json;
  }

  static void putIndex(ObjectNode json, String name, long index) {
    if (index != 0) {
      json.put(name, index);
    }
  }
}
