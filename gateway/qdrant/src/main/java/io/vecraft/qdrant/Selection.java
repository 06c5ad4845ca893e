package io.vecraft.qdrant;

import com.google.common.primitives.Floats;
import com.google.common.primitives.Ints;
import io.qdrant.client.grpc.Collections.Distance;
import io.qdrant.client.grpc.Points.WithPayloadSelector;
import io.qdrant.client.grpc.Points.WithVectorsSelector;
import io.vecraft.common.load.CurrentRequest;
import io.vecraft.index.filter.Filter.Value;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.query.QueryHit;
import io.vecraft.proto.storage.StoredRecord;
import io.vecraft.storage.read.Include;
import io.vecraft.storage.read.RecordView;
import io.vecraft.storage.read.WireFilters;
import io.vecraft.storage.rpc.WireBytes;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** What the points of an answer carry: turns records into points. For one thread. */
final class Selection {
  private final Shape shape;
  private final Include include;
  private final @Nullable PayloadSelector selector;
  private final @Nullable Set<String> names;

  /**
   * What a request asks for. It may ask the journal for a vector's name.
   *
   * @param payloadByDefault whether a request that says nothing gets payloads
   */
  Selection(
      Shape shape,
      WithPayloadSelector payload,
      WithVectorsSelector vectors,
      boolean payloadByDefault) {
    this.shape = shape;
    this.selector =
        switch (payload.getSelectorOptionsCase()) {
          case INCLUDE -> new PayloadSelector(payload.getInclude().getFieldsList(), true);
          case EXCLUDE -> new PayloadSelector(payload.getExclude().getFieldsList(), false);
          default -> null;
        };
    this.names = vectors.hasInclude() ? Set.copyOf(vectors.getInclude().getNamesList()) : null;
    if (names != null) {
      names.forEach(shape::requireVector);
    }
    this.include =
        new Include(
            selector != null || (payload.hasEnable() ? payload.getEnable() : payloadByDefault),
            names != null || vectors.getEnable());
  }

  /** What the engine has to read for it. */
  Include include() {
    return include;
  }

  Point point(RecordView record, float score) {
    return point(record, score, null);
  }

  Point point(QueryHit hit, float score) {
    StoredRecord stored = hit.getRecord();
    var record =
        new RecordView(
            stored.getId(),
            stored.getVersion(),
            stored.getMetadata().toByteArray(),
            WireBytes.floats(stored.getVector()),
            stored.getVectorsList());
    CurrentRequest.reserve(record.heapBytes());
    return point(
        record,
        score,
        hit.hasOrderValue() ? number(WireFilters.fromWire(hit.getOrderValue())) : null);
  }

  private Point point(RecordView record, float score, @Nullable Number orderValue) {
    byte[] payload = null;
    if (include.metadata()) {
      payload = selector == null ? record.metadata() : selector.select(record.metadata());
    }
    return new Point(
        record.id(),
        score,
        record.version(),
        payload,
        include.vector() ? vectors(record) : null,
        orderValue);
  }

  private Map<String, PointVector> vectors(RecordView record) {
    var vectors = new LinkedHashMap<String, PointVector>();
    if (record.vector().length > 0 && (names == null || names.contains(""))) {
      vectors.put("", new PointVector.Dense(shown("", record.vector())));
    }
    for (NamedVector stored : record.vectors()) {
      String name = shape.shown(stored.getName());
      if (names == null || names.contains(name)) {
        vectors.put(name, vector(name, stored));
      }
    }
    return vectors;
  }

  private PointVector vector(String name, NamedVector stored) {
    if (stored.hasSparse()) {
      return new PointVector.Sparse(
          Ints.toArray(stored.getSparse().getIndicesList()),
          Floats.toArray(stored.getSparse().getValuesList()));
    }
    if (stored.getMultiCount() > 0) {
      return new PointVector.Multi(
          stored.getMultiList().stream()
              .map(row -> shown(name, WireBytes.floats(row)))
              .toArray(float[][]::new));
    }
    return new PointVector.Dense(shown(name, WireBytes.floats(stored.getDense())));
  }

  /** Qdrant stores a vector of the distance Cosine with the length 1. */
  private float[] shown(String name, float[] values) {
    if (shape.knownVector(name).map(Shape::distance).orElse(Distance.Dot) != Distance.Cosine) {
      return values;
    }
    double squares = 0;
    for (float value : values) {
      squares += (double) value * value;
    }
    double length = squares == 0 ? 1 : Math.sqrt(squares);
    // The array of a record may belong to the result cache.
    var unit = new float[values.length];
    for (int i = 0; i < unit.length; i++) {
      unit[i] = (float) (values[i] / length);
    }
    return unit;
  }

  /** A Long if it is one, else a Double; a time is its microseconds. Null for other values. */
  static @Nullable Number number(Value value) {
    if (value instanceof Value.Moment(Instant time)) {
      return TimeUnit.SECONDS.toMicros(time.getEpochSecond())
          + TimeUnit.NANOSECONDS.toMicros(time.getNano());
    }
    if (!(value instanceof Value.Num(BigDecimal number))) {
      return null;
    }
    try {
      return number.longValueExact();
    } catch (ArithmeticException e) {
      return number.doubleValue();
    }
  }
}
