package dev.torc.cli.transfer.export;

import dev.torc.cli.local.Subcommand;
import dev.torc.cli.node.NodeStarter;
import dev.torc.cli.remote.AskedNode;
import dev.torc.cli.remote.TargetOptions;
import dev.torc.cli.transfer.context.ClusterAccess;
import dev.torc.cli.transfer.context.TransferReport;
import dev.torc.cli.transfer.source.NodeSnapshot;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.network.message.Format;
import dev.torc.engine.files.SyncedFile;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.rdb.DumpPayload;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.rdb.KeySink;
import dev.torc.protocol.rdb.RdbFile;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.config.file.ConfigException;
import dev.torc.verticles.transfer.Answers;
import dev.torc.verticles.transfer.KeyPages;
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
import picocli.CommandLine.Parameters;

/** Writes the keys and functions of the cluster, or of a backup, as an RDB file. */
@Command(name = "export", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Writes an RDB file that redis-server loads, from a running cluster or from a backup.", footer = {
        "",
        "The file has each transaction whole or not at all. The user needs +sync +replconf, and must read all keys.",
        "The exit code is 0 if nothing is missing, 2 if keys were skipped, and 1 after an error."})
public final class ExportCommand extends Subcommand {
  private final NodeStarter starter;

  @Parameters(index = "0", paramLabel = "FILE", description = "The new file.")
  private Path file;

  @Parameters(index = "1..*", paramLabel = "COPY",
      description = "To export a backup: the directories that torc backup made, one of each node. Or one target of"
          + " backups.")
  private List<String> sources = List.of();

  @Mixin
  private BackupChoice choice;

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
    if (sources.isEmpty() && !choice.options().isEmpty()) {
      throw ConfigException.line(choice.options().strip() + " needs a target behind FILE");
    }
    choice.check(sources);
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
      if (hasFormerNode(cluster)) {
        report.warn("a node has version 0.6, so the keys are read one by one, and the file may hold a part of a"
            + " transaction. Stop the writers, or export a backup");
        write(cluster, (database, name) -> true, file, report);
      } else {
        fetchSnapshot(cluster, report);
      }
      countSiblings(cluster, report);
    }
  }

  private static boolean hasFormerNode(ClusterAccess cluster) {
    return cluster.connect().askOne(0, "KV.RING") instanceof RespValue.Array ring
        && !(Answers.field(ring, "format") instanceof RespValue.Int format && format.value() > Format.SIXTH);
  }

  private void fetchSnapshot(ClusterAccess cluster, TransferReport report) throws IOException {
    var unfinished = unfinished(file);
    NodeSnapshot.fetch(cluster.seed(), unfinished, report.begin("exporting", "bytes", -1));
    var contents = new Contents();
    var bytes = report.begin("checking", "bytes", Files.size(unfinished));
    try (var in = Files.newInputStream(unfinished)) {
      new RdbFile((into, from, maxBytes) -> {
        try {
          int count = in.read(into, from, maxBytes);
          bytes.addAndGet(Math.max(0, count));
          return count;
        } catch (IOException failed) {
          throw new UncheckedIOException(failed);
        }
      }, Integer.MAX_VALUE, contents).read();
    } catch (RdbFile.Unreadable damaged) {
      throw new TransferException("the snapshot " + damaged.getMessage(), damaged);
    }
    complete(unfinished, file, contents.keys, contents.hasFieldExpiries, report);
  }

  /** What the report says about a snapshot. */
  private static final class Contents implements KeySink {
    private long keys;
    private boolean hasFieldExpiries;

    @Override
    public void onPart(DumpedPart part) {
      keys += part.isLast() ? 1 : 0;
      hasFieldExpiries |= part.content() instanceof DumpPayload.Content.Elements collection
          && collection.elements().stream().anyMatch(it -> it.expiresAtMillis() != 0);
    }

    @Override
    public void onUnfit(DumpedPart.Head head, String why) {
      throw new TransferException(head + " of the snapshot cannot be read: " + why);
    }
  }

  private void ofBackup(Path scratch, TransferReport report) throws IOException {
    try (var copies = BackupCopies.of(sources, choice, targets, scratch, line -> report.say("%s", line));
        var backup = BackupNode.start(copies, scratch, starter, report);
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
      example.set(found.siblings().keyOrField().key());
    });
    var why = ". An RDB file holds only the latest value of a key or field. A backup keeps all";
    if (error.isPresent()) {
      report.warn("the file may lack siblings, which the cluster does not list (" + error.get() + ")" + why);
    } else if (values.get() > 0) {
      report
          .warn(TransferReport.text("the file lacks %,d siblings, such as of %s%s", values.get(), example.get(), why));
    }
  }

  /** Reads key by key. */
  static void write(ClusterAccess cluster, BiPredicate<Integer, Bytes> isWanted, Path file, TransferReport report)
      throws IOException {
    var unfinished = unfinished(file);
    var server = cluster.connect();
    var pages = KeyPages.scanned(server, Key.DATABASES, isWanted);
    var keys = report.begin("exporting", "keys", cluster.keys());
    boolean hasFieldExpiries;
    try (var out = new BufferedOutputStream(Files.newOutputStream(unfinished), 1 << 16)) {
      hasFieldExpiries = RdbExport.write(server, pages, unfinished.getParent(), bytes -> {
        try {
          out.write(bytes);
        } catch (IOException failed) {
          throw new UncheckedIOException(failed);
        }
      }, keys, report::skip);
    }
    complete(unfinished, file, keys.get(), hasFieldExpiries, report);
  }

  /** The file gets its name when it is complete. */
  private static Path unfinished(Path file) throws IOException {
    var unfinished = Files.createTempFile(file.toAbsolutePath().getParent(), "export-", ".unfinished");
    unfinished.toFile().deleteOnExit();
    return unfinished;
  }

  private static void complete(Path unfinished, Path file, long keys, boolean hasFieldExpiries, TransferReport report)
      throws IOException {
    SyncedFile.sync(unfinished);
    Files.move(unfinished, file);
    report.end("Exported %,d keys to %s, %,d bytes.", keys, file, Files.size(file));
    if (hasFieldExpiries) {
      report.warn("fields of hashes expire, so only Redis 7.4 and later load the file");
    }
  }
}
