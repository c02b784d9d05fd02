// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.ledger.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.KeyToPath;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the API server would check, and what {@link RollingUpdateIT} does not run. */
@Tag("long")
class ManifestsTest {

  private Manifests manifests;
  private StatefulSetSpec set;

  @BeforeEach
  void decode() throws IOException {
    manifests = Manifests.decode(Manifests.text());
    set = manifests.statefulSet().getSpec();
  }

  @ParameterizedTest
  @CsvSource({
    "publishNotReadyAddresses:, publishUnreadyAddresses:, publishUnreadyAddresses",
    "seconds: 3, second: 3, second",
    "'value: \"8080\"', value: 8080, 8080",
    "replicas: 3, 'replicas: \"3\"', replicas",
    "serviceName: ledger-peers, replicas: 3, Duplicate",
    "policy/v1, policy/v1beta1, policy/v1beta1"
  })
  void theDecoderRefusesMistakes(String right, String wrong, String message) throws IOException {
    String text = Manifests.text().replace(right, wrong);

    assertThatThrownBy(() -> Manifests.decode(text)).hasMessageContaining(message);
  }

  @Test
  void allSelectorsMatchThePods() {
    Map<String, String> labels = set.getTemplate().getMetadata().getLabels();

    assertThat(labels).isNotEmpty();
    assertThat(
            List.of(
                set.getSelector().getMatchLabels(),
                manifests.peerService().getSpec().getSelector(),
                manifests.clientService().getSpec().getSelector(),
                manifests.budget().getSpec().getSelector().getMatchLabels()))
        .containsOnly(labels);
  }

  @Test
  void theInitJobHasTheMembersImageButIsNoMember() throws IOException {
    PodTemplateSpec pod = Manifests.initPod();

    assertThat(Manifests.only(pod.getSpec().getContainers().stream()).getImage())
        .isEqualTo(manifests.container().getImage());
    assertThat(pod.getMetadata().getLabels().entrySet())
        .doesNotContainAnyElementsOf(set.getSelector().getMatchLabels().entrySet());
  }

  @Test
  void thePodsReadTheirCredentialsFromTheSecretThatTheGuideCreates() throws IOException {
    VolumeMount mount = secretMount(manifests.pod());
    Map<String, String> variables = new HashMap<>();
    manifests.container().getEnv().forEach(each -> variables.put(each.getName(), each.getValue()));

    assertThat(mount.getSubPath()).as("a subPath, which gets no updates").isNull();
    assertThat(Stream.of("RAFTWIRE_SECRETFILE", "LEDGER_TOKENFILE", "LEDGER_METRICSTOKENFILE"))
        .map(variables::get)
        .containsExactlyInAnyOrderElementsOf(
            SecretVolume.commands().keySet().stream()
                .map(key -> mount.getMountPath() + "/" + key)
                .toList());
    assertThat(Manifests.text()).doesNotContain("http://", "UNAUTHENTICATED", "kind: Secret");
  }

  @Test
  void theInitJobMountsTheClustersSecret() throws IOException {
    PodSpec pod = Manifests.initPod().getSpec();
    var items = Manifests.only(pod.getVolumes().stream()).getSecret().getItems();
    KeyToPath item = Manifests.only(items.stream());

    assertThat(item.getKey()).isEqualTo(SecretVolume.CLUSTER_SECRET);
    assertThat(Manifests.only(pod.getContainers().stream()).getCommand())
        .endsWith(secretMount(pod).getMountPath() + "/" + item.getPath());
  }

  private static VolumeMount secretMount(PodSpec pod) throws IOException {
    Volume volume =
        Manifests.only(pod.getVolumes().stream().filter(each -> each.getSecret() != null));
    assertThat(Manifests.guide())
        .contains("kubectl create secret generic " + volume.getSecret().getSecretName() + " ");
    return Manifests.only(
        Manifests.only(pod.getContainers().stream()).getVolumeMounts().stream()
            .filter(each -> each.getName().equals(volume.getName())));
  }

  @Test
  void kubernetesItselfDeletesNoPodForAnUpdate() {
    assertThat(set.getUpdateStrategy().getType()).isEqualTo("OnDelete");
  }

  @Test
  void aDisruptionLeavesAQuorum() {
    int unavailable = manifests.budget().getSpec().getMaxUnavailable().getIntVal();

    assertThat(unavailable).isBetween(1, (set.getReplicas() - 1) / 2);
  }

  @Test
  void theDirectoryIsOnTheClaimedVolume() {
    String claim = Manifests.only(set.getVolumeClaimTemplates().stream()).getMetadata().getName();
    VolumeMount mount =
        Manifests.only(
            manifests.container().getVolumeMounts().stream()
                .filter(each -> each.getName().equals(claim)));
    EnvVar directory =
        Manifests.only(
            manifests.container().getEnv().stream()
                .filter(each -> each.getName().equals("RAFTWIRE_DIRECTORY")));

    assertThat(directory.getValue()).startsWith(mount.getMountPath() + "/");
  }

  @Test
  void theImageIsTheOneThatMavenBuilds() throws IOException {
    String[] image = manifests.container().getImage().split(":", -1);
    List<String> command = manifests.container().getCommand();

    assertThat(Files.readString(Path.of("pom.xml")))
        .contains(
            "<jib.to.image>" + image[0] + ":${project.version}<",
            "<version>" + image[1] + "<",
            "<mainClass>" + command.get(command.size() - 1) + "<",
            "<user>" + manifests.pod().getSecurityContext().getRunAsUser() + ":");
  }
}
