package dev.torc.cli.transfer;

import dev.torc.cli.transfer.context.ClusterAccess;
import dev.torc.cli.transfer.context.KeySelection;
import dev.torc.cli.transfer.context.TransferReport;
import dev.torc.cli.transfer.source.KeySource;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.rdb.KeySink;
import dev.torc.verticles.time.SystemClock;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Counts what an import would write, and names what it would skip for its size or type. */
final class DryRun implements KeySink {
  /** What a record takes on disk beside its key and value, before compression. */
  private static final long RECORD_BYTES = 48;

  private final ClusterAccess cluster;
  private final TransferReport report;
  private final Map<ValueType, Sums> sums = new TreeMap<>();
  private final Set<Bytes> libraries = new HashSet<>();
  private Sums open = new Sums(0, 0, 0, 0);

  private record Sums(long keys, long elements, long bytes, long diskBytes) {
    private Sums plus(Sums more) {
      return new Sums(keys + more.keys, elements + more.elements, bytes + more.bytes, diskBytes + more.diskBytes);
    }
  }

  DryRun(ClusterAccess cluster, TransferReport report) {
    this.cluster = cluster;
    this.report = report;
  }

  void run(KeySource source, KeySelection selection) {
    if (source.hasCommands(cluster.maxBytes(), report)) {
      report.warn("an import also applies the commands of the append-only files. These figures leave them out");
    }
    source.readAll("reading", cluster.maxBytes(), selection, this, report);
    report.end("%-8s %15s %15s %18s", "type", "keys", "elements", "bytes");
    sums.forEach((type, it) -> report.say("%-8s %,15d %,15d %,18d", type.word(), it.keys, it.elements, it.bytes));
    long megabytes = sums.values().stream().mapToLong(Sums::diskBytes).sum() / 1_000_000 + 1;
    report.say("Libraries: %,d. Keys that do not fit: %,d.", libraries.size(), report.problems());
    report.say("Each replica of this data needs about %,d MB on disk, before compression.", megabytes);
    source.leftBehind().forEach(report::warn);
    long keys = cluster.keys();
    if (keys > 0) {
      report.say("The cluster has %,d keys. Those with the same names are replaced only with --replace.", keys);
    }
  }

  /** Each element is a record with the name of its key. A sorted set and a list have an index beside it. */
  @Override
  public void onPart(DumpedPart part) {
    var head = part.head();
    long records = part.count() + (part.isFirst() && !part.type().isWhole() ? 1L : 0);
    int copies = part.type() == ValueType.SORTED_SET || part.type() == ValueType.LIST ? 2 : 1;
    var more = new Sums(part.isFirst() ? 1 : 0, part.count(), part.bytes() + (part.isFirst() ? head.name().size() : 0),
        copies * (part.bytes() + records * (head.name().size() + RECORD_BYTES)));
    open = part.isFirst() ? more : open.plus(more);
    if (part.isLast() && !head.hasExpired(SystemClock.wallMillis())) {
      cluster.refusal(head).ifPresentOrElse(why -> onUnfit(head, why), () -> sums.merge(part.type(), open, Sums::plus));
    }
  }

  @Override
  public void onUnfit(DumpedPart.Head head, String why) {
    report.problem(head + " does not fit: " + why);
  }

  @Override
  public void onLibrary(Bytes text) {
    libraries.add(text);
  }

  @Override
  public void onLeftOut(String what) {
    report.warn("an import leaves out " + what);
  }
}
