// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import static io.raftwire.spring.Fixtures.AFTER_PAUSE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.PeerUrls;
import io.raftwire.RaftwireException;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.client.RaftHttpClientPort;
import io.raftwire.http.client.RaftHttpConnector;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.http.tls.SecretFile;
import io.raftwire.json.Json;
import io.raftwire.raft.admin.RaftAdmin;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.spring.RaftwireAutoConfigurationTest.OnTestMember;
import io.raftwire.spring.RaftwireAutoConfigurationTest.Sums;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.DefaultApplicationArguments;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** The properties for secrets, and the ports that do not start without them. */
@Tag("long")
@Timeout(180)
class SecretTest {

  private static final String ANY_PORT = "https://127.0.0.1:0";

  private final String secret = newSecret();

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(classes = {Sum.class, Sums.class})
  void onlyAHolderOfTheSecretReachesThePeerPort(Class<?> bean) throws IOException {
    String url = freeUrl("https");
    member(bean, url)
        .withPropertyValues("raftwire.secret-file=" + file(secret))
        .run(
            context -> {
              assertThat(connect(url, secret)).isNotNull();
              assertThatThrownBy(() -> connect(url, newSecret() + "," + secret))
                  .isInstanceOf(RaftwireException.class);
            });
  }

  @Test
  void variablesGiveAllThreeSecretsAndActuatorShowsNone() throws Exception {
    String clients = newSecret();
    String url = freeUrl("https");
    String clientUrl = freeUrl("https");
    StandardEnvironment environment = new StandardEnvironment();
    String source = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
    Map<String, Object> variables =
        Map.of(
            "RAFTWIRE_SECRET", secret + "\r\n",
            "RAFTWIRE_CLIENT_PORT_SECRET", clients,
            "RAFTWIRE_CLIENT_SECRET", "${FROM_A_VAULT}",
            "FROM_A_VAULT", clients,
            "RAFTWIRE_SECERT", secret);
    environment
        .getPropertySources()
        .replace(source, new SystemEnvironmentPropertySource(source, variables));
    SpringApplication application = new SpringApplication(Application.class);
    application.setEnvironment(environment);
    application.setDefaultProperties(Map.of("raftwire.secret", "overridden-password"));
    try (ConfigurableApplicationContext context =
        application.run(
            "--server.address=127.0.0.1",
            "--server.port=0",
            "--management.endpoints.web.exposure.include=*",
            "--management.endpoint.env.show-values=always",
            "--management.endpoint.configprops.show-values=always",
            "--raftwire.directory=" + directory,
            "--raftwire.url=" + url,
            "--raftwire.initial-members=" + url,
            "--raftwire.exit-on-termination=false",
            "--raftwire.client-port.url=" + clientUrl,
            // The second form is that of a port that has yet to move to the secret.
            "--raftwire.client.urls=" + freeUrl("http") + "," + clientUrl)) {
      connect(url, secret).found().retryWhen(AFTER_PAUSE).block();
      var group = context.getBean(User.class).client().group(0);
      assertThat(group.propose(5L).retryWhen(AFTER_PAUSE).block()).isEqualTo(5);

      for (String endpoint : List.of("env", "configprops", "raftwire")) {
        assertThat(get(context, endpoint))
            .contains(url)
            .doesNotContain(secret, clients, "overridden-password");
      }
      assertThat(get(context, "env/raftwire.secret")).contains("******").doesNotContain(secret);
      RaftwireProperties properties = context.getBean(RaftwireProperties.class);
      assertThat(List.of(properties, properties.clientPort(), properties.client()).toString())
          .doesNotContain(secret, clients);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"RAFTWIRE_SECRET_FILE", "RAFTWIRE_SECRETFILE"})
  void aVariableNamesTheFile(String variable) throws IOException {
    String url = freeUrl("https");
    String source = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
    var variables =
        new SystemEnvironmentPropertySource(source, Map.of(variable, file(secret).toString()));
    member(Sum.class, url)
        .withInitializer(
            context -> context.getEnvironment().getPropertySources().replace(source, variables))
        .run(context -> assertThat(connect(url, secret)).isNotNull());
  }

  @Test
  void aPortWithASecretNamesItsHostAndRefusesTokens() throws IOException {
    String url = freeUrl("https");
    PeerTls verifying = PeerTls.fromSecretText(secret).withHostNameVerification(true);
    ApplicationContextRunner member =
        member(Sum.class, freeUrl("http"))
            .withPropertyValues(
                "raftwire.client-port.url=" + url, "raftwire.client-port.secret=" + secret);
    member.run(
        context -> {
          context.getBean(RaftNode.class).found().retryWhen(AFTER_PAUSE).block();
          try (var client =
              RaftClient.builder(
                      Codecs.withoutQueries(Json.command(Long.class), Json.result(Long.class)))
                  .urls(url)
                  .requestTimeout(Duration.ofMinutes(2))
                  .connector(RaftHttpConnector.builder().tls(verifying).build())
                  .build()) {
            assertThat(client.group(0).propose(5L).block()).isEqualTo(5);
          }
        });

    assertRefused(
        member.withBean(RaftHttpClientPort.Authenticator.class, () -> (certificate, token) -> ""),
        "pose as the port",
        "raftwire.client-port.ssl-bundle");
  }

  @Test
  void aRevocationListInABundleIsNotSkipped() throws IOException {
    Path pem = directory.resolve("pem");
    SecretFile.export(Path.of(file(secret).toString()), List.of("127.0.0.1"), pem);
    String bundle = "spring.ssl.bundle.pem.peers.";
    ApplicationContextRunner member =
        member(Sum.class, freeUrl("https"))
            .withPropertyValues(
                "raftwire.ssl-bundle=peers",
                bundle + "keystore.certificate=" + pem.resolve("peer.pem"),
                bundle + "keystore.private-key=" + pem.resolve("peer.key"),
                bundle + "truststore.certificate=" + pem.resolve("ca.pem"));
    member.run(context -> assertThat(context).hasNotFailed());

    String list = "-----BEGIN X509 CRL-----\nMAA=\n-----END X509 CRL-----\n";
    Files.writeString(pem.resolve("ca.pem"), list, StandardOpenOption.APPEND);

    assertRefused(member, "raftwire.ssl-bundle is invalid", "a revocation list");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          secret=%.43s                 | raftwire.secret is invalid                  | 44 characters
          secret=%s,password           | raftwire.secret is invalid                  | secret 2
          secret-file=%s               | raftwire.secret-file is invalid             | no such file
          secret-file=%.30s            | raftwire.secret-file is invalid             | no such file
          secret-file=pom.xml          | raftwire.secret-file is invalid             | pom.xml
          ssl-bundle=%s                | raftwire.ssl-bundle is invalid              | format of a secret
          client-port.secret=%.43s     | raftwire.client-port.secret is invalid      | RAFTWIRE_CLIENT_PORT_SECRET
          client-port.secret-file=%s   | raftwire.client-port.secret-file is invalid | no such file
          client.secret=%.43s          | raftwire.client.secret is invalid           | RAFTWIRE_CLIENT_SECRET
          client.secret-file=%s        | raftwire.client.secret-file is invalid      | no such file
          secret=%s                    | raftwire.url is invalid                     | allow-unauthenticated
          client-port.secret=%s        | raftwire.client-port.url is invalid         | https
          client.secret=%s             | raftwire.client.urls is invalid             | https
          secert=%s                    | raftwire.secert is unknown                  | Correct
          secret[0]=%s                 | raftwire.secret[0] is unknown               | Correct
          """)
  void aMistakeIsNamedWithoutTheSecret(String setting, String property, String detail) {
    ApplicationContextRunner application =
        member(Sum.class, "http://127.0.0.1:0")
            .withConfiguration(AutoConfigurations.of(RaftwireClientAutoConfiguration.class))
            .withPropertyValues(
                "raftwire.client-port.url=http://127.0.0.1:0",
                "raftwire.client.urls=" + freeUrl("http"),
                "raftwire." + setting.formatted(secret));

    assertRefused(application, property, detail);
  }

  @ParameterizedTest
  @ValueSource(strings = {"secret-file", "ssl-bundle"})
  void twoCredentialsAreRefused(String other) {
    assertRefused(
        member(Sum.class, ANY_PORT)
            .withPropertyValues("raftwire.secret=" + secret, "raftwire." + other + "=a"),
        "raftwire.secret and raftwire." + other);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--raftwire.secret=", "--source-of-a-placeholder="})
  void aSecretOnTheCommandLineIsRefused(String option) {
    assertRefused(
        member(Sum.class, ANY_PORT)
            .withBean(
                ApplicationArguments.class, () -> new DefaultApplicationArguments(option + secret))
            .withPropertyValues("raftwire.secret=" + newSecret() + "," + secret),
        "process list",
        "raftwire.secret-file",
        "RAFTWIRE_SECRET");
  }

  @ParameterizedTest
  @CsvSource({
    "Sum, '', cluster.secret",
    "Sums, '', cluster.secret",
    "Sum, client-port., client.secret",
    "Sums, client-port., client.secret"
  })
  void anOpenPortNamesTwoRemediesThatWork(String bean, String port, String file)
      throws IOException {
    String prefix = "raftwire." + port;
    String url = freeUrl("http");
    ApplicationContextRunner open =
        member(bean.equals("Sum") ? Sum.class : Sums.class, port.isEmpty() ? url : freeUrl("http"))
            .withPropertyValues(
                prefix + "url=" + url,
                prefix + "listen-url=" + url.replace("127.0.0.1", "0.0.0.0"));
    assertRefused(
        open,
        "without authentication",
        prefix + "secret-file=" + file,
        prefix + "allow-unauthenticated=true");

    open.withPropertyValues(prefix + "allow-unauthenticated=true")
        .run(context -> assertThat(context).hasNotFailed());
    String secure = url.replace("http", "https");
    (port.isEmpty() ? open.withPropertyValues("raftwire.initial-members=" + secure) : open)
        .withPropertyValues(
            "raftwire.directory=" + directory.resolve("secure"),
            prefix + "url=" + secure,
            prefix + "listen-url=" + secure.replace("127.0.0.1", "0.0.0.0"),
            prefix + "secret-file=" + file(secret))
        .run(context -> assertThat(context).hasNotFailed());
  }

  @ParameterizedTest
  @ValueSource(classes = {Sum.class, Sums.class})
  void oneSecretForBothPortsIsRefused(Class<?> bean) throws IOException {
    assertRefused(
        member(bean, ANY_PORT)
            .withPropertyValues(
                "raftwire.secret=" + secret,
                "raftwire.client-port.url=" + ANY_PORT,
                "raftwire.client-port.secret-file=" + file(secret)),
        "would also open the peer port",
        "raftwire.client-port.secret-file");
  }

  @Test
  @SuppressWarnings("unchecked")
  void aRunningClusterMovesToASecretInTheManualsSteps() {
    List<String> plain = List.of(freeUrl("http"), freeUrl("http"), freeUrl("http"));
    ConfigurableApplicationContext[] members = new ConfigurableApplicationContext[3];
    try {
      long sum = 0;
      for (int step = 0; step <= 3; step++) {
        List<String> urls =
            step < 2 ? plain : plain.stream().map(url -> url.replace("http", "https")).toList();
        for (int i = 0; i < members.length; i++) {
          if (members[i] != null) {
            members[i].close();
          }
          SpringApplication application = new SpringApplication(Member.class);
          application.setDefaultProperties(Map.of("raftwire.secret", step == 0 ? "" : secret));
          members[i] =
              application.run(
                  "--spring.main.web-application-type=none",
                  "--spring.main.banner-mode=off",
                  "--raftwire.directory=" + directory.resolve("member-" + i),
                  "--raftwire.url=" + urls.get(i),
                  "--raftwire.initial-members=" + String.join(",", urls),
                  "--raftwire.allow-unauthenticated=" + (step < 3),
                  "--raftwire.exit-on-termination=false");
          if (step > 0) {
            RaftNode<Long, Long, Sum> node = members[i].getBean(RaftNode.class);
            Fixtures.eventually().until(() -> node.status().ready());
            sum++;
            assertThat(node.propose(1L).retryWhen(AFTER_PAUSE).block()).isEqualTo(sum);
          }
        }
        if (step == 0) {
          members[0].getBean(RaftNode.class).found().retryWhen(AFTER_PAUSE).block();
          for (ConfigurableApplicationContext member : members) {
            Fixtures.eventually().until(() -> member.getBean(RaftNode.class).status().ready());
          }
        }
      }
    } finally {
      for (ConfigurableApplicationContext member : members) {
        if (member != null) {
          member.close();
        }
      }
    }
  }

  @Test
  void aTestMemberNeedsNoneOfTheDeploymentsSecrets() {
    member(Sum.class, ANY_PORT)
        .withUserConfiguration(OnTestMember.class)
        .withPropertyValues(
            "raftwire.secret-file=absent",
            "raftwire.secret=" + secret,
            "raftwire.client-port.secret-file=absent",
            "raftwire.client-port.secret=" + secret)
        .run(context -> assertThat(context).hasNotFailed());
  }

  private void assertRefused(ApplicationContextRunner application, String... expected) {
    application.run(
        context -> {
          Throwable failure = context.getStartupFailure();
          FailureAnalysis analysis = new UnknownPropertyAnalyzer().analyze(failure);
          if (analysis == null) {
            analysis = new RaftwireFailureAnalyzer().analyze(failure);
          }
          String report = analysis.getDescription() + "\n" + analysis.getAction();
          StringWriter trace = new StringWriter();
          failure.printStackTrace(new PrintWriter(trace));
          assertThat(report).contains(expected).doesNotContain("allowUnauthenticated");
          assertThat(report + trace).doesNotContain(secret.substring(0, 20));
        });
  }

  private ApplicationContextRunner member(Class<?> bean, String url) {
    return new ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(RaftwireAutoConfiguration.class, SslAutoConfiguration.class))
        .withUserConfiguration(bean)
        .withPropertyValues(
            "raftwire.directory=" + directory.resolve("data"),
            "raftwire.url=" + url,
            "raftwire.initial-members=" + url,
            "raftwire.exit-on-termination=false");
  }

  private Path file(String text) throws IOException {
    return Files.writeString(directory.resolve("secret"), text + "\n");
  }

  private static RaftAdmin connect(String url, String secrets) {
    PeerTls tls = PeerTls.fromSecretText(secrets);
    return RaftAdmin.connect(
            RaftHttpTransport.factory(config -> config.tls(tls)),
            PeerUrls.of(url),
            Duration.ofSeconds(30))
        .block();
  }

  private static String get(ConfigurableApplicationContext context, String endpoint)
      throws Exception {
    String port = context.getEnvironment().getProperty("local.server.port");
    URI uri = URI.create("http://127.0.0.1:" + port + "/actuator/" + endpoint);
    return HttpClient.newHttpClient()
        .send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString())
        .body();
  }

  private static String freeUrl(String scheme) {
    return scheme + "://127.0.0.1:" + Fixtures.freePorts(1).get(0);
  }

  private static String newSecret() {
    byte[] bytes = new byte[32];
    new SecureRandom().nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  record User(RaftClient<Long, Long, Void, Void> client) {}

  @EnableAutoConfiguration
  @Import({Sum.class, User.class})
  static class Application {}

  @Import(Sum.class)
  @ImportAutoConfiguration(RaftwireAutoConfiguration.class)
  static class Member {}
}
