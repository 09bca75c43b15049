package dev.torc.cluster.quorum.session;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.message.ElementProof;
import dev.torc.protocol.command.option.Level;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What a client has seen, so that no later answer is older. It gives the four session guarantees of Terry et al. (1994)
 * for each key, at any level:
 * <ul>
 * <li>Read your writes, and monotonic reads. An answer must cover what the client has seen of the key. Otherwise the
 * read fails.
 * <li>Writes follow reads, and monotonic writes. A write supersedes what the client has seen of the key, at any
 * coordinator.
 * </ul>
 *
 * <p>
 * Across keys, a write is later than all that its client has seen. The coordinator's clock follows
 * {@link #greatestHlc()}.
 *
 * <p>
 * <b>Memory is limited.</b> The session keeps the exact context of the last {@link #MAX_KEYS} keys. Of a dropped key it
 * keeps one of {@link #BUCKETS} buckets by slot, and whether a quorum holds all that was seen there. A read of a key in
 * such a bucket uses QUORUM if a quorum does, because any two quorums share a replica. Otherwise it uses ALL. Before
 * such a read, a write of the key may leave the session's earlier write as an older sibling.
 *
 * <p>
 * <b>Ordered commands</b> ask a majority and take no context. What the client has seen may not be on a majority
 * ({@link #isBeyondQuorum}). Then a quorum read with its context comes first, and repairs the majority.
 *
 * <p>
 * <b>Elements.</b> The context of a collection does not show which elements a replica has. So each key also has an
 * {@link ElementProof}.
 *
 * <p>
 * <b>Reaped deletions.</b> All replicas drop a deletion after some time. Then no replica covers what the client has
 * seen, and exactly that proves the deletion ({@link #provesReaped}).
 *
 * <p>
 * <b>Limits.</b> A write with an uncertain outcome does not count as seen. If the N of a key changes, or its replicas
 * lose their disks, reads of it may fail until the session ends.
 */
public final class Session {
  public static final int MAX_KEYS = 64;
  public static final int BUCKETS = 64;

  /**
   * @param isOnQuorum whether a quorum of the key's replicas holds all of the context for certain
   * @param isWhole whether the context is all that the client has seen of the key, so that nothing was dropped
   * @param isOnReplica whether a replica of the key has held each write of the context for certain, and not only a
   *   fallback
   */
  record Seen(Context context, boolean isOnQuorum, boolean isWhole, boolean isOnReplica, ElementProof elements) {
    /** Whether a quorum holds the elements too. */
    boolean isAllOnQuorum() {
      return isOnQuorum && elements.isOnQuorum();
    }

    /** The same, if the client may have seen further writes, with this proof for their elements. */
    private Seen with(boolean staysWhole, ElementProof further) {
      return new Seen(context, isOnQuorum, isWhole && staysWhole, isOnReplica, elements.join(further));
    }
  }

  private final LinkedHashMap<KeyId, Seen> keys = new LinkedHashMap<>(16, 0.75f, true);
  /** Buckets with a dropped key, one bit each. */
  private long quorumBuckets;
  /** Buckets with a dropped key that less than a quorum may hold. */
  private long weakBuckets;
  private long greatestHlc;
  private final int maxKeys;

  public Session() {
    this(MAX_KEYS);
  }

  /** @param maxKeys how many keys are kept exactly */
  public Session(int maxKeys) {
    this.maxKeys = maxKeys;
  }

  /** What the client has seen of the key, as far as it is kept. */
  public Context seen(Key key) {
    var seen = keys.get(KeyId.of(key));
    return seen == null ? Context.NOTHING : seen.context;
  }

  /**
   * The level that the key needs for an answer that is not older than what the client has seen.
   *
   * @param level the requested level
   * @param replicas how many nodes hold the key
   */
  public Level atLeast(Level level, Key key, int replicas) {
    var seen = keys.get(KeyId.of(key));
    if (seen != null && seen.isWhole || !has(quorumBuckets, key)) {
      return level;
    }
    if (has(weakBuckets, key)) {
      return level == Level.STRONG ? level : Level.ALL;
    }
    return isQuorum(level, replicas) ? level : Level.QUORUM;
  }

  public ElementProof elements(Key key) {
    return elements(KeyId.of(key));
  }

  private ElementProof elements(KeyId id) {
    var seen = keys.get(id);
    return seen == null ? ofBucket(id) : seen.elements;
  }

  private ElementProof ofBucket(KeyId id) {
    return (quorumBuckets & id.bucket()) == 0
        ? ElementProof.NOTHING_SEEN
        : ElementProof.of((weakBuckets & id.bucket()) == 0);
  }

  /**
   * A request has seen elements of the key, and has taught the session its context.
   *
   * @param before the proof when the request began
   * @param after covers that one too
   */
  public void onElements(Key key, ElementProof before, ElementProof after) {
    keys.computeIfPresent(KeyId.of(key), (id, seen) -> new Seen(seen.context, seen.isOnQuorum, seen.isWhole,
        seen.isOnReplica, seen.elements.equals(before) ? after : seen.elements.join(after)));
  }

  /** The buckets in which less than a quorum may hold something that the client has seen. */
  public long bucketsBeyondQuorum() {
    long buckets = weakBuckets;
    for (var entry : keys.entrySet()) {
      buckets |= entry.getValue().isAllOnQuorum() ? 0 : entry.getKey().bucket();
    }
    return buckets;
  }

  /** Whether less than a quorum of the replicas may hold what the client has seen of the key. */
  public boolean isBeyondQuorum(Key key) {
    var seen = keys.get(KeyId.of(key));
    return (seen == null || !seen.isWhole) && has(weakBuckets, key) || seen != null && !seen.isOnQuorum;
  }

  /**
   * The level of the read before an ordered command on such a key. After that read, a quorum holds all that the client
   * has seen.
   */
  public Level beforeStrong(Key key) {
    var seen = keys.get(KeyId.of(key));
    return (seen == null || !seen.isWhole) && has(weakBuckets, key) ? Level.ALL : Level.QUORUM;
  }

  /**
   * How many replicas without the client's context prove that it was deleted and reaped; 0 if no number proves that.
   *
   * <p>
   * A replica that once held a write and no longer covers it has reaped it. It only does so after all replicas held the
   * same deletion. So one such replica is enough. A quorum of answers contains one if a quorum held the write.
   * Otherwise all replicas must answer. A write that only a fallback has held may still be on its way, so there is no
   * proof.
   *
   * @param reapableHlc only older writes can have been reaped; a younger one may be on its way, so the read asks again
   */
  public int provesReaped(Key key, int replicas, long reapableHlc) {
    var seen = keys.get(KeyId.of(key));
    if (seen == null || !seen.isOnReplica || seen.context.greatestHlc() >= reapableHlc) {
      return 0;
    }
    return seen.isOnQuorum ? Level.QUORUM.required(replicas) : replicas;
  }

  /** It is proven that this context was deleted and reaped. The entry is dropped, unless the client has seen more. */
  public void onReaped(Key key, Context reaped) {
    keys.computeIfPresent(KeyId.of(key), (id, seen) -> covering(seen.context).equals(reaped.version()) ? null : seen);
  }

  /** The highest HLC that the client has seen; 0 if there is none. */
  public long greatestHlc() {
    return greatestHlc;
  }

  /** @param version of the record that was found; it covers what the client had seen before */
  public void onRead(Key key, VersionVector version, Level level, int replicas) {
    var before = keys.get(KeyId.of(key));
    if (version.size() == 0 && before == null) {
      return;
    }
    boolean known = before != null && before.isOnQuorum && before.context.version().covers(version);
    put(KeyId.of(key), Context.of(version), known || isQuorum(level, replicas),
        isWhole(key) || meetsBucket(level, key, replicas), known || !level.countsHints());
  }

  /** @param context after the write; it covers what the client had seen before */
  public void onWritten(Key key, Context context, Level level, int replicas) {
    put(KeyId.of(key), context, isQuorum(level, replicas), isWhole(key), !level.countsHints());
  }

  /** @param version after the ordered command. It covers what the client had seen before, unless that was reaped */
  public void onChanged(Key key, VersionVector version, int replicas) {
    var id = KeyId.of(key);
    var seen = new Seen(Context.of(version), true, isWhole(key) || meetsBucket(Level.STRONG, key, replicas), true,
        elements(id));
    keys.remove(id);
    put(id, seen);
  }

  /** A quorum of any key's replicas may hold a write of the client, whose version is not known. */
  public void onUnknownWrites() {
    keys.replaceAll((id, seen) -> seen.with(false, ElementProof.of(true)));
    quorumBuckets = -1;
  }

  /** Whether the entry contains all that the client has seen of the key. */
  public boolean isWhole(Key key) {
    var seen = keys.get(KeyId.of(key));
    return seen == null ? !has(quorumBuckets, key) : seen.isWhole;
  }

  /** Whether an answer of this level contains what was dropped from the key's bucket. */
  private boolean meetsBucket(Level level, Key key, int replicas) {
    return has(weakBuckets, key)
        ? !level.isLocal() && level.required(replicas) >= replicas
        : isQuorum(level, replicas);
  }

  /** Adds all that another connection has seen. */
  public void join(Session other) {
    keys.replaceAll((id, seen) -> seen.with((other.quorumBuckets & id.bucket()) == 0,
        other.keys.containsKey(id) ? ElementProof.NOTHING_SEEN : other.ofBucket(id)));
    var proofs = new LinkedHashMap<KeyId, ElementProof>();
    other.keys.forEach((id, seen) -> proofs.put(id, elements(id).join(seen.elements)));
    long fallenHere = quorumBuckets;
    quorumBuckets |= other.quorumBuckets;
    weakBuckets |= other.weakBuckets;
    greatestHlc = Math.max(greatestHlc, other.greatestHlc);
    other.keys.forEach((id, seen) -> {
      var mine = keys.get(id);
      add(id, new Seen(seen.context, seen.isOnQuorum && (mine == null || mine.isOnQuorum),
          seen.isWhole && (mine == null ? (fallenHere & id.bucket()) == 0 : mine.isWhole),
          seen.isOnReplica && (mine == null || mine.isOnReplica), proofs.get(id)));
      var joined = keys.get(id);
      if (mine != null && !bound(mine.context, seen.context).isCoveredBy(covering(joined.context))) {
        // A context has room for one single dot. The bucket stands for the other.
        keys.put(id, joined.with(false, ElementProof.NOTHING_SEEN));
        forget(id, joined.isAllOnQuorum());
      }
    });
    evict();
  }

  private void put(KeyId id, Context context, boolean isOnQuorum, boolean isWhole, boolean isOnReplica) {
    put(id, new Seen(context, isOnQuorum, isWhole, isOnReplica, elements(id)));
  }

  void put(KeyId id, Seen seen) {
    add(id, seen);
    evict();
  }

  /** The context is added to the earlier one. */
  private void add(KeyId id, Seen seen) {
    var before = keys.get(id);
    var all = before == null ? seen.context : merged(before.context, seen.context);
    keys.put(id, new Seen(all, seen.isOnQuorum, seen.isWhole, seen.isOnReplica, seen.elements));
    greatestHlc = Math.max(greatestHlc, seen.context.greatestHlc());
  }

  private void evict() {
    while (keys.size() > maxKeys) {
      var eldest = keys.pollFirstEntry();
      forget(eldest.getKey(), eldest.getValue().isAllOnQuorum());
    }
  }

  /** Only the later single dot stays. On one connection, its write has superseded the earlier one. */
  private static Context merged(Context before, Context now) {
    var version = before.version().merge(now.version());
    var dot = Stream.concat(before.dot().stream(), now.dot().stream()).filter(one -> !version.covers(one))
        .max(Comparator.naturalOrder());
    return dot.isEmpty() ? Context.of(version) : new Context(version, dot);
  }

  /**
   * Both contexts as one bound for answers. A replica that covers a dot covers all earlier writes of the same actor as
   * well.
   */
  public static Context bound(Context a, Context b) {
    return Context.of(covering(a).merge(covering(b)));
  }

  private static VersionVector covering(Context context) {
    return context.dot().isEmpty() ? context.version() : context.version().with(context.dot().get());
  }

  /** Whether any two answers of this level share a replica. */
  public static boolean isQuorum(Level level, int replicas) {
    return !level.isLocal() && !level.countsHints()
        && level.required(replicas) >= Level.QUORUM.required(replicas);
  }

  private static boolean has(long buckets, Key key) {
    return (buckets & KeyId.of(key).bucket()) != 0;
  }

  void forget(KeyId id, boolean isOnQuorum) {
    quorumBuckets |= id.bucket();
    weakBuckets |= isOnQuorum ? 0 : id.bucket();
  }

  /** The keys that are kept exactly, the most recently used last. */
  Map<KeyId, Seen> keys() {
    return keys;
  }

  long quorumBuckets() {
    return quorumBuckets;
  }

  long weakBuckets() {
    return weakBuckets;
  }

  /** Restores the buckets of a token. */
  static Session of(long quorumBuckets, long weakBuckets, long greatestHlc) {
    var session = new Session();
    session.quorumBuckets = quorumBuckets | weakBuckets;
    session.weakBuckets = weakBuckets;
    session.greatestHlc = greatestHlc;
    return session;
  }

}
