// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Runs a Raft node or host in a Spring Boot application. The entry point is {@link
 * io.raftwire.spring.RaftwireAutoConfiguration}, and the settings are {@link
 * io.raftwire.spring.RaftwireProperties}.
 *
 * <p>The member is started and stopped on the thread that refreshes or closes the context.
 */
@NullMarked
package io.raftwire.spring;

import org.jspecify.annotations.NullMarked;
