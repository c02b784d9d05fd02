// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftwire.examples.etcd.etcdserverpb.AlarmMember;
import io.raftwire.examples.etcd.etcdserverpb.AlarmRequest;
import io.raftwire.examples.etcd.etcdserverpb.AlarmResponse;
import io.raftwire.examples.etcd.etcdserverpb.AlarmType;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.protocol.Quirk;
import io.raftwire.examples.etcd.store.backend.Backend;
import io.raftwire.examples.etcd.store.backend.Bucket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The active alarms, and the requests that they block (etcd's v3alarm and apply/capped.go,
 * corrupt.go).
 */
public final class Alarms {

  private final Backend backend;
  private final Set<Quirk> quirks;
  private final List<AlarmMember> raised = new CopyOnWriteArrayList<>();

  Alarms(Backend backend, Set<Quirk> quirks) {
    this.backend = backend;
    this.quirks = quirks;
    backend.scan(Bucket.ALARM, ByteString.EMPTY, null, (alarm, nothing) -> raised.add(read(alarm)));
  }

  private static AlarmMember read(ByteString alarm) {
    try {
      return AlarmMember.parseFrom(alarm);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("A stored alarm cannot be read", e);
    }
  }

  /** Returns the alarms of a type, or all alarms for {@code NONE}. Thread-safe. */
  public List<AlarmMember> get(AlarmType type) {
    return raised.stream()
        .filter(alarm -> type == AlarmType.NONE || alarm.getAlarm() == type)
        .toList();
  }

  AlarmResponse apply(AlarmRequest request) {
    AlarmResponse.Builder response = AlarmResponse.newBuilder();
    AlarmMember alarm =
        AlarmMember.newBuilder()
            .setMemberID(request.getMemberID())
            .setAlarmValue(request.getAlarmValue())
            .build();
    switch (request.getAction()) {
      case GET -> response.addAllAlarms(get(request.getAlarm()));
      case ACTIVATE -> {
        if (alarm.getAlarm() != AlarmType.NONE) {
          if (!raised.contains(alarm)) {
            raised.add(alarm);
            backend.put(Bucket.ALARM, alarm.toByteString(), ByteString.EMPTY);
          }
          response.addAlarms(alarm);
        }
      }
      case DEACTIVATE -> {
        if (raised.remove(alarm)) {
          backend.delete(Bucket.ALARM, alarm.toByteString());
          response.addAlarms(alarm);
        }
      }
      case UNRECOGNIZED -> {
        // An action of a later version: the response stays empty.
      }
    }
    return response.build();
  }

  /** Rejects requests that a NOSPACE or CORRUPT alarm blocks. */
  void check(InternalRaftRequest request) {
    if (raised.isEmpty()) {
      return;
    }
    boolean usesKeys =
        request.hasRange()
            || request.hasPut()
            || request.hasDeleteRange()
            || request.hasTxn()
            || request.hasCompaction()
            || request.hasLeaseGrant()
            || request.hasLeaseRevoke();
    if (usesKeys && !get(AlarmType.CORRUPT).isEmpty()) {
      throw new EtcdException(EtcdError.CORRUPT);
    }
    boolean nested = !quirks.contains(Quirk.NO_QUOTA_FOR_NESTED_TRANSACTIONS);
    if (Quota.bytes(request, nested) > 0 && !get(AlarmType.NOSPACE).isEmpty()) {
      throw new EtcdException(EtcdError.NO_SPACE);
    }
  }
}
