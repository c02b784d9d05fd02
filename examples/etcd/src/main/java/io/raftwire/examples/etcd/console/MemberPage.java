// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.console;

import io.raftwire.RaftTransport;
import io.raftwire.examples.etcd.api.ApiContext;
import io.raftwire.examples.etcd.metrics.MemberMeters;
import io.raftwire.examples.etcd.rpc.Method;
import io.raftwire.examples.etcd.rpc.PlainResponse;
import io.raftwire.examples.etcd.rpc.Routes;
import io.raftwire.testing.FaultyTransport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import reactor.core.Disposable;

/** The live status page of one member. */
public final class MemberPage implements Disposable {

  private final ApiContext session;
  private final RaftTransport transport;
  private final Feed feed;

  /**
   * Creates the page and starts sampling.
   *
   * @param transport a {@link FaultyTransport} if the page may cut links
   */
  public MemberPage(
      ApiContext session, RaftTransport transport, MemberMeters meters, PeerLinks neighbours) {
    this.session = session;
    this.transport = transport;
    this.feed = new Feed(new Sampler(session, transport, meters, neighbours)::take, neighbours);
  }

  /** Returns the given routes extended by those of the status page. */
  public Routes addTo(Routes routes) {
    Map<String, PlainResponse.Handler> pages = new HashMap<>(PageFiles.all());
    pages.put("/page/feed", SameOrigin.only(feed::page));
    List<Method<?, ?>> methods = new ArrayList<>();
    methods.add(SameOrigin.only(new Prefixes(session).method()));
    if (transport instanceof FaultyTransport network) {
      methods.add(SameOrigin.only(new LinkFaults(network).method()));
    }
    return routes.and(methods, pages);
  }

  /** Stops sampling. */
  @Override
  public void dispose() {
    feed.dispose();
  }
}
