// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.maintenance;

import io.raftwire.examples.etcd.api.ApiContext;
import io.raftwire.examples.etcd.api.Operations;
import io.raftwire.examples.etcd.etcdserverpb.DowngradeRequest;
import io.raftwire.examples.etcd.etcdserverpb.DowngradeResponse;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.membershippb.DowngradeInfoSetRequest;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdError.Status;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.rpc.GrpcException;
import io.raftwire.examples.etcd.store.apply.EtcdStore;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import reactor.core.publisher.Mono;

/**
 * Validates, enables or cancels a downgrade of the cluster to the previous minor version (etcd's
 * version/version.go).
 */
final class Downgrades {

  /** A semantic version. As in etcd, the patch is optional and leading zeros are allowed. */
  private static final Pattern VERSION =
      Pattern.compile("0*(\\d{1,18})\\.0*(\\d{1,18})(\\.\\d+([-+][0-9A-Za-z.+-]*)?)?");

  private final ApiContext context;
  private final Operations operations;

  Downgrades(ApiContext context, Operations operations) {
    this.context = context;
    this.operations = operations;
  }

  Mono<DowngradeResponse> handle(Call call, DowngradeRequest request) {
    return context
        .read(true, store -> checked(store, request))
        .filter(change -> request.getAction() != DowngradeRequest.DowngradeAction.VALIDATE)
        // As in etcd, cancelling succeeds even if no downgrade is in progress.
        .filter(change -> change.getEnabled() != isEnabled())
        .flatMap(
            change ->
                operations.propose(
                    InternalRaftRequest.newBuilder().setDowngradeInfoSet(change).build()))
        .then(Mono.fromSupplier(this::response));
  }

  private DowngradeInfoSetRequest checked(EtcdStore store, DowngradeRequest request) {
    switch (request.getAction()) {
      case VALIDATE, ENABLE -> {
        Matcher target = parse(request.getVersion(), EtcdError.WRONG_DOWNGRADE_VERSION_FORMAT);
        Matcher now =
            parse(String.valueOf(store.members().version()), EtcdError.CLUSTER_VERSION_UNAVAILABLE);
        if (!target.group(1).equals(now.group(1))
            || Long.parseLong(target.group(2)) != Long.parseLong(now.group(2)) - 1) {
          throw new EtcdException(EtcdError.INVALID_DOWNGRADE_TARGET_VERSION);
        }
        if (isEnabled()) {
          throw new EtcdException(EtcdError.DOWNGRADE_IN_PROCESS);
        }
        return DowngradeInfoSetRequest.newBuilder()
            .setEnabled(true)
            .setVer(target.group(1) + "." + target.group(2) + ".0")
            .build();
      }
      case CANCEL -> {
        return DowngradeInfoSetRequest.getDefaultInstance();
      }
      default -> throw new GrpcException(Status.UNKNOWN, "etcdserver: unknown method");
    }
  }

  private boolean isEnabled() {
    return context.member().store().members().downgrade().getEnabled();
  }

  private static Matcher parse(String version, EtcdError ifNone) {
    Matcher parts = VERSION.matcher(version);
    if (!parts.matches()) {
      throw new EtcdException(ifNone);
    }
    return parts;
  }

  private DowngradeResponse response() {
    Matcher cluster =
        parse(
            String.valueOf(context.member().store().members().version()),
            EtcdError.CLUSTER_VERSION_UNAVAILABLE);
    return DowngradeResponse.newBuilder()
        .setHeader(context.header())
        .setVersion(cluster.group(1) + "." + cluster.group(2))
        .build();
  }
}
