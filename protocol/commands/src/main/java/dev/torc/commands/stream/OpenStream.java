package dev.torc.commands.stream;

import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.keyspace.Root;
import dev.torc.commands.keyspace.SortPosition;
import dev.torc.commands.run.BulkWrite;
import dev.torc.commands.run.CommandRun;
import dev.torc.commands.run.OpenCollection;
import dev.torc.commands.run.Rest;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.StreamEntry;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.collection.Trimming;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.StreamCommand;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** One stream during a command: its header and its entries. A key that does not exist is an empty stream. */
final class OpenStream {
  static final int FEW = 32;

  private final CommandRun run;
  private final KeyName key;
  private final OpenCollection elements;
  /** Each is null until it is read. */
  private Layout.Header header;
  private StreamId firstId;

  /** @param root what {@link CommandRun#find} has returned */
  OpenStream(CommandRun run, KeyName key, Optional<Root> root) {
    this.run = run;
    this.key = key;
    this.elements = run.collection(key, root, ValueType.STREAM);
  }

  static OpenStream open(CommandRun run, Bytes name) {
    return new OpenStream(run, run.key(name), run.find(run.key(name)));
  }

  /** As {@link #open}, where Redis sends the event {@code keymiss}. */
  static OpenStream view(CommandRun run, Bytes name) {
    return new OpenStream(run, run.key(name), run.read(run.key(name)));
  }

  boolean exists() {
    return elements.exists();
  }

  void emit(String event) {
    elements.emit(event);
  }

  // ---- elements

  Layout.Header header() {
    if (header == null) {
      header = elements.find(Layout.HEADER).map(Layout.Header::of).orElse(Layout.Header.EMPTY);
    }
    return header;
  }

  /** Creates the key if it does not exist. */
  void setHeader(Layout.Header next) {
    header = next;
    elements.put(next.element());
  }

  Optional<KeyElement> find(Bytes name) {
    return elements.find(name);
  }

  void put(KeyElement element) {
    elements.put(element);
  }

  /** The element must exist. */
  void remove(Bytes name) {
    run.keyspace().removeElement(key, name);
  }

  BulkWrite inBulk() {
    return elements.inBulk();
  }

  /** The caller counts the elements that it keeps. */
  Stream<KeyElement> list(Layout.Span span, boolean isDescending) {
    return elements.between(span.from(), span.to(), isDescending, 0);
  }

  /** A few elements are listed, so that the store need not read the whole index for their positions. */
  long count(Layout.Span span) {
    long listed = list(span, false).limit(FEW).count();
    return listed < FEW ? listed : elements.countBetween(span.from(), span.to());
  }

  Optional<OpenGroup> group(Bytes name) {
    return find(Layout.group(name)).map(found -> new OpenGroup(run, this, Layout.Group.of(found)));
  }

  /** Sorted by name. */
  List<OpenGroup> groups() {
    return list(Layout.GROUPS, false).map(found -> new OpenGroup(run, this, Layout.Group.of(run.counted(found))))
        .toList();
  }

  // ---- entries

  Optional<StreamEntry> entry(StreamId id) {
    return find(Layout.entry(id)).map(this::counted);
  }

  /** Both ids are included. */
  List<StreamEntry> entries(StreamId first, StreamId last, boolean isDescending, long count) {
    return list(Layout.entries(first, last), isDescending).limit(count).map(this::counted).toList();
  }

  List<StreamEntry> entriesAfter(StreamId id, long count) {
    return header().lastId().isAfter(id) ? entries(id.next().orElseThrow(), header.lastId(), false, count) : List.of();
  }

  private StreamEntry counted(KeyElement element) {
    var entry = Layout.entryOf(element);
    run.count(2L + entry.fields().size(), element.value().size());
    return entry;
  }

  /** {@link StreamId#ZERO} if there is no entry. */
  StreamId firstId() {
    if (firstId == null) {
      firstId = header().length() == 0 ? StreamId.ZERO : idAt(0);
    }
    return firstId;
  }

  /** Skips from the nearer end. */
  StreamId idAt(long rank) {
    long behind = header().length() - 1 - rank;
    return elements.between(Layout.ENTRIES.from(), Layout.ENTRIES.to(), behind < rank, Math.min(rank, behind))
        .findFirst().map(Layout::idOf).orElse(StreamId.ZERO);
  }

  /** @param entry with an id after the last one */
  void add(StreamEntry entry) {
    setHeader(header().adding(entry.id()));
    if (entry.id().isAfter(header.reusedId())) {
      run.keyspace().append(key, Layout.element(entry));
    } else {
      put(Layout.element(entry));
    }
    firstId = null;
  }

  /** Whether the entry existed. */
  boolean delete(StreamId id) {
    boolean existed = elements.remove(Layout.entry(id));
    if (existed) {
      setHeader(header().removing(1, id));
      firstId = null;
    }
    return existed;
  }

  // ---- trimming

  /** Returns the number of removed entries. */
  int trim(Trimming trimming) {
    int count = (int) excess(trimming, Math.min(trimming.limit(), Integer.MAX_VALUE));
    if (trimming.isApproximate() && count < header().length()) {
      count -= Math.floorMod(count - firstStep(), Trimming.STEP);
    }
    if (count <= 0) {
      return 0;
    }
    boolean isOneWrite = firstId().isAfter(header.reusedId())
        && run.keyspace().trim(key, Layout.entry(firstId), Layout.entry(idAt(count - 1L)), count);
    if (!isOneWrite) {
      if (count > run.limits().maxPartElements()) {
        count = run.limits().maxPartElements();
        if (!trimming.isApproximate()) {
          run.leave(new Rest(count, Optional.empty()));
        }
      }
      var writes = inBulk();
      list(Layout.ENTRIES, false).limit(count).forEach(entry -> writes.remove(entry.name()));
      writes.finish();
    }
    return onTrimmed(count);
  }

  int onTrimmed(int count) {
    setHeader(header().removing(count, StreamId.ZERO));
    firstId = null;
    emit("xtrim");
    return count;
  }

  /** The steps are counted from the first entry ever added, as Redis fills its nodes. So the first may be short. */
  private int firstStep() {
    return Trimming.STEP - Math.floorMod(header().added() - header().length(), Trimming.STEP);
  }

  /** How many entries the rule removes, up to a limit. It may return 0 if they are too few for an approximate rule. */
  private long excess(Trimming trimming, long most) {
    long length = header().length();
    if (trimming.minId().equals(StreamId.ZERO) || length == 0) {
      return Math.clamp(length - trimming.maxLength(), 0, most);
    }
    long bound = Math.min(length, most);
    long known = 0;
    for (long probed = trimming.isApproximate() ? firstStep() : 1; known < bound; probed *= 4) {
      if (!trimming.minId().isAfter(idAt(Math.min(probed, bound) - 1))) {
        return known == 0
            ? 0
            : run.keyspace().countBetween(key, SortPosition.FIRST, Layout.position(Layout.entry(trimming.minId())));
      }
      known = Math.min(probed, bound);
    }
    return known;
  }

  // ---- the lag of groups

  /** Whether an entry with this id or a later one may have been deleted, and not by trimming. */
  boolean hasGapsFrom(StreamId id) {
    return header().length() > 0 && !header.maxDeletedId().equals(StreamId.ZERO) && !id.isAfter(header.maxDeletedId());
  }

  boolean hasGaps() {
    return header().length() > 0 && !header.maxDeletedId().equals(StreamId.ZERO)
        && !firstId().isAfter(header.maxDeletedId());
  }

  /** How many of all entries ever added are not after this id. That is only known at the ends of the stream. */
  long addedUpTo(StreamId id) {
    if (header().added() == 0 || (header.length() == 0 && !id.isAfter(header.lastId()))) {
      return header.added();
    } else if (!id.equals(StreamId.ZERO) && header.maxDeletedId().isAfter(id)) {
      return StreamCommand.UNKNOWN;
    } else if (id.equals(header.lastId())) {
      return header.added();
    }
    return hasGaps() || id.isAfter(firstId())
        ? StreamCommand.UNKNOWN
        : header.added() - header.length() + (id.equals(firstId) ? 1 : 0);
  }
}
