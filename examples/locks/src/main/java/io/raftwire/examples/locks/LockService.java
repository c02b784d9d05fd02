// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.locks;

import io.raftwire.examples.locks.Command.Acquire;
import io.raftwire.examples.locks.Command.Release;
import io.raftwire.examples.locks.Command.Renew;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.RaftNode;
import java.util.Optional;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * One member of the lock service, and its HTTP API. Every member serves all requests.
 *
 * <p>The status 422 means that another owner holds the lock, or that the token no longer holds it.
 * The client should then wait, or stop its work. 503 and 504 mean that the member has no leader or
 * is stopping, and the client should retry on any member. After a 504, the request may have taken
 * effect.
 *
 * <p>An owner that repeats its acquisition gets the lock that it already holds. So each client
 * needs its own owner name, such as a UUID. Clients that wait are not served in order.
 *
 * <p>The service listens only on 127.0.0.1. For other addresses, its members need a secret, and its
 * API needs authentication, such as the tokens of the ledger sample.
 */
@SpringBootApplication
@RestController
public class LockService {

  private final RaftNode<Command, Lock, Locks> node;

  LockService(RaftNode<Command, Lock, Locks> node) {
    this.node = node;
  }

  /** Runs a member until it is stopped. The starter runs a node for the {@link Locks} bean. */
  public static void main(String[] args) {
    SpringApplication.run(LockService.class, args);
  }

  @PostMapping("/init")
  Mono<Void> init() {
    return node.found();
  }

  @PostMapping("/locks/{name}")
  Mono<Lock> acquire(@PathVariable String name, @RequestParam String owner, @RequestParam int ttl) {
    return node.propose(new Acquire(name, owner, checkTtl(ttl)));
  }

  /**
   * Waits until the lock is available, and acquires it. If another client is faster, it starts a
   * new watch: the old one could omit that client's whole turn, and so never emit again.
   */
  @PostMapping("/locks/{name}/wait")
  Mono<Lock> await(@PathVariable String name, @RequestParam String owner, @RequestParam int ttl) {
    Acquire acquire = new Acquire(name, owner, checkTtl(ttl));
    return node.watch(locks -> locks.isAvailable(name, owner))
        .any(available -> available)
        .flatMap(available -> node.propose(acquire))
        .retryWhen(Retry.indefinitely().filter(CommandRejectedException.class::isInstance));
  }

  @PutMapping("/locks/{name}")
  Mono<Lock> renew(@PathVariable String name, @RequestParam long token, @RequestParam int ttl) {
    return node.propose(new Renew(name, token, checkTtl(ttl)));
  }

  @DeleteMapping("/locks/{name}")
  Mono<Lock> release(@PathVariable String name, @RequestParam long token) {
    return node.propose(new Release(name, token));
  }

  /**
   * Streams the holder now and after each change. A free lock is {@code null}. If this member stops
   * or loses its cluster, the stream completes, and the client reconnects.
   */
  @GetMapping(path = "/locks/{name}", produces = MediaType.TEXT_EVENT_STREAM_VALUE)
  Flux<Optional<Lock>> watch(@PathVariable String name) {
    return node.watch(locks -> locks.holder(name)).onErrorComplete(RequestException.class);
  }

  private static int checkTtl(int ttl) {
    if (ttl < 1) {
      throw new ResponseStatusException(
          HttpStatus.BAD_REQUEST, "ttl: " + ttl + " (expected: at least 1 second)");
    }
    return ttl;
  }
}
