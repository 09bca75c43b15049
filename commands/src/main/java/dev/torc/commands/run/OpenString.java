package dev.torc.commands.run;

import dev.torc.commands.algorithm.StringSegments;
import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.keyspace.Keyspace;
import dev.torc.commands.keyspace.Root;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Optional;

/**
 * One string during a command that uses a part of it. A key that does not exist is an empty string. Of a string in
 * {@linkplain StringSegments segments}, only those are read and written that the command touches.
 */
public final class OpenString {
  private static final int PAGE = 4_096;
  private static final String TORN = "TRYAGAIN the replicas that have answered lack a part of the string";

  private final CommandRun run;
  private final KeyName key;
  private Optional<Root> root;

  /** Null until it is needed, and for a whole string. */
  private StringSegments head;

  OpenString(CommandRun run, KeyName key, Optional<Root> root) {
    this.run = run;
    this.key = key;
    this.root = root;
  }

  public Optional<Root> root() {
    return root;
  }

  public boolean hasSegments() {
    return root.isPresent() && root.get().type() == ValueType.SEGMENTS;
  }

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

  public Bytes whole() {
    return hasSegments() ? join(run.keyspace(), key) : root.map(Root::value).orElse(Bytes.EMPTY);
  }

  /**
   * Reads all segments of a key.
   *
   * @throws CommandError if they are not of one state
   */
  public static Bytes join(Keyspace keyspace, KeyName key) {
    var elements = new LinkedHashMap<Bytes, Bytes>();
    long cursor = 0;
    do {
      var page = keyspace.elements(key, cursor, PAGE);
      page.items().forEach(element -> elements.put(element.name(), element.value()));
      cursor = page.next();
    } while (cursor != 0);
    return StringSegments.join(elements).orElseThrow(() -> new CommandError(TORN));
  }

  /** The bytes from one offset to before the other, as far as the string has them. */
  public Bytes slice(long from, long to) {
    int end = (int) Math.min(to, length());
    if (from >= end) {
      return Bytes.EMPTY;
    }
    if (!hasSegments()) {
      return whole().slice((int) from, end);
    }
    int size = head.segmentBytes();
    var part = new byte[end - (int) from];
    boolean isWhole = true;
    // A keyspace may take a segment for absent until it is fetched. So the run continues, and finds all that it needs.
    for (int index = (int) from / size; index <= (end - 1) / size; index++) {
      var segment = segment(index);
      isWhole &= segment.size() == head.bytesOf(index);
      copy(segment, (long) index * size, part, from);
    }
    CommandError.unless(isWhole, TORN);
    return Bytes.of(part);
  }

  private Bytes segment(int index) {
    return run.keyspace().element(key, StringSegments.name(index)).map(KeyElement::value).orElse(Bytes.EMPTY);
  }

  /** Copies the bytes that both parts of the string have in common. Each part begins at its offset. */
  private static void copy(Bytes source, long sourceOffset, byte[] target, long targetOffset) {
    long from = Math.max(sourceOffset, targetOffset);
    long to = Math.min(sourceOffset + source.size(), targetOffset + target.length);
    if (from < to) {
      System.arraycopy(source.array(), (int) (from - sourceOffset), target, (int) (from - targetOffset),
          (int) (to - from));
    }
  }

  /** Writes these bytes at the offset. Zeros fill a gap. The key keeps its expiry. */
  public void write(int offset, Bytes part) {
    int end = offset + part.size();
    if (hasSegments()
        && run.input().segmentation().allows(end - Math.min(offset, length()), head().segmentBytes())) {
      writeSegments(offset, part);
      return;
    }
    var old = whole();
    var value = Arrays.copyOf(old.array(), Math.max(old.size(), end));
    copy(part, offset, value, 0);
    replace(Bytes.of(value));
  }

  /** The whole string after a change in place. */
  public void replace(Bytes value) {
    long expiresAtMillis = root.map(Root::expiresAtMillis).orElse(Root.NEVER);
    var size = run.input().segmentation().segmentBytes(value.size());
    var next = size.isEmpty()
        ? Root.string(value, expiresAtMillis)
        : Root.collection(ValueType.SEGMENTS).expiringAt(expiresAtMillis);
    run.replace(key, root, next);
    root = Optional.of(next);
    head = size.isEmpty() ? null : new StringSegments(0, size.getAsInt(), 0);
    if (size.isPresent()) {
      writeSegments(0, value);
    }
  }

  private void writeSegments(int offset, Bytes part) {
    int size = head.segmentBytes();
    int end = offset + part.size();
    var grown = new StringSegments(Math.max(head.length(), end), size, 0);
    long checksum = head.checksum();
    for (int index = Math.min(offset, head.length()) / size; (long) index * size < end; index++) {
      var old = index < head.count() ? segment(index) : Bytes.EMPTY;
      var bytes = Arrays.copyOf(old.array(), grown.bytesOf(index));
      copy(part, offset, bytes, (long) index * size);
      run.keyspace().putElement(key, KeyElement.item(StringSegments.name(index), Bytes.of(bytes)));
      checksum ^= StringSegments.term(index, old) ^ StringSegments.term(index, Bytes.of(bytes));
    }
    head = new StringSegments(grown.length(), size, checksum);
    run.keyspace().putElement(key, KeyElement.item(StringSegments.HEAD, head.encoded()));
  }
}
