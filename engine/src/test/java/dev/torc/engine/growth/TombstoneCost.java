package dev.torc.engine.growth;

import dev.torc.engine.table.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;

/** Prints what a finished job leaves on one replica until it is reaped. The argument is an empty directory. */
public final class TombstoneCost {
  private static final int JOBS = 10_000;
  /** Each queue keeps one older job. A job that empties its queue leaves less. */
  private static final List<String> QUEUES = List.of("LPUSH queue:default job; RPOP queue:default",
      "ZADD schedule 0 #; ZPOPMIN schedule",
      "XADD events MAXLEN 9 @ f v; XREADGROUP GROUP g c STREAMS events >; XACK events g @",
      "HSET job:# f v; DEL job:#");

  private TombstoneCost() {}

  public static void main(String[] arguments) throws IOException, RocksDBException {
    for (var queue : QUEUES) {
      try (var bench = new Bench(Files.createTempDirectory(Path.of(arguments[0]), "queue"))) {
        Keys.commit(bench,
            Keys.lines("LPUSH queue:default job; ZADD schedule 1 job; XGROUP CREATE events g 0 MKSTREAM"));
        var random = new SplittableRandom(1);
        for (int job = 1; job <= JOBS; job++) {
          var id = new UUID(random.nextLong(), random.nextLong()).toString();
          bench.pass(1 + random.nextInt(20));
          Keys.lines(queue.replace("#", id).replace("@", "" + job))
              .forEach(line -> Keys.commit(bench, Stream.of(line)));
        }
        long tombstones = bench.rows(Table.LEFTOVERS);
        bench.database().write(tables -> {
          tables.flush();
          System.out.printf(Locale.ROOT, "%.1f tombstones, %d bytes in uncompressed files: %s%n",
              (double) tombstones / JOBS, tables.figure("live-sst-files-size") / JOBS, queue);
        });
      }
    }
  }
}
