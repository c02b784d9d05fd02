// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.routes;

import io.raftwire.examples.etcd.api.ApiContext;
import io.raftwire.examples.etcd.api.Operations;
import io.raftwire.examples.etcd.api.cluster.ClusterReads;
import io.raftwire.examples.etcd.api.kv.KvService;
import io.raftwire.examples.etcd.api.kv.RangeStream;
import io.raftwire.examples.etcd.api.lease.LeaseService;
import io.raftwire.examples.etcd.api.watch.WatchStream;
import io.raftwire.examples.etcd.etcdserverpb.AuthStatusRequest;
import io.raftwire.examples.etcd.etcdserverpb.HashKVRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseLeasesRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import io.raftwire.examples.etcd.etcdserverpb.MemberListRequest;
import io.raftwire.examples.etcd.etcdserverpb.RangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.StatusRequest;
import io.raftwire.examples.etcd.etcdserverpb.WatchRequest;
import io.raftwire.examples.etcd.rpc.Method;
import java.util.List;

/** The read-only methods, which bypass the log. */
final class ReadMethods {

  private ReadMethods() {}

  static List<Method<?, ?>> of(ApiContext context, Operations operations, KvService keys) {
    LeaseService leases = new LeaseService(context, operations);
    ClusterReads cluster = new ClusterReads(context);
    return List.of(
        EtcdMethods.unary("KV/Range", RangeRequest.getDefaultInstance(), keys::range, "kv/range"),
        EtcdMethods.streaming(
            "KV/RangeStream",
            RangeRequest.getDefaultInstance(),
            new RangeStream(keys, context.settings().maxRequestBytes())::respond),
        EtcdMethods.streaming(
            "Watch/Watch",
            WatchRequest.getDefaultInstance(),
            (call, requests) -> WatchStream.serve(context, call, requests),
            "watch"),
        EtcdMethods.unary(
            "Lease/LeaseTimeToLive",
            LeaseTimeToLiveRequest.getDefaultInstance(),
            leases::timeToLive,
            "lease/timetolive",
            "kv/lease/timetolive"),
        EtcdMethods.unary(
            "Lease/LeaseLeases",
            LeaseLeasesRequest.getDefaultInstance(),
            leases::all,
            "lease/leases",
            "kv/lease/leases"),
        EtcdMethods.unary(
            "Cluster/MemberList",
            MemberListRequest.getDefaultInstance(),
            cluster::members,
            "cluster/member/list"),
        EtcdMethods.unary(
            "Maintenance/Status",
            StatusRequest.getDefaultInstance(),
            cluster::status,
            "maintenance/status"),
        EtcdMethods.unary(
            "Maintenance/HashKV",
            HashKVRequest.getDefaultInstance(),
            cluster::hash,
            "maintenance/hashkv"),
        EtcdMethods.unary(
            "Auth/AuthStatus",
            AuthStatusRequest.getDefaultInstance(),
            cluster::auth,
            "auth/status"));
  }
}
