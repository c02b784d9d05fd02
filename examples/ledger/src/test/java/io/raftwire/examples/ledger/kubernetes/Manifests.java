// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.ledger.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.MappingIterator;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.type.LogicalType;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** The manifests, decoded strictly with the types that fabric8 generates from Kubernetes' API. */
record Manifests(List<HasMetadata> objects) {

  private static final Map<String, Class<? extends HasMetadata>> KINDS =
      Map.of(
          "v1 Service", Service.class,
          "apps/v1 StatefulSet", StatefulSet.class,
          "policy/v1 PodDisruptionBudget", PodDisruptionBudget.class);

  private static final ObjectMapper YAML =
      YAMLMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
          .withCoercionConfig(
              LogicalType.Textual,
              text ->
                  text.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
                      .setCoercion(CoercionInputShape.Float, CoercionAction.Fail)
                      .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail))
          .annotationIntrospector(new WithoutAdditionalProperties())
          .build();

  /** Keeps the model from collecting unknown fields in a map, so that they are errors. */
  private static final class WithoutAdditionalProperties extends JacksonAnnotationIntrospector {
    private static final long serialVersionUID = 1L;

    @Override
    public Boolean hasAnySetter(MapperConfig<?> config, Annotated member) {
      return false;
    }
  }

  /**
   * Returns the files that {@code kubectl apply -f kubernetes} reads, as one stream of documents.
   */
  static String text() throws IOException {
    List<String> documents = new ArrayList<>();
    try (Stream<Path> files = Files.list(Path.of("kubernetes"))) {
      for (Path file : files.filter(each -> each.toString().endsWith(".yaml")).sorted().toList()) {
        documents.add(Files.readString(file));
      }
    }
    return String.join("---\n", documents);
  }

  static Manifests decode(String text) throws IOException {
    List<HasMetadata> objects = new ArrayList<>();
    try (MappingIterator<JsonNode> documents = YAML.readerFor(JsonNode.class).readValues(text)) {
      for (JsonNode document : documents.readAll()) {
        String kind =
            document.path("apiVersion").asString() + " " + document.path("kind").asString();
        if (!KINDS.containsKey(kind)) {
          throw new IOException(kind + " (expected: one of " + KINDS.keySet() + ")");
        }
        objects.add(YAML.treeToValue(document, KINDS.get(kind)));
      }
    }
    return new Manifests(objects);
  }

  /** Returns the pod of the Job that founds the cluster. */
  static PodTemplateSpec initPod() throws IOException {
    JsonNode job = YAML.readTree(Files.readString(Path.of("kubernetes", "once", "init-job.yaml")));
    return YAML.treeToValue(job.at("/spec/template"), PodTemplateSpec.class);
  }

  /** Returns the manual's page on Kubernetes. */
  static String guide() throws IOException {
    return Files.readString(Path.of("../../core/docs/kubernetes.md"));
  }

  /** Returns the guide's configuration of Prometheus. */
  static JsonNode scrapeConfig() throws IOException {
    Pattern block = Pattern.compile("(?ms)^```yaml\\R(.*?)^```");
    return YAML.readTree(only(block.matcher(guide()).results()).group(1)).at("/scrape_configs/0");
  }

  StatefulSet statefulSet() {
    return only(all(StatefulSet.class));
  }

  PodDisruptionBudget budget() {
    return only(all(PodDisruptionBudget.class));
  }

  /** Returns the service that gives the pods their names. */
  Service peerService() {
    return only(all(Service.class).filter(this::governs));
  }

  Service clientService() {
    return only(all(Service.class).filter(service -> !governs(service)));
  }

  private boolean governs(Service service) {
    return service.getMetadata().getName().equals(statefulSet().getSpec().getServiceName());
  }

  PodSpec pod() {
    return statefulSet().getSpec().getTemplate().getSpec();
  }

  Container container() {
    return only(pod().getContainers().stream());
  }

  /** Returns the number of a container port that is given by its name or number. */
  int port(IntOrString port) {
    return port.getIntVal() != null
        ? port.getIntVal()
        : only(container().getPorts().stream().filter(p -> p.getName().equals(port.getStrVal())))
            .getContainerPort();
  }

  private <T> Stream<T> all(Class<T> kind) {
    return objects.stream().filter(kind::isInstance).map(kind::cast);
  }

  static <T> T only(Stream<T> matches) {
    List<T> all = matches.toList();
    assertThat(all).hasSize(1);
    return all.get(0);
  }
}
