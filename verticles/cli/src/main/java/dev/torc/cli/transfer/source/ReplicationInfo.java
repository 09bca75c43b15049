package dev.torc.cli.transfer.source;

import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.transfer.Answers;

/**
 * What INFO says about the writes that a Redis server has.
 *
 * @param history the id that a master shares with its replicas
 * @param formerHistory that id before the last failover
 * @param isCutOff whether the server is a replica without a link to its master
 */
public record ReplicationInfo(String history, String formerHistory, long offset, boolean isReplica, boolean isCutOff) {
  public static ReplicationInfo of(RespValue info) {
    var link = Answers.infoField(info, "master_link_status");
    return new ReplicationInfo(Answers.infoField(info, "master_replid"), Answers.infoField(info, "master_replid2"),
        Long.parseLong("0" + Answers.infoField(info, "master_repl_offset")), !link.isEmpty(), link.equals("down"));
  }

  boolean continues(String id) {
    return history.equals(id) || formerHistory.equals(id);
  }
}
