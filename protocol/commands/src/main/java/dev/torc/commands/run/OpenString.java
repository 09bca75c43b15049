package dev.torc.commands.run;

import dev.torc.commands.algorithm.Bits;
import dev.torc.commands.algorithm.SparseBytes;
import dev.torc.commands.algorithm.StringSegments;
import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.keyspace.Keyspace;
import dev.torc.commands.keyspace.Root;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/**
 * One string during a command that uses a part of it. A key that does not exist is an empty string. Of a string in
 * {@linkplain StringSegments segments}, only those are read and written that the command touches.
 */
public final class OpenString implements Bits.Source {
  private static final int PAGE = 4_096;

  /** So many segments of a range are read by their names, also if fewer are stored. */
  private static final int FEW = 4;
  private static final String TORN = "TRYAGAIN the replicas that have answered lack a part of the string";

  private final CommandRun run;
  private final KeyName key;
  private Optional<Root> root;

  /** Null until it is needed, and for a whole string. */
  private StringSegments head;

  /** All stored segments; null until a range needs them. */
  private SparseBytes listed;

  /** The segments that a new value needs. */
  private record Cut(int size, List<Integer> indexes) {}

  OpenString(CommandRun run, KeyName key, Optional<Root> root) {
    this.run = run;
    this.key = key;
    this.root = root;
  }

  public Optional<Root> root() {
    return root;
  }

  private boolean hasSegments() {
    return root.isPresent() && root.get().type() == ValueType.SEGMENTS;
  }

  @Override
  public int length() {
    return hasSegments() ? head().length() : root.map(it -> it.payload().size()).orElse(0);
  }

  private StringSegments head() {
    if (head == null) {
      head = StringSegments.decode(
          run.keyspace().element(key, StringSegments.HEAD).orElseThrow(() -> new CommandError(TORN)).value());
    }
    return head;
  }

  // ---- reads

  /** All that is stored. */
  public SparseBytes all() {
    run.keyspace().onWork(1, length());
    if (!hasSegments()) {
      return SparseBytes.of(root.map(Root::value).orElse(Bytes.EMPTY));
    }
    listed = listed == null ? list(run.keyspace(), key) : listed;
    return listed;
  }

  /**
   * Reads all stored segments of a key.
   *
   * @throws CommandError if they are not of one state
   */
  public static SparseBytes list(Keyspace keyspace, KeyName key) {
    var elements = new LinkedHashMap<Bytes, Bytes>();
    long cursor = 0;
    do {
      var page = keyspace.elements(key, cursor, PAGE);
      page.items().forEach(element -> elements.put(element.name(), element.value()));
      cursor = page.next();
    } while (cursor != 0);
    return StringSegments.join(elements).orElseThrow(() -> new CommandError(TORN));
  }

  /**
   * The bytes from one offset to before the other, as far as the string has them. It lists no segments, because a
   * listing without a majority may fail beside writers.
   */
  public Bytes slice(long from, long to) {
    int end = (int) Math.min(to, length());
    return from >= end ? Bytes.EMPTY : part((int) from, end).slice((int) from, end);
  }

  /** It reads the segments of the range or all stored ones, whichever are fewer. */
  @Override
  public SparseBytes covering(int from, int to) {
    if (!hasSegments()) {
      return part(from, to);
    }
    int segments = Math.ceilDiv(to, head().segmentBytes()) - from / head.segmentBytes();
    return listed != null || segments == head.count() || segments > Math.max(FEW, head.stored())
        ? all()
        : part(from, to);
  }

  private SparseBytes part(int from, int to) {
    run.keyspace().onWork(0, (long) to - from);
    var parts = SparseBytes.zeros(length());
    if (!hasSegments()) {
      return parts.put(from, root.orElseThrow().payload().slice(from, to));
    }
    boolean hasGaps = false;
    boolean fits = true;
    // A keyspace may take a segment for absent until it is fetched. So the run continues, and finds all that it needs.
    for (int index = from / head.segmentBytes(); index <= (to - 1) / head.segmentBytes(); index++) {
      var segment = segment(index);
      hasGaps |= segment.size() == 0;
      fits &= segment.size() == 0 || segment.size() == head.bytesOf(index);
      parts.put(index * head.segmentBytes(), segment);
    }
    CommandError.unless(hasGuessed() || (fits && (!hasGaps || lacksOnlyGaps())), TORN);
    return parts;
  }

  @Override
  public boolean hasGuessed() {
    return run.keyspace().hasGuessed();
  }

  /**
   * Without a majority, the head may have arrived before a segment. The number of segments shows that only if it is of
   * the same state as the head. A write between the two reads may have removed a segment.
   */
  private boolean lacksOnlyGaps() {
    return (head.gaps() > 0 && run.keyspace().count(key) > head.stored()) || run.keyspace().hasChanged(key);
  }

  /** Empty if it is not stored. */
  private Bytes segment(int index) {
    return run.keyspace().element(key, StringSegments.name(index)).map(KeyElement::value).orElse(Bytes.EMPTY);
  }

  // ---- writes

  /** Writes the parts in place. Zeros extend the string to the length of the change. The key keeps its expiry. */
  public void write(SparseBytes change) {
    int length = Math.max(length(), change.length());
    if (hasSegments()) {
      var touched = touched(change, length);
      if (run.input().segmentation().allows(touched.size(), head.segmentBytes(), length)) {
        writeSegments(touched, length, List.of(change));
        return;
      }
    }
    var layers = List.of(all(), change);
    replace(layers, length, cut(layers, length), root.map(Root::expiresAtMillis).orElse(Root.NEVER));
  }

  /** Replaces the key, whatever it holds. The value gets segments if they take less space than it does whole. */
  public void store(SparseBytes value, long expiresAtMillis) {
    var layers = List.of(value);
    replace(layers, value.length(),
        cut(layers, value.length()).filter(it -> Segmentation.bytes(it.indexes.size(), it.size) <= value.length()),
        expiresAtMillis);
  }

  /** A last segment that is not full grows with the string. */
  private SortedSet<Integer> touched(SparseBytes change, int length) {
    int size = head.segmentBytes();
    var indexes = change.segments(size, true);
    if (length > head.length() && head.length() % size > 0) {
      indexes.add(head.length() / size);
    }
    return indexes;
  }

  /** The smallest segments that the command may write; empty if the value stays whole. */
  private Optional<Cut> cut(List<SparseBytes> layers, int length) {
    var rule = run.input().segmentation();
    for (int size = rule.segmentBytes(); length > rule.aboveBytes() && size < length; size *= 2) {
      int each = size;
      var indexes = layers.stream().flatMap(layer -> layer.segments(each, false).stream()).distinct().toList();
      if (rule.allows(indexes.size(), size, length)) {
        return Optional.of(new Cut(size, indexes));
      }
    }
    return Optional.empty();
  }

  /** @param layers the parts of each cover those before it */
  private void replace(List<SparseBytes> layers, int length, Optional<Cut> cut, long expiresAtMillis) {
    var next = cut.isPresent()
        ? Root.collection(ValueType.SEGMENTS).expiringAt(expiresAtMillis)
        : Root.string(layers.size() == 1 ? layers.getFirst().whole() : overlaid(new byte[length], 0, layers),
            expiresAtMillis);
    run.replace(key, root, next);
    root = Optional.of(next);
    head = cut.map(it -> new StringSegments(0, it.size, 0, 0)).orElse(null);
    cut.ifPresent(it -> writeSegments(it.indexes, length, layers));
  }

  private static Bytes overlaid(byte[] bytes, int offset, List<SparseBytes> layers) {
    layers.forEach(layer -> layer.copyInto(bytes, offset));
    return Bytes.of(bytes);
  }

  private void writeSegments(Iterable<Integer> indexes, int length, List<SparseBytes> layers) {
    int size = head.segmentBytes();
    var grown = new StringSegments(length, size, 0, 0);
    long checksum = head.checksum();
    int stored = head.stored();
    for (int index : indexes) {
      var old = index < head.count() ? segment(index) : Bytes.EMPTY;
      var now = overlaid(Arrays.copyOf(old.array(), grown.bytesOf(index)), index * size, layers);
      if (!SparseBytes.areZeros(now.array(), 0, now.size())) {
        run.keyspace().putElement(key, KeyElement.item(StringSegments.name(index), now));
        checksum ^= StringSegments.term(index, now);
        stored++;
      } else if (old.size() > 0) {
        run.keyspace().removeElement(key, StringSegments.name(index));
      }
      checksum ^= StringSegments.term(index, old);
      stored -= old.size() > 0 ? 1 : 0;
    }
    head = new StringSegments(length, size, checksum, grown.count() - stored);
    listed = null;
    run.keyspace().putElement(key, KeyElement.item(StringSegments.HEAD, head.encoded()));
  }
}
