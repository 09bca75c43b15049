package dev.torc.engine;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.ReplicaStore;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.CollectionState;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.StoredScore;
import dev.torc.protocol.collection.ValueType;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/** Writes and reads collections in one store as batches do. Elements are named by numbers, in their order. */
public final class Batches {
  private static final int AT_ONCE = 1_000;

  private final ReplicaStore store;

  public Batches(ReplicaStore store) {
    this.store = store;
  }

  public static Key key(String name) {
    return Key.of(Bytes.of(name));
  }

  public static Bytes id(ValueType type, long number) {
    return Element.id(type, BigEndian.of(number));
  }

  public static Selected.Range range(ValueType type, boolean isReversed, long skipped, int limit) {
    return new Selected.Range(type, Optional.empty(), Optional.empty(), isReversed, skipped, limit, List.of());
  }

  public StoreAnswer.Seen look(Key key, Selected selected) {
    var answer = Scratch.one(store, new StoreStep.Look(key, selected)).content();
    return answer instanceof StoreAnswer.Failed failed && failed.cause() == StoreAnswer.Cause.COUNTING
        ? look(key, selected)
        : (StoreAnswer.Seen) answer;
  }

  public void add(Key key, ValueType type, long from, long to) {
    write(key, type, from, to, number -> Content.of(StoredScore.of((double) number)));
  }

  public void remove(Key key, ValueType type, long from, long to) {
    write(key, type, from, to, number -> Content.TOMBSTONE);
  }

  public void write(Key key, ValueType type, long from, long to, LongFunction<Content> contents) {
    for (long first = from; first < to; first += AT_ONCE) {
      var root = look(key, Selected.NONE).record();
      var dot = next(root);
      var elements = LongStream.range(first, Math.min(to, first + AT_ONCE)).mapToObj(number -> new Element(
          id(type, number), new StoredRecord(VersionVector.of(dot), List.of(new Sibling(dot, contents.apply(number))))))
          .toList();
      commit(key, root.replacedBy(Content.of(CollectionState.of(type)), VersionVector.EMPTY, dot)
          .withElements(elements));
    }
  }

  public void delete(Key key) {
    var root = look(key, Selected.NONE).record();
    commit(key, root.replacedBy(Content.TOMBSTONE, VersionVector.EMPTY, next(root)));
  }

  /** Sweeps until nothing is due. */
  public void sweep() {
    int looked = 1;
    while (looked > 0) {
      looked = store.sweepExpired(128, Scratch.NOW.plus(5_000));
    }
  }

  private void commit(Key key, StoredRecord record) {
    var answer = Scratch.one(store, new StoreStep.Commit(key, record));
    while (answer instanceof StoreAnswer.Failed failed && failed.cause() == StoreAnswer.Cause.BUSY) {
      answer = Scratch.one(store, new StoreStep.Commit(key, record));
    }
    if (!(answer instanceof StoreAnswer.Merged)) {
      throw new AssertionError(answer);
    }
  }

  private static Dot next(StoredRecord root) {
    return new Dot(Dot.BATCHES, Math.max(Hlc.atMillis(Scratch.NOW.wallMillis()), root.version().greatestHlc()) + 1);
  }
}
