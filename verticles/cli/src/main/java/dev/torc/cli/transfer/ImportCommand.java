package dev.torc.cli.transfer;

import dev.torc.cli.local.Subcommand;
import dev.torc.cli.node.NodeStarter;
import dev.torc.cli.remote.AskedNode;
import dev.torc.cli.remote.TargetOptions;
import dev.torc.cli.transfer.context.ClusterAccess;
import dev.torc.cli.transfer.context.ImportContext;
import dev.torc.cli.transfer.context.ImportState;
import dev.torc.cli.transfer.context.KeySelection;
import dev.torc.cli.transfer.context.TransferReport;
import dev.torc.cli.transfer.export.BackupChoice;
import dev.torc.cli.transfer.export.BackupCopies;
import dev.torc.cli.transfer.export.BackupNode;
import dev.torc.cli.transfer.export.UnpackedBackup;
import dev.torc.cli.transfer.load.SiblingLoad;
import dev.torc.cli.transfer.source.FileSource;
import dev.torc.cli.transfer.source.KeySource;
import dev.torc.cli.transfer.source.RedisSource;
import dev.torc.cli.transfer.source.SourceFiles;
import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.transfer.TransferException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Copies the keys and functions of an RDB file or a Redis server into the cluster. */
@Command(name = "import", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Copies a backup, the files of Redis, a Redis server or a Redis Cluster into a running cluster.",
    footer = {
        "",
        "An import may be interrupted. The same command then continues it.",
        "The exit code is 0 if nothing is missing, 2 if keys were skipped or differ, and 1 after an error."})
public final class ImportCommand extends Subcommand {
  private static final String MOMENT = "moment";

  private final NodeStarter starter;

  @Parameters(paramLabel = "SOURCE", description = "One of: " + SourceFiles.FORMS + ". The password may also be"
      + " in the environment variable " + RedisSource.VARIABLE + ".")
  private String source;

  @Option(names = "--dry-run", description = "Write nothing. List what does not fit, and the space needed.")
  private boolean isDryRun;

  @Option(names = "--verify", description = "Write nothing. Compare the source with the cluster.")
  private boolean verifies;

  @Option(names = "--follow", description = "Stay a replica of the source, and print the lag.")
  private boolean follows;

  @Option(names = "--finish", description = "End --follow when the cluster has all writes of the source.")
  private boolean finishes;

  @Option(names = "--replace", description = "Replace keys and libraries that exist in the cluster.")
  private boolean replaces;

  @Option(names = "--keep-others", description = "With --finish: accept keys that only the cluster has.")
  private boolean keepsOthers;

  @Option(names = "--scan", description = "Read the server with SCAN, and ask for no snapshot.")
  private boolean scans;

  @Option(names = "--match", paramLabel = "PATTERN",
      description = "Take only keys that match, as in KEYS. It may be given several times.")
  private List<String> patterns = new ArrayList<>();

  @Option(names = "--db", paramLabel = "N", split = ",",
      description = "Take only these databases (default: that of SOURCE, or else all).")
  private List<String> databases = new ArrayList<>();

  @Option(names = "--state", paramLabel = "DIR", defaultValue = "torc-import",
      description = "Holds the snapshot and the progress until the import is complete (default ${DEFAULT-VALUE}).")
  private Path state;

  @Option(names = "--source-cacert", paramLabel = "FILE",
      description = "For rediss: the authorities of the source's certificate (default: the system's).")
  private Path authorities;

  @Option(names = "--source-cert", paramLabel = "FILE", description = "For rediss: the certificate to show.")
  private Path certificate;

  @Option(names = "--source-key", paramLabel = "FILE", description = "Its private key.")
  private Path key;

  @Mixin
  private AskedNode node;

  @Mixin
  private BackupChoice choice;

  @Mixin
  private TargetOptions targets;

  public ImportCommand(NodeStarter starter) {
    this.starter = starter;
  }

  @Override
  public Integer call() {
    if (Stream.of(isDryRun, verifies, follows, finishes).filter(given -> given).count() > 1) {
      throw ConfigException.line("only one of --dry-run, --verify, --follow and --finish is allowed");
    }
    var server = source.contains("://") && !BackupCopies.areIn(source)
        ? Optional.of(RedisSource.of(source, System.getenv(RedisSource.VARIABLE), Optional.ofNullable(authorities),
            Optional.ofNullable(certificate), Optional.ofNullable(key)))
        : Optional.<RedisSource>empty();
    if ((follows || finishes) && (server.isEmpty() || scans)) {
      throw ConfigException.line("--follow and --finish need a server as SOURCE, and no --scan");
    }
    choice.check(List.of(source));
    var selection = selection();
    try (var report = new TransferReport(out(), err())) {
      if (BackupCopies.areIn(source)) {
        ofBackup(selection.inBackup(), report);
      } else {
        ofRedis(server, selection, report);
      }
      return report.exitCode();
    }
  }

  private void ofRedis(Optional<RedisSource> server, KeySelection selection, TransferReport report) {
    var files = server.isPresent() ? null : SourceFiles.of(source, state.toAbsolutePath().getParent(), report);
    try (var cluster = ClusterAccess.of(node)) {
      if (isDryRun || verifies) {
        check(server.isPresent() ? server.get() : new FileSource(files), selection, cluster, report);
        return;
      }
      try (var saved = ImportState.open(state, finishes)) {
        var run = new ImportRun(new ImportContext(cluster, saved, selection, report, replaces));
        server.ifPresentOrElse(it -> run.ofServer(it, mode(), keepsOthers), () -> run.ofFile(files));
      }
    }
  }

  private void ofBackup(KeySelection selection, TransferReport report) {
    var name = source + choice.options();
    try (var cluster = ClusterAccess.of(node)) {
      if (isDryRun || verifies) {
        checkBackup(new UnpackedBackup(name, state.toAbsolutePath().resolveSibling("import-" + UUID.randomUUID())),
            selection, cluster, report);
        return;
      }
      try (var saved = ImportState.open(state, false)) {
        keepMoment(name + " = ", saved, report);
        var unpacked = new UnpackedBackup(name, state.toAbsolutePath().resolve(ImportState.UNPACKED));
        new ImportRun(new ImportContext(cluster, saved, selection, report, replaces)).ofBackup(unpacked,
            () -> unpack(unpacked, selection, report));
      }
    }
  }

  private void keepMoment(String label, ImportState saved, TransferReport report) {
    var earlier = Optional.of(saved.get(MOMENT)).filter(it -> it.startsWith(label))
        .map(it -> it.substring(label.length()));
    earlier.ifPresent(
        it -> report.say("Continuing with the moment %s of an earlier run. Remove %s to choose anew.", it, state));
    choice.continueAt(earlier, moment -> saved.put(MOMENT, label + moment));
  }

  private void checkBackup(UnpackedBackup unpacked, KeySelection selection, ClusterAccess cluster,
      TransferReport report) {
    try {
      unpack(unpacked, selection, report);
      if (verifies) {
        new SiblingLoad(cluster.connect(), report).verify(unpacked.siblings());
      }
      check(new FileSource(unpacked.files()), selection, cluster, report);
    } finally {
      unpacked.delete();
    }
  }

  /** It first removes what an interrupted run has left. */
  private void unpack(UnpackedBackup to, KeySelection selection, TransferReport report) {
    ImportState.deleteExceptDownload(to.directory());
    var scratch = to.directory();
    try (var copies = BackupCopies.of(List.of(source), choice, targets, scratch, line -> report.say("%s", line));
        var restored = BackupNode.start(copies, scratch, starter, report)) {
      restored.export(to, selection, report);
    } catch (IOException | UncheckedIOException failed) {
      throw new TransferException("the backup cannot be unpacked in " + scratch + ": " + failed, failed);
    }
  }

  private KeySelection selection() {
    var named = BackupCopies.areIn(source) ? Optional.<String>empty() : RedisSource.database(source);
    if (named.isPresent() && !databases.isEmpty()) {
      throw ConfigException.line("SOURCE names the database " + named.get() + ", so --db is not allowed");
    }
    var selection = KeySelection.of(named.map(List::of).orElse(databases), patterns);
    named.ifPresent(it -> out().println("Taking only database " + it + ", as SOURCE says."));
    return selection;
  }

  private ImportRun.Mode mode() {
    if (follows || finishes) {
      return follows ? ImportRun.Mode.FOLLOW : ImportRun.Mode.FINISH;
    }
    return scans ? ImportRun.Mode.SCAN : ImportRun.Mode.SNAPSHOT;
  }

  private void check(KeySource keys, KeySelection selection, ClusterAccess cluster, TransferReport report) {
    if (verifies) {
      new Verification(cluster, selection, report).run(keys);
    } else {
      new DryRun(cluster, report).run(keys, selection);
    }
  }
}
