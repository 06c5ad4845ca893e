package io.vecraft.edge.body;

import com.google.common.primitives.Floats;
import com.google.protobuf.ByteString;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.call.Checks;
import io.vecraft.proto.api.DenseVector;
import io.vecraft.proto.api.RecordPassage;
import io.vecraft.proto.api.SparseVector;
import io.vecraft.proto.api.VectorValue;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.PassageVector;
import io.vecraft.storage.rpc.WireBytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Named vectors, between the messages of the API and those of the journal. */
public final class VectorMessages {
  private VectorMessages() {}

  /** One value, without a name; a message without a kind gives one without a value. */
  static NamedVector read(VectorValue value, Checks checks, String path) {
    var vector = NamedVector.newBuilder();
    switch (value.getKindCase()) {
      case DENSE -> vector.setDense(row(value.getDense(), checks, path));
      case SPARSE ->
          vector
              .getSparseBuilder()
              .addAllIndices(value.getSparse().getIndicesList())
              .addAllValues(value.getSparse().getValuesList());
      case MULTI -> {
        List<DenseVector> rows = value.getMulti().getRowsList();
        if (rows.isEmpty()) {
          throw new VecraftException(ErrorCode.INVALID_VECTOR, "the vector has no rows", path);
        }
        for (int i = 0; i < rows.size(); i++) {
          vector.addMulti(row(rows.get(i), checks, path + "[" + i + "]"));
        }
      }
      case KIND_NOT_SET -> {}
    }
    return vector.build();
  }

  /** The field {@code vectors} of the record at {@code path}. */
  static List<NamedVector> read(Map<String, VectorValue> values, Checks checks, String path) {
    var vectors = new ArrayList<NamedVector>();
    values.forEach((name, value) -> {
      String field = Checks.under(path, "vectors");
      checks.vectorName(name, values.size(), field);
      vectors.add(read(value, checks, field + "." + name).toBuilder().setName(name).build());
    });
    return vectors;
  }

  /**
   * What the patch at {@code path} does to the vectors.
   *
   * @param vector the default one, which has the empty name in the journal
   */
  static List<NamedVector> patched(
      boolean hasVector,
      VectorValue vector,
      Map<String, VectorValue> named,
      Checks checks,
      String path) {
    var vectors = new ArrayList<>(read(named, checks, path));
    if (hasVector) {
      vectors.add(read(vector, checks, Checks.under(path, "vector")));
    }
    return vectors;
  }

  /** The field {@code passages} of the record at {@code path}. */
  static List<PassageVector> passages(List<RecordPassage> given, Checks checks, String path) {
    var passages = new ArrayList<PassageVector>();
    for (RecordPassage one : given) {
      float[] vector =
          checks.vector(
              MessageValues.floats(one.getVectorCount(), one::getVector),
              Checks.under(path, "passages[" + passages.size() + "].vector"));
      passages.add(
          PassageVector.newBuilder()
              .setStart(one.getStart())
              .setEnd(one.getEnd())
              .setVector(WireBytes.of(vector))
              .build());
    }
    return passages;
  }

  public static RecordPassage passage(PassageVector stored) {
    return RecordPassage.newBuilder()
        .setStart(stored.getStart())
        .setEnd(stored.getEnd())
        .addAllVector(Floats.asList(WireBytes.floats(stored.getVector())))
        .build();
  }

  private static ByteString row(DenseVector row, Checks checks, String path) {
    return WireBytes.of(
        checks.vector(MessageValues.floats(row.getValuesCount(), row::getValues), path));
  }

  /** The field {@code vectors} of a record that is read. */
  public static Map<String, VectorValue> of(List<NamedVector> vectors) {
    var values = new LinkedHashMap<String, VectorValue>();
    for (NamedVector vector : vectors) {
      var value = VectorValue.newBuilder();
      if (vector.hasSparse()) {
        value.setSparse(
            SparseVector.newBuilder()
                .addAllIndices(vector.getSparse().getIndicesList())
                .addAllValues(vector.getSparse().getValuesList()));
      } else if (vector.getMultiCount() > 0) {
        vector.getMultiList().forEach(row -> value.getMultiBuilder().addRows(dense(row)));
      } else {
        value.setDense(dense(vector.getDense()));
      }
      values.put(vector.getName(), value.build());
    }
    return values;
  }

  private static DenseVector dense(ByteString row) {
    return DenseVector.newBuilder().addAllValues(Floats.asList(WireBytes.floats(row))).build();
  }
}
