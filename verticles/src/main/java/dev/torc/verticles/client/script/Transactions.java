package dev.torc.verticles.client.script;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.path.KeyCommands;
import dev.torc.cluster.path.ProgramSteps;
import dev.torc.cluster.path.order.Line;
import dev.torc.cluster.path.order.ReplyHold;
import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.path.port.CommandScope;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.path.request.OutcomeReplies;
import dev.torc.cluster.path.request.ProgramReplies;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.program.Program;
import dev.torc.commands.program.ProgramResult;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.Denial;
import dev.torc.protocol.command.Access;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.ConnectionCommand;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.command.KvCommand;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.command.ScriptCommand;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.command.TransactionCommand;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.command.PubSubCommands;
import dev.torc.verticles.client.connection.AclLog;
import dev.torc.verticles.client.connection.ClientConnection;
import dev.torc.verticles.client.connection.CommandHandler;
import dev.torc.verticles.client.memory.NoRoomException;
import dev.torc.verticles.loop.Scopes;
import dev.torc.verticles.transfer.RespInput;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * EXEC, WATCH and their relatives. The commands of a transaction are one program. Those that need the connection or the
 * node run here after its commit. A transaction that uses no key is no program.
 */
final class Transactions {
  private final CommandHandler others;
  private final PubSubCommands messages;
  private final KeyCommands keys;
  private final ScriptCalls calls;

  /** @param others runs all commands but those of this class */
  Transactions(CommandHandler others, PubSubCommands messages, KeyCommands keys, ScriptCalls calls) {
    this.others = others;
    this.messages = messages;
    this.keys = keys;
    this.calls = calls;
  }

  /** Whether this node runs the command after the commit. So a client that gets a message sees the change. */
  private static boolean isLater(Command command) {
    return switch (command) {
      case Command.Refused it -> true;
      case PubSubCommand it -> !(it instanceof PubSubCommand.Subscribe || it instanceof PubSubCommand.Unsubscribe);
      case TransactionCommand it -> true;
      default -> !ProgramSteps.isStep(command) && !(command instanceof KvCommand || command instanceof KeyspaceCommand
          || command instanceof StrongCommand.KvCas);
    };
  }

  void run(TransactionCommand command, ClientConnection connection, ConnectionTerms by, Consumer<RespValue> reply) {
    switch (command) {
      case TransactionCommand.Exec exec -> exec(exec, connection, by, reply);
      case TransactionCommand.Watch watch -> watch(watch, connection, by, reply);
      // The connection has dropped its watched keys at the place of the command.
      case TransactionCommand.Discard discard -> reply.accept(RespValue.OK);
      case TransactionCommand.Unwatch unwatch -> reply.accept(RespValue.OK);
      case TransactionCommand.Multi multi -> throw new IllegalArgumentException("the connection answers it");
    }
  }

  /** Each key is remembered as it was when it was watched first. */
  private void watch(TransactionCommand.Watch watch, ClientConnection connection, ConnectionTerms by,
      Consumer<RespValue> reply) {
    var added = watch.keys().stream().distinct().map(by::key).filter(key -> !by.watched().containsKey(key)).toList();
    connection.session().checkRoomToWatch(added);
    var program = new Program.Watch(added.stream().map(Key::bytes).toList());
    keys.lines().enter(connection, by, reply, entry -> entry.send(keys.work(program, added, Map.of(), true, by),
        result -> {
          var all = new LinkedHashMap<>(by.watched());
          for (int i = 0; i < result.fingerprints().size(); i++) {
            all.put(added.get(i), result.fingerprints().get(i));
          }
          connection.session().watch(all);
          entry.answer(ProgramReplies.of(result));
        }, entry::fail));
  }

  private void exec(TransactionCommand.Exec exec, ClientConnection connection, ConnectionTerms by,
      Consumer<RespValue> reply) {
    var commands = new ArrayList<Command>(exec.commands().size());
    int foreign = -1;
    for (int i = 0; i < exec.commands().size(); i++) {
      var command = allowed(exec.words().get(i), exec.commands().get(i), connection, by);
      commands.add(command);
      foreign = foreign < 0 && !ProgramSteps.isStep(command) && !isLater(command) ? i : foreign;
    }
    if (by.requestId().isPresent() && !ProgramSteps.isOrdered(exec, by)) {
      reply.accept(RespValue.error("EXECABORT Transaction discarded: with KV.ONCE it must use keys, and may have only "
          + "commands on keys, scripts and PUBLISH"));
    } else if (connection.isClusterClient() && commands.stream().anyMatch(Transactions::leavesDatabaseZero)) {
      reply.accept(RespValue.error(Errors.SELECT_IN_CLUSTER));
    } else if (!commands.isEmpty() && by.watched().isEmpty()
        && commands.stream().allMatch(PubSubCommand.Publish.class::isInstance)) {
      messages.publish(commands.stream().map(PubSubCommand.Publish.class::cast).toList(), connection, by,
          RespValue::array, reply);
    } else if (!ProgramSteps.usesKeys(exec, by) || foreign >= 0 && commands.size() == 1 && by.watched().isEmpty()) {
      runInTurn(commands, connection, by, reply);
    } else if (foreign >= 0) {
      reply.accept(RespValue.error("EXECABORT Transaction discarded: " + exec.words().get(foreign).getFirst().text()
          + " runs in no transaction with others. None of its commands was applied"));
    } else {
      keys.lines().enter(connection, by, reply, new Together(exec.words(), commands, connection, by)::begin);
    }
  }

  /** The rights of the user may have changed since the command was queued. */
  private static Command allowed(List<Bytes> words, Command command, ClientConnection connection, ConnectionTerms by) {
    var refusal = by.identity().isUnrestricted()
        ? Optional.<String>empty()
        : connection.denial(by.identity(), CommandTable.find(words), words, AclLog.Moment.MULTI)
            .map(Denial::errorAtExec);
    return refusal.or(() -> KeyCommands.refusalAtPort(command, connection)).<Command>map(Command.Refused::new)
        .orElse(command);
  }

  private static boolean leavesDatabaseZero(Command command) {
    return command instanceof ConnectionCommand.Select select && select.database() != 0;
  }

  /**
   * A command that this node runs after the commit.
   *
   * @param step the place of its reply in that of EXEC
   */
  private record Later(int step, Command command) {}

  /** A transaction whose commands form one program. */
  private final class Together {
    private final List<List<Bytes>> words;
    private final List<Command> commands;
    private final ClientConnection connection;
    private final ConnectionTerms by;
    private final List<Program.Step> steps = new ArrayList<>();
    private final List<Later> later = new ArrayList<>();
    private final List<ProgramResult.Message> published = new ArrayList<>();
    private final List<Key> declared = new ArrayList<>();
    private final Map<String, Bytes> texts = new HashMap<>();
    private Line.LineEntry entry;
    private long sentMillis;
    private int database;
    private boolean onlyReads = true;

    Together(List<List<Bytes>> words, List<Command> commands, ClientConnection connection, ConnectionTerms by) {
      this.words = words;
      this.commands = commands;
      this.connection = connection;
      this.by = by;
      this.database = by.database();
    }

    void begin(Line.LineEntry inLine) {
      entry = inLine;
      InTurn.run(commands.size(), this::prepare, this::send);
    }

    private void prepare(int step, Runnable next) {
      var command = commands.get(step);
      declared.addAll(KeyCommands.keys(command, database));
      if (ProgramSteps.isCall(command)) {
        calls.find(command, entry, found -> {
          steps.add(found.call());
          keepText(command, found);
          onlyReads &= found.call().isReadOnly();
          next.run();
        }, error -> {
          if (by.requestId().isPresent() || (error instanceof RespValue.Error it && it.abortsTransaction())) {
            // Another attempt may find the code. With an id, all attempts would also share one reply.
            entry.answer(error);
            return;
          }
          runLater(step, new Command.Answered(error));
          next.run();
        });
        return;
      }
      if (isLater(command)) {
        runLater(step, command);
      } else {
        steps.add(new Program.Words(words.get(step)));
        onlyReads &= command.onlyReads() || command.access() == Access.NONE;
      }
      if (command instanceof ConnectionCommand.Select select && KeyspaceCommand.isDatabase(select.database())) {
        database = select.database();
      }
      next.run();
    }

    /** The request may need a copy of all its scripts. So those after the first one also count for EXEC. */
    private void keepText(Command command, ScriptCalls.Found found) {
      if (texts.containsKey(found.call().sha1())) {
        return;
      }
      if (!texts.isEmpty() && command instanceof ScriptCommand.Eval eval && eval.isSha()) {
        by.memory().charge(found.text().size());
      }
      texts.put(found.call().sha1(), calls.hold(command, found, entry));
    }

    private void runLater(int step, Command command) {
      if (command instanceof PubSubCommand.Publish publish) {
        published.add(new ProgramResult.Message(step, publish));
      } else {
        later.add(new Later(step, command));
      }
      steps.add(new Program.Later());
    }

    private void send() {
      sentMillis = connection.wallMillis();
      var watched = new ArrayList<Program.Watched>(by.watched().size());
      by.watched().forEach((key, fingerprint) -> {
        declared.add(key);
        watched.add(new Program.Watched(new KeyName(key.database(), key.bytes()), fingerprint));
      });
      var work = keys.work(new Program.Transaction(watched, steps), declared, texts, onlyReads, by);
      boolean usesAnyKey = commands.stream().anyMatch(ProgramSteps::usesAnyKey);
      keys.refusalOfSlots(declared).ifPresentOrElse(error -> entry.answer(RespValue.error(error)),
          () -> entry.publishing(published).send(usesAnyKey ? work.onAnyKey() : work, this::onResult, entry::fail));
    }

    private void onResult(ProgramResult result) {
      ScriptCalls.log(result, sentMillis, connection, by);
      boolean isComplete = later.isEmpty() && published.isEmpty() && database == by.database();
      // There are no elements after an error, or after a change of a watched key.
      var elements = isComplete ? Optional.<List<RespValue>>empty() : RespInput.elements(result.reply());
      if (elements.isEmpty()) {
        entry.answer(ProgramReplies.of(result));
        return;
      }
      if (database != by.database()) {
        connection.session().terms(connection.session().terms().withDatabase(database));
      }
      var replies = new ArrayList<>(elements.get());
      for (int i = 0; i < published.size(); i++) {
        replies.set(published.get(i).step(), entry.receivers(i));
      }
      InTurn.run(later.size(), (number, next) -> {
        var it = later.get(number);
        runAlone(true, own -> others.run(it.command, connection, by, own), answer -> {
          replies.set(it.step, counted(answer, by));
          next.run();
        });
      }, () -> entry.answer(RespValue.array(replies)));
    }
  }

  /** A command that finds no memory has that error as its reply. Those before it have run, so EXEC is not refused. */
  private static void runAlone(boolean followsOthers, Consumer<Consumer<RespValue>> command,
      Consumer<RespValue> reply) {
    var exec = Scopes.current();
    var alone = new CommandScope(Scopes.ofThread()) {
      private boolean hasEnded;

      @Override
      public boolean completesTransaction() {
        return followsOthers;
      }

      @Override
      public void resume(Action step) {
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

  /** Commands without keys, or a single one that no program can run. */
  private void runInTurn(List<Command> commands, ClientConnection connection, ConnectionTerms by,
      Consumer<RespValue> reply) {
    var terms = new ConnectionTerms[] {by};
    var replies = new ArrayList<RespValue>();
    InTurn.run(commands.size(),
        (step, next) -> runAlone(step > 0, own -> others.run(commands.get(step), connection, terms[0], own), answer -> {
          if (step == 0 && OutcomeReplies.CLIENT_HAS_LEFT.equals(answer) && connection.isAbandoned()) {
            reply.accept(answer);
            return;
          }
          replies.add(commands.size() == 1 ? answer : counted(answer, by));
          // The connection reads no command before the reply to EXEC. So only this transaction has changed its terms.
          terms[0] = connection.session().terms().withMemory(by.memory());
          next.run();
        }), () -> reply.accept(RespValue.array(replies)));
  }
}
