package dev.torc.cli.transfer;

import dev.torc.cli.transfer.context.ClientCourtesy;
import dev.torc.cli.transfer.context.ClusterAccess;
import dev.torc.cli.transfer.context.ImportContext;
import dev.torc.cli.transfer.context.ImportState;
import dev.torc.cli.transfer.context.TransferReport;
import dev.torc.cli.transfer.export.UnpackedBackup;
import dev.torc.cli.transfer.load.KeyLoader;
import dev.torc.cli.transfer.load.SiblingLoad;
import dev.torc.cli.transfer.replay.FileReplay;
import dev.torc.cli.transfer.replay.Follower;
import dev.torc.cli.transfer.replay.FormerKeys;
import dev.torc.cli.transfer.replay.HeldExpiries;
import dev.torc.cli.transfer.source.FileSource;
import dev.torc.cli.transfer.source.RedisSource;
import dev.torc.cli.transfer.source.ReplicaLink;
import dev.torc.cli.transfer.source.SourceFiles;
import dev.torc.cli.transfer.source.SourceScan;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.rdb.KeySink;
import dev.torc.verticles.transfer.TransferException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.ObjIntConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * The steps of an import. A server gives a snapshot of each shard, which is stored, checked, and then loaded like a
 * file. The commands behind the snapshot are stored meanwhile, and a {@link Follower} applies them.
 */
final class ImportRun {
  /** Names the last of the steps below that is complete. */
  static final String COMPLETE = "complete";
  /** The siblings of a backup follow its keys. */
  private static final String KEYS = "keys";
  private static final String SNAPSHOT = "snapshot";
  private static final String COMMANDS = "commands";
  private static final String ALL = "all";
  private static final String SCANS = "scans";
  private static final long RUN_BYTES = 128 << 20;

  private final ImportContext context;
  private final ImportIdentity identity;
  private final ClusterAccess cluster;
  private final ImportState state;
  private final TransferReport report;
  private final boolean replaces;

  enum Mode {
    SNAPSHOT,
    SCAN,
    FOLLOW,
    FINISH
  }

  ImportRun(ImportContext context) {
    this.context = context;
    this.identity = new ImportIdentity(context);
    this.cluster = context.cluster();
    this.state = context.state();
    this.report = context.report();
    this.replaces = context.replaces();
  }

  void ofFile(SourceFiles files) {
    var file = check(List.of(files)).getFirst();
    boolean hasCommands = file.commandBytes() > 0;
    checkRoom(hasCommands);
    identity.ofFile(file);
    if (isAt("")) {
      load(List.of(file), hasCommands);
      state.put(COMPLETE, hasCommands ? SNAPSHOT : ALL);
    }
    if (isAt(SNAPSHOT)) {
      new FileReplay(file).run(context, new HeldExpiries(context));
      state.put(COMPLETE, COMMANDS);
    }
    warnOfOtherKeys();
    complete(report::warn);
  }

  void ofBackup(UnpackedBackup backup, Runnable unpack) {
    identity.ofBackup(backup.name(), unpack);
    var file = check(List.of(backup.files())).getFirst();
    identity.ofFile(file);
    var siblings = new SiblingLoad(cluster.connect(), report);
    if (isAt("")) {
      // An earlier run without --replace has left out keys that this one replaces.
      if (replaces || !backup.chosenSiblings().exists()) {
        siblings.choose(backup.siblings(), backup.chosenSiblings(), replaces);
      }
      load(List.of(file), false);
      state.put(COMPLETE, KEYS);
    }
    if (isAt(KEYS)) {
      siblings.write(backup.chosenSiblings(), replaces);
      state.put(COMPLETE, ALL);
    }
    complete(report::warn);
  }

  /** @param keepsOthers whether applications may switch to a cluster with keys that the source lacks */
  void ofServer(RedisSource source, Mode mode, boolean keepsOthers) {
    if (mode == Mode.FINISH && (isAt(COMMANDS) || isAt(ALL))) {
      identity.withoutSource();
    } else if (!copy(source, mode)) {
      report.end("Another process finishes the import. Start the applications when that one has ended.");
      return;
    }
    warnOfOtherKeys();
    complete(keepsOthers ? report::warn : line -> report.problem(line + ". --keep-others accepts them"));
    if (mode == Mode.FINISH) {
      report.end("All commands are applied, and the imported keys expire at their times.");
      report.end("The cluster has all writes of the source%s. Applications may use it now.",
          report.problems() > 0 ? ", except those above" : "");
    }
  }

  /** False if another process finishes the import. */
  private boolean copy(RedisSource source, Mode mode) {
    var shards = source.shards();
    boolean follows = mode == Mode.FOLLOW || mode == Mode.FINISH;
    var links = IntStream.range(0, shards.size()).mapToObj(i -> new ReplicaLink(shards.get(i), i, state, report))
        .toList();
    checkRoom(follows);
    identity.ofServer(source, links, follows);
    try {
      if (mode == Mode.SCAN) {
        scan(shards);
        return true;
      } else if (!state.get(SCANS).isEmpty()) {
        throw new TransferException("the unfinished import in " + state.directory() + " is a scan. Continue it with"
            + " --scan, or remove the directory");
      }
      fetch(links, follows);
      if (isAt("")) {
        var snapshots = check(links.stream().map(link -> SourceFiles.of(link.snapshot())).toList());
        load(snapshots, follows);
        links.forEach(link -> link.onLoaded(snapshots.get(link.number()).streamDatabase()));
        state.put(COMPLETE, SNAPSHOT);
      }
      return !follows || follow(links, mode == Mode.FINISH);
    } finally {
      links.forEach(ReplicaLink::close);
    }
  }

  private boolean isAt(String step) {
    return state.get(COMPLETE).equals(step);
  }

  private void checkRoom(boolean hasCommands) {
    long keys = (hasCommands && !replaces && identity.isNew()) ? cluster.keys() : 0;
    if (keys > 0) {
      throw new TransferException("the cluster has " + keys + " keys, and the commands of the source would change"
          + " those with the same names. Allow that with --replace");
    }
  }

  /** An import without commands does not list the keys of the cluster. */
  private void warnOfOtherKeys() {
    if (!identity.wasEmpty() && !FormerKeys.areListed(state)) {
      report.warn("the cluster had keys before, and those that the source lacks stay. " + FormerKeys.ADVICE);
    }
  }

  /** @param otherKeys gets a line if keys are known that only the cluster has */
  private void complete(Consumer<String> otherKeys) {
    if (isAt(COMMANDS)) {
      new HeldExpiries(context).release();
      state.put(COMPLETE, ALL);
    }
    identity.checkCluster();
    new FormerKeys(context, cluster.connect()).end(otherKeys);
    identity.removeKeys();
    state.discard();
    if (report.problems() > 0) {
      report.warn("the import is not complete: see the " + report.problems() + " lines above");
    }
  }

  // ---- the keys

  /** A refusal comes before the first write, so no progress is left. */
  private void fetch(List<ReplicaLink> links, boolean follows) {
    var bytes = report.begin("receiving the snapshot", "bytes", -1);
    var refusal = each(links.size(), i -> links.get(i).open(follows, bytes)).stream().flatMap(Optional::stream)
        .findFirst();
    if (refusal.isPresent()) {
      links.forEach(ReplicaLink::close);
      state.discard();
      throw new TransferException("the source refuses replication (" + refusal.get().strip() + "). Allow PSYNC, or"
          + " stop its writers and import with --scan, which is no snapshot and cannot follow");
    }
  }

  private List<FileSource> check(List<SourceFiles> files) {
    var bytes = report.begin("checking", "bytes", files.stream().mapToLong(SourceFiles::bytes).sum());
    return each(files.size(), i -> new FileSource(files.get(i)).check(cluster.maxBytes(), bytes, report));
  }

  private void load(List<FileSource> files, boolean hasCommands) {
    if (hasCommands && !identity.wasEmpty()) {
      identity.mark();
      new FormerKeys(context, cluster.connect()).list(files);
    }
    var elements = report.begin("importing", "strings and elements",
        context.selection().toString().isEmpty() ? files.stream().mapToLong(FileSource::elements).sum() : -1);
    loadEach(files.size(), hasCommands, new KeyLoader.Counts(elements, true),
        (loader, i) -> files.get(i).read(cluster.maxBytes(), new AtomicLong(),
            context.selection(), new ResumingSink(loader, elements)));
  }

  private void scan(List<RedisSource.Shard> shards) {
    state.put(SCANS, true);
    var scans = shards.stream().map(shard -> new SourceScan(shard, cluster.maxBytes(), context.selection())).toList();
    var keys = report.begin("importing", "keys", scans.stream().mapToLong(SourceScan::keys).sum());
    loadEach(scans.size(), false, new KeyLoader.Counts(keys, false),
        (loader, i) -> scans.get(i).run(loader.savedPlace(), loader, keys, loader::onPlace));
    report.warn("a scan misses each write and deletion that follows its read of the key, and may miss new keys."
        + " Stop the writers, import again with --replace, and compare with --verify");
  }

  private void loadEach(int shards, boolean hasCommands, KeyLoader.Counts counts, ObjIntConsumer<KeyLoader> read) {
    boolean mayReplace = replaces || hasCommands || identity.wasEmpty();
    UnaryOperator<DumpedPart> change = hasCommands ? new HeldExpiries(context)::hold : part -> part;
    identity.mark();
    try (var pace = new ClientCourtesy(cluster.seed())) {
      var rules = new KeyLoader.Rules(mayReplace, replaces, mayReplace, RUN_BYTES / shards,
          pace::areClientsActive, change);
      each(shards, i -> {
        var loader = new KeyLoader(cluster, report, counts, rules, state, "shard." + i);
        read.accept(loader, i);
        loader.flush();
        return loader;
      });
    }
    report.end("Imported %,d keys. %,d were there already, and %,d had expired.", counts.written().sum(),
        counts.present().sum(), counts.expired().sum());
  }

  /** A place in a file is the number of keys before it. The keys before the saved place are left out. */
  private static final class ResumingSink implements KeySink {
    private final KeyLoader loader;
    private final AtomicLong elements;
    private final long first;
    private long keys;

    private ResumingSink(KeyLoader loader, AtomicLong elements) {
      this.loader = loader;
      this.elements = elements;
      this.first = loader.savedPlace().isEmpty() ? 0 : Long.parseLong(loader.savedPlace());
    }

    @Override
    public void onPart(DumpedPart part) {
      if (keys >= first) {
        loader.onPart(part);
      } else if (part.isLast()) {
        loader.counts().present().increment();
      }
      elements.addAndGet(part.count());
      if (part.isLast() && ++keys > first) {
        loader.onPlace(Long.toString(keys));
      }
    }

    @Override
    public void onUnfit(DumpedPart.Head head, String why) {
      if (keys >= first) {
        loader.onUnfit(head, why);
      }
    }

    @Override
    public void onLibrary(Bytes text) {
      loader.onLibrary(text);
    }

    @Override
    public void onLeftOut(String what) {
      loader.onLeftOut(what);
    }
  }

  // ---- the commands behind the snapshot

  /** False if another process finishes the import. */
  private boolean follow(List<ReplicaLink> links, boolean finishes) {
    if (!isAt(SNAPSHOT)) {
      throw new TransferException("the import has stopped following the source. Complete it with --finish");
    }
    var held = new HeldExpiries(context);
    var followers = links.stream().map(link -> new Follower(link, context, held)).toList();
    if (!finishes) {
      new FormerKeys(context, cluster.connect()).describe()
          .ifPresent(line -> report.warn(line + ". If they are your own, give --finish the option --keep-others"));
    }
    report.say(finishes
        ? "Applying the last commands."
        : "Following the source. To switch, stop its writers, and run this command with --finish in place of"
            + " --follow.");
    report.show(() -> Follower.describe(followers));
    each(followers.size(), i -> followers.get(i).run(finishes));
    if (finishes) {
      state.put(COMPLETE, COMMANDS);
      report.end("Starting the expiries. Do not start the applications yet.");
    }
    return finishes;
  }

  /** Runs the step for all shards at once. The first failure ends the import, and the process ends the other steps. */
  private static <T> List<T> each(int shards, IntFunction<T> step) {
    var threads = new ExecutorCompletionService<T>(task -> Thread.ofPlatform().daemon().start(task));
    var results = IntStream.range(0, shards).mapToObj(i -> threads.submit(() -> step.apply(i))).toList();
    try {
      for (int i = 0; i < shards; i++) {
        threads.take().get();
      }
      return results.stream().map(result -> result.resultNow()).toList();
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(failed);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new TransferException("the import was interrupted", interrupted);
    }
  }
}
