package dev.torc.commands.algorithm;

import dev.torc.protocol.collection.GeoPoint;
import dev.torc.protocol.command.GeoCommand;
import java.util.List;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/**
 * A circle or a box around a point. Nine cells of a grid cover it: that of its centre, and their neighbours. They are
 * chosen and listed as in Redis, because that decides the order of an unsorted result.
 */
public record GeoArea(GeoPoint centre, GeoCommand.Shape shape) {
  private static final double EARTH_METERS = 6_372_797.560856;
  private static final double RADIANS = Math.PI / 180;
  private static final double HALF_EQUATOR_METERS = 20_037_726.37;
  /** The steps to each cell, east and north. */
  private static final int[][] AROUND = {{0, 0}, {0, 1}, {0, -1}, {1, 0}, {-1, 0}, {1, 1}, {-1, 1}, {1, -1}, {-1, -1}};

  /** The scores from the first number to before the second one. */
  public record Cell(long from, long to) {}

  /** What the shape covers of one axis, in a grid with so many bits. */
  private record Extent(double centre, double reach, double most) {
    long cell(int step, int bits) {
      long cell = GeoPoint.cell(centre, most, bits);
      return step == 0 ? cell : cell + step & (1L << bits) - 1;
    }

    boolean passesNeighbours(int bits) {
      return GeoPoint.edge(cell(1, bits) + 1, most, bits) < centre + reach
          || GeoPoint.edge(cell(-1, bits), most, bits) > centre - reach;
    }

    boolean touches(int step, int bits) {
      boolean endsBefore = step < 0
          ? GeoPoint.edge(cell(0, bits), most, bits) < centre - reach
          : GeoPoint.edge(cell(0, bits) + 1, most, bits) > centre + reach;
      return step == 0 || bits < 2 || !endsBefore;
    }
  }

  /** By the haversine formula. */
  public static double meters(GeoPoint from, GeoPoint to) {
    double across = StrictMath.sin((to.longitude() * RADIANS - from.longitude() * RADIANS) / 2);
    if (across == 0) {
      return metersToLatitude(from, to.latitude());
    }
    double along = StrictMath.sin((to.latitude() * RADIANS - from.latitude() * RADIANS) / 2);
    double haversine = along * along
        + StrictMath.cos(from.latitude() * RADIANS) * StrictMath.cos(to.latitude() * RADIANS) * across * across;
    return 2 * EARTH_METERS * StrictMath.asin(Math.min(1, Math.sqrt(haversine)));
  }

  private static double metersToLatitude(GeoPoint from, double other) {
    return EARTH_METERS * Math.abs(other * RADIANS - from.latitude() * RADIANS);
  }

  /** The distance of a point from the centre, in meters; empty if the point is outside. */
  public OptionalDouble metersWithin(GeoPoint point) {
    if (!shape.isCircle() && (metersToLatitude(point, centre.latitude()) > shape.halfHeight() * shape.unitMeters()
        || meters(point, new GeoPoint(centre.longitude(), point.latitude())) > shape.halfWidth()
            * shape.unitMeters())) {
      return OptionalDouble.empty();
    }
    double meters = meters(centre, point);
    return shape.isCircle() && meters > shape.halfWidth() * shape.unitMeters()
        ? OptionalDouble.empty()
        : OptionalDouble.of(meters);
  }

  public List<Cell> cells() {
    double tall = shape.unitMeters() * shape.halfHeight() / EARTH_METERS / RADIANS;
    double nearestToPole = centre.latitude() + (centre.latitude() < 0 ? -tall : tall);
    double wide = shape.unitMeters() * shape.halfWidth() / EARTH_METERS / StrictMath.cos(nearestToPole * RADIANS)
        / RADIANS;
    var columns = new Extent(centre.longitude(), wide, GeoPoint.MOST_LONGITUDE);
    var rows = new Extent(centre.latitude(), tall, GeoPoint.MOST_LATITUDE);
    int estimate = bits(Math.abs(centre.latitude()));
    int bits = estimate > 1 && (columns.passesNeighbours(estimate) || rows.passesNeighbours(estimate))
        ? estimate - 1
        : estimate;
    int shift = 2 * (GeoPoint.BITS - bits);
    return Stream.of(AROUND).filter(step -> columns.touches(step[0], bits) && rows.touches(step[1], bits))
        .map(step -> GeoPoint.hash(columns.cell(step[0], bits), rows.cell(step[1], bits))).distinct()
        .map(hash -> new Cell(hash << shift, hash + 1 << shift)).toList();
  }

  /** The grid whose cells are about as large as the shape. Cells are narrower near the poles. */
  private int bits(double latitude) {
    double meters = shape.unitMeters() * (shape.isCircle()
        ? shape.halfWidth()
        : Math.sqrt(shape.halfWidth() * shape.halfWidth() + shape.halfHeight() * shape.halfHeight()));
    if (meters == 0) {
      return GeoPoint.BITS;
    }
    int bits = latitude > 80 ? -3 : latitude > 66 ? -2 : -1;
    for (; meters < HALF_EQUATOR_METERS; meters *= 2) {
      bits++;
    }
    return Math.clamp(bits, 1, GeoPoint.BITS);
  }
}
