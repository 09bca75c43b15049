package dev.torc.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.Holders;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.protocol.Bytes;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A slot that has got other owners takes part in batches like any other. */
@Timeout(60)
class MovedSlotTest {
  private static final Key KEY = Key.of(Bytes.of("key"));

  @Test
  void theLedgerAndTheExecutorsReadAndCommitThereWithoutAnEpoch(@TempDir Path directory) {
    var owners = new TreeMap<Integer, Holders>();
    owners.put(KEY.slot(), new Holders(List.of(new NodeId(2)), 1));
    var moved = Scratch.ALONE.topology().orElseThrow().withSlots(owners, new TreeMap<>(),
        new TreeSet<>(owners.keySet()));
    try (var engine = RocksEngine.open(Scratch.config(directory), Scratch.host(Scratch.BOOT, 1))) {
      engine.onRing(Ring.of(moved, Ring.empty()), Scratch.SELF);
      var write = Scratch.foreign("v", 1);
      var answers = engine.shardOf(KEY.slot())
          .performNow(List.of(new StoreStep.Commit(KEY, write), new StoreStep.Look(KEY, Selected.NONE)));
      assertThat(answers.getFirst()).isInstanceOf(StoreAnswer.Merged.class);
      assertThat(answers.getLast()).isInstanceOfSatisfying(StoreAnswer.Seen.class,
          seen -> assertThat(seen.record()).isEqualTo(write));
    }
  }
}
