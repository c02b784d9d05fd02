// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import io.netty.handler.codec.http.HttpMethod;
import io.raftwire.PeerChannel;
import io.raftwire.TransportFactory;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.headers.Extensions;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;

/**
 * The table of all routes of both transports and of the client port, with their limits. The router
 * enforces them before a handler sees a request. {@link AcceptedConnection} applies the same
 * timeouts to all of them.
 */
public enum Endpoint {
  /** A single request at a client port. The handler checks the rest of the path, and the method. */
  CLIENT("/|/groups/.*", null, Access.ANY, Body.REQUEST),
  /** The requests of a client, as frames. */
  CLIENT_EXCHANGE("/exchange", "POST", Access.ANY, Body.FRAMES),
  /** The same frames, from another host. */
  FORWARD("/raftwire/groups/v2/exchange", "POST", Access.CLUSTER, Body.FRAMES),
  PIPELINE("/raft|" + Extensions.PATH, "POST", Access.CLUSTER, Body.MESSAGE),
  STREAM("/raft/stream/.*", "GET", Access.CLUSTER, Body.IGNORED),
  SNAPSHOT("(/raft|" + Extensions.PATH + ")/snapshot", "POST", Access.CLUSTER, Body.SNAPSHOT),
  PROBE("/raft/probing", null, Access.ANY, Body.IGNORED),
  REPORT("/raftwire/report", "GET", Access.ANY, Body.IGNORED),
  CONTROL("/raftwire/control", "POST", Access.ANY, Body.CONTROL),
  HOST_CONTROL_STREAM("/raftwire/groups/v2/stream/control", "GET", Access.CLUSTER, Body.IGNORED),
  HOST_DATA_STREAM("/raftwire/groups/v2/stream/data", "GET", Access.CLUSTER, Body.IGNORED),
  GROUP_SNAPSHOT(
      "/raftwire/groups/v2/snapshot" + "/([0-9a-f]{1,16})".repeat(2),
      "POST",
      Access.CLUSTER,
      Body.SNAPSHOT),
  /** Any request in another version of the hosts' protocol, which is refused. */
  OTHER_HOST_VERSION("/raftwire/groups/v(?!2/)([0-9]{1,9})/.*", null, Access.CLUSTER, Body.IGNORED),
  /** The routes that the application has added. It is last, because it matches all other paths. */
  ADDITIONAL("(?s)(?!/raft(/|$)).*", null, Access.ANY, Body.APPLICATION);

  /** Which clients may call, of those that have passed the TLS checks. */
  public enum Access {
    /** All of them. Their bodies are charged to the share of unknown clients. */
    ANY,
    /** Those with the cluster's id and a compatible version. A member has a larger share. */
    CLUSTER
  }

  /** What a request's body is, which determines its limit. */
  public enum Body {
    /** It is not read. */
    IGNORED,
    /** One Raft message, which is buffered. */
    MESSAGE,
    /** One command or query, which is buffered. */
    REQUEST,
    /** Any number of frames, each of which is buffered. */
    FRAMES,
    /** One control request, which is buffered. */
    CONTROL,
    /** Whatever an additional route reads. It is charged as if it were buffered. */
    APPLICATION,
    /** A message that is buffered, then any number of bytes that are streamed under a permit. */
    SNAPSHOT;

    /** Returns the max length of the body, in bytes. */
    public long maxBytes(RaftHttpConfig config) {
      return switch (this) {
        case IGNORED -> 4096;
        case MESSAGE, REQUEST -> config.maxMessageBytes();
        case CONTROL -> TransportFactory.MAX_CONTROL_BYTES;
        case APPLICATION -> 1 << 20;
        case FRAMES, SNAPSHOT -> Long.MAX_VALUE;
      };
    }
  }

  /** Serves the requests that have passed an endpoint's checks. */
  @FunctionalInterface
  public interface Handler {
    /** Handles a request on its event loop; throws or fails with a {@link Refusal} to reject it. */
    Mono<Void> handle(HttpServerRequest request, HttpServerResponse response, RequestBody body);

    /**
     * Adds its protocol's headers to the response to a refused request, which may not have reached
     * {@link #handle}.
     *
     * @param stopping whether the port refuses all requests
     */
    default void label(
        Refusal refusal,
        boolean stopping,
        HttpServerRequest request,
        HttpServerResponse response) {}
  }

  private final Pattern path;
  private final @Nullable String method;
  private final Access access;
  private final Body body;

  Endpoint(String path, @Nullable String method, Access access, Body body) {
    this.path = Pattern.compile(path);
    this.method = method;
    this.access = access;
    this.body = body;
  }

  /** Returns the endpoint at a path, or null if there is none. */
  public static @Nullable Endpoint at(String path) {
    for (Endpoint endpoint : values()) {
      if (endpoint.path.matcher(path).matches()) {
        return endpoint;
      }
    }
    return null;
  }

  /** Returns the channel for which the bytes count. A stream names its own once it is accepted. */
  public PeerChannel channel() {
    return switch (this) {
      case PIPELINE -> PeerChannel.PIPELINE;
      case SNAPSHOT, GROUP_SNAPSHOT -> PeerChannel.SNAPSHOT;
      case PROBE -> PeerChannel.PROBE;
      case REPORT -> PeerChannel.REPORT;
      case CLIENT, CLIENT_EXCHANGE -> PeerChannel.CLIENT;
      case FORWARD -> PeerChannel.FORWARD;
      default -> PeerChannel.CONTROL;
    };
  }

  /** Returns the pattern of the paths. */
  public Pattern path() {
    return path;
  }

  /** Returns the only method that is allowed; null if all are. */
  public @Nullable HttpMethod method() {
    return method == null ? null : HttpMethod.valueOf(method);
  }

  /** Returns which clients may call. */
  public Access access() {
    return access;
  }

  /** Returns what the body is. */
  public Body body() {
    return body;
  }
}
