// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client.internal;

import io.raftwire.group.GroupRequest.Feed;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupService;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.util.context.Context;

/**
 * Lets the feeds of one client that need the same position share a request. That request has the
 * pace of its fastest subscriber. Those without demand for a page stay behind, on a request of
 * their own, and two requests merge when they reach the same position. Thread-safe.
 */
public final class SharedFeeds {

  private final GroupService service;
  // Guarded by this, like the fields of the streams and their subscribers.
  private final Map<Feed, Stream> streams = new HashMap<>();

  public SharedFeeds(GroupService service) {
    this.service = service;
  }

  /** Returns the pages of a feed that have events, and then its failure. */
  public Flux<GroupResponse> pages(Feed request) {
    return Flux.create(
        sink -> {
          Member member = new Member(sink);
          join(request, List.of(member));
          sink.onCancel(member::leave);
          sink.onRequest(_ -> member.stream().pull());
        });
  }

  private void join(Feed request, List<Member> members) {
    Stream stream;
    boolean isNew;
    synchronized (this) {
      List<Member> present = members.stream().filter(one -> !one.left).toList();
      if (present.isEmpty()) {
        return;
      }
      isNew = !streams.containsKey(request);
      stream = streams.computeIfAbsent(request, _ -> new Stream(request, present.getFirst()));
      stream.addAll(present);
    }
    if (isNew) {
      service.exchange(request).subscribe(stream);
    } else {
      stream.pull();
    }
  }

  private final class Member {
    final FluxSink<GroupResponse> sink;
    @Nullable Stream stream;
    boolean left;

    Member(FluxSink<GroupResponse> sink) {
      this.sink = sink;
    }

    boolean hasDemand() {
      return sink.requestedFromDownstream() > 0;
    }

    Stream stream() {
      synchronized (SharedFeeds.this) {
        return Objects.requireNonNull(stream);
      }
    }

    void leave() {
      Stream last;
      synchronized (SharedFeeds.this) {
        left = true;
        last = stream();
        if (!last.members.remove(this) || !last.members.isEmpty()) {
          return;
        }
        streams.remove(last.rest, last);
      }
      last.dispose();
    }
  }

  /** One request. While it emits a page, it is not among the streams, so that none can overtake. */
  private final class Stream extends BaseSubscriber<GroupResponse> {
    final Set<Member> members = new LinkedHashSet<>();
    // A trace shows the request as that of its first subscriber.
    private final Context context;
    Feed rest;
    // The first page is requested without demand, so that a member keeps its log for the feed.
    private boolean requested = true;

    Stream(Feed request, Member first) {
      this.rest = request;
      this.context = Context.of(first.sink.contextView());
    }

    @Override
    public Context currentContext() {
      return context;
    }

    @Override
    protected void hookOnSubscribe(Subscription subscription) {
      request(1);
    }

    void addAll(Collection<Member> more) {
      members.addAll(more);
      more.forEach(member -> member.stream = this);
    }

    void pull() {
      synchronized (SharedFeeds.this) {
        if (requested || members.stream().noneMatch(Member::hasDemand)) {
          return;
        }
        requested = true;
      }
      request(1);
    }

    @Override
    protected void hookOnNext(GroupResponse page) {
      boolean isEmpty = page.isOk() && Objects.requireNonNull(page.body()).isEmpty();
      List<Member> served = new ArrayList<>();
      List<Member> behind = new ArrayList<>(0);
      Feed before;
      boolean splits;
      synchronized (SharedFeeds.this) {
        before = rest;
        streams.remove(before, this);
        splits = page.isOk() && !isEmpty && members.stream().anyMatch(Member::hasDemand);
        members.forEach(member -> (splits && !member.hasDemand() ? behind : served).add(member));
        behind.forEach(members::remove);
      }
      join(before, behind);
      if (!page.isOk()) {
        served.forEach(member -> member.sink.next(page).complete());
        return;
      } else if (!isEmpty) {
        served.forEach(member -> member.sink.next(page));
      }
      // A page without demand is buffered. Others must not add to that buffer by their demand.
      continueAt(new Feed(before.head(), page.position() + 1), isEmpty || splits);
    }

    private void continueAt(Feed next, boolean shares) {
      Stream other;
      synchronized (SharedFeeds.this) {
        rest = next;
        requested = false;
        other = members.isEmpty() ? this : shares ? streams.putIfAbsent(next, this) : null;
        if (other != null && !members.isEmpty()) {
          other.addAll(members);
          members.clear();
        }
      }
      if (other != null) {
        dispose();
      }
      Objects.requireNonNullElse(other, this).pull();
    }

    @Override
    protected void hookOnError(Throwable cause) {
      List<Member> all;
      synchronized (SharedFeeds.this) {
        streams.remove(rest, this);
        all = List.copyOf(members);
      }
      all.forEach(member -> member.sink.error(cause));
    }
  }
}
