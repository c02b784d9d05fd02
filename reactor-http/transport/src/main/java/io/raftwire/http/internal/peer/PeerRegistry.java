// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.peer;

import io.raftwire.MemberId;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerUrls;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.dial.Connector;
import io.raftwire.http.internal.remote.EventBus;
import io.raftwire.http.internal.remote.RemoteMember;
import io.raftwire.http.internal.server.Callers;
import io.raftwire.http.internal.snapshot.BandwidthLimiter;
import io.raftwire.http.internal.stream.StreamLoops;
import io.raftwire.http.internal.stream.StreamType;
import io.raftwire.http.internal.stream.StreamWriter;
import io.raftwire.internal.LogLimiter;
import io.raftwire.internal.flow.Admission;
import io.raftwire.internal.flow.Inbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The peers and remotes of a transport. Changes are rare and brief, and take a lock; lookups are
 * lock-free.
 */
public final class PeerRegistry implements Callers {

  private static final Logger log = LoggerFactory.getLogger(PeerRegistry.class);

  // The number is bounded, because any client can register as a remote through its request headers.
  private static final int MAX_REMOTES = 128;

  private final RaftHttpConfig config;
  private final Connector connector;
  private final BandwidthLimiter snapshotLimiter;
  private final StreamLoops loops;
  private final Inbox inbox;
  private final EventBus events;
  private final PeerRecorder unknownPeers;
  private final Map<MemberId, Remote> members = new ConcurrentHashMap<>();
  private final LogLimiter invalidUrlsWarning = new LogLimiter();
  private volatile Predicate<MemberId> removed = id -> false;

  // Guarded by this.
  private boolean started;
  private boolean stopped;

  public PeerRegistry(
      RaftHttpConfig config, Connector connector, StreamLoops loops, Inbox inbox, EventBus events) {
    this.config = config;
    this.connector = connector;
    this.snapshotLimiter = new BandwidthLimiter(config);
    this.loops = loops;
    this.inbox = inbox;
    this.events = events;
    this.unknownPeers = config.recorder().unknownPeers(config.id());
  }

  // ---- changes ----------------------------------------------------------------------------------

  public synchronized void start() {
    if (!stopped) {
      started = true;
      members.values().forEach(Remote::start);
    }
  }

  public Mono<Void> stop(Duration drain) {
    return Mono.defer(
        () -> {
          events.markStopping();
          List<Remote> all;
          synchronized (this) {
            stopped = true;
            all = new ArrayList<>(members.values());
            members.clear();
          }
          return Flux.fromIterable(all)
              .flatMapDelayError(member -> member.stop(drain), Integer.MAX_VALUE, 1)
              .then();
        });
  }

  public synchronized boolean addPeer(MemberId id, PeerUrls urls) {
    Admission.checkPeerId(id, config.id());
    Remote existing = members.get(id);
    if (stopped || existing instanceof HttpPeer) {
      return false;
    }
    Remote remote = existing;
    if (remote == null) {
      remote = newRemote(id, urls);
    } else {
      remote.member().urls().update(urls);
      remote.clients().configuredUrls(url -> true);
    }
    remote.member().recorder().added();
    add(id, new HttpPeer(remote, loops, inbox));
    events.logLimiter().info(log, "{}: added peer {} at {}", config.id(), id, urls);
    return true;
  }

  public boolean addRemote(MemberId id, PeerUrls urls) {
    return addRemote(id, urls, true);
  }

  private synchronized boolean addRemote(MemberId id, PeerUrls urls, boolean configured) {
    Admission.checkPeerId(id, config.id());
    if (stopped) {
      return false;
    }
    Remote known = members.get(id);
    Remote remote = known == null ? newRemote(id, urls) : known;
    if (configured) {
      remote.member().recorder().added();
    }
    if (known != null) {
      return false;
    }
    remote.clients().configuredUrls(url -> configured);
    add(id, remote);
    events.logLimiter().info(log, "{}: added remote {} at {}", config.id(), id, urls);
    return true;
  }

  private Remote newRemote(MemberId id, PeerUrls urls) {
    RemoteMember member = new RemoteMember(config, id, urls, events);
    return new Remote(member, connector.newClients(member.recorder()), snapshotLimiter);
  }

  private void add(MemberId id, Remote member) {
    members.put(id, member);
    if (started) {
      member.start();
    }
  }

  public boolean update(MemberId id, PeerUrls urls) {
    HttpPeer peer = peer(id);
    if (peer == null) {
      return false;
    }
    peer.member().urls().update(urls);
    peer.wake();
    events.logLimiter().info(log, "{}: updated peer {} to {}", config.id(), id, urls);
    return true;
  }

  public synchronized boolean remove(MemberId id) {
    Remote member = members.remove(id);
    if (member == null) {
      return false;
    }
    member.sink().markRemoved();
    member
        .stop(Duration.ZERO)
        .doOnTerminate(member.member().recorder()::removed)
        .subscribe(
            ignored -> {}, cause -> log.warn("{}: failed to stop peer {}", config.id(), id, cause));
    events.logLimiter().info(log, "{}: removed peer {}", config.id(), id);
    return true;
  }

  public synchronized void removedMembers(Predicate<MemberId> added) {
    removed = removed.or(added);
  }

  // ---- lookups ----------------------------------------------------------------------------------

  public @Nullable Remote find(MemberId id) {
    return members.get(id);
  }

  public @Nullable HttpPeer peer(MemberId id) {
    return members.get(id) instanceof HttpPeer peer ? peer : null;
  }

  public Collection<HttpPeer> peers() {
    return members.values().stream()
        .filter(HttpPeer.class::isInstance)
        .map(HttpPeer.class::cast)
        .toList();
  }

  public @Nullable StreamWriter writer(MemberId id, StreamType type) {
    HttpPeer peer = peer(id);
    return peer == null ? null : peer.writer(type);
  }

  // ---- callers ----------------------------------------------------------------------------------

  @Override
  public boolean isRemoved(MemberId id) {
    return removed.test(id);
  }

  @Override
  public boolean isMember(MemberId id) {
    return peer(id) != null;
  }

  @Override
  public void learnRemote(MemberId id, @Nullable String peerUrls) {
    Remote known = members.get(id);
    if (peerUrls == null
        || id.equals(config.id())
        || id.value() == 0
        || (known == null ? members.size() - peers().size() >= MAX_REMOTES : !mayMove(known))) {
      return;
    }
    PeerUrls urls;
    try {
      urls = connector.dialable(PeerUrls.parse(peerUrls));
    } catch (IllegalArgumentException e) {
      invalidUrlsWarning.warn(
          log, "{}: did not add remote {}: invalid X-PeerURLs header", config.id(), id);
      return;
    }
    if (urls != null && known != null) {
      move(known, urls);
    } else if (urls != null) {
      addRemote(id, urls, false);
    }
  }

  // While a URL works, it stays: any client could otherwise redirect the messages to a remote.
  private static boolean mayMove(Remote remote) {
    return !remote.clients().isConfigured(remote.member().urls().pick())
        && remote.member().status().hasFailed();
  }

  // Checks again under the lock, so that it never replaces the URLs of a concurrent addPeer.
  private synchronized void move(Remote remote, PeerUrls urls) {
    RemoteMember member = remote.member();
    if (mayMove(remote) && !urls.equals(member.urls().urls())) {
      member.urls().update(urls);
      events.logLimiter().info(log, "{}: remote {} moved to {}", config.id(), member.id(), urls);
    }
  }

  @Override
  public @Nullable RemoteMember member(MemberId id) {
    Remote found = members.get(id);
    return found == null ? null : found.member();
  }

  /** Records a probe that does not name its sender, and so counts for every member. */
  public void probedByEtcd() {
    members.values().forEach(remote -> remote.member().probedByEtcd());
  }

  @Override
  public PeerRecorder unknownPeers() {
    return unknownPeers;
  }

  @Override
  public void seen(MemberId id) {
    Remote found = members.get(id);
    if (found != null) {
      found.wake();
    }
  }
}
