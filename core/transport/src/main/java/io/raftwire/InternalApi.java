// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/**
 * Marks a type or a member that is public only because another module of Raftwire needs it. Any
 * release may change or remove it, so an application must neither use nor override it. The same
 * holds for every package with {@code internal} in its name. The Javadoc omits both.
 *
 * <p>On a record's constructor, it means that the record may gain components. Use its accessors,
 * and not a record pattern.
 */
@Documented
@Target({ElementType.TYPE, ElementType.METHOD, ElementType.CONSTRUCTOR, ElementType.FIELD})
public @interface InternalApi {}
