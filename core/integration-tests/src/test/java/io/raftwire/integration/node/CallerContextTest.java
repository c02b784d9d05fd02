// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.context.ContextRegistry;
import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.testing.TestCluster;
import java.io.File;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Hooks;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Nothing of a caller reaches the node's threads, and nothing of a stopped node stays behind. */
@Isolated("It installs global hooks.")
class CallerContextTest extends ClusterFixture {

  private final ThreadLocal<String> tenant = new ThreadLocal<>();
  private final Set<String> seen = ConcurrentHashMap.newKeySet();

  @Test
  void onlyASubscriberSeesItsContext() {
    Hooks.enableAutomaticContextPropagation();
    ContextRegistry.getInstance().registerThreadLocalAccessor("tenant", tenant);
    try {
      cluster.start(1);
      cluster.stateMachine(1).beforeApply = () -> seen.add("apply: " + tenant.get());
      List<Function<String, Mono<?>>> requests =
          List.of(
              own -> node(1).propose(1L),
              own -> node(1).propose(own, 1L),
              own -> node(1).proposeAll(Mono.just(1L)).last(),
              own -> node(1).read(sum -> seen.add("query: " + tenant.get())),
              own -> node(1).snapshot(),
              own -> node(1).clusterStatus(),
              own -> node(1).membership().addLearner(id(1), cluster.urls(2)).onErrorComplete());

      get(
          Flux.range(0, 200)
              .flatMap(
                  i ->
                      Mono.defer(() -> requests.get(i % requests.size()).apply("t" + i))
                          .doOnTerminate(
                              () -> seen.add("subscriber: " + ("t" + i).equals(tenant.get())))
                          .contextWrite(context -> context.put("tenant", "t" + i)),
                  16)
              .then());

      assertThat(seen).containsExactlyInAnyOrder("apply: null", "query: null", "subscriber: true");
    } finally {
      ContextRegistry.getInstance().removeThreadLocalAccessor("tenant");
      Hooks.disableAutomaticContextPropagation();
    }
  }

  @Test
  void aThreadInheritsNothingFromTheCallerThatStartsIt() throws Exception {
    ThreadLocal<String> inheritable = new InheritableThreadLocal<>();
    cluster.start(1).stop(1);
    RaftNode<Long, Long, Sum> node = cluster.create(1, builder -> {});
    Thread caller =
        new Thread(
            () -> {
              inheritable.set("the caller's");
              get(node.start());
            });
    caller.setContextClassLoader(new ClassLoader() {});
    caller.start();
    caller.join();

    assertThat(get(node.<String>read(sum -> String.valueOf(inheritable.get())))).isEqualTo("null");
    assertThat(get(node.<ClassLoader>read(sum -> Thread.currentThread().getContextClassLoader())))
        .isSameAs(Thread.currentThread().getContextClassLoader());
  }

  @Test
  @Tag("long")
  void aStoppedNodeKeepsNoClassLoaderAlive() throws Exception {
    // A thread of a shared scheduler keeps the loader of the application that first uses it.
    for (var shared : List.of(Schedulers.single(), Schedulers.boundedElastic())) {
      get(Mono.just(1).subscribeOn(shared));
    }
    WeakReference<ClassLoader> loader = deployAndUndeploy();

    await(
        () -> {
          clearSoftReferences();
          return loader.get() == null;
        });
  }

  // The JDK's caches refer to the classes softly. Only a lack of memory is sure to clear those.
  private static void clearSoftReferences() {
    assertThatThrownBy(() -> ByteBuffer.allocate(Integer.MAX_VALUE - 8))
        .isInstanceOf(OutOfMemoryError.class);
  }

  /** Runs a node in a loader of its own, and shares Reactor with it, as a server may do. */
  private static WeakReference<ClassLoader> deployAndUndeploy() throws Exception {
    List<URL> urls = new ArrayList<>();
    for (String property : List.of("java.class.path", "jdk.module.path")) {
      for (String entry : System.getProperty(property, "").split(File.pathSeparator, -1)) {
        urls.add(Path.of(entry).toUri().toURL());
      }
    }
    urls.add(Application.class.getProtectionDomain().getCodeSource().getLocation());
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    try (URLClassLoader loader =
        new URLClassLoader(urls.toArray(URL[]::new), CallerContextTest.class.getClassLoader()) {
          @Override
          protected synchronized Class<?> loadClass(String name, boolean resolve)
              throws ClassNotFoundException {
            if (!name.startsWith("io.raftwire.")) {
              return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : findClass(name);
          }
        }) {
      Thread.currentThread().setContextClassLoader(loader);
      Object application =
          loader.loadClass(Application.class.getName()).getConstructor().newInstance();
      assertThat(((Callable<?>) application).call()).isSameAs(loader);
      return new WeakReference<>(loader);
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }

  /** Writes, reads and takes a snapshot, and returns the loader of the node's classes. */
  public static final class Application implements Callable<ClassLoader> {
    @Override
    public ClassLoader call() {
      try (var cluster = new TestCluster<>(Sum::new, Codec.LONG, Codec.LONG).start(1)) {
        RaftNode<Long, Long, Sum> node = cluster.node(1);
        node.propose("id", 1L).then(node.read(Sum::value)).then(node.snapshot()).block();
        return node.getClass().getClassLoader();
      }
    }
  }
}
