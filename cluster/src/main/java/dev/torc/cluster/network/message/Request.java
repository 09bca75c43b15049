package dev.torc.cluster.network.message;

import dev.torc.cluster.data.batch.Work;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.ElementWrite;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.command.option.Level;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The request of a client to its coordinator. */
public sealed interface Request {
  /** @param selected the elements of the key's collection that the answer contains */
  record Read(Key key, Terms terms, ReadBound bound, Selected selected) implements Request {
    public Read(Key key, Terms terms, ReadBound bound) {
      this(key, terms, bound, Selected.NONE);
    }

    public Read with(ReadBound other) {
      return new Read(key, terms, other, selected);
    }

    public Read with(Terms other) {
      return new Read(key, other, bound, selected);
    }

    /** The same for a reader that needs no value. */
    public Read withoutValues() {
      int records = switch (selected) {
        case Selected.Ids some -> 1 + some.ids().size();
        case Selected.Page page -> page.limit();
        case Selected.Range range -> 1 + range.limit();
      };
      return with(bound.withoutValues(records));
    }

    public Level level() {
      return terms.level();
    }
  }

  /**
   * Commands or scripts that are strictly serializable. The outcome is {@link Outcome.Executed}.
   *
   * @param keys those that it declares; it may touch others
   * @param program in the form of the interpreter
   * @param levels a level above a majority needs so many replicas of a key
   * @param timeoutMillis 0: the configured one
   * @param onlyReads whether it writes nothing for certain, but for the removal of what has expired
   * @param wantsVersions whether the outcome also has the versions of keys that were only read
   */
  record Ordered(List<Key> keys, Bytes program, ChosenLevels levels, long timeoutMillis, boolean onlyReads,
      boolean wantsVersions) implements Request {
    public Ordered with(ChosenLevels other) {
      return new Ordered(keys, program, other, timeoutMillis, onlyReads, wantsVersions);
    }
  }

  /**
   * Brings all that a session has seen of a collection to a majority, or to one replica. The outcome is
   * {@link Outcome.Gathered}.
   *
   * @param terms QUORUM for a majority. Any other level asks for one of the replicas that it counts
   */
  record Gather(Key key, Terms terms, ElementProof seen) implements Request {}

  /**
   * An ordered request under an id of its client, which may send it through several nodes. It is applied once at most.
   *
   * @param request one that is {@link Ordered}, a {@link Swap} or a {@link Write}
   * @param deadlineMillis in wall time, and the same for each attempt. Replicas keep the reply until then
   * @param sending {@code AFTER_LOSS} if an earlier attempt may be applied. With {@code AGAIN}, replicas keep the reply
   *   even if it writes nothing
   */
  record Once(Request request, long id, long deadlineMillis, Sending sending) implements Request {}

  /**
   * Compare-and-swap. The outcome is {@link Outcome.Swapped}.
   *
   * @param expected must name exactly what the key holds. {@link Context#NOTHING} stands for a key without a value
   */
  record Swap(Key key, Context expected, Content content, boolean keepsExpiry,
      ChosenLevels levels) implements Request {}

  /**
   * Replaces a key by the copy of a collection that is too large for a batch. The outcome is {@link Outcome.Swapped},
   * or a refusal for {@link Outcome.Reason#CONTENTION} if the copy cannot follow a change of the source.
   *
   * @param moves whether the source is deleted
   * @param claims whether ordered writes of the source wait meanwhile
   * @param random a positive number that tells publications apart
   */
  record Publish(Key from, Key to, boolean moves, boolean onlyIfAbsent, boolean claims, long random,
      ChosenLevels levels) implements Request {
    /** The time is below that after which staged elements are removed. */
    public static final long MOST_MILLIS = 10 * 60_000;
  }

  /** How a request has come to its executor. Nodes send the number. */
  enum Sending {
    /** The client's node executes it, because it holds the keys and the request only reads. */
    NEARBY,
    FIRST,
    /** Another executor has it and is silent, or was lost. */
    AGAIN,
    /** It may have ended the executors that had it: the connections to two of them broke. */
    AFTER_LOSS;

    public boolean isAgain() { return this == AGAIN || this == AFTER_LOSS; }
  }

  /** When an executor may answer {@link Outcome.LacksTime#FOR_LONG_WORK}. Nodes send the number. */
  enum Extension {
    /** Only if the request may take longer for any reason. */
    NONE,
    /** The request has its first time. It gets more if it is long, or waits for a long one. */
    FIRST,
    /** The request has the time of long work. It gets that anew while it waits. */
    FURTHER
  }

  /**
   * An ordered request on its way to an executor.
   *
   * @param id the same for each send
   * @param deadlineMillis in the wall time of the client's node
   * @param anchor the slot whose executor it is sent to
   * @param leftMillis the time that the executor has
   * @param mayTakeLonger whether the executor may answer {@link Outcome.LacksTime}
   * @param mayBeGivenBack whether the client's node asks another executor after an early {@link Outcome.Uncertain}
   * @param sinceMillis the wall time of its first send, under any id. Long requests take their turns by it
   */
  record Execute(long id, long deadlineMillis, List<Key> keys, Work work, boolean onlyReads, boolean wantsVersions,
      int anchor, Sending sending, long leftMillis, boolean mayTakeLonger, ChosenLevels levels,
      boolean mayBeGivenBack, Steering steering, Extension extension, long sinceMillis) implements ToReplica {
    public Execute {
      if (leftMillis < 1) {
        throw new IllegalArgumentException("a request with " + leftMillis + " ms left");
      }
    }

    /** For another executor of the same node, which has so much time. */
    public Execute within(long millis) {
      return new Execute(id, deadlineMillis, keys, work, onlyReads, wantsVersions, anchor, sending, Math.max(1, millis),
          mayTakeLonger, levels, mayBeGivenBack, steering, extension, sinceMillis);
    }

    /** Its replicas keep the reply. A request that declares no key has one that is made from its id. */
    @Override
    public Key key() {
      return keys.isEmpty() ? Key.of(Key.LAST_DATABASE, BigEndian.of(id)) : keys.getFirst();
    }

    @Override
    public Terms terms() {
      return new Terms(Level.STRONG, 0, leftMillis);
    }
  }

  /** A request that a replica of the key must coordinate. */
  sealed interface ToReplica extends Request {
    Key key();

    Terms terms();
  }

  /**
   * Adds, replaces or deletes elements of a collection.
   *
   * @param writes no element twice. Without any, the request only looks whether the collection is empty
   * @param replaces whether they replace the key, whatever its type is. Readers see the old value or the new one
   * @param bound of the read that comes first. Its holder also stamps the write
   * @param expiresAtMillis of the key, if the writes replace it
   * @param after the values of the elements that the writes supersede; if it is empty, they supersede all
   */
  record WriteElements(Key key, ValueType type, List<ElementWrite> writes, boolean replaces, Terms terms,
      ReadBound bound, long expiresAtMillis, Optional<Context> after) implements Request {
    public WriteElements {
      writes = ElementWrite.checked(writes.stream().sorted(Comparator.comparing(ElementWrite::id)).toList());
    }

    public WriteElements(Key key, ValueType type, List<ElementWrite> writes, boolean replaces, Terms terms,
        ReadBound bound) {
      this(key, type, writes, replaces, terms, bound, Content.NEVER, Optional.empty());
    }

    public WriteElements with(Terms otherTerms, ReadBound otherBound) {
      return new WriteElements(key, type, writes, replaces, otherTerms, otherBound, expiresAtMillis, after);
    }

    /** The same with another expiry. */
    public WriteElements expiring(long atMillis) {
      return new WriteElements(key, type, writes, replaces, terms, bound, atMillis, after);
    }

    /** The same by a client that has seen only what the context covers. */
    public WriteElements after(Context context) {
      return new WriteElements(key, type, writes, replaces, terms, bound, expiresAtMillis, Optional.of(context));
    }
  }

  /**
   * @param keepsExpiry whether the new value keeps the expiry of the old one
   * @param line the client's line. Writes of one key on one line are applied in their order. It is not sent to peers
   * @param elements writes to elements of the key's collection, sorted by id. The content is the collection then, and
   *   the causality holds for the elements
   * @param isPlain whether the client learns nothing but that the write was applied. Then a later write may take its
   *   place before it is applied. This is only possible for a value that supersedes all that its coordinator holds
   */
  record Write(Key key, Content content, boolean keepsExpiry, Causality causality, Terms terms,
      long line, List<ElementWrite> elements, boolean isPlain) implements ToReplica {
    public static final long NO_LINE = 0;

    public Write {
      elements = ElementWrite.checked(elements);
      isPlain &= elements.isEmpty() && !keepsExpiry && causality.isBlind() && isString(content);
    }

    private static boolean isString(Content content) {
      return !content.isTombstone() && !content.isIncrement() && content.isString();
    }

    /** Whether it only sets a string, whatever the key holds. */
    public boolean isOverwrite() {
      return !keepsExpiry && causality.context().isEmpty() && isString(content);
    }

    /**
     * Whether it must rank above the earlier writes. A write with a context stays beside those that it has not seen.
     */
    public boolean dependsOnRank() {
      return elements.isEmpty() && (causality.context().isEmpty() || causality.latestOnly());
    }

    /** Whether it takes space on a disk. */
    public boolean storesValue() {
      return elements.isEmpty()
          ? !content.isTombstone()
          : elements.stream().anyMatch(it -> !it.content().isTombstone());
    }

    /** The write of {@code KEEPTTL} after it has found this record. */
    public Write withExpiryOf(StoredRecord found, long wallMillis) {
      long expiry = found.latestLive(wallMillis).map(it -> it.content().expiresAtMillis()).orElse(Content.NEVER);
      return new Write(key, Content.of(content.value(), expiry), false, causality, terms, line);
    }

    public Write(Key key, Content content, boolean keepsExpiry, Causality causality, Terms terms, long line,
        List<ElementWrite> elements) {
      this(key, content, keepsExpiry, causality, terms, line, elements, false);
    }

    public Write(Key key, Content content, boolean keepsExpiry, Causality causality, Terms terms, long line) {
      this(key, content, keepsExpiry, causality, terms, line, List.of());
    }

    public Write(Key key, Content content, boolean keepsExpiry, Causality causality, Terms terms) {
      this(key, content, keepsExpiry, causality, terms, NO_LINE);
    }

    /** The same write within this time. */
    public Write within(long millis) {
      return new Write(key, content, keepsExpiry, causality, terms.within(millis), line, elements);
    }

    /** An ordered write in the place of this plain one. */
    public Write ordered() {
      return new Write(key, content, false, Causality.BLIND.until(causality.untilMillis()), terms.at(Level.STRONG));
    }

    public Level level() {
      return terms.level();
    }

    public long valueBytes() {
      return content.value().size() + ElementWrite.bytes(elements);
    }
  }

  /**
   * About {@code limit} keys with a value in these ranges (ascending), from a point on. A majority of each key's
   * replicas lists them.
   *
   * @param database or {@link StoreStep#EVERY_DATABASE}
   * @param pattern keys that do not match it may be missing, so their replicas are not needed
   * @param level one above a majority asks so many replicas. Only {@code STRONG} leaves out each deleted key
   */
  record Scan(int database, List<SlotRange> ranges, ScanPoint from, int limit, Optional<Glob> pattern, Level level)
      implements
        Request {
    public Scan from(ScanPoint next) {
      return new Scan(database, ranges, next, limit, pattern, level);
    }
  }

  /** How many keys of a database this node holds in the ranges. */
  record CountHere(int database, List<SlotRange> ranges) implements Request {}

  /** The keys of a database that this node holds in the ranges. */
  record ScanHere(int database, List<SlotRange> ranges, ScanPoint from, int limit) implements Request {}

  /** What each replica of the key holds. */
  record Explain(Key key, Terms terms) implements Request {}

  /**
   * On how many replicas several writes are. A replica that lacks a write gets it and is asked again, until the
   * required number is reached or the timeout passes.
   *
   * @param writes if empty, all replicas are up to date
   * @param replicas the required number of other replicas
   * @param withSelf whether this node must hold the writes as well, if it is a replica
   * @param synced whether the writes must be on disk
   * @param timeoutMillis at least 1
   */
  record Confirm(List<Acknowledged> writes, int replicas, boolean withSelf, boolean synced,
      long timeoutMillis) implements Request {
    public Confirm {
      writes = List.copyOf(writes);
      if (timeoutMillis < 1 || replicas < 0) {
        throw new IllegalArgumentException(replicas + " replicas in " + timeoutMillis + " ms");
      }
    }

    /**
     * A write that was acknowledged.
     *
     * @param version each replica that holds the write covers it
     * @param replicas N of the key; 0: the ring's
     * @param holders how many replicas have held the write
     * @param isOld whether it may be reaped
     * @param elements the ids of the elements that it has written; absent if they are not known
     */
    public record Acknowledged(Key key, VersionVector version, int replicas, int holders, boolean isOld,
        Optional<List<Bytes>> elements) {}
  }

  /**
   * How many keys of a database the cluster holds in the ranges (ascending).
   *
   * @param isStrong whether the count has each acknowledged write. It then needs majorities, from format 7 on.
   *   Otherwise one replica of each slot counts
   */
  record CountAll(int database, List<SlotRange> ranges, boolean isStrong) implements Request {
    public CountAll(int database, List<SlotRange> ranges) {
      this(database, ranges, false);
    }
  }

  /**
   * Deletes every key that exists during the whole operation.
   *
   * @param database or {@link StoreStep#EVERY_DATABASE}
   * @param pattern all keys of the database match it, so the replicas of other keys are not needed
   */
  record Flush(int database, ChosenLevels levels, Optional<Glob> pattern) implements Request {
    public Flush(int database, ChosenLevels levels) {
      this(database, levels, Optional.empty());
    }
  }

  /**
   * The operator accepts what these slots (ascending) have lost. The outcome is {@link Outcome.Counted}: how many nodes
   * have taken that.
   */
  record AcceptLoss(List<SlotRange> ranges) implements Request {}
}
