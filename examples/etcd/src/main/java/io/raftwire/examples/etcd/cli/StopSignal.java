// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Turns SIGTERM, SIGINT and SIGHUP into a request to stop, so that the program chooses its exit
 * code. The JVM's own code is 128 plus the signal's number, which systemd counts as a failure.
 * Thread-safe.
 */
public final class StopSignal {

  private final AtomicBoolean received = new AtomicBoolean();

  // An interrupted start-up is as safe as a crash, and no client has been served yet.
  private volatile Runnable action = () -> System.exit(0);

  /**
   * Handles this process's signals from now on. Until {@link #onSignal} is called, a signal exits
   * the JVM with code 0.
   */
  public void install() {
    // A shutdown hook could set the exit code only by halting, which skips File.deleteOnExit.
    // Reflection avoids javac's warning about sun.misc, which cannot be suppressed.
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      Object proxy =
          Proxy.newProxyInstance(
              handler.getClassLoader(), new Class<?>[] {handler}, (self, method, args) -> raise());
      for (String name : List.of("TERM", "INT", "HUP")) {
        signal
            .getMethod("handle", signal, handler)
            .invoke(null, signal.getConstructor(String.class).newInstance(name), proxy);
      }
    } catch (InvocationTargetException e) {
      // Windows has no SIGHUP, and -Xrs leaves all signals to the operating system.
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("no signal handling (expected: module jdk.unsupported)", e);
    }
  }

  /** Sets the action for the first signal. It runs on a thread of its own and may block. */
  public void onSignal(Runnable stop) {
    action = stop;
  }

  /** Returns whether a signal has been received. */
  boolean received() {
    return received.get();
  }

  /** Acts as if a signal had been received, and returns whether it is the first. */
  boolean raise() {
    boolean first = !received.getAndSet(true);
    if (first) {
      action.run();
    }
    return first;
  }
}
