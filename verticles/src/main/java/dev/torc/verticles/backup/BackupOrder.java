package dev.torc.verticles.backup;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.restore.BackupRound;
import dev.torc.protocol.Bytes;
import dev.torc.verticles.backup.archive.BackupManifest;
import io.vertx.core.json.JsonObject;
import java.util.BitSet;
import java.util.Optional;

/**
 * What the node that leads a backup asks of all nodes, again and again.
 *
 * @param target empty for a {@link ClusterSnapshot}. From format 7 on
 * @param lease an object that the leader has written. A node that does not find it has another target
 * @param attempt counts from 0. From format 7 on
 * @param holdMillis the longest time of its hold; 0 if a node may have format 6
 * @param takenMillis of a backup that is complete; else 0
 */
record BackupOrder(String id, String name, String target, String lease, BackupRound.Step step, int attempt,
    int holdMillis, long takenMillis) {
  /**
   * The answer of one node.
   *
   * @param steps that it has completed in this attempt
   * @param isLate whether its hold has ended too early
   * @param failure empty if there is none
   * @param whole the slots in which its copy has all that it has acknowledged.
   */
  record Progress(NodeId node, int attempt, int steps, boolean isLate, String failure, SlotSet whole,
      Optional<BackupManifest.Copy> copy) {
    static Progress failed(NodeId node, String why) {
      return new Progress(node, 0, 0, false, why, SlotSet.NONE, Optional.empty());
    }

    static Progress of(Bytes encoded) {
      var json = new JsonObject(encoded.text());
      var slots = BitSet.valueOf(json.getBinary("slots"));
      return new Progress(new NodeId(json.getLong("node")), json.getInteger("attempt", 0), json.getInteger("steps"),
          json.getBoolean("late", false), json.getString("failure"), SlotSet.where(slots::get),
          Optional.ofNullable(json.getJsonObject("copy")).map(BackupManifest.Copy::of));
    }

    /** A leader of format 6 demands the field {@code whole}. */
    Bytes encoded() {
      var slots = new BitSet();
      whole.ranges().forEach(range -> slots.set(range.from(), range.to() + 1));
      return Bytes.of(JsonObject.of("node", node.value(), "steps", steps, "failure", failure, "whole",
          whole.equals(SlotSet.ALL), "slots", slots.toByteArray(), "copy",
          copy.map(BackupManifest.Copy::json).orElse(null)).put("attempt", attempt).put("late", isLate).encode());
    }
  }

  boolean isOfSnapshot() { return target.isEmpty(); }

  static BackupOrder of(Bytes encoded) {
    var json = new JsonObject(encoded.text());
    return new BackupOrder(json.getString("id"), json.getString("name"), json.getString("target"),
        json.getString("lease"), BackupRound.Step.valueOf(json.getString("step")), json.getInteger("attempt", 0),
        json.getInteger("hold", 0), json.getLong("taken"));
  }

  Bytes encoded() {
    return Bytes.of(JsonObject
        .of("id", id, "name", name, "target", target, "lease", lease, "step", step.name(), "taken", takenMillis)
        .put("attempt", attempt).put("hold", holdMillis).encode());
  }
}
