// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * An in-process etcd cluster for tests, and etcd's error codes.
 *
 * <h2>The public API</h2>
 *
 * <ul>
 *   <li>{@code EtcdCluster}, {@code EtcdExtension} and {@code server.Faults} are a cluster for
 *       tests, its JUnit extension, and its fault injection.
 *   <li>{@code server.EtcdServer} and {@code ServerConfig} are an embedded member and its settings.
 *   <li>{@code server.EtcdReplica} and {@code ReplicaConfig} are a read-only replica of any etcd
 *       cluster, and its settings.
 *   <li>{@code server.AuthTokens} selects simple tokens or JWTs, for a member or a replica.
 *   <li>{@code client.EtcdClient}, {@code rpc.client.GrpcChannel} and {@code GrpcClient} are a
 *       client, in process or over the network.
 *   <li>{@code rpc.client.RefusedException} reports a rejected call, {@code
 *       server.ReplicaException} a replica that cannot serve, and {@code
 *       store.backend.BackendException} a damaged store.
 * </ul>
 *
 * <p>These classes use etcd's protobuf messages. Every other class is internal, even if it is
 * {@code public} for another package.
 *
 * <h2>The layers</h2>
 *
 * <p>Each package imports only from the rows below it, and the store and {@code rpc} do not know
 * each other. {@code ArchitectureTest} enforces that. The counterparts in etcd's {@code server/}
 * are in parentheses.
 *
 * <pre>
 * cli                   flags, the configuration file, signals (etcdmain)
 * this package          EtcdCluster, EtcdExtension
 * server                a member or a replica (embed, etcdserver)
 * console, metrics, v2  the status page; /metrics; with --enable-v2, the v2 API over the same keys
 * api                   a package per service; routes assembles and guards them (api/v3rpc)
 * replication           the Raft node with its state machine, and proposals (etcdserver/raft.go)
 * store                 apply, mvcc, lease, auth, the SQLite backend (apply, storage, lease, auth)
 * client, rpc           the Reactor client; gRPC and its JSON gateway on Reactor Netty
 * protocol              errors, the decoding of messages, and Go's quirks
 * </pre>
 *
 * <h2>The path of one put</h2>
 *
 * <ol>
 *   <li>{@code rpc.server.ApiServer} routes the HTTP/2 stream to {@code rpc.grpc.GrpcExchange},
 *       which decodes the request on the event loop.
 *   <li>{@code api.routes.AccessControl} admits the call, and {@code api.kv.KvService} passes it to
 *       {@code api.RequestProposer}.
 *   <li>That validates the request, and adds the caller's identity.
 *   <li>{@code replication.Requests} checks the quotas, and proposes the entry to the {@code
 *       RaftNode}.
 *   <li>The node replicates it, and commits it once a majority has it in the write-ahead log.
 *   <li>On each member's apply thread, {@code replication.EtcdStateMachine} passes it to {@code
 *       store.apply.EtcdStore}.
 *   <li>{@code store.apply.Applier} checks alarms and permissions, and {@code KvRequests} writes a
 *       new revision to {@code store.mvcc.KvStore}.
 *   <li>That updates the key index, notifies the watches, and buffers the record in {@code
 *       store.backend}.
 *   <li>The result completes the proposal's {@code Mono}, and {@code GrpcExchange} sends the
 *       response.
 *   <li>{@code replication.StoreWriter} later commits the backend; until then, the log has the
 *       entry.
 * </ol>
 */
@NullMarked
package io.raftwire.examples.etcd;

import org.jspecify.annotations.NullMarked;
