package dev.torc.cli.transfer.export;

import dev.torc.cli.remote.TargetOptions;
import dev.torc.engine.Backup;
import dev.torc.verticles.backup.BackupDownload;
import dev.torc.verticles.backup.archive.BackupArchive;
import dev.torc.verticles.backup.changes.ChangeDownload;
import dev.torc.verticles.backup.changes.RestorePoint;
import dev.torc.verticles.time.SystemClock;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The copies of one backup, as directories. Those from a target are downloaded, and deleted at the end. */
public record BackupCopies(List<Path> directories, Optional<BackupDownload> downloaded) implements AutoCloseable {
  /** Whether the source is a target, a copy, or a directory of copies. */
  public static boolean areIn(String source) {
    return isTarget(source) || (!source.contains("://") && !copiesIn(Path.of(source)).isEmpty());
  }

  static boolean isTarget(List<String> sources) {
    return sources.size() == 1 && isTarget(sources.getFirst());
  }

  private static boolean isTarget(String source) {
    return source.startsWith("s3://") || BackupArchive.isIn(Path.of(source));
  }

  private static List<Path> copiesIn(Path directory) {
    return Stream
        .concat(Stream.of(directory),
            Stream.ofNullable(directory.toFile().listFiles()).flatMap(Stream::of).map(File::toPath))
        .filter(Backup::isIn).sorted().toList();
  }

  /** @param scratch has room for all copies, and for the changes */
  public static BackupCopies of(List<String> sources, BackupChoice choice, TargetOptions options, Path scratch,
      Consumer<String> notes) throws IOException {
    if (!isTarget(sources)) {
      return new BackupCopies(sources.stream().map(Path::of)
          .flatMap(it -> copiesIn(it).isEmpty() ? Stream.of(it) : copiesIn(it).stream()).toList(), Optional.empty());
    }
    Consumer<String> warnings = warning -> notes.accept("Warning: " + warning);
    try (var archive = options.open(sources.getFirst()).retrying(warnings)) {
      var point = choice.time()
          .map(time -> RestorePoint.choose(archive, time, choice.name(), SystemClock::wallMillis, notes));
      point.ifPresent(it -> choice.onChosen(it.atMillis()));
      point.ifPresent(it -> notes.accept("Restoring " + it + "."));
      var manifest = point.map(RestorePoint::backup).orElseGet(() -> archive.named(choice.name()));
      notes.accept("Downloading the backup " + manifest + ", " + manifest.bytes() + " bytes.");
      var download = BackupDownload.of(archive, manifest, scratch, warnings);
      if (point.isPresent()) {
        download.addChanges(archive, point.get(), notes);
      }
      return new BackupCopies(download.copies(), Optional.of(download));
    }
  }

  /** Those that follow the backup, if a moment is wanted. */
  public Optional<ChangeDownload> changes() {
    return downloaded.flatMap(BackupDownload::changes);
  }

  @Override
  public void close() throws IOException {
    if (downloaded.isPresent()) {
      downloaded.get().close();
    }
  }
}
