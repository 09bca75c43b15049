package dev.torc.engine.scan;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep.FetchPage;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.List;

/** What reads of collections find in memory. It always matches the committed records. */
public interface RecordCache {
  /** A step with more elements does not put them into the cache. They would evict many records that clients use. */
  int MOST_ELEMENTS = 128;
  /** What the cache holds of a key without a record. */
  Bytes ABSENT = Bytes.of(RecordCodec.encode(StoredRecord.EMPTY));

  /** Null if the record is not cached. */
  StoredRecord record(Key key);

  /** The outline of a record that is not cached; null if there is none. */
  StoredRecord outline(Key key);

  /** A step has read this record whole, and needs only its outline. */
  void onOutlined(Key key, StoredRecord record);

  /** False only if the store has no record of the key. */
  boolean mayHave(Key key);

  /** False only if the store has no record of any element of the collection. */
  boolean mayHaveElements(Key collection);

  /** @param onDisk the record's bytes; null removes it from the cache */
  void putRecord(Key key, byte[] onDisk);

  /**
   * The answer if the page has all elements of a small collection; null if they are not cached.
   *
   * @param own the record of the key
   */
  StoreAnswer page(FetchPage fetch, StoredRecord own);

  /**
   * The list stays until an element of the collection changes. A large one is not kept.
   *
   * @param deleted by the record of the key. The list lacks the elements that it covers
   */
  void putElements(Key collection, ValueType type, VersionVector deleted, List<Element> all);
}
