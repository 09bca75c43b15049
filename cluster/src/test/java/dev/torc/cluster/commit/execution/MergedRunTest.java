package dev.torc.cluster.commit.execution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.version.CollectionState;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MergedRunTest {
  private static final int KEYS = 16;
  private static final Bytes NAME = Bytes.of("n".repeat(1 << 20));
  private static final StoredRecord SET = StoredRecord.EMPTY.update(StoredRecord.EMPTY.version(), new Dot(7, 1),
      Content.of(CollectionState.of(ValueType.SET)));

  /** As a difference does, which looks for each member of its first set in all others. */
  @Test
  void aRunThatLooksForALargeNameInManyKeysNotesOnePieceAtATime() {
    var run = new MergedRun(0, 0, new ValueBlocks(0));
    Optional<Long> absent = Optional.empty();
    for (int runs = 0; runs < KEYS && absent.isEmpty(); runs++) {
      absent = run.run(keys -> IntStream.range(0, KEYS).mapToObj(i -> new KeyName(0, Bytes.of("k" + i)))
          .filter(key -> keys.root(key).isPresent() && keys.element(key, NAME).isEmpty()).count());
      assertThat(run.needs().stream().mapToLong(look -> KeyCopy.nameBytes(look.selected())).sum())
          .isLessThanOrEqualTo(Outlines.PIECE_BYTES + NAME.size());
      run.needs().forEach(look -> run.onFound(look, new Outcome.Found(SET, 1, 0)));
    }
    assertThat(absent).contains((long) KEYS);
  }
}
