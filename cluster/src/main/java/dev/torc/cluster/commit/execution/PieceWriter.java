package dev.torc.cluster.commit.execution;

import dev.torc.cluster.data.batch.HashedKeys;
import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.batch.Piece;
import dev.torc.cluster.data.batch.Place;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.ring.SplitMix64;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.wire.BatchCodec;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/** Packs the keys of a long request into pieces, each of which a replica handles in a few milliseconds. */
public final class PieceWriter {
  static final int PIECE_BYTES = 48 << 10;
  /** A key that is only read costs one unit, and so does an element. */
  static final int PIECE_UNITS = 256;
  private static final int UNITS_OF_A_WRITE = 6;

  private final BiFunction<Key, Boolean, Place> placed;
  private final int anchor;
  private final Map<Place, Open> byPlace = new LinkedHashMap<>();
  private final Map<List<NodeId>, Open> byReplicas = new LinkedHashMap<>();
  private final List<Piece> pieces = new ArrayList<>();
  private final List<KeyResult> last = new ArrayList<>();
  private HashedKeys keys = new HashedKeys();
  private HashedKeys states = new HashedKeys();
  private long bytes;
  private long latestHlc;

  /** The piece that is being filled for some replicas. */
  private final class Open {
    private final List<NodeId> replicas;
    private final ByteWriter out = new ByteWriter(256);
    private int units;
    private boolean writes;

    private Open(List<NodeId> replicas) {
      this.replicas = replicas;
    }

    private void add(KeyPart part) {
      BatchCodec.write(part, out);
      writes |= part.isWritten();
      units += part.isWritten() ? UNITS_OF_A_WRITE + part.writes().elements().size() : 1;
      if (units >= PIECE_UNITS || out.size() >= PIECE_BYTES) {
        end();
      }
    }

    private void end() {
      if (units > 0) {
        pieces.add(new Piece(replicas, Bytes.of(Arrays.copyOf(out.buffer(), out.size())), Optional.empty(), writes));
        bytes += out.size();
        out.clear();
        units = 0;
        writes = false;
      }
    }
  }

  /** @param placed gets each key, and whether it is written, on the thread of the round */
  public PieceWriter(BiFunction<Key, Boolean, Place> placed, int anchor) {
    this.placed = placed;
    this.anchor = anchor;
  }

  /** Takes a key that was only read so far. The script may read it again. */
  void addRead(KeyCopy copy) {
    long hash = HashedKeys.hash(copy.key);
    if (!keys.contains(hash)) {
      keys = keys.with(hash);
      states = states.with(state(hash, copy));
      latestHlc = Math.max(latestHlc, copy.root.version().greatestHlc());
      open(copy.key, false).add(new KeyPart(copy.key, copy.fingerprint, anchor, StoredRecord.EMPTY));
    }
  }

  /** Whether {@link #addRead} has taken the key. */
  boolean hasRead(Key key) {
    return keys.contains(HashedKeys.hash(key));
  }

  /** Whether the key was read in another state before. The votes could miss that, because they test piece by piece. */
  boolean contradicts(KeyCopy copy) {
    long hash = HashedKeys.hash(copy.key);
    return keys.contains(hash) && !states.contains(state(hash, copy));
  }

  private static long state(long hash, KeyCopy copy) {
    return SplitMix64.mix(hash) + copy.fingerprint;
  }

  /** A key whose elements are deleted comes last. Otherwise the replicas would drop these before they unlock. */
  void add(KeyResult key) {
    latestHlc = Math.max(latestHlc, key.version().greatestHlc());
    if (key.leavesGarbage()) {
      last.add(key);
    } else {
      pack(key);
    }
  }

  /** The elements that {@link #add} lacks of this key. */
  void addSpilled(KeyResult key, SpilledElements spilled) {
    var root = key.writes().withElements(List.of());
    var open = open(key.key(), true);
    if (!spilled.waiting().isEmpty()) {
      open.add(new KeyPart(key.key(), key.fingerprint(), anchor, root.withElements(spilled.waiting())));
    }
    var head = BatchCodec.beforeElements(new KeyPart(key.key(), key.fingerprint(), anchor, root));
    spilled.parts().forEach(part -> pieces.add(new Piece(open.replicas, head, Optional.of(part), true)));
  }

  /** Each part of a collection has the record of its key. */
  private void pack(KeyResult key) {
    var elements = key.writes().elements();
    int to = 0;
    do {
      int from = to;
      for (long size = 0; to < elements.size() && size < PIECE_BYTES
          && to - from < PIECE_UNITS; to++) {
        size += elements.get(to).id().size() + elements.get(to).record().valueBytes();
      }
      open(key.key(), !key.writes().isEmpty()).add(
          new KeyPart(key.key(), key.fingerprint(), anchor, key.writes().withElements(elements.subList(from, to))));
    } while (to < elements.size());
  }

  private Open open(Key key, boolean isWritten) {
    return byPlace.computeIfAbsent(placed.apply(key, isWritten),
        place -> byReplicas.computeIfAbsent(place.nodes().nodes().stream().sorted().toList(), Open::new));
  }

  long bytes() {
    return bytes;
  }

  Round.Packed finish() {
    last.forEach(this::pack);
    byReplicas.values().forEach(Open::end);
    var quorums = new LinkedHashMap<PreferenceList, Place>();
    byPlace.keySet().forEach(place -> quorums.putIfAbsent(place.nodes(), place));
    return new Round.Packed(pieces, List.copyOf(byPlace.keySet()), List.copyOf(quorums.values()), latestHlc);
  }
}
