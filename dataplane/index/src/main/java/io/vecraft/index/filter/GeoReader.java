package io.vecraft.index.filter;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Reads the operand of {@code $geo}. */
final class GeoReader {
  private GeoReader() {}

  static GeoArea read(JsonNode json, String at, FilterBudget budget) {
    Set<String> keys = keys(json);
    try {
      if (keys.equals(Set.of("box"))) {
        return box(json.path("box"), at + ".box");
      }
      if (keys.equals(Set.of("center", "radius_m"))) {
        return new GeoArea.Circle(
            point(json.path("center"), at + ".center"), number(json, "radius_m", at));
      }
      if (keys.equals(Set.of("polygon")) || keys.equals(Set.of("polygon", "holes"))) {
        return polygon(json, at, budget);
      }
    } catch (IllegalArgumentException e) {
      throw new FilterException(String.valueOf(e.getMessage()), at);
    }
    throw new FilterException(
        "it needs an object with box, with center and radius_m, or with polygon and perhaps holes",
        at);
  }

  private static Set<String> keys(JsonNode json) {
    Set<String> keys = new HashSet<>();
    json.fieldNames().forEachRemaining(keys::add);
    return keys;
  }

  private static GeoArea box(JsonNode json, String at) {
    if (!keys(json).equals(Set.of("south", "west", "north", "east"))) {
      throw new FilterException("it needs an object with south, west, north and east", at);
    }
    return new GeoArea.Box(
        new GeoPoint(number(json, "south", at), number(json, "west", at)),
        new GeoPoint(number(json, "north", at), number(json, "east", at)));
  }

  private static GeoArea polygon(JsonNode json, String at, FilterBudget budget) {
    List<List<GeoPoint>> rings = new ArrayList<>();
    rings.add(ring(json.path("polygon"), at + ".polygon", budget));
    JsonNode holes = json.path("holes");
    if (!holes.isMissingNode() && !holes.isArray()) {
      throw new FilterException("it needs an array of polygons", at + ".holes");
    }
    for (int i = 0; i < holes.size(); i++) {
      rings.add(ring(holes.path(i), at + ".holes[" + i + "]", budget));
    }
    return new GeoArea.Polygon(rings);
  }

  private static List<GeoPoint> ring(JsonNode json, String at, FilterBudget budget) {
    if (!json.isArray()) {
      throw new FilterException("it needs an array of points", at);
    }
    budget.points(json.size(), at);
    List<GeoPoint> points = new ArrayList<>(json.size());
    for (int i = 0; i < json.size(); i++) {
      points.add(point(json.path(i), at + "[" + i + "]"));
    }
    return points;
  }

  private static GeoPoint point(JsonNode json, String at) {
    return GeoPoint.of(json)
        .orElseThrow(() ->
            new FilterException(
                "it needs a point",
                at,
                "an object with lat from -90 to 90 and lon from -180 to 180"));
  }

  private static double number(JsonNode json, String key, String at) {
    if (!json.path(key).isNumber()) {
      throw new FilterException("it needs a number", at + "." + key);
    }
    return json.path(key).doubleValue();
  }
}
