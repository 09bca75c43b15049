package dev.torc.verticles.client.connection;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.ServerCommand;
import dev.torc.protocol.command.ServerCommand.Sentinel.Question;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.protocol.resp.RespValue;
import java.util.List;
import java.util.Set;

/** What differs for the clients of Sentinel. */
final class SentinelRules {
  private static final Set<String> SHARED = Set.of("ping", "auth", "hello", "quit", "reset", "client", "command", "acl",
      "subscribe", "psubscribe", "unsubscribe", "punsubscribe", "sentinel");

  private static final List<ErrorCode> OF_CLUSTER = List.of(ErrorCode.UNCERTAIN, ErrorCode.NOREPLICAS,
      ErrorCode.CLUSTERDOWN, ErrorCode.TRYAGAIN, ErrorCode.BUSY);

  private SentinelRules() {}

  /** @param words of a command that the user may send */
  static Command atSentinelPort(List<Bytes> words, Command parsed) {
    var spec = CommandTable.find(words.getFirst());
    if (SHARED.contains(spec.name())) {
      return parsed;
    }
    return switch (spec.name()) {
      case "role" -> new ServerCommand.Sentinel(Question.ROLE, Bytes.EMPTY);
      case "info" -> new ServerCommand.Sentinel(Question.INFO, Bytes.EMPTY);
      default -> new Command.Refused(ErrorCode.ERR.text("unknown command '" + spec.name()
          + "' at the Sentinel port; SENTINEL GET-MASTER-ADDR-BY-NAME names a port that has it"));
    };
  }

  static Command atOtherPort(Command parsed) {
    return parsed instanceof ServerCommand.Sentinel
        ? new Command.Refused(ErrorCode.ERR.text("unknown command 'sentinel' at this port; use torc.sentinel.port"))
        : parsed;
  }

  /** A client asks its Sentinels again after a lost connection. After an error, a worker of Celery ends. */
  static boolean endsConnection(RespValue reply, ClientConnection connection) {
    return reply instanceof RespValue.Error error
        && OF_CLUSTER.stream().anyMatch(code -> error.text().startsWith(code + " "))
        && !connection.isClusterClient() && connection.loop().isNamed()
        && (connection.loop().isCutOff() || connection.isRetired());
  }
}
