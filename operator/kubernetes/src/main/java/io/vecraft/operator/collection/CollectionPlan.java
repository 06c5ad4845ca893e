package io.vecraft.operator.collection;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.crd.collection.AuditLevel;
import io.vecraft.crd.collection.CollectionSpec;
import io.vecraft.crd.collection.Encoding;
import io.vecraft.crd.collection.Layout;
import io.vecraft.crd.collection.Metric;
import io.vecraft.crd.collection.VectorSpec;
import io.vecraft.operator.engine.CaughtUp;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** The next action for a collection, as a pure function of desired and observed state. */
final class CollectionPlan {
  private CollectionPlan() {}

  /** An action. */
  sealed interface Action {}

  /** The collection has its desired state. */
  record Nothing() implements Action {}

  /** The collection is created. */
  record Create(ObjectNode definition) implements Action {}

  /** Mutable fields of the collection are changed. */
  record Alter(ObjectNode change) implements Action {}

  /**
   * The operator cannot bring the collection to its desired state.
   *
   * @param reason identifier for programs
   * @param message explanation for people
   */
  record Refuse(String reason, String message) implements Action {}

  /**
   * The fields of the gateway's definition that have one value; not schema, embedding and those of
   * {@link SearchPlan}.
   */
  private static List<Setting> settings(CollectionSpec spec, String pool) {
    return List.of(
        Setting.of("dimension", vector(spec).dimension()).omittedAt(0).fixed("the dimension"),
        Setting.of("metric", vector(spec).metric().text()).fixed("the metric"),
        Setting.of("shards", spec.shards()),
        Setting.of("tenancy", Boolean.TRUE.equals(spec.tenancy()))
            .omittedAt(false)
            .fixed("tenancy"),
        Setting.of("time_travel_window_s", spec.timeTravelWindowSeconds()),
        Setting.of("replicas", spec.replicas()),
        Setting.of("text_revision", spec.textRevision()),
        Setting.of("pool", pool).omittedAt(CaughtUp.SHARED),
        Setting.of("audit", Objects.requireNonNullElse(spec.audit(), AuditLevel.ACCESS).text())
            .omittedAt(AuditLevel.ACCESS.text()),
        Setting.of("index.m", spec.index().m()).fixed("index.m"),
        Setting.of("index.ef_construction", spec.index().efConstruction()),
        quantization(spec),
        Setting.of("index.layout", layout(spec).text()).omittedAt(Layout.COMPACT.text()));
  }

  /** Gateways describe a collection without a default vector by the dimension 0. */
  private static VectorSpec vector(CollectionSpec spec) {
    return Objects.requireNonNullElse(
        spec.vector(), new VectorSpec(0, Metric.COSINE, Encoding.FLOAT32));
  }

  private static Layout layout(CollectionSpec spec) {
    return Objects.requireNonNullElse(spec.index().layout(), Layout.COMPACT);
  }

  /**
   * A creation that names a quantization and no layout gets compact from the gateways of every
   * release. One that names neither gets their default.
   */
  private static Setting quantization(CollectionSpec spec) {
    Setting named =
        Setting.of("index.quantization", vector(spec).encoding().quantization())
            .fixed("the encoding");
    return spec.index().layout() == null ? named.omittedAt(Encoding.FLOAT32.quantization()) : named;
  }

  /**
   * The description with the layout auto in its index, where gateways omit it. For a resource
   * without a layout it stays omitted, so that both auto and compact are as desired.
   */
  private static JsonNode withLayout(CollectionSpec spec, JsonNode description) {
    if (spec.index().layout() == null || !description.path("auto_layout").asBoolean()) {
      return description;
    }
    ObjectNode copy = description.deepCopy();
    copy.withObjectProperty("index").put("layout", Layout.AUTO.text());
    return copy;
  }

  /**
   * Returns the next action.
   *
   * @param pool of the storage nodes for its shards
   * @param present the gateway's description, if the collection exists
   */
  static Action of(CollectionSpec spec, String pool, Optional<JsonNode> present) {
    if (present.isEmpty()) {
      return new Create(definition(spec, pool));
    }
    JsonNode is = withLayout(spec, present.get());
    if (spec.texts().isPresent()) {
      // The dimension follows the model, which ModelChange brings about.
      is = is.<ObjectNode>deepCopy().put("dimension", vector(spec).dimension());
    }
    if (is.path("shards").asInt() > spec.shards()) {
      is = is.<ObjectNode>deepCopy().put("shards", spec.shards());
    }
    Optional<String> fixed = fixedDifference(spec, pool, is);
    if (fixed.isPresent()) {
      return new Refuse(
          "Conflict",
          fixed.get()
              + " of the existing collection differs and cannot be changed: declare it as it is, or choose another name");
    }
    ObjectNode change = change(spec, pool, is);
    return change.isEmpty() ? new Nothing() : new Alter(change);
  }

  /**
   * Why a collection is not created yet; empty when the journal has the desired partitions.
   *
   * @param wanted desired number of data partitions
   * @param journal as reported by the gateways; older ones do not report their number
   */
  static Optional<String> missingPartitions(int wanted, JsonNode journal) {
    int open = journal.path("data_partitions").asInt(wanted);
    return open >= wanted
        ? Optional.empty()
        : Optional.of(
            "the journal opens its partitions first: %d of %d are open".formatted(open, wanted));
  }

  /** What the collection has beyond its resource, and keeps: nothing that holds data is removed. */
  static List<String> kept(CollectionSpec spec, JsonNode is) {
    var kept = new ArrayList<String>();
    // The gateways declare the field of an expiry and the text field "text" by themselves.
    is.path("schema")
        .forEachEntry((name, _) -> {
          if (!spec.schema().containsKey(name) && !name.equals(is.at("/ttl/field").asText())) {
            kept.add("the declared field " + name);
          }
        });
    is.path("text_fields")
        .forEachEntry((name, _) -> {
          if (!spec.textFields().containsKey(name) && !name.equals("text")) {
            kept.add("the text field " + name);
          }
        });
    is.path("vectors")
        .forEachEntry((name, _) -> {
          if (!spec.vectors().containsKey(name)) {
            kept.add("the vector " + name);
          }
        });
    if (is.path("shards").asInt() > spec.shards()) {
      kept.add(is.path("shards") + " shards");
    }
    if (spec.replicas() == null && is.path("replicas").asInt() > 0) {
      kept.add(is.path("replicas") + " replicas");
    }
    return kept;
  }

  private static Optional<String> fixedDifference(CollectionSpec spec, String pool, JsonNode is) {
    for (Setting setting : settings(spec, pool)) {
      if (setting.fixedAs().isPresent() && setting.differsFrom(is)) {
        return setting.fixedAs();
      }
    }
    if (spec.texts().isPresent() != is.has("embedding")) {
      return Optional.of("the embedding");
    }
    return new TreeMap<>(spec.schema())
        .entrySet().stream()
            .filter(e -> is.path("schema").has(e.getKey()))
            .filter(e -> !is.path("schema").path(e.getKey()).asText().equals(e.getValue().text()))
            .map(e -> "the type of the field " + e.getKey())
            .findFirst()
            .or(() -> SearchPlan.fixedDifference(spec, is));
  }

  private static ObjectNode change(CollectionSpec spec, String pool, JsonNode is) {
    ObjectNode change = JsonNodeFactory.instance.objectNode();
    ObjectNode additions = JsonNodeFactory.instance.objectNode();
    new TreeMap<>(spec.schema())
        .forEach((field, type) -> {
          if (!is.path("schema").has(field)) {
            additions.put(field, type.text());
          }
        });
    if (!additions.isEmpty()) {
      change.set("schema", additions);
    }
    settings(spec, pool).stream().filter(s -> s.differsFrom(is)).forEach(s -> s.addTo(change));
    QuotaPlan.addDifferences(spec, is, change);
    SearchPlan.addDifferences(spec, is, change);
    return change;
  }

  private static ObjectNode definition(CollectionSpec spec, String pool) {
    ObjectNode definition = JsonNodeFactory.instance.objectNode();
    settings(spec, pool).stream().filter(Setting::isNeeded).forEach(s -> s.addTo(definition));
    ObjectNode schema = definition.putObject("schema");
    new TreeMap<>(spec.schema()).forEach((field, type) -> schema.put(field, type.text()));
    spec.texts()
        .ifPresent(e ->
            definition.set("embedding", EmbeddingPlan.definition(e, vector(spec).dimension())));
    QuotaPlan.addDifferences(spec, MissingNode.getInstance(), definition);
    SearchPlan.addDifferences(spec, MissingNode.getInstance(), definition);
    return definition;
  }
}
