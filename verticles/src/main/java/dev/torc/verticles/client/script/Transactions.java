package dev.torc.verticles.client.script;

import dev.torc.cluster.ring.Key;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.AclCommand;
import dev.torc.protocol.command.BlockingCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.ConnectionCommand;
import dev.torc.protocol.command.ErrorCode;
import dev.torc.protocol.command.Errors;
import dev.torc.protocol.command.FunctionCommand;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.command.ScriptCommand;
import dev.torc.protocol.command.ServerCommand;
import dev.torc.protocol.command.TableCommand;
import dev.torc.protocol.command.TransactionCommand;
import dev.torc.protocol.command.table.CommandParser;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.protocol.resp.EncodedArray;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.command.KeyCommands;
import dev.torc.verticles.client.connection.AclLog;
import dev.torc.verticles.client.connection.ClientConnection;
import dev.torc.verticles.client.connection.CommandHandler;
import dev.torc.verticles.client.connection.ConnectionTerms;
import dev.torc.verticles.client.connection.KeyspaceScope;
import dev.torc.verticles.client.connection.WatchedKey;
import dev.torc.verticles.client.memory.NoRoomException;
import dev.torc.verticles.client.memory.ReplyHold;
import dev.torc.verticles.client.request.ProgramReply;
import dev.torc.verticles.loop.CommandScope;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * EXEC, WATCH and their relatives. The commands of a transaction run together on private copies of its keys. A command
 * that is alone in its transaction runs as if there was none.
 */
final class Transactions {
  private final CommandHandler others;
  private final CommandParser parser;
  private final Watches watches;
  private final ProgramRequests programs;
  private final ScriptCalls calls;

  /** @param others runs all commands but those of this class */
  Transactions(CommandHandler others, CommandParser parser, Watches watches, ProgramRequests programs,
      ScriptCalls calls) {
    this.others = others;
    this.parser = parser;
    this.watches = watches;
    this.programs = programs;
    this.calls = calls;
  }

  void run(TransactionCommand command, ClientConnection connection, ConnectionTerms by, Consumer<RespValue> reply) {
    switch (command) {
      case TransactionCommand.Exec exec -> exec(exec, connection, by, reply);
      case TransactionCommand.Watch watch ->
        watches.watch(watch.keys().stream().map(by::key).toList(), by.watched(), connection.session()::watch, reply);
      // The connection has dropped its watched keys at the place of the command.
      case TransactionCommand.Discard discard -> reply.accept(RespValue.OK);
      case TransactionCommand.Unwatch unwatch -> reply.accept(RespValue.OK);
      case TransactionCommand.Multi multi -> throw new IllegalArgumentException("the connection answers it");
    }
  }

  private void exec(TransactionCommand.Exec exec, ClientConnection connection, ConnectionTerms by,
      Consumer<RespValue> reply) {
    var watched = by.watched();
    var commands = exec.commands().stream().map(words -> command(words, connection, by)).toList();
    if (connection.session().scope() == KeyspaceScope.NODE
        && commands.stream().anyMatch(Transactions::leavesDatabaseZero)) {
      reply.accept(RespValue.error(Errors.SELECT_IN_CLUSTER));
      return;
    }
    var used = new TreeSet<>(watched.keySet());
    var terms = by;
    for (var command : commands) {
      command.keys().stream().map(terms::key).forEach(used::add);
      terms = KeyCommands.after(command, terms);
    }
    boolean mayUseKeys = !used.isEmpty() || commands.stream().anyMatch(ScriptCalls::isCall);
    var foreign = IntStream.range(0, commands.size()).filter(place -> !isForPrograms(commands.get(place))).findFirst();
    if (watched.isEmpty() && commands.size() == 1 || !mayUseKeys || used.isEmpty() && foreign.isPresent()) {
      runInTurn(exec.commands(), commands, connection, by, reply);
    } else if (foreign.isPresent()) {
      reply.accept(RespValue.error("EXECABORT Transaction discarded: "
          + exec.commands().get(foreign.getAsInt()).getFirst().text()
          + " runs in no transaction with others. None of its commands was applied"));
    } else {
      new Together(exec.commands(), commands, connection, by, terms.database(), reply).begin(List.copyOf(used),
          watched);
    }
  }

  /** The rights of the user may have changed since the command was queued. */
  private Command command(List<Bytes> words, ClientConnection connection, ConnectionTerms by) {
    return connection.denial(by.identity(), CommandTable.find(words), words, AclLog.Moment.MULTI)
        .<Command>map(denial -> new Command.Refused(denial.errorAtExec())).orElseGet(() -> parser.parse(words));
  }

  private static boolean leavesDatabaseZero(Command command) {
    return command instanceof ConnectionCommand.Select select && select.database() != 0;
  }

  private static boolean isForPrograms(Command command) {
    return KeyCommands.accepts(command) || ScriptCalls.isCall(command) || isLater(command);
  }

  /**
   * Whether the client's node runs the command once the keys have changed. So a client that gets a message sees the
   * change.
   */
  private static boolean isLater(Command command) {
    return switch (command) {
      case Command.Refused it -> true;
      case PubSubCommand it -> !(it instanceof PubSubCommand.Subscribe || it instanceof PubSubCommand.Unsubscribe);
      case ConnectionCommand it -> !KeyCommands.accepts(it);
      case ServerCommand it -> !KeyCommands.accepts(it);
      case ScriptCommand it -> !ScriptCalls.isCall(it);
      case FunctionCommand it -> !ScriptCalls.isCall(it);
      case AclCommand it -> true;
      case TableCommand it -> true;
      default -> false;
    };
  }

  /**
   * A command that this node runs after the decision.
   *
   * @param place of its reply in that of EXEC
   * @param isOfScript whether it is a message of the script at this place, whose reply the script has got already
   */
  private record Later(int place, boolean isOfScript, Command command) {}

  /** A transaction whose commands form one program. */
  private final class Together {
    private final List<List<Bytes>> words;
    private final List<Command> commands;
    private final ClientConnection connection;
    private final ConnectionTerms by;
    private final int selected;
    private final Consumer<RespValue> reply;
    private final List<Program.Step> steps = new ArrayList<>();
    private final List<Later> later = new ArrayList<>();

    /** @param selected the database after the last command */
    Together(List<List<Bytes>> words, List<Command> commands, ClientConnection connection, ConnectionTerms by,
        int selected, Consumer<RespValue> reply) {
      this.words = words;
      this.commands = commands;
      this.connection = connection;
      this.by = by;
      this.selected = selected;
      this.reply = reply;
    }

    void begin(List<Key> keys, Map<Key, WatchedKey> watched) {
      InTurn.run(commands.size(), this::prepare, () -> programs.send(
          new Program(by.version(), by.database(), keys, true, steps, watched,
              by.session().isPresent()),
          by, this::onAnswer));
    }

    private void prepare(int place, Runnable next) {
      var command = commands.get(place);
      if (ScriptCalls.isCall(command)) {
        calls.find(command, by.identity().user().name(), script -> {
          steps.add(script);
          next.run();
        }, error -> {
          runLater(place, new Command.Answered(error));
          next.run();
        });
      } else {
        if (isLater(command)) {
          runLater(place, command);
        } else {
          steps.add(new Program.Words(words.get(place)));
        }
        next.run();
      }
    }

    private void runLater(int place, Command command) {
      later.add(new Later(place, false, command));
      steps.add(new Program.Later());
    }

    private void onAnswer(RespValue answer, List<ProgramReply.Message> messages) {
      if (later.isEmpty() && messages.isEmpty() && selected == by.database()) {
        reply.accept(answer);
        return;
      }
      var elements = answer instanceof RespValue.Encoded encoded
          ? EncodedArray.elements(encoded.bytes())
          : Optional.<List<RespValue>>empty();
      // An error, or nil after a change of a watched key.
      if (elements.isEmpty()) {
        reply.accept(answer);
        return;
      }
      if (selected != by.database()) {
        connection.session().terms(connection.session().terms().withDatabase(selected));
      }
      messages.forEach(message -> later.add(new Later(message.place(), true, message.publish())));
      later.sort(Comparator.comparingInt(Later::place));
      runLater(new ArrayList<>(elements.get()));
    }

    private void runLater(List<RespValue> replies) {
      InTurn.run(later.size(), (number, next) -> {
        var it = later.get(number);
        runAlone(own -> others.run(it.command, connection, by, own), answer -> {
          if (!it.isOfScript) {
            replies.set(it.place, counted(answer, by));
          }
          next.run();
        });
      }, () -> reply.accept(RespValue.array(replies)));
    }
  }

  /** A command that finds no memory has that error as its reply. Those before it have run, so EXEC is not refused. */
  private static void runAlone(Consumer<Consumer<RespValue>> command, Consumer<RespValue> reply) {
    var exec = CommandScope.current();
    var alone = new CommandScope() {
      private boolean hasEnded;

      @Override
      public void resume(Runnable step) {
        exec.resume(() -> runNow(step));
      }

      @Override
      public void onFault(Throwable fault) {
        if (fault instanceof NoRoomException full) {
          answer(full.reply());
        } else {
          exec.onFault(fault);
        }
      }

      void answer(RespValue answer) {
        if (!hasEnded) {
          hasEnded = true;
          exec.resume(() -> reply.accept(answer));
        }
      }
    };
    alone.resume(() -> command.accept(alone::answer));
  }

  /** The reply of a command waits for those of the others. If there is no room for it, an error takes its place. */
  private static RespValue counted(RespValue answer, ConnectionTerms by) {
    try {
      by.memory().charge(ReplyHold.bytesOf(answer) + ReplyHold.overheadOf(answer));
      return answer;
    } catch (NoRoomException full) {
      return ErrorCode.ERR.error("the command has run, but its reply was dropped: " + full.getMessage());
    }
  }

  /** Commands without keys, or a single one. */
  private void runInTurn(List<List<Bytes>> words, List<Command> commands, ClientConnection connection,
      ConnectionTerms by, Consumer<RespValue> reply) {
    var terms = new ConnectionTerms[] {by};
    var replies = new ArrayList<RespValue>();
    InTurn.run(commands.size(), (place, next) -> runAlone(own -> others.run(words.get(place),
        BlockingCommand.inTransaction(commands.get(place)), connection, terms[0], own), answer -> {
          replies.add(commands.size() == 1 ? answer : counted(answer, by));
          // The connection reads no command before the reply to EXEC. So only this transaction has changed its terms.
          terms[0] = connection.session().terms().withMemory(by.memory());
          next.run();
        }), () -> reply.accept(RespValue.array(replies)));
  }
}
