// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import reactor.core.Disposable;
import reactor.core.Disposables;

/** Starts and stops the member with the application, and exits if the member terminates. */
final class RaftwireLifecycle implements SmartLifecycle {

  /**
   * Below the phases of the web server, message listeners and task executors. So those start after
   * the member, and finish their requests before it stops.
   */
  private static final int PHASE = 1000;

  private static final Logger log = LoggerFactory.getLogger(RaftwireLifecycle.class);

  private final LocalMember member;
  private final ConfigurableApplicationContext context;
  private final boolean exit;

  private volatile Disposable termination = Disposables.disposed();
  private volatile boolean running;
  private volatile boolean terminated;

  RaftwireLifecycle(LocalMember member, ConfigurableApplicationContext context, boolean exit) {
    this.member = member;
    this.context = context;
    this.exit = exit;
  }

  @Override
  public void start() {
    try {
      member.start().block();
    } catch (RuntimeException e) {
      // Spring stops only what has started, but a test member runs even if its founding has failed.
      member.stop().onErrorComplete().block();
      throw e;
    }
    terminated = false;
    running = true;
    termination =
        member.termination().subscribe(null, this::onTermination, () -> onTermination(null));
  }

  @Override
  public void stop() {
    running = false;
    // A late signal of this member must not count as the termination of the next one.
    termination.dispose();
    member.stop().block();
  }

  private void onTermination(@Nullable Throwable cause) {
    if (!running) {
      return;
    }
    terminated = true;
    log.error("The Raft member has terminated{}", exit ? "; exiting with status 1" : "", cause);
    if (exit) {
      // Closing blocks, which the member's thread must not. As the context's threads stop, only a
      // non-daemon thread keeps the JVM from exiting with status 0.
      Thread thread = new Thread(this::exit, "raftwire-exit");
      thread.setDaemon(false);
      thread.start();
    }
  }

  @SuppressWarnings("SystemExitOutsideMain") // A supervisor restarts the process.
  private void exit() {
    try {
      context.close();
    } finally {
      System.exit(1);
    }
  }

  /** Returns whether the member has terminated by itself. */
  boolean isTerminated() {
    return terminated;
  }

  boolean isReady() {
    return running && !terminated && member.ready().getAsBoolean();
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  @Override
  public int getPhase() {
    return PHASE;
  }

  /** Keeps Spring from pausing a cached test context, which would restart the member. */
  @Override
  public boolean isPauseable() {
    return false;
  }
}
