// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics;

import io.micrometer.common.docs.KeyName;
import io.micrometer.observation.Observation;
import io.micrometer.observation.docs.ObservationDocumentation;

/**
 * The observations that a recorder creates when it has an {@code ObservationRegistry}.
 *
 * <p>The parent of a proposal or a read is the observation in the Reactor context, under the key
 * {@code micrometer.observation}, or else that of the subscribing thread. A host's handle changes
 * threads, so give it the parent in the Reactor context.
 *
 * <p>The tag {@code outcome} of a proposal or a read is {@code success}, {@code cancelled}, {@code
 * rejected}, {@code error}, or a {@code RequestException.Reason} in lower case. A read also has the
 * tag {@code consistency}. {@link #CALL} and {@link #SERVE} have {@code channel}, {@code kind} and
 * {@code outcome}. No tag contains a command, a result, a request id or a group, but a failed
 * observation has the exception with its message.
 *
 * <p>Handlers receive {@link #COMMIT} on the Raft thread and {@link #APPLY} on the state machine's
 * thread, so they must not block. An exception of a handler is logged, and does not affect the
 * request.
 */
public enum RaftwireObservation implements ObservationDocumentation {
  /**
   * A message or snapshot POST, from the creation of the request to its response or failure. Its
   * context is a {@code SenderContext}, so that a tracer can add its headers.
   */
  REQUEST("raftwire.request"),
  /**
   * One attempt of a client or a host to send a request to a group, until its first response. The
   * outcome of a failure may be a {@code GroupResponse.Status} in lower case, such as {@code
   * no_leader}. Its context is a {@code SenderContext}. A ping has no observation.
   */
  CALL("raftwire.call"),
  /** The other end of a {@link #CALL}. Its context is a {@code ReceiverContext}. */
  SERVE("raftwire.serve"),
  /**
   * One subscription to a node's {@code propose}, with the events commit and apply. A retry is a
   * new observation, and each event goes to the one that is subscribed at that time. A repeated
   * request id has no event apply. Each attempt of a command of {@code proposeAll} is one too.
   */
  PROPOSE("raftwire.propose"),
  /** One subscription to a node's {@code read}, with the event apply before the query runs. */
  READ("raftwire.read");

  /** The value of {@link RaftwireTag#REASON} for a successful request. */
  static final String NO_REASON = "none";

  /** The event of {@link #PROPOSE} at which its command is committed. */
  public static final Observation.Event COMMIT = Observation.Event.of("commit");

  /** The event of {@link #PROPOSE} at which its command has been applied. */
  public static final Observation.Event APPLY = Observation.Event.of("apply");

  private final String observationName;

  RaftwireObservation(String observationName) {
    this.observationName = observationName;
  }

  @Override
  public String getName() {
    return observationName;
  }

  @Override
  public KeyName[] getLowCardinalityKeyNames() {
    return switch (this) {
      case REQUEST -> new KeyName[] {RaftwireTag.PEER, RaftwireTag.CHANNEL, RaftwireTag.REASON};
      case CALL, SERVE ->
          new KeyName[] {RaftwireTag.CHANNEL, RaftwireTag.KIND, RaftwireTag.OUTCOME};
      case PROPOSE -> new KeyName[] {RaftwireTag.OUTCOME};
      case READ -> new KeyName[] {RaftwireTag.CONSISTENCY, RaftwireTag.OUTCOME};
    };
  }

  @Override
  public Observation.Event[] getEvents() {
    return switch (this) {
      case REQUEST, CALL, SERVE -> new Observation.Event[0];
      case PROPOSE -> new Observation.Event[] {COMMIT, APPLY};
      case READ -> new Observation.Event[] {APPLY};
    };
  }
}
