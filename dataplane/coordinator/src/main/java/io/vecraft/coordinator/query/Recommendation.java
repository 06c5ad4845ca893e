package io.vecraft.coordinator.query;

import com.google.protobuf.ByteString;
import io.vecraft.index.vector.Metric;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.proto.journal.SparseVector;
import io.vecraft.proto.journal.VectorDefinition;
import io.vecraft.storage.read.CollectionMetric;
import io.vecraft.storage.read.VectorKind;
import io.vecraft.storage.rpc.WireBytes;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * The vector of a recommendation: P + (P - N), where P and N are the means of the positive and the
 * negative examples; P alone without negative ones. With cosine, examples count by direction only.
 * That of multivectors has the rows of all examples, those of the negative ones negated.
 */
final class Recommendation {
  private Recommendation() {}

  /** Of checked examples, at least one of them positive. */
  static NamedVector.Builder vector(
      List<NamedVector> positive, List<NamedVector> negative, VectorDefinition definition) {
    if (VectorKind.of(definition) == VectorKind.MULTI) {
      var rows = NamedVector.newBuilder();
      positive.forEach(vector -> rows.addAllMulti(vector.getMultiList()));
      negative.forEach(vector -> vector.getMultiList().forEach(row -> rows.addMulti(negated(row))));
      return rows;
    }
    var terms = new ArrayList<Term>();
    double liked = negative.isEmpty() ? 1 : 2;
    positive.forEach(vector -> terms.add(new Term(vector, liked / positive.size())));
    negative.forEach(vector -> terms.add(new Term(vector, -1.0 / negative.size())));
    return VectorKind.of(definition) == VectorKind.SPARSE
        ? NamedVector.newBuilder().setSparse(sparse(terms))
        : NamedVector.newBuilder().setDense(WireBytes.of(dense(terms, definition)));
  }

  private static ByteString negated(ByteString row) {
    float[] values = WireBytes.floats(row);
    for (int i = 0; i < values.length; i++) {
      values[i] = -values[i];
    }
    return WireBytes.of(values);
  }

  private record Term(NamedVector vector, double factor) {}

  private static float[] dense(List<Term> terms, VectorDefinition definition) {
    boolean cosine = CollectionMetric.of(definition) == Metric.COSINE;
    double[] sum = new double[definition.getDimension()];
    for (Term term : terms) {
      float[] values = WireBytes.floats(term.vector().getDense());
      double norm = Math.sqrt(Diversity.dot(values, values));
      double factor = cosine && norm > 0 ? term.factor() / norm : term.factor();
      for (int i = 0; i < sum.length; i++) {
        sum[i] += factor * values[i];
      }
    }
    float[] vector = new float[sum.length];
    for (int i = 0; i < sum.length; i++) {
      vector[i] = (float) sum[i];
    }
    return vector;
  }

  private static SparseVector.Builder sparse(List<Term> terms) {
    var sum = new TreeMap<Integer, Double>(Integer::compareUnsigned);
    for (Term term : terms) {
      SparseVector values = term.vector().getSparse();
      for (int i = 0; i < values.getIndicesCount(); i++) {
        sum.merge(values.getIndices(i), term.factor() * values.getValues(i), Double::sum);
      }
    }
    var vector = SparseVector.newBuilder();
    sum.forEach((index, value) -> vector.addIndices(index).addValues(value.floatValue()));
    return vector;
  }
}
