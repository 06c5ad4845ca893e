package io.vecraft.qdrant.grpc;

import com.google.common.primitives.Floats;
import com.google.common.primitives.Ints;
import io.qdrant.client.grpc.Points.BatchResult;
import io.qdrant.client.grpc.Points.DenseVector;
import io.qdrant.client.grpc.Points.GroupsResult;
import io.qdrant.client.grpc.Points.OrderValue;
import io.qdrant.client.grpc.Points.PointGroup;
import io.qdrant.client.grpc.Points.RetrievedPoint;
import io.qdrant.client.grpc.Points.ScoredPoint;
import io.qdrant.client.grpc.Points.VectorOutput;
import io.qdrant.client.grpc.Points.VectorsOutput;
import io.vecraft.common.load.CurrentRequest;
import io.vecraft.qdrant.Group;
import io.vecraft.qdrant.Payloads;
import io.vecraft.qdrant.Point;
import io.vecraft.qdrant.PointIds;
import io.vecraft.qdrant.PointVector;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The points of answers as messages. */
final class PointMessages {
  private PointMessages() {}

  static List<ScoredPoint> scored(List<Point> points) {
    var messages = new ArrayList<ScoredPoint>(points.size());
    for (Point point : points) {
      ScoredPoint.Builder message =
          ScoredPoint.newBuilder()
              .setId(PointIds.message(point.id()))
              .setScore(point.score())
              .setVersion(point.version());
      if (point.payload() != null) {
        Payloads.read(point.payload(), message::putPayload);
      }
      if (point.vectors() != null) {
        message.setVectors(vectors(point, point.vectors()));
      }
      if (point.orderValue() != null) {
        message.setOrderValue(orderValue(point.orderValue()));
      }
      messages.add(message.build());
    }
    return messages;
  }

  static List<RetrievedPoint> retrieved(List<Point> points) {
    return points.stream().map(PointMessages::retrieved).toList();
  }

  private static RetrievedPoint retrieved(Point point) {
    RetrievedPoint.Builder message =
        RetrievedPoint.newBuilder().setId(PointIds.message(point.id()));
    if (point.payload() != null) {
      Payloads.read(point.payload(), message::putPayload);
    }
    if (point.vectors() != null) {
      message.setVectors(vectors(point, point.vectors()));
    }
    if (point.orderValue() != null) {
      message.setOrderValue(orderValue(point.orderValue()));
    }
    return message.build();
  }

  static List<BatchResult> batches(List<List<Point>> answers) {
    return answers.stream()
        .map(points -> BatchResult.newBuilder().addAllResult(scored(points)).build())
        .toList();
  }

  static GroupsResult groups(List<Group> groups) {
    GroupsResult.Builder result = GroupsResult.newBuilder();
    for (Group group : groups) {
      PointGroup.Builder message = result.addGroupsBuilder().addAllHits(scored(group.hits()));
      switch (group.id()) {
        case Long number when number >= 0 -> message.getIdBuilder().setUnsignedValue(number);
        case Long number -> message.getIdBuilder().setIntegerValue(number);
        default -> message.getIdBuilder().setStringValue(group.id().toString());
      }
      if (group.lookup() != null) {
        message.setLookup(retrieved(group.lookup()));
      }
    }
    return result.build();
  }

  private static OrderValue.Builder orderValue(Number value) {
    return value instanceof Long whole
        ? OrderValue.newBuilder().setInt(whole)
        : OrderValue.newBuilder().setFloat(value.doubleValue());
  }

  private static VectorsOutput vectors(Point point, Map<String, PointVector> vectors) {
    VectorsOutput.Builder message = VectorsOutput.newBuilder();
    if (point.hasOnlyUnnamedVector()) {
      return message.setVector(vector(vectors.values().iterator().next())).build();
    }
    var named = message.getVectorsBuilder();
    vectors.forEach((name, vector) -> named.putVectors(name, vector(vector)));
    return message.build();
  }

  /** Older clients read a dense vector from the field {@code data}, so it is in both places. */
  @SuppressWarnings("deprecation")
  private static VectorOutput vector(PointVector vector) {
    VectorOutput.Builder message = VectorOutput.newBuilder();
    switch (vector) {
      case PointVector.Dense(float[] values) -> {
        CurrentRequest.reserveForAnswer((long) Float.BYTES * values.length);
        for (float value : values) {
          message.addData(value);
        }
        message.setDense(dense(values));
      }
      case PointVector.Sparse(int[] indices, float[] values) ->
          message
              .getSparseBuilder()
              .addAllIndices(Ints.asList(indices))
              .addAllValues(Floats.asList(values));
      case PointVector.Multi(float[][] rows) -> {
        for (float[] row : rows) {
          message.getMultiDenseBuilder().addVectors(dense(row));
        }
      }
    }
    return message.build();
  }

  private static DenseVector.Builder dense(float[] values) {
    CurrentRequest.reserveForAnswer((long) Float.BYTES * values.length);
    DenseVector.Builder dense = DenseVector.newBuilder();
    for (float value : values) {
      dense.addData(value);
    }
    return dense;
  }
}
