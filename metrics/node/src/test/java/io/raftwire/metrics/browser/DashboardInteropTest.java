// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.raftwire.testkit.Retries.AFTER_PAUSE;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.LIST;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.MessageClass;
import io.raftwire.Payloads;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.TransportFactory;
import io.raftwire.faults.Faults;
import io.raftwire.faults.FaultyTransport;
import io.raftwire.group.ClientPort.Resource;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.client.RaftHttpConnector;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.metrics.MicrometerRecorder;
import io.raftwire.metrics.dashboard.RaftwireDashboard;
import io.raftwire.metrics.internal.report.Reports;
import io.raftwire.metrics.node.FiveHosts;
import io.raftwire.metrics.node.RaftwireMetrics;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.spi.HostRecorder;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.testkit.Ports;
import io.raftwire.testkit.TcpProxy;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Tests the dashboard in a real browser, on transports, nodes and hosts that talk HTTP. */
@Tag("interop")
@Timeout(180)
class DashboardInteropTest {

  private static final Duration SOON = Duration.ofSeconds(30);

  private static Chromium chromium;

  /** Console messages, page errors and requests to other origins; all are unexpected. */
  private final List<String> complaints = new CopyOnWriteArrayList<>();

  private final Deque<AutoCloseable> resources = new ArrayDeque<>();

  @TempDir private Path directory;

  @BeforeAll
  static void start() {
    chromium = new Chromium();
    PlaywrightAssertions.setDefaultAssertionTimeout((double) SOON.toMillis());
  }

  @AfterAll
  static void stop() {
    if (chromium != null) {
      chromium.close();
    }
  }

  @AfterEach
  void nothingWentWrong() throws Exception {
    List<String> seen = List.copyOf(complaints);
    for (AutoCloseable resource : resources) {
      resource.close();
    }
    assertThat(seen).as("browser console").isEmpty();
  }

  @Test
  void twoTransportsInOneRegistryOnAPhone() {
    MeterRegistry registry = new SimpleMeterRegistry();
    registry.config().commonTags("application", "<b>\"test\"</b>");
    RaftHttpTransport sender = transport(1, registry);
    RaftHttpTransport receiver = transport(2, registry);
    sender.addPeer(receiver.id(), receiver.advertisedUrls().orElseThrow());
    receiver.addPeer(sender.id(), sender.advertisedUrls().orElseThrow());
    RaftwireDashboard dashboard = dashboard(registry);
    URI address = dashboard.serve(Ports.free());
    Page page = open(address, 360, ColorScheme.DARK);
    assertThat(page.locator("#peers strong")).hasText("2 of 2");

    Entry entry = Entry.newBuilder().setData(ByteString.copyFrom(new byte[12_345])).build();
    Message append =
        Message.newBuilder().setType(MessageType.MsgApp).setTo(2).addEntries(entry).build();
    Mono.when(
            receiver.inbound().take(100),
            sender.peer(receiver.id()).send(Flux.just(append).repeat(99)))
        .block(SOON);
    assertTotals(page, registry);
    assertThat(page.evaluate("document.documentElement.scrollWidth")).isEqualTo(360);

    Locator chart = page.locator("figure").first();
    chart.locator(".plot").press("ArrowLeft");
    assertThat(chart.locator("figcaption span")).hasText(Pattern.compile("\\d\\d:\\d\\d:\\d\\d"));
    page.locator("input[value=peer]").press("ArrowRight");
    assertThat(chart.locator(".legend")).containsText("msgapp");
    page.locator("select").selectOption("member 2");
    page.waitForCondition(() -> shownTotal(page, "sent") < 1_000_000);
    page.locator("select").selectOption("member 1");

    receiver.stop().block(SOON);
    assertThat(page.locator("#links tr.peer[data-state=disconnected]")).hasCount(1);
    assertThat(page.locator("#timeline")).containsText("Member 2 stopped");

    dashboard.close();
    assertThat(page.locator("#live")).hasText("no connection");
    assertThat(page.locator("#verdict"))
        .hasText("The cluster's state is unknown: this page's member does not respond");
    assertThat(page.locator("#notice")).containsText("The data is from");
    dashboard(registry).serve(address.getPort());
    assertThat(page.locator("#live")).hasText("live");
    complaints.removeIf(text -> text.contains("Failed to load resource"));
  }

  @Test
  void theMatrixTellsFourFaultsApart() throws IOException {
    List<MeterRegistry> registries =
        Stream.<MeterRegistry>generate(SimpleMeterRegistry::new).limit(5).toList();
    List<RaftHttpTransport> members =
        IntStream.range(0, 5).mapToObj(i -> transport(i + 1, registries.get(i))).toList();
    Map<String, TcpProxy> links = new HashMap<>();
    for (RaftHttpTransport from : members) {
      from.inbound().subscribe();
      for (RaftHttpTransport to : members) {
        if (!to.equals(from)) {
          TcpProxy link = new TcpProxy(to.advertisedUrls().orElseThrow().urls().get(0).port());
          resources.push(link);
          links.put(from.id() + ">" + to.id(), link);
          from.addPeer(to.id(), PeerUrls.of(link.url()));
        }
      }
    }
    Page page = open(dashboard(registries.get(0)).serve(0), 1280, ColorScheme.LIGHT);
    assertThat(page.locator("#members tbody tr[data-state=connected]")).hasCount(5);
    assertThat(page.locator("#matrix td[data-state=connected]")).hasCount(20);
    assertThat(cell(page, 2, 3)).hasText(Pattern.compile("[\\d.]+ k?B/s[\\d.]+ [µm]?s"));
    assertThat(page.locator("#members thead th:visible"))
        .hasText(new String[] {"Member", "State", "Address"});

    links.get("2>3").close();
    links.get("3>2").close();
    links.get("3>4").close();
    // To the others, this is a crash.
    links.entrySet().stream()
        .filter(link -> link.getKey().contains("5"))
        .forEach(link -> link.getValue().close());
    // The receiver dials the stream.
    links.get("4>2").trickle(16 << 10, Duration.ofMillis(16));
    Message large = Payloads.bulk(MemberId.of(4), ByteString.copyFrom(new byte[256 << 10]));
    resources.push(
        members.get(1).peer(MemberId.of(4)).send(Flux.just(large).repeat()).subscribe()::dispose);

    assertThat(cell(page, 2, 3)).hasAttribute("data-state", "cut");
    assertThat(cell(page, 3, 2)).hasAttribute("data-state", "cut");
    assertThat(cell(page, 3, 4)).hasAttribute("data-state", "one-way");
    assertThat(cell(page, 4, 3)).hasAttribute("data-state", "connected");
    assertThat(cell(page, 2, 4)).hasAttribute("data-state", "saturated");
    assertThat(cell(page, 4, 2)).hasAttribute("data-state", "connected");
    assertThat(page.locator("#matrix td[data-state=down]")).hasCount(8);
    assertThat(page.locator("#members tbody tr[data-state=down]"))
        .containsText(Pattern.compile("down, last report [\\d.]+ s ago"));
    assertThat(page.locator("#timeline")).containsText("The link between 2 and 3 was cut");
    assertThat(page.locator("#timeline")).containsText("The link between 3 and 4 was cut");
    assertThat(page.locator("#timeline")).containsText("Member 5 became unreachable");
    assertThat(page.locator("#verdict"))
        .hasText("Member 5 is down; 4 of 5 members are connected (and 3 more problems)");
    assertThat(page.locator("#timeline")).containsText("Member 2: the link to 4 was saturated for");
    assertThat(cell(page, 2, 4)).containsText("mostly bulk");
    page.screenshot(new Page.ScreenshotOptions().setPath(Path.of("target", "four-faults.png")));
  }

  @Test
  void thePollingIsInTheTableButNotInTheFiguresAndCharts() {
    MeterRegistry registry = new SimpleMeterRegistry();
    for (String name : List.of("raftwire.sent.wire.bytes", "raftwire.received.wire.bytes")) {
      registry.counter(name, "peer", "2", "channel", "control").increment(500);
      registry
          .more()
          .counter(
              name,
              Tags.of("peer", "2", "channel", "report"),
              this,
              test -> (double) System.currentTimeMillis());
    }
    Page page = open(dashboard(registry).serve(0), 1280, ColorScheme.LIGHT);

    for (String direction : List.of("sent", "received")) {
      assertThat(page.locator("#" + direction + " strong")).hasText("0 B/s");
      assertThat(shownTotal(page, direction)).isEqualTo(500);
      Locator legend = page.locator("figure", text("Bytes " + direction)).locator(".legend");
      page.getByText("By peer").click();
      assertThat(legend).hasText("peer 2: 0 B/s");
      page.getByText("By channel").click();
      assertThat(legend).hasText("control: 0 B/s");
    }
    assertThat(page.locator("#links tr.channel", text("report")))
        .hasText(Pattern.compile("report[\\d.]*[1-9]"));
    assertThat(page.locator("#polling")).containsText("includes the dashboard's own polling");
  }

  @Test
  void anInjectedPartitionIsInTheTimelinesOfBothMembers() {
    List<MeterRegistry> registries = List.of(new SimpleMeterRegistry(), new SimpleMeterRegistry());
    RaftHttpTransport first = transport(1, registries.get(0));
    RaftHttpTransport second = transport(2, registries.get(1));
    FaultyTransport network = FaultyTransport.over(first);
    network.addPeer(second.id(), second.advertisedUrls().orElseThrow());
    second.addPeer(first.id(), first.advertisedUrls().orElseThrow());
    URI address = dashboard(registries.get(0)).serve(0);
    Page other = open(dashboard(registries.get(1)).serve(0), 1280, ColorScheme.LIGHT);
    assertThat(other.locator("#members tbody tr[data-state=connected]")).hasCount(2);

    network.partitionFrom(second.id());
    assertThat(other.locator("#timeline")).containsText("The link between 1 and 2 was cut");
    Page own = open(address, 1280, ColorScheme.LIGHT);
    assertThat(own.locator("#timeline")).containsText("The link between 1 and 2 was cut");
    assertThat(own.locator("h1")).hasText("Raftwire transport 1");

    network.heal(second.id());
    assertThat(other.locator("#timeline")).containsText("The link between 1 and 2 was restored");
    assertThat(own.locator("#timeline")).containsText("The link between 1 and 2 was restored");
  }

  @Test
  void aPageListsAnEarlierCutBetweenTwoOthersThatHaveNoDashboard() throws IOException {
    List<MeterRegistry> registries =
        Stream.<MeterRegistry>generate(SimpleMeterRegistry::new).limit(3).toList();
    List<FaultyTransport> members = new ArrayList<>();
    List<RaftHttpTransport> all =
        IntStream.range(0, 3).mapToObj(i -> transport(i + 1, registries.get(i))).toList();
    for (RaftHttpTransport from : all) {
      members.add(FaultyTransport.over(from));
      all.stream()
          .filter(to -> !to.equals(from))
          .forEach(to -> from.addPeer(to.id(), to.advertisedUrls().orElseThrow()));
    }
    Supplier<String> report = () -> Reports.of(registries.get(1)).report(MemberId.of(2));
    members.get(1).partition(MemberId.of(3));
    await().atMost(SOON).until(() -> report.get().contains("\"name\":\"cut\""));
    members.get(1).heal(MemberId.of(3));
    await().atMost(SOON).until(() -> report.get().contains("restored"));

    Page page = open(dashboard(registries.get(0)).serve(0), 1280, ColorScheme.LIGHT);

    assertThat(page.locator("#timeline li"))
        .containsText(
            new String[] {
              "The link between 2 and 3 was restored", "The link between 2 and 3 was cut"
            });
    assertThat(page.locator("#timeline li[data-tone=bad]").first()).containsText("was cut");
  }

  @Test
  void aMemberWithoutPeersShowsTheSnapshotThatItReceivesFromARemote() {
    MeterRegistry registry = new SimpleMeterRegistry();
    MicrometerRecorder recorder = MicrometerRecorder.builder(registry).build();
    recorder.unknownPeers(MemberId.of(4));
    PeerRecorder remote = recorder.peer(MemberId.of(4), MemberId.of(2));
    resources.push(remote::close);
    remote.snapshotStarted(PeerRecorder.Direction.RECEIVE, 400);
    remote.snapshotProgress(PeerRecorder.Direction.RECEIVE, 100);

    Page page = open(dashboard(registry).serve(0), 1280, ColorScheme.LIGHT);

    assertThat(page.locator("#snapshots li")).hasText("Snapshot from 2 to 4: 100 B of 400 B");
    assertThat(page.locator("#snapshots progress")).hasAttribute("value", "0.25");
  }

  @Test
  void theClassesAndTheOverheadAddUpToTheHeadline() {
    MeterRegistry registry = new SimpleMeterRegistry();
    Page page = open(dashboard(registry).serve(0), 1280, ColorScheme.LIGHT);
    // Real meters are read one after another, so their rates would not add up exactly.
    AtomicLong saved = new AtomicLong();
    page.route(
        Pattern.compile("(history|recent).json"),
        route ->
            route.fulfill(
                new Route.FulfillOptions()
                    .setBody(
                        """
                        {"run": 0, "origin": 0, "times": [0, 1000], "changes": [], "series": [
                         {"name": "raftwire.sent.wire.bytes", "tags": {"peer": "2", "channel": "msgapp"}, "values": [0, 600]},
                         {"name": "raftwire.sent.wire.bytes", "tags": {"peer": "2", "channel": "snapshot"}, "values": [0, 300]},
                         {"name": "raftwire.sent.wire.bytes", "tags": {"peer": "2", "channel": "report"}, "values": [0, 5000]},
                         {"name": "raftwire.sent.bytes", "tags": {"peer": "2", "class": "proposal"}, "values": [null, 500]},
                         {"name": "raftwire.sent.bytes", "tags": {"peer": "2", "class": "snapshot"}, "values": [0, 9000]},
                         {"name": "raftwire.compression.saved.bytes", "tags": {"peer": "2"}, "values": %d}]}
                        """
                            .formatted(saved.get()))));
    page.getByText("By class").click();

    assertThat(page.locator("#sent strong")).hasText("900 B/s");
    assertThat(page.locator("figure", text("Bytes sent")).locator(".legend li"))
        .hasText(new String[] {"proposal: 500 B/s", "snapshot: 300 B/s", "overhead: 100 B/s"});
    assertThat(page.locator("#parts tbody tr").first())
        .hasText("proposal500 B/s0 B/sCommands that a follower forwards to the leader.");
    assertThat(page.locator("#compression")).isHidden();
    saved.set(1);
    assertThat(page.locator("#compression")).isVisible();
    page.getByText("By channel").click();
    assertThat(page.locator("#parts tbody tr").first()).containsText("The stream for log entries");
  }

  @Test
  void eachChannelAndClassHasAnExplanation() {
    Page page = open(dashboard(new SimpleMeterRegistry()).serve(0), 1280, ColorScheme.LIGHT);
    String keys = "async name => [...(await import(location.href + 'glossary.js'))[name].keys()]";

    assertThat(page.evaluate(keys, "CHANNELS"))
        .asInstanceOf(LIST)
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(PeerChannel.values()).map(PeerChannel::label).toList());
    assertThat(page.evaluate(keys, "CLASSES"))
        .asInstanceOf(LIST)
        .containsAll(
            Stream.of(MessageClass.values())
                .filter(one -> one != MessageClass.LOCAL)
                .map(MessageClass::label)
                .toList());
  }

  @Test
  void onlyTheDropsThatTheAlertCountsHaveAColour() {
    MeterRegistry registry = new SimpleMeterRegistry();
    Consumer<String> dropping =
        reason ->
            registry
                .more()
                .counter(
                    "raftwire.dropped.messages",
                    Tags.of("peer", "2", "class", "heartbeat", "reason", reason),
                    this,
                    test -> (double) System.currentTimeMillis());
    List.of("superseded", "removed", "unknown-group").forEach(dropping);
    Page page = open(dashboard(registry).serve(0), 1280, ColorScheme.LIGHT);

    assertThat(page.locator("#dropped strong")).hasText(Pattern.compile("^[1-9]"));
    assertThat(page.locator("#dropped").getAttribute("data-tone")).isEqualTo("plain");
    dropping.accept("full");
    assertThat(page.locator("#dropped")).hasAttribute("data-tone", "warn");
  }

  @Test
  void aRequestThatHangsLeavesNoHealthyVerdict() {
    MeterRegistry registry = new SimpleMeterRegistry();
    RaftHttpTransport first = transport(1, registry);
    RaftHttpTransport second = transport(2, new SimpleMeterRegistry());
    first.addPeer(second.id(), second.advertisedUrls().orElseThrow());
    second.addPeer(first.id(), first.advertisedUrls().orElseThrow());
    Page page = open(dashboard(registry).serve(0), 1280, ColorScheme.LIGHT);
    assertThat(page.locator("#verdict")).hasText("2 of 2 members are connected");

    page.evaluate("() => { window.fetch = () => new Promise(() => {}); }");

    assertThat(page.locator("#verdict")).containsText("this page's data is out of date");
  }

  @Test
  void membersAreSortedByNameAndThenById() {
    MeterRegistry registry = new SimpleMeterRegistry();
    RaftHttpTransport transport = transport(1, registry);
    ids(2, 3, 0xa, 0x10).forEach(id -> transport.addPeer(id, PeerUrls.of(Ports.freeUrl())));
    Page page = open(dashboard(registry).serve(0), 1280, ColorScheme.LIGHT);
    String named =
        """
        import {start} from './dashboard.js';
        start({nameOf: id => ({1: 'm9', 2: 'm10', 3: 'm2'})[id]});
        """;
    page.route(
        "**/main.js",
        route ->
            route.fulfill(
                new Route.FulfillOptions().setContentType("text/javascript").setBody(named)));
    page.reload();

    String[] all = {"m2", "m9", "m10", "peer a", "peer 10"};
    assertThat(page.locator("#members tbody th")).hasText(all);
    assertThat(page.locator("#matrix thead th")).containsText(all);
    assertThat(page.locator("#matrix tbody th")).containsText(all);
    String[] peers = {"m2", "m10", "peer a", "peer 10"};
    assertThat(page.locator("#links tr.peer th")).hasText(peers);
    assertThat(page.locator("figure").first().locator(".legend li")).containsText(peers);
  }

  private static Locator cell(Page page, int from, int to) {
    return page.locator("#matrix tbody tr").nth(from - 1).locator("td").nth(to - 1);
  }

  @Test
  void aNode() {
    List<String> urls = urls();
    Map<MemberId, FaultyTransport> networks = new ConcurrentHashMap<>();
    List<MeterRegistry> registries = new ArrayList<>();
    List<RaftNode<String, String, Discard>> nodes = new ArrayList<>();
    for (int id = 1; id <= 3; id++) {
      MeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
      RaftNode<String, String, Discard> node =
          RaftNode.builder(MemberId.of(id), new Discard(), Codec.STRING, Codec.STRING)
              .directory(directory.resolve("node-" + id))
              .initialMembers(members(urls))
              .transport(faulty(networks))
              .recorder(RaftwireMetrics.of(registry))
              .build();
      resources.push(() -> node.kill().block(SOON));
      registries.add(registry);
      nodes.add(node);
    }
    Flux.fromIterable(nodes)
        .flatMap(
            node -> node.start().then(node.found()).then(node.statuses().any(NodeStatus::ready)))
        .blockLast(SOON);
    MemberId leader =
        await().until(() -> nodes.get(0).status().leader(), id -> id.isPresent()).orElseThrow();
    int index = (int) leader.value() - 1;
    Page page = open(dashboard(registries.get(index)).serve(0), 1280, ColorScheme.LIGHT);
    nodes.get(index).proposeAll(Flux.just("secret").repeat(49)).blockLast(SOON);

    assertThat(page.locator("#leader strong")).hasText(Pattern.compile("[123]"));
    assertThat(page.locator("#graph line[data-state=connected]")).hasCount(2);
    assertThat(page.getByRole(AriaRole.STATUS)).containsText("3 of 3 members are ready, and ");
    assertThat(page.locator("figure", text("Proposal latency")).locator(".legend"))
        .hasText(Pattern.compile("mean: [\\d.]+ [µm]?s"));

    // The connections stay open, as in a partition that drops packets.
    int follower = (index + 1) % 3;
    FaultyTransport network = networks.get(MemberId.of(follower + 1));
    Page own = open(dashboard(registries.get(follower)).serve(0), 1280, ColorScheme.LIGHT);
    network.faults(Faults.none().withDrop(1));
    assertThat(page.locator("#graph line[data-state=silent]")).hasCount(1);
    assertThat(page.locator("#peers strong")).hasText("2 of 2");
    network.faults(Faults.none());

    // Only the follower knows of its partition.
    network.partition(leader);
    for (Page each : List.of(page, own)) {
      assertThat(each.locator("#matrix td[data-state=cut]")).hasCount(2);
      assertThat(each.locator("#matrix td[data-state=connected]")).hasCount(4);
      assertThat(each.locator("#peers strong")).hasText("1 of 2");
      assertThat(each.locator("#graph line[data-state=cut]")).hasCount(1);
      assertThat(each.locator("#graph line[data-state=connected]")).hasCount(1);
      assertThat(each.locator("#graph [data-role=leader]")).hasCount(1);
    }
    network.heal(leader);
    network.partitionFrom(leader);
    assertThat(cell(page, index + 1, follower + 1)).hasAttribute("data-state", "one-way");
    assertThat(cell(page, follower + 1, index + 1)).hasAttribute("data-state", "connected");
    network.heal(leader);
    assertThat(page.locator("#leader strong")).hasText(Pattern.compile("[123]"));

    networks.get(leader).pause();
    assertThat(own.locator("#matrix td[data-state=cut]")).hasCount(4);
    assertThat(page.locator("#leader strong")).hasText("none");
    assertThat(page.locator("#role")).hasText("not ready");
    // The partition may have made it transfer the leadership, which is no loss.
    assertThat(page.locator("#timeline"))
        .containsText(Pattern.compile("Member " + leader + " (no longer leads|lost the leader)"));
    assertThat(page.locator("#timeline")).containsText("Election: the leader is " + leader);
    assertThat(page.content()).doesNotContain("secret");

    nodes.stream()
        .filter(node -> !node.id().equals(leader))
        .forEach(node -> node.kill().block(SOON));
    assertTotals(page, registries.get(index));
  }

  @Test
  void aRollingRestartShowsNothingRedAndNoEventAboutTheNetwork() {
    List<String> urls = urls();
    List<MeterRegistry> registries = new ArrayList<>();
    List<RaftNode<String, String, Discard>> nodes = new ArrayList<>();
    for (int id = 1; id <= 3; id++) {
      registries.add(new SimpleMeterRegistry());
      nodes.add(node(id, urls, registries.getLast()));
    }
    Flux.fromIterable(nodes).flatMap(node -> node.start().then(node.found())).blockLast(SOON);
    int leader =
        (int)
            await()
                .until(() -> nodes.get(0).status().leader(), Optional::isPresent)
                .orElseThrow()
                .value();
    int follower = leader % 3 + 1;
    MeterRegistry third = registries.get(follower % 3);
    Page page = open(dashboard(third).serve(0), 1280, ColorScheme.DARK);
    Locator verdict = page.locator("#verdict");
    assertThat(verdict).containsText("3 of 3 members are ready");
    page.evaluate(
        """
        () => {
          const red = '#verdict[data-tone=bad], #timeline [data-tone=bad], #members [data-state="not ready"], '
            + '#matrix :is([data-state=cut], [data-state=one-way], [data-state=down])';
          window.alarms = new Set();
          new MutationObserver(() => document.querySelectorAll(red).forEach(one => alarms.add(one.textContent)))
            .observe(document.body, {subtree: true, childList: true, attributes: true});
        }\
        """);

    for (int id : List.of(leader, follower)) {
      nodes.get(id - 1).stop().block(SOON);
      assertThat(verdict).containsText("Member " + id + " has stopped; 2 of 3 members are ready");
      assertThat(page.locator("#matrix td[data-state=stopped]")).hasCount(4);
      assertThat(page.locator("#timeline")).containsText("Member " + id + " stopped");
      node(id, urls, new SimpleMeterRegistry()).start().block(SOON);
      assertThat(verdict).containsText("3 of 3 members are ready");
      assertThat(page.locator("#timeline")).containsText("Member " + id + " started again");
    }

    assertThat(page.evaluate("[...alarms]")).isEqualTo(List.of());
    assertThat(page.locator("#timeline")).not().containsText(Pattern.compile("link|reachable"));
  }

  private RaftNode<String, String, Discard> node(int id, List<String> urls, MeterRegistry meters) {
    RaftNode<String, String, Discard> node =
        RaftNode.builder(MemberId.of(id), new Discard(), Codec.STRING, Codec.STRING)
            .directory(directory.resolve("node-" + id))
            .initialMembers(members(urls))
            .transport(RaftHttpTransport.factory())
            .recorder(RaftwireMetrics.of(meters))
            .build();
    resources.push(() -> node.kill().block(SOON));
    return node;
  }

  @Test
  void aHost() {
    List<String> urls = urls();
    MeterRegistry registry = new SimpleMeterRegistry();
    Page page = open(dashboard(registry).serve(0), 1280, ColorScheme.LIGHT);
    assertThat(page.locator("#notice")).containsText("no Raftwire meters");
    List<RaftHost<String, String, Discard>> hosts = new ArrayList<>();
    for (int id = 1; id <= 3; id++) {
      RaftHost<String, String, Discard> host =
          RaftHost.builder(MemberId.of(id), group -> new Discard(), Codec.STRING, Codec.STRING)
              .directory(directory.resolve("host-" + id))
              .urls(PeerUrls.of(urls.get(id - 1)))
              .initialMembers(members(urls))
              .transport(HttpMultiplexTransport::create)
              .recorder(RaftwireMetrics.ofHost(id == 1 ? registry : new SimpleMeterRegistry()))
              .build();
      resources.push(() -> host.kill().block(SOON));
      hosts.add(host);
    }
    Flux.fromIterable(hosts)
        .flatMap(
            host ->
                host.start()
                    .then(host.found())
                    .thenMany(Flux.range(0, 12))
                    .flatMap(group -> host.createGroup(group).retryWhen(AFTER_PAUSE)))
        .blockLast(SOON);
    RaftNode<String, String, Discard> busy = hosts.get(0).replica(7).orElseThrow();
    var load =
        Mono.defer(() -> busy.propose("x".repeat(10_000)))
            .onErrorComplete()
            .then(Mono.delay(Duration.ofMillis(50)))
            .repeat()
            .subscribe();
    resources.push(load::dispose);

    assertThat(page.locator("#groups strong")).hasText("12");
    assertThat(page.locator("#leaderless strong")).hasText("0");
    assertThat(page.locator("#verdict"))
        .hasText("3 of 3 hosts are ready, and every group has a quorum");
    assertThat(page.locator("#timeline"))
        .containsText(Pattern.compile("Election: host [23] became the leader of a group"));
    assertThat(page.locator("#busiest-send tbody th").first()).hasText("7");
    assertThat(page.locator("#leaders tbody th"))
        .hasText(new String[] {"this host", "host 2", "host 3"});
    page.waitForCondition(
        () ->
            page.locator("#leaders td").allTextContents().stream()
                    // The page shows a dash until a host has reported.
                    .filter(cell -> !cell.equals("–"))
                    .mapToInt(Integer::parseInt)
                    .sum()
                == 12);

    hosts.subList(1, 3).forEach(host -> host.kill().block(SOON));
    assertThat(page.locator("#peers strong")).hasText("0 of 2");
    assertThat(page.locator("#verdict")).containsText("Host 1 reaches no other host");
    assertThat(page.locator("#leaderless")).hasAttribute("data-tone", "bad");
    assertTotals(page, registry);
  }

  @Test
  void twoOfFiveHostsAreDead() {
    List<String> urls = Stream.generate(Ports::freeUrl).limit(5).toList();
    MeterRegistry registry = new SimpleMeterRegistry();
    List<RaftHost<String, String, Discard>> hosts = new ArrayList<>();
    for (int id = 1; id <= 5; id++) {
      RaftHost<String, String, Discard> host =
          RaftHost.builder(MemberId.of(id), group -> new Discard(), Codec.STRING, Codec.STRING)
              .directory(directory.resolve("host-" + id))
              .url(urls.get(id - 1))
              .initialMembers(String.join(",", urls))
              .electionTimeout(Duration.ofSeconds(3))
              .zone("zone-" + id)
              .transport(HttpMultiplexTransport::create)
              .recorder(RaftwireMetrics.ofHost(id == 3 ? registry : new SimpleMeterRegistry()))
              .build();
      resources.push(() -> host.kill().block(SOON));
      hosts.add(host);
    }
    RaftHost<String, String, Discard> first = hosts.get(0);
    Flux.fromIterable(hosts)
        .flatMap(RaftHost::start)
        .then(first.found().retryWhen(AFTER_PAUSE))
        .block(SOON);
    // The hosts take turns by group id, so hosts 5, 1 and 2 lead these groups.
    first.createGroup(2, ids(1, 4, 5)).retryWhen(AFTER_PAUSE).block(SOON);
    first.createGroup(3, ids(1, 2, 4)).retryWhen(AFTER_PAUSE).block(SOON);
    first.createGroup(4, ids(1, 2, 3)).retryWhen(AFTER_PAUSE).block(SOON);
    RaftNode<String, String, Discard> group = first.replica(3).orElseThrow();
    group.propose("").block(SOON);
    // The page is that of a host without a replica of the affected groups.
    Page page = open(dashboard(registry).serve(0), 1280, ColorScheme.LIGHT);
    Locator lags = page.locator("#members tbody td:nth-child(5)");
    assertThat(lags).hasText(new String[] {"0", "0", "0", "0", "0"});
    assertThat(page.locator("#stopped")).hasText("Every group has a quorum.");
    assertThat(page.locator("#move-counts")).hasText("No replica has to move.");

    hosts.subList(3, 5).forEach(host -> host.kill().block(SOON));
    long before = group.status().commitIndex();
    Flux.range(0, 25).concatMap(n -> group.propose("")).blockLast(SOON);

    String missed = Long.toString(group.status().commitIndex() - before);
    assertThat(lags).hasText(new String[] {"0", "0", "0", missed, "–"});
    assertThat(page.locator("#stopped")).hasText("1 group stopped without a quorum: 2");
    assertThat(page.locator("#verdict"))
        .containsText("1 group has no quorum: hosts 4 and 5 are down");
    assertThat(page.locator("#at-risk"))
        .hasText("One more failure would stop 1 group: 3 (for example that of host 1)");
    assertThat(page.locator("#timeline")).containsText("No quorum in 1 of the groups");
    assertThat(page.locator("#members tbody th").last()).hasText("host 5 (zone-5)");

    first.admin().moveReplica(4, MemberId.of(1), MemberId.of(5)).onErrorComplete().subscribe();
    assertThat(page.locator("#moves tbody tr > *"))
        .hasText(new String[] {"4", "running", "host 1", "host 5", "request", "host 5 is down"});
    page.screenshot(
        new Page.ScreenshotOptions().setPath(Path.of("target", "two-dead.png")).setFullPage(true));
  }

  @ParameterizedTest
  @ValueSource(ints = {6, 12})
  void theMatrixShowsAllHostsAtAnyWidth(int size) {
    MeterRegistry registry = new SimpleMeterRegistry();
    List<RaftHost<String, String, Discard>> hosts = hostsWithTwelveGroups(size, registry);
    // Rates in KiB/s are long enough to wrap, which makes the rows taller.
    var load =
        Flux.range(0, 12)
            .map(group -> hosts.get(group % size).group(group))
            .flatMap(group -> group.propose("x".repeat(10_000)).onErrorComplete())
            .then(Mono.delay(Duration.ofMillis(500)))
            .repeat()
            .subscribe();
    resources.push(load::dispose);
    Page page = open(dashboard(registry).serve(0), 1400, ColorScheme.LIGHT);
    assertThat(page.locator("#matrix td[data-state=connected]")).hasCount(size * (size - 1));
    for (int from = 1; from <= size; from++) {
      assertThat(page.locator("#matrix tbody tr").nth(from - 1)).containsText("KiB/s");
    }

    // An element that is scrolled out of its box still counts as visible for Playwright.
    String clipped =
        """
        () => ['matrix', 'members', 'leaders'].filter(id => {
          const box = document.getElementById(id).parentElement;
          return box.scrollHeight > box.clientHeight || id !== 'members' && box.scrollWidth > box.clientWidth
            || [...box.querySelectorAll('#matrix td')].some(cell => cell.scrollWidth > cell.clientWidth);
        })\
        """;
    for (int width : List.of(1400, 1100, 800, 360)) {
      page.setViewportSize(width, 844);
      await()
          .pollInSameThread()
          .atMost(SOON)
          .untilAsserted(
              () -> {
                assertThat(page.evaluate(clipped)).as("clipped at %d", width).isEqualTo(List.of());
                assertThat(page.evaluate("document.documentElement.scrollWidth")).isEqualTo(width);
              });
      Path file = Path.of("target", size + "-hosts-" + width + ".png");
      page.screenshot(new Page.ScreenshotOptions().setPath(file).setFullPage(true));
    }
  }

  @Test
  void theLeadersPerHostIncludeGroupsWithoutALocalReplica() {
    MeterRegistry registry = new SimpleMeterRegistry();
    List<RaftHost<String, String, Discard>> hosts = hostsWithTwelveGroups(6, registry);
    Page page = open(dashboard(registry).serve(0), 1400, ColorScheme.LIGHT);

    await()
        .pollInSameThread()
        .atMost(SOON)
        .untilAsserted(
            () -> {
              List<Long> led = hosts.stream().map(DashboardInteropTest::leaders).toList();
              assertThat(led.stream().mapToLong(Long::longValue).sum()).isEqualTo(12);
              assertThat(page.locator("#members tbody td:nth-child(4)").allTextContents())
                  .map(role -> role.replaceAll(" of .*", ""))
                  .isEqualTo(led.stream().map(groups -> "leads " + groups).toList());
              assertThat(page.locator("#leaders td").allTextContents())
                  .isEqualTo(led.stream().map(String::valueOf).toList());
            });

    hosts.get(5).kill().block(SOON);
    assertThat(page.locator("#leaders tbody tr").last()).hasText("host 6–");
  }

  private static long leaders(RaftHost<String, String, Discard> host) {
    return IntStream.range(0, 12)
        .filter(group -> host.replica(group).filter(node -> node.status().isLeader()).isPresent())
        .count();
  }

  /** Each group has three replicas. The first host records in the registry. */
  private List<RaftHost<String, String, Discard>> hostsWithTwelveGroups(
      int size, MeterRegistry registry) {
    List<String> urls = Stream.generate(Ports::freeUrl).limit(size).toList();
    List<RaftHost<String, String, Discard>> hosts = new ArrayList<>();
    for (int id = 1; id <= size; id++) {
      RaftHost<String, String, Discard> host =
          RaftHost.builder(MemberId.of(id), group -> new Discard(), Codec.STRING, Codec.STRING)
              .directory(directory.resolve("host-" + id))
              .url(urls.get(id - 1))
              .initialMembers(String.join(",", urls))
              .electionTimeout(Duration.ofSeconds(3))
              .transport(HttpMultiplexTransport::create)
              .recorder(RaftwireMetrics.ofHost(id == 1 ? registry : new SimpleMeterRegistry()))
              .build();
      resources.push(() -> host.kill().block(SOON));
      hosts.add(host);
    }
    RaftHost<String, String, Discard> first = hosts.get(0);
    Flux.fromIterable(hosts)
        .flatMap(RaftHost::start)
        .then(first.found().retryWhen(AFTER_PAUSE))
        .thenMany(Flux.range(0, 12))
        .flatMap(
            group ->
                first
                    .createGroup(
                        group,
                        ids(group % size + 1, (group + 1) % size + 1, (group + 2) % size + 1))
                    .retryWhen(AFTER_PAUSE))
        .blockLast(SOON.multipliedBy(3));
    return hosts;
  }

  @Test
  void aHostForwardsTheRequestsOfAClient() {
    MeterRegistry registry = new SimpleMeterRegistry();
    FiveHosts cluster =
        new FiveHosts(
            directory,
            (host, id) ->
                host.recorder(
                    RaftwireMetrics.ofHost(id == 5 ? registry : new SimpleMeterRegistry())));
    resources.push(cluster);
    cluster.start();
    Page page = open(dashboard(registry).serve(0), 1280, ColorScheme.LIGHT);
    assertThat(page.locator("#peers strong")).hasText("4 of 4");
    assertThat(page.locator("#links")).not().containsText("client");

    var group =
        cluster.client(cluster.clientUrl, RaftHttpConnector.create()).group(FiveHosts.GROUP);
    var load =
        Mono.defer(() -> group.propose("x".repeat(2000)).then(group.read("y".repeat(1000))))
            .delayElement(Duration.ofMillis(50))
            .repeat()
            .retryWhen(AFTER_PAUSE)
            .subscribe();
    resources.push(load::dispose);

    assertThat(page.locator("#links tr.peer", text("clients"))).containsText("not a peer");
    assertThat(page.locator("#links tr.channel", text("client"))).hasCount(1);
    assertThat(page.locator("#links tr.channel", text("forward")).first()).isVisible();
    assertThat(page.locator("#peers strong")).hasText("4 of 4");
    assertThat(page.locator("#members tbody tr")).hasCount(5);
    assertThat(page.locator("#leaders tbody tr")).hasCount(5);
    Locator legend = page.locator("figure", text("Bytes received")).locator(".legend");
    assertThat(legend).containsText("clients: ");
    page.getByText("By channel").click();
    assertThat(legend).containsText(Pattern.compile("forward: [1-9].*client: [1-9]"));
    assertTotals(page, registry);
    page.screenshot(
        new Page.ScreenshotOptions().setPath(Path.of("target", "clients.png")).setFullPage(true));
  }

  @Test
  void onlyAMemberWithAClientPortShowsRequestsAndLimits() {
    MeterRegistry registry = new SimpleMeterRegistry();
    HostRecorder recorder = RaftwireMetrics.ofHost(registry);
    Page page = open(dashboard(registry).serve(0), 1400, ColorScheme.LIGHT);
    assertThat(page.locator("#groups strong")).hasText("0");
    assertThat(page.locator("#client-requests")).isHidden();

    AtomicLong watches = new AtomicLong(3);
    recorder.clients().limit(Resource.CONNECTIONS, () -> 900, 1024);
    recorder.clients().limit(Resource.WATCHES, watches::get, 768);
    recorder.clients().limit(Resource.BYTES, () -> 2048, 64 << 20);
    assertThat(page.locator("#client-connections")).hasText("Connections900of 1,024");
    assertThat(page.locator("#client-connections")).hasAttribute("data-tone", "warn");
    assertThat(page.locator("#client-watches")).hasText("Watches3of 768");
    assertThat(page.locator("#client-watches")).hasAttribute("data-tone", "plain");
    assertThat(page.locator("#client-bytes")).hasText("Pending bytes2 KiBof 64 MiB");

    watches.set(768);
    recorder.clients().request(Kind.COMMAND, Status.OK);
    recorder.clients().request(Kind.QUERY, Status.OK);
    recorder.clients().request(Kind.WATCH, Status.OVERLOADED);
    assertThat(page.locator("#client-watches")).hasAttribute("data-tone", "bad");
    assertThat(page.locator("#client-requests span")).hasText("1 of 3 failed");
    assertThat(page.locator("figure", text("Requests by status")).locator(".legend li"))
        .containsText(new String[] {"ok: ", "overloaded: "});
    assertThat(page.locator("figure", text("Requests by status")).locator(".legend li"))
        .hasCount(2);
    page.screenshot(new Page.ScreenshotOptions().setPath(Path.of("target", "client-port.png")));

    recorder.stopped();
    assertThat(page.locator("#client-requests")).isHidden();
  }

  private static Set<MemberId> ids(int... hosts) {
    return IntStream.of(hosts).mapToObj(MemberId::of).collect(toSet());
  }

  @Test
  void similarIdsAndRepeatedNames() {
    MeterRegistry registry = new SimpleMeterRegistry();
    for (String peer : List.of("1000000001", "1000000002", "abcdef0123")) {
      registry.counter("raftwire.sent.wire.bytes", "peer", peer).increment();
    }
    Page page = open(dashboard(registry).serve(0), 1280, ColorScheme.LIGHT);
    assertThat(page.locator("#links tr.peer th"))
        .hasText(new String[] {"1000000001", "1000000002", "abcdef"});

    String repeatedNames =
        """
        async () => {
          const {make, rows} = await import(location.href + 'dom.js');
          const list = make('ul');
          for (let i = 0; i < 3; i++) rows(list, ['a', 'a', 'b'], name => name, name => make('li', {}, name), () => {});
          return list.textContent;
        }\
        """;
    assertThat(page.evaluate(repeatedNames)).isEqualTo("aab");
  }

  @Test
  void aGapInAChartIsAGap() {
    Page page = open(dashboard(new SimpleMeterRegistry()).serve(0), 1280, ColorScheme.LIGHT);
    String stacked =
        """
        async () => {
          const {Chart} = await import(location.href + 'chart.js');
          const {default: uPlot} = await import(location.href + 'uplot.js');
          const chart = new Chart('test', String, {stacked: true});
          document.body.append(chart.element);
          chart.show([1, 2, 3], 30, [[1, 1, null], [2, null, 2], [4, 4, 4]].map((values, i) => ({label: `${i}`, values})));
          return JSON.stringify(uPlot.sync('time').plots.at(-1).data.slice(1).reverse());
        }\
        """;
    assertThat(page.evaluate(stacked)).isEqualTo("[[1,1,null],[3,null,2],[7,5,6]]");
  }

  @Test
  void trafficWithoutMetersIsUnknown() {
    MeterRegistry registry = new SimpleMeterRegistry();
    Page page = open(dashboard(registry).serve(0), 1280, ColorScheme.LIGHT);
    for (String tile : List.of("sent", "received", "messages", "queued", "dropped", "peers")) {
      assertThat(page.locator("#" + tile)).hasText(Pattern.compile("^\\D*–\\D*$"));
    }

    // The counter of drops is registered on first use.
    registry.counter("raftwire.sent.wire.bytes", "peer", "2").increment();
    assertThat(page.locator("#dropped")).containsText("0/s0 in total");
  }

  @Test
  void aOneWayLinkBetweenHostsIsBlocked() throws IOException {
    int port = Ports.free();
    TcpProxy toSecond = new TcpProxy(port);
    resources.push(toSecond);
    List<String> urls = List.of(Ports.freeUrl(), toSecond.url());
    List<MeterRegistry> registries = List.of(new SimpleMeterRegistry(), new SimpleMeterRegistry());
    List<RaftHost<String, String, Discard>> hosts = new ArrayList<>();
    for (int id = 1; id <= 2; id++) {
      PeerUrls listen = PeerUrls.of(id == 1 ? urls.get(0) : "http://127.0.0.1:" + port);
      RaftHost<String, String, Discard> host =
          RaftHost.builder(MemberId.of(id), group -> new Discard(), Codec.STRING, Codec.STRING)
              .directory(directory.resolve("host-" + id))
              .url(urls.get(id - 1))
              .initialMembers(String.join(",", urls))
              .transport(
                  HttpMultiplexTransport.factory(
                      ClusterId.of(1), config -> config.listenUrls(listen)))
              .recorder(RaftwireMetrics.ofHost(registries.get(id - 1)))
              .build();
      resources.push(() -> host.kill().block(SOON));
      hosts.add(host);
    }
    Flux.fromIterable(hosts).flatMap(RaftHost::start).then(hosts.get(0).found()).block(SOON);
    List<Page> pages =
        registries.stream()
            .map(registry -> open(dashboard(registry).serve(0), 1280, ColorScheme.LIGHT))
            .toList();
    assertThat(pages.get(0).locator("#matrix td[data-state=connected]")).hasCount(2);

    toSecond.close();

    // The first host can no longer request the report of the second.
    assertThat(pages.get(0).locator("#members tbody tr[data-state=unknown]")).hasCount(1);
    for (Page page : pages) {
      assertThat(cell(page, 1, 2)).hasAttribute("data-state", "one-way");
      assertThat(cell(page, 2, 1)).hasAttribute("data-state", "blocked");
    }
  }

  @Test
  void theReportOfAnotherClusterOfHostsIsIgnored() {
    Page page = open(dashboard(new SimpleMeterRegistry()).serve(0), 1280, ColorScheme.LIGHT);
    String reporting =
        """
        async clusters => {
          const {Cluster} = await import(location.href + 'cluster.js');
          const shown = new Cluster();
          shown.update(clusters.map((cluster, i) => ({id: `${i}`, age: 0, report: JSON.stringify({id: `${i}`, cluster, time: 0, gauges: {}, links: {}})})));
          return shown.reports.map(report => report.cluster).join();
        }\
        """;
    assertThat(page.evaluate(reporting, List.of("a", "b", "0", "a"))).isEqualTo("a,0,a");
    assertThat(page.evaluate(reporting, List.of("0", "a"))).isEqualTo("0,a");
  }

  /** Link heartbeats never stop, so the page must show a total between two readings. */
  private static void assertTotals(Page page, MeterRegistry registry) {
    for (String direction : List.of("sent", "received")) {
      long earlier = total(registry, direction);
      assertThat(earlier).isPositive();
      page.waitForCondition(() -> shownTotal(page, direction) >= earlier);
      assertThat(shownTotal(page, direction)).isLessThanOrEqualTo(total(registry, direction));
    }
  }

  private static long total(MeterRegistry registry, String direction) {
    return registry.get("raftwire." + direction + ".wire.bytes").counters().stream()
        .filter(counter -> !"report".equals(counter.getId().getTag("channel")))
        .mapToLong(counter -> (long) counter.count())
        .sum();
  }

  private static long shownTotal(Page page, String direction) {
    return Long.parseLong(
        page.locator("#" + direction).getAttribute("title").replaceAll("\\D", ""));
  }

  private Page open(URI address, int width, ColorScheme scheme) {
    Page page =
        chromium.browser.newPage(
            new Browser.NewPageOptions().setViewportSize(width, 844).setColorScheme(scheme));
    resources.push(page);
    page.onConsoleMessage(message -> complaints.add(message.text() + " " + message.location()));
    page.onPageError(complaints::add);
    page.onRequest(
        request -> {
          if (!request.url().startsWith(address.toString())) {
            complaints.add("loaded from elsewhere: " + request.url());
          }
        });
    page.navigate(address.toString());
    assertThat(page.locator("#live")).hasText("live");
    return page;
  }

  private static Page.LocatorOptions text(String text) {
    return new Page.LocatorOptions().setHasText(text);
  }

  private RaftwireDashboard dashboard(MeterRegistry registry) {
    RaftwireDashboard dashboard = RaftwireDashboard.of(registry);
    resources.push(dashboard);
    return dashboard;
  }

  private RaftHttpTransport transport(int id, MeterRegistry registry) {
    RaftHttpTransport transport =
        RaftHttpTransport.create(
            RaftHttpConfig.builder(MemberId.of(id), ClusterId.of(1))
                .listenUrls(PeerUrls.of("http://127.0.0.1:0"))
                .recorder(
                    MicrometerRecorder.builder(registry).tags(Tags.of("member", "" + id)).build())
                .build());
    resources.push(() -> transport.stop().block(SOON));
    transport.start().block(SOON);
    return transport;
  }

  private static List<String> urls() {
    return Stream.generate(Ports::freeUrl).limit(3).toList();
  }

  private static String members(List<String> urls) {
    return IntStream.range(0, 3).mapToObj(i -> (i + 1) + "=" + urls.get(i)).collect(joining(","));
  }

  private static TransportFactory faulty(Map<MemberId, FaultyTransport> networks) {
    TransportFactory http = RaftHttpTransport.factory();
    return new TransportFactory() {
      @Override
      public RaftTransport create(TransportFactory.Context context) {
        FaultyTransport network = FaultyTransport.over(http.create(context));
        networks.put(context.id(), network);
        return network;
      }

      @Override
      public Flux<ByteString> request(PeerUrl url, ByteString request) {
        return http.request(url, request);
      }
    };
  }

  private static final class Discard implements StateMachine<String, String> {

    @Override
    public String apply(String command, Context context) {
      return "";
    }

    @Override
    public SnapshotWriter snapshot() {
      return target -> Files.write(target, new byte[0]);
    }

    @Override
    public void restore(Path snapshot) {}
  }
}
