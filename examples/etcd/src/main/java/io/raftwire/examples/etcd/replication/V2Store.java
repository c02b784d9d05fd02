// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.replication;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * A directory of etcd's v2 store, in its JSON snapshot format. Members up to etcd 3.6 still read
 * the cluster membership from it.
 */
record V2Store(String path, ObjectNode children) {

  /** Creates an empty root directory. */
  static V2Store create() {
    return new V2Store("", JsonNodeFactory.instance.objectNode());
  }

  /** Creates a subdirectory. */
  V2Store directory(String name) {
    return new V2Store(path + "/" + name, add(name).putObject("Children"));
  }

  void put(String name, String value) {
    add(name).put("Value", value);
  }

  private ObjectNode add(String name) {
    return children.putObject(name).put("Path", path + "/" + name);
  }

  /** Returns the JSON of a store that has this directory as its root. */
  String json() {
    ObjectNode store = JsonNodeFactory.instance.objectNode();
    store.putObject("Root").put("Path", "/").set("Children", children);
    return store.toString();
  }
}
