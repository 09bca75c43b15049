package dev.torc.cluster.data.version;

import java.util.List;

/**
 * What a replica has seen of a key up to some time.
 *
 * @param siblings the writes of that time that nothing has superseded, ascending
 */
public record Past(VersionVector version, List<Dot> siblings) {
  public static final Past NOTHING = new Past(VersionVector.EMPTY, List.of());

  public Past {
    siblings = List.copyOf(siblings);
  }
}
