package io.vecraft.storage.shard.task;

import com.google.common.collect.Maps;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.SparseVector;
import io.vecraft.proto.journal.VectorDefinition;
import io.vecraft.storage.shard.format.Floats;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalDouble;
import java.util.TreeMap;

/** The vectors of a collection at every timestamp, and their scores by the documented formulas. */
final class VectorModel {
  private final NavigableMap<Long, Map<String, Version>> history =
      new TreeMap<>(Map.of(0L, Map.of()));

  /**
   * A record.
   *
   * @param vectors by name, the default one included
   */
  record Version(String metadata, Map<String, NamedVector> vectors) {}

  record Hit(String id, float score) {
    static final Comparator<Hit> BEST_FIRST =
        Comparator.comparingDouble((Hit hit) -> -hit.score()).thenComparing(Hit::id);
  }

  Map<String, Version> at(long stamp) {
    return history.floorEntry(stamp).getValue();
  }

  /** Applies an operation whose only condition may be {@code if_absent}. */
  void apply(long stamp, Operation operation) {
    var records = new HashMap<>(at(stamp));
    history.put(stamp, records);
    if (operation.hasDelete()) {
      records.remove(operation.getDelete().getId());
    } else if (operation.hasPatch()) {
      var patch = operation.getPatch();
      records.computeIfPresent(
          patch.getId(),
          (_, old) ->
              new Version(
                  patch.getMetadata().isEmpty() ? old.metadata : patch.getMetadata().toStringUtf8(),
                  changed(old.vectors, patch.getVectorsList())));
    } else {
      var upsert = operation.getUpsert();
      if (!upsert.hasPrecondition() || !records.containsKey(upsert.getId())) {
        var first = NamedVector.newBuilder().setDense(upsert.getVector()).build();
        var vectors = changed(changed(Map.of(), List.of(first)), upsert.getNamedVectorsList());
        records.put(upsert.getId(), new Version(upsert.getMetadata().toStringUtf8(), vectors));
      }
    }
  }

  /** Removes a vector from all timestamps. */
  void drop(String name) {
    List<NamedVector> removal = List.of(NamedVector.newBuilder().setName(name).build());
    history.replaceAll((_, records) ->
        Map.copyOf(
            Maps.transformValues(
                records, old -> new Version(old.metadata, changed(old.vectors, removal)))));
  }

  private static Map<String, NamedVector> changed(
      Map<String, NamedVector> before, List<NamedVector> changes) {
    var after = new TreeMap<>(before);
    changes.forEach(vector -> after.put(vector.getName(), vector));
    after.values().removeIf(v -> v.toBuilder().clearName().build().getSerializedSize() == 0);
    return after;
  }

  /** The values of one name that are visible at a timestamp. */
  List<NamedVector> values(String name, long stamp) {
    return at(stamp).values().stream()
        .filter(version -> version.vectors.containsKey(name))
        .map(version -> version.vectors.get(name))
        .toList();
  }

  long frequency(String name, int index, long stamp) {
    return values(name, stamp).stream()
        .filter(value -> value.getSparse().getIndicesList().contains(index))
        .count();
  }

  /** Empty if sparse vectors share no index. */
  OptionalDouble score(NamedVector query, NamedVector value, VectorDefinition as, long stamp) {
    if (query.hasSparse()) {
      return sparse(query, value.getSparse(), as.getWeighting().equals("idf"), stamp);
    }
    if (query.getMultiCount() == 0) {
      return OptionalDouble.of(dense(Floats.of(query.getDense()), Floats.of(value.getDense()), as));
    }
    double sum = 0;
    for (var queried : query.getMultiList()) {
      sum +=
          value.getMultiList().stream()
              .mapToDouble(row -> dense(Floats.of(queried), Floats.of(row), as))
              .max()
              .orElseThrow();
    }
    return OptionalDouble.of(sum);
  }

  private OptionalDouble sparse(NamedVector query, SparseVector value, boolean idf, long stamp) {
    OptionalDouble sum = OptionalDouble.empty();
    for (int i = 0; i < query.getSparse().getIndicesCount(); i++) {
      int index = query.getSparse().getIndices(i);
      int at = value.getIndicesList().indexOf(index);
      if (at >= 0) {
        double weight = query.getSparse().getValues(i);
        if (idf) {
          long having = frequency(query.getName(), index, stamp);
          long all = values(query.getName(), stamp).size();
          weight *= StrictMath.log(1 + (all - having + 0.5) / (having + 0.5));
        }
        sum = OptionalDouble.of(sum.orElse(0) + weight * value.getValues(at));
      }
    }
    return sum;
  }

  /** Exact for small whole numbers, except with cosine. */
  private static float dense(float[] a, float[] b, VectorDefinition as) {
    double dot = 0;
    double aa = 0;
    double bb = 0;
    float absolute = 0;
    for (int i = 0; i < a.length; i++) {
      dot += a[i] * b[i];
      aa += a[i] * a[i];
      bb += b[i] * b[i];
      absolute += Math.abs(a[i] - b[i]);
    }
    return switch (as.getMetric()) {
      case "dot" -> (float) dot;
      case "l2" -> 1 / (1 + (float) Math.sqrt(aa + bb - 2 * dot));
      case "l1" -> 1 / (1 + absolute);
      default -> (float) (dot / Math.sqrt(aa * bb));
    };
  }
}
