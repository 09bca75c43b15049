package dev.torc.verticles.client.command;

import dev.torc.engine.BackupSteps;
import dev.torc.protocol.command.KvCommand;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.backup.NodeBackups;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** KV.BACKUP. */
public record BackupCommands(Vertx vertx, NodeBackups backups) {
  private static final Logger LOG = LoggerFactory.getLogger(BackupCommands.class);

  public void run(KvCommand.Backup command, Consumer<RespValue> reply) {
    Future<RespValue> result = switch (command) {
      case KvCommand.BackupPrepare prepare -> step(steps -> steps.prepare(prepare.name()));
      case KvCommand.BackupHold hold -> step(BackupSteps::hold);
      case KvCommand.BackupTake take -> step(BackupSteps::take);
      case KvCommand.BackupFinish finish -> vertx.executeBlocking(() -> {
        var host = backups.idleHost();
        return RespValue.bulk(host.steps().finish(finish.name(), finish.id(), host.policies()).toString());
      });
      case KvCommand.BackupUpload upload ->
        Future.fromCompletionStage(backups.make(upload.target(), upload.name()), vertx.getOrCreateContext())
            .map(RespValue::bulk);
    };
    result.onSuccess(reply::accept).onFailure(failed -> {
      LOG.warn("this node makes no copy for a backup: {}", failed.getMessage());
      reply.accept(ErrorCode.ERR.error(String.valueOf(failed.getMessage()).replaceAll("\\s+", " ")));
    });
  }

  private Future<RespValue> step(Consumer<BackupSteps> step) {
    return vertx.executeBlocking(() -> {
      step.accept(backups.idleHost().steps());
      return RespValue.OK;
    });
  }
}
