package io.vecraft.index.filter;

import java.util.List;
import java.util.function.Predicate;

/**
 * A part of the earth, with its border. It may lie across the date line. The constructors throw
 * {@link IllegalArgumentException} with a message for people.
 */
public sealed interface GeoArea {
  /** Whether a point is in the area; safe for many threads. */
  Predicate<GeoPoint> compile();

  /** A box around the area, but for rounding. */
  Bounds bounds();

  /** Degrees. Longitudes continue beyond the date line, so that east is never below west. */
  record Bounds(double south, double north, double west, double east) {}

  /** From the western corner eastward to the other one. */
  record Box(GeoPoint southWest, GeoPoint northEast) implements GeoArea {
    public Box {
      if (southWest.lat() > northEast.lat()) {
        throw new IllegalArgumentException(
            "south %s is above north %s".formatted(southWest.lat(), northEast.lat()));
      }
    }

    @Override
    public Predicate<GeoPoint> compile() {
      return point ->
          point.lat() >= southWest.lat()
              && point.lat() <= northEast.lat()
              && (spans(point.lon()) || (Math.abs(point.lon()) == 180 && spans(-point.lon())));
    }

    @Override
    public Bounds bounds() {
      double east = northEast.lon() + (northEast.lon() < southWest.lon() ? 360 : 0);
      return new Bounds(southWest.lat(), northEast.lat(), southWest.lon(), east);
    }

    private boolean spans(double lon) {
      double west = southWest.lon();
      double east = northEast.lon();
      return west <= east ? lon >= west && lon <= east : lon >= west || lon <= east;
    }
  }

  /** All within a distance of the center. */
  record Circle(GeoPoint center, double meters) implements GeoArea {
    public Circle {
      if (!Double.isFinite(meters) || meters < 0) {
        throw new IllegalArgumentException("a radius is 0 or more meters, not " + meters);
      }
    }

    @Override
    public Predicate<GeoPoint> compile() {
      return point -> center.metersTo(point) <= meters;
    }

    @Override
    public Bounds bounds() {
      double angle = Math.min(Math.PI, meters / GeoPoint.EARTH_RADIUS_M);
      double south = center.lat() - Math.toDegrees(angle);
      double north = center.lat() + Math.toDegrees(angle);
      // Near a pole the circle has every longitude, or rounding could hide some.
      double width =
          Math.max(-south, north) > 89.9
              ? 180
              : Math.toDegrees(Math.asin(Math.sin(angle) / Math.cos(Math.toRadians(center.lat()))));
      return new Bounds(south, north, center.lon() - width, center.lon() + width);
    }
  }

  /** Within the first ring and outside the others; see {@link GeoRing} for the edges. */
  record Polygon(List<List<GeoPoint>> rings) implements GeoArea {
    public Polygon {
      rings = rings.stream().<List<GeoPoint>>map(List::copyOf).toList();
      if (rings.isEmpty()) {
        throw new IllegalArgumentException("a polygon has no points");
      }
      rings.forEach(GeoRing::of);
    }

    @Override
    public Bounds bounds() {
      return GeoRing.of(rings.getFirst()).bounds();
    }

    @Override
    public Predicate<GeoPoint> compile() {
      GeoRing outer = GeoRing.of(rings.getFirst());
      List<GeoRing> holes = rings.stream().skip(1).map(GeoRing::of).toList();
      return point ->
          outer.locate(point) != GeoRing.Place.OUTSIDE
              && holes.stream().noneMatch(hole -> hole.locate(point) == GeoRing.Place.INSIDE);
    }
  }
}
