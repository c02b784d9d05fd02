// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.replication;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.store.membership.JsonObject;
import java.util.Set;

/**
 * A directory of etcd's v2 store, in its JSON snapshot format. Members up to etcd 3.6 still read
 * the cluster membership from it.
 */
record V2Store(String path, JsonObject children) {

  /** Creates an empty root directory. */
  static V2Store create() {
    return new V2Store("", new JsonObject());
  }

  /** Returns the root directory of a store. */
  static V2Store parse(ByteString json) {
    return new V2Store("", JsonObject.parse(json).object("Root").object("Children"));
  }

  /** Returns a subdirectory; an empty one if it is missing. */
  V2Store find(String name) {
    return new V2Store(path + "/" + name, children.object(name).object("Children"));
  }

  Set<String> names() {
    return children.names();
  }

  String get(String name) {
    return children.object(name).string("Value");
  }

  /** Creates a subdirectory. */
  V2Store directory(String name) {
    V2Store directory = new V2Store(path + "/" + name, new JsonObject());
    children.put(name, directory.node());
    return directory;
  }

  void put(String name, String value) {
    children.put(name, new JsonObject().put("Path", path + "/" + name).put("Value", value));
  }

  /** Returns the JSON of a store that has this directory as its root. */
  ByteString json() {
    return new JsonObject().put("Root", node()).toBytes();
  }

  private JsonObject node() {
    return new JsonObject().put("Path", path.isEmpty() ? "/" : path).put("Children", children);
  }
}
