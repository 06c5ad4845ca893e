package io.vecraft.operator.collection;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.vecraft.crd.collection.CollectionSpec;
import io.vecraft.operator.collection.CollectionPlan.Action;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every field that the gateways know of a collection gets from the resource into the plan. The
 * fields come from {@code openapi.json}, so a new field is tested without an edit here.
 */
class PlannedFieldsTest {
  private static final File OPEN_API =
      new File("../../gateway/edge/src/main/resources/io/vecraft/edge/openapi.json");
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String OWNER = "kubernetes/data/docs";

  /**
   * These are not copied from the resource; {@link CollectionPlanTest} and {@link SearchPlanTest}
   * have their cases.
   */
  private static final Set<String> CONVERTED =
      Set.of(
          "schema",
          "tenant_quotas",
          "reranker",
          "embedding",
          "pool",
          "text_fields",
          "synonyms",
          "vectors",
          "ttl");

  /** The resource lacks these; gateway/api-differences.txt has the reason. */
  private static final Set<String> NOT_IN_THE_RESOURCE =
      Set.of("indexes", "annotations", "allow_zero_vectors");

  private static final Map<String, String> ELSEWHERE_IN_THE_RESOURCE =
      Map.of(
          "dimension", "vector.dimension",
          "metric", "vector.metric",
          "index.quantization", "vector.encoding");

  /** A field with a value that is not its default. */
  record Sample(String path, JsonNode value, boolean hasDefault, boolean changeable) {}

  @ParameterizedTest
  @MethodSource("fields")
  void aFieldIsCreatedAndThenChangedOrRefused(Sample sample) {
    ObjectNode plain = JSON.createObjectNode().put("cluster", "main");
    plain.putObject("vector").put("dimension", 3);
    ObjectNode special = with(plain.deepCopy(), inResource(sample.path()), sample.value());

    ObjectNode withField = described(special);
    assertThat(withField.at("/" + sample.path().replace('.', '/')).toString())
        .as("%s in the definition of CollectionPlan", sample.path())
        .isEqualTo(sample.value().toString());
    assertThat(plan(special, Optional.of(withField))).isEqualTo(new CollectionPlan.Nothing());

    Action there = plan(special, Optional.of(described(plain)));
    if (sample.changeable()) {
      ObjectNode change = with(JSON.createObjectNode(), sample.path(), sample.value());
      assertThat(there).hasToString(new CollectionPlan.Alter(change).toString());
    } else {
      assertThat(there).isInstanceOf(CollectionPlan.Refuse.class);
    }
    if (sample.path().equals("shards")) {
      assertThat(plan(plain, Optional.of(withField)))
          .as("shards are kept")
          .isEqualTo(new CollectionPlan.Nothing());
    } else if (sample.hasDefault()) {
      assertThat(plan(plain, Optional.of(withField))).hasSameClassAs(there);
    }
  }

  private static Action plan(ObjectNode spec, Optional<JsonNode> present) {
    CollectionSpec read = new KubernetesSerialization().convertValue(spec, CollectionSpec.class);
    return CollectionPlan.of(read, "shared", present);
  }

  private static ObjectNode described(ObjectNode spec) {
    ObjectNode created = ((CollectionPlan.Create) plan(spec, Optional.empty())).definition();
    // Gateways describe the quantization also where a creation has not named it.
    created.withObjectProperty("index").putIfAbsent("quantization", created.textNode("none"));
    return created.put("owner", OWNER);
  }

  private static String inResource(String path) {
    String words = ELSEWHERE_IN_THE_RESOURCE.getOrDefault(path, path).replaceAll("_s$", "_seconds");
    return Pattern.compile("_(.)")
        .matcher(words)
        .replaceAll(m -> m.group(1).toUpperCase(Locale.ROOT));
  }

  private static ObjectNode with(ObjectNode object, String path, JsonNode value) {
    int dot = path.indexOf('.');
    ObjectNode parent = dot < 0 ? object : object.withObjectProperty(path.substring(0, dot));
    parent.set(path.substring(dot + 1), value);
    return object;
  }

  static List<Sample> fields() throws IOException {
    JsonNode document = JSON.readTree(OPEN_API);
    JsonNode schemas = document.at("/components/schemas");
    return samples(document, "", schemas.get("CollectionRequest"), schemas.get("CollectionChange"));
  }

  private static List<Sample> samples(
      JsonNode document, String prefix, JsonNode created, JsonNode changed) {
    var samples = new ArrayList<Sample>();
    for (Map.Entry<String, JsonNode> property : created.path("properties").properties()) {
      String path = prefix + property.getKey();
      if (CONVERTED.contains(path) || NOT_IN_THE_RESOURCE.contains(path)) {
        continue;
      }
      JsonNode schema = resolved(document, property.getValue());
      JsonNode change = resolved(document, changed.path("properties").path(property.getKey()));
      if (schema.has("properties")) {
        samples.addAll(samples(document, path + ".", schema, change));
      } else {
        JsonNode value = JSON.valueToTree(value(path, schema));
        samples.add(new Sample(path, value, schema.has("default"), change.isObject()));
      }
    }
    return samples;
  }

  private static JsonNode resolved(JsonNode document, JsonNode schema) {
    return schema.has("$ref") ? document.at(schema.get("$ref").asText().substring(1)) : schema;
  }

  private static Object value(String path, JsonNode schema) {
    JsonNode byDefault = schema.path("default");
    for (JsonNode choice : schema.path("enum")) {
      if (!choice.equals(byDefault)) {
        return choice;
      }
    }
    return switch (schema.path("type").asText()) {
      case "integer" -> byDefault.asLong(schema.path("minimum").asLong()) + 1;
      case "number" -> 0.625;
      case "boolean" -> !byDefault.asBoolean();
      case "string" -> "sample";
      default -> throw new AssertionError("test " + path + " by hand, and add it to CONVERTED");
    };
  }
}
