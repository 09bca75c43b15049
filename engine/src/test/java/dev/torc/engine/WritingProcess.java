package dev.torc.engine;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer.Stored;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.CollectionState;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.ElementWrite;
import dev.torc.cluster.data.version.SiblingLimits;
import dev.torc.cluster.network.message.Format;
import dev.torc.engine.config.EngineHost;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;

/**
 * The process that {@link KillTest} kills. It writes without end, and prints each acknowledged write as {@code key
 * actor}.
 */
final class WritingProcess {
  /** Each batch also adds a member to this set. */
  static final Key SET = Batches.key("set");
  private static final int BATCH = 20;

  private WritingProcess() {}

  public static void main(String[] arguments) {
    var host = EngineHost.ofThisMachine(
        () -> new Moment(System.nanoTime() / 1_000_000, System.currentTimeMillis()), new SecureRandom(), broken -> {});
    var engine = RocksEngine.open(Scratch.config(Path.of(arguments[0])), host);
    engine.onFormat(Format.CURRENT);
    var shard = engine.shards().getFirst();
    for (int i = 0;; i += BATCH) {
      var steps = new ArrayList<StoreStep>();
      for (int j = i; j < i + BATCH; j++) {
        steps.add(Scratch.put("k" + j, "v" + j));
      }
      steps.add(new StoreStep.Put(SET, Content.of(CollectionState.of(ValueType.SET)), Causality.BLIND, 0,
          SiblingLimits.NONE, List.of(new ElementWrite(Batches.id(ValueType.SET, i), Content.of(Bytes.EMPTY)))));
      int first = i;
      while (!shard.submit(new StepBatch(steps, answers -> say(first, answers, System.out)))) {
        Thread.onSpinWait();
      }
    }
  }

  private static void say(int first, List<?> answers, PrintStream out) {
    for (int i = 0; i < BATCH; i++) {
      out.println("k" + (first + i) + " " + ((Stored) answers.get(i)).dot().actor());
    }
    out.flush();
  }
}
