package dev.torc.verticles;

import dev.torc.cluster.membership.start.Directory;
import dev.torc.cluster.message.Member;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.files.DirectoryTree;
import dev.torc.engine.files.NodeIdentity;
import dev.torc.engine.files.SyncedFile;
import dev.torc.engine.table.Tables;
import dev.torc.verticles.backup.BackupArchive;
import dev.torc.verticles.backup.BackupException;
import dev.torc.verticles.backup.BackupManifest;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.config.Seed;
import dev.torc.verticles.start.Inquiry;
import dev.torc.verticles.start.StartException;
import dev.torc.verticles.start.StartFiles;
import dev.torc.verticles.time.SystemClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fills the empty data directory of a founder from {@code backup.restore}. The founders do not talk to each other. They
 * derive the same new cluster from the backup's id and from the seeds, and each writes only its own part.
 */
record OwnRestore(NodeConfig config) {
  private static final Logger LOG = LoggerFactory.getLogger(OwnRestore.class);
  private static final String SCRATCH = ".restore";

  /** Blocks. A restore that was interrupted begins again. */
  void runIfDue() {
    var scratch = config.data().resolve(SCRATCH);
    if (config.backup().restore().isEmpty() || config.topology().join() || NodeIdentity.isIn(config.data())
        || (Files.exists(config.data().resolve(Tables.DIRECTORY)) && !Files.exists(scratch))) {
      return;
    }
    var running = new Inquiry(config).runningCluster();
    if (!running.isEmpty() && running.stream().allMatch(member -> member.generation() > 0)) {
      LOG.info("this node restores no backup, because its cluster runs");
      return;
    }
    try (var archive = new BackupArchive(config.backup().target(), config.backup())) {
      var manifest = running.isEmpty()
          ? Optional.of(archive.named(config.backup().restore()))
          : archive.list().stream().filter(it -> awaits(running, it)).findFirst();
      if (manifest.isPresent()) {
        restore(archive, manifest.get(), scratch);
      }
    } catch (IOException | BackupException | EngineException failed) {
      throw new StartException(
          "the backup " + config.backup().restore() + " cannot be restored: " + failed.getMessage(), failed);
    }
  }

  /** Whether the other founders have begun from this backup, and this node has never run. */
  private boolean awaits(List<Member> running, BackupManifest manifest) {
    var id = Restore.idOf(founders().indexOf(self()), secret(manifest));
    return running.stream().filter(member -> member.id().equals(id)).mapToLong(Member::generation).max()
        .orElse(-1) == 0;
  }

  private void restore(BackupArchive archive, BackupManifest manifest, Path scratch) throws IOException {
    var self = self();
    LOG.info("restoring the backup {} from {}, {} bytes", manifest, archive, manifest.bytes());
    DirectoryTree.delete(scratch);
    var copies = archive.download(manifest, scratch.resolve("copies"), LOG::warn);
    var restored = new Restore(copies, founders(), scratch.resolve("nodes"), false, secret(manifest), self::equals)
        .run().getFirst();
    DirectoryTree.delete(scratch.resolve("copies"));
    // Like any founder, this node may only lack its volume. So the members of an older cluster can claim it.
    new StartFiles(restored.directory()).keep(new Directory.Origin(SystemClock.wallMillis(), true));
    try (var files = Files.list(restored.directory())) {
      // The identity comes last, and marks the directory as complete.
      for (var file : files.sorted(Comparator.comparing(it -> it.endsWith(NodeIdentity.FILE))).toList()) {
        DirectoryTree.delete(config.data().resolve(file.getFileName()));
        Files.move(file, config.data().resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
        SyncedFile.sync(config.data());
      }
    }
    DirectoryTree.delete(scratch);
    LOG.info("restored {} keys of the backup {}", restored.keys(), manifest);
  }

  private String secret(BackupManifest manifest) {
    return manifest.id() + founders().stream().map(it -> it.host() + ":" + it.port()).toList();
  }

  private String host() {
    return config.announceHost().orElse(config.bind());
  }

  private List<Seed> founders() {
    return config.cluster().seeds().isEmpty()
        ? List.of(new Seed(host(), config.client().port(), config.peer().port()))
        : config.cluster().seeds().stream().distinct()
            .sorted(Comparator.comparing(Seed::host).thenComparing(Seed::port)).toList();
  }

  /** A seed may have a shorter name of the host. */
  private Seed self() {
    return founders().stream()
        .filter(it -> founders().size() == config.cluster().expect() && it.peerPort() == config.peer().port()
            && (host() + ".").startsWith(it.host() + "."))
        .findFirst()
        .orElseThrow(() -> new StartException("torc.backup.restore needs all " + config.cluster().expect()
            + " founders in torc.cluster.seeds, and this node as " + host() + ":" + config.client().port()));
  }
}
