// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.apply;

import io.raftwire.examples.etcd.etcdserverpb.Request;
import io.raftwire.examples.etcd.store.membership.JsonObject;
import io.raftwire.examples.etcd.store.membership.Members;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Applies etcd v2 requests. Up to 3.6, members use them to publish their attributes and to set the
 * cluster version. All other v2 requests concern keys that a v3 store does not have.
 */
final class V2Requests {

  private static final String VERSION = "/0/version";
  private static final Pattern ATTRIBUTES =
      Pattern.compile("/0/members/([0-9a-f]{1,16})/attributes");

  private V2Requests() {}

  static void apply(Request request, Members members) {
    if (!request.getMethod().equals("PUT")) {
      return;
    }
    Matcher attributes = ATTRIBUTES.matcher(request.getPath());
    if (attributes.matches()) {
      JsonObject member = JsonObject.parse(request.getValBytes());
      members.setAttributes(
          Long.parseUnsignedLong(attributes.group(1), 16),
          member.string("name"),
          member.strings("clientURLs"));
    } else if (request.getPath().equals(VERSION)) {
      members.setVersion(request.getVal());
    }
  }
}
