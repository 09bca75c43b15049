package dev.torc.cli.transfer.export;

import dev.torc.cli.local.Subcommand;
import dev.torc.cli.node.NodeStarter;
import dev.torc.cli.remote.AskedNode;
import dev.torc.cli.remote.TargetOptions;
import dev.torc.cli.transfer.context.ClusterAccess;
import dev.torc.cli.transfer.context.TransferReport;
import dev.torc.cluster.key.Key;
import dev.torc.engine.files.SyncedFile;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.verticles.backup.BackupArchive;
import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.transfer.RdbExport;
import dev.torc.verticles.transfer.TransferException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes the keys and functions of the cluster, or of a backup, as an RDB file. */
@Command(name = "export", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Writes an RDB file that redis-server loads, from a running cluster or from a backup.", footer = {
        "",
        "A running cluster is read key by key. For the state of one moment, stop the writers or export a backup.",
        "The exit code is 0 if nothing is missing, 2 if keys were skipped, and 1 after an error."})
public final class ExportCommand extends Subcommand {
  private final NodeStarter starter;

  @Parameters(index = "0", paramLabel = "FILE", description = "The new file.")
  private Path file;

  @Parameters(index = "1..*", paramLabel = "COPY",
      description = "To export a backup: the directories that torc backup made, one of each node. Or one target of"
          + " backups.")
  private List<String> sources = List.of();

  @Option(names = "--backup", paramLabel = "NAME", defaultValue = BackupArchive.LATEST,
      description = "Which backup of a target (default ${DEFAULT-VALUE}).")
  private String backupName;

  @Mixin
  private TargetOptions targets;

  @Mixin
  private AskedNode node;

  public ExportCommand(NodeStarter starter) {
    this.starter = starter;
  }

  @Override
  public Integer call() {
    var directory = file.toAbsolutePath().getParent();
    if (Files.exists(file) || !Files.isDirectory(directory)) {
      throw new ConfigException("FILE", file, "a new file in a directory that exists");
    }
    if (sources.isEmpty() && !backupName.equals(BackupArchive.LATEST)) {
      throw ConfigException.line("--backup " + backupName + " needs a target behind FILE");
    }
    try (var report = new TransferReport(out(), err())) {
      if (sources.isEmpty()) {
        ofCluster(report);
      } else {
        ofBackup(directory, report);
      }
      return report.exitCode();
    } catch (IOException | UncheckedIOException failed) {
      throw new TransferException(file + " cannot be written: " + failed.getMessage(), failed);
    }
  }

  private void ofCluster(TransferReport report) throws IOException {
    try (var cluster = ClusterAccess.of(node)) {
      write(cluster, (database, name) -> true, file, report);
      countSiblings(cluster, report);
    }
  }

  private void ofBackup(Path scratch, TransferReport report) throws IOException {
    try (var copies = BackupCopies.of(sources, backupName, targets, scratch, line -> report.say("%s", line));
        var backup = BackupNode.start(copies.directories(), scratch, starter, report);
        var cluster = backup.access()) {
      write(cluster, (database, name) -> true, file, report);
      countSiblings(cluster, report);
    }
  }

  private static void countSiblings(ClusterAccess cluster, TransferReport report) {
    var values = new AtomicLong();
    var example = new AtomicReference<DumpedPart.Head>();
    var error = KeySiblings.scan(cluster.connect(), (database, name) -> true, report, found -> {
      values.addAndGet(found.siblings().hiddenValues() + (found.hiddenType().isPresent() ? 1 : 0));
      example.set(found.siblings().place().key());
    });
    var why = ". An RDB file holds only the latest value of a key or field. A backup keeps all";
    if (error.isPresent()) {
      report.warn("the file may lack siblings, which the cluster does not list (" + error.get() + ")" + why);
    } else if (values.get() > 0) {
      report
          .warn(TransferReport.text("the file lacks %,d siblings, such as of %s%s", values.get(), example.get(), why));
    }
  }

  /** The file gets its name when it is complete. */
  static void write(ClusterAccess cluster, BiPredicate<Integer, Bytes> isWanted, Path file, TransferReport report)
      throws IOException {
    var directory = file.toAbsolutePath().getParent();
    var unfinished = Files.createTempFile(directory, "export-", ".unfinished");
    unfinished.toFile().deleteOnExit();
    var keys = report.begin("exporting", "keys", cluster.keys());
    boolean hasFieldExpiries;
    try (var out = new BufferedOutputStream(Files.newOutputStream(unfinished), 1 << 16)) {
      hasFieldExpiries = RdbExport.write(cluster.connect(), Key.DATABASES, isWanted, directory, bytes -> {
        try {
          out.write(bytes);
        } catch (IOException failed) {
          throw new UncheckedIOException(failed);
        }
      }, keys, report::skip);
    }
    SyncedFile.sync(unfinished);
    Files.move(unfinished, file);
    report.end("Exported %,d keys to %s, %,d bytes.", keys.get(), file, Files.size(file));
    if (hasFieldExpiries) {
      report.warn("fields of hashes expire, so only Redis 7.4 and later load the file");
    }
  }
}
