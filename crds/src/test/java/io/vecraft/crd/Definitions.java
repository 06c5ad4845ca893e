package io.vecraft.crd;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** Adds to a generated definition what the generator has no annotation for. */
final class Definitions {
  /** The largest whole number that every tool on the way from git keeps exactly. */
  private static final long WHOLE_MAX = (1L << 53) - 1;

  private static final Set<String> LONGS =
      Set.of("rotationSerial", "authoritySerial", "tolerationSeconds");
  private static final String QUANTITY =
      "^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]{1,2})?$";

  private Definitions() {}

  static String finished(Path generated) throws IOException {
    var yaml = YAMLMapper.builder().disable(YAMLGenerator.Feature.WRITE_DOC_START_MARKER).build();
    JsonNode definition = yaml.readTree(generated.toFile());
    // A definition that is pruned takes all its resources with it.
    definition
        .withObject("/metadata/annotations")
        .put("argocd.argoproj.io/sync-options", "Prune=false,Delete=false")
        .put("kustomize.toolkit.fluxcd.io/prune", "disabled");
    JsonNode version = definition.at("/spec/versions/0");
    for (JsonNode column : version.path("additionalPrinterColumns")) {
      // The API server drops a 0, which would be a difference for ever.
      if (column.path("priority").asInt() == 0) {
        ((ObjectNode) column).remove("priority");
      }
    }
    JsonNode fields = version.at("/schema/openAPIV3Schema/properties");
    // For kstatus, a resource without a status is ready.
    fields.withObject("/status/default").put("observedGeneration", -1);
    finish("spec", (ObjectNode) fields.get("spec"));
    return "# Generated from the types in crds; e2e/run generate renews it.\n"
        + yaml.writeValueAsString(definition);
  }

  private static void finish(String name, ObjectNode schema) {
    if (schema.path("type").asText().equals("integer")) {
      long most = LONGS.contains(name) ? WHOLE_MAX : Integer.MAX_VALUE;
      schema.putIfAbsent("maximum", schema.numberNode(most));
      schema.putIfAbsent("minimum", schema.numberNode(-most));
    }
    if (schema.path("x-kubernetes-int-or-string").asBoolean()) {
      schema.put("pattern", QUANTITY);
    }
    // The generator finds the rule of a record's component twice, which the API server refuses.
    if (schema.get("x-kubernetes-validations") instanceof ArrayNode rules) {
      List<JsonNode> distinct = rules.valueStream().distinct().toList();
      rules.removeAll().addAll(distinct);
    }
    // A default within an atomic list differs from the manifest for ever.
    if (schema.path("items").findValue("default") != null) {
      schema
          .put("x-kubernetes-list-type", "map")
          .putArray("x-kubernetes-list-map-keys")
          .add("name");
    }
    schema.path("properties").forEachEntry((field, inner) -> finish(field, (ObjectNode) inner));
    for (String part : List.of("items", "additionalProperties")) {
      if (schema.get(part) instanceof ObjectNode inner) {
        finish(name, inner);
      }
    }
  }
}
