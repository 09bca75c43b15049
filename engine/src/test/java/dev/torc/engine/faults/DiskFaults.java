package dev.torc.engine.faults;

import static dev.torc.engine.faults.Replicas.BOOT;
import static dev.torc.engine.faults.Replicas.NEXT_BOOT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.Scratch;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.config.WriteSync;
import dev.torc.engine.files.DirectoryTree;
import dev.torc.engine.files.DisksFile;
import dev.torc.engine.files.NodeIdentity;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The process of {@link DiskFaultTest}. It generates the cases, runs them, and prints a line for each failure and for
 * each group of cases. Faults hit the first replica, and power cuts of a serving cluster hit all.
 */
final class DiskFaults {
  private static final long LATER_MILLIS = 2_000;

  /** The only key of a founder, which has no database to recover. */
  private static final Key NEVER_WRITTEN = Stock.key("never", 0);

  private static final int PLACES_IN_A_LOG = 6;
  private static final int BLOCK_BYTES = 32 << 10;
  private static final int HEAD_BYTES = 7;

  /** What follows a fault. */
  private enum Promise {
    EACH_VALUE,
    /** Unless other replicas exist. */
    VALUE_OR_ERROR
  }

  private record Case(String name, Disk.Work work) {}

  private final Disk disk;
  private final int count;
  private final int perGroup;
  private final long seed;
  private final Pattern groups;
  private final Stock stock = new Stock();
  private final PrintStream out = System.out;
  private Path killed;
  private Path stopped;

  private DiskFaults(Path root, String[] arguments) {
    this.disk = new Disk(root);
    this.count = Integer.parseInt(arguments[3]);
    this.perGroup = Integer.parseInt(arguments[0]);
    this.seed = Long.parseLong(arguments[1]);
    this.groups = Pattern.compile(arguments[2]);
  }

  /** @param arguments the most cases of a group, a seed, a pattern for the groups, and the number of replicas */
  public static void main(String[] arguments) throws IOException {
    // The threads of an open engine would keep the process alive.
    Thread.setDefaultUncaughtExceptionHandler((thread, cause) -> {
      cause.printStackTrace(System.out);
      Runtime.getRuntime().halt(1);
    });
    var faults = new DiskFaults(Path.of(System.getenv("DISK_ROOT")), arguments);
    faults.fill();
    faults.stopStarts();
    faults.stopSalvages();
    faults.stopLeaving();
    faults.tearTails();
    faults.harmFiles();
  }

  private void fill() throws IOException {
    DirectoryTree.delete(disk.watched());
    for (int opening = 0; opening < 3; opening++) {
      try (var replicas = new Replicas(disk.watched(), count, 0)) {
        for (int node = 0; node < count; node++) {
          NodeIdentity.ofDirectory(Replicas.data(disk.watched(), node), Replicas.id(node)::value);
          DisksFile.write(Replicas.data(disk.watched(), node), KnownDisks.NONE);
        }
        replicas.openAll(BOOT, WriteSync.EVERYSEC);
        stock.write(replicas, opening);
        IntStream.range(0, count).forEach(replicas::awaitReading);
        killed = disk.keep("killed-" + count + "-" + opening);
      }
    }
    stopped = disk.keep("stopped-" + count);
  }

  // ---- A stop at each file operation.

  private void stopStarts() throws IOException {
    stops("a start after a kill", killed, Promise.EACH_VALUE, stock, replicas -> disk.record(() -> open(replicas)));
    stops("a start after a stop", stopped, Promise.EACH_VALUE, stock, replicas -> disk.record(() -> open(replicas)));
    stops("a stop", killed, Promise.EACH_VALUE, stock, replicas -> {
      open(replicas);
      var step = new StoreStep.Merge(Stock.key("unasked", 0), Scratch.foreign("v", 1));
      replicas.perform(0, List.of(step));
      return disk.record(replicas::close);
    });
    var founded = new Stock();
    founded.values().put(NEVER_WRITTEN, Stock.ABSENT);
    stops("a start on a new disk", stopped, Promise.EACH_VALUE, count == 1 ? founded : stock, replicas -> {
      DirectoryTree.delete(data());
      return disk.record(() -> {
        identify();
        open(replicas);
      });
    });
  }

  private void stopSalvages() throws IOException {
    stops("--recover", killed, Promise.EACH_VALUE, stock, replicas -> disk.record(() -> {
      RocksEngine.setAside(data(), "first");
      salvage(replicas);
    }));
    stops("a healing", stopped, Promise.VALUE_OR_ERROR, stock, replicas -> {
      var table = largest(".sst");
      Harm.FLIPPED_BYTE.apply(table, (int) Files.size(table) / 3, new SplittableRandom(seed));
      return disk.record(() -> {
        open(replicas);
        replicas.perform(0, stock.values().keySet().stream().map(stock::read).toList());
        replicas.awaitReading(0);
        replicas.awaitReading(0);
      });
    });
    stops("a start on a damaged log", killed, Promise.VALUE_OR_ERROR, stock, replicas -> {
      Harm.ZEROS.apply(largest(".log"), 100, new SplittableRandom(seed));
      return disk.record(() -> salvage(replicas));
    });
  }

  private interface Scenario {
    List<Path> record(Replicas replicas) throws IOException;
  }

  /** Each stop is followed by a start, by a start after a power cut, and by a start with {@code --recover}. */
  private void stops(String what, Path from, Promise promise, Stock acknowledged, Scenario scenario)
      throws IOException {
    var group = "stops of " + what;
    if (!isChosen(group)) {
      return;
    }
    disk.restore(from);
    dropOthers();
    List<Path> stops;
    try (var replicas = new Replicas(disk.watched(), count, 0)) {
      stops = scenario.record(replicas);
    } catch (EngineException refused) {
      out.println("FAILED " + name(group) + ": " + refused);
      return;
    }
    run(group, restarts(stops, promise, acknowledged));
  }

  /** A sync changes nothing that a kill leaves, so only a power cut follows it. */
  private List<Case> restarts(List<Path> stops, Promise promise, Stock acknowledged) throws IOException {
    var cases = new ArrayList<Case>();
    var seen = new HashSet<String>();
    for (var stop : stops) {
      var name = "operation " + stops.indexOf(stop) + " of " + stops.size();
      var harm = Harm.OF_TAILS.get(stops.indexOf(stop) % Harm.OF_TAILS.size());
      cases.add(new Case(name + ", power cut with " + harm, () -> {
        restoreWithOthers(stop);
        disk.cutPower(harm, new SplittableRandom(seed + name.hashCode()));
        restart(NEXT_BOOT, promise, acknowledged);
      }));
      if (!seen.add(Disk.content(stop.resolve("n0")))) {
        continue;
      }
      cases.add(new Case(name, () -> {
        restoreWithOthers(stop);
        restart(BOOT, promise, acknowledged);
      }));
      if (!acknowledged.values().containsKey(NEVER_WRITTEN)) {
        cases.add(new Case(name + ", then --recover", () -> {
          restoreWithOthers(stop);
          RocksEngine.setAside(data(), "first");
          restart(BOOT, promise, acknowledged);
        }));
      }
    }
    return cases;
  }

  /** A directory has the identity and the data of the member that has left, or neither. */
  private void stopLeaving() throws IOException {
    if (count > 1 || !isChosen("stops of leaving")) {
      return;
    }
    disk.restore(stopped);
    var stops = disk.record(() -> RocksEngine.setLeftFilesAside(data(), "then"));
    run("stops of leaving", stops.stream().map(stop -> new Case("operation " + stops.indexOf(stop), () -> {
      disk.restore(stop);
      var none = stock.copy();
      none.values().keySet().removeIf(none::isCollection);
      none.values().replaceAll((key, value) -> Stock.ABSENT);
      restart(BOOT, Promise.EACH_VALUE, NodeIdentity.isIn(data()) ? stock : none);
    })).toList());
  }

  // ---- Power cuts of a cluster that serves.

  /** The merge of an acknowledged batch is not synced on any replica. */
  private void tearTails() throws IOException {
    for (var sync : WriteSync.values()) {
      var group = "tails under " + sync;
      if (!isChosen(group)) {
        continue;
      }
      var acknowledged = stock.copy();
      var serving = serve(sync, acknowledged, false);
      assertThat(Files.readAllLines(serving.resolve("unsynced"))).filteredOn(it -> it.endsWith(".log")).hasSize(count);
      var cases = new ArrayList<Case>();
      for (int i = 0; i < 10 * Harm.OF_TAILS.size(); i++) {
        var harm = Harm.OF_TAILS.get(i % Harm.OF_TAILS.size());
        var random = new SplittableRandom(seed + i);
        cases.add(new Case(harm + " " + i, () -> {
          disk.restore(serving);
          disk.cutPower(harm, random);
          restartAll(acknowledged);
        }));
      }
      run(group, cases);
    }
    tearBeforeVote();
  }

  /** The node cannot know that the vote behind the hole was synced. Each start may be stopped too. */
  private void tearBeforeVote() throws IOException {
    var group = "a vote behind a hole";
    if (count > 1 || !isChosen(group)) {
      return;
    }
    var acknowledged = stock.copy();
    var serving = serve(WriteSync.ALWAYS, acknowledged, true);
    disk.restore(serving);
    // The mark is never synced, so it may be older than any write of this opening.
    Files.copy(Replicas.data(stopped, 0).resolve("torc.written"), data().resolve("torc.written"),
        StandardCopyOption.REPLACE_EXISTING);
    var log = largest(".log");
    int merge = new String(Files.readAllBytes(log), StandardCharsets.ISO_8859_1).lastIndexOf("torn0;");
    Harm.ZEROS.apply(log, merge, new SplittableRandom(seed));
    List<Path> stops;
    try (var replicas = new Replicas(disk.watched(), count, LATER_MILLIS)) {
      stops = disk.record(() -> replicas.open(0, NEXT_BOOT, WriteSync.ALWAYS));
    }
    run(group, stops.stream().map(stop -> new Case("operation " + stops.indexOf(stop), () -> {
      disk.restore(stop);
      restartAll(acknowledged);
    })).toList());
  }

  private Path serve(WriteSync sync, Stock acknowledged, boolean votesAgain) throws IOException {
    disk.restore(stopped);
    try (var replicas = new Replicas(disk.watched(), count, 0)) {
      replicas.openAll(BOOT, sync);
      IntStream.range(0, count).forEach(node -> Scratch.stopUpkeep(replicas.engine(node)));
      // The first write of an opening extends the lease of the clock, with a sync.
      acknowledged.end(replicas, acknowledged.vote(replicas, Stock.key("first", 0), 100));
      acknowledged.end(replicas, acknowledged.vote(replicas, Stock.key("torn", 0), 12_000));
      if (votesAgain) {
        acknowledged.vote(replicas, Stock.key("behind", 1), 100);
      }
      return disk.keep("serving-" + count + "-" + sync + "-" + votesAgain);
    }
  }

  private void restartAll(Stock acknowledged) throws IOException {
    try (var replicas = new Replicas(disk.watched(), count, LATER_MILLIS)) {
      replicas.openAll(NEXT_BOOT, WriteSync.ALWAYS);
      new Judge(replicas, acknowledged).settle(false);
    }
  }

  // ---- Each harm to each file.

  private void harmFiles() throws IOException {
    var cases = new TreeMap<String, List<Case>>();
    addHarms("after a kill", killed, file -> true, cases);
    addHarms("after a stop", stopped, file -> true, cases);
    disk.restore(killed);
    RocksEngine.setAside(data(), "first");
    addHarms("after --recover", disk.keep("aside-" + count), file -> kind(file).matches("torc.(salvage|unread)"),
        cases);
    if (count > 1) {
      RocksEngine.setStrangerAside(data(), "then");
      addHarms("without a database", disk.keep("gone"), file -> kind(file).equals("torc.forgotten"), cases);
    }
    for (var kind : cases.entrySet()) {
      if (isChosen("harm to " + kind.getKey())) {
        run("harm to " + kind.getKey(), kind.getValue());
      }
    }
  }

  private void addHarms(String state, Path from, Predicate<Path> chosen, Map<String, List<Case>> cases)
      throws IOException {
    for (var original : Disk.below(Replicas.data(from, 0)).stream().filter(Files::isRegularFile).filter(chosen)
        .toList()) {
      var file = disk.watched().resolve(from.relativize(original));
      var bytes = Files.readAllBytes(original);
      var ofKind = cases.computeIfAbsent(kind(file), first -> new ArrayList<>());
      var where = " of " + data().relativize(file) + " " + state;
      int places = kind(file).matches(".log|MANIFEST") ? PLACES_IN_A_LOG : 1;
      for (int i = 0; i < places * Harm.values().length; i++) {
        var harm = Harm.values()[i % Harm.values().length];
        ofKind.add(harmed(harm + " " + i + where, from, file, harm, it -> it.nextInt(Math.max(1, bytes.length))));
      }
      if (kind(file).equals("MANIFEST")) {
        // RocksDB sees no damage in such a manifest. Only a few of these places lose a table file.
        for (int at : fragmentStarts(bytes)) {
          ofKind.add(harmed("CUT at byte " + at + where, from, file, Harm.CUT, _ -> at));
        }
      }
    }
  }

  private Case harmed(String name, Path from, Path file, Harm harm, ToIntFunction<SplittableRandom> place) {
    return new Case(name, () -> {
      disk.restore(from);
      var bytes = Files.readAllBytes(file);
      var random = new SplittableRandom(seed + name.hashCode());
      harm.apply(file, place.applyAsInt(random), random);
      // A clean stop leaves nothing in the log.
      boolean isEmptyLog = from.equals(stopped) && kind(file).equals(".log") && harm != Harm.READ_ERROR;
      restartHarmed(isEmptyLog ? "an empty log" : kind(file), bytes, random.nextBoolean() ? BOOT : NEXT_BOOT);
    });
  }

  /** Of a manifest with one block. {@link dev.torc.engine.files.LogFile} describes the format. */
  private static List<Integer> fragmentStarts(byte[] manifest) {
    assertThat(manifest).hasSizeLessThan(BLOCK_BYTES);
    var buffer = ByteBuffer.wrap(manifest).order(ByteOrder.LITTLE_ENDIAN);
    return IntStream.iterate(0, at -> at < manifest.length, at -> at + HEAD_BYTES + buffer.getShort(at + Integer.BYTES))
        .boxed().toList();
  }

  /** Only a file that holds data, or says where data is, may cost a single replica any key. */
  private void restartHarmed(String kind, byte[] harmed, String boot) throws IOException {
    if (kind.equals(NodeIdentity.FILE) && !hasIdentity()) {
      if (count == 1) {
        return;
      }
      RocksEngine.setStrangerAside(data(), "then");
      comeBack();
    }
    assertThat(RocksEngine.kept(data(), Stock.METADATA)).hasValue(Stock.MEMBERS);
    try (var replicas = new Replicas(disk.watched(), count, LATER_MILLIS)) {
      replicas.open(0, boot, WriteSync.EVERYSEC);
      openOthers(replicas);
      assertThat(replicas.engine(0).load(Stock.METADATA)).hasValue(Stock.MEMBERS);
      var judge = new Judge(replicas, stock);
      judge.settle(count == 1 && kind.matches(".sst|.blob|.log|MANIFEST|IDENTITY|torc.salvage|torc.unread"));
      if (count == 1) {
        judge.acceptLoss(harmed);
      }
    }
  }

  private static String kind(Path file) {
    return file.getFileName().toString().replaceAll("^\\d+|-\\d+$|\\.old\\.\\d+$", "");
  }

  // ---- The nodes.

  private void restart(String boot, Promise promise, Stock acknowledged) throws IOException {
    identify();
    try (var replicas = new Replicas(disk.watched(), count, LATER_MILLIS)) {
      replicas.open(0, boot, WriteSync.EVERYSEC);
      openOthers(replicas);
      new Judge(replicas, acknowledged).settle(count == 1 && promise == Promise.VALUE_OR_ERROR);
    }
  }

  /** As the start of a node: a member comes back, and a single node founds its cluster. */
  private void identify() {
    if (count > 1 && !NodeIdentity.isIn(data())) {
      comeBack();
    }
    NodeIdentity.ofDirectory(data(), Replicas.id(0)::value);
  }

  private void comeBack() {
    NodeIdentity.comeBack(data(), Replicas.id(0), 1, Stock.METADATA, Stock.MEMBERS);
  }

  private boolean hasIdentity() {
    try {
      assertThat(NodeIdentity.inDirectory(data()).id()).isEqualTo(Replicas.id(0));
      return true;
    } catch (EngineException damaged) {
      return false;
    }
  }

  private static void open(Replicas replicas) throws IOException {
    replicas.open(0, BOOT, WriteSync.EVERYSEC);
  }

  private static void salvage(Replicas replicas) throws IOException {
    open(replicas);
    replicas.awaitReading(0);
    replicas.awaitReading(0);
  }

  private void openOthers(Replicas replicas) throws IOException {
    for (int node = 1; node < count; node++) {
      replicas.open(node, BOOT, WriteSync.EVERYSEC);
    }
  }

  /** They are not copied at each stop. */
  private void dropOthers() throws IOException {
    for (int node = 1; node < count; node++) {
      DirectoryTree.delete(Replicas.data(disk.watched(), node).getParent());
    }
  }

  private void restoreWithOthers(Path stop) throws IOException {
    disk.restore(stop);
    for (int node = 1; node < count; node++) {
      Disk.copy(Replicas.data(stopped, node).getParent(), Replicas.data(disk.watched(), node).getParent());
    }
  }

  private Path data() {
    return Replicas.data(disk.watched(), 0);
  }

  private Path largest(String suffix) throws IOException {
    return Disk.below(data()).stream().filter(file -> file.toString().endsWith(suffix))
        .max(Comparator.comparingLong(file -> file.toFile().length())).orElseThrow();
  }

  // ---- The cases.

  private String name(String group) {
    return group + " with " + count;
  }

  private boolean isChosen(String group) {
    return groups.matcher(name(group)).find();
  }

  /** A sample of a large group is spread evenly over it. The order is random, so that a mutant is found early. */
  private void run(String group, List<Case> cases) {
    var random = new SplittableRandom(seed + name(group).hashCode());
    int chosen = Math.min(perGroup, cases.size());
    var sample = new ArrayList<>(IntStream.range(0, chosen)
        .mapToObj(i -> cases.get(random.nextInt(i * cases.size() / chosen, (i + 1) * cases.size() / chosen))).toList());
    Collections.shuffle(sample, random);
    for (var one : sample) {
      try {
        one.work.run();
      } catch (IOException | RuntimeException | AssertionError failed) {
        out.println("FAILED " + name(group) + ", " + one.name + ": " + failed.toString().replace('\n', ' '));
      }
    }
    out.println("ran " + chosen + " of " + cases.size() + " cases: " + name(group));
  }
}
