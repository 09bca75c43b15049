package dev.torc.verticles.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.engine.files.DirectoryLock;
import dev.torc.protocol.Bytes;
import dev.torc.verticles.backup.BackupDownload;
import dev.torc.verticles.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupArchiveTest {
  private static final String NODE = "00000000000000aa";
  private static final long DAY_MILLIS = 86_400_000;

  private final PieceUpload upload = new PieceUpload();

  @TempDir
  private Path root;
  @TempDir
  private Path files;
  @TempDir
  private Path restored;
  private BackupArchive archive;
  private long millis;

  @BeforeEach
  void open() {
    archive = new BackupArchive(root.toString(), NodeConfig.of(Map.of()).backup());
  }

  private BackupManifest.Copy copy(String content) throws IOException {
    Files.writeString(files.resolve("7.sst"), content);
    return upload.upload(files, NODE, "n1", archive, bytes -> {});
  }

  private BackupManifest backUp(String name, String cluster, boolean isNamed) throws IOException {
    try (var lease = new TargetLease(archive.target(), TargetLease.Use.UPLOAD)) {
      archive.complete(new BackupManifest(name, "id", cluster, ++millis, 0, 0, isNamed, List.of(copy(name))), lease);
    }
    return archive.named(name);
  }

  private Path download(String name) throws IOException {
    return archive.download(archive.named(name), restored, warning -> {}).getFirst();
  }

  @Test
  void onlyNewContentIsUploadedAlsoUnderAKnownName() throws IOException {
    var large = new byte[2 * PieceUpload.PIECE_BYTES + 1];
    new SplittableRandom(1).nextBytes(large);
    Files.write(files.resolve("large"), large);
    Files.createFile(files.resolve("empty"));
    backUp("one", "c", false);
    assertThat(backUp("two", "c", false).copies().getFirst().newBytes()).isLessThan(1_000);
    assertThat(download("one").resolve("7.sst")).hasContent("one");
    assertThat(download("latest").resolve("7.sst")).hasContent("two");
    assertThat(Files.mismatch(download("two").resolve("large"), files.resolve("large"))).isEqualTo(-1);
    assertThat(download("two").resolve("empty")).isEmptyFile();
  }

  @Test
  void retentionKeepsNamedBackupsThoseOfOtherClustersAndOtherFiles() throws IOException {
    var kept = List.of(backUp("named", "c", true), backUp("foreign", "d", false));
    backUp("old", "c", false);
    backUp("new", "c", false);
    var note = Files.createFile(root.resolve("pieces/" + NODE + "/note"));
    archive.retain("c", 1, 1, millis);
    assertThat(archive.sweep(0)).isTrue();
    assertThat(archive.list()).hasSize(3).containsAll(kept).allSatisfy(it -> archive.verify(it.copies().getFirst()));
    assertThat(archive.target().list("pieces/" + NODE + "/")).hasSize(3 * 2 + 1);
    assertThat(note).exists();
  }

  /** The handler runs between the listing and the reading of some manifests, whatever their order. */
  @Test
  void aListBesideTheRetentionHasTheNewestBackup() throws IOException {
    var later = backUp("later", "c", false);
    var manifests = root.resolve("manifests");
    Files.delete(manifests.resolve("later.json"));
    var damaged = IntStream.range(0, 20).mapToObj(number -> manifests.resolve("damaged" + number + ".json")).toList();
    for (var file : damaged) {
      Files.writeString(file, "{");
    }
    assertThat(archive.list(unreadable -> {
      damaged.forEach(file -> archive.target().delete("manifests/" + file.getFileName()));
      archive.target().write("manifests/later.json", later.encoded());
    })).containsExactly(later);
  }

  @Test
  void thePiecesOfARunningBackupStayUntilItsLeaseEnds() throws IOException {
    var lease = new TargetLease(archive.target(), TargetLease.Use.UPLOAD);
    var manifest = new BackupManifest("late", "id", "c", 1, 0, 0, false, List.of(copy("unfinished")));
    assertThat(archive.sweep(0)).isFalse();
    assertThat(archive.target().list("pieces/" + NODE + "/")).hasSize(2);

    Files.setLastModifiedTime(root.resolve(lease.name()), FileTime.fromMillis(0));
    assertThat(archive.sweep(0)).isTrue();
    assertThatThrownBy(() -> archive.complete(manifest, lease)).isInstanceOf(BackupException.class);
    assertThat(archive.list()).isEmpty();
  }

  @Test
  void noUploadBeginsWhilePiecesAreDeleted() {
    var deleting = new TargetLease(archive.target(), TargetLease.Use.DELETE);
    var uploading = new TargetLease(archive.target(), TargetLease.Use.UPLOAD);
    assertThat(uploading.admission()).isEmpty();
    deleting.close();
    assertThat(uploading.admission()).isPresent();
  }

  @Test
  void damageIsNamedAndStopsTheDeletionOfPieces() throws IOException {
    var copy = backUp("one", "c", false).copies().getFirst();
    var piece = Files.writeString(root.resolve("pieces/" + NODE + "/" + BackupArchive.hash(Bytes.of("one").array())),
        "two");
    assertThatThrownBy(() -> archive.verify(copy)).hasMessageContaining(piece + " is damaged");
    Files.writeString(root.resolve("manifests/one.json"), "{");
    assertThatThrownBy(() -> archive.sweep(0)).hasMessageContaining("one is damaged");
    assertThat(archive.target().list("pieces/" + NODE + "/")).hasSize(2);
  }

  @Test
  void noRefusalRepeatsASecret() {
    for (var key : List.of("target", "endpoint", "secret")) {
      assertThatThrownBy(() -> NodeConfig.of(Map.of("torc.backup." + key, "s3://id:hidden@bucket")))
          .hasMessageContaining("torc.backup." + key).hasMessageNotContaining("id:hidden");
    }
  }

  @Test
  void latestIsRefusedAmongSeveralClusters() throws IOException {
    backUp("paid", "production", false);
    backUp("trial", "drill", false);

    assertThatThrownBy(() -> archive.named("latest")).hasMessageContainingAll("is ambiguous",
        "paid (cluster production", "trial (cluster drill");
    archive.delete("trial");
    assertThat(archive.named("latest").name()).isEqualTo("paid");
  }

  @Test
  void aBackupFromTheFutureIsNotTheLatestAndDisplacesNoOther() throws IOException {
    millis = Long.MAX_VALUE >> 20;
    backUp("misdated", "c", false);
    millis = 0;
    backUp("old", "c", false);
    backUp("new", "c", false);

    archive.retain("c", 1, 1, millis);

    assertThat(archive.list()).map(BackupManifest::name).containsExactly("misdated", "new");
    assertThatThrownBy(() -> archive.named("latest")).hasMessageContaining("misdated is dated in the future");
  }

  private void wasUploaded(String name, long atMillis) throws IOException {
    Files.setLastModifiedTime(root.resolve("manifests/" + name + ".json"), FileTime.fromMillis(atMillis));
  }

  @Test
  void aMisdatedBackupIsNotTheLatestWhenItsDateHasCome() throws IOException {
    millis = 29 * DAY_MILLIS;
    backUp("newest", "c", false);
    millis = 30 * DAY_MILLIS;
    backUp("misdated", "c", false);
    wasUploaded("misdated", DAY_MILLIS);

    archive.retain("c", 1, 1, millis);

    assertThat(archive.list()).hasSize(2);
    assertThatThrownBy(() -> archive.named("latest")).hasMessageContaining("misdated is dated after its upload");
  }

  @Test
  void neitherACopyOfTheTargetNorItsLateClockMisdatesABackup() throws IOException {
    millis = 30 * DAY_MILLIS;
    backUp("old", "c", false);
    backUp("new", "c", false);

    wasUploaded("new", 40 * DAY_MILLIS);
    wasUploaded("old", 41 * DAY_MILLIS);
    assertThat(archive.named("latest").name()).isEqualTo("new");
    wasUploaded("old", DAY_MILLIS);
    wasUploaded("new", 2 * DAY_MILLIS);
    assertThat(archive.named("latest").name()).isEqualTo("new");
  }

  @Test
  void aLinkInPlaceOfAManifestStopsTheDeletionOfPieces() throws IOException {
    backUp("kept", "c", true);
    var manifest = root.resolve("manifests/kept.json");
    Files.createSymbolicLink(manifest, Files.move(manifest, root.resolve("kept.json")));

    assertThatThrownBy(() -> archive.sweep(0)).hasMessageContaining("kept.json is a symbolic link");
    assertThat(archive.target().list("pieces/" + NODE + "/")).hasSize(2);
  }

  @Test
  void aDamagedManifestHidesNoOtherBackupButMayBeTheWantedOne() throws IOException {
    var night = backUp("night", "c", false);
    Files.writeString(root.resolve("manifests/foreign.json"), "{");

    assertThat(archive.first(night::equals)).contains(night);
    assertThatThrownBy(() -> archive.first(any -> false)).hasMessageContaining("foreign is damaged");
  }

  @Test
  void aDownloadDeletesTheAbandonedOnesOfOtherBackupsAndNothingElse() throws IOException {
    DirectoryLock.take(restored.resolve("backup-0123456789abcdef-1")).close();
    DirectoryLock.take(restored.resolve("backup-of-mine")).close();
    var running = DirectoryLock.take(restored.resolve("backup-0123456789abcdef-2"));

    BackupDownload.of(archive, backUp("night", "c", false), restored, warning -> {}).close();

    running.close();
    assertThat(restored.toFile().list()).containsExactlyInAnyOrder("backup-of-mine", "backup-0123456789abcdef-2");
  }

  @Test
  void onlyOwnNamesAreDeletedAndNoLinkIsFollowed() throws IOException {
    var mark = "UPLOAD-" + new UUID(1, 2);
    var leases = Files.createDirectories(root.resolve("leases"));
    var foreign = List.of(leases.resolve("flat-12.pdf"), restored.resolve(mark), restored.resolve("0".repeat(64)));
    for (var file : Stream.concat(foreign.stream(), Stream.of(leases.resolve(mark))).toList()) {
      Files.setLastModifiedTime(Files.writeString(file, "precious"), FileTime.fromMillis(0));
    }
    Files.createSymbolicLink(leases.resolve("link"), restored);
    Files.createSymbolicLink(Files.createDirectories(root.resolve("pieces")).resolve(NODE), restored);

    assertThat(archive.sweep(0)).isTrue();

    assertThat(foreign).allMatch(Files::exists);
    assertThat(leases.toFile().list()).containsExactlyInAnyOrder("flat-12.pdf", "link");
    assertThatThrownBy(() -> copy("data")).hasMessageContaining("is a symbolic link");
    assertThat(restored.toFile().list()).hasSize(2);
  }

  @Test
  void aSetOfPiecesHoldsExactlyWhatWasAdded() {
    var hashes = IntStream.range(0, 2_000).mapToObj(it -> BackupArchive.hash(new byte[it])).toList();
    var pieces = new PieceSet();
    assertThat(hashes.subList(0, 1_000)).allMatch(pieces::add).noneMatch(pieces::add);
    assertThat(hashes.subList(1_000, 2_000)).noneMatch(pieces::contains);
  }
}
