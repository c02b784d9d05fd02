// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls;

import static io.raftwire.http.tls.PemDirectory.leaf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftwire.MemberId;
import io.raftwire.PeerRecorder;
import io.raftwire.TransportRecorder;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.scheduler.VirtualTimeScheduler;

@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("long")
class CertificateWatchTest {

  private static final Duration INTERVAL = Duration.ofMinutes(1);

  private static X509Bundle ca;
  private static X509Bundle before;
  private static X509Bundle after;

  private final Logger logger = (Logger) LoggerFactory.getLogger(CertificateWatch.class);
  private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

  @TempDir Path directory;

  private VirtualTimeScheduler clock;
  private PemDirectory files;
  private PeerTls tls;

  @BeforeAll
  static void issue() throws Exception {
    ca = PemDirectory.ca("CN=peer-ca");
    before = leaf().ecp256().buildIssuedBy(ca);
    after = leaf().ecp256().buildIssuedBy(ca);
  }

  @BeforeEach
  void prepare() throws Exception {
    clock = VirtualTimeScheduler.create();
    clock.advanceTimeTo(Instant.now());
    files = new PemDirectory(directory).identity(before).trust(ca);
    tls = files.tls().checkInterval(INTERVAL).build();
    lines.start();
    logger.addAppender(lines);
    logger.setLevel(Level.INFO);
  }

  @AfterEach
  void tearDown() {
    logger.detachAppender(lines);
    logger.setLevel(null);
  }

  @Test
  void eachChangeIsReportedOnce() throws Exception {
    Reloads reloads = new Reloads();
    CertificateWatch watch = new CertificateWatch(MemberId.of(1), tls, reloads);
    watch.start(clock, clock);
    clock.advanceTimeBy(INTERVAL.multipliedBy(3));
    assertThat(logged()).isEmpty();

    Files.writeString(files.certificate(), "half a certific");
    clock.advanceTimeBy(INTERVAL.multipliedBy(3));
    assertThat(logged())
        .singleElement()
        .asString()
        .startsWith(
            "1: failed to reload the certificates, keeping the old ones: certificate: "
                + files.certificate());
    assertThat(reloads.failed).isEqualTo(3);

    files.identity(before);
    clock.advanceTimeBy(INTERVAL.multipliedBy(3));
    assertThat(logged()).hasSize(2).last().asString().contains("were restored");
    assertThat(reloads.done).isZero();

    files.identity(after);
    clock.advanceTimeBy(INTERVAL.multipliedBy(3));
    assertThat(logged())
        .hasSize(3)
        .last()
        .asString()
        .startsWith("1: the certificates have changed");
    assertThat(reloads.done).isOne();
    assertThat(reloads.failed).isEqualTo(3);
    assertThat(Handshake.between(tls, tls).succeeds().serverCertificate())
        .isEqualTo(after.getCertificate());
    watch.stop();
  }

  @Test
  void everyTransportThatSharesTheCertificatesIsNotified() throws Exception {
    Reloads first = new Reloads();
    Reloads second = new Reloads();
    new CertificateWatch(MemberId.of(1), tls, first).start(clock, clock);
    new CertificateWatch(MemberId.of(2), tls, second).start(clock, clock);
    files.identity(after);
    clock.advanceTimeBy(INTERVAL.multipliedBy(2));
    assertThat(List.of(first.done, second.done)).containsExactly(1, 1);
  }

  @Test
  void aStoppedWatchDoesNotReload() throws Exception {
    Reloads reloads = new Reloads();
    CertificateWatch watch = new CertificateWatch(MemberId.of(1), tls, reloads);
    watch.start(clock, clock);
    watch.stop();
    watch.start(clock, clock);
    files.identity(after);
    clock.advanceTimeBy(INTERVAL.multipliedBy(2));
    assertThat(reloads.done).isZero();
    assertThat(tls.reload()).isTrue();
  }

  @Test
  void aStoppedWatchIsGarbageCollected() {
    List<WeakReference<CertificateWatch>> stopped = new ArrayList<>();
    for (int i = 0; i < 2_000; i++) {
      CertificateWatch watch = new CertificateWatch(MemberId.of(1), tls, new Reloads());
      watch.start();
      watch.stop();
      stopped.add(new WeakReference<>(watch));
    }
    await()
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(
            () -> {
              System.gc();
              assertThat(stopped).allMatch(watch -> watch.get() == null);
            });
    assertThat(tls.reload()).isFalse();
  }

  @Test
  void aZeroIntervalDisablesReloads() throws Exception {
    PeerTls never = files.tls().checkInterval(Duration.ZERO).build();
    new CertificateWatch(MemberId.of(1), never, new Reloads()).start(clock, clock);
    files.identity(after);
    clock.advanceTimeBy(Duration.ofHours(1));
    assertThat(never.reload()).isTrue();
  }

  @Test
  void reloadsContinueAfterARejectionAndAfterAnError() throws Exception {
    AtomicInteger builds = new AtomicInteger();
    PeerTls fragile =
        files
            .tls()
            .configure(
                context -> {
                  // The first load builds two contexts.
                  if (builds.incrementAndGet() == 3) {
                    throw new NoClassDefFoundError("injected");
                  }
                })
            .build();
    AtomicInteger tasks = new AtomicInteger();
    Scheduler rejectsOnce =
        Schedulers.fromExecutor(
            task -> {
              if (tasks.incrementAndGet() == 1) {
                throw new RejectedExecutionException("injected");
              }
              task.run();
            });
    Reloads reloads = new Reloads();
    new CertificateWatch(MemberId.of(1), fragile, reloads).start(clock, rejectsOnce);
    files.identity(after);
    clock.advanceTimeBy(INTERVAL.multipliedBy(3));
    assertThat(reloads.failed).isEqualTo(2);
    assertThat(reloads.done).isOne();
  }

  @ParameterizedTest
  @CsvSource({"P90D, P7D, true", "P90D, P7D, false", "PT24H, PT6H, true"})
  void theExpiryIsLoggedOnceBeforeAndOnceAfterwards(Duration validity, Duration notice, boolean pem)
      throws Exception {
    Instant issued = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    Instant expiry = issued.plus(validity);
    X509Bundle own =
        leaf().ecp256().notBefore(issued).notAfter(expiry).buildIssuedBy(longLivedCa());
    PeerTls watched =
        pem
            ? files.identity(own).tls().checkInterval(Duration.ofDays(1000)).build()
            : PeerTls.of(null, null, own.getCertificate());
    Reloads reloads = new Reloads();
    new CertificateWatch(MemberId.of(1), watched, reloads).start(clock, clock);
    assertThat(reloads.expiry).isEqualTo(expiry);
    assertThat(reloads.validity).isEqualTo(validity);

    clock.advanceTimeTo(expiry.minus(notice).minus(INTERVAL));
    assertThat(logged()).isEmpty();
    clock.advanceTimeBy(INTERVAL.multipliedBy(3));
    assertThat(logged()).singleElement().asString().contains("CN=member expires at " + expiry);
    clock.advanceTimeTo(expiry.plus(INTERVAL.multipliedBy(3)));
    assertThat(logged()).hasSize(2).last().asString().contains("has expired at " + expiry);

    // A restart reports it at once.
    new CertificateWatch(MemberId.of(1), watched, reloads).start(clock, clock);
    assertThat(lines.list).hasSize(3).allMatch(line -> line.getLevel().equals(Level.WARN));
  }

  private static X509Bundle longLivedCa() throws Exception {
    return new CertificateBuilder()
        .subject("CN=long-lived")
        .ecp256()
        .notAfter(Instant.now().plus(Duration.ofDays(365)))
        .setIsCertificateAuthority(true)
        .buildSelfSigned();
  }

  private List<String> logged() {
    return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  /** Counts the reloads that a watch reports. */
  private static final class Reloads implements TransportRecorder {

    int done;
    int failed;
    Instant expiry;
    Duration validity;

    @Override
    public PeerRecorder peer(MemberId local, MemberId peer) {
      return TransportRecorder.noop().peer(local, peer);
    }

    @Override
    public PeerRecorder unknownPeers(MemberId local) {
      return TransportRecorder.noop().unknownPeers(local);
    }

    @Override
    public void certificatesReloaded() {
      done++;
    }

    @Override
    public void certificateReloadFailed() {
      failed++;
    }

    @Override
    public void certificateExpires(Instant notAfter, Duration period) {
      validity = period;
      expiry = notAfter;
    }
  }
}
