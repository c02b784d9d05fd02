// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import static io.raftwire.spring.RaftwireAutoConfiguration.customizers;
import static io.raftwire.spring.RaftwireAutoConfiguration.meters;
import static io.raftwire.spring.RaftwireAutoConfiguration.observations;
import static io.raftwire.spring.Settings.optional;
import static io.raftwire.spring.Settings.required;

import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.group.ClientRecorder;
import io.raftwire.http.client.RaftHttpConnector;
import io.raftwire.metrics.MicrometerRecorder;
import io.raftwire.metrics.node.ClientTracer;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.RaftClient;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.core.ResolvableType;
import reactor.core.publisher.Flux;

/** Owns the application's clients: one for each combination of type arguments that is injected. */
final class Clients implements DisposableBean {

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  private final ConfigurableListableBeanFactory beans;
  private final RaftwireProperties.Client properties;
  private final StopSignal stop;
  private final PeerUrls urls;
  private final @Nullable Credential credential;
  private final MicrometerRecorder recorder;
  private final ClientRecorder tracer;
  private final Map<String, RaftClient<?, ?, ?, ?>> clients = new ConcurrentHashMap<>();

  Clients(ConfigurableListableBeanFactory beans, RaftwireProperties all, StopSignal stop) {
    this.stop = stop;
    this.beans = beans;
    properties = all.client();
    urls = required("client.urls", properties.urls(), Settings::urls, "http://127.0.0.1:6081");
    credential = Credential.load("client.", properties, beans, Bundles::client);
    // While the client ports move to a secret, a client has both forms of their URLs.
    if (credential != null
        && (credential.isBundle() || urls.urls().stream().noneMatch(PeerUrl::secure))) {
      credential.requireHttps("client.urls", urls);
    }
    // A wrong value fails the start, even if the client is injected lazily.
    var unused = builder(Codecs.withoutQueries(Codec.BYTES, Codec.BYTES));
    recorder = MicrometerRecorder.builder(meters(beans)).build();
    // A connector with a tracer sends no bursts.
    tracer = all.observations() ? ClientTracer.of(observations(beans, all)) : ClientRecorder.NONE;
  }

  RaftClient<?, ?, ?, ?> get(DependencyDescriptor target) {
    ResolvableType type = target.getResolvableType().as(RaftClient.class);
    if (!BeanCodecs.isComplete(type)) {
      throw new InvalidSetupException(
          "The type arguments of the RaftClient in " + target.getMember() + " are unknown.",
          "Declare it as RaftClient<Command, Result, Query, QueryResult>, without wildcards. Use"
              + " Void for the last two if there are no queries.");
    }
    Codecs<?, ?, ?, ?> codecs =
        new Codecs<>(
            BeanCodecs.ofRequest(beans, type, 0),
            BeanCodecs.ofResult(beans, type, 1),
            BeanCodecs.ofRequest(beans, type, 2),
            BeanCodecs.ofResult(beans, type, 3));
    return clients.computeIfAbsent(type.toString(), key -> build(codecs));
  }

  private RaftClient<?, ?, ?, ?> build(Codecs<?, ?, ?, ?> codecs) {
    var connector =
        RaftHttpConnector.builder().recorder(recorder).tracer(tracer).duplex(properties.duplex());
    if (credential != null) {
      connector.tls(credential.tls());
    }
    customizers(beans).forEach(customizer -> customizer.connector(connector));
    return builder(codecs).connector(connector.build()).streamsUntil(stop.onStop()).build();
  }

  private RaftClient.Builder<?, ?, ?, ?> builder(Codecs<?, ?, ?, ?> codecs) {
    RaftClient.Builder<?, ?, ?, ?> builder =
        RaftClient.builder(codecs)
            .urls(urls.toString())
            .discovery(properties.discovery())
            .readFromNearest(properties.readFromNearest());
    optional("client.request-timeout", properties.requestTimeout(), builder::requestTimeout);
    return builder;
  }

  @Override
  public void destroy() {
    // The JVM may exit next, and the groups would keep the sessions until they expire.
    Flux.fromIterable(clients.values())
        .flatMap(RaftClient::closeGracefully)
        .take(CLOSE_TIMEOUT)
        .blockLast();
    recorder.close();
  }
}
