// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.serve;

import io.raftwire.raft.catalog.CatalogView;
import io.raftwire.raft.node.internal.proto.AdminEvent;
import io.raftwire.raft.node.internal.proto.AdminRequest;
import io.raftwire.raft.node.internal.proto.GroupReport;
import java.util.function.Consumer;
import java.util.function.Function;
import reactor.core.publisher.Flux;

/**
 * The parts of a host of many groups that admin requests use. From any thread.
 *
 * @param describe adds the host's own state to the report of its replica of the catalog
 * @param tasks runs the tasks that only a host has
 */
public record ManagedHost(
    CatalogView catalog,
    Consumer<GroupReport.Builder> describe,
    Function<AdminRequest, Flux<AdminEvent>> tasks) {}
