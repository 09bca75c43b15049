package dev.torc.verticles.client.command;

import dev.torc.cluster.policy.PolicyTable;
import dev.torc.cluster.wire.gossip.PolicyCodec;
import dev.torc.engine.BackupSteps;
import dev.torc.protocol.command.KvCommand;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.resp.RespValue;
import io.vertx.core.Vertx;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** KV.BACKUP. */
public record BackupCommands(Vertx vertx, BackupSteps steps, Supplier<PolicyTable> policies) {
  private static final Logger LOG = LoggerFactory.getLogger(BackupCommands.class);
  public void run(KvCommand.Backup command, Consumer<RespValue> reply) {
    vertx.executeBlocking(() -> perform(command)).onSuccess(reply::accept)
        .onFailure(failed -> {
          LOG.warn("this node makes no copy for a backup: {}", failed.getMessage());
          reply.accept(ErrorCode.ERR.error(failed.getMessage()));
        });
  }

  private RespValue perform(KvCommand.Backup command) {
    switch (command) {
      case KvCommand.BackupPrepare prepare -> steps.prepare(prepare.name());
      case KvCommand.BackupHold hold -> steps.hold();
      case KvCommand.BackupTake take -> steps.take();
      case KvCommand.BackupFinish finish -> {
        var all = PolicyTable.of(policies.get().entries());
        return RespValue.bulk(steps.finish(finish.name(), finish.id(), PolicyCodec.encode(all)).toString());
      }
    }
    return RespValue.OK;
  }
}
