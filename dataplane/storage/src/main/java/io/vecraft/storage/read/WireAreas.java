package io.vecraft.storage.read;

import io.vecraft.index.filter.GeoArea;
import io.vecraft.index.filter.GeoPoint;
import io.vecraft.proto.storage.Area;
import java.util.List;

/** The areas of filters as messages. */
final class WireAreas {
  private WireAreas() {}

  static Area toWire(GeoArea area) {
    var wire = Area.newBuilder();
    switch (area) {
      case GeoArea.Box(GeoPoint southWest, GeoPoint northEast) ->
          wire.getBoxBuilder().setSouthWest(point(southWest)).setNorthEast(point(northEast));
      case GeoArea.Circle(GeoPoint center, double meters) ->
          wire.getCircleBuilder().setCenter(point(center)).setMeters(meters);
      case GeoArea.Polygon(List<List<GeoPoint>> rings) -> {
        for (List<GeoPoint> ring : rings) {
          wire.getPolygonBuilder()
              .addRingsBuilder()
              .addAllPoints(ring.stream().map(WireAreas::point).toList());
        }
      }
    }
    return wire.build();
  }

  /**
   * The area of a message.
   *
   * @throws IllegalArgumentException when it is none
   */
  static GeoArea fromWire(Area area) {
    OlderProcess.refuseAnythingUnknown(OlderProcess.EITHER, area);
    return switch (area.getShapeCase()) {
      case BOX ->
          new GeoArea.Box(point(area.getBox().getSouthWest()), point(area.getBox().getNorthEast()));
      case CIRCLE ->
          new GeoArea.Circle(point(area.getCircle().getCenter()), area.getCircle().getMeters());
      case POLYGON ->
          new GeoArea.Polygon(
              area.getPolygon().getRingsList().stream()
                  .map(ring -> ring.getPointsList().stream().map(WireAreas::point).toList())
                  .toList());
      case SHAPE_NOT_SET -> throw new IllegalArgumentException("an area has no shape");
    };
  }

  private static Area.Point point(GeoPoint point) {
    return Area.Point.newBuilder().setLat(point.lat()).setLon(point.lon()).build();
  }

  private static GeoPoint point(Area.Point point) {
    return new GeoPoint(point.getLat(), point.getLon());
  }
}
