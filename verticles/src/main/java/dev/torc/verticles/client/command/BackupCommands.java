package dev.torc.verticles.client.command;

import dev.torc.engine.BackupSteps;
import dev.torc.protocol.acl.User;
import dev.torc.protocol.command.KvCommand;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.backup.NodeBackups;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * KV.BACKUP.
 *
 * @param unproven the complaint about slots without proof. A restore would refuse the copies of such a cluster
 */
public record BackupCommands(Vertx vertx, NodeBackups backups, Supplier<Optional<String>> unproven) {
  private static final Logger LOG = LoggerFactory.getLogger(BackupCommands.class);

  /** A user that chooses the target gets all data. */
  public void run(KvCommand.Backup command, User user, Consumer<RespValue> reply) {
    if (command instanceof KvCommand.BackupUpload it && !backups.isConfigured(it.target()) && !user.mayReadAll()) {
      reply.accept(
          RespValue.error("NOPERM a target other than torc.backup.target needs the right to read all keys, %R~*"));
      return;
    }
    Future<RespValue> result = switch (command) {
      case KvCommand.BackupPrepare prepare -> unproven.get().map(Future::<RespValue>failedFuture)
          .orElseGet(() -> step(steps -> steps.prepare(prepare.name())));
      case KvCommand.BackupHold hold ->
        step(hold.millis() == 0 ? BackupSteps::hold : it -> it.hold(hold.millis(), hold.id()));
      case KvCommand.BackupTake take -> vertx.executeBlocking(() -> backups.idleHost().steps().take(take.id())
          ? RespValue.OK
          : ErrorCode.TRYAGAIN.error("the hold has ended before KV.BACKUP TAKE; begin again with KV.BACKUP PREPARE"));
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
