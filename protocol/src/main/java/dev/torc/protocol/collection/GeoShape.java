package dev.torc.protocol.collection;

import java.util.List;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/**
 * A circle or a box around a point. Nine cells of a grid cover it: that of its centre, and their neighbours. They are
 * chosen and listed as in Redis, because that decides the order of an unsorted result.
 *
 * @param halfWidth in the unit; of a circle the radius, as is {@code halfHeight}
 * @param unitMeters the length of the unit
 */
public record GeoShape(boolean isCircle, double halfWidth, double halfHeight, double unitMeters) {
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

  /** The distance of a point from the centre, in meters; empty if the point is outside. */
  public OptionalDouble metersWithin(GeoPoint centre, GeoPoint point) {
    if (!isCircle && (point.metersToLatitude(centre.latitude()) > halfHeight * unitMeters
        || point.metersTo(new GeoPoint(centre.longitude(), point.latitude())) > halfWidth * unitMeters)) {
      return OptionalDouble.empty();
    }
    double meters = centre.metersTo(point);
    return isCircle && meters > halfWidth * unitMeters ? OptionalDouble.empty() : OptionalDouble.of(meters);
  }

  public List<Cell> cells(GeoPoint centre) {
    double tall = unitMeters * halfHeight / GeoPoint.EARTH_METERS / GeoPoint.RADIANS;
    double nearestToPole = centre.latitude() + (centre.latitude() < 0 ? -tall : tall);
    double wide = unitMeters * halfWidth / GeoPoint.EARTH_METERS / StrictMath.cos(nearestToPole * GeoPoint.RADIANS)
        / GeoPoint.RADIANS;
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
    double meters = unitMeters * (isCircle ? halfWidth : Math.sqrt(halfWidth * halfWidth + halfHeight * halfHeight));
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
