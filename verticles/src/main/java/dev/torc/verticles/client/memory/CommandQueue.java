package dev.torc.verticles.client.memory;

import dev.torc.commands.program.ProgramLimits;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.ConnectionCommand;
import dev.torc.protocol.command.TransactionCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.Predicate;

/** The commands of one connection between MULTI and EXEC. The replies are those of Redis. */
public final class CommandQueue {
  private static final int MOST_COMMANDS = ProgramLimits.MOST_RECORDS;
  private static final long MOST_BYTES = ProgramLimits.MOST_WRITTEN_BYTES;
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
  private static final Command TOO_LARGE = new Command.Refused(Errors.TRANSACTION_TOO_LARGE + "; allowed: "
      + MOST_COMMANDS + " commands, and " + MOST_BYTES + " bytes");

  private final Reservation memory;
  /** Null outside of a transaction. */
  private List<List<Bytes>> commands;
  private List<Command> parsed;
  private long bytes;
  /** What the open transaction, or the last one, has charged. */
  private long chargedBytes;
  private boolean isAborted;
  /** The WATCH commands that have failed since the last transaction, and the hash of the last one's keys. */
  private int failedWatches;
  private OptionalInt failedKeys = OptionalInt.empty();

  /** @param memory takes the commands. After EXEC, its owner gives back the {@link #chargedBytes} */
  public CommandQueue(Reservation memory) {
    this.memory = memory;
  }

  /** The memory that the commands of the last transaction take. */
  public long chargedBytes() {
    return chargedBytes;
  }

  public boolean isOpen() { return commands != null; }

  /** Whether the words of a queued command pass the test. */
  public boolean hasAny(Predicate<List<Bytes>> test) {
    return commands != null && commands.stream().anyMatch(test);
  }

  /**
   * What runs now in place of the command.
   *
   * @param isValid whether the client may send the command with so many words. If not, the transaction cannot run. Any
   *   other error is the reply of this command in that of EXEC. A key or channel that is too long counts as invalid
   */
  public Command next(List<Bytes> words, Command command, boolean isValid) {
    return switch (command) {
      case TransactionCommand.Multi multi when commands != null -> NESTED;
      case TransactionCommand.Multi multi -> {
        commands = new ArrayList<>();
        parsed = new ArrayList<>();
        bytes = 0;
        chargedBytes = 0;
        isAborted = failedWatches > 0;
        clearWatches();
        yield OK;
      }
      case TransactionCommand.Unwatch unwatch when commands == null -> {
        clearWatches();
        yield command;
      }
      case TransactionCommand.Exec exec when commands == null -> EXEC_ALONE;
      case TransactionCommand.Exec exec -> {
        var all = isAborted ? ABORTED : new TransactionCommand.Exec(commands, parsed);
        commands = null;
        parsed = null;
        yield all;
      }
      case TransactionCommand.Discard discard when commands == null -> DISCARD_ALONE;
      case TransactionCommand.Watch watch when commands != null -> WATCH_INSIDE;
      case TransactionCommand.Discard discard -> end(command);
      case ConnectionCommand.Reset reset -> end(command);
      case ConnectionCommand.Quit quit -> end(command);
      case Command.Refused refused when commands != null && words.getFirst().isWord("EXEC") -> end(command);
      default -> commands == null ? command : add(words, command, isValid);
    };
  }

  /**
   * A WATCH outside of a transaction has its reply. If it has failed, the next transaction would run unguarded. So EXEC
   * refuses that transaction, unless the client has repeated the WATCH with success.
   */
  public void onWatch(int database, List<Bytes> keys, boolean hasFailed) {
    if (hasFailed || failedWatches > 0) {
      var hash = OptionalInt.of(Objects.hash(database, keys));
      if (hasFailed && !hash.equals(failedKeys)) {
        failedWatches++;
        failedKeys = hash;
      } else if (!hasFailed && hash.equals(failedKeys)) {
        failedWatches--;
        failedKeys = OptionalInt.empty();
      }
    }
  }

  private void clearWatches() {
    failedWatches = 0;
    failedKeys = OptionalInt.empty();
  }

  private Command end(Command command) {
    clearWatches();
    if (commands != null) {
      abort(command);
    }
    commands = null;
    return command;
  }

  private Command add(List<Bytes> words, Command command, boolean isValid) {
    // Redis has no limit for names, so the other commands may depend on this one.
    if (!isValid || (command instanceof Command.Refused refused && refused.reply().abortsTransaction())) {
      return abort(command);
    }
    long size = 0;
    for (int i = 0; i < words.size(); i++) {
      size += words.get(i).size();
    }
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
    chargedBytes += size + WORD_BYTES * words.size();
    commands.add(words);
    parsed.add(command);
    return QUEUED;
  }

  /** EXEC will run nothing, so the commands need not be kept. */
  private Command abort(Command refusal) {
    isAborted = true;
    commands.clear();
    parsed.clear();
    memory.resize(Math.max(0, memory.bytes() - chargedBytes));
    chargedBytes = 0;
    return refusal;
  }
}
