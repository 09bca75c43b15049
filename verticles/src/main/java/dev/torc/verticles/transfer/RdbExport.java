package dev.torc.verticles.transfer;

import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.rdb.KeySink;
import dev.torc.protocol.rdb.RdbFileWriter;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;

/** Writes the functions and keys of a server as an RDB file, without the traces of {@link UnfinishedImports}. */
public final class RdbExport implements KeySink {
  private final RdbFileWriter file;
  private final BiConsumer<DumpedPart.Head, String> unfit;
  private final AtomicLong keys;
  private final LongUnaryOperator realTimes;
  // Of the last page; null before the first.
  private KeyServer holder;
  private KeyScanner scanner;

  private RdbExport(RdbFileWriter file, LongUnaryOperator realTimes, AtomicLong keys,
      BiConsumer<DumpedPart.Head, String> unfit) {
    this.file = file;
    this.realTimes = realTimes;
    this.keys = keys;
    this.unfit = unfit;
  }

  /**
   * @param server has the functions
   * @param scratch a directory with room for two copies of the largest key
   * @param keys counts what is written
   * @param unfit gets each key that the file lacks, with the reason
   * @return whether the file has fields that expire
   */
  public static boolean write(KeyServer server, KeyPages pages, Path scratch, Consumer<byte[]> output, AtomicLong keys,
      BiConsumer<DumpedPart.Head, String> unfit) {
    try (var spool = new FileSpool(scratch)) {
      var libraries = new KeyScanner(server, Integer.MAX_VALUE).libraries();
      var realTimes = new UnfinishedImports.RealTimes(server);
      var export = new RdbExport(new RdbFileWriter(output, spool), realTimes, keys, unfit);
      libraries.forEach(export.file::addLibrary);
      pages.forEach((holder, database, names) -> {
        var wanted = names.stream().filter(name -> !UnfinishedImports.isOwnKey(name)).toList();
        if (!wanted.isEmpty()) {
          // An import may end between the read of a key and its turn in the file.
          realTimes.findImports();
          export.scannerOf(holder, scratch).read(database, wanted, export);
        }
      });
      export.file.end();
      return export.file.hasFieldExpiries();
    }
  }

  private KeyScanner scannerOf(KeyServer next, Path scratch) {
    if (!next.equals(holder)) {
      holder = next;
      scanner = new KeyScanner(next, Integer.MAX_VALUE, scratch);
    }
    return scanner;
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
