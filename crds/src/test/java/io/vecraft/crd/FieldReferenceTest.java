package io.vecraft.crd;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Generates docs/reference/kubernetes-fields.md from the definitions of the custom resources;
 * {@code -Dvecraft.update=true} writes it.
 */
class FieldReferenceTest {
  private static final Path DEFINITIONS = Path.of("target/classes/META-INF/fabric8");
  private static final Path PAGE = Path.of("../docs/reference/kubernetes-fields.md");
  private static final String INTRODUCTION =
      """
      # Fields of the custom resources

      Generated from the types in `crds`: change those, then run `FieldReferenceTest` with `-Dvecraft.update=true`.
      The [Kubernetes reference](kubernetes-reference.md) explains how the operator acts on the fields.
      """;

  /** Objects that many fields have are described once. */
  private static final Set<String> SHARED = Set.of("pods", "volume");

  /** Kubernetes documents these types itself. */
  private static final Set<String> OF_KUBERNETES =
      Set.of(
          "resources",
          "affinity",
          "tolerations",
          "env",
          "imagePullSecrets",
          "volumes",
          "volumeMounts",
          "conditions");

  private final Map<String, JsonNode> shared = new LinkedHashMap<>();

  @Test
  void thePageIsCurrent() throws IOException {
    String page = page();
    if (Boolean.getBoolean("vecraft.update")) {
      Files.writeString(PAGE, page);
    }
    assertThat(PAGE)
        .as("run this test with -Dvecraft.update=true and commit what it writes")
        .hasContent(page);
  }

  private String page() throws IOException {
    List<String> contents = new ArrayList<>();
    StringBuilder page = new StringBuilder();
    try (Stream<Path> files = Files.list(DEFINITIONS)) {
      for (Path file : files.sorted().toList()) {
        JsonNode definition = new YAMLMapper().readTree(file.toFile()).path("spec");
        String kind = definition.at("/names/kind").asText();
        JsonNode schema = definition.at("/versions/0/schema/openAPIV3Schema");
        contents.add("* " + link(kind) + "\n");
        page.append("\n## " + kind + "\n" + rules(schema));
        page.append(section(kind + " spec", schema.at("/properties/spec"), true));
        page.append(section(kind + " status", schema.at("/properties/status"), false));
      }
    }
    page.append("\n## Objects of several fields\n");
    shared.forEach((name, schema) -> page.append(section(name, schema, false)));
    return INTRODUCTION + "\n" + String.join("", contents) + page;
  }

  /** A table of an object. If it {@code splits}, the objects in it follow in separate tables. */
  private String section(String title, JsonNode object, boolean splits) {
    Section section = new Section(title, splits);
    section.add("", object);
    return "\n### %s\n\n| field | values | default | meaning |\n|---|---|---|---|\n"
            .formatted(title)
        + section.rows
        + (section.rules.isEmpty() ? "" : "\nThe API server enforces:\n" + section.rules)
        + section.following;
  }

  private final class Section {
    final String title;
    final boolean splits;
    final StringBuilder rows = new StringBuilder();
    final StringBuilder rules = new StringBuilder();
    final StringBuilder following = new StringBuilder();

    Section(String title, boolean splits) {
      this.title = title;
      this.splits = splits;
    }

    void add(String prefix, JsonNode object) {
      rules.append(rules(object).substring(rules.isEmpty() || rules(object).isEmpty() ? 0 : 1));
      for (var property : object.path("properties").properties()) {
        String name = property.getKey();
        JsonNode field = property.getValue();
        String values = values(field);
        boolean descends = false;
        if (OF_KUBERNETES.contains(name)) {
          values = "as in Kubernetes";
        } else if (SHARED.contains(name) && !title.endsWith("status")) {
          shared.putIfAbsent(name, field);
          values = link(name);
        } else if (field.has("properties") && splits) {
          following.append(section(title + "." + name, field, false));
          values = "[object](#" + anchor(title + "." + name) + ")";
        } else {
          descends = field.has("properties");
        }
        boolean isRequired = object.path("required").toString().contains('"' + name + '"');
        JsonNode preset = field.path("default");
        rows.append(
            "| `%s` | %s | %s | %s |\n"
                .formatted(
                    prefix + name,
                    values,
                    preset.isValueNode()
                        ? "`" + preset.asText() + "`"
                        : isRequired ? "required" : "",
                    field.path("description").asText().replace("|", "\\|")));
        if (descends) {
          add(prefix + name + ".", field);
        } else if (!OF_KUBERNETES.contains(name) && field.path("items").has("properties")) {
          add(prefix + name + "[].", field.path("items"));
        }
      }
    }
  }

  private static String rules(JsonNode object) {
    String rules =
        object
            .path("x-kubernetes-validations")
            .valueStream()
            .map(rule -> "* " + rule.path("message").asText() + "\n")
            .sorted()
            .collect(joining());
    return rules.isEmpty() ? "" : "\n" + rules;
  }

  private static String values(JsonNode field) {
    if (field.has("enum")) {
      return field
          .get("enum")
          .valueStream()
          .map(v -> "`" + v.asText() + "`")
          .collect(joining(", "));
    } else if (field.has("items")) {
      return "list of " + values(field.get("items"));
    } else if (field.has("additionalProperties")) {
      return "map to " + values(field.get("additionalProperties"));
    } else if (field.has("minimum")) {
      return number(field.get("minimum"))
          + (field.has("maximum") ? " to " + number(field.get("maximum")) : " or more");
    }
    return field.path("type").asText("quantity");
  }

  private static String number(JsonNode number) {
    return String.format(Locale.ROOT, "%,d", number.asLong());
  }

  private static String link(String heading) {
    return "[" + heading + "](#" + anchor(heading) + ")";
  }

  private static String anchor(String heading) {
    return heading.toLowerCase(Locale.ROOT).replace(".", "").replace(' ', '-');
  }
}
