// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.netty;

import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import io.raftwire.LinkException;
import io.raftwire.LinkFailure;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.PeerChannel;
import io.raftwire.internal.linkage.Linkage;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.file.FileSystemException;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/**
 * Converts exceptions of Netty and the codecs to {@link LinkFailure}s, by type and never by
 * message.
 */
public final class Failures {

  private static final int MAX_PUBLIC_CHARS = 300;

  // A word with a file separator, unless it is a URL.
  private static final Pattern PATH = Pattern.compile("(?<!\\S)(?!\\S*://)\\S*[/\\\\]\\S*");

  private Failures() {}

  /** Returns the link failure that corresponds to an exception. */
  public static LinkFailure of(PeerChannel channel, String action, Throwable failure) {
    if (failure instanceof LinkException link) {
      return link.failure();
    }
    // Netty's decoders wrap TLS exceptions, including alerts from the peer.
    Throwable cause =
        failure instanceof DecoderException && failure.getCause() instanceof SSLException tls
            ? tls
            : failure;
    return new LinkFailure(channel, action, reason(cause), text(cause), failure);
  }

  /** Returns a one-line description of an exception. */
  public static String text(Throwable cause) {
    if (cause instanceof NotSslRecordException) {
      return "received data is not TLS"; // The exception's message is a hex dump of the data.
    }
    // OpenSSL's message is generic, and the JDK's repeats that of its cause.
    Throwable source = cause instanceof SSLException ? root(cause) : Linkage.explain(cause);
    String text = source.getMessage();
    return text == null ? source.getClass().getSimpleName() : firstLine(text);
  }

  /** Returns a short description without local paths, for a response to a remote client. */
  public static String publicText(Throwable cause) {
    Throwable root = root(cause);
    if (root instanceof FileSystemException file) {
      return Objects.requireNonNullElse(file.getReason(), root.getClass().getSimpleName());
    }
    return PATH.matcher(printable(text(cause))).replaceAll("<path>");
  }

  /** Shortens a text that may quote a remote client, and replaces its control characters. */
  public static String printable(String text) {
    return text.substring(0, Math.min(text.length(), MAX_PUBLIC_CHARS)).replaceAll("\\p{Cc}", " ");
  }

  private static Throwable root(Throwable failure) {
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return root;
  }

  private static Reason reason(Throwable cause) {
    // Netty's timeouts for connecting and for the handshake are subclasses of these.
    if (cause instanceof ConnectException
        || cause instanceof NoRouteToHostException
        || cause instanceof UnknownHostException
        || cause instanceof SSLException) {
      return Reason.CONNECT;
    }
    if (cause instanceof TimeoutException) {
      return Reason.READ_IDLE;
    }
    return cause instanceof IOException ? Reason.BROKEN : Reason.PROTOCOL;
  }

  private static String firstLine(String text) {
    int end = text.indexOf('\n');
    return end < 0 ? text : text.substring(0, end);
  }
}
