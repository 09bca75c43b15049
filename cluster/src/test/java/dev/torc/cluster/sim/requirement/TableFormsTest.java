package dev.torc.cluster.sim.requirement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.table.CommandTable;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TableFormsTest {
  /** The shell finds the code of a script. Then it is the program that {@link Issued#work} makes. */
  private static final List<String> SCRIPTS = List.of("eval", "eval_ro", "evalsha", "evalsha_ro", "fcall", "fcall_ro");
  /**
   * KV.EXPLAIN and OBJECT HELP have no level, and SWAPDB is refused. WATCH needs a second writer, so CommandWorkload
   * sends it.
   */
  private static final List<String> EXEMPT = List.of("kv.explain", "object|help", "swapdb", "watch");

  @Test
  void eachCommandOnKeysHasAGenerator() {
    var drawn = new TreeSet<>(SCRIPTS);
    drawn.addAll(EXEMPT);
    var forms = new TableForms(new SplittableRandom(1), TableForms.KINDS);
    Stream.concat(Stream.generate(forms::next).limit(20_000),
        Stream.of(TableForms.LISTINGS, List.of(TableForms.WHOLE_SCAN), TableForms.FLUSHES).flatMap(List::stream)
            .map(line -> List.of(line.split(" "))))
        .forEach(words -> drawn.add(CommandTable.find(words.stream().map(Bytes::of).toList()).name()));

    assertThat(CommandTable.withSubcommands().stream().filter(TableFormsTest::isOnKeys).map(CommandSpec::name)
        .filter(name -> !drawn.contains(name))).as("commands that need a form in TableForms").isEmpty();
  }

  private static boolean isOnKeys(CommandSpec row) {
    return !row.group().equals("pubsub") && (!row.keySpecs().isEmpty() || row.categories().contains("@keyspace"));
  }
}
