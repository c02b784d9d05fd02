// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/**
 * Marks a method that has no effect if its result is ignored, because it returns a publisher or a
 * copy. IntelliJ IDEA and Error Prone recognize the annotation by its simple name, and report such
 * a call.
 */
// IntelliJ IDEA does so only on the called method itself, not on its type or package.
@Documented
@Target(ElementType.METHOD)
public @interface CheckReturnValue {}
