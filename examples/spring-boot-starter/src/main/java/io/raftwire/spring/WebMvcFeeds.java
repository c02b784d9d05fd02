// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.MethodParameter;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.core.task.VirtualThreadTaskExecutor;
import org.springframework.web.context.request.NativeWebRequest;
import org.springframework.web.context.request.async.WebAsyncTask;
import org.springframework.web.context.request.async.WebAsyncUtils;
import org.springframework.web.method.support.AsyncHandlerMethodReturnValueHandler;
import org.springframework.web.method.support.HandlerMethodReturnValueHandler;
import org.springframework.web.method.support.ModelAndViewContainer;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/**
 * Writes a {@link FeedResponse} on Spring MVC. Each one blocks a virtual thread, because a few
 * browsers that stall would occupy all threads with which Spring writes a {@code Flux}.
 */
final class WebMvcFeeds implements AsyncHandlerMethodReturnValueHandler, WebMvcConfigurer {

  private static final long NO_TIMEOUT = -1;

  private final WebFeeds subscribers;
  private final AsyncTaskExecutor threads = new VirtualThreadTaskExecutor("raftwire-feed-");

  WebMvcFeeds(WebFeeds subscribers) {
    this.subscribers = subscribers;
  }

  @Override
  public void addReturnValueHandlers(List<HandlerMethodReturnValueHandler> handlers) {
    handlers.add(this);
  }

  @Override
  public boolean supportsReturnType(MethodParameter type) {
    return FeedResponse.class.equals(type.getParameterType());
  }

  @Override
  public boolean isAsyncReturnValue(@Nullable Object value, MethodParameter type) {
    return value instanceof FeedResponse;
  }

  @Override
  public void handleReturnValue(
      @Nullable Object value,
      MethodParameter type,
      ModelAndViewContainer container,
      NativeWebRequest request)
      throws Exception {
    container.setRequestHandled(true);
    if (value instanceof FeedResponse feed) {
      var subscriber = subscribers.open(feed, request::getHeader, request::getParameter);
      var response = Objects.requireNonNull(request.getNativeResponse(HttpServletResponse.class));
      Runnable write = () -> write(subscriber, response);
      WebAsyncUtils.getAsyncManager(request)
          .startCallableProcessing(
              new WebAsyncTask<>(NO_TIMEOUT, threads, Executors.callable(write)), container);
    }
  }

  private static void write(WebFeeds.Subscriber subscriber, HttpServletResponse response) {
    try (Stream<byte[]> text = subscriber.text().toStream(1)) {
      Iterator<byte[]> events = text.iterator();
      // An error before the first event gets its status from the exception handlers.
      boolean any = events.hasNext();
      WebFeeds.HEADERS.forEach(response::setHeader);
      OutputStream out = response.getOutputStream();
      for (; any; any = events.hasNext()) {
        out.write(events.next());
        out.flush();
      }
    } catch (IOException _) {
      // The client has disconnected.
    }
  }
}
