package dev.torc.verticles.client.connection;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Access;
import dev.torc.protocol.command.BlockingCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.ConnectionCommand;
import dev.torc.protocol.command.ConnectionCommand.ReplyMode;
import dev.torc.protocol.command.Errors;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.command.table.CommandSpec;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.protocol.resp.ReplyPipeline;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.memory.InputHold;
import dev.torc.verticles.client.memory.ReplyHold;
import dev.torc.verticles.client.reply.OutcomeReplies;
import dev.torc.verticles.time.SystemClock;
import java.util.List;
import java.util.function.Consumer;

/**
 * Decides what happens to each command of one client. The command is refused, held until CLIENT PAUSE ends, queued
 * after MULTI, or run. Commands about the connection run at once, and all others in the order that their keys need.
 */
final class CommandDispatch {
  private static final long LONGEST_TIMER_MILLIS = 60_000;
  private static final List<String> WHILE_LISTENING = List.of("subscribe", "psubscribe", "ssubscribe", "unsubscribe",
      "punsubscribe", "sunsubscribe", "ping", "quit", "reset");

  private final ClientConnection connection;
  private final ClientLoop loop;
  private final ClientSession session;
  private final ReplyPipeline pipeline;
  private final InputHold input;
  private final ReplyHold replies;
  private final Listener listener;
  private final KeyOrder order = new KeyOrder();
  private final CommandQueue transaction = new CommandQueue();
  /** The keys of all commands in progress. Each key is a request to the coordinator. */
  private int keysInProgress;
  /** A command that waits for the end of CLIENT PAUSE; until then nothing else is read. */
  private List<Bytes> held;
  private boolean awaitsCommand;

  CommandDispatch(ClientConnection connection, ReplyPipeline pipeline, InputHold input, ReplyHold replies,
      Listener listener) {
    this.connection = connection;
    this.loop = connection.loop();
    this.session = connection.session();
    this.pipeline = pipeline;
    this.input = input;
    this.replies = replies;
    this.listener = listener;
  }

  /** Whether the next command may be read now. If not, an earlier one must first be answered, or a pause must end. */
  boolean mayTakeNext() {
    return held == null && !awaitsCommand && !pipeline.isFull() && keysInProgress < loop.limits().maxPipelined();
  }

  /**
   * Whether the next command waits until this one has ended. Meanwhile the connection reads on, so that it notices when
   * the client closes it.
   */
  boolean isWaiting() { return awaitsCommand; }

  /** Whether a command waits for the end of CLIENT PAUSE. */
  boolean isHeld() { return held != null; }

  /** Called when CLIENT PAUSE may have ended. Returns whether a command has waited for it. */
  boolean onPauseEnd() {
    if (held == null) {
      return false;
    }
    var words = held;
    held = null;
    onCommand(words, loop.meters().start());
    return true;
  }

  /** @param startNanos when the connection began to read this command and those that came with it */
  void onCommand(List<Bytes> words, long startNanos) {
    var spec = CommandTable.find(words);
    var calls = loop.meters().of(spec);
    session.lastCommand = spec == null ? ClientSession.NO_COMMAND : calls.name();
    var refusal = session.identity.isUnrestricted() ? null : refusal(words, spec);
    if (refusal == null && connection.mayOnlyListen() && spec != null && !WHILE_LISTENING.contains(spec.name())) {
      refusal = new Command.Refused(Errors.whileListening(spec.name()));
    }
    var parsed = refusal == null ? loop.parser().parse(words) : refusal;
    if (hold(words, spec, parsed)) {
      return;
    }
    var command = transaction.next(words, parsed,
        refusal == null && spec != null && spec.accepts(words.size()));
    if (command instanceof ConnectionCommand.ClientReply mode
        && !(mode.mode() == ReplyMode.SKIP && session.replyMode == ReplyMode.OFF)) {
      session.replyMode = mode.mode();
    }
    if (CommandHandler.isAtOnce(command)) {
      runAtOnce(command, calls, loop.meters().start());
      return;
    }
    long ticket = pipeline.open(session.version);
    awaitsCommand = CommandHandler.isAwaited(command);
    var mode = takeReplyMode();
    var terms = session.terms;
    var claim = new KeyOrder.Claim[1];
    long written = input.onCommand();
    var keys = command.keys();
    keysInProgress += keys.size();
    loop.sample(command, terms.database());
    long read = command.access() == Access.WRITE ? 0 : replies.expected(keys);
    Consumer<RespValue> answer = reply -> {
      claim[0].done();
      awaitsCommand = awaitsCommand && !CommandHandler.isAwaited(command);
      keysInProgress -= keys.size();
      loop.meters().record(calls, command, reply, BlockingCommand.waits(command) ? loop.meters().start() : startNanos);
      connection.reply(ticket, reply, mode);
      if (written > 0) {
        connection.onWritten(written);
      }
    };
    Runnable start = read == 0
        ? () -> loop.handler().run(words, command, connection, terms, answer)
        : () -> replies.start(read, () -> loop.handler().run(words, command, connection, terms, reply -> {
          replies.onRead(read);
          answer.accept(reply);
        }), () -> answer.accept(OutcomeReplies.NO_ROOM));
    claim[0] = order.claim(command, terms.session().isPresent(), start);
    order.submit(claim[0]);
  }

  /** The answer to a command that the client may not run; null if it may. Other errors come first, as in Redis. */
  private Command refusal(List<Bytes> words, CommandSpec spec) {
    if (!session.identity.isKnown()) {
      boolean isRefused = spec != null && spec.accepts(words.size()) && !spec.flags().contains("no_auth");
      return isRefused ? new Command.Refused(Errors.NO_AUTH) : null;
    }
    if (spec == null || !spec.accepts(words.size())) {
      return null;
    }
    var moment = transaction.isOpen() ? AclLog.Moment.MULTI : AclLog.Moment.TOPLEVEL;
    return connection.denial(spec, words, moment).map(denial -> new Command.Refused(denial.error(spec))).orElse(null);
  }

  private boolean hold(List<Bytes> words, CommandSpec spec, Command command) {
    long millis = loop.clients().mayBePaused()
        ? loop.clients().pausedMillis(spec, command, SystemClock.wallMillis())
        : 0;
    if (millis > 0) {
      held = words;
      loop.later(Math.min(millis, LONGEST_TIMER_MILLIS), connection::onPauseEnd);
    }
    return millis > 0;
  }

  /**
   * Commands about the connection itself run in the order in which they were sent, because HELLO changes the form of
   * later replies.
   */
  private void runAtOnce(Command command, CommandMeters.Calls calls, long startNanos) {
    loop.handler().run(command, connection, session.terms, reply -> {
      long ticket = pipeline.open(session.version);
      if (command instanceof PubSubCommand.Subscribe) {
        listener.confirmBy(ticket);
      }
      loop.meters().record(calls, command, reply, startNanos);
      connection.reply(ticket, reply,
          command instanceof ConnectionCommand.ClientReply ? session.replyMode : takeReplyMode());
    });
    if (command instanceof ConnectionCommand.Quit) {
      connection.end();
    }
  }

  private ReplyMode takeReplyMode() {
    var mode = session.replyMode;
    if (mode == ReplyMode.SKIP) {
      session.replyMode = ReplyMode.ON;
    }
    return mode;
  }
}
