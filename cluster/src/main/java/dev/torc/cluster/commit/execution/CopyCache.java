package dev.torc.cluster.commit.execution;

import dev.torc.cluster.data.key.Key;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * The copies of keys of which an executor is no replica. Its own batches keep them current. A copy that others have
 * made stale fails its next vote, and is dropped then.
 *
 * <p>
 * Only rounds use the copies, one at a time. The executor notes changes meanwhile, and the next round applies them.
 */
public final class CopyCache {
  private static final long MOST_BYTES = 8 << 20;

  /** @param copy null to drop the key's copy */
  record Change(Key key, KeyCopy copy) {}

  private record Sized(KeyCopy copy, long bytes) {}

  private final SequencedMap<Key, Sized> copies = new LinkedHashMap<>(16, 0.75f, true);
  private final List<Change> growing = new ArrayList<>();
  private long bytes;
  private ValueBlocks blocks = new ValueBlocks(MOST_BYTES);
  private List<Change> noted = new ArrayList<>();

  /** Called before the first round. */
  public void limitBlocks(long maxBytes) {
    blocks = new ValueBlocks(maxBytes);
  }

  /** Of any keys, also those of the own store. */
  ValueBlocks blocks() {
    return blocks;
  }

  /** A batch with these keys is committed. */
  public void onCommitted(List<KeyResult> keys) {
    for (var key : keys) {
      if (key.isRemote() && key.writes().valueBytes() < MOST_BYTES / 8) {
        noted.add(new Change(key.key(), key.copyAfter()));
      } else if (key.isRemote()) {
        drop(key.key());
      }
    }
  }

  public void drop(Key key) {
    noted.add(new Change(key, null));
  }

  /** For the round that begins. */
  List<Change> takeChanges() {
    if (noted.isEmpty()) {
      return List.of();
    }
    var taken = noted;
    noted = new ArrayList<>();
    return taken;
  }

  void apply(List<Change> changes) {
    for (var change : changes) {
      var added = change.copy == null ? null : new Sized(change.copy, change.copy.bytes());
      var before = added == null ? copies.remove(change.key) : copies.put(change.key, added);
      bytes += (added == null ? 0 : added.bytes) - (before == null ? 0 : before.bytes);
    }
    while (bytes > MOST_BYTES) {
      bytes -= copies.pollFirstEntry().getValue().bytes;
    }
  }

  /** As {@link #find}, for a copy that gets further parts. {@link #onGrown} must follow. */
  KeyCopy findToGrow(Key key) {
    var found = find(key);
    if (found != null) {
      growing.add(new Change(key, found));
    }
    return found;
  }

  void onGrown() {
    if (!growing.isEmpty()) {
      apply(growing);
      growing.clear();
    }
  }

  /** Null if there is none. */
  KeyCopy find(Key key) {
    var found = copies.get(key);
    return found == null ? null : found.copy;
  }
}
