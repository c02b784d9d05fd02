// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.v2;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.etcdserverpb.Compare;
import io.raftwire.examples.etcd.mvccpb.KeyValue;
import io.raftwire.examples.etcd.store.lease.LeaseInfo;
import io.raftwire.examples.etcd.store.lease.Leases;
import io.raftwire.examples.etcd.store.mvcc.KvRead;
import io.raftwire.examples.etcd.v2.V2Exception.Code;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The v2 view of the store's keys at one revision. A key that starts with a slash is a file, and
 * each of its parent paths is a directory. A directory created by a v2 client has its own key,
 * which ends with a slash. The key {@code /} records the last v2 action. A v2 index is a revision.
 * A recursive listing fails beyond 256 levels, and a wait ignores a key that {@link #isTooDeep}.
 */
final class Tree {

  // Each directory of a listing has its whole path, so one deep v3 key could fill the heap.
  private static final int MAX_LEVELS = 256;
  private static final int MAX_IMPLIED_CHARS = 32 << 20;

  private final KvRead state;
  private final long revision;
  private final Leases leases;
  private final Set<Compare> seen = new LinkedHashSet<>();
  private long impliedChars;

  /**
   * Creates a view.
   *
   * @param revision 0 for the newest
   */
  Tree(KvRead state, long revision, Leases leases) {
    this.state = state;
    this.revision = revision;
    this.leases = leases;
  }

  /** Returns the index of this view. */
  long index() {
    return revision == 0 ? state.revision() : revision;
  }

  /** Returns the comparisons that must hold for the results of {@link #find} to remain valid. */
  Set<Compare> seen() {
    return seen;
  }

  /** Returns the node at a path; throws if there is none, or if a parent is a file. */
  Node get(String path) {
    Node node = Node.ROOT;
    for (String next : steps(path)) {
      if (!node.dir()) {
        throw new V2Exception(Code.NOT_DIR, node.path());
      }
      node = child(node, next);
      if (node == null) {
        throw new V2Exception(Code.KEY_NOT_FOUND, next);
      }
    }
    return node;
  }

  /** Like {@link #get}, but returns null if there is no node. */
  @Nullable Node find(String path) {
    try {
      return get(path);
    } catch (V2Exception e) {
      if (e.code() == Code.KEY_NOT_FOUND) {
        return null;
      }
      throw e;
    }
  }

  /** Returns whether the {@link #steps} of a path would take many megabytes. */
  static boolean isTooDeep(String path) {
    return path.chars().filter(c -> c == '/').count() * path.length() > MAX_IMPLIED_CHARS / 4;
  }

  /** Returns a path's ancestors, without the root, and the path: /a and /a/b for /a/b. */
  static List<String> steps(String path) {
    List<String> steps = new ArrayList<>();
    for (int end = path.indexOf('/', 1); end > 0; end = path.indexOf('/', end + 1)) {
      steps.add(path.substring(0, end));
    }
    if (path.length() > 1) {
      steps.add(path);
    }
    return steps;
  }

  private @Nullable Node child(Node parent, String path) {
    KeyValue file = read(path);
    if (file != null) {
      return node(path, false, file, parent);
    }
    KeyValue dir = read(path + "/");
    if (dir == null && isEmpty(path)) {
      return null;
    }
    return node(path, true, dir == null ? KeyValue.getDefaultInstance() : dir, parent);
  }

  private @Nullable KeyValue read(String key) {
    List<KeyValue> found = range(ByteString.copyFromUtf8(key), "", 1);
    KeyValue one = found.isEmpty() ? null : found.get(0);
    seen.add(
        Compare.newBuilder()
            .setTarget(Compare.CompareTarget.MOD)
            .setKey(ByteString.copyFromUtf8(key))
            .setModRevision(one == null ? 0 : one.getModRevision())
            .build());
    return one;
  }

  private Node node(String path, boolean dir, KeyValue stored, Node parent) {
    long lease = stored.getLease();
    if (lease == 0 || lease == parent.stored().getLease()) {
      return new Node(path, dir, stored, 0);
    }
    LeaseInfo granted = leases.deadlines().get(lease);
    return new Node(path, dir, stored, Expiry.millis(lease, granted == null ? 0 : granted.ttl()));
  }

  private boolean isEmpty(String dir) {
    return range(rangeStart(dir), rangeEnd(dir), 1).isEmpty();
  }

  /** Returns all keys under a directory, excluding its own. */
  List<KeyValue> all(String dir) {
    return range(rangeStart(dir), rangeEnd(dir), 0);
  }

  /** Returns the inclusive start of the key range under a directory. */
  static ByteString rangeStart(String dir) {
    return ByteString.copyFromUtf8((dir.equals("/") ? "/" : dir + "/") + "\0");
  }

  /** Returns the exclusive end of the key range under a directory; '0' follows '/' in ASCII. */
  static String rangeEnd(String dir) {
    return dir.equals("/") ? "0" : dir + "0";
  }

  private List<KeyValue> range(ByteString key, String end, int limit) {
    return state
        .range(key, ByteString.copyFromUtf8(end), new KvRead.Options(revision, limit))
        .keyValues();
  }

  /**
   * Returns the JSON representation of a node, with its children.
   *
   * @param recursive whether to include all descendants
   */
  ObjectNode json(Node node, boolean recursive) {
    Map<String, List<Node>> children = new HashMap<>();
    if (node.dir()) {
      Map<String, Node> nodes = new TreeMap<>();
      nodes.put(node.path(), node);
      all(node.path()).forEach(stored -> add(stored, node.path(), recursive, nodes));
      nodes.remove(node.path());
      nodes.forEach(
          (path, one) ->
              children.computeIfAbsent(parent(path), same -> new ArrayList<>()).add(one));
    }
    return json(node, children, recursive ? Integer.MAX_VALUE : 1);
  }

  /** Adds a key's nodes up to a hidden one, or only the first one below a path. */
  private void add(KeyValue stored, String above, boolean recursive, Map<String, Node> nodes) {
    String key = stored.getKey().toStringUtf8();
    boolean dir = key.endsWith("/");
    String path = dir ? key.substring(0, key.length() - 1) : key;
    int end = above.length();
    for (int level = 0; end < path.length() && (recursive || level == 0); level++) {
      int slash = path.indexOf('/', end + 1);
      end = slash < 0 ? path.length() : slash;
      String step = path.substring(0, end);
      if (step.startsWith("_", step.lastIndexOf('/') + 1)) {
        return;
      } else if (!nodes.containsKey(step)) {
        impliedChars += slash < 0 ? 0 : end;
        if (level >= MAX_LEVELS || impliedChars > MAX_IMPLIED_CHARS) {
          throw new V2Exception(
              Code.INVALID_FIELD,
              "recursive: too many levels (expected: at most %d, with paths of %d characters in all)"
                  .formatted(MAX_LEVELS, MAX_IMPLIED_CHARS));
        }
        Node parent = nodes.getOrDefault(parent(step), Node.ROOT);
        nodes.put(
            step,
            node(
                step,
                dir || slash >= 0,
                slash < 0 ? stored : KeyValue.getDefaultInstance(),
                parent));
      }
    }
  }

  static String parent(String path) {
    return path.substring(0, Math.max(1, path.lastIndexOf('/')));
  }

  private static ObjectNode json(Node node, Map<String, List<Node>> children, int depth) {
    ObjectNode json = node.json();
    if (depth > 0) {
      ArrayNode nodes = JsonNodeFactory.instance.arrayNode();
      for (Node child : children.getOrDefault(node.path(), List.of())) {
        nodes.add(json(child, children, depth - 1));
      }
      if (!nodes.isEmpty()) {
        json.set("nodes", nodes);
      }
    }
    return node.indexed(json);
  }
}
