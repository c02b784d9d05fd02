// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.v2;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A change to a node.
 *
 * @param action such as {@code set}
 * @param node the node after the change, or before it if it was deleted
 * @param before the previous node; null if it did not exist
 * @param index the index of the change
 */
record Event(String action, Node node, @Nullable Node before, long index) {

  /** Returns whether the response status is 201 Created. */
  boolean creates() {
    return action.equals("create") || (action.equals("set") && before == null);
  }

  /** Returns whether an action removes its node. */
  static boolean deletes(String action) {
    return action.equals("delete") || action.equals("compareAndDelete") || action.equals("expire");
  }

  ObjectNode json() {
    ObjectNode now = JsonNodeFactory.instance.objectNode();
    if (deletes(action)) {
      now.put("key", node.path());
      if (node.dir()) {
        now.put("dir", true);
      }
    } else {
      now = node.json();
    }
    now.put("modifiedIndex", index);
    Node.putIndex(now, "createdIndex", node.createdIndex());
    ObjectNode json = JsonNodeFactory.instance.objectNode().put("action", action);
    json.set("node", now);
    if (before != null) {
      json.set("prevNode", before.indexed(before.json()));
    }
    return json;
  }
}
