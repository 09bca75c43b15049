package dev.torc.protocol.rdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.StreamEntry;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.collection.ValueType;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RdbFileTest {
  private static final int MAX_BYTES = 100_000;

  private final List<DumpedPart> parts = new ArrayList<>();
  private final List<String> others = new ArrayList<>();
  private final KeySink sink = new KeySink() {
    @Override
    public void onPart(DumpedPart part) {
      parts.add(part);
    }

    @Override
    public void onUnfit(DumpedPart.Head head, String why) {
      others.add(head + ": " + why);
    }

    @Override
    public void onLibrary(Bytes text) {
      others.add(text.text());
    }
  };

  private static DumpedPart.Head head(int database, String name, long expiresAtMillis) {
    return new DumpedPart.Head(database, Bytes.of(name), expiresAtMillis);
  }

  private static DumpedPart string(String name, String value) {
    return new DumpedPart(head(0, name, 0), new DumpPayload.Content.Value(Bytes.of(value)), true, true);
  }

  /** A hash whose last field expires, a list in another database, and a stream, each with so many elements. */
  private List<DumpedPart> keys(int size) {
    var hash = new PartCutter(head(0, "hash", 7), sink);
    var list = new PartCutter(head(5, "list", 0), sink);
    var stream = new PartCutter(head(5, "stream", 0), sink);
    sink.onPart(string("text", "12"));
    IntStream.rangeClosed(1, size).forEach(
        i -> hash.add(ValueType.HASH, new DumpedElement(Bytes.of("f" + i), Bytes.of("v"), i == size ? 9_000 : 0)));
    hash.end();
    IntStream.range(0, size).forEach(i -> list.add(ValueType.LIST, new DumpedElement(Bytes.EMPTY, Bytes.of("" + i))));
    list.end();
    IntStream.rangeClosed(1, size)
        .forEach(i -> stream.add(new StreamEntry(new StreamId(i, 0), List.of(Bytes.of("n"), Bytes.of("" + i)))));
    stream.end(new DumpedStream(List.of(), new StreamId(size + 1L, 0), StreamId.ZERO, size + 1L, List.of()));
    var made = List.copyOf(parts);
    parts.clear();
    return made;
  }

  private static byte[] file(List<DumpedPart> keys) {
    var out = new ByteArrayOutputStream();
    var held = new ArrayList<Bytes>();
    var writer = new RdbFileWriter(out::writeBytes, new RdbFileWriter.Spool() {
      @Override
      public void add(Bytes item) {
        held.add(item);
      }

      @Override
      public void drain(Consumer<Bytes> items) {
        held.forEach(items);
        held.clear();
      }
    });
    writer.addLibrary(Bytes.of("library"));
    keys.forEach(writer::add);
    writer.end();
    return out.toByteArray();
  }

  private void read(byte[] file, int bytesAtOnce) {
    var in = new ByteArrayInputStream(file);
    new RdbFile((into, from, most) -> in.read(into, from, Math.min(most, bytesAtOnce)), MAX_BYTES, sink).read();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 7, Integer.MAX_VALUE})
  void largeKeysReturnInTheSameBoundedParts(int bytesAtOnce) {
    var keys = keys(9_000);
    read(file(keys), bytesAtOnce);
    assertThat(parts.equals(keys)).isTrue();
    assertThat(parts.stream().map(DumpedPart::count)).hasSize(10).allMatch(count -> count <= 4_000);
    assertThat(others).containsExactly("library");
  }

  @Test
  void aFileThatIsCutAnywhereIsRefusedWithThePlace() {
    var whole = file(keys(3));
    IntStream.range(9, whole.length).forEach(size -> assertThatThrownBy(() -> read(Arrays.copyOf(whole, size), 5))
        .isInstanceOf(RdbFile.Unreadable.class).hasMessageStartingWith("is cut short at byte " + size));
  }

  @Test
  void eachChangedBitIsRefused() {
    var whole = file(keys(3));
    for (int bit = 0; bit < Byte.SIZE * whole.length; bit++) {
      var changed = whole.clone();
      changed[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
      assertThatThrownBy(() -> read(changed, 64)).as("bit " + bit).isInstanceOf(RdbFile.Unreadable.class);
    }
  }

  @Test
  void theKeyBehindAStringThatIsTooLongIsRead() {
    read(file(List.of(string("long", "x".repeat(MAX_BYTES + 1)), string("fits", "x".repeat(MAX_BYTES)))), 1_000);
    assertThat(others).contains("\"long\": it has a string of 100001 bytes; allowed: 100000 (client.max-bulk)");
    assertThat(parts).extracting(part -> part.head().name().text()).containsExactly("fits");
  }

  @Test
  void aVersionThatIsTooOldIsNamed() {
    assertThatThrownBy(() -> read(Bytes.of("REDIS0004").array(), 64)).hasMessageStartingWith("has RDB version 4;");
  }

  @Test
  void otherBytesAreNotTakenForASnapshot() {
    var snapshot = file(keys(1));
    assertThatThrownBy(() -> read(Arrays.copyOf(snapshot, snapshot.length + 1), 64))
        .hasMessageContaining("more data behind its end at byte " + snapshot.length);
    assertThatThrownBy(() -> read(Bytes.of("*2\r\n$6\r\nSELECT").array(), 64)).hasMessageStartingWith("is no RDB file");
  }
}
