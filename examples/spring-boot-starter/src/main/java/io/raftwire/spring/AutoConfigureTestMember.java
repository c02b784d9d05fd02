// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.context.annotation.Import;

/**
 * Runs the application of a {@code @SpringBootTest} as the only member of a temporary cluster,
 * which it founds.
 *
 * <p>The member has an empty directory, which is deleted when the context closes, and a free port
 * on the loopback address, without TLS and without a client port. These settings override the
 * application's. If the member terminates, the JVM does not exit. Tests that share a context share
 * its replicated state.
 *
 * <p>If the context has one {@link java.time.InstantSource} bean, such as a {@link
 * java.time.Clock}, the replicated time follows it. So a test can advance the time instead of
 * sleeping.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@Import(TemporaryMember.class)
public @interface AutoConfigureTestMember {}
