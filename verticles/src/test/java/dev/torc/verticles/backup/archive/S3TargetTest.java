package dev.torc.verticles.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.verticles.OneNode;
import dev.torc.verticles.backup.BackupDownload;
import dev.torc.verticles.backup.changes.RestorePoint;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.config.RestoreTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The AWS library against mocks. It reads no file of this machine's user, and asks no metadata service. */
@Timeout(120)
class S3TargetTest {
  private static final String NODE = "00000000000000aa";

  private final Map<String, String> formerProperties = new HashMap<>();
  @TempDir
  private Path files;
  @TempDir
  private Path scratch;
  private MockCloud cloud;

  @BeforeEach
  void open() throws IOException {
    cloud = new MockCloud();
    set(Map.of("aws.disableEc2Metadata", "true", "aws.region", "local", "aws.endpointUrl", cloud.url(),
        "aws.endpointUrlSts", cloud.url(), "aws.configFile", files + "/none", "aws.sharedCredentialsFile",
        files + "/none"));
  }

  private void set(Map<String, String> properties) {
    properties.forEach((key, value) -> formerProperties.put(key, System.setProperty(key, value)));
  }

  @AfterEach
  void close() {
    formerProperties.forEach((key, value) -> System.getProperties().compute(key, (same, present) -> value));
    cloud.close();
  }

  private BackupArchive archive(String accessKey) {
    return new BackupArchive("s3://bucket", NodeConfig.of(Map.of("torc.backup.endpoint", cloud.url(),
        "torc.backup.region", "local", "torc.backup.access-key", accessKey, "torc.backup.secret", accessKey)).backup());
  }

  private BackupManifest backUp(BackupArchive archive, String name) throws IOException {
    try (var lease = new TargetLease(archive.target(), TargetLease.Use.UPLOAD)) {
      assertThat(lease.admission()).isPresent();
      archive.complete(new BackupManifest(name, "id", "c", 1, 0, 0, false,
          List.of(new PieceUpload().upload(files, NODE, "n1", archive, bytes -> {}))), lease);
    }
    return archive.named(name);
  }

  @Test
  void aWebIdentityLogsInAtTheTokenService() throws IOException {
    set(Map.of("aws.webIdentityTokenFile", Files.writeString(files.resolve("token"), "token-of-the-pod").toString(),
        "aws.roleArn", "arn:aws:iam::000000000000:role/mock"));

    try (var archive = archive("")) {
      assertThat(archive.list()).isEmpty();
    }

    assertThat(cloud.logins).singleElement().asString().contains("AssumeRoleWithWebIdentity", "token-of-the-pod");
    assertThat(cloud.authorizations).singleElement().asString().contains("Credential=" + MockCloud.SESSION_KEY + "/");
  }

  @Test
  void aNodeRestoresAMomentFromTheBucket() {
    var keys = new HashMap<>(Map.of("backup.target", "s3://bucket", "backup.endpoint", cloud.url(), "backup.region",
        "local", "backup.access-key", "mock", "backup.secret", "mock", "clock.max-skew", "100 ms"));
    try (var node = OneNode.start(files, keys); var client = node.connect(); var archive = archive("mock")) {
      client.askAll("SADD set old", "KV.BACKUP UPLOAD night s3://bucket", "DEL set", "SADD set new",
          "KV.POLICY SET cart: WRITE ONE");
      var moment = Instant.ofEpochMilli(System.currentTimeMillis() + 200);
      while (System.currentTimeMillis() < moment.toEpochMilli() + 200) {
        client.askAll("INCR busy");
      }
      client.askAll("FLUSHALL", "KV.POLICY DEL cart:");
      RestorePoint.choose(archive, new RestoreTime("", OptionalLong.of(System.currentTimeMillis()), false),
          BackupArchive.LATEST, System::currentTimeMillis, _ -> {});
      keys.putAll(Map.of("backup.every", "0", "backup.restore", moment.toString()));
    }

    try (var node = OneNode.start(scratch, keys); var client = node.connect()) {
      assertThat(client.askAll("SMEMBERS set").getFirst()).contains("new").doesNotContain("old");
      assertThat(client.askAll("KV.POLICY LIST").getFirst()).contains("cart:");
    }
  }

  @Test
  void aBucketThatRefusesDeletionsGetsEachBackup() throws IOException {
    cloud.refusesDeletions = true;

    try (var archive = archive("mock")) {
      for (var name : List.of("one", "two", "three")) {
        backUp(archive, name);
        assertThat(archive.sweep(0)).as("no lease of a backup is left in force").isTrue();
      }

      assertThatThrownBy(() -> archive.retain("c", 1, 1, 1)).hasMessageContaining("403");
      assertThat(archive.list()).hasSize(3);
    }
  }

  @Test
  void aDownloadOutlastsAnOutageAndTheNextOneContinuesAfterALongOne() throws IOException {
    var content = new byte[2 * PieceUpload.PIECE_BYTES + 1];
    new SplittableRandom(1).nextBytes(content);
    var file = Files.write(files.resolve("7.sst"), content);
    var last = "pieces/" + NODE + "/" + BackupArchive.hash(new byte[] {content[content.length - 1]});

    try (var archive = archive("mock")) {
      var manifest = backUp(archive, "night");
      cloud.isUnavailable = last::equals;
      var brief = new BackupArchive("s3://bucket", new RetryingTarget(archive.target(), 0, warning -> {}));
      assertThatThrownBy(() -> BackupDownload.of(brief, manifest, scratch, warning -> {}))
          .hasMessageContainingAll("503", "continues the download");
      cloud.sent.clear();

      var patient = archive.retrying(warning -> cloud.isUnavailable = name -> false);
      try (var download = BackupDownload.of(patient, manifest, scratch, warning -> {})) {
        assertThat(Files.mismatch(download.copies().getFirst().resolve("7.sst"), file)).isEqualTo(-1);
      }

      assertThat(cloud.sent).containsExactly("pieces/" + NODE + "/" + manifest.copies().getFirst().index(), last);
      assertThat(scratch).isEmptyDirectory();
    }
  }

  @Test
  void neitherARefusalNorABodyThatEndsEarlyCountsAsDamage() throws IOException {
    Files.writeString(files.resolve("7.sst"), "content");
    var piece = "pieces/" + NODE + "/" + BackupArchive.hash(Files.readAllBytes(files.resolve("7.sst")));

    try (var archive = archive("mock")) {
      var manifest = backUp(archive, "night");
      cloud.isDenied = piece::equals;
      assertThatThrownBy(() -> BackupDownload.of(archive, manifest, scratch, warning -> {}))
          .hasMessageContainingAll(piece, "403", "continues the download");
      assertThat(scratch).isNotEmptyDirectory();

      cloud.isDenied = name -> false;
      cloud.isCut = piece::equals;
      var patient = archive.retrying(warning -> cloud.isCut = name -> false);
      try (var download = BackupDownload.of(patient, manifest, scratch, warning -> {})) {
        assertThat(download.copies().getFirst().resolve("7.sst")).hasContent("content");
      }
    }
  }

  /** The mock's objects are years old, so Intelligent-Tiering may have archived them. */
  @ParameterizedTest
  @CsvSource({"GLACIER, true", "DEEP_ARCHIVE, true", "INTELLIGENT_TIERING, true", "GLACIER_IR, false",
      "STANDARD_IA, false"})
  void aBackupUploadsArchivedPiecesAgainAndNoOthers(String storageClass, boolean isArchived) throws IOException {
    Files.writeString(files.resolve("7.sst"), "content");
    var piece = "pieces/" + NODE + "/" + BackupArchive.hash(Files.readAllBytes(files.resolve("7.sst")));

    try (var archive = archive("mock")) {
      var january = backUp(archive, "january").copies().getFirst();
      cloud.classes.put(piece, storageClass);
      if (isArchived) {
        assertThatThrownBy(() -> archive.verify(january)).hasMessageContainingAll("has archived", "delete none");
      }

      var march = backUp(archive, "march").copies().getFirst();

      archive.verify(march);
      assertThat(march.newBytes()).isEqualTo(isArchived ? "content".length() : 0);
    }
  }

  @Test
  void aRefusedUploadKeepsItsReason() {
    cloud.refusesUploads = true;
    try (var archive = archive("mock")) {
      assertThatThrownBy(() -> archive.target().write("piece", new byte[PieceUpload.PIECE_BYTES]))
          .hasMessageContaining("the policy demands encryption");
    }
  }

  /** The library reads its property aws.region as it reads AWS_REGION. */
  @ParameterizedTest
  @CsvSource({"'', local", "configured, configured"})
  void withoutARegionThatOfTheEnvironmentApplies(String configured, String signed) {
    try (var archive = new BackupArchive("s3://bucket", NodeConfig.of(Map.of("torc.backup.endpoint", cloud.url(),
        "torc.backup.region", configured, "torc.backup.access-key", "mock", "torc.backup.secret", "mock")).backup())) {
      archive.list();
    }
    assertThat(cloud.authorizations).singleElement().asString().contains("/" + signed + "/s3/");
  }

  @Test
  void aListingPassesEachPageBeforeItAsksForTheNext() {
    cloud.pageSize = 2;
    List.of("a", "b", "c", "d", "e").forEach(name -> cloud.objects.put("pieces/" + name, new byte[1]));
    var requests = new ArrayList<Integer>();
    try (var archive = archive("mock")) {
      archive.target().list("pieces/", piece -> requests.add(cloud.authorizations.size()));
    }
    assertThat(requests).containsExactly(1, 1, 2, 2, 3);
  }
}
