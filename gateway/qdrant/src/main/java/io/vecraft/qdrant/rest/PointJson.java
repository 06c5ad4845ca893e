package io.vecraft.qdrant.rest;

import io.vecraft.edge.json.JsonOut;
import io.vecraft.qdrant.Group;
import io.vecraft.qdrant.Point;
import io.vecraft.qdrant.PointIds;
import io.vecraft.qdrant.PointVector;
import io.vecraft.qdrant.Scrolled;
import java.util.List;
import java.util.Map;

/** Writes points, and the results that consist of them. */
record PointJson(Versions versions) {
  static void record(JsonOut out, Point point) {
    id(out.object().name("id"), point.id());
    content(out, point).endObject();
  }

  static void records(JsonOut out, List<Point> points) {
    out.array();
    points.forEach(point -> record(out, point));
    out.endArray();
  }

  static void page(JsonOut out, Scrolled page) {
    records(out.object().name("points"), page.points());
    out.name("next_page_offset");
    page.next().ifPresentOrElse(next -> id(out, next), out::nothing);
    out.endObject();
  }

  void hits(JsonOut out, List<Point> points) {
    out.array();
    for (Point point : points) {
      id(out.object().name("id"), point.id());
      out.number("version", versions.of(point.version())).number("score", point.score());
      content(out, point).endObject();
    }
    out.endArray();
  }

  /** The hits of a query, which has them in an object. */
  void queried(JsonOut out, List<Point> points) {
    hits(out.object().name("points"), points);
    out.endObject();
  }

  void groups(JsonOut out, List<Group> groups) {
    out.object().array("groups");
    for (Group group : groups) {
      out.object().name("id");
      if (group.id() instanceof Number number) {
        out.digits(number.toString());
      } else {
        out.text(group.id().toString());
      }
      hits(out.name("hits"), group.hits());
      Point lookup = group.lookup();
      if (lookup != null) {
        record(out.name("lookup"), lookup);
      }
      out.endObject();
    }
    out.endArray().endObject();
  }

  private static void id(JsonOut out, String id) {
    if (PointIds.isNumber(id)) {
      out.digits(id);
    } else {
      out.text(id);
    }
  }

  private static JsonOut content(JsonOut out, Point point) {
    byte[] payload = point.payload();
    if (payload != null) {
      out.raw("payload", payload);
    }
    Map<String, PointVector> vectors = point.vectors();
    if (vectors != null && point.hasOnlyUnnamedVector()) {
      vector(out.name("vector"), vectors.values().iterator().next());
    } else if (vectors != null) {
      out.object("vector");
      vectors.forEach((name, vector) -> vector(out.name(name), vector));
      out.endObject();
    }
    Number order = point.orderValue();
    return order == null ? out : out.name("order_value").digits(order.toString());
  }

  private static void vector(JsonOut out, PointVector vector) {
    switch (vector) {
      case PointVector.Dense dense -> out.floats(dense.values());
      case PointVector.Sparse sparse -> {
        out.object().array("indices");
        for (int index : sparse.indices()) {
          out.number(Integer.toUnsignedLong(index));
        }
        out.endArray().floats("values", sparse.values()).endObject();
      }
      case PointVector.Multi multi -> {
        out.array();
        for (float[] row : multi.rows()) {
          out.floats(row);
        }
        out.endArray();
      }
    }
  }
}
