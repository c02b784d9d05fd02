// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.json;

import io.raftwire.raft.client.Codec;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Names the application version that has added a field, a subtype or an enum constant. A command or
 * a query that uses it, at any depth, has at least that {@linkplain Codec#applicationVersion
 * version}. So a node or a host refuses a command before the log while any member runs an older
 * release.
 *
 * <p>A service that is composed on a {@code RaftDriver} has no versions, and commits such a
 * command. An older member cannot decode it, so it stops applying and is not ready until it is
 * upgraded. There, use the addition only after all members run the new release.
 *
 * <p>A field with this annotation may be missing, as it is in older entries and snapshots. It then
 * has its default: what the class's initializer or the record's constructor gives it, or else zero,
 * false, an empty container or null. <b>While a field has its default, it is unused:</b> a command
 * or a state omits it, so older releases read them. Therefore the default must never change.
 *
 * <p>The field's type and nullability decide that default, so they must not change either.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.TYPE})
public @interface Since {

  /** Returns the {@code applicationVersion} of the first release that has it, at least 1. */
  int value();
}
