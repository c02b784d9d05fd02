// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.client.RaftHttpClientPort;
import io.raftwire.http.client.RaftHttpConnector;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.metrics.dashboard.RaftwireDashboard;
import io.raftwire.raft.admin.RaftAdmin;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.SimpleStateMachine;
import io.raftwire.testkit.Ports;
import io.raftwire.testkit.Retries;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.net.Socket;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.scheduler.Schedulers;
import reactor.netty.resources.LoopResources;

/** Needs a JVM of its own, in which no other test has started a shared thread. */
@Tag("long")
@Timeout(180)
class DeploymentTest {

  /** The application's loader has the classes with the prefix, and a server shares the others. */
  @ParameterizedTest
  @ValueSource(strings = {"io.raftwire.", "io.raftwire.metrics.node.DeploymentTest"})
  void whatHasStoppedKeepsNoClassLoaderAlive(String prefix, @TempDir Path root) throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String classes = System.getProperty("java.class.path");
    String server = Server.class.getName();
    assertThat(
            Program.run(
                java,
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:SoftRefLRUPolicyMSPerMB=0", // The JDK's caches refer to the classes softly.
                "-cp",
                classes,
                server,
                prefix,
                root.toString()))
        .contains("collected");
  }

  /** Deploys and undeploys the application. */
  static final class Server {
    public static void main(String[] args) throws Exception {
      // Three singletons of the shared libraries would keep the first application that uses them:
      // through this scheduler's evictor thread, through the stack trace of an exception that this
      // executor creates once, and through the listener that Netty 4.2's allocator gives to JFR.
      var unused = List.of(Schedulers.boundedElastic(), GlobalEventExecutor.INSTANCE);
      ByteBufAllocator.DEFAULT.buffer().release();
      // So would the stack trace with which Netty notes that a native transport is unavailable.
      System.out.println("native transport: " + LoopResources.hasNativeSupport());
      WeakReference<ClassLoader> loader = deploy(args[0], Path.of(args[1]));
      for (int i = 0; i < 30 && loader.get() != null; i++) {
        Thread.sleep(500); // Idle threads terminate by themselves.
        System.gc();
      }
      System.out.println(loader.get() == null ? "collected" : Thread.getAllStackTraces().keySet());
    }

    @SuppressWarnings("unchecked")
    private static WeakReference<ClassLoader> deploy(String prefix, Path root) throws Exception {
      List<URL> urls = new ArrayList<>();
      for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
        urls.add(Path.of(entry).toUri().toURL());
      }
      try (URLClassLoader loader =
          new URLClassLoader(urls.toArray(URL[]::new)) {
            @Override
            protected synchronized Class<?> loadClass(String name, boolean resolve)
                throws ClassNotFoundException {
              if (!name.startsWith(prefix)) {
                return super.loadClass(name, resolve);
              }
              Class<?> loaded = findLoadedClass(name);
              return loaded != null ? loaded : findClass(name);
            }
          }) {
        Thread.currentThread().setContextClassLoader(loader);
        Class<?> application = loader.loadClass(Application.class.getName());
        ((Consumer<Path>) application.getConstructor().newInstance()).accept(root);
        Thread.currentThread().setContextClassLoader(loader.getParent());
        return new WeakReference<>(loader);
      }
    }
  }

  /** Uses a node, a host, their transports and recorders, a client, an admin and a dashboard. */
  public static final class Application extends SimpleStateMachine<Long, Long, Long>
      implements Consumer<Path> {
    public Application() {
      super(0L, Codec.LONG);
    }

    @Override
    public Long apply(Long command, Context context) {
      return command;
    }

    @Override
    public void accept(Path root) {
      SimpleMeterRegistry meters = new SimpleMeterRegistry();
      String peers = Ports.freeUrl();
      String clients = Ports.freeUrl();
      var node =
          RaftNode.builder(MemberId.of(1), this, Codec.LONG, Codec.LONG)
              .directory(root.resolve("node"))
              .initialMembers("1=" + peers)
              .clientPort(RaftHttpClientPort.at(clients))
              .transport(RaftHttpTransport.factory())
              .recorder(RaftwireMetrics.of(meters))
              .build();
      node.start().then(node.found()).block();
      try (var dashboard = RaftwireDashboard.of(meters);
          var client =
              RaftClient.builder(Codecs.withoutQueries(Codec.LONG, Codec.LONG))
                  .urls(clients)
                  .connector(RaftHttpConnector.create())
                  .build()) {
        client.group(0).propose(1L).retryWhen(Retries.AFTER_PAUSE).block();
        fetch(dashboard.serve(0).resolve("cluster.json"));
        fetch(URI.create(peers + RaftHttpTransport.REPORT_PATH));
        RaftAdmin.connect(RaftHttpTransport.factory(), PeerUrls.of(peers), Duration.ofMinutes(1))
            .flatMap(admin -> admin.backup(root.resolve("backup"), Set.of(), bytes -> {}))
            .block();
      }
      node.stop().block();
      var host =
          RaftHost.builder(MemberId.of(1), group -> new Application(), Codec.LONG, Codec.LONG)
              .directory(root.resolve("host"))
              .initialMembers("1=" + peers)
              .url(peers)
              .replicas(1)
              .transport(HttpMultiplexTransport.factory(ClusterId.of(1), config -> {}))
              .recorder(RaftwireMetrics.ofHost(meters))
              .build();
      host.start().then(host.found()).then(host.createGroup(1)).then(host.stop()).block();
    }

    private static void fetch(URI uri) {
      try (var socket = new Socket(uri.getHost(), uri.getPort())) {
        socket
            .getOutputStream()
            .write(("GET " + uri.getPath() + " HTTP/1.0\r\n\r\n").getBytes(UTF_8));
        socket.getInputStream().readAllBytes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
