package dev.torc.verticles;

import dev.torc.cluster.membership.gossip.Address;
import dev.torc.cluster.membership.gossip.Founding;
import dev.torc.cluster.membership.start.Directory;
import dev.torc.cluster.membership.start.RestoreId;
import dev.torc.cluster.membership.start.Start;
import dev.torc.cluster.membership.start.StartEffect;
import dev.torc.engine.config.EngineException;
import dev.torc.engine.files.DirectoryLock;
import dev.torc.engine.files.DirectoryTree;
import dev.torc.engine.files.NodeIdentity;
import dev.torc.engine.files.SyncedFile;
import dev.torc.verticles.admission.KeySearch;
import dev.torc.verticles.backup.BackupDownload;
import dev.torc.verticles.backup.archive.BackupArchive;
import dev.torc.verticles.backup.archive.BackupException;
import dev.torc.verticles.backup.archive.BackupManifest;
import dev.torc.verticles.backup.changes.RestorePoint;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.config.Seed;
import dev.torc.verticles.security.ClusterKey;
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
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Fills the empty data directory of a founder from {@code backup.restore}, when {@link Start} says so. All founders
 * derive the same new cluster from the backup's id, the seeds and a nonce, and each writes only its own part. All
 * methods block.
 */
final class OwnRestore {
  private static final Logger LOG = LoggerFactory.getLogger(OwnRestore.class);
  private static final String WARNING = "Warning: ";

  private final NodeConfig config;
  private final Path scratch;
  /** Holds the files that are not moved to the data directory yet. From its creation on, the restore is decided. */
  private final Path decided;
  private Source source;
  private Restore.Restored prepared;

  /** @param point empty for the state of the backup itself */
  private record Source(BackupManifest manifest, Optional<RestorePoint> point) {
    private static Source of(BackupManifest manifest) {
      return new Source(manifest, Optional.empty());
    }

    private static Source of(RestorePoint point) {
      return new Source(point.backup(), Optional.of(point));
    }

    /** Founders that would restore different moments derive different clusters, and so wait for each other. */
    private String id() {
      return manifest.id() + point.map(it -> " at " + it.atMillis()).orElse("");
    }

    @Override
    public String toString() {
      return point.map(RestorePoint::toString).orElse("the backup " + manifest);
    }
  }

  private interface Step<T> {
    T run() throws IOException;
  }

  OwnRestore(NodeConfig config) {
    this.config = config;
    this.scratch = config.data().resolve(".restore");
    this.decided = scratch.resolve("decided");
  }

  /** The other founders; empty if this node restores no backup. */
  Optional<List<Address>> others() {
    return config.restores()
        ? Optional.of(founders().stream().filter(it -> !isSelf(it)).map(it -> new Address(it.host(), it.peerPort()))
            .toList())
        : Optional.empty();
  }

  Optional<RestoreId> choose(StartEffect.ChooseBackup wanted) {
    if (founders().size() != config.cluster().expect() || founders().stream().noneMatch(this::isSelf)) {
      throw new StartException("torc.backup.restore needs all " + config.cluster().expect()
          + " founders in torc.cluster.seeds, and this node as " + host() + ":" + config.client().port());
    }
    var found = perform(() -> {
      try (var archive = archive()) {
        return wanted.cluster() == 0
            ? Optional.of(configured(archive))
            : first(archive, it -> clusterOf(it, nonceOf(it, wanted)) == wanted.cluster());
      }
    });
    source = found.orElse(null);
    return found.map(it -> new RestoreId(Long.hashCode(clusterOf(it, 0)), nonceOf(it, wanted)));
  }

  private Source configured(BackupArchive archive) {
    return config.backup().restoreTime()
        .map(time -> Source.of(RestorePoint.choose(archive, time, BackupArchive.LATEST, SystemClock::wallMillis,
            OwnRestore::log)))
        .orElseGet(() -> Source.of(archive.named(config.backup().restore())));
  }

  private Optional<Source> first(BackupArchive archive, Predicate<Source> fits) {
    return config.backup().restoreTime()
        .map(time -> RestorePoint.all(archive, time).stream().map(Source::of).filter(fits).findFirst())
        .orElseGet(() -> archive.first(it -> fits.test(Source.of(it))).map(Source::of));
  }

  private static void log(String note) {
    LOG.atLevel(note.startsWith(WARNING) ? Level.WARN : Level.INFO).log(note.replace(WARNING, ""));
  }

  /** The nonce of the wanted cluster, if it was restored from this backup. */
  private int nonceOf(Source backup, StartEffect.ChooseBackup wanted) {
    int place = founders().stream().map(this::isSelf).toList().indexOf(true);
    long withoutNonce = Restore.founders(founders(), secret(backup), 0).get(place).id().value();
    return wanted.self().map(id -> (int) (id.value() ^ withoutNonce)).orElse(0);
  }

  /** It continues a download that was interrupted. */
  void prepare(int nonce) {
    prepared = perform(() -> {
      DirectoryTree.delete(scratch.resolve("nodes"));
      try (var archive = archive()) {
        LOG.info("restoring {} from {}, {} bytes", source, archive, source.manifest.bytes());
        try (var download = BackupDownload.of(archive, source.manifest, scratch, LOG::warn)) {
          if (source.point.isPresent()) {
            download.addChanges(archive, source.point.get(), OwnRestore::log);
          }
          return new Restore(download.copies(), founders(), scratch.resolve("nodes"), false, secret(source), nonce,
              this::isSelf).run(download.changes()).getFirst();
        }
      }
    });
  }

  /** @param key on which the founders have agreed. A cluster that demands none makes its own later */
  void install(ClusterKey key) {
    perform(() -> {
      var restored = prepared.directory();
      if (!ClusterKey.read(restored, Optional.empty()).isDemanded() && !KeySearch.isGuarded(config)) {
        key.open();
      }
      key.keepIn(config.data());
      Files.delete(restored.resolve(ClusterKey.FILE));
      // Like any founder, this node may only lack its volume. So the members of an older cluster can send it a notice.
      new StartFiles(restored).keep(new Directory.Origin(SystemClock.wallMillis(), true));
      new StartFiles(config.data()).forgetWaiting();
      Files.move(restored, decided, StandardCopyOption.ATOMIC_MOVE);
      SyncedFile.sync(scratch);
      return decided;
    });
    goOn();
    LOG.info("restored {} keys of {}", prepared.keys(), source);
  }

  /** Completes a restore that is decided. A member deletes what a restore has left. */
  void goOn() {
    if (!Files.exists(scratch)) {
      return;
    }
    perform(() -> {
      if (Files.exists(decided)) {
        var lock = DirectoryLock.take(config.data());
        try {
          moveDecided();
        } finally {
          lock.close();
        }
      }
      if (NodeIdentity.isIn(config.data())) {
        DirectoryTree.delete(scratch);
      }
      return scratch;
    });
  }

  /** The identity comes last, and marks the directory as complete. */
  private void moveDecided() throws IOException {
    try (var files = Files.list(decided)) {
      for (var file : files.filter(it -> !it.endsWith(DirectoryLock.FILE))
          .sorted(Comparator.comparing(it -> it.endsWith(NodeIdentity.FILE))).toList()) {
        DirectoryTree.delete(config.data().resolve(file.getFileName()));
        Files.move(file, config.data().resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
        SyncedFile.sync(config.data());
      }
    }
  }

  private <T> T perform(Step<T> step) {
    try {
      return step.run();
    } catch (IOException | BackupException | EngineException failed) {
      throw new StartException((config.backup().restoreTime().isPresent() ? "torc.backup.restore = " : "the backup ")
          + config.backup().restore() + " cannot be restored: " + failed.getMessage(), failed);
    }
  }

  private BackupArchive archive() {
    return new BackupArchive(config.backup().target(), config.backup()).retrying(LOG::warn);
  }

  private long clusterOf(Source backup, int nonce) {
    return Founding.digest(Restore.founders(founders(), secret(backup), nonce));
  }

  private String secret(Source backup) {
    return backup.id() + founders().stream().map(it -> it.host() + ":" + it.port()).toList();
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

  private boolean isSelf(Seed seed) {
    return new Address(seed.host(), seed.peerPort()).isShortFor(new Address(host(), config.peer().port()));
  }
}
