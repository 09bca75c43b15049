package dev.torc.engine.table;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.HintAnswer.Missed;
import dev.torc.cluster.data.storage.HintAnswer.Owed;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import org.rocksdb.RocksDBException;

/**
 * The number of hints by owner. Each shard has its own counts, which are written with the hints that change them, so
 * they are correct after any stop. If the number of shards is lowered, the counts of the removed shards stay, and the
 * sum remains correct. Any thread may read the counts.
 */
public final class HintTally {
  /**
   * The counts of one shard for one owner.
   *
   * @param missedMillis wall time at which a hint was last dropped that the owner did not get; 0 if none ever was
   */
  public record Part(long hints, long bytes, long missedMillis) {
    static final Part NONE = new Part(0, 0, 0);

    public Part plus(long moreHints, long moreBytes, long alsoMissedMillis) {
      return new Part(hints + moreHints, bytes + moreBytes, Math.max(missedMillis, alsoMissedMillis));
    }

    public byte[] toBytes() {
      return ByteBuffer.allocate(3 * Long.BYTES).putLong(hints).putLong(bytes).putLong(missedMillis).array();
    }
  }

  private record TallyKey(int shard, NodeId owner) implements Comparable<TallyKey> {
    @Override
    public int compareTo(TallyKey other) {
      int byShard = Integer.compare(shard, other.shard);
      return byShard != 0 ? byShard : owner.compareTo(other.owner);
    }
  }

  private final TreeMap<TallyKey, Part> parts = new TreeMap<>();
  /** Null after a change. */
  private List<Owed> owners;
  /** No existing hint began before this time. */
  private long oldestMillis = Long.MIN_VALUE;
  /** The earliest begin of the hints that were written since the last search started. */
  private long oldestSinceLook = Long.MAX_VALUE;

  /**
   * Starts a search for the oldest hint. The search begins at the returned time, so it does not pass the deleted
   * entries of hints that were delivered before.
   */
  public synchronized long beginLook() {
    oldestSinceLook = Long.MAX_VALUE;
    return oldestMillis;
  }

  /** @param foundMillis when the oldest hint began that the search found; {@link Long#MAX_VALUE} if it found none */
  public synchronized void endLook(long foundMillis) {
    oldestMillis = Math.min(foundMillis, oldestSinceLook);
  }

  /** Called after the hint is written. A search that missed the hint then still takes its time into account. */
  public synchronized void onBegun(long sinceMillis) {
    oldestSinceLook = Math.min(oldestSinceLook, sinceMillis);
    oldestMillis = Math.min(oldestMillis, sinceMillis);
  }

  public synchronized Part part(int shard, NodeId owner) {
    return parts.getOrDefault(new TallyKey(shard, owner), Part.NONE);
  }

  public synchronized void put(int shard, NodeId owner, Part part) {
    parts.put(new TallyKey(shard, owner), part);
    owners = null;
  }

  public synchronized List<Owed> owners() {
    owners = owners == null ? sumOwners() : owners;
    return owners;
  }

  private List<Owed> sumOwners() {
    var owed = new ArrayList<Owed>();
    sums().forEach((owner, sum) -> {
      if (sum.hints() != 0) {
        owed.add(new Owed(owner, sum.hints(), sum.bytes()));
      }
    });
    return List.copyOf(owed);
  }

  public synchronized List<Missed> missed() {
    var missed = new ArrayList<Missed>();
    sums().forEach((owner, sum) -> {
      if (sum.missedMillis() != 0) {
        missed.add(new Missed(owner, sum.missedMillis()));
      }
    });
    return missed;
  }

  private TreeMap<NodeId, Part> sums() {
    var sums = new TreeMap<NodeId, Part>();
    parts.forEach((tallyKey, part) -> sums.merge(tallyKey.owner(), part,
        (a, b) -> a.plus(b.hints(), b.bytes(), b.missedMillis())));
    return sums;
  }

  /** Replaces all counts by those on disk. */
  public synchronized void load(Tables tables) throws RocksDBException {
    parts.clear();
    owners = null;
    try (var all = tables.iterate(Table.META)) {
      for (all.seek(MetaKey.HINTS.bytes()); all.isValid() && MetaKey.startsWith(all.key(), MetaKey.HINTS.bytes()); all
          .next()) {
        var tallyKey = ByteBuffer.wrap(all.key(), MetaKey.HINTS.bytes().length, Short.BYTES + Long.BYTES);
        var part = ByteBuffer.wrap(all.value());
        parts.put(new TallyKey(tallyKey.getShort(), new NodeId(tallyKey.getLong())),
            new Part(part.getLong(), part.getLong(), part.getLong()));
      }
    }
  }

  public static byte[] key(int shard, NodeId owner) {
    var prefix = MetaKey.numbered(MetaKey.HINTS.bytes(), shard);
    return ByteBuffer.wrap(Arrays.copyOf(prefix, prefix.length + Long.BYTES)).putLong(prefix.length, owner.value())
        .array();
  }
}
