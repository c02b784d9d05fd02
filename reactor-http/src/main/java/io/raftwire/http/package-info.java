// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * etcd's peer protocol (rafthttp) over Reactor Netty. The entry point is {@link
 * io.raftwire.http.RaftHttpTransport}.
 *
 * <p>Each package depends only on those in the rows below it, which {@code ArchitectureTest}
 * enforces:
 *
 * <pre>
 * this package                                the two transports, and their life cycle
 * link                                        the links between hosts of many groups
 * group                                       the requests of clients; Gate has their limits
 * peer                                        the channels to one member
 * stream, pipeline, snapshot, probe, control  the channels
 * server                                      endpoints, accepted connections, checks of a request
 * client                                      dialling, and the meaning of error responses
 * exchange                                    headers, timeouts, failures, the receive budget
 * member, inbound                             the state of a remote member; the queues to Raft
 * config                                      the settings
 * codec, lane, tls, ssl                       the wire format; send queues; certificates
 * </pre>
 */
@NullMarked
package io.raftwire.http;

import org.jspecify.annotations.NullMarked;
