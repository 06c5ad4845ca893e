package io.vecraft.operator.collection;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.crd.collection.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which resource a described collection belongs to. The namespace in an owner does not count, so
 * that a resource finds its collection in a cluster that was restored elsewhere.
 */
record Ownership(JsonNode description) {
  /** An annotation with the resources that have owned it. Each may return, as by a revert. */
  private static final String FORMER = "vecraft.former_resources";

  private static final int FORMER_MAX = 4;
  private static final Pattern RESOURCE = Pattern.compile("kubernetes/[^/]+/([^/]+)");

  /** Empty if it has none. */
  String owner() {
    return description.path("owner").asText("");
  }

  Optional<String> resource() {
    return Optional.of(RESOURCE.matcher(owner()))
        .filter(Matcher::matches)
        .map(found -> found.group(1));
  }

  boolean isOf(Collection one) {
    return resource().equals(Optional.of(one.getMetadata().getName()));
  }

  /**
   * Why a resource may not take the collection over.
   *
   * @param others the names of the other resources that declare it
   */
  Optional<String> obstacle(Collection one, Set<String> others) {
    if (!owner().isEmpty() && resource().map(others::contains).orElse(true)) {
      return Optional.of(
          "the collection belongs to %s: remove it there first, or choose another name"
              .formatted(owner()));
    }
    return Boolean.TRUE.equals(one.getSpec().adopt())
            || former().anyMatch(one.getMetadata().getName()::equals)
        ? Optional.empty()
        : Optional.of(
            "the collection exists, and has no living owner: set spec.adopt to take it over");
  }

  private Stream<String> former() {
    return Stream.of(description.path("annotations").path(FORMER).asText().split(","))
        .filter(name -> !name.isEmpty());
  }

  /** The change that gives it to another owner, or with an empty text to none. */
  ObjectNode handOver(String next) {
    ObjectNode change = JsonNodeFactory.instance.objectNode().put("owner", next);
    resource()
        .ifPresent(last ->
            change
                .putObject("annotations")
                .put(
                    FORMER,
                    Stream.concat(Stream.of(last), former())
                        .distinct()
                        .limit(FORMER_MAX)
                        .collect(Collectors.joining(","))));
    return change;
  }
}
