package dev.torc.verticles.backup.archive;

import dev.torc.cluster.restore.Coverage;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * One complete backup.
 *
 * @param id random. A cluster that restores itself derives the ids of its nodes from it
 * @param cluster its id
 * @param takenMillis when the backup began
 * @param copiedMillis when all nodes had taken their copies; 0 in a manifest of version 0.6
 * @param skewMillis {@code clock.max-skew} of the cluster
 * @param isNamed whether an operator has named it. Then no retention deletes it
 */
public record BackupManifest(String name, String id, String cluster, long takenMillis, long copiedMillis,
    long skewMillis, boolean isNamed, List<Copy> copies) {
  /** Ends the name of a backup that the cluster has made because none reached the present. */
  public static final String EXTRA = "-extra";

  private static final String FORMAT = "torc-manifest-1";
  private static final long CLOCK_TOLERANCE_MILLIS = 60_000;

  /**
   * The files of one node.
   *
   * @param index the hash of the piece that lists them
   * @param newBytes that the target lacked
   */
  public record Copy(String node, String name, String index, long bytes, long newBytes) {
    public static Copy of(JsonObject json) {
      if (!json.getString("node").matches("\\p{XDigit}{16}")) {
        throw new IllegalArgumentException("a node has no valid id");
      }
      return new Copy(json.getString("node"), json.getString("name"), json.getString("index"), json.getLong("bytes"),
          json.getLong("new_bytes"));
    }

    public JsonObject json() {
      return JsonObject.of("node", node, "name", name, "index", index, "bytes", bytes, "new_bytes", newBytes);
    }
  }

  static BackupManifest parse(String name, byte[] bytes) {
    try {
      var json = new JsonObject(Buffer.buffer(bytes));
      if (!FORMAT.equals(json.getString("format"))) {
        throw new IllegalArgumentException("its format is " + json.getString("format"));
      }
      return new BackupManifest(name, json.getString("id"), json.getString("cluster"),
          json.getInstant("taken").toEpochMilli(), json.getInstant("copied", Instant.EPOCH).toEpochMilli(),
          json.getLong("max_skew_millis", 0L), json.getBoolean("named"),
          json.getJsonArray("copies").stream().map(copy -> Copy.of((JsonObject) copy)).toList());
    } catch (RuntimeException malformed) {
      throw new BackupException("the manifest of the backup " + name + " is damaged, or of a later release", malformed);
    }
  }

  public byte[] encoded() {
    return JsonObject
        .of("format", FORMAT, "id", id, "cluster", cluster, "taken", Instant.ofEpochMilli(takenMillis).toString(),
            "copied", Instant.ofEpochMilli(copiedMillis).toString(), "max_skew_millis", skewMillis, "named", isNamed,
            "copies", new JsonArray(copies.stream().map(Copy::json).toList()))
        .encodePrettily().getBytes(StandardCharsets.UTF_8);
  }

  /** Whether only a wrong clock can have shown this time. It then says nothing about the age of a backup. */
  public static boolean isAhead(long takenMillis, long nowMillis) {
    return takenMillis > nowMillis + CLOCK_TOLERANCE_MILLIS;
  }

  /** For the operator, if it is among {@link BackupArchive#misdated}. */
  public String misdating(long nowMillis) {
    return "the backup " + name + " is dated "
        + (isAhead(takenMillis, nowMillis) ? "in the future" : "after its upload")
        + ", at " + time() + ", so a clock is or was wrong";
  }

  /** Empty if no replay can begin from this backup. */
  public Optional<Coverage.Base> base() {
    return copiedMillis == 0 ? Optional.empty() : Optional.of(new Coverage.Base(name, takenMillis, copiedMillis));
  }

  public Instant time() {
    return Instant.ofEpochSecond(takenMillis / 1_000);
  }

  public long bytes() {
    return copies.stream().mapToLong(Copy::bytes).sum();
  }

  @Override
  public String toString() {
    return name;
  }
}
