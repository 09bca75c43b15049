package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.VersionVector;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * The actors that a store lends to other nodes, each for one key.
 *
 * <p>
 * A dot covers the earlier dots of its actor, so a write must have seen those. Therefore an actor is lent again for the
 * same key only after its return, and a borrower returns it only when this store has its writes. If a loan is overdue,
 * the slot gets new actors. That is safe at any time, so nothing here is stored, and safety depends on no clock.
 *
 * <p>
 * The first free actor is lent. So a version vector grows with the concurrent borrowers of its key, and not with the
 * cluster.
 */
public final class Loans {

  /** Of one slot. More borrowers of one key at once get no actor. */
  static final int ACTORS = 16;
  static final long OVERDUE_MILLIS = 5_000;
  static final int MOST_OPEN = 16_384;

  /**
   * Consecutive actors.
   *
   * @param own the store's actor of the slot. It changes when the store may have lost records, and so do these
   */
  private record Pool(long own, long first) {

    LongStream actors() {
      return LongStream.range(0, ACTORS).map(index -> first + index);
    }

    boolean has(long actor) {
      return Long.compareUnsigned(actor - first, ACTORS) < 0;
    }
  }

  private record Id(Key key, long number) {}

  private record Taken(Key key, long actor) {}

  private record Open(Taken taken, long sinceMillis) {}

  private final Map<Integer, Pool> pools = new TreeMap<>();
  private final SequencedMap<Id, Open> open = new LinkedHashMap<>();
  private final Set<Taken> taken = new LinkedHashSet<>();

  /** Empty if all actors of the slot are lent for this key. A loan that is asked for again has the same actor. */
  OptionalLong lend(Key key, long loan, StepContext at) {
    long nowMillis = at.now().steadyMillis();
    while (!open.isEmpty()
        && (open.size() >= MOST_OPEN || nowMillis - open.firstEntry().getValue().sinceMillis >= OVERDUE_MILLIS)) {
      var overdue = open.pollFirstEntry().getValue().taken;
      taken.remove(overdue);
      pools.computeIfPresent(overdue.key.slot(), (slot, pool) -> pool.has(overdue.actor) ? null : pool);
    }
    long own = at.actor(key.slot());
    var pool = pools.compute(key.slot(),
        (slot, it) -> it != null && it.own == own ? it : new Pool(own, at.freshActor()));
    var id = new Id(key, loan);
    if (open.get(id) instanceof Open earlier) {
      return pool.has(earlier.taken.actor) ? OptionalLong.of(earlier.taken.actor) : OptionalLong.empty();
    }
    var free = pool.actors().filter(actor -> !taken.contains(new Taken(key, actor))).findFirst();
    free.ifPresent(actor -> {
      taken.add(new Taken(key, actor));
      open.put(id, new Open(new Taken(key, actor), nowMillis));
    });
    return free;
  }

  void onReturned(Key key, long loan) {
    if (open.remove(new Id(key, loan)) instanceof Open it) {
      taken.remove(it.taken);
    }
  }

  /** As {@link StepContext#retireActor}. */
  void retire(int slot, VersionVector dropped) {
    pools.computeIfPresent(slot,
        (same, pool) -> pool.actors().anyMatch(it -> FarWrites.hasWriteOf(it, dropped)) ? null : pool);
  }
}
