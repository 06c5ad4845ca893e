package io.vecraft.edge.body;

import static io.vecraft.coordinator.VectorChecks.MULTI_ROWS_MAX;
import static io.vecraft.coordinator.VectorChecks.SPARSE_ENTRIES_MAX;
import static io.vecraft.edge.body.Schemas.ref;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.json.Fields;
import io.vecraft.edge.json.JsonIn;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.PassageVector;
import io.vecraft.proto.journal.SparseVector;
import io.vecraft.storage.rpc.WireBytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Dense, sparse and multi vectors in bodies. The form of a value shows its kind; the coordinator
 * compares it with the definition.
 */
final class VectorValues {
  private static final Fields SPARSE = Fields.of("indices", "values");
  private static final long INDEX_MAX = 0xFFFF_FFFFL;
  private static final Map<String, Object> NULL = Schemas.of("type", "null");

  static final Map<String, Object> SPARSE_SCHEMA = ref("SparseVector");

  /** One value, without a name. */
  static final Type<NamedVector> ONE =
      Type.of(ref("WrittenNamedVector"), (in, bodies) -> value(in, bodies).build());

  /** Values by name; {@code null} gives one without a value. */
  static final Type<List<NamedVector>> BY_NAME =
      Type.of(
              Schemas.of(
                  "type",
                  "object",
                  "additionalProperties",
                  Schemas.of("oneOf", List.of(ONE.schema(), NULL))),
              VectorValues::byName)
          .named("WrittenNamedVectors");

  /** The default vector in a patch; {@code null} removes it. */
  static final Type<NamedVector> PATCHED =
      Type.of(
          Schemas.of("oneOf", List.of(Types.VECTOR.schema(), NULL)),
          (in, bodies) ->
              in.isNull()
                  ? NamedVector.getDefaultInstance()
                  : NamedVector.newBuilder().setDense(WireBytes.of(bodies.vector(in))).build());

  private static final int PASSAGES_MAX = 1 << 20;

  private static final Table<PassageVector.Builder> PASSAGE =
      new Table<PassageVector.Builder>("WrittenPassage")
          .field(
              "start",
              Types.whole(0, Integer.MAX_VALUE),
              PassageVector.Builder::setStart,
              "In code points of the text")
          .needs("start")
          .field(
              "end", Types.whole(1, Integer.MAX_VALUE), PassageVector.Builder::setEnd, "Exclusive")
          .needs("end")
          .field(
              "vector",
              Types.VECTOR,
              (p, v) -> p.setVector(WireBytes.of(v)),
              "Of that part of the text")
          .needs("vector");

  static final Type<List<PassageVector>> PASSAGES =
      Shapes.list(
          Type.of(
              ref(PASSAGE),
              (in, bodies) -> PASSAGE.read(in, bodies, PassageVector.newBuilder()).build()),
          PASSAGES_MAX,
          "passages");

  private VectorValues() {}

  private static List<NamedVector> byName(JsonIn in, Bodies bodies) {
    var vectors = new ArrayList<NamedVector>();
    String path = in.path();
    in.openObject();
    while (in.name()) {
      String name = bodies.checks().vectorName(in.currentName(), vectors.size() + 1, path);
      in.value();
      vectors.add(
          (in.isNull() ? NamedVector.newBuilder() : value(in, bodies)).setName(name).build());
    }
    return vectors;
  }

  private static NamedVector.Builder value(JsonIn in, Bodies bodies) {
    var vector = NamedVector.newBuilder();
    if (in.isObject()) {
      return vector.setSparse(sparse(in));
    }
    if (!in.isArrayOfRows()) {
      return vector.setDense(WireBytes.of(bodies.vector(in)));
    }
    String path = in.path();
    in.array();
    while (in.element()) {
      if (vector.getMultiCount() == MULTI_ROWS_MAX) {
        throw tooMany(MULTI_ROWS_MAX + 1 + in.rest(), "rows", MULTI_ROWS_MAX, path);
      }
      vector.addMulti(WireBytes.of(bodies.vector(in)));
    }
    return vector;
  }

  private static SparseVector sparse(JsonIn in) {
    String path = in.path();
    var sparse = SparseVector.newBuilder();
    int fields = 0;
    in.object(SPARSE);
    for (int field = in.field(); field >= 0; field = in.field()) {
      fields++;
      if (field == 0) {
        indices(in, sparse);
        continue;
      }
      for (float value :
          in.floats(SPARSE_ENTRIES_MAX, (n, at) -> tooMany(n, "values", SPARSE_ENTRIES_MAX, at))) {
        sparse.addValues(value);
      }
    }
    if (fields < SPARSE.names().size()) {
      throw Checks.invalid("a sparse vector needs indices and values", path);
    }
    return sparse.build();
  }

  private static void indices(JsonIn in, SparseVector.Builder sparse) {
    String path = in.path();
    in.array();
    while (in.element()) {
      if (sparse.getIndicesCount() == SPARSE_ENTRIES_MAX) {
        throw tooMany(SPARSE_ENTRIES_MAX + 1 + in.rest(), "indices", SPARSE_ENTRIES_MAX, path);
      }
      sparse.addIndices((int) in.integer(0, INDEX_MAX));
    }
  }

  private static VecraftException tooMany(int count, String what, int max, String path) {
    return new VecraftException(
        ErrorCode.LIMIT_EXCEEDED,
        "the vector has %d %s, allowed are %d".formatted(count, what, max),
        path);
  }
}
