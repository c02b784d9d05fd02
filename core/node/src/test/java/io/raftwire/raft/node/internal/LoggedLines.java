// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Collects what a class logs at INFO and above, until it is closed. */
public final class LoggedLines implements AutoCloseable {

  private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
  private final Logger logger;

  public LoggedLines(Class<?> source) {
    this(source.getName());
  }

  public LoggedLines(String source) {
    logger = (Logger) LoggerFactory.getLogger(source);
    lines.start();
    logger.addAppender(lines);
    logger.setAdditive(false);
    logger.setLevel(Level.INFO);
  }

  /** Returns the lines since the last call, each as its level, a space and its message. */
  public List<String> take() {
    List<String> taken =
        lines.list.stream()
            .map(line -> line.getLevel() + " " + line.getFormattedMessage())
            .toList();
    lines.list.clear();
    return taken;
  }

  /** Like {@link #take}, but returns only the levels, separated by spaces. */
  public String takeLevels() {
    return String.join(" ", take().stream().map(line -> line.split(" ", 2)[0]).toList());
  }

  @Override
  public void close() {
    logger.setLevel(null);
    logger.setAdditive(true);
    logger.detachAppender(lines);
  }
}
