// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.raftwire.examples.etcd.EtcdError;
import io.raftwire.examples.etcd.EtcdException;
import io.raftwire.examples.etcd.Messages;
import io.raftwire.examples.etcd.auth.Auth;
import io.raftwire.examples.etcd.auth.Caller;
import io.raftwire.examples.etcd.backend.Backend;
import io.raftwire.examples.etcd.backend.Bucket;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.RangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.RangeResponse;
import io.raftwire.examples.etcd.etcdserverpb.ResponseHeader;
import io.raftwire.examples.etcd.etcdserverpb.TxnRequest;
import io.raftwire.examples.etcd.etcdserverpb.TxnResponse;
import io.raftwire.examples.etcd.lease.Leases;
import io.raftwire.examples.etcd.mvcc.CompactedException;
import io.raftwire.examples.etcd.mvcc.FutureRevisionException;
import io.raftwire.examples.etcd.mvcc.KvHash;
import io.raftwire.examples.etcd.mvcc.KvStore;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * All that etcd's log leads to. The same entries, in the same order, lead to the same state.
 *
 * <p>One thread applies entries and {@linkplain #commit commits}; any thread reads. What was
 * applied since the last commit is gone after a crash, and {@link #appliedIndex} says from where to
 * apply again. An exception other than those named means that the state is not to be trusted any
 * more.
 */
public final class EtcdStore {

  static final ByteString INDEX = ByteString.copyFromUtf8("consistent_index");
  static final ByteString TERM = ByteString.copyFromUtf8("term");
  private static final ByteString CONF_STATE = ByteString.copyFromUtf8("confState");

  private final Backend backend;
  private final Leases leases;
  private final KvStore keys;
  private final Auth auth;
  private final Members members;
  private final Alarms alarms;
  private final RequestAccess access;
  private final Applier applier;
  private final KvRequests reads;
  private volatile long appliedIndex;
  private volatile long appliedTerm;

  /**
   * Goes on with what is stored.
   *
   * @param backend stays the caller's, to be closed after all use
   * @param clock milliseconds since whenever; never goes back. Only the ends of leases and tokens
   *     depend on it
   */
  public EtcdStore(Backend backend, Rules rules, LongSupplier clock) {
    this(backend, rules, clock, null);
  }

  /**
   * The same, when a snapshot takes the place of an earlier store. Its watches go on here after
   * {@link KvStore#takeWatches}.
   *
   * @param before applies nothing any more
   */
  public EtcdStore(Backend backend, Rules rules, LongSupplier clock, @Nullable EtcdStore before) {
    this.backend = backend;
    leases = new Leases(backend, rules.minLeaseTtl(), clock);
    keys = new KvStore(backend, leases, before == null ? null : before.keys.watches());
    auth =
        new Auth(backend, rules.auth(), clock, rules.quirks(), before == null ? null : before.auth);
    members = new Members(backend, rules.maxLearners());
    alarms = new Alarms(backend, rules.quirks());
    access = new RequestAccess(auth.access(), leases, rules.quirks());
    applier = new Applier(keys, leases, auth, members, alarms, access, rules.quirks());
    reads = new KvRequests(keys, leases);
    appliedIndex = number(INDEX);
    appliedTerm = number(TERM);
  }

  /** The last entry that was applied, unsigned; 0 if none was. */
  public long appliedIndex() {
    return appliedIndex;
  }

  /** Its term, unsigned. */
  public long appliedTerm() {
    return appliedTerm;
  }

  /** Raft's configuration as of that entry; null before the first change of members. */
  public @Nullable ConfState confState() {
    ByteString stored = backend.get(Bucket.META, CONF_STATE);
    return stored == null ? null : ConfState.parse(stored);
  }

  /** The keys, with all their revisions. */
  public KvStore keys() {
    return keys;
  }

  /** The leases. */
  public Leases leases() {
    return leases;
  }

  /** Users, roles and tokens. */
  public Auth auth() {
    return auth;
  }

  /** The members. */
  public Members members() {
    return members;
  }

  /** The alarms. */
  public Alarms alarms() {
    return alarms;
  }

  /**
   * Applies a normal entry. One that was applied before does nothing.
   *
   * @param data an {@code InternalRaftRequest}; or a {@code Request}, from before etcd 3; or
   *     nothing, from a new leader
   */
  public Outcome apply(long index, long term, ByteString data) {
    return apply(index, term, () -> data.isEmpty() ? null : apply(parse(data), index));
  }

  private @Nullable Message apply(InternalRaftRequest request, long index) {
    if (request.hasV2()) {
      OldRequests.apply(request.getV2(), members);
      return null;
    }
    return applier.apply(request, index);
  }

  private static InternalRaftRequest parse(ByteString data) {
    try {
      return Messages.parseEntry(data);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("An entry that is no request of etcd's", e);
    }
  }

  /**
   * Applies a change of members.
   *
   * @param raft makes raft's part of it, and says which configuration that led to. Not asked if the
   *     change is refused: then raft must leave its configuration as it is
   */
  public Outcome apply(long index, long term, MemberChange change, Supplier<ConfState> raft) {
    return apply(
        index,
        term,
        () -> {
          members.check(change);
          backend.put(Bucket.META, CONF_STATE, raft.get().stored());
          members.apply(change);
          return null;
        });
  }

  /** How many bytes the files have. */
  public Backend.Size size() {
    return backend.size();
  }

  /** Makes durable what was applied. */
  public void commit() {
    backend.commit();
  }

  /**
   * Checks a request before it is proposed, as far as that is not done when it is applied.
   *
   * @param maxOperations of a transaction: etcd's flag {@code --max-txn-ops}, 128 by default
   * @throws EtcdException if it must not be proposed
   */
  public void checkProposal(Caller caller, InternalRaftRequest request, int maxOperations) {
    RequestCheck.check(request, maxOperations);
    access.checkProposal(caller, request);
  }

  /**
   * Reads keys outside the log.
   *
   * @param memory is told how many bytes each key takes as it is read, and may end that
   * @throws EtcdException if the caller may not, or there is no such revision
   */
  public RangeResponse read(Caller caller, RangeRequest request, LongConsumer memory) {
    return translated(
        () -> {
          access.check(caller, request);
          return keys.read(memory, state -> RangeRead.answer(state, request));
        });
  }

  /**
   * Answers a transaction outside the log, which only reads.
   *
   * @param memory as for a range
   * @throws EtcdException if the caller may not, or there is no such revision
   */
  public TxnResponse read(Caller caller, TxnRequest request, LongConsumer memory) {
    return translated(
        () -> {
          access.check(caller, request);
          return reads.read(request, memory);
        });
  }

  /**
   * Hashes the keys as {@link KvStore#hash} does.
   *
   * @throws EtcdException if there is no such revision
   */
  public KvHash hash(long revision) {
    return translated(() -> keys.hash(revision));
  }

  /** Hashes all that was committed, not only keys: etcd's Maintenance/Hash. Unsigned. */
  public int hash() {
    try (Backend.View view = backend.view()) {
      return StoreHash.of(view);
    }
  }

  private Outcome apply(long index, long term, Supplier<@Nullable Message> change) {
    if (Long.compareUnsigned(index, appliedIndex) <= 0) {
      return Outcome.NOTHING;
    }
    // Before the change, so that whoever commits in the midst of it commits both.
    backend.put(Bucket.META, INDEX, bytes(index));
    backend.put(Bucket.META, TERM, bytes(term));
    Outcome outcome = outcome(change);
    appliedTerm = term;
    appliedIndex = index;
    return outcome;
  }

  private Outcome outcome(Supplier<@Nullable Message> change) {
    try {
      Message response = translated(change);
      return response == null ? Outcome.NOTHING : new Outcome(withRevision(response), null);
    } catch (EtcdException e) {
      return new Outcome(null, e.error());
    }
  }

  private static <T extends @Nullable Object> T translated(Supplier<T> work) {
    try {
      return work.get();
    } catch (CompactedException e) {
      throw new EtcdException(EtcdError.COMPACTED);
    } catch (FutureRevisionException e) {
      throw new EtcdException(EtcdError.FUTURE_REVISION);
    }
  }

  /** All responses have a header; those about keys have filled it already. */
  private Message withRevision(Message response) {
    var header = response.getDescriptorForType().findFieldByName("header");
    if (response.hasField(header)) {
      return response;
    }
    ResponseHeader revision = ResponseHeader.newBuilder().setRevision(keys.revision()).build();
    return response.toBuilder().setField(header, revision).build();
  }

  private long number(ByteString name) {
    ByteString stored = backend.get(Bucket.META, name);
    return stored == null ? 0 : stored.asReadOnlyByteBuffer().getLong();
  }

  private static ByteString bytes(long number) {
    return ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(0, number));
  }
}
