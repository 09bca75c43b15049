package dev.torc.verticles.client.memory;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.ConnectionCommand;
import dev.torc.protocol.command.TransactionCommand;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.List;

/** The commands of one connection between MULTI and EXEC. The replies are those of Redis. */
public final class CommandQueue {
  private static final int MOST_COMMANDS = 10_000;
  private static final long MOST_BYTES = 10 << 20;
  /** The objects of an argument while it is queued, and those that EXEC makes of it. */
  private static final long WORD_BYTES = 256;
  private static final Command OK = new Command.Answered(RespValue.OK);
  private static final Command QUEUED = new Command.Answered(RespValue.QUEUED);
  private static final Command NESTED = new Command.Refused("ERR MULTI calls can not be nested");
  private static final Command WATCH_INSIDE = new Command.Refused("ERR WATCH inside MULTI is not allowed");
  private static final Command EXEC_ALONE = new Command.Refused("ERR EXEC without MULTI");
  private static final Command DISCARD_ALONE = new Command.Refused("ERR DISCARD without MULTI");
  private static final Command ABORTED = new Command.Refused(
      "EXECABORT Transaction discarded because of previous errors.");
  private static final Command TOO_LARGE = new Command.Refused("ERR transaction too large, send it without MULTI "
      + "(redis-py: transaction=False)");

  private final Reservation memory;
  /** Null outside of a transaction. */
  private List<List<Bytes>> commands;
  private long bytes;
  private boolean isAborted;

  /** @param memory takes the commands. After EXEC, its owner makes it empty */
  public CommandQueue(Reservation memory) {
    this.memory = memory;
  }

  public boolean isOpen() { return commands != null; }

  /**
   * What runs now in place of the command.
   *
   * @param isValid whether the client may send the command with so many words. If not, the transaction cannot run. Any
   *   other error is the reply of this command in that of EXEC
   */
  public Command next(List<Bytes> words, Command command, boolean isValid) {
    return switch (command) {
      case TransactionCommand.Multi multi when commands != null -> NESTED;
      case TransactionCommand.Multi multi -> {
        commands = new ArrayList<>();
        bytes = 0;
        isAborted = false;
        yield OK;
      }
      case TransactionCommand.Exec exec when commands == null -> EXEC_ALONE;
      case TransactionCommand.Exec exec -> {
        var all = commands;
        commands = null;
        yield isAborted ? ABORTED : new TransactionCommand.Exec(all);
      }
      case TransactionCommand.Discard discard when commands == null -> DISCARD_ALONE;
      case TransactionCommand.Watch watch when commands != null -> WATCH_INSIDE;
      case TransactionCommand.Discard discard -> end(command);
      case ConnectionCommand.Reset reset -> end(command);
      case ConnectionCommand.Quit quit -> end(command);
      default -> commands == null ? command : add(words, command, isValid);
    };
  }

  private Command end(Command command) {
    commands = null;
    memory.resize(0);
    return command;
  }

  private Command add(List<Bytes> words, Command command, boolean isValid) {
    if (!isValid) {
      return abort(command);
    }
    long size = words.stream().mapToLong(Bytes::size).sum();
    bytes += size;
    if (bytes > MOST_BYTES || commands.size() == MOST_COMMANDS) {
      return abort(TOO_LARGE);
    }
    if (isAborted) {
      return QUEUED;
    }
    try {
      memory.charge(size + WORD_BYTES * words.size());
    } catch (NoRoomException full) {
      return abort(new Command.Refused(full.getMessage()));
    }
    commands.add(words);
    return QUEUED;
  }

  /** EXEC will run nothing, so the commands need not be kept. */
  private Command abort(Command refusal) {
    isAborted = true;
    commands.clear();
    memory.resize(0);
    return refusal;
  }
}
