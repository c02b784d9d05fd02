// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.serve;

import com.google.protobuf.ByteString;
import io.raftwire.group.ClientPort;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Close;
import io.raftwire.group.GroupRequest.Command;
import io.raftwire.group.GroupRequest.Encoded;
import io.raftwire.group.GroupRequest.Feed;
import io.raftwire.group.GroupRequest.Session;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.group.GroupService;
import io.raftwire.internal.Digests;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.node.internal.lifecycle.ReplicaRuntime;
import io.raftwire.raft.node.internal.session.SessionCommand.Caller;
import java.util.Base64;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;

/**
 * Serves one principal at the client port. It validates and authorizes each request, and scopes its
 * request id and its session to the principal. It removes file paths and peer URLs from the message
 * of a failure. Methods may be called from any thread.
 */
public final class PrincipalService implements GroupService {

  private static final Logger log = LoggerFactory.getLogger(ClientPort.class);

  // It starts the request ids of principals, so a client must not start one with it.
  private static final String SCOPED = "\0";

  // The causes of a replica's or a connection's failure quote paths, addresses and commands.
  private static final Pattern CAUSE = Pattern.compile("(?s)(has failed|cannot connect): .*");
  private static final Pattern PATH_OR_URL = Pattern.compile("(?<!\\S)[^\\s/\\\\]*+[/\\\\]\\S*");

  private record SessionId(long given, long scoped) {}

  private final String principal;
  private final ClientPort.@Nullable Authorizer authorizer;
  private final ReplicaRuntime host;
  private final GroupAccess access;
  private final int minRequestLimit;
  // A connection usually has one session, and a digest for each command would cost a few per cent.
  private volatile @Nullable SessionId lastSession;

  /** Returns the services of a host's client port. */
  public static ClientPort.Services all(ReplicaRuntime host, GroupAccess access) {
    int limit = access.minRequestLimit();
    return (principal, authorizer) ->
        new PrincipalService(principal, authorizer, host, access, limit);
  }

  private PrincipalService(
      String principal,
      ClientPort.@Nullable Authorizer authorizer,
      ReplicaRuntime host,
      GroupAccess access,
      int minRequestLimit) {
    this.principal = principal;
    this.authorizer = authorizer;
    this.host = host;
    this.access = access;
    this.minRequestLimit = minRequestLimit;
  }

  @Override
  public Flux<GroupResponse> exchange(GroupRequest request) {
    GroupResponse invalid = ReplicaService.validate(request, host.config.maxCommandBytes());
    if (invalid != null) {
      return Flux.just(invalid);
    } else if (request instanceof Command command && command.requestId().startsWith(SCOPED)) {
      String problem = "requestId: starts with U+0000 (expected: any other character)";
      return Flux.just(GroupResponse.failure(Status.INVALID, false, problem));
    }
    return authorize(request).map(this::redact);
  }

  private Flux<GroupResponse> authorize(GroupRequest request) {
    // Finding a group's own limit runs the application's code, which needs another thread.
    boolean unchecked =
        authorizer == null
            && !(request instanceof Encoded large && large.body().size() > minRequestLimit);
    if (request instanceof Feed && !allowsFeeds()) {
      String problem = "this client port serves no feeds (expected: allowFeeds on the port)";
      return Flux.just(GroupResponse.failure(Status.FORBIDDEN, false, problem));
    } else if (unchecked || !request.kind().needsAuthorization()) {
      return access.serveClient(scoped(request));
    }
    GroupResponse tooNew = ReplicaService.checkVersion(request, host.config);
    if (tooNew != null) {
      return Flux.just(tooNew);
    }
    return access
        .authorizerQueue(principal)
        .call(principal, () -> allows(request))
        .flatMapMany(allowed -> allowed ? access.serveClient(scoped(request)) : denied(request))
        .onErrorResume(e -> Flux.just(ReplicaService.failure(e)));
  }

  private boolean allowsFeeds() {
    ClientPort port = host.config.clientPort();
    return port != null && port.allowsFeeds();
  }

  private boolean allows(GroupRequest request) {
    Codecs<?, ?, ?, ?> codecs = access.codecs(request.group());
    if (request instanceof Encoded encoded) {
      ReplicaService.checkClientSize(codecs, encoded);
    }
    if (authorizer == null) {
      return true;
    }
    Object decoded =
        request instanceof Feed feed
            ? feed.position()
            : ReplicaService.decode(codecs, (Encoded) request);
    try {
      return authorizer.allows(principal, request.group(), request.kind(), decoded);
    } catch (Throwable e) {
      // The message may quote the client's request.
      host.remoteLines()
          .warn(
              log,
              "{}: denied a request: the authorizer threw {}",
              host.config,
              e.getClass().getName());
      log.debug("{}: the authorizer failed", host.config, e);
      return false;
    }
  }

  private Flux<GroupResponse> denied(GroupRequest request) {
    String problem =
        "the authorizer denies %s this %s in group %d"
            .formatted(
                principal.isEmpty() ? "an anonymous client" : principal,
                request.kind(),
                request.group());
    return Flux.just(GroupResponse.failure(Status.FORBIDDEN, false, problem));
  }

  private GroupRequest scoped(GroupRequest request) {
    return switch (request) {
      case Command(var head, var body, int version, String id, var session) ->
          new Command(head, body, version, scoped(id), session == null ? null : scoped(session));
      case Close(var head, var session) -> new Close(head, scoped(session));
      default -> request;
    };
  }

  // Anonymous clients share the request ids of the application.
  private String scoped(String requestId) {
    return principal.isEmpty() || requestId.isEmpty()
        ? requestId
        : SCOPED + Base64.getEncoder().encodeToString(digest(requestId).toByteArray());
  }

  private Session scoped(Session given) {
    return new Session(
        scoped(given.id()), given.sequence(), given.floor(), given.issuedAt(), given.after());
  }

  // An anonymous client must not be able to name the session of a principal or a host either.
  private long scoped(long session) {
    SessionId last = lastSession;
    if (last == null || last.given() != session) {
      int owner = 1 + Math.floorMod(digest("").asReadOnlyByteBuffer().getInt(), Caller.OWNERS - 1);
      long random = digest(Long.toString(session)).asReadOnlyByteBuffer().getLong();
      last = new SessionId(session, Caller.sessionOf(owner, random));
      lastSession = last;
    }
    return last.scoped();
  }

  private ByteString digest(String id) {
    return Digests.of(ByteString.copyFromUtf8(principal.length() + ":" + principal + id));
  }

  private GroupResponse redact(GroupResponse response) {
    Status status = response.status();
    // The application has written a rejection for its clients.
    if (status == Status.OK || status == Status.COMMAND_REJECTED || status == Status.FORBIDDEN) {
      return response;
    }
    String message =
        response.message().replace(host.config.directory().toAbsolutePath().toString(), "/");
    message = CAUSE.matcher(message).replaceFirst("$1; the hosts' logs have the cause");
    message = PATH_OR_URL.matcher(message).replaceAll("...");
    return new GroupResponse(
        status,
        response.indeterminate(),
        ByteString.copyFromUtf8(message),
        response.index(),
        response.leader(),
        null,
        response.position());
  }
}
