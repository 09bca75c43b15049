package dev.torc.cli.transfer;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.rdb.KeySink;
import dev.torc.verticles.transfer.TransferException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.function.ObjIntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The steps of an import. A server gives a snapshot of each shard, which is stored, checked, and then loaded like a
 * file. The commands behind the snapshot are stored meanwhile, and a {@link Follower} applies them.
 */
final class ImportRun {
  private static final String OF = "import";
  private static final String ID = "id";
  private static final String EMPTY = "was-empty";
  private static final String SCANS = "scans";
  private static final String FOLLOWS = "follows";
  private static final String COMPLETE = "complete";
  private static final String DONE = "done";
  private static final long STRING_BYTES = 128 << 20;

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

  ImportRun(ClusterAccess cluster, ImportState state, TransferReport report, boolean replaces) {
    this.cluster = cluster;
    this.state = state;
    this.report = report;
    this.replaces = replaces;
  }

  void ofFile(RdbSource file) {
    var checked = check(List.of(file));
    begin(file.identity(), false);
    load(List.of(file), checked);
    complete();
  }

  void ofServer(RedisSource source, Mode mode) {
    var shards = source.shards();
    boolean follows = mode == Mode.FOLLOW || mode == Mode.FINISH;
    begin(source + shards.stream().map(shard -> " " + shard.slots()).collect(Collectors.joining()).stripTrailing(),
        follows);
    var links = IntStream.range(0, shards.size()).mapToObj(i -> new ReplicaLink(shards.get(i), i, state, report))
        .toList();
    try {
      if (mode == Mode.SCAN || !state.get(SCANS).isEmpty() || !fetch(links, follows)) {
        scan(shards, follows);
        complete();
      } else {
        var snapshots = links.stream().map(ReplicaLink::snapshot).toList();
        if (state.get(COMPLETE).isEmpty()) {
          var checked = check(snapshots);
          load(snapshots, checked);
          IntStream.range(0, links.size()).forEach(i -> links.get(i).onLoaded(checked.get(i).streamDatabase()));
          state.put(COMPLETE, "snapshot");
        }
        if (!follows || follow(links, mode == Mode.FINISH)) {
          complete();
        }
      }
    } finally {
      links.forEach(ReplicaLink::close);
    }
  }

  /** A cluster that was empty at the start has only keys of this import, so they may be replaced. */
  private void begin(String source, boolean follows) {
    var identity = source + " into " + cluster.seed().host() + ":" + cluster.seed().port()
        + (follows ? " with --follow" : "");
    if (state.get(OF).isEmpty()) {
      long keys = cluster.keys();
      if (follows && keys > 0 && !replaces) {
        throw new TransferException("the cluster has " + keys + " keys, and the commands of the source would change"
            + " those with the same names. Allow that with --replace");
      }
      state.put(Map.of(OF, identity, ID, UUID.randomUUID().toString(), EMPTY, Boolean.toString(keys == 0)));
    } else if (state.get(OF).equals(identity)) {
      report.say("Continuing the import of %s.", identity);
    } else {
      throw new TransferException(state.directory() + " belongs to the unfinished import of " + state.get(OF)
          + ". Continue that, remove the directory, or give this import its own --state");
    }
    if (follows && state.get(FOLLOWS).isEmpty()) {
      state.put(FOLLOWS, true);
    }
    state.keepProblemsOf(report);
  }

  private void complete() {
    state.discard();
    if (report.problems() > 0) {
      report.warn("the import is not complete: see the " + report.problems() + " lines above");
    }
  }

  // ---- the keys

  /** False if the source forbids replication. */
  private boolean fetch(List<ReplicaLink> links, boolean follows) {
    var bytes = report.begin("receiving the snapshot", "bytes", -1);
    var refusal = each(links.size(), i -> links.get(i).open(follows, bytes)).stream().flatMap(Optional::stream)
        .findFirst();
    refusal.ifPresent(error -> {
      links.forEach(ReplicaLink::close);
      report.warn("the source refuses replication, so it is read with SCAN: " + error);
    });
    return refusal.isEmpty();
  }

  private List<RdbSource.Checked> check(List<RdbSource> files) {
    var bytes = report.begin("checking", "bytes", files.stream().mapToLong(RdbSource::bytes).sum());
    return each(files.size(), i -> files.get(i).check(cluster.maxBytes(), bytes));
  }

  private void load(List<RdbSource> files, List<RdbSource.Checked> checked) {
    var elements = report.begin("importing", "strings and elements",
        checked.stream().mapToLong(RdbSource.Checked::elements).sum());
    loadEach(files.size(), elements, (loader, i) -> files.get(i).read(cluster.maxBytes(), new AtomicLong(),
        new FilePlaces(loader, elements)));
  }

  private void scan(List<RedisSource.Shard> shards, boolean shouldFollow) {
    state.put(SCANS, true);
    var scans = shards.stream().map(shard -> new SourceScan(shard, cluster.maxBytes())).toList();
    var keys = report.begin("importing", "keys", scans.stream().mapToLong(SourceScan::keys).sum());
    loadEach(scans.size(), keys, (loader, i) -> scans.get(i).run(loader.savedPlace(), loader, keys, loader::onPlace));
    var missed = "a scan misses each write and deletion that follows its read of the key, and may miss new keys."
        + " Stop the writers, import again with --replace, and compare with --verify";
    if (shouldFollow) {
      report.problem("the source cannot be followed: " + missed);
    } else {
      report.warn(missed);
    }
  }

  private void loadEach(int shards, AtomicLong progress, ObjIntConsumer<KeyLoader> read) {
    var counts = new KeyLoader.Counts(progress);
    boolean mayReplace = replaces || !state.get(FOLLOWS).isEmpty() || Boolean.parseBoolean(state.get(EMPTY));
    try (var pace = new ClientCourtesy(cluster.seed())) {
      var rules = new KeyLoader.Rules(mayReplace, mayReplace ? STRING_BYTES / shards : 0, pace::areClientsActive);
      each(shards, i -> {
        var loader = new KeyLoader(cluster, report, counts, rules, state, "shard." + i);
        read.accept(loader, i);
        loader.flush();
        return DONE;
      });
    }
    report.end("Imported %,d keys. %,d were there already, and %,d had expired.", counts.written().sum(),
        counts.present().sum(), counts.expired().sum());
  }

  /** A place in a file is the number of keys before it. The keys before the saved place are left out. */
  private static final class FilePlaces implements KeySink {
    private final KeyLoader loader;
    private final AtomicLong elements;
    private final long first;
    private long keys;

    private FilePlaces(KeyLoader loader, AtomicLong elements) {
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
    var followers = links.stream().map(link -> new Follower(link, state.get(ID), cluster, state, report)).toList();
    if (!state.get(COMPLETE).equals("all")) {
      report.say(finishes
          ? "Applying the last commands."
          : "Following the source. To switch, stop its writers, and run this command with --finish in place of"
              + " --follow.");
      report.show(() -> Follower.describe(followers));
      each(followers.size(), i -> {
        followers.get(i).run(finishes);
        return DONE;
      });
      if (!finishes) {
        report.end("Another process finishes the import.");
        return false;
      }
      state.put(COMPLETE, "all");
    }
    followers.forEach(Follower::removeKeys);
    report.end("The cluster has all writes of the source. Applications may use it now.");
    return true;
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
