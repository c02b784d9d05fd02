// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import io.raftwire.raft.CompactedException;
import io.raftwire.raft.client.AccessDeniedException;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.CommandTooLargeException;
import io.raftwire.raft.client.InvalidRequestIdException;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.client.UnknownGroupException;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;

/** Maps failed requests to problem details. The application's own handlers take precedence. */
@RestControllerAdvice
final class RaftwireProblemDetails {

  @ExceptionHandler
  ProblemDetail failed(RequestException e) {
    int definite = e.reason() == RequestException.Reason.REJECTED ? 409 : 503;
    ProblemDetail problem = problem(e.isIndeterminate() ? 504 : definite, e);
    problem.setProperty("reason", e.reason().name());
    return problem;
  }

  @ExceptionHandler
  ProblemDetail rejected(CommandRejectedException e) {
    return problem(422, e);
  }

  @ExceptionHandler
  ProblemDetail denied(AccessDeniedException e) {
    return problem(403, e);
  }

  @ExceptionHandler
  ProblemDetail tooLarge(CommandTooLargeException e) {
    return problem(413, e);
  }

  @ExceptionHandler
  ProblemDetail invalid(InvalidRequestIdException e) {
    return problem(400, e);
  }

  @ExceptionHandler
  ProblemDetail unknown(UnknownGroupException e) {
    return problem(404, e);
  }

  @ExceptionHandler
  ProblemDetail gone(CompactedException e) {
    return problem(410, e);
  }

  private static ProblemDetail problem(int status, Exception e) {
    return ProblemDetail.forStatusAndDetail(HttpStatusCode.valueOf(status), e.getMessage());
  }
}
