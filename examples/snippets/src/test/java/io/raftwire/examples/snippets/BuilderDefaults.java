// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.snippets;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.SnapshotStore;
import io.raftwire.TransportRecorder;
import io.raftwire.group.ClientRecorder;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.client.RaftHttpClientPort;
import io.raftwire.http.client.RaftHttpConnector;
import io.raftwire.http.client.internal.Gate;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.internal.TransportThreads;
import io.raftwire.metrics.MicrometerRecorder;
import io.raftwire.raft.MemoryStorage;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.driver.DriverRecorder;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.AbstractRaftBuilder;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.internal.membership.InitialMembers;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.spi.HostRecorder;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the default of each setting from the code, as text. A setting is a public method that
 * returns its builder. Builders have no getters, so this reads the field of the same name.
 */
final class BuilderDefaults {

  private static final String NONE = "none";
  private static final String REQUIRED = "required";
  private static final Path PEM = Path.of("peer.pem");

  /** The settings whose field has another name. */
  private static final Map<String, String> FIELDS =
      Map.of(
          "url", "urls",
          "join", "seeds",
          "groupType", "types",
          "allowedCommonNames", "commonNames",
          "allowedHostNames", "hostNames",
          "configure", "settings");

  /** The values that stand for a setting that is not set. */
  private static final List<Object> UNSET =
      List.of(
          "",
          OptionalLong.empty(),
          InitialMembers.NONE,
          NodeRecorder.NONE,
          HostRecorder.NONE,
          TransportRecorder.noop(),
          SnapshotStore.refusing(),
          Map.of(),
          DriverRecorder.NONE,
          ClientRecorder.NONE,
          TransportThreads.CLIENT_TIMER,
          ObservationRegistry.NOOP);

  private BuilderDefaults() {}

  static Map<String, String> node() throws ReflectiveOperationException {
    return nodeOrHost(
        RaftNode.builder(new Fixture.Sum(), Codec.LONG, Codec.LONG),
        omitted -> {
          var builder = RaftNode.builder(new Fixture.Sum(), Codec.LONG, Codec.LONG);
          if (!omitted.equals("transport")) {
            builder.transport(RaftHttpTransport.factory());
          }
          return locate(builder, omitted).build();
        });
  }

  static Map<String, String> host() throws ReflectiveOperationException {
    return nodeOrHost(
        RaftHost.builder(group -> new Fixture.Sum(), Codec.LONG, Codec.LONG),
        omitted -> {
          var builder = RaftHost.builder(group -> new Fixture.Sum(), Codec.LONG, Codec.LONG);
          if (!omitted.equals("transport")) {
            builder.transport(HttpMultiplexTransport::create);
          }
          return locate(builder, omitted).build();
        });
  }

  static Map<String, String> transport() throws ReflectiveOperationException {
    return of(RaftHttpConfig.builder(MemberId.of(1), ClusterId.of(1)));
  }

  static Map<String, String> tls() throws ReflectiveOperationException {
    return of(PeerTls.fromPem(PEM, PEM));
  }

  static Map<String, String> metrics() throws ReflectiveOperationException {
    return of(MicrometerRecorder.builder(new SimpleMeterRegistry()));
  }

  static Map<String, String> driver() throws ReflectiveOperationException {
    return of(
        RaftDriver.builder(MemberId.of(1), new MemoryStorage()),
        Map.of("config", "customizer", "snapshotCatchUpEntries", "catchUpEntries"));
  }

  static Map<String, String> clientPort() throws ReflectiveOperationException {
    Map<String, String> defaults = of(RaftHttpClientPort.builder("http://127.0.0.1:2379"));
    // The port replaces 0 when it is bound.
    defaults.replace("memoryBytes", "0", Long.toString(Gate.defaultBytes(0)));
    return defaults;
  }

  static Map<String, String> client() throws ReflectiveOperationException {
    var builder = RaftClient.builder(Codecs.withoutQueries(Codec.LONG, Codec.LONG));
    Map<String, String> defaults = of(builder, Map.of("environment", "scheduler"));
    assertThatIllegalArgumentException()
        .isThrownBy(builder::build)
        .withMessageStartingWith("urls: not set");
    assertThatIllegalArgumentException()
        .isThrownBy(builder.urls("http://127.0.0.1:2379")::build)
        .withMessageStartingWith("connector: not set");
    defaults.putAll(Map.of("urls", REQUIRED, "connector", REQUIRED));
    return defaults;
  }

  static Map<String, String> connector() throws ReflectiveOperationException {
    return of(RaftHttpConnector.builder(), Map.of("loopResources", "loops"));
  }

  /** Reads the starter's sources, because Spring is not on this module's class path. */
  static Map<String, String> starter() throws IOException, ReflectiveOperationException {
    Path sources =
        Documents.ROOT.resolve("examples/spring-boot-starter/src/main/java/io/raftwire/spring");
    String record = Files.readString(sources.resolve("RaftwireProperties.java"));
    String settings = Files.readString(sources.resolve("Settings.java"));
    Map<String, String> builders = host();
    builders.putAll(node());
    Map<String, String> defaults = new TreeMap<>();
    // Each nested record is a component of the first one, and the prefix of its own components.
    Matcher declaration =
        Pattern.compile("(?s)public record (\\w+)(\\(.*?\\))\\s+(?:implements|\\{)")
            .matcher(record);
    for (boolean nested = false; declaration.find(); nested = true) {
      String parent = kebabCase(declaration.group(1));
      defaults.remove(parent);
      Matcher component =
          Pattern.compile("(?:@DefaultValue\\(\"(.*?)\"\\) )?[\\w<>]+ (\\w+)[,)]")
              .matcher(declaration.group(2));
      while (component.find()) {
        String name = component.group(2);
        String property = kebabCase(name);
        if (nested) {
          defaults.put(
              parent + "." + property, Objects.requireNonNullElse(component.group(1), NONE));
        } else if (settings.contains("required(\"" + property + "\"")) {
          defaults.put(property, REQUIRED);
        } else {
          String inherited = builders.getOrDefault(name.replace("Size", "Bytes"), NONE);
          defaults.put(property, Objects.requireNonNullElse(component.group(1), inherited));
        }
      }
    }
    defaults.put("client.request-timeout", client().get("requestTimeout"));
    String feeds = Files.readString(sources.resolve("RaftwireFeedAutoConfiguration.java"));
    int shift =
        Integer.parseInt(feeds.replaceAll("(?s).*HEAP_PER_SUBSCRIBER = 1 << (\\d+).*", "$1"));
    defaults.put("max-feed-subscribers", Long.toString(Runtime.getRuntime().maxMemory() >> shift));
    return defaults;
  }

  private static String kebabCase(String name) {
    return name.replaceAll("\\B[A-Z]", "-$0").toLowerCase(Locale.ROOT);
  }

  private static <B extends AbstractRaftBuilder<B>> B locate(B builder, String omitted) {
    if (!omitted.equals("directory")) {
      builder.directory(Path.of("never-created"));
    }
    return omitted.startsWith("url") ? builder : builder.url("http://127.0.0.1:2380");
  }

  /** Adds what only {@code build()} decides: which settings are required, and the heartbeat. */
  private static Map<String, String> nodeOrHost(
      Object builder, Function<String, Object> buildWithout) throws ReflectiveOperationException {
    Map<String, String> defaults = of(builder);
    defaults.put(
        "heartbeatInterval", configOf(buildWithout.apply("")).heartbeatInterval().toString());
    for (String setting : List.of("directory", "url", "urls", "transport")) {
      try {
        Objects.requireNonNull(buildWithout.apply(setting));
      } catch (IllegalArgumentException | IllegalStateException e) {
        defaults.put(setting, REQUIRED);
      }
    }
    return defaults;
  }

  private static HostConfig configOf(Object built) throws IllegalAccessException {
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    Deque<Object> queue = new ArrayDeque<>(List.of(built));
    while (!(queue.getFirst() instanceof HostConfig)) {
      Object owner = queue.removeFirst();
      for (Field field : fields(owner)) {
        Object value = field.get(owner);
        if (value != null && seen.add(value)) {
          queue.add(value);
        }
      }
    }
    return (HostConfig) queue.getFirst();
  }

  private static Map<String, String> of(Object builder) throws ReflectiveOperationException {
    return of(builder, FIELDS);
  }

  private static Map<String, String> of(Object builder, Map<String, String> fieldNames)
      throws ReflectiveOperationException {
    Map<String, String> defaults = new TreeMap<>();
    for (Method method : builder.getClass().getMethods()) {
      if (method.getReturnType().isInstance(builder)) {
        String name = fieldNames.getOrDefault(method.getName(), method.getName());
        Field field =
            fields(builder).stream()
                .filter(candidate -> candidate.getName().equals(name))
                .findFirst()
                .orElseThrow(() -> new NoSuchFieldException(name + ": name its field"));
        Object value = field.get(builder);
        defaults.put(method.getName(), value == null ? NONE : text(value));
      }
    }
    return defaults;
  }

  /** Returns the instance fields that Raftwire's own classes declare. */
  private static List<Field> fields(Object owner) {
    List<Field> fields = new ArrayList<>();
    Class<?> type = owner.getClass();
    for (; type != null && type.getName().startsWith("io.raftwire."); type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers())) {
          field.setAccessible(true);
          fields.add(field);
        }
      }
    }
    return fields;
  }

  private static String text(Object value) {
    if (value.equals(PEM)) {
      return "as in fromPem";
    }
    if (value instanceof Iterable<?> items) {
      StringJoiner joined = new StringJoiner(", ").setEmptyValue(NONE);
      items.forEach(item -> joined.add(String.valueOf(item)));
      return joined.toString();
    }
    if (value instanceof Consumer<?> customizer) {
      customizer.accept(null); // One that changes anything throws.
      return NONE;
    }
    if (value instanceof Supplier<?> supplier) {
      return Objects.toString(supplier.get(), NONE);
    }
    return UNSET.contains(value) ? NONE : value.toString();
  }
}
