// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.routes;

import io.raftwire.examples.etcd.api.ApiContext;
import io.raftwire.examples.etcd.api.ApiSettings;
import io.raftwire.examples.etcd.api.LocalMember;
import io.raftwire.examples.etcd.api.Operations;
import io.raftwire.examples.etcd.api.auth.AuthService;
import io.raftwire.examples.etcd.api.cluster.ClusterService;
import io.raftwire.examples.etcd.api.concurrency.ElectionService;
import io.raftwire.examples.etcd.api.concurrency.LockService;
import io.raftwire.examples.etcd.api.concurrency.WaitQueues;
import io.raftwire.examples.etcd.api.health.HealthHandlers;
import io.raftwire.examples.etcd.api.health.HealthService;
import io.raftwire.examples.etcd.api.kv.KvService;
import io.raftwire.examples.etcd.api.lease.LeaseService;
import io.raftwire.examples.etcd.api.maintenance.MaintenanceService;
import io.raftwire.examples.etcd.api.watch.WatchService;
import io.raftwire.examples.etcd.rpc.Method;
import io.raftwire.examples.etcd.rpc.Routes;
import java.util.List;
import java.util.stream.Stream;

/**
 * Assembles etcd's client API (v3rpc/grpc.go). A call passes the {@link LeaderCheck}, the {@link
 * LearnerCheck} and {@link AccessControl}, and then reaches its service.
 */
public final class ApiRoutes {

  private ApiRoutes() {}

  /** Returns the routes of a full member. */
  public static Routes forMember(LocalMember member, Operations operations, ApiSettings settings) {
    ApiContext context = new ApiContext(member, settings);
    return services(context, operations, false)
        .intercept(new LearnerCheck(context)::intercept)
        .intercept(new LeaderCheck(member)::intercept);
  }

  /** Returns the routes of a read-only replica, which serves reads although it is a learner. */
  public static Routes forReplica(LocalMember member) {
    ApiContext context = new ApiContext(member, ApiSettings.DEFAULT);
    return services(context, new ReadOnlyOperations(member), true)
        .intercept(new LeaderCheck(member)::intercept);
  }

  private static Routes services(ApiContext context, Operations operations, boolean learnersServe) {
    KvService keys = new KvService(context, operations);
    LeaseService leases = new LeaseService(context, operations);
    WatchService watches = new WatchService(context);
    WaitQueues queues = new WaitQueues(keys, leases, watches);
    List<Method<?, ?>> methods =
        Stream.of(
                keys.methods(),
                watches.methods(),
                leases.methods(),
                new ClusterService(context, operations).methods(),
                new MaintenanceService(context, operations).methods(),
                new AuthService(context, operations).methods(),
                new LockService(queues, keys).methods(),
                new ElectionService(context, queues).methods(),
                HealthService.methods())
            .flatMap(List::stream)
            .toList();
    return new Routes(
            context.settings().maxMessageBytes(),
            methods,
            new HealthHandlers(context, learnersServe).handlers())
        .guardedBy(new AccessControl(context));
  }
}
