package io.vecraft.qdrant;

import io.qdrant.client.grpc.Common;
import io.qdrant.client.grpc.JsonWithInt.Value;
import io.qdrant.client.grpc.Points.PointStruct;
import io.qdrant.client.grpc.Points.PointVectors;
import io.qdrant.client.grpc.Points.PointsSelector;
import io.qdrant.client.grpc.Points.PointsUpdateOperation;
import io.qdrant.client.grpc.Points.UpdateMode;
import io.qdrant.client.grpc.Points.Vector;
import io.qdrant.client.grpc.Points.VectorInput;
import io.vecraft.coordinator.request.Condition;
import io.vecraft.coordinator.request.WriteItem;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.limits.Limit;
import io.vecraft.edge.write.RecordParams;
import io.vecraft.edge.write.Writes.Change;
import io.vecraft.index.filter.Filter;
import io.vecraft.index.metadata.MetadataEdit;
import io.vecraft.proto.journal.NamedVector;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Turns the writes of one request into changes of the engine. For one thread. */
final class Changes {
  private static final byte[] NO_PAYLOAD = {};
  private static final String POINTS = "points";

  private final QdrantCall call;
  private final Shape shape;
  private final Checks checks;
  private long items;

  Changes(QdrantCall call, Shape shape, Checks checks) {
    this.call = call;
    this.shape = shape;
    this.checks = checks;
  }

  /** An operation of a batch. */
  @SuppressWarnings("deprecation")
  Change of(PointsUpdateOperation operation) {
    return switch (operation.getOperationCase()) {
      case UPSERT -> {
        var given = operation.getUpsert();
        QdrantErrors.refuseShardKey(given.hasShardKeySelector());
        yield upsert(given.getPointsList(), given.getUpdateMode(), given.getUpdateFilter());
      }
      case DELETE_POINTS -> {
        QdrantErrors.refuseShardKey(operation.getDeletePoints().hasShardKeySelector());
        yield delete(operation.getDeletePoints().getPoints());
      }
      case SET_PAYLOAD -> {
        var given = operation.getSetPayload();
        QdrantErrors.refuseShardKey(given.hasShardKeySelector());
        yield setPayload(
            given.getPointsSelector(), given.getPayloadMap(), key(given.hasKey(), given.getKey()));
      }
      case OVERWRITE_PAYLOAD -> {
        var given = operation.getOverwritePayload();
        QdrantErrors.refuseShardKey(given.hasShardKeySelector());
        yield overwritePayload(
            given.getPointsSelector(), given.getPayloadMap(), key(given.hasKey(), given.getKey()));
      }
      case DELETE_PAYLOAD -> {
        var given = operation.getDeletePayload();
        QdrantErrors.refuseShardKey(given.hasShardKeySelector());
        yield deletePayload(given.getPointsSelector(), given.getKeysList());
      }
      case CLEAR_PAYLOAD -> {
        QdrantErrors.refuseShardKey(operation.getClearPayload().hasShardKeySelector());
        yield clearPayload(operation.getClearPayload().getPoints());
      }
      case UPDATE_VECTORS -> {
        var given = operation.getUpdateVectors();
        QdrantErrors.refuseShardKey(given.hasShardKeySelector());
        yield updateVectors(given.getPointsList(), given.getUpdateFilter());
      }
      case DELETE_VECTORS -> {
        var given = operation.getDeleteVectors();
        QdrantErrors.refuseShardKey(given.hasShardKeySelector());
        yield deleteVectors(given.getPointsSelector(), given.getVectors().getNamesList());
      }
      case DELETE_DEPRECATED -> delete(operation.getDeleteDeprecated());
      case CLEAR_PAYLOAD_DEPRECATED -> clearPayload(operation.getClearPayloadDeprecated());
      case OPERATION_NOT_SET -> throw Checks.invalid("an operation is empty", "operations");
    };
  }

  Change upsert(List<PointStruct> points, UpdateMode mode, Common.Filter onlyIf) {
    count(points.size());
    Condition condition =
        switch (mode) {
          case Upsert -> Condition.NONE;
          case InsertOnly -> Condition.IF_ABSENT;
          case UpdateOnly -> Condition.IF_PRESENT;
          case UNRECOGNIZED -> throw QdrantErrors.unsupported("update_mode");
        };
    // Of points with one id, the last wins.
    var records = new LinkedHashMap<String, RecordParams>();
    for (int i = 0; i < points.size(); i++) {
      RecordParams record = record(points.get(i), condition, POINTS + "[" + i + "]");
      records.put(record.id(), record);
    }
    return new Change.Upsert(List.copyOf(records.values()), updateFilter(onlyIf));
  }

  private RecordParams record(PointStruct point, Condition condition, String path) {
    String field = path + ".vector";
    if (!point.hasVectors()) {
      // Taking it would remove the vectors that the point has.
      throw Checks.invalid("it is missing; use set_payload to change only the payload", field);
    }
    Optional<float[]> unnamed = Optional.empty();
    var named = new ArrayList<NamedVector>(0);
    for (Map.Entry<String, Vector> given : VectorInputs.byName(point.getVectors()).entrySet()) {
      VectorInput input = VectorInputs.input(given.getValue(), field);
      if (input.hasDense() && shape.stored(given.getKey()).isEmpty()) {
        unnamed = Optional.of(VectorInputs.floats(input.getDense(), checks, field));
      } else if (shape.stored(given.getKey()).isEmpty()) {
        // The engine refuses it, after the grants have been checked.
        named.add(named(Shape.UNNAMED, input, field));
      } else {
        named.add(named(given.getKey(), input, field));
      }
    }
    return new RecordParams(
        path,
        PointIds.read(point.getId(), checks, path + ".id"),
        unnamed,
        Optional.of(named),
        Optional.empty(),
        Payloads.json(point.getPayloadMap(), checks, path + ".payload"),
        condition);
  }

  private NamedVector named(String name, VectorInput input, String field) {
    NamedVector value = VectorInputs.value(input, Bm25.Use.POINT, call, checks, field);
    return VectorInputs.fitted(value, shape.vector(name)).toBuilder()
        .setName(shape.stored(name))
        .build();
  }

  private Optional<Filter> updateFilter(Common.Filter given) {
    return Conditions.of(given, shape, checks, "update_filter");
  }

  Change delete(PointsSelector points) {
    if (points.hasFilter()) {
      return new Change.DeleteMatching(filter(points));
    }
    return new Change.Delete(
        ids(points).stream().map(id -> new WriteItem.Delete(id, Condition.NONE)).toList());
  }

  /** The {@code key} of a write of payloads, if it has one. */
  static Optional<PayloadPath> key(boolean given, String key) {
    return given ? Optional.of(PayloadPath.parse(key, "key")) : Optional.empty();
  }

  /**
   * Merges a payload.
   *
   * @param key the object that it is merged into; empty for the whole payload
   */
  Change setPayload(PointsSelector points, Map<String, Value> payload, Optional<PayloadPath> key) {
    MetadataEdit edit =
        key.map(path -> MetadataEdit.mergeAt(path.edited())).orElse(MetadataEdit.MERGE);
    return patch(points, Payloads.json(payload, checks, "payload"), List.of(), edit);
  }

  Change overwritePayload(
      PointsSelector points, Map<String, Value> payload, Optional<PayloadPath> key) {
    if (key.isPresent()) {
      throw QdrantErrors.unsupported("key", "overwrite the whole payload, or use set_payload");
    }
    return patch(
        points, Payloads.json(payload, checks, "payload"), List.of(), MetadataEdit.REPLACE);
  }

  Change deletePayload(PointsSelector points, List<String> keys) {
    var paths = keys.stream().map(key -> PayloadPath.parse(key, "keys").edited()).toList();
    return patch(points, NO_PAYLOAD, List.of(), MetadataEdit.removing(paths));
  }

  Change clearPayload(PointsSelector points) {
    return patch(points, NO_PAYLOAD, List.of(), MetadataEdit.REPLACE);
  }

  Change updateVectors(List<PointVectors> points, Common.Filter onlyIf) {
    count(points.size());
    // Of the values for one point and name, the last wins.
    var byId = new LinkedHashMap<String, Map<String, NamedVector>>();
    for (int i = 0; i < points.size(); i++) {
      String path = POINTS + "[" + i + "]";
      String field = path + ".vector";
      Map<String, Vector> given = VectorInputs.byName(points.get(i).getVectors());
      if (given.isEmpty()) {
        throw QdrantErrors.invalid(field, "at least one vector is needed");
      }
      Map<String, NamedVector> vectors =
          byId.computeIfAbsent(
              PointIds.read(points.get(i).getId(), checks, path + ".id"),
              _ -> new LinkedHashMap<>());
      given.forEach((name, vector) ->
          vectors.put(name, named(name, VectorInputs.input(vector, field), field)));
    }
    var patches = new ArrayList<WriteItem.Patch>(byId.size());
    byId.forEach((id, vectors) ->
        patches.add(
            new WriteItem.Patch(id, NO_PAYLOAD, Condition.NONE, List.copyOf(vectors.values()))));
    return new Change.Patch(patches, updateFilter(onlyIf));
  }

  Change deleteVectors(PointsSelector points, List<String> names) {
    if (names.isEmpty()) {
      throw QdrantErrors.invalid("vector", "at least one name is needed");
    }
    List<NamedVector> removed =
        names.stream()
            .distinct()
            .map(name -> NamedVector.newBuilder().setName(shape.stored(name)).build())
            .toList();
    return patch(points, NO_PAYLOAD, removed, MetadataEdit.MERGE);
  }

  private Change patch(
      PointsSelector points, byte[] json, List<NamedVector> vectors, MetadataEdit edit) {
    if (points.hasFilter()) {
      return new Change.PatchMatching(
          filter(points), new WriteItem.Patch("", json, Condition.NONE, vectors, edit));
    }
    List<String> ids = ids(points);
    // Each record gets its own copy in the journal.
    checks.limits().check(Limit.BODY_BYTES, (long) json.length * ids.size(), "payload");
    return new Change.Patch(
        ids.stream()
            .map(id -> new WriteItem.Patch(id, json, Condition.NONE, vectors, edit))
            .toList(),
        Optional.empty());
  }

  private Filter filter(PointsSelector points) {
    return Conditions.of(points.getFilter(), shape, checks, "filter").orElse(Filter.ALL);
  }

  private List<String> ids(PointsSelector points) {
    if (!points.hasPoints()) {
      throw Checks.invalid("points or filter is needed", POINTS);
    }
    count(points.getPoints().getIdsCount());
    return PointIds.read(points.getPoints().getIdsList(), checks, POINTS);
  }

  private void count(int more) {
    items += more;
    checks.limits().check(Limit.BATCH_ITEMS, items, POINTS);
  }
}
