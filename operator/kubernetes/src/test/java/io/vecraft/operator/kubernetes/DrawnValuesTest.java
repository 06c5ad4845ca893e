package io.vecraft.operator.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.vecraft.crd.access.AccessPolicy;
import io.vecraft.crd.access.ApiKey;
import io.vecraft.crd.cluster.VecraftCluster;
import io.vecraft.crd.collection.Collection;
import io.vecraft.crd.partition.JournalPartition;
import io.vecraft.crd.snapshot.VecraftSnapshot;
import io.vecraft.crd.snapshot.VecraftSnapshotSchedule;
import io.vecraft.operator.status.Unreadable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The operator reads whatever the API server accepts. Each round gives one field of a valid
 * resource a value of its schema's type.
 */
@Tag("kubernetes")
@ExtendWith(OneNode.Given.class)
class DrawnValuesTest {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  private static final List<Long> NUMBERS =
      List.of(Long.MIN_VALUE, -1L, 0L, 1L, 3L, 3_600L, 1L << 31, 202_612_311_300L, Long.MAX_VALUE);
  private static final List<String> TEXTS =
      List.of(
          "",
          " ",
          "a",
          "2GB",
          "2Gi",
          "1e99",
          "+.5E",
          "1.",
          "-1",
          "30d",
          "Größe",
          "2026-12-31",
          "s3://b",
          "https://a",
          "9".repeat(30));

  private final Random random = new Random(Long.getLong("vecraft.seed", 1));

  @ParameterizedTest
  @CsvSource({
    "vecraftclusters, cluster-everything, 60",
    "collections, collection-everything, 60",
    "journalpartitions, partition-own-storage, 20",
    "apikeys, apikey-everything, 20",
    "accesspolicies, policy-everything, 20",
    "vecraftsnapshots, snapshot-everything, 10",
    "vecraftsnapshotschedules, schedule-everything, 10"
  })
  void acceptedValuesAreRead(String plural, String valid, int rounds, OneNode node)
      throws IOException {
    KubernetesSerialization operator = Unreadable.tolerating();
    JsonNode schema =
        operator
            .unmarshal(
                Files.readString(
                    OneNode.CHARTS.resolve(
                        "vecraft-operator/crds/" + plural + ".vecraft.io-v1.yml")),
                JsonNode.class)
            .at("/spec/versions/0/schema/openAPIV3Schema/properties/spec");
    ObjectNode base =
        operator.unmarshal(
            Files.readString(Path.of("src/test/resources/corpus/valid", valid + ".yaml")),
            ObjectNode.class);
    base.putObject("metadata").put("name", "drawn");
    Class<? extends HasMetadata> kind =
        Stream.<Class<? extends HasMetadata>>of(
                VecraftCluster.class,
                Collection.class,
                JournalPartition.class,
                ApiKey.class,
                AccessPolicy.class,
                VecraftSnapshot.class,
                VecraftSnapshotSchedule.class)
            .filter(type -> HasMetadata.getPlural(type).equals(plural))
            .findFirst()
            .orElseThrow();
    int accepted = 0;
    for (int round = 0; round < rounds * Integer.getInteger("vecraft.scale", 1); round++) {
      JsonNode drawn = base.deepCopy().set("spec", draw(schema, base.get("spec")));
      String stored;
      try {
        stored =
            node.client()
                .raw(
                    "/apis/vecraft.io/v1alpha1/namespaces/default/" + plural + "?dryRun=All",
                    "POST",
                    drawn);
      } catch (KubernetesClientException e) {
        assertThat(e.getCode()).as(e.getMessage()).isEqualTo(422);
        continue;
      }
      accepted++;
      assertThat(Unreadable.problem(operator.unmarshal(stored, kind))).as("%s", drawn).isEmpty();
    }
    assertThat(accepted).isPositive();
  }

  private JsonNode draw(JsonNode schema, JsonNode before) {
    if (schema.has("enum")) {
      return pick(schema.get("enum").valueStream().toList());
    }
    return switch (schema.path("type").asText(pick(List.of("integer", "string")))) {
      case "object" -> {
        ObjectNode object = before.isObject() ? before.deepCopy() : JSON.objectNode();
        JsonNode fields =
            schema.has("properties")
                ? schema.get("properties")
                : JSON.objectNode().set("memory", schema.path("additionalProperties"));
        Stream.concat(
                schema
                    .path("required")
                    .valueStream()
                    .map(JsonNode::asText)
                    .filter(name -> !before.has(name)),
                Stream.of(pick(fields.propertyStream().map(Map.Entry::getKey).toList())))
            .forEach(name -> object.set(name, draw(fields.path(name), object.path(name))));
        yield object;
      }
      case "array" -> JSON.arrayNode().add(draw(schema.get("items"), before.path(0)));
      case "boolean" -> JSON.booleanNode(random.nextBoolean());
      case "string" -> JSON.textNode(pick(TEXTS));
      default ->
          JSON.numberNode(
              schema.path(pick(List.of("minimum", "maximum", "any", "any"))).asLong(pick(NUMBERS)));
    };
  }

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
