package io.vecraft.operator.collection;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.crd.collection.CollectionSpec;
import java.util.Optional;

/**
 * The next step from the embeddings of a collection to those of its resource: prepare the new one
 * as the standby, switch when it is ready, and remove the former one unless the resource keeps it.
 *
 * @param change the request to send; empty while the gateways fill the standby
 * @param message for the status
 */
record ModelChange(Optional<ObjectNode> change, String message) {
  private static final String SERVING = "embedding";
  private static final String STANDBY = "standby_embedding";

  /** Empty if the described collection has the embeddings of the resource. */
  static Optional<ModelChange> next(CollectionSpec spec, JsonNode is) {
    if (spec.embedding() == null || spec.vector() == null) {
      return Optional.empty();
    }
    int dimension = spec.vector().dimension();
    JsonNode wanted = EmbeddingPlan.definition(spec.embedding(), dimension);
    Optional<JsonNode> kept =
        Optional.ofNullable(spec.standbyEmbedding())
            .map(e -> EmbeddingPlan.definition(e, dimension));
    JsonNode serving = is.path(SERVING);
    JsonNode standby = is.path(STANDBY);
    // What a resource omits matches anything, so its embedding may fit both after an exchange.
    boolean exchanged =
        EmbeddingPlan.matches(standby, wanted)
            && kept.filter(
                    k -> EmbeddingPlan.matches(serving, k) && !EmbeddingPlan.matches(standby, k))
                .isPresent();
    if (EmbeddingPlan.matches(serving, wanted) && !exchanged) {
      return kept.isPresent() ? prepare(kept.get(), is) : remove(is);
    }
    if (EmbeddingPlan.hasModel(serving, wanted) && !EmbeddingPlan.matches(standby, wanted)) {
      return send(
          SERVING, EmbeddingPlan.address(wanted), "the service gets its new address or key");
    }
    return prepare(wanted, is).or(() -> send(SERVING, standby, "the standby is ready to serve"));
  }

  private static Optional<ModelChange> prepare(JsonNode wanted, JsonNode is) {
    if (!EmbeddingPlan.hasModel(is.path(STANDBY), wanted)) {
      return remove(is).or(() -> send(STANDBY, wanted, "the standby is added"));
    }
    if (!EmbeddingPlan.matches(is.path(STANDBY), wanted)) {
      return send(
          STANDBY, EmbeddingPlan.address(wanted), "the standby gets its new address or key");
    }
    JsonNode state = is.path("standby");
    if (state.path("ready").asBoolean()) {
      return Optional.empty();
    }
    String count =
        state.has("missing")
            ? "the standby lacks %d records".formatted(state.get("missing").asLong())
            : "the standby is being filled";
    return Optional.of(
        new ModelChange(
            Optional.empty(),
            state.has("error") ? count + ": " + state.get("error").asText() : count));
  }

  private static Optional<ModelChange> remove(JsonNode is) {
    return is.has(STANDBY)
        ? send(STANDBY, JsonNodeFactory.instance.nullNode(), "the standby is removed")
        : Optional.empty();
  }

  private static Optional<ModelChange> send(String field, JsonNode value, String message) {
    ObjectNode change = JsonNodeFactory.instance.objectNode().set(field, value);
    return Optional.of(new ModelChange(Optional.of(change), message));
  }
}
