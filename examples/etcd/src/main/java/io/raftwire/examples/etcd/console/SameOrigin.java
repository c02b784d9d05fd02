// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.console;

import io.raftwire.examples.etcd.protocol.EtcdError.Status;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.rpc.GrpcException;
import io.raftwire.examples.etcd.rpc.Method;
import io.raftwire.examples.etcd.rpc.PlainResponse;
import reactor.core.publisher.Mono;

/** Rejects cross-origin browser requests. */
final class SameOrigin {

  private SameOrigin() {}

  static PlainResponse.Handler only(PlainResponse.Handler page) {
    return call -> isCrossOrigin(call) ? Mono.error(refusal(call)) : page.handle(call);
  }

  static <I, O> Method.UnaryHandler<I, O> only(Method.UnaryHandler<I, O> handler) {
    return (call, request) ->
        isCrossOrigin(call) ? Mono.error(refusal(call)) : handler.respond(call, request);
  }

  /**
   * Prefers Sec-Fetch-Site, which scripts cannot set. Browsers omit it without TLS, so Origin is
   * the fallback.
   */
  private static boolean isCrossOrigin(Call call) {
    String site = call.get("sec-fetch-site");
    if (site != null) {
      return !site.equals("same-origin") && !site.equals("none");
    }
    String origin = call.get("origin");
    return origin != null && !origin.replaceFirst("^https?://", "").equals(call.get("host"));
  }

  private static GrpcException refusal(Call call) {
    return new GrpcException(
        Status.PERMISSION_DENIED,
        "Origin: " + call.get("origin") + " (expected: the member's own page)");
  }
}
