// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls;

import io.netty.channel.Channel;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.ReferenceCountedOpenSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.raftwire.CheckReturnValue;
import io.raftwire.InternalApi;
import io.raftwire.MemberId;
import io.raftwire.TransportRecorder;
import io.raftwire.http.tls.internal.AllowedNames;
import io.raftwire.http.tls.internal.CurrentSslContext;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;

/**
 * The TLS configuration of peer connections. Thread-safe; transports may share an instance. Its
 * settings are fixed, but {@link #reload} and {@link #update} replace its credentials. A {@code
 * with} method returns a copy that shares those credentials:
 *
 * <pre>{@code
 * config.tls(tls.withHostNameVerification(false));
 * }</pre>
 *
 * <p>With a secret file or PEM files, new connections use the most recently loaded contents. A
 * started transport reloads the files every {@link #checkInterval()}, and closes the connections of
 * peers that it then no longer trusts. A client's certificate is checked again for each further
 * request, and while its exchange or watch at a client port runs.
 *
 * <p>With {@code io.netty:netty-tcnative-boringssl-static} on the class path, connections use
 * BoringSSL, which is faster than the JDK's TLS; see {@link #providerFor}. Raftwire does not bring
 * that dependency, because every other user of Netty in the application would switch to it too. On
 * Alpine Linux its library can crash the JVM, so select the JDK's TLS there with {@code
 * -Dio.netty.handler.ssl.noOpenSsl=true}.
 */
public final class PeerTls {

  private static final Logger log = LoggerFactory.getLogger(PeerTls.class);

  // Short enough that an operator need not wait between the steps of a rotation.
  private static final Duration SECRET_CHECK_INTERVAL = Duration.ofSeconds(1);

  /**
   * Where the credentials come from.
   *
   * @param load returns the last credentials if nothing has changed; null for given contexts
   */
  private record Source(
      String name,
      @Nullable Function<@Nullable Credentials, Credentials> load,
      Duration checkInterval) {}

  private final Source source;
  private final CurrentCredentials shared;
  private final boolean verifyHostName;
  private final boolean verifyClientAddress;

  private PeerTls(
      Source source,
      CurrentCredentials shared,
      boolean verifyHostName,
      boolean verifyClientAddress) {
    this.source = source;
    this.shared = shared;
    this.verifyHostName = verifyHostName;
    this.verifyClientAddress = verifyClientAddress;
  }

  private static PeerTls load(
      String name,
      Function<@Nullable Credentials, Credentials> load,
      Duration checkInterval,
      boolean verifyNames) {
    Source source = new Source(name, load, checkInterval);
    return new PeerTls(source, new CurrentCredentials(load.apply(null)), verifyNames, verifyNames);
  }

  /**
   * Returns mutual TLS 1.3 among all processes that have a secret, whatever their names, addresses
   * and clocks. Their URLs must be {@code https}. Blocks.
   *
   * <p>Each line of the file is the output of {@code openssl rand -base64 32}. The first secret
   * identifies this process, and all of them are trusted, so a secret can be rotated. A started
   * transport reloads the file every second. A pipe is read only once.
   *
   * <p>Any client of the port sees the secret's fingerprint, and can test guesses against the
   * member's certificate. So a text or a pattern is refused as a secret. Never use the hash of a
   * password either, which this method cannot recognize.
   *
   * <p>Each holder derives the same certificate authority from the secret, and issues itself a
   * certificate for a new key. That certificate never expires, and names only the given hosts. The
   * derivation is frozen, because members of different releases must agree on it:
   *
   * <ul>
   *   <li>The authority's P-256 key is 48 bytes of HKDF-SHA256 (RFC 5869), without a salt and with
   *       the info {@code raftwire peer ca p256 v1}, reduced as in FIPS 186-5, A.2.1.
   *   <li>The fingerprint is 4 bytes of the same function with the info {@code raftwire peer ca
   *       name v1}, in hexadecimal.
   *   <li>The authority's name is {@code CN=Raftwire secret}, a space, and the fingerprint.
   * </ul>
   *
   * @param file at most 4 KiB of UTF-8
   * @param hosts this member's names or addresses; needed only for callers that verify them, such
   *     as etcd and curl
   * @throws IllegalArgumentException if the file is unreadable, or a secret is malformed or weak.
   *     The message never contains a secret.
   */
  public static PeerTls fromSecret(Path file, String... hosts) {
    List<String> names = List.of(hosts);
    return load(
        file.toString(),
        last ->
            last != null && Credentials.isPipe(file)
                ? last
                : SecretFile.read(file).credentials(names, last),
        SECRET_CHECK_INTERVAL,
        false);
  }

  /**
   * Like {@link #fromSecret}, for the contents of such a file, as from an environment variable.
   * Commas or spaces may separate the secrets. Each step of a rotation then needs a restart.
   */
  public static PeerTls fromSecretText(String secrets, String... hosts) {
    List<String> names = List.of(hosts);
    Secrets given = new Secrets("the given secret", Objects.requireNonNull(secrets, "secrets"));
    return load(given.source(), last -> given.credentials(names, last), Duration.ZERO, false);
  }

  /**
   * Creates a configuration from user-supplied Netty contexts.
   *
   * @param server the context for inbound connections, or null if there are none
   * @param client the context for outbound connections, or null if there are none
   * @param own the certificates that the contexts present and those of their CAs, which Netty does
   *     not expose. Without them, there is no warning and no meter of their {@link #expiry}.
   */
  public static PeerTls of(
      @Nullable SslContext server, @Nullable SslContext client, X509Certificate... own) {
    return of(server, client, List.of(), own);
  }

  /**
   * Like {@link #of(SslContext, SslContext, X509Certificate...)}, for contexts whose CAs are known.
   *
   * @param authorities the CAs that the server context trusts, which Netty does not expose. With
   *     them, a node or host can refuse a CA that both its client port and its peer port trust.
   */
  public static PeerTls of(
      @Nullable SslContext server,
      @Nullable SslContext client,
      List<X509Certificate> authorities,
      X509Certificate... own) {
    Credentials given = Credentials.given(server, client, authorities, own);
    Source source = new Source("given contexts", null, Duration.ZERO);
    return new PeerTls(source, new CurrentCredentials(given), true, true);
  }

  /**
   * Returns a builder for a configuration from PEM files, like etcd's {@code --peer-cert-file} and
   * {@code --peer-key-file}. The member presents the same certificate as a client and as a server.
   *
   * <p>Each file is PEM in UTF-8, or wholly DER. The content of a block decides what it is. Lines
   * that begin with {@code #} are comments. If any other part of a file cannot be read, the whole
   * file is refused.
   *
   * <p>Without a {@link Builder#trustedCa}, no client certificate is required, so the member cannot
   * listen for other machines. The peer port reports the {@link #expiry} as a meter by itself. For
   * a client port, bind a {@code CertificateExpiryMetrics}.
   *
   * @param certificate this member's certificate and those of intermediate CAs, in any order
   * @param key its unencrypted private key in PKCS#8, PKCS#1 or SEC1 format
   */
  public static Builder fromPem(Path certificate, Path key) {
    return new Builder(certificate, key);
  }

  /**
   * Returns the provider that {@link #fromPem} chooses. Use it to build the contexts for {@link
   * #of}. It is BoringSSL or OpenSSL if Netty has loaded that, and if all keys are RSA, P-256 or
   * P-384. Otherwise it is the JDK, because BoringSSL fails the handshake with a peer whose key is
   * P-521 or Ed25519.
   *
   * <p>If only a peer has such a key, set {@link SslProvider#JDK} with {@link Builder#configure},
   * or start the JVM with {@code -Dio.netty.handler.ssl.noOpenSsl=true}.
   *
   * @param certificates this member's certificates and those of the trusted CAs, whose keys suggest
   *     those of the peers
   */
  public static SslProvider providerFor(Collection<X509Certificate> certificates) {
    boolean supported =
        certificates.stream().map(X509Certificate::getPublicKey).allMatch(PeerTls::suitsBoringSsl);
    return supported ? SslContext.defaultServerProvider() : SslProvider.JDK;
  }

  private static boolean suitsBoringSsl(PublicKey key) {
    return key instanceof ECPublicKey ec
        ? Set.of(256, 384).contains(ec.getParams().getOrder().bitLength())
        : key.getAlgorithm().equals("RSA");
  }

  /**
   * Returns the name of the library that new connections use, such as {@code BoringSSL} or {@code
   * JDK}. If the two contexts differ, it is both names, as in {@code BoringSSL and JDK}.
   */
  public String providerName() {
    return Stream.of(current().server(), current().client())
        .filter(Objects::nonNull)
        .map(one -> one instanceof ReferenceCountedOpenSslContext ? OpenSsl.versionString() : "JDK")
        .distinct()
        .collect(Collectors.joining(" and "));
  }

  /**
   * Returns a copy that does or does not verify a server's certificate against the host in its URL.
   * Default: true, except with a secret. Use false for peers behind NAT; any certificate from the
   * trusted CA is then accepted.
   */
  @CheckReturnValue
  public PeerTls withHostNameVerification(boolean verify) {
    return new PeerTls(source, shared, verify, verifyClientAddress);
  }

  /**
   * Returns whether a server's certificate must match the host in its URL.
   *
   * @hidden
   */
  @InternalApi
  public boolean verifiesHostName() {
    return verifyHostName;
  }

  /**
   * Returns a copy that does or does not verify the IP address of a client against the subject
   * alternative names (SANs) of its certificate. Default: true, except with a secret. False
   * corresponds to etcd's {@code --peer-skip-client-san-verification}, for peers that connect
   * through a proxy or NAT.
   *
   * <p>As in etcd ({@code client/pkg/transport/listener_tls.go}), the connection is closed without
   * a response unless the address equals an IP SAN, its reverse lookup returns a DNS SAN or a name
   * below a wildcard SAN, or a DNS SAN resolves to it. A certificate without IP and DNS SANs is
   * valid for any address. Clients without a certificate and clients of a Unix domain socket are
   * not affected.
   */
  @CheckReturnValue
  public PeerTls withClientAddressVerification(boolean verify) {
    return new PeerTls(source, shared, verifyHostName, verify);
  }

  /**
   * Returns whether a client's address is {@linkplain #withClientAddressVerification verified}.
   *
   * @hidden
   */
  @InternalApi
  public boolean verifiesClientAddress() {
    return verifyClientAddress;
  }

  /**
   * Returns whether inbound connections need a certificate.
   *
   * @hidden
   */
  @InternalApi
  public boolean isMutual() {
    return current().clientAuth();
  }

  /**
   * Ensures that no certificate which a client port requires passes here. Until the result is
   * disposed, a reload or an update of either side fails if it would change that.
   *
   * @throws IllegalArgumentException if such a certificate would pass already
   * @hidden
   */
  @InternalApi
  public Disposable keepApartFrom(PeerTls clientPort) {
    return CurrentCredentials.keepApart(shared, clientPort.shared);
  }

  /** Returns whether the credentials are a secret itself, and not the PEM files of one. */
  boolean isFromSecret() {
    return current().isFromSecret();
  }

  /**
   * Returns whether each trusted peer can pose as this side: the credentials are a secret, or the
   * PEM files that it has exported.
   *
   * @hidden
   */
  @InternalApi
  public boolean sharesSecret() {
    Credentials now = current();
    return now.isFromSecret()
        || (now.clientAuth()
            && !Collections.disjoint(
                SecretAuthority.fingerprints(now.own()),
                SecretAuthority.fingerprints(now.authorities())));
  }

  /**
   * Closes a TLS connection as soon as reloaded files no longer trust its peer. Call it on the
   * connection's event loop. A further call has no effect.
   *
   * @hidden
   */
  @InternalApi
  public void closeOnceDistrusted(Channel channel) {
    shared.track(channel);
  }

  /**
   * Returns what shows the other end of a connection that this one has its first secret, or 0
   * unless a rotation is in progress. Call it on the connection's event loop.
   *
   * @hidden
   */
  @InternalApi
  public long proveSecret(Channel channel) {
    List<SecretProof> proofs = current().proofs();
    SslHandler tls = proofs.size() > 1 ? channel.pipeline().get(SslHandler.class) : null;
    return tls == null
        ? 0
        : proofs.getFirst().ofOwn(tls.engine().getSession(), tls.engine().getUseClientMode());
  }

  /**
   * Takes what {@link #proveSecret} has returned at the other end. The connection is then trusted
   * for as long as that secret is. Call it on the connection's event loop.
   *
   * @hidden
   */
  @InternalApi
  public static void receiveProof(Channel channel, long proof) {
    SslHandler tls = proof == 0 ? null : channel.pipeline().get(SslHandler.class);
    if (tls != null) {
      SecretProof.receive(tls.engine().getSession(), proof);
    }
  }

  /**
   * Returns whether there is a context for inbound connections.
   *
   * @hidden
   */
  @InternalApi
  public boolean hasServer() {
    return current().server() != null;
  }

  /**
   * Returns whether there is a context for outbound connections.
   *
   * @hidden
   */
  @InternalApi
  public boolean hasClient() {
    return current().client() != null;
  }

  /**
   * Returns the context for inbound connections. It remains valid across reloads.
   *
   * @throws IllegalStateException if there is none
   */
  public SslContext serverContext() {
    return context("server", Credentials::server);
  }

  /**
   * Returns the context for outbound connections. It remains valid across reloads.
   *
   * @throws IllegalStateException if there is none
   */
  public SslContext clientContext() {
    return context("client", Credentials::client);
  }

  private SslContext context(String role, Function<Credentials, @Nullable SslContext> part) {
    if (part.apply(current()) == null) {
      throw new IllegalStateException("TLS: no " + role + " context (expected: one)");
    }
    return new CurrentSslContext(() -> Objects.requireNonNull(part.apply(current())));
  }

  /**
   * Checks whether the client of an inbound connection is authorized as a peer. Intended for
   * connections to the application's own server, whose TLS configuration may be less strict.
   * Accepts every client unless client certificates are required. Call it on the connection's event
   * loop. Repeated calls are cheap: the result is cached in the session until the files change. An
   * expired certificate is rejected.
   *
   * <p>Contexts passed to {@link #of} do not expose their trust managers. With them, any
   * certificate that the application's server has accepted is sufficient.
   *
   * @param session the connection's session, or null if it does not use TLS
   * @return the reason for rejecting the client, or empty if it is authorized
   */
  public Optional<String> refuse(@Nullable SSLSession session) {
    return Optional.ofNullable(current().refuse(session));
  }

  /**
   * Returns when the first of the certificates expires that new connections present, including
   * those of the CAs that have issued them. Empty if user-supplied contexts came without their
   * certificates.
   */
  public Optional<Instant> expiry() {
    return current().firstToExpire().map(certificate -> certificate.getNotAfter().toInstant());
  }

  /** Returns the interval at which a started transport reloads the files. Zero means never. */
  public Duration checkInterval() {
    return source.checkInterval();
  }

  /**
   * Reloads the files. Blocks, so do not call it on an event loop.
   *
   * @return whether the files have changed; false for user-supplied contexts
   * @throws IllegalArgumentException if a file is missing or invalid, or would let the clients of a
   *     client port into the peer port of the same node or host. New connections keep using the
   *     previous credentials.
   */
  public boolean reload() {
    var load = source.load();
    if (load == null) {
      return false;
    }
    synchronized (shared) {
      Credentials next = load.apply(current());
      boolean changed = !next.equals(current());
      if (changed) {
        shared.set(next);
      }
      return changed;
    }
  }

  /**
   * Reloads the files every {@link #checkInterval} on a background thread, until the result is
   * disposed. A transport does this by itself; call it if another server uses {@link
   * #serverContext}. If a reload fails, it is logged and the previous credentials stay in use.
   *
   * <p>It logs the {@link #providerName}. It also checks the {@link #expiry}, at once and then
   * every minute. For the certificate and each of its CAs, it logs one warning when less than 7
   * days and less than a quarter of the validity period remain, and another after the expiry.
   *
   * @param id the member that the log lines name
   * @param recorder is notified of each change, each failure and the expiry
   */
  public Disposable watch(MemberId id, TransportRecorder recorder) {
    log.info("{}: the TLS provider is {}, for {}", id, providerName(), this);
    CertificateWatch watch = new CertificateWatch(id, this, recorder);
    watch.start();
    return watch::stop;
  }

  /**
   * Replaces the contexts that were passed to {@link #of}, for new connections. Open connections
   * stay, unless their client's certificate has expired. Those of a client port have a max age. May
   * be called from any thread.
   *
   * <p>To revoke a certificate, pass a new server context, because a resumed TLS session is not
   * verified again. At a client port, the revocation then applies at the max age, as does the
   * expiry of an optional certificate. Open streams of the peer port continue until a restart.
   *
   * @param server null only if this configuration has no server context, like that of a client
   * @param own the certificates that the new contexts present, as for {@link #of}
   * @throws IllegalStateException if this configuration is from a secret or from PEM files
   */
  public void update(@Nullable SslContext server, SslContext client, X509Certificate... own) {
    update(server, client, List.of(), own);
  }

  /**
   * Like {@link #update(SslContext, SslContext, X509Certificate...)}, given the CAs that the server
   * context trusts.
   *
   * @throws IllegalArgumentException if both ports of a node or host would then trust one CA. The
   *     previous contexts stay in use.
   */
  public void update(
      @Nullable SslContext server,
      SslContext client,
      List<X509Certificate> authorities,
      X509Certificate... own) {
    if (hasServer()) {
      Objects.requireNonNull(server, "server");
    }
    Objects.requireNonNull(client, "client");
    if (source.load() != null) {
      throw new IllegalStateException("TLS: from " + this + " (expected: given contexts)");
    }
    shared.set(Credentials.given(server, client, authorities, own));
  }

  /** Returns the credentials for new connections, a new instance after each change. */
  Credentials current() {
    return shared.get();
  }

  /** Returns the path of the certificate or the secret file, and the secrets' fingerprints. */
  @Override
  public String toString() {
    return isFromSecret()
        ? source.name() + " " + SecretAuthority.fingerprints(current().authorities())
        : source.name();
  }

  /** A builder for the optional settings of a configuration from PEM files. */
  public static final class Builder {

    private static final Duration MAX_INTERVAL = Duration.ofDays(3650);

    private final Path certificate;
    private final Path key;
    private Path clientCertificate;
    private Path clientKey;
    private @Nullable Path trustedCa;
    private @Nullable Path revocationLists;
    private @Nullable Boolean clientAuth;
    private List<String> commonNames = List.of();
    private List<String> hostNames = List.of();
    private Duration checkInterval = Duration.ofMinutes(1);
    private Consumer<SslContextBuilder> settings = context -> {};

    private Builder(Path certificate, Path key) {
      this.certificate = Objects.requireNonNull(certificate, "certificate");
      this.key = Objects.requireNonNull(key, "key");
      this.clientCertificate = certificate;
      this.clientKey = key;
    }

    /**
     * Sets the certificate and key to present when dialing a peer, like etcd's {@code
     * --peer-client-cert-file} and {@code --peer-client-key-file}. Default: those of the listener.
     */
    public Builder clientCertificate(Path certificate, Path key) {
      this.clientCertificate = Objects.requireNonNull(certificate, "certificate");
      this.clientKey = Objects.requireNonNull(key, "key");
      return this;
    }

    /**
     * Sets the file with the CA certificates against which peers are verified, like etcd's {@code
     * --peer-trusted-ca-file}. Default: the Java platform's trust store.
     */
    public Builder trustedCa(@Nullable Path trustedCa) {
      this.trustedCa = trustedCa;
      return this;
    }

    /**
     * Sets whether connecting peers must present a certificate, like etcd's {@code
     * --peer-client-cert-auth}. Requires a {@link #trustedCa}. Default: true if one is set.
     */
    public Builder clientAuth(boolean clientAuth) {
      this.clientAuth = clientAuth;
      return this;
    }

    /**
     * Sets the file with certificate revocation lists (CRLs) in PEM or DER, like etcd's {@code
     * --peer-crl-file}. Revoked certificates are rejected on inbound and outbound connections. A
     * trusted CA's CRL must have a valid signature. Expired CRLs still apply. A revoked
     * intermediate CA is no longer trusted, even if the file of trusted CAs has it. A CRL in one of
     * the other files applies too. Default: none.
     */
    public Builder revocationLists(@Nullable Path revocationLists) {
      this.revocationLists = revocationLists;
      return this;
    }

    /**
     * Sets the common names, one of which a peer's certificate must have, like etcd's {@code
     * --peer-cert-allowed-cn}. Names must match exactly, on inbound and outbound connections.
     * Requires {@link #clientAuth}. Default: any name is allowed.
     */
    public Builder allowedCommonNames(String... names) {
      this.commonNames = List.of(names);
      return this;
    }

    /**
     * Sets the host names or IP addresses, for one of which a peer's certificate must be valid,
     * like etcd's {@code --peer-cert-allowed-hostname}. Only subject alternative names are matched,
     * on inbound and outbound connections. Requires {@link #clientAuth}. Default: any host is
     * allowed.
     */
    public Builder allowedHostNames(String... names) {
      this.hostNames = List.of(names);
      return this;
    }

    /**
     * Sets the interval at which a started transport reloads the files. Zero means never. Default:
     * 1 minute.
     */
    public Builder checkInterval(Duration checkInterval) {
      if (checkInterval.isNegative() || checkInterval.compareTo(MAX_INTERVAL) > 0) {
        throw new IllegalArgumentException(
            "checkInterval: " + checkInterval + " (expected: PT0S to " + MAX_INTERVAL + ")");
      }
      this.checkInterval = checkInterval;
      return this;
    }

    /**
     * Adds a customizer, for example for TLS versions and cipher suites. It is applied to the
     * server and client contexts each time they are built from the files. Customizers run in the
     * order in which they were added, and cannot override the key material or the trust manager.
     */
    public Builder configure(Consumer<SslContextBuilder> settings) {
      this.settings = this.settings.andThen(settings);
      return this;
    }

    /**
     * Loads the files and returns the configuration. Blocks.
     *
     * @throws IllegalArgumentException if a file is missing or invalid, or settings conflict. The
     *     message names the file or setting.
     */
    public PeerTls build() {
      boolean requireClientAuth = clientAuth == null ? trustedCa != null : clientAuth;
      boolean hosts = commonNames.isEmpty();
      AllowedNames names = new AllowedNames(hosts, hosts ? hostNames : commonNames);
      if (requireClientAuth && trustedCa == null) {
        throw new IllegalArgumentException(
            "trustedCa: null (expected: a file, because client certificates are required)");
      }
      if (!hosts && !hostNames.isEmpty()) {
        throw new IllegalArgumentException(
            "allowed names of peers: common names %s and host names %s (expected: one kind)"
                .formatted(commonNames, hostNames));
      }
      if (!requireClientAuth && !names.names().isEmpty()) {
        throw new IllegalArgumentException(
            "allowed names of peers: %s (expected: none, unless client certificates are required)"
                .formatted(names.names()));
      }
      PemFiles files =
          new PemFiles(
              certificate,
              key,
              clientCertificate,
              clientKey,
              trustedCa,
              revocationLists,
              requireClientAuth,
              names,
              settings);
      return load(certificate.toString(), files::load, checkInterval, true);
    }
  }
}
