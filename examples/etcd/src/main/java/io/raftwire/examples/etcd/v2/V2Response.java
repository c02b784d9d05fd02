// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.v2;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A response of the keys API.
 *
 * @param status the HTTP status code
 * @param index the store's index at the time of the response
 */
record V2Response(int status, long index, ObjectNode json) {

  static V2Response of(Event event) {
    return new V2Response(event.creates() ? 201 : 200, event.index(), event.json());
  }

  static V2Response of(V2Exception refusal, long index) {
    V2Exception.Code code = refusal.code();
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("errorCode", code.number()).put("message", code.text());
    json.put("cause", refusal.detail()).put("index", index);
    return new V2Response(code.status(), index, json);
  }
}
