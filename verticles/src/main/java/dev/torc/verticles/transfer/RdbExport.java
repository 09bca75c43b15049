package dev.torc.verticles.transfer;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.rdb.KeySink;
import dev.torc.protocol.rdb.RdbFileWriter;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;

/** Writes the functions and keys of a server as an RDB file, without the traces of {@link UnfinishedImports}. */
public final class RdbExport implements KeySink {
  private final RdbFileWriter file;
  private final BiConsumer<DumpedPart.Head, String> unfit;
  private final AtomicLong keys;
  private final LongUnaryOperator realTimes;

  private RdbExport(RdbFileWriter file, LongUnaryOperator realTimes, AtomicLong keys,
      BiConsumer<DumpedPart.Head, String> unfit) {
    this.file = file;
    this.realTimes = realTimes;
    this.keys = keys;
    this.unfit = unfit;
  }

  /**
   * @param databases so many are read, from 0 on
   * @param scratch a directory with room for two copies of the largest key
   * @param keys counts what is written
   * @param unfit gets each key that the file lacks, with the reason
   * @return whether the file has fields that expire
   */
  public static boolean write(KeyServer server, int databases, BiPredicate<Integer, Bytes> isWanted, Path scratch,
      Consumer<byte[]> output, AtomicLong keys,
      BiConsumer<DumpedPart.Head, String> unfit) {
    try (var spool = new FileSpool(scratch)) {
      var scanner = new KeyScanner(server, Integer.MAX_VALUE, scratch);
      var libraries = scanner.libraries();
      var realTimes = new UnfinishedImports.RealTimes(server);
      var export = new RdbExport(new RdbFileWriter(output, spool), realTimes, keys, unfit);
      libraries.forEach(export.file::addLibrary);
      IntStream.range(0, databases).forEach(database -> scanner.scan(database, KeyScanner.START, (names, cursor) -> {
        var wanted = names.stream().filter(name -> isWanted.test(database, name) && !UnfinishedImports.isOwnKey(name))
            .toList();
        if (!wanted.isEmpty()) {
          // An import may end between the read of a key and its turn in the file.
          realTimes.findImports();
          scanner.read(database, wanted, export);
        }
      }));
      export.file.end();
      return export.file.hasFieldExpiries();
    }
  }

  @Override
  public void onPart(DumpedPart part) {
    file.add(part.withExpiries(realTimes));
    keys.addAndGet(part.isLast() ? 1 : 0);
  }

  @Override
  public void onUnfit(DumpedPart.Head head, String why) {
    unfit.accept(head, why);
  }
}
