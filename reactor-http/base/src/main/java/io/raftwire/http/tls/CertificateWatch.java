// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls;

import io.raftwire.MemberId;
import io.raftwire.TransportRecorder;
import io.raftwire.internal.TransportThreads;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;

/**
 * Reloads a transport's certificates every {@link PeerTls#checkInterval}, and reports their changes
 * and their expiry to the recorder and the log. Reloads run on a worker thread, never on an event
 * loop.
 */
final class CertificateWatch {

  private static final Logger log = LoggerFactory.getLogger(CertificateWatch.class);

  private static final Duration EXPIRY_INTERVAL = Duration.ofMinutes(1);

  // As in the alert RaftwireCertificateExpires.
  private static final Duration MAX_NOTICE = Duration.ofDays(7);

  private final MemberId id;
  private final PeerTls tls;
  private final TransportRecorder recorder;
  private final Disposable.Composite running = Disposables.composite();
  private final AtomicBoolean reloading = new AtomicBoolean();

  // The result of the last check. Checks never overlap.
  private Object seen;
  private @Nullable String lastError;

  // Guarded by this.
  private final Set<String> warnings = new HashSet<>();

  /** Creates a watch for the given member that is not yet started. */
  CertificateWatch(MemberId id, PeerTls tls, TransportRecorder recorder) {
    this.id = id;
    this.tls = tls;
    this.recorder = TransportRecorder.safe(recorder);
    this.seen = tls.current();
  }

  /** Starts the periodic checks. Does nothing if the watch was stopped. */
  void start() {
    start(TransportThreads.TIMER, TransportThreads.WORKERS);
  }

  void start(Scheduler timer, Scheduler blocking) {
    if (running.isDisposed()) {
      return;
    }
    checkExpiry(timer);
    every(EXPIRY_INTERVAL, timer, () -> checkExpiry(timer));
    if (!tls.checkInterval().isZero()) {
      every(tls.checkInterval(), timer, () -> submitCheck(timer, blocking));
    }
  }

  // Unlike a repeated Mono, a periodic task of a scheduler continues after it has failed.
  private void every(Duration interval, Scheduler timer, Runnable task) {
    long nanos = interval.toNanos();
    running.add(timer.schedulePeriodically(task, nanos, nanos, TimeUnit.NANOSECONDS));
  }

  private void submitCheck(Scheduler timer, Scheduler blocking) {
    if (reloading.compareAndSet(false, true)) {
      try {
        blocking.schedule(() -> check(timer));
      } catch (RuntimeException | Error e) {
        // The process may be unable to start another thread.
        failed(e);
        reloading.set(false);
      }
    }
  }

  /** Stops the checks permanently. */
  void stop() {
    running.dispose();
  }

  private void check(Scheduler timer) {
    try {
      tls.reload();
      // Another transport that shares the certificates may have reloaded them first.
      if (seen != tls.current()) {
        seen = tls.current();
        recorder.certificatesReloaded();
        log.info(
            "{}: the certificates have changed, new connections use them: {} (provider {})",
            id,
            tls,
            tls.providerName());
      } else if (lastError != null) {
        log.info("{}: the previous certificate files were restored: {}", id, tls);
      }
      lastError = null;
      checkExpiry(timer);
    } catch (RuntimeException | Error e) {
      failed(e);
    } finally {
      reloading.set(false);
    }
  }

  private void failed(Throwable e) {
    recorder.certificateReloadFailed();
    String text = String.valueOf(e.getMessage());
    if (!text.equals(lastError)) {
      log.warn(
          "{}: failed to reload the certificates, keeping the old ones: {} (in use: {})",
          id,
          text,
          tls);
    }
    lastError = text;
  }

  private synchronized void checkExpiry(Scheduler clock) {
    Credentials current = tls.current();
    current
        .firstToExpire()
        .ifPresent(
            first -> recorder.certificateExpires(first.getNotAfter().toInstant(), validity(first)));
    // A short-lived certificate always expires first, and must not hide the expiry of its CA.
    Instant now = Instant.ofEpochMilli(clock.now(TimeUnit.MILLISECONDS));
    current.own().forEach(certificate -> warnIfDue(certificate, now));
  }

  private static Duration validity(X509Certificate of) {
    return Duration.between(of.getNotBefore().toInstant(), of.getNotAfter().toInstant());
  }

  private void warnIfDue(X509Certificate certificate, Instant now) {
    Instant notAfter = certificate.getNotAfter().toInstant();
    // A short-lived certificate is renewed after half or two thirds of its validity period.
    Duration quarter = validity(certificate).dividedBy(4);
    if (now.isAfter(notAfter.minus(quarter)) && now.isAfter(notAfter.minus(MAX_NOTICE))) {
      String warning =
          "its %s %s %s at %s"
              .formatted(
                  certificate.getBasicConstraints() < 0 ? "certificate" : "CA certificate",
                  certificate.getSubjectX500Principal(),
                  now.isAfter(notAfter) ? "has expired" : "expires",
                  notAfter);
      if (warnings.add(warning)) {
        log.warn("{}: {}; from then on, peers may refuse {}. Renew it", id, warning, tls);
      }
    }
  }
}
