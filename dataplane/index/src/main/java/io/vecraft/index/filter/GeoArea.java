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
    public Predicate<GeoPoint> compile() {
      GeoRing outer = GeoRing.of(rings.getFirst());
      List<GeoRing> holes = rings.stream().skip(1).map(GeoRing::of).toList();
      return point ->
          outer.locate(point) != GeoRing.Place.OUTSIDE
              && holes.stream().noneMatch(hole -> hole.locate(point) == GeoRing.Place.INSIDE);
    }
  }
}
