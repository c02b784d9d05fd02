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
 * version}. So a command is refused before the log while any member runs an older release.
 *
 * <p>A field with this annotation may be missing, as it is in older entries and snapshots. It then
 * has its default: what the class's initializer or the record's constructor gives it, or else zero,
 * false, an empty container or null. <b>While a field has its default, it is unused:</b> a command
 * or a state omits it, so older releases read them. Therefore the default must never change.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.TYPE})
public @interface Since {

  /** Returns the {@code applicationVersion} of the first release that has it, at least 1. */
  int value();
}
