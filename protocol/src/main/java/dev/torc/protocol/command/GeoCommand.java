package dev.torc.protocol.command;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.GeoPoint;
import java.util.List;

/** Commands on sorted sets whose scores are {@link GeoPoint}s. GEOADD is a {@link SortedSetCommand.Add}. */
public sealed interface GeoCommand extends CollectionCommand {
  @Override
  default Access access() {
    return Access.READ;
  }

  /** A command about some members of one sorted set. */
  sealed interface OfMembers extends GeoCommand, OneKey {}

  /** GEOPOS: for each member its longitude and latitude, or nil. */
  record Positions(Bytes key, List<Bytes> members) implements OfMembers {}

  /** GEOHASH: for each member its standard geohash, or nil. */
  record Geohashes(Bytes key, List<Bytes> members) implements OfMembers {}

  /** GEODIST: the distance, or nil. */
  record Distance(Bytes key, Bytes from, Bytes to, double unitMeters) implements OfMembers {}

  /** The centre of a search. */
  sealed interface Centre {}

  record AtPoint(GeoPoint point) implements Centre {}

  /**
   * A circle or a box.
   *
   * @param halfWidth in the unit; of a circle the radius, as is {@code halfHeight}
   * @param unitMeters the length of the unit
   */
  record Shape(boolean isCircle, double halfWidth, double halfHeight, double unitMeters) {}

  record AtMember(Bytes member) implements Centre {}

  enum Order {
    NONE,
    NEAREST_FIRST,
    FARTHEST_FIRST
  }

  /** What becomes of the members that a search has found. */
  sealed interface Output {}

  record Listed(boolean withDistance, boolean withScore, boolean withPosition) implements Output {}

  /** They replace the destination. The reply is their number. */
  record Stored(Bytes destination, boolean scoresAreDistances, String event) implements Output {}

  /**
   * GEOSEARCH, GEOSEARCHSTORE and the GEORADIUS commands.
   *
   * @param takesAny whether the search ends when it has found {@code count} members
   */
  record Search(Bytes source, Centre centre, Shape shape, Order order, long count, boolean takesAny, Output output)
      implements
        GeoCommand {
    @Override
    public Access access() {
      return output instanceof Stored ? Access.WRITE : Access.READ;
    }

    @Override
    public List<Bytes> keys() {
      return output instanceof Stored stored ? List.of(stored.destination, source) : List.of(source);
    }
  }
}
