// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import io.raftwire.MemberId;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** How member ids relate to the processes that a transport connects. */
public enum Addressing {
  /** Each member is a process of its own, as in etcd's protocol. */
  BY_MEMBER {
    @Override
    public MemberId hostOf(MemberId member) {
      return member;
    }

    @Override
    public MemberId unusedId(MemberId last, Predicate<MemberId> used, RandomGenerator random) {
      return OwnId.generate(random);
    }
  },

  /** A member id has its host's id in the low 48 bits, and a control request names its group. */
  BY_HOST {
    @Override
    public MemberId hostOf(MemberId member) {
      return MemberId.of(member.value() & MAX_HOST_ID);
    }

    @Override
    public MemberId unusedId(MemberId last, Predicate<MemberId> used, RandomGenerator random) {
      MemberId next = last;
      do {
        next = MemberId.of(next.value() + MAX_HOST_ID + 1);
      } while (used.test(next));
      return next;
    }
  };

  /** The maximum id of a host, which is also its mask in a member id. */
  public static final long MAX_HOST_ID = (1L << 48) - 1;

  /** Returns the id of the host on which a member runs. */
  public abstract MemberId hostOf(MemberId member);

  /** Returns the id with which a member joins in place of one that the cluster has used. */
  public abstract MemberId unusedId(
      MemberId last, Predicate<MemberId> used, RandomGenerator random);
}
