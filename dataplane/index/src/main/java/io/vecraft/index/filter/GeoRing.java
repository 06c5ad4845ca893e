package io.vecraft.index.filter;

import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.List;

/**
 * A closed line. Its edges are straight on a map of latitude and longitude and take the shorter way
 * around the earth; only an edge between -180 and 180 goes all the way. Immutable.
 */
final class GeoRing {
  enum Place {
    OUTSIDE,
    BORDER,
    INSIDE
  }

  // The corners, the first one again at the end. Longitudes continue beyond the date line.
  private final double[] lats;
  private final double[] lons;
  private final DoubleSummaryStatistics latRange;
  private final DoubleSummaryStatistics lonRange;

  private GeoRing(double[] lats, double[] lons) {
    this.lats = lats;
    this.lons = lons;
    this.latRange = Arrays.stream(lats).summaryStatistics();
    this.lonRange = Arrays.stream(lons).summaryStatistics();
  }

  /**
   * The ring through corners; the last one may repeat the first.
   *
   * @throws IllegalArgumentException when they enclose no area on the map
   */
  static GeoRing of(List<GeoPoint> corners) {
    if (corners.stream().distinct().limit(3).count() < 3) {
      throw new IllegalArgumentException("a polygon needs at least 3 different points");
    }
    int size = corners.size();
    double[] lats = new double[size + 1];
    double[] lons = new double[size + 1];
    int turns = 0;
    for (int i = 0; i <= size; i++) {
      GeoPoint corner = corners.get(i % size);
      double step = i == 0 ? 0 : corner.lon() - corners.get(i - 1).lon();
      if (Math.abs(step) > 180 && Math.abs(step) < 360) {
        turns += step < 0 ? 1 : -1;
      }
      lats[i] = corner.lat();
      lons[i] = corner.lon() + 360.0 * turns;
    }
    var ring = new GeoRing(lats, lons);
    if (turns != 0 || ring.lonRange.getMax() - ring.lonRange.getMin() > 360) {
      throw new IllegalArgumentException(
          "a polygon cannot go around the earth or a pole, as each edge takes the shorter way;"
              + " use a box or a radius");
    }
    return ring;
  }

  GeoArea.Bounds bounds() {
    return new GeoArea.Bounds(
        latRange.getMin(), latRange.getMax(), lonRange.getMin(), lonRange.getMax());
  }

  Place locate(GeoPoint point) {
    if (point.lat() < latRange.getMin() || point.lat() > latRange.getMax()) {
      return Place.OUTSIDE;
    }
    for (int turns = -1; turns <= 1; turns++) {
      double lon = point.lon() + 360.0 * turns;
      if (lon >= lonRange.getMin() && lon <= lonRange.getMax()) {
        Place place = locate(point.lat(), lon);
        if (place != Place.OUTSIDE) {
          return place;
        }
      }
    }
    return Place.OUTSIDE;
  }

  /** Counts the edges that a ray to the east crosses. */
  private Place locate(double lat, double lon) {
    boolean inside = false;
    for (int i = 1; i < lats.length; i++) {
      double left =
          (lons[i] - lons[i - 1]) * (lat - lats[i - 1])
              - (lats[i] - lats[i - 1]) * (lon - lons[i - 1]);
      if (left == 0 && between(lat, lats[i - 1], lats[i]) && between(lon, lons[i - 1], lons[i])) {
        return Place.BORDER;
      }
      if ((lats[i - 1] > lat) != (lats[i] > lat) && (left > 0) == (lats[i] > lats[i - 1])) {
        inside = !inside;
      }
    }
    return inside ? Place.INSIDE : Place.OUTSIDE;
  }

  private static boolean between(double value, double a, double b) {
    return value >= Math.min(a, b) && value <= Math.max(a, b);
  }
}
