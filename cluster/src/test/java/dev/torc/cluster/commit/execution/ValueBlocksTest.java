package dev.torc.cluster.commit.execution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.Payload;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ValueBlocksTest {
  private static final int BLOCK = ValueBlocks.BLOCK_BYTES;
  private static final int MAX_BYTES = 20 * BLOCK;

  private final SplittableRandom random = new SplittableRandom(1);
  private final ValueBlocks blocks = new ValueBlocks(MAX_BYTES);
  private int reads;
  private long hlc;

  /** All values are of one key. */
  private final class Value implements Payload {
    private final ValueBlocks.Write write = new ValueBlocks.Write(Key.of(Bytes.of("k")), KeyCopy.OWN,
        new Dot(Dot.BATCHES, ++hlc));
    private final byte[] content;
    private boolean isFetched = true;

    private Value(int size) {
      content = new byte[size];
      random.nextBytes(content);
    }

    @Override
    public int size() {
      return content.length;
    }

    @Override
    public Bytes bytes() {
      reads++;
      return isFetched ? Bytes.of(content) : Bytes.EMPTY;
    }

    private void assertPart(int from, int to) {
      assertThat(blocks.slice(write, this, from, to)).isEqualTo(Bytes.of(content).slice(from, to));
      assertThat(blocks.bytes()).isLessThanOrEqualTo(MAX_BYTES);
    }
  }

  @Test
  void eachPartIsThatOfItsWriteInBoundedMemory() {
    var values = List.of(new Value(300), new Value(3 * BLOCK), new Value(7 * BLOCK + 5), new Value(30 * BLOCK - 1));
    for (int i = 0; i < 2_000; i++) {
      var value = values.get(random.nextInt(values.size()));
      int from = random.nextInt(value.size());
      value.assertPart(from, Math.min(value.size(), from + 1 + random.nextInt(1 << random.nextInt(20))));
    }
  }

  @Test
  void aValueThatFitsIsReadOnce() {
    IntStream.range(0, 50).forEach(i -> new Value(2 * BLOCK).assertPart(0, 1));
    var value = new Value(8 * BLOCK);
    reads = 0;
    random.ints(100, 0, value.size()).forEach(at -> value.assertPart(at, at + 1));
    assertThat(reads).isOne();
  }

  @Test
  void partsOfValuesThatDoNotFitAreReadOnce() {
    var values = IntStream.range(0, 8).mapToObj(i -> new Value(30 * BLOCK)).toList();
    IntStream.range(0, 5).forEach(turn -> values.forEach(value -> value.assertPart(9 * BLOCK, 9 * BLOCK + 100)));
    assertThat(reads).isEqualTo(values.size());
  }

  @Test
  void aGuessIsNotKept() {
    var value = new Value(3 * BLOCK);
    value.isFetched = false;
    assertThat(blocks.slice(value.write, value, 5, 9)).isEqualTo(Bytes.EMPTY);
    value.isFetched = true;
    value.assertPart(5, 9);
  }

  @Test
  void theMergedPathFetchesAValueOnceForEachWrite() {
    var record = StoredRecord.EMPTY;
    for (var letter : List.of("a", "b")) {
      record = record.update(record.version(), new Dot(77, ++hlc), Content.of(Bytes.of(letter.repeat(5 * BLOCK))));
      for (int from : List.of(0, 3 * BLOCK, 7)) {
        assertThat(mergedPart(record, from)).isEqualTo(Bytes.of(letter));
      }
    }
    assertThat(reads).isEqualTo(2);
  }

  private Bytes mergedPart(StoredRecord record, int from) {
    var run = new MergedRun(0, 0, blocks);
    while (true) {
      var part = run
          .run(keys -> keys.root(new KeyName(0, Bytes.of("k"))).orElseThrow().payload().slice(from, from + 1));
      if (part.isPresent()) {
        return part.get();
      }
      var thresholds = run.thresholds(run.needs());
      for (var look : run.needs()) {
        reads += look.isOfValues() ? 1 : 0;
        run.onFound(look, new Outcome.Found(Outlines.of(record, thresholds.applyAsInt(look)), 1, 0));
      }
    }
  }
}
