// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.health;

import io.raftwire.examples.etcd.api.ApiContext;
import io.raftwire.examples.etcd.etcdserverpb.AlarmType;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.rpc.PlainResponse;
import io.raftwire.examples.etcd.store.apply.EtcdStore;
import io.raftwire.examples.etcd.store.mvcc.KvRead;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The HTTP handlers for health checks and {@code /version} (etcd's api/etcdhttp). */
public final class HealthHandlers {

  private final ApiContext context;
  private final boolean learnersServe;

  /**
   * Creates the handlers.
   *
   * @param learnersServe whether a learner reports itself as ready
   */
  public HealthHandlers(ApiContext context, boolean learnersServe) {
    this.context = context;
    this.learnersServe = learnersServe;
  }

  public Map<String, PlainResponse.Handler> handlers() {
    Map<String, PlainResponse.Handler> handlers = new HashMap<>();
    handlers.put("/version", call -> context.read(false, this::version));
    handlers.put("/health", this::health);
    put(handlers, "/livez", Map.of("serializable_read", read(false)));
    Map<String, Mono<String>> ready = new LinkedHashMap<>();
    ready.put("data_corruption", Mono.fromSupplier(this::corruption));
    ready.put("serializable_read", read(false));
    ready.put("linearizable_read", read(true));
    ready.put("non_learner", Mono.fromSupplier(this::learner));
    put(handlers, "/readyz", ready);
    return handlers;
  }

  private PlainResponse version(EtcdStore store) {
    String cluster = store.members().version();
    String storage = store.members().storageVersion();
    ObjectNode versions = JsonNodeFactory.instance.objectNode();
    versions
        .put("etcdserver", ApiContext.VERSION)
        .put("etcdcluster", cluster == null ? "not_decided" : cluster)
        .put("storage", storage == null ? "unknown" : storage);
    return PlainResponse.json(200, versions.toString());
  }

  private Mono<PlainResponse> health(Call call) {
    Map<String, List<String>> query = call.query();
    boolean serializable = query.getOrDefault("serializable", List.of()).contains("true");
    List<String> excluded = query.getOrDefault("exclude", List.of());
    return Mono.fromSupplier(() -> alarm(excluded))
        .filter(reason -> !reason.isEmpty())
        .switchIfEmpty(
            Mono.fromSupplier(
                () -> serializable || context.member().leader() != 0 ? "" : "RAFT NO LEADER"))
        .filter(reason -> !reason.isEmpty())
        .switchIfEmpty(read(!serializable).map(e -> e.isEmpty() ? "" : "RANGE ERROR:" + e))
        .map(HealthHandlers::health);
  }

  private String alarm(List<String> excluded) {
    return context.member().store().alarms().get(AlarmType.NONE).stream()
        .map(alarm -> alarm.getAlarm().name())
        .filter(alarm -> !excluded.contains(alarm))
        .map(alarm -> "ALARM " + alarm)
        .findFirst()
        .orElse("");
  }

  private static PlainResponse health(String reason) {
    ObjectNode health = JsonNodeFactory.instance.objectNode();
    health.put("health", Boolean.toString(reason.isEmpty())).put("reason", reason);
    return PlainResponse.json(reason.isEmpty() ? 200 : 503, health.toString());
  }

  /**
   * Registers one handler for a group of checks, and one for each check.
   *
   * @param checks the checks by name; each emits a failure reason, or an empty string on success
   */
  private static void put(
      Map<String, PlainResponse.Handler> handlers, String path, Map<String, Mono<String>> checks) {
    checks.forEach(
        (name, check) ->
            handlers.put(path + "/" + name, call -> run(call.query(), Map.of(name, check))));
    handlers.put(
        path,
        call -> {
          Map<String, List<String>> query = call.query();
          Map<String, Mono<String>> wanted = new LinkedHashMap<>(checks);
          wanted.keySet().removeAll(query.getOrDefault("exclude", List.of()));
          return run(query, wanted);
        });
  }

  private static Mono<PlainResponse> run(
      Map<String, List<String>> query, Map<String, Mono<String>> checks) {
    return Flux.fromIterable(checks.entrySet())
        .concatMap(
            check ->
                check
                    .getValue()
                    .map(
                        failure ->
                            failure.isEmpty()
                                ? "[+]" + check.getKey() + " ok\n"
                                : "[-]" + check.getKey() + " failed: " + failure + "\n"))
        .collect(Collectors.joining())
        .map(
            lines ->
                lines.contains("[-]")
                    ? PlainResponse.text(503, lines)
                    : PlainResponse.text(
                        200, (query.containsKey("verbose") ? lines : "") + "ok\n"));
  }

  private Mono<String> read(boolean linearizable) {
    KvRead.Options any = new KvRead.Options(0, 1);
    return context
        .read(
            linearizable,
            store -> {
              store.keys().range(ApiContext.FIRST_KEY, ApiContext.FIRST_KEY, any);
              return "";
            })
        .timeout(
            context.member().requestTimeout(),
            Mono.error(() -> new EtcdException(EtcdError.TIMEOUT)))
        .onErrorResume(error -> Mono.just(String.valueOf(error.getMessage())));
  }

  private String corruption() {
    return context.member().store().alarms().get(AlarmType.CORRUPT).isEmpty()
        ? ""
        : "alarm activated: CORRUPT";
  }

  private String learner() {
    return learnersServe || !context.member().isLearner() ? "" : "not supported for learner";
  }
}
