package dev.torc.engine.table;

import dev.torc.cluster.data.ring.NodeId;
import java.math.BigInteger;
import java.util.TreeSet;
import org.rocksdb.RocksDBException;

/**
 * Finds the owners of all hints by reading the table of hints itself. The counts in {@link Table#META} could be damaged
 * while the hints are intact. The search goes from the first hint of one owner to the first hint of the next. If a hint
 * cannot be read, a bisection finds the next one that can, as in {@link TornRange}. An owner is missed only if almost
 * none of its hints can be read, or if its hints are between two damaged blocks.
 */
public final class HintOwners {
  /** The resolution of the search: an owner and one slot. */
  private static final int PLACE_BYTES = Long.BYTES + Short.BYTES;
  private static final BigInteger END = BigInteger.ONE.shiftLeft(Byte.SIZE * PLACE_BYTES);

  private final Tables tables;
  private final TreeSet<NodeId> owners = new TreeSet<>();

  private HintOwners(Tables tables) {
    this.tables = tables;
  }

  public static TreeSet<NodeId> in(Tables tables) {
    var found = new HintOwners(tables);
    var place = BigInteger.ZERO;
    while (place.compareTo(END) < 0) {
      place = found.takeFrom(place);
    }
    return found.owners;
  }

  /** As {@link #in}, but damage is an error. */
  public static TreeSet<NodeId> inWhole(Tables tables) throws RocksDBException {
    var found = new HintOwners(tables);
    var place = BigInteger.ZERO;
    while (place.compareTo(END) < 0) {
      place = found.take(place);
    }
    return found.owners;
  }

  /**
   * Takes the next owner, or passes the damage before it.
   *
   * @return where the search continues
   */
  private BigInteger takeFrom(BigInteger place) {
    try {
      return take(place);
    } catch (RocksDBException damaged) {
      return readableAfter(place);
    }
  }

  private BigInteger take(BigInteger place) throws RocksDBException {
    try (var hints = tables.iterate(Table.HINTS)) {
      hints.seek(bytes(place));
      if (!hints.isValid()) {
        return END;
      }
      var owner = HintKey.owner(hints.key());
      owners.add(owner);
      return new BigInteger(1, HintKey.of(owner)).add(BigInteger.ONE).shiftLeft(Short.SIZE);
    }
  }

  private BigInteger readableAfter(BigInteger unreadable) {
    var low = unreadable;
    var high = END;
    while (high.subtract(low).compareTo(BigInteger.ONE) > 0) {
      var middle = low.add(high).shiftRight(1);
      try {
        take(middle);
        high = middle;
      } catch (RocksDBException damaged) {
        low = middle;
      }
    }
    return high;
  }

  private static byte[] bytes(BigInteger place) {
    var digits = place.toByteArray();
    var bytes = new byte[PLACE_BYTES];
    int count = Math.min(digits.length, PLACE_BYTES);
    System.arraycopy(digits, digits.length - count, bytes, PLACE_BYTES - count, count);
    return bytes;
  }
}
