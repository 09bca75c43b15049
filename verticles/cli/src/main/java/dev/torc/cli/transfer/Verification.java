package dev.torc.cli.transfer;

import dev.torc.cli.transfer.context.ClusterAccess;
import dev.torc.cli.transfer.context.KeySelection;
import dev.torc.cli.transfer.context.TransferReport;
import dev.torc.cli.transfer.load.KeyDigest;
import dev.torc.cli.transfer.source.KeySource;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.Xxh3;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.rdb.KeySink;
import dev.torc.verticles.time.SystemClock;
import dev.torc.verticles.transfer.Answers;
import dev.torc.verticles.transfer.KeyScanner;
import dev.torc.verticles.transfer.KeyServer;
import dev.torc.verticles.transfer.TransferException;
import dev.torc.verticles.transfer.UnfinishedImports;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;

/** Compares a source with the cluster, in both directions. Neither may change meanwhile. */
final class Verification implements KeySink {
  private static final int KEYS_AT_ONCE = 1_000;
  private static final int FILTER_BITS = 1 << 29;
  private static final int FILTER_HASHES = 4;

  private final ClusterAccess cluster;
  private final TransferReport report;
  private final KeySelection selection;
  private final KeyServer server;
  private final KeyScanner scanner;
  private final LongUnaryOperator realTimes;
  private final Set<Bytes> libraries;
  private final List<KeyDigest> batch = new ArrayList<>();
  /** A Bloom filter of the source's keys. It takes 64 MB, however many they are. */
  private final BitSet names = new BitSet(FILTER_BITS);
  private KeyDigest open;
  private long equal;

  Verification(ClusterAccess cluster, KeySelection selection, TransferReport report) {
    this.cluster = cluster;
    this.report = report;
    this.selection = selection;
    this.server = cluster.connect();
    this.realTimes = new UnfinishedImports.RealTimes(server);
    this.scanner = new KeyScanner(server, Integer.MAX_VALUE);
    this.libraries = new HashSet<>(scanner.libraries());
  }

  void run(KeySource source) {
    if (source.hasCommands(cluster.maxBytes(), report)) {
      throw new TransferException("the commands of an append-only file cannot be compared. Start Redis on it, and give"
          + " that server as SOURCE");
    }
    source.readAll("comparing", cluster.maxBytes(), selection, this, report);
    compare();
    var seen = report.begin("looking for other keys", "keys", cluster.keys());
    selection.databasesOfTorc().forEach(database -> scanner.scan(database, KeyScanner.START, (page, cursor) -> {
      seen.addAndGet(page.size());
      page.stream().filter(name -> selection.includes(database, name))
          .map(name -> new DumpedPart.Head(database, name, 0)).filter(head -> !bits(head).allMatch(names::get))
          .filter(this::isLive).forEach(head -> report.problem(head + " differs: the source lacks it"));
    }));
    report.end("%,d keys are equal. Differences: %,d.", equal, report.problems());
  }

  private boolean isLive(DumpedPart.Head key) {
    long millis = Answers.number(server.askOne(key.database(), "PEXPIRETIME", key.name()));
    return millis == -1 || realTimes.applyAsLong(millis) > SystemClock.wallMillis();
  }

  private static IntStream bits(DumpedPart.Head head) {
    long hash = Xxh3.hash(BigEndian.of(Xxh3.hash(head.name()) + head.database()));
    return IntStream.range(0, FILTER_HASHES).map(i -> ((int) hash + i * (int) (hash >>> 32)) & (FILTER_BITS - 1));
  }

  @Override
  public void onPart(DumpedPart part) {
    if (part.isFirst()) {
      open = new KeyDigest(part.head(), part.type());
    }
    open.add(part);
    if (!part.isLast() || part.head().hasExpired(SystemClock.wallMillis())) {
      return;
    }
    if (batch.size() == KEYS_AT_ONCE
        || (!batch.isEmpty() && batch.getFirst().head().database() != part.head().database())) {
      compare();
    }
    bits(part.head()).forEach(names::set);
    cluster.refusal(part.head()).ifPresentOrElse(why -> onUnfit(part.head(), why), () -> batch.add(open));
  }

  private void compare() {
    KeyDigest.compare(batch, scanner, realTimes, (head, difference) -> difference
        .ifPresentOrElse(how -> report.problem(head + " differs: " + how), () -> equal++));
    batch.clear();
  }

  @Override
  public void onUnfit(DumpedPart.Head head, String why) {
    bits(head).forEach(names::set);
    report.problem(head + " differs: " + why);
  }

  @Override
  public void onLibrary(Bytes text) {
    if (!libraries.contains(text)) {
      report.problem("the library " + KeyDigest.nameOfLibrary(text) + " differs, or the cluster lacks it");
    }
  }
}
