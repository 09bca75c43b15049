package dev.torc.cluster.commit.execution;

import dev.torc.cluster.data.batch.Work;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.SegmentedValues;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.run.CommandError;
import dev.torc.commands.run.OpenString;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import java.util.List;
import java.util.Optional;

/**
 * The reply to {@link Work.OnRecord} and {@link Work.Publish}.
 *
 * @param isWritten whether the value was replaced
 * @param existed whether the key had a value before
 * @param record as it was found; after a write only its version
 */
public record RecordReply(boolean isWritten, boolean existed, StoredRecord record) {

  public static RecordReply decode(Bytes encoded) {
    var in = new ByteReader(encoded.array());
    return new RecordReply(in.bool(), in.bool(), RecordCodec.read(in));
  }

  /** A compare-and-swap does not replace a collection or a document. */
  static Bytes of(Work.OnRecord work, Key key, BatchKeyspace keyspace, long nowMillis) {
    var state = keyspace.state(key);
    var held = state.record().latestLive(nowMillis).map(Sibling::content);
    boolean isExpected = work.expected().isEmpty()
        || (held.filter(it -> !it.isString() && !it.hasSegments()).isEmpty()
            && holdsExactly(SegmentedValues.unmarked(work.expected().get()), state.record(), nowMillis)
            && knowsExpiry(work.expected().get(), state.record(), nowMillis));
    if (work.content().isEmpty() || !isExpected) {
      return new RecordReply(false, held.isPresent(), whole(key, state.wholeRecord(), keyspace, nowMillis))
          .encoded();
    }
    var content = work.content().get();
    state.replace(work.keepsExpiry()
        ? Content.of(content.value(), held.map(Content::expiresAtMillis).orElse(Content.NEVER))
        : content);
    return new RecordReply(true, held.isPresent(), new StoredRecord(state.record().version(), List.of())).encoded();
  }

  /**
   * A record that lacks a write of the context is behind, or was reaped since. A swap would rank below that write, or
   * revive a deleted key.
   */
  private static boolean holdsExactly(Context expected, StoredRecord record, long nowMillis) {
    return expected.isNothing()
        ? record.siblings().stream().noneMatch(sibling -> sibling.content().isLive(nowMillis))
        : expected.isCoveredBy(record.version())
            && record.siblings().stream().allMatch(sibling -> expected.covers(sibling.dot()));
  }

  /**
   * A swap fails after a change of the expiry, as a transaction with WATCH does. A plain write over segments does not.
   * It comes here without the mark that the context of a swap has.
   */
  private static boolean knowsExpiry(Context expected, StoredRecord record, long nowMillis) {
    boolean isPlainWrite = SegmentedValues.areIn(record, nowMillis) && !SegmentedValues.isMarked(expected);
    return expected.isNothing() || isPlainWrite
        || record.siblings().stream().allMatch(sibling -> sibling.isExpiryKnownTo(expected.version()));
  }

  private static StoredRecord whole(Key key, StoredRecord record, BatchKeyspace keyspace, long nowMillis) {
    if (!SegmentedValues.areShown(record, nowMillis)) {
      return record;
    }
    try {
      return SegmentedValues.joined(record,
          Optional.of(OpenString.list(keyspace, new KeyName(key.database(), key.bytes())).whole()));
    } catch (CommandError torn) {
      // This replica is behind, so the votes refuse the run.
      return record;
    }
  }

  /** If the key has no value and is not written, a source has changed. */
  static Bytes of(Work.Publish work, Key key, BatchKeyspace keyspace, long nowMillis) {
    var state = keyspace.state(key);
    boolean isInTheWay = work.onlyIfAbsent() && state.record().isLive(nowMillis);
    boolean isWritten = !isInTheWay && publish(work, state, keyspace, nowMillis);
    if (isWritten && work.copy().filter(Work.Publish.Copy::moves).isPresent()) {
      keyspace.state(work.sources().getFirst().key()).replace(Content.TOMBSTONE);
    }
    return new RecordReply(isWritten, isInTheWay, new StoredRecord(state.record().version(), List.of())).encoded();
  }

  private static boolean publish(Work.Publish work, KeyState to, BatchKeyspace keyspace, long nowMillis) {
    // An element may have reached the replicas before the record of its key, and was not staged then.
    boolean isAllStaged = work.copy()
        .map(it -> it.staged() == keyspace.state(work.sources().getFirst().key()).summary().count()).orElse(true);
    if (isAllStaged
        && work.sources().stream().allMatch(it -> keyspace.state(it.key()).record().version().equals(it.version()))) {
      to.publish(work, work.expiresAtMillis(), List.of(), 0);
      return true;
    }
    var source = keyspace.state(work.sources().getFirst().key());
    var root = source.root().filter(it -> source.record().isLive(nowMillis));
    var difference = root.flatMap(it -> work.copy())
        .flatMap(it -> CopyDifference.of(source, work.type(), it, keyspace));
    difference.ifPresent(it -> to.publish(work, root.get().expiresAtMillis(), it, source.tick()));
    keyspace.onWritten(0, difference.map(List::size).orElse(0));
    return difference.isPresent();
  }

  private Bytes encoded() {
    var out = new ByteWriter(64 + (int) record.valueBytes()).bool(isWritten).bool(existed);
    RecordCodec.write(record, out);
    return Bytes.of(out.toArray());
  }
}
