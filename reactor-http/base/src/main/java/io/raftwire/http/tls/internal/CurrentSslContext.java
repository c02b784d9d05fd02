// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls.internal;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/**
 * Delegates to the context that is current when a connection is opened. This allows certificates to
 * be reloaded although servers and clients keep the context they were configured with.
 */
public class CurrentSslContext extends SslContext {

  // What the JDK puts into a record of TLS 1.3. Netty would copy the rest of a larger piece.
  private static final int JDK_RECORD_BYTES = 16 * 1024 - 17;

  private final Supplier<SslContext> current;

  /** Creates a context that asks the supplier on every call. */
  public CurrentSslContext(Supplier<SslContext> current) {
    this.current = current;
  }

  @Override
  public boolean isClient() {
    return current.get().isClient();
  }

  @Override
  public List<String> cipherSuites() {
    return current.get().cipherSuites();
  }

  @Override
  @SuppressWarnings("deprecation") // The type is deprecated, but Netty's method is abstract.
  public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
    return current.get().applicationProtocolNegotiator();
  }

  @Override
  public SSLSessionContext sessionContext() {
    return current.get().sessionContext();
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator) {
    return current.get().newEngine(allocator);
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator, String host, int port) {
    return current.get().newEngine(allocator, host, port);
  }

  // OpenSSL contexts create their own, faster handlers.

  @Override
  protected SslHandler newHandler(ByteBufAllocator allocator, boolean startTls) {
    return tune(current.get().newHandler(allocator));
  }

  @Override
  protected SslHandler newHandler(
      ByteBufAllocator allocator, String host, int port, boolean startTls) {
    return tune(current.get().newHandler(allocator, host, port));
  }

  private static SslHandler tune(SslHandler handler) {
    if (!(handler.engine() instanceof ReferenceCountedOpenSslEngine)) {
      handler.setWrapDataSize(JDK_RECORD_BYTES);
      handler.setCumulator(CurrentSslContext::cumulateOnHeap);
    }
    return handler;
  }

  // The JDK decrypts a direct buffer in steps of 512 bytes, which costs more than this copy.
  private static ByteBuf cumulateOnHeap(ByteBufAllocator allocator, ByteBuf rest, ByteBuf read) {
    try {
      ByteBuf all = allocator.heapBuffer(rest.readableBytes() + read.readableBytes());
      all.writeBytes(rest).writeBytes(read);
      rest.release();
      return all;
    } finally {
      read.release();
    }
  }
}
