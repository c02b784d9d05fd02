// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static io.raftwire.integration.testkit.ClusterFixture.get;
import static io.raftwire.integration.testkit.ClusterFixture.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.Peer;
import io.raftwire.PeerUrls;
import io.raftwire.RaftBinding;
import io.raftwire.RaftTransport;
import io.raftwire.RaftwireException;
import io.raftwire.integration.client.RaftGroupTest;
import io.raftwire.integration.testkit.HostFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.host.RaftHostBuilder;
import io.raftwire.raft.node.Membership;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.RaftNodeBuilder;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.spi.ForeignCluster;
import io.raftwire.raft.node.spi.ForeignNode;
import io.raftwire.raft.node.spi.LogAccess;
import io.raftwire.raft.node.spi.MemberFormat;
import io.raftwire.raft.node.spi.ProposalFormat;
import io.raftwire.raftpb.Message;
import io.raftwire.testing.TestCluster;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Calls every public method with a bad value in each position. A null must be refused. Another bad
 * value may be valid, but an error about it must name the parameter. No call may harm the node.
 */
@Timeout(180)
class ArgumentsTest extends HostFixture {
  private static final PeerUrls URLS = PeerUrls.of("http://other:2380");
  private static final String MALFORMED = "=:// ,";

  private final List<String> problems = new ArrayList<>();
  private final Map<Class<?>, Object> samples = new HashMap<>();

  ArgumentsTest() {
    samples.put(int.class, 1);
    samples.put(long.class, 7L);
    samples.put(boolean.class, true);
    samples.put(Object.class, 1L);
    samples.put(String.class, "http://other:2380");
    samples.put(MemberId.class, id(9));
    samples.put(ClusterId.class, ClusterId.of(9));
    samples.put(PeerUrls.class, URLS);
    samples.put(Duration.class, Duration.ofSeconds(1));
    samples.put(Set.class, Set.of());
    samples.put(Map.class, Map.of());
    samples.put(Publisher.class, Flux.empty());
    samples.put(LongFunction.class, (LongFunction<?>) position -> Flux.empty());
    samples.put(Message.class, Message.getDefaultInstance());
    samples.put(ReadConsistency.class, ReadConsistency.LINEARIZABLE);
    samples.put(StateMachine.class, new Sum());
    samples.put(Codec.class, Codec.LONG);
    samples.put(Codecs.class, RaftGroupTest.CODECS);
  }

  @BeforeEach
  void writeOnlyToTheTemporaryDirectory() {
    samples.put(Path.class, root.resolve("missing"));
  }

  @Test
  void aNodeAndItsTransport() {
    try (var cluster = new TestCluster<>(Sum::new, Codec.LONG, Codec.LONG).start(1)) {
      RaftNode<Long, Long, Sum> node = cluster.node(1);
      abuse(RaftNode.class, () -> node);
      abuse(Membership.class, node::membership);
      abuse(LogAccess.class, node::log);
      RaftTransport transport = cluster.transport(1);
      samples.put(RaftTransport.class, transport);
      transport.addPeer(id(8), URLS);
      abuse(Peer.class, () -> transport.peer(id(8)));
      abuse(RaftTransport.class, () -> transport);
      abuse(TestCluster.class, () -> cluster);

      assertThat(problems).isEmpty();
      assertThat(get(node.propose(1L))).isPositive();
    }
  }

  @Test
  void aBinding() {
    try (var cluster = new TestCluster<>(Sum::new, Codec.LONG, Codec.LONG).start(1)) {
      cluster.stop(1);
      samples.put(RaftTransport.class, cluster.transport(1));
      abuse(
          RaftBinding.class, () -> RaftBinding.bind(message -> Mono.empty(), cluster.transport(1)));

      assertThat(problems).isEmpty();
    }
  }

  @Test
  void aHost() {
    start(1);
    create(1, 1);
    abuse(RaftHost.class, () -> host(1));

    assertThat(problems).isEmpty();
    assertThat(add(1, 0, 1)).isEqualTo(1);
  }

  @Test
  void aHandleAndAClient() {
    start(1);
    create(1, 1);
    abuse(RaftGroup.class, () -> host(1).group(0));
    abuse(RaftClient.Builder.class, () -> RaftClient.builder(RaftGroupTest.CODECS));

    assertThat(problems).isEmpty();
  }

  @Test
  void theBuilders() {
    abuse(RaftHostBuilder.class, () -> builder(1));
    abuse(RaftNodeBuilder.class, () -> RaftNode.builder(id(1), new Sum(), Codec.LONG, Codec.LONG));

    assertThat(problems).isEmpty();
  }

  @Test
  void aForeignNode() {
    ForeignCluster cluster =
        new ForeignCluster(
            ClusterId.of(1),
            (ProposalFormat) sample(ProposalFormat.class),
            (MemberFormat) sample(MemberFormat.class),
            Map.of(),
            0,
            () -> Long.MAX_VALUE,
            null);
    ForeignNode<Long, Long, Sum> node =
        RaftNode.builder(id(1), new Sum(), Codec.LONG, Codec.LONG)
            .directory(root)
            .urls(URLS)
            .transport(network)
            .build(cluster);
    abuse(ForeignNode.class, () -> node);

    assertThat(problems).isEmpty();
    get(node.kill());
  }

  private <T> void abuse(Class<T> type, Supplier<? extends T> target) {
    Method[] methods = type.getMethods();
    Arrays.sort(methods, Comparator.comparing(Method::toString));
    for (Method method : methods) {
      if (!method.getDeclaringClass().getName().startsWith("io.raftwire")) {
        continue;
      }
      Parameter[] parameters = method.getParameters();
      for (int i = 0; i < parameters.length; i++) {
        for (Object bad : badValues(type, parameters[i])) {
          Object[] arguments = new Object[parameters.length];
          for (int other = 0; other < arguments.length; other++) {
            arguments[other] = other == i ? bad : sample(parameters[other]);
          }
          check(method, parameters[i], bad, call(method, target.get(), arguments));
        }
      }
    }
  }

  private void check(Method method, Parameter parameter, Object bad, Throwable error) {
    String message = error == null ? "" : String.valueOf(error.getMessage());
    // A builder's setting has the name of its method.
    boolean setter = method.getDeclaringClass().getSimpleName().endsWith("Builder");
    boolean named =
        Stream.of(parameter.getName(), setter ? method.getName() : parameter.getName())
            .anyMatch(name -> message.matches("(?s)(\\w+ )?" + name + "($|:.*| contains null)"));
    boolean refused =
        error instanceof NullPointerException || error instanceof IllegalArgumentException;
    boolean hasNull = bad == null || bad instanceof Set || bad instanceof Map;
    boolean valid =
        !hasNull
            && (error == null
                || error instanceof RaftwireException
                || error instanceof CompactedException);
    if (!valid && !(refused && named)) {
      problems.add(
          "%s.%s with %s = %s: %s%n"
              .formatted(
                  method.getDeclaringClass().getSimpleName(),
                  method.getName(),
                  parameter.getName(),
                  bad,
                  error));
    }
  }

  private static List<?> badValues(Class<?> owner, Parameter parameter) {
    Class<?> type = parameter.getType();
    if (parameter.getAnnotatedType().toString().contains("Nullable") || type == boolean.class) {
      return List.of();
    } else if (type == int.class) {
      // A cluster would try to start that many members.
      return List.of(Integer.MIN_VALUE, -1, 0, owner == TestCluster.class ? 0 : Integer.MAX_VALUE);
    } else if (type == long.class) {
      return List.of(Long.MIN_VALUE, -1L, 0L, Long.MAX_VALUE).stream()
          // Group 0 is the one that must survive.
          .filter(value -> value != 0 || owner != RaftHost.class)
          .toList();
    } else if (type == Duration.class) {
      return Arrays.asList(
          null,
          Duration.ZERO,
          Duration.ofSeconds(Long.MIN_VALUE),
          Duration.ofSeconds(Long.MAX_VALUE));
    } else if (type == String.class) {
      return Arrays.asList(null, "", MALFORMED);
    } else if (type == Set.class) {
      return Arrays.asList(null, Collections.singleton(null));
    } else if (type == Map.class) {
      return Arrays.asList(
          null, Collections.singletonMap(null, URLS), Collections.singletonMap(id(1), null));
    }
    return Collections.singletonList(null);
  }

  private Object sample(Parameter parameter) {
    if (parameter.getName().equals("hosts")) {
      return on(1);
    }
    return sample(parameter.getType());
  }

  private Object sample(Class<?> type) {
    if (samples.containsKey(type)) {
      return samples.get(type);
    }
    assertThat(type).as("a parameter type without a sample").isInterface();
    return Proxy.newProxyInstance(
        getClass().getClassLoader(),
        new Class<?>[] {type},
        (proxy, method, arguments) -> method.getReturnType() == boolean.class ? false : null);
  }

  /** Returns what a call throws or signals, or null. */
  private static Throwable call(Method method, Object target, Object[] arguments) {
    Object result;
    try {
      method.setAccessible(true);
      result = method.invoke(target, arguments);
    } catch (ReflectiveOperationException e) {
      return e.getCause();
    }
    if (!(result instanceof Publisher<?> publisher)) {
      return null;
    }
    // Some valid calls wait, such as one for an index that is never reached.
    return get(
        Flux.from(publisher)
            .take(Duration.ofMillis(100))
            .then(Mono.<Throwable>empty())
            .onErrorResume(Mono::just));
  }
}
