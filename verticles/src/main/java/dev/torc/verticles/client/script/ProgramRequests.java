package dev.torc.verticles.client.script;

import dev.torc.cluster.change.Change;
import dev.torc.cluster.change.ChangeResult;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.ring.Key;
import dev.torc.protocol.command.ErrorCode;
import dev.torc.protocol.command.Errors;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.command.KeyCommands;
import dev.torc.verticles.client.connection.ConnectionTerms;
import dev.torc.verticles.client.reply.OutcomeReplies;
import dev.torc.verticles.client.request.ProgramReply;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.loop.Requests;
import io.vertx.core.Context;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Sends programs to the nodes that run them. A program on one key is a strong operation, one on several keys a
 * transaction. If a program needs a key that it has not declared, it is sent again with this key.
 */
final class ProgramRequests {
  private static final int MOST_KEYS = 10_000;
  private static final RespValue TOO_OLD = OutcomeReplies.needsFormat("scripts and transactions",
      Change.Run.FORMAT);
  static final RespValue TOO_LARGE = ErrorCode.ERR
      .error("transaction too large, send it without MULTI (redis-py: transaction=False)");

  private final Requests requests;
  private final KeyCommands commands;
  private final ProgramThreads threads;
  private final Context context;
  private final CollectionPrograms collections = new CollectionPrograms();
  private final boolean crossSlot;
  private final int maxBytes;

  /** @param context the event loop */
  ProgramRequests(Requests requests, KeyCommands commands, ProgramThreads threads, Context context,
      NodeConfig configuration) {
    this.requests = requests;
    this.commands = commands;
    this.threads = threads;
    this.context = context;
    this.crossSlot = configuration.cluster().crossSlot();
    this.maxBytes = configuration.client().maxBulkBytes();
  }

  /** @param reply gets the messages, too, that the scripts of the program have published. They are to be sent now */
  void send(Program program, ConnectionTerms by, BiConsumer<RespValue, List<ProgramReply.Message>> reply) {
    send(program, collections.uses(program), by, reply);
  }

  /** @param usesElements whether the program needs elements of collections. Only a transaction can get them */
  private void send(Program program, boolean usesElements, ConnectionTerms by,
      BiConsumer<RespValue, List<ProgramReply.Message>> reply) {
    if (program.keys().isEmpty()) {
      threads.run(program, context, result -> onResult(program, result, by, reply));
      return;
    }
    if (requests.format() < Change.Run.FORMAT) {
      reply.accept(TOO_OLD, List.of());
      return;
    }
    if (!crossSlot && program.keys().stream().mapToInt(Key::slot).distinct().count() > 1) {
      reply.accept(RespValue.error(Errors.CROSS_SLOT), List.of());
      return;
    }
    var encoded = program.encoded();
    if (program.keys().size() > MOST_KEYS || encoded.size() > maxBytes) {
      reply.accept(TOO_LARGE, List.of());
      return;
    }
    commands.program(program.keys(), encoded, usesElements, program.isReadOnly(), by, outcome -> {
      if (OutcomeReplies.isError(outcome)) {
        reply.accept(OutcomeReplies.error(outcome), List.of());
      } else {
        onResult(program, ((Outcome.Changed) outcome).result(), by, reply);
      }
    });
  }

  private void onResult(Program program, ChangeResult result, ConnectionTerms by,
      BiConsumer<RespValue, List<ProgramReply.Message>> reply) {
    switch (result) {
      case ChangeResult.Text text -> {
        var made = ProgramReply.decode(text.text());
        reply.accept(new RespValue.Encoded(made.reply()), made.messages());
      }
      case ChangeResult.Lacks lacks -> {
        boolean needsElements = program.keys().contains(lacks.key());
        if (needsElements) {
          collections.learn(program);
        }
        send(program.with(lacks.key()), needsElements || collections.uses(program), by, reply);
      }
      case ChangeResult.Refused refused -> reply.accept(RespValue.error(refused.error()), List.of());
      default -> throw new IllegalStateException("no program has the result " + result);
    }
  }
}
