// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.TransportFactory;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.control.ControlHandler;
import io.raftwire.http.internal.control.StandaloneClient;
import io.raftwire.http.internal.server.Listeners;
import io.raftwire.http.internal.server.TransportResources;
import io.raftwire.internal.linkage.Linkage;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.util.context.ContextView;

/** The implementation of {@link RaftHttpTransport#factory(Consumer)}. */
final class HttpTransportFactory implements TransportFactory {

  private final Consumer<RaftHttpConfig.Builder> customizer;

  // The control client of each transport that has not stopped.
  private final Map<PeerUrls, StandaloneClient> senders = new ConcurrentHashMap<>();

  // Has the latest transport's configuration, because only a transport reloads its certificates.
  private volatile StandaloneClient unmetered;

  HttpTransportFactory(Consumer<RaftHttpConfig.Builder> customizer) {
    this.customizer = customizer;
    // Control requests carry no ids, so these are placeholders.
    RaftHttpConfig.Builder builder = RaftHttpConfig.builder(MemberId.of(1), ClusterId.of(1));
    customizer.accept(builder);
    this.unmetered = new StandaloneClient(builder.build(), new PeerRecorder() {});
  }

  @Override
  public RaftTransport create(Context context) {
    RaftHttpConfig config = configure(context);
    Function<ByteString, Flux<ByteString>> handler = context.controlHandler();
    RaftHttpTransport transport =
        new RaftHttpTransport(config, handler == null ? null : new ControlHandler(handler));
    StandaloneClient client = new StandaloneClient(config, transport.unknownPeers());
    senders.put(context.urls(), client);
    transport.afterStop(client.retain().doFirst(() -> senders.remove(context.urls(), client)));
    unmetered = new StandaloneClient(config, new PeerRecorder() {});
    return transport;
  }

  // No other limit needs raising: an empty lane or inbound queue accepts a message of any size.
  private RaftHttpConfig configure(Context context) {
    RaftHttpConfig.Builder builder = RaftHttpConfig.builder(context.id(), context.clusterId());
    builder
        .listenUrls(Listeners.defaultUrls(context.urls()))
        .advertisedUrls(context.urls())
        .snapshotStore(context.snapshotStore())
        .recorder(context.recorder());
    RaftHttpConfig config =
        TransportResources.customize(
            builder, customizer, context.maxMessageBytes(), context.electionTimeout());
    if (!config.snapshotStore().equals(context.snapshotStore())) {
      throw new IllegalArgumentException(
          "snapshotStore: replaced by the customizer (expected: the node's own store)");
    }
    return config;
  }

  @Override
  public Flux<ByteString> request(PeerUrl url, ByteString request) {
    return Linkage.guard(
        () -> Flux.deferContextual(context -> client(context).request(url, request)));
  }

  private StandaloneClient client(ContextView context) {
    return context.<PeerUrls>getOrEmpty(SENDER).map(senders::get).orElse(unmetered);
  }
}
