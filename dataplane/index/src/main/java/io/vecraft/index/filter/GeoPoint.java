package io.vecraft.index.filter;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;

/** A place on the earth, in degrees. */
public record GeoPoint(double lat, double lon) {
  /** The mean radius of the earth. */
  static final double EARTH_RADIUS_M = 6_371_008.8;

  /**
   * Checks the ranges.
   *
   * @throws IllegalArgumentException when it is no place
   */
  public GeoPoint {
    if (!isPlace(lat, lon)) {
      throw new IllegalArgumentException(
          "latitude %s and longitude %s are not within -90 to 90 and -180 to 180"
              .formatted(lat, lon));
    }
  }

  private static boolean isPlace(double lat, double lon) {
    return Math.abs(lat) <= 90 && Math.abs(lon) <= 180;
  }

  /** The place that an object with a latitude and a longitude names, or a point of GeoJSON. */
  static Optional<GeoPoint> of(JsonNode json) {
    boolean geoJson = "Point".equals(json.path("type").textValue()) && json.has("coordinates");
    JsonNode lat = geoJson ? json.path("coordinates").path(1) : first(json, "lat", "latitude");
    JsonNode lon =
        geoJson ? json.path("coordinates").path(0) : first(json, "lon", "lng", "longitude");
    return lat.isNumber() && lon.isNumber() && isPlace(lat.doubleValue(), lon.doubleValue())
        ? Optional.of(new GeoPoint(lat.doubleValue(), lon.doubleValue()))
        : Optional.empty();
  }

  /** The places that a condition on a field sees in a record. */
  public static List<GeoPoint> allIn(byte[] metadata, FieldPath field) {
    return Elements.of(metadata, field).list().stream()
        .flatMap(element -> ElementTests.place(metadata, element).stream())
        .toList();
  }

  private static JsonNode first(JsonNode json, String... keys) {
    for (String key : keys) {
      if (json.has(key)) {
        return json.path(key);
      }
    }
    return json.path(keys[0]);
  }

  /** The distance on a sphere. StrictMath gives the same bits on every replica. */
  public double metersTo(GeoPoint other) {
    double north = StrictMath.sin(Math.toRadians(other.lat - lat) / 2);
    double degrees = other.lon - lon;
    // The remainder is slow, and changes nothing within half a turn.
    double east =
        StrictMath.sin(
            Math.toRadians(Math.abs(degrees) < 180 ? degrees : Math.IEEEremainder(degrees, 360))
                / 2);
    double parallels =
        StrictMath.cos(Math.toRadians(lat)) * StrictMath.cos(Math.toRadians(other.lat));
    double haversine = north * north + parallels * east * east;
    return 2 * EARTH_RADIUS_M * StrictMath.asin(Math.sqrt(Math.min(1, haversine)));
  }
}
