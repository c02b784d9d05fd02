// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

import io.netty.util.NetUtil;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An address at which a member listens for its peers: a TCP endpoint or a Unix domain socket, with
 * or without TLS. Immutable; two URLs are equal if their {@linkplain #toString texts} are, apart
 * from the spelling of an IPv6 address.
 *
 * <p>The forms are those of etcd's {@code types.NewURLs}. {@code https} and {@code unixs} add TLS.
 *
 * <ul>
 *   <li>{@code http://host:port}: a TCP endpoint.
 *   <li>{@code unix://host:port}: the socket file {@code host:port} in the working directory. This
 *       is the only form of socket that etcd's own peer transport can both listen on and dial.
 *   <li>{@code unix:///absolute/path}, {@code unix:/absolute/path}, {@code unix://relative/path}
 *       and {@code unix:relative/path}: the socket file at that path.
 * </ul>
 */
public final class PeerUrl {

  // Not java.net.URI, which rejects host names with an underscore and does not decode the zone of
  // a link-local address. Both occur in etcd deployments.
  private static final Pattern AUTHORITY =
      Pattern.compile("(?:\\[([^\\[\\]]*:[^\\[\\]]*)]|([^\\[\\]:]+)):(\\d{1,5})");

  private static final Pattern HOST =
      Pattern.compile("[\\w.-]+|[0-9a-fA-F.]*:[0-9a-fA-F:.]*(%[\\w.~-]+)?");

  private static final Pattern TCP = Pattern.compile("(?i)http(s?)://([^/]*)/?");

  // Printable ASCII without a comma, because URLs are comma-separated in an HTTP header.
  private static final Pattern UNIX = Pattern.compile("(?i)unix(s?):([!-~&&[^,?#]]+)");

  private final boolean secure;
  private final String host;
  private final int port;
  private final @Nullable String socketPath;
  private final String text;
  private final String canonicalText;

  /**
   * Creates an {@code http} or {@code https} URL.
   *
   * @param secure whether the scheme is {@code https}
   * @param host a host name, or an IP address without brackets and with an optional {@code %zone}
   * @param port 0 to 65535; a listener on port 0 binds an ephemeral port
   * @throws IllegalArgumentException if the host or the port is invalid
   */
  public PeerUrl(boolean secure, String host, int port) {
    if (!isValid(host, port)) {
      throw new IllegalArgumentException(
          "peer URL: host \"%s\", port %d (expected: a name or an IP address, 0 to 65535)"
              .formatted(host, port));
    }
    int zone = host.indexOf('%');
    this.secure = secure;
    this.host =
        zone < 0
            ? host.toLowerCase(Locale.ROOT)
            : host.substring(0, zone).toLowerCase(Locale.ROOT) + host.substring(zone);
    this.port = port;
    this.socketPath = null;
    // The spelling of an address is preserved, because the ids of clusters are derived from it.
    this.text = (secure ? "https://" : "http://") + authority();
    String address = this.host.split("%", 2)[0];
    this.canonicalText =
        address.indexOf(':') < 0
            ? text
            : text.replace(
                "[" + address,
                "["
                    + NetUtil.bytesToIpAddress(
                        NetUtil.createByteArrayFromIpAddressString(address)));
  }

  private PeerUrl(PeerUrl endpoint, String socketPath, String text) {
    this.secure = endpoint.secure;
    this.host = endpoint.host;
    this.port = endpoint.port;
    this.socketPath = socketPath;
    this.text = text;
    this.canonicalText = text;
  }

  private static boolean isValid(String host, int port) {
    return port >= 0
        && port <= 65535
        && HOST.matcher(host).matches()
        && (host.indexOf(':') < 0 || NetUtil.isValidIpV6Address(host));
  }

  /**
   * Parses a URL such as {@code http://10.0.0.1:2380}, {@code https://[fe80::1%25eth0]:2380} (with
   * a zone as in RFC 6874) or {@code unix:///run/raft.sock}. White space around it is ignored.
   *
   * @throws IllegalArgumentException if the text is not a peer URL
   */
  public static PeerUrl parse(String text) {
    Matcher tcp = TCP.matcher(text.strip());
    Matcher unix = UNIX.matcher(text.strip());
    PeerUrl url = null;
    if (tcp.matches()) {
      url = parseAuthority(!tcp.group(1).isEmpty(), tcp.group(2));
    } else if (unix.matches()) {
      url = parseUnix(!unix.group(1).isEmpty(), unix.group(2));
    }
    if (url == null) {
      throw new IllegalArgumentException(
          "peer URL: \"" + text + "\" (expected: http[s]://host:port or unix[s]://path)");
    }
    return url;
  }

  private static @Nullable PeerUrl parseAuthority(boolean secure, String text) {
    Matcher authority = AUTHORITY.matcher(text);
    if (!authority.matches()) {
      return null;
    }
    String address = authority.group(1);
    String host = address == null ? authority.group(2) : address.replaceFirst("%25", "%");
    int port = Integer.parseInt(authority.group(3));
    return isValid(host, port) ? new PeerUrl(secure, host, port) : null;
  }

  private static @Nullable PeerUrl parseUnix(boolean secure, String afterScheme) {
    // The spelling is preserved, because etcd derives member ids from it.
    String text = (secure ? "unixs:" : "unix:") + afterScheme;
    String path;
    try {
      path = new URI(text).getSchemeSpecificPart().replaceFirst("^//", "");
    } catch (URISyntaxException e) {
      return null;
    }
    // Go reads a leading @ as Linux's abstract namespace, which the JDK does not support.
    if (path.endsWith("/")
        || path.startsWith("@")
        || path.chars().anyMatch(Character::isISOControl)) {
      return null;
    }
    // In a file name the digits need not be a valid port: etcd's tests append the process id.
    PeerUrl endpoint = parseAuthority(secure, path);
    if (endpoint == null) {
      endpoint = parseAuthority(secure, path.replaceFirst(":\\d+$", ":0"));
    }
    return new PeerUrl(
        endpoint == null ? new PeerUrl(secure, "localhost", 0) : endpoint, path, text);
  }

  /** Returns whether connections use TLS: the scheme is {@code https} or {@code unixs}. */
  public boolean secure() {
    return secure;
  }

  /**
   * Returns the host name or IP address, without brackets and in lower case except for an IPv6
   * zone. The server's certificate is verified against it. For a socket file whose name is not of
   * the form {@code host:port}, it is {@code localhost}.
   */
  public String host() {
    return host;
  }

  /** Returns the port, 0 to 65535; 0 for a socket file whose name has no valid port. */
  public int port() {
    return port;
  }

  /**
   * Returns the path of the socket file, absolute or relative to the working directory, or empty
   * for a TCP endpoint.
   */
  public Optional<String> socketPath() {
    return Optional.ofNullable(socketPath);
  }

  /**
   * Returns this TCP endpoint with another port.
   *
   * @throws IllegalArgumentException if the port is out of range
   * @throws IllegalStateException if this URL names a Unix domain socket
   */
  @CheckReturnValue
  public PeerUrl withPort(int port) {
    if (socketPath != null) {
      throw new IllegalStateException("peer URL: " + text + " (expected: http or https)");
    }
    return new PeerUrl(secure, host, port);
  }

  /** Returns host and port as in a {@code Host} header, with an IPv6 address in brackets. */
  public String authority() {
    return (host.indexOf(':') < 0 ? host : "[" + host.replace("%", "%25") + "]") + ":" + port;
  }

  /** Returns the URL in a form that {@link #parse} accepts. */
  @Override
  public String toString() {
    return text;
  }

  /**
   * Returns a text that equal URLs have in common. It has an IPv6 address as in RFC 5952.
   *
   * @hidden
   */
  @InternalApi
  public String canonicalText() {
    return canonicalText;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PeerUrl that && canonicalText.equals(that.canonicalText);
  }

  @Override
  public int hashCode() {
    return canonicalText.hashCode();
  }
}
