package dev.torc.cli.remote;

import dev.torc.cli.local.Subcommand;
import dev.torc.verticles.backup.archive.BackupArchive;
import dev.torc.verticles.backup.archive.BackupException;
import dev.torc.verticles.backup.archive.BackupManifest;
import dev.torc.verticles.backup.changes.ChangeArchive;
import dev.torc.verticles.backup.changes.ChangeHistory;
import dev.torc.verticles.config.BackupSettings;
import dev.torc.verticles.config.file.ConfigException;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists, verifies and deletes the backups at a target. It needs no running node. */
@Command(name = "backups", mixinStandardHelpOptions = true, sortOptions = false,
    description = "Lists, verifies or deletes the backups at a target, and lists the times that can be restored.",
    footer = {"", "The exit code is 1 if something is damaged."})
public final class BackupsCommand extends Subcommand {
  private static final String ROW = "%-29s  %-20s  %-16s  %15s  %s%n";
  private static final String SPAN = "%-24s  %-24s  %s%n";

  @Parameters(arity = "0..1", paramLabel = "TARGET",
      description = BackupSettings.TARGETS + " (default: backup.target).")
  private String target = "";

  @Option(names = "--verify", paramLabel = "NAME",
      description = "Reads all of this backup, or of the latest, and the changes that follow it.")
  private String verified;

  @Option(names = "--delete", paramLabel = "NAME", description = "Deletes this backup, and what only it needs.")
  private String deleted;

  @Mixin
  private TargetOptions options;

  private int exitCode;

  @Override
  public Integer call() {
    if (verified != null && deleted != null) {
      throw ConfigException.line("only one of --verify and --delete is allowed");
    }
    try (var archive = options.open(target)) {
      if (verified != null) {
        verify(archive, archive.named(verified));
      } else if (deleted != null) {
        ChangeArchive.deleteBackup(archive, deleted);
        out().println(
            "Deleted " + deleted + (archive.sweep(0) ? "." : ". A backup is running, and frees the space at its end."));
      } else {
        var all = archive.list(this::onDamage);
        out().printf(ROW, "name", "taken", "cluster", "bytes", "copies");
        all.forEach(
            it -> out().printf(ROW, it.name(), Instant.ofEpochSecond(it.takenMillis() / 1_000), it.cluster(),
                it.bytes(), String.join(", ", it.copies().stream().map(BackupManifest.Copy::name).toList())));
        ChangeHistory.ofEachCluster(archive, all, this::onDamage).forEach(this::printSpans);
      }
    }
    return exitCode;
  }

  private void printSpans(ChangeHistory history) {
    var spans = history.coverage().spans().reversed();
    out().println();
    if (spans.isEmpty()) {
      out().println("The cluster " + history.cluster() + " has no time here that --at can restore.");
      return;
    }
    out().println("Times of the cluster " + history.cluster() + " that --at can restore:");
    out().printf(SPAN, "from", "to", "backup");
    spans.forEach(it -> out().printf(SPAN, Instant.ofEpochMilli(it.times().fromMillis()),
        Instant.ofEpochMilli(it.times().toMillis()), it.base().name()));
  }

  private void verify(BackupArchive archive, BackupManifest manifest) {
    for (var copy : manifest.copies()) {
      try {
        archive.verify(copy);
        out().println(manifest + "  " + copy.name() + "  intact");
      } catch (BackupException damage) {
        out().println(manifest + "  " + copy.name() + "  NOT intact");
        onDamage(damage);
      }
    }
    var history = new ChangeHistory(archive, manifest.cluster(), List.of(manifest), this::onDamage);
    history.coverage().latest().ifPresent(untilMillis -> {
      var losses = history.verify(manifest, untilMillis);
      out().println(manifest + "  the changes up to " + Instant.ofEpochMilli(untilMillis)
          + (losses.isEmpty() ? "  intact" : "  NOT intact"));
      losses.forEach(it -> onDamage(new BackupException(it.why())));
    });
  }

  private void onDamage(BackupException damage) {
    err().println("torc: " + damage.getMessage());
    exitCode = 1;
  }
}
