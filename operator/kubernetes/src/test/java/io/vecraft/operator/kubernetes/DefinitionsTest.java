package io.vecraft.operator.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apiextensions.v1.JSONSchemaProps;
import io.fabric8.kubernetes.api.model.apiextensions.v1.ValidationRule;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What an API server makes of a corpus of resources. The first line of an invalid one says what the
 * refusal must name. No operator works on them.
 */
@Tag("kubernetes")
@ExtendWith(OneNode.Given.class)
class DefinitionsTest {
  private static final Path CORPUS = Path.of("src/test/resources/corpus");
  private static final String NAMESPACE = "default";
  private static final AtomicInteger CHANGES = new AtomicInteger();

  private final KubernetesClient client;

  DefinitionsTest(OneNode node) {
    this.client = node.client();
  }

  @BeforeAll
  static void removeOperator(OneNode node) {
    node.removeOperator();
  }

  static Stream<Path> valid() throws IOException {
    return list("valid");
  }

  static Stream<Path> invalid() throws IOException {
    return list("invalid");
  }

  private static Stream<Path> list(String kind) throws IOException {
    try (Stream<Path> files = Files.list(CORPUS.resolve(kind))) {
      return files.sorted().toList().stream();
    }
  }

  private HasMetadata resource(Path file) throws IOException {
    HasMetadata resource =
        client
            .getKubernetesSerialization()
            .unmarshal(Files.newInputStream(file), GenericKubernetesResource.class);
    resource.getMetadata().setNamespace(NAMESPACE);
    return resource;
  }

  @ParameterizedTest
  @MethodSource
  void valid(Path file) throws IOException {
    assertThat(client.resource(resource(file)).dryRun().create()).isNotNull();
  }

  @ParameterizedTest
  @MethodSource
  void invalid(Path file) throws IOException {
    String expected = Files.readAllLines(file).getFirst().substring("# ".length());
    HasMetadata resource = resource(file);
    KubernetesClientException refusal =
        catchThrowableOfType(
            KubernetesClientException.class, () -> client.resource(resource).dryRun().create());
    assertThat(refusal).as("the API server took " + file.getFileName()).isNotNull();
    assertThat(refusal.getMessage()).contains(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          cluster-everything | {"journal":{"replicas":3}} |
          cluster-everything | {"journal":{"dataPartitions":4}} |
          cluster-everything | {"storage":{"volume":{"storageClass":"slow"}}} | storageClass cannot be changed
          cluster-everything | {"etcd":{"managed":{"replicas":3}}} |
          cluster-everything | {"etcd":{"managed":null,"external":{"endpoints":["http://e:2379"]}}} | cannot move between a managed and an external etcd
          cluster-everything | {"storage":{"replicas":1},"image":"vecraft:2","journal":{"dataPartitions":9,"volume":{"size":"102401Mi"}}} |
          cluster-everything | {"gateway":{"service":{"type":"NodePort","loadBalancerClass":null,"loadBalancerSourceRanges":null}},"paused":false} |
          cluster-everything | {"gateway":{"service":{"loadBalancerClass":"example.org/public"}}} | loadBalancerClass cannot be changed
          cluster-everything | {"gateway":{"service":{"loadBalancerSourceRanges":null}},"pods":null} |
          cluster-everything | {"gateway":{"embedding":{"allowedUrls":["https://other.example.org"],"secret":null}}} |
          cluster-everything | {"gateway":{"embedding":null}} |
          partition-own-storage | {"partition":4} | cluster, partition and role cannot be changed
          partition-own-storage | {"replicas":3} | replicas cannot be changed while the partition has dedicated nodes
          partition-own-storage | {"replicas":null} | replicas cannot be changed while the partition has dedicated nodes
          partition-own-storage | {"storage":{"volume":{"storageClass":"slow"}}} | storageClass cannot be changed
          partition-own-storage | {"storage":{"volume":{"size":"200Gi"}}} |
          partition-own-storage | {"storage":null,"replicas":null} |
          snapshot-everything | {"keepFor":"60d"} | only deletionPolicy can be changed
          snapshot-everything | {"at":null} | only deletionPolicy can be changed
          snapshot-everything | {"deletionPolicy":"Retain"} |
          schedule-everything | {"cluster":"other"} | cluster cannot be changed
          schedule-everything | {"schedule":"0 4 * * *","timeZone":null,"suspend":false} |
          cluster-issuers | {"authentication":{"issuers":null},"audit":null} |
          apikey-everything | {"secretName":"other"} | cluster and secretName cannot be changed
          apikey-everything | {"grants":["read"],"rotateAfterDays":null,"rotationSerial":202612311300} |
          collection-everything | {"storage":{"resources":{"limits":{"memory":"2GB"}}}} | spec.storage.resources.limits.memory
          cluster-issuers | {"archive":{"url":"s3://b","windowSeconds":600}} | at least 3600
          cluster-issuers | {"pods":{"labels":{"app.kubernetes.io/part-of":"shop"}}} |
          cluster-issuers | {"restore":{"ifArchived":true}} | restore needs a url
          policy-everything | {"cluster":"other"} | cluster cannot be changed
          policy-everything | {"roles":null,"groups":[]} |
          collection-everything | {"cluster":"other"} | cluster cannot be changed
          collection-everything | {"name":"other"} | the name of a collection cannot be changed
          collection-everything | {"vector":{"metric":"dot"}} | metric and encoding cannot be changed
          collection-vector-alone | {"vector":{"dimension":5}} | the dimension can only change with an embedding
          collection-vector-alone | {"standbyEmbedding":{"provider":"Hashing"}} | standbyEmbedding needs embedding
          collection-everything | {"embedding":{"dimension":5}} | embedding.dimension must equal vector.dimension
          collection-everything | {"standbyEmbedding":{"provider":"Hashing","dimension":5,"passages":{}}} |
          collection-everything | {"shards":2} |
          collection-everything | {"index":{"m":16}} | m cannot be changed
          collection-everything | {"embedding":{"model":"other"},"vector":{"dimension":5}} |
          collection-everything | {"embedding":{"sendDimension":null}} |
          collection-everything | {"embedding":null} | embedding cannot be added or removed
          collection-vector-alone | {"embedding":{"provider":"Hashing"}} | embedding cannot be added or removed
          collection-texts | {"vector":{"dimension":3}} | vector cannot be added or removed
          collection-texts | {"textFields":{"title":null}} |
          collection-texts | {"vectors":{"image":null}} |
          collection-texts | {"textFields":{"body":{"weight":3}},"vectors":{"more":{"dimension":2}},"ttl":null} |
          collection-hashing | {"embedding":{"sendDimension":null},"timeTravelWindowSeconds":60} |
          collection-everything | {"schema":{"year":"float"}} | declared fields keep their types
          collection-everything | {"schema":{"year":null}} |
          collection-everything | {"schema":{"month":"integer"},"timeTravelWindowSeconds":60,"deletionPolicy":"Retain"} |
          """)
  void change(String name, String change, String expected) throws IOException {
    HasMetadata wanted = resource(CORPUS.resolve("valid/" + name + ".yaml"));
    // A unique name, because the previous resource may still be terminating.
    wanted.getMetadata().setName("changed-" + CHANGES.incrementAndGet());
    HasMetadata made = client.resource(wanted).create();
    try {
      String patch = "{\"spec\":" + change + "}";
      KubernetesClientException refusal =
          catchThrowableOfType(
              KubernetesClientException.class,
              () -> client.resource(made).patch(PatchContext.of(PatchType.JSON_MERGE), patch));
      if (expected == null) {
        assertThat(refusal).isNull();
      } else {
        assertThat(refusal).as("the API server took " + change).isNotNull();
        assertThat(refusal.getMessage()).contains(expected);
      }
    } finally {
      client.resource(made).delete();
    }
  }

  /** An earlier release accepted it. */
  @Test
  void anExistingClusterWithASmallJournalVolumeStaysValid() throws IOException {
    Path file = CORPUS.resolve("invalid/cluster-journal-volume-too-small.yaml");
    HasMetadata small = resource(file);
    small.getMetadata().setName("small-volume");
    var rules = new ArrayList<ValidationRule>();
    editJournal(journal -> {
      rules.addAll(journal.getXKubernetesValidations());
      journal.getXKubernetesValidations().removeIf(rule -> rule.getRule().contains("1Gi"));
    });
    OneNode.await(
        "a cluster under the earlier rules", () -> client.resource(small).create() != null);
    try {
      editJournal(journal -> journal.setXKubernetesValidations(rules));
      OneNode.await(
          "the rule holds again",
          () ->
              catchThrowableOfType(
                      KubernetesClientException.class,
                      () -> client.resource(resource(file)).dryRun().create())
                  != null);
      for (String change : List.of("\"dataPartitions\":3", "\"volume\":{\"size\":\"1010Mi\"}")) {
        String patch = "{\"spec\":{\"journal\":{%s}}}".formatted(change);
        assertThat(client.resource(small).patch(PatchContext.of(PatchType.JSON_MERGE), patch))
            .isNotNull();
      }
    } finally {
      client.resource(small).delete();
    }
  }

  /** Changes the schema of {@code spec.journal}. */
  private void editJournal(Consumer<JSONSchemaProps> change) {
    client
        .apiextensions()
        .v1()
        .customResourceDefinitions()
        .withName("vecraftclusters.vecraft.io")
        .edit(definition -> {
          change.accept(
              definition
                  .getSpec()
                  .getVersions()
                  .getFirst()
                  .getSchema()
                  .getOpenAPIV3Schema()
                  .getProperties()
                  .get("spec")
                  .getProperties()
                  .get("journal"));
          return definition;
        });
  }
}
