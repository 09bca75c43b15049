package dev.torc.verticles.client.connection;

import dev.torc.cluster.network.message.Spent;
import dev.torc.cluster.path.CommandPath;
import dev.torc.cluster.path.Entrance;
import dev.torc.cluster.path.order.Admission;
import dev.torc.cluster.path.order.KeyOrder;
import dev.torc.cluster.path.order.ReplyHold;
import dev.torc.cluster.path.order.ReplyTurns;
import dev.torc.cluster.path.order.SlotOrder;
import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.path.port.CommandMemory;
import dev.torc.cluster.path.port.CommandScope;
import dev.torc.cluster.path.port.MemoryShare;
import dev.torc.cluster.path.request.CommandCall;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.path.request.OutcomeReplies;
import dev.torc.cluster.path.request.RequestId;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Access;
import dev.torc.protocol.command.BlockingCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.ConnectionCommand;
import dev.torc.protocol.command.ConnectionCommand.ReplyMode;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.KvCommand;
import dev.torc.protocol.command.ServerCommand;
import dev.torc.protocol.command.TransactionCommand;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.protocol.resp.ReplyPipeline;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.memory.CommandQueue;
import dev.torc.verticles.client.memory.InputHold;
import dev.torc.verticles.client.memory.NoRoomException;
import dev.torc.verticles.client.memory.Reservation;
import dev.torc.verticles.client.meter.CommandMeters;
import dev.torc.verticles.client.meter.SlowCommand;
import dev.torc.verticles.loop.ByteBudget;
import dev.torc.verticles.loop.Scopes;
import dev.torc.verticles.loop.TimeShare;
import dev.torc.verticles.time.SystemClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what happens to each command of one client. The command is refused, held until CLIENT PAUSE ends, queued
 * after MULTI, or run. Commands about the connection run at once, and all others in the order that their keys need.
 */
final class CommandDispatch {
  private static final Logger LOG = LoggerFactory.getLogger(CommandDispatch.class);
  private static final long LONGEST_TIMER_MILLIS = 60_000;
  private static final int FEW_WORDS = 64;
  /** With more memory in its transactions, a connection reads no further one before EXEC is answered. */
  private static final long MOST_PIPELINED_BYTES = 1 << 20;

  private final ClientConnection connection;
  private final ClientLoop loop;
  private final ClientSession session;
  private final ReplyPipeline pipeline;
  private final InputHold input;
  private final ReplyHold replies;
  private final ReplyTurns turns;
  private final Listener listener;
  private final Tracker tracker;
  private final KeyOrder order = new KeyOrder();
  private final Entrance entrance;
  private final TimeShare time;
  /** The memory of transactions, and of a command that waits for long. */
  private final Reservation kept;
  private final CommandQueue transaction;
  private final CommandChecks checks;
  /** The part of {@link #kept} that unanswered EXECs hold. They may outlast the connection. */
  private long execBytes;
  /** The keys of all commands in progress. Each key is a request to the coordinator. */
  private int keysInProgress;
  /** A command that waits for the end of CLIENT PAUSE, or for other nodes. Until then nothing else is read. */
  private List<Bytes> held;
  /** Whether that command has waited for the other nodes already. */
  private boolean isCleared;
  /** A command such as SUBSCRIBE that waits for the earlier ones, because they may send messages; null if none does. */
  private List<Bytes> deferred;
  /** The command whose reply comes before the next command is read; null if there is none. */
  private Running awaited;
  /** Whether the awaited command has found nothing, and so has blocked its client. */
  private boolean hasBlocked;
  /** Whether the client has closed its side while it was blocked. */
  private boolean hasLeftBlocked;
  /** The commands whose turn has come while the loop is waking from a pause. */
  private final List<Running> unstarted = new ArrayList<>(0);
  /** Whether the client has left during a pause of this node. */
  private boolean isDropped;
  /** Whether the client sends independent requests, so that commands with an id need not keep their places. */
  private boolean isShared;
  private boolean isClosed;
  private long closedNanos;

  CommandDispatch(ClientConnection connection, ReplyPipeline pipeline, InputHold input, ReplyHold replies,
      Listener listener) {
    this.connection = connection;
    this.loop = connection.loop();
    this.session = connection.session();
    this.pipeline = pipeline;
    this.input = input;
    this.replies = replies;
    this.turns = new ReplyTurns(pipeline);
    this.listener = listener;
    this.tracker = connection.tracker();
    this.entrance = new Entrance(loop.admission(), connection::readOn);
    this.time = new TimeShare(SystemClock::nanos, task -> loop.later(1, task), connection::readOn);
    this.kept = Reservation.forTransaction(loop.memory());
    this.transaction = new CommandQueue(kept);
    this.checks = new CommandChecks(connection, transaction);
  }

  void onClosed() {
    isClosed = true;
    closedNanos = SystemClock.nanos();
    kept.closeExcept(execBytes);
    startHeld();
    turns.close();
  }

  /**
   * A client may send writes and leave without their replies. They still begin for the time of one request, but not
   * after a {@linkplain LoopPauses pause}.
   */
  boolean isAbandoned() {
    return isDropped || (isClosed && (loop.pauses().hasHeldSince(closedNanos)
        || SystemClock.nanos() - closedNanos > 1_000_000 * loop.clients().requestMillis()));
  }

  /** The loop has woken from a pause. */
  void onAwake() {
    if (connection.hasHungUp()) {
      isDropped = true;
      connection.end();
    }
    startHeld();
  }

  private void startHeld() {
    var due = List.copyOf(unstarted);
    unstarted.clear();
    due.forEach(it -> it.resume(it::run));
  }

  /** CLIENT PAUSE blocks a client, so its command and the later ones do not run. */
  void onHungUp() {
    if (held != null) {
      held = null;
      connection.end();
    }
  }

  void onBlocked() {
    hasBlocked = true;
    endDeniedWait();
  }

  /** The rules of a user may change while its command waits for an element. */
  void endDeniedWait() {
    if (awaited != null && !session.identity().isUnrestricted() && BlockingCommand.waits(awaited.command)
        && checks.denial(awaited.words, CommandTable.find(awaited.words)) instanceof Command.Refused refused) {
      loop.clients().blocked().change(all -> all.end(session.id, Optional.of(RespValue.error(refused.error()))));
    }
  }

  /** Whether the next command may be read now. If not, an earlier one must first be answered, or a pause must end. */
  boolean mayTakeNext() {
    return held == null && awaited == null && !pipeline.isFull() && keysInProgress < loop.limits().maxPipelined()
        && !input.isFull() && !time.isUsedUp() && !loop.pauses().holdsCommands()
        && entrance.isOpen() && (deferred == null || order.isIdle());
  }

  /** Whether the next command has been read already. */
  boolean hasDeferred() {
    return deferred != null;
  }

  List<Bytes> takeDeferred() {
    var words = deferred;
    deferred = null;
    return words;
  }

  /**
   * Whether the next command waits for one that may take long, or for the end of a pause. Meanwhile the connection
   * reads on, so that it notices when the client closes it.
   */
  boolean isWaiting() {
    return held != null || loop.pauses().holdsCommands()
        || (awaited != null && CommandHandler.mayWaitLong(awaited.command));
  }

  boolean awaitsAdmission() {
    return !entrance.isOpen();
  }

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
  void onCommand(List<Bytes> sent, long startNanos) {
    var spec = CommandTable.find(sent);
    if (hasLeftBlocked && !endsSession(checks.parse(sent, spec))) {
      // As in Redis. The command could take a job, or rely on a lock that was never granted.
      connection.end();
      return;
    }
    isShared |= OnceRules.sharesConnection(sent, spec);
    // Rights, limits and figures are those of the command in KV.ONCE.
    var once = spec == OnceRules.SPEC && checks.parse(sent, spec) instanceof KvCommand.Once it ? it : null;
    var words = once == null ? sent : once.words();
    spec = once == null ? spec : CommandTable.find(words);
    var calls = loop.meters().of(spec);
    session.began(spec == null ? ClientSession.NO_COMMAND : calls.name());
    var refusal = checks.refusal(words, spec);
    var parsed = refusal == null ? checks.parse(words, spec) : refusal;
    var excess = words.size() <= FEW_WORDS ? null : input.refusal(words.size(), parsed.keys().size());
    if (excess != null) {
      if (parsed instanceof TransactionCommand.Watch watch && !transaction.isOpen()) {
        transaction.onWatch(session.terms.database(), watch.keys(), true);
      }
      refusal = new Command.Refused(excess);
      parsed = refusal;
    }
    if (once != null) {
      parsed = OnceRules.checked(once, spec, parsed, transaction.isOpen(), loop.turn().wallMillis());
      refusal = parsed instanceof Command.Refused ? parsed : refusal;
    }
    if (hold(sent, spec, parsed)) {
      return;
    }
    if (!loop.clients().monitors().isEmpty() && spec != null && !(parsed instanceof Command.Refused)) {
      loop.clients().monitors().onCommand(session, spec, words);
    }
    boolean wasOpen = transaction.isOpen();
    var command = transaction.next(spec == OnceRules.SPEC ? OnceRules.inner(words) : words, parsed,
        refusal == null && CommandChecks.isWellFormed(words, spec));
    var running = new Running(words, command, once, calls, startNanos);
    if (tracker.isOn()) {
      running.tracked = tracker.onCommand(command, transaction.isOpen() || calls.name().startsWith("client|"));
    }
    if (wasOpen && !transaction.isOpen() || command instanceof TransactionCommand.Unwatch) {
      session.watch(Map.of());
    }
    if (!running.isPlain && CommandHandler.isAtOnce(command)) {
      running.runAtOnce();
    } else {
      running.submit(spec);
    }
  }

  /** The Java client cancels a wait by closing its side, and still needs the token of its session. */
  private static boolean endsSession(Command command) {
    return command instanceof KvCommand.SessionToken || command instanceof KvCommand.SessionEnd;
  }

  private boolean hold(List<Bytes> words, CommandSpec spec, Command command) {
    if (!order.isIdle() && CommandHandler.changesMessages(command)) {
      deferred = words;
      return true;
    }
    long millis = loop.clients().mayBePaused() && !connection.isSentinel()
        ? loop.clients().pausedMillis(spec, command, transaction, SystemClock.steadyWallMillis())
        : 0;
    if (millis > 0) {
      held = words;
      loop.later(Math.min(millis, LONGEST_TIMER_MILLIS), connection::onPauseEnd);
    } else if (CommandHandler.changesMessages(command) && !isCleared
        && !loop.handler().mayListen(command, connection, () -> loop.run(() -> onCleared(words)))) {
      held = words;
    }
    isCleared = false;
    return held != null;
  }

  private void onCleared(List<Bytes> words) {
    if (words.equals(held)) {
      isCleared = true;
      connection.onPauseEnd();
    }
  }

  private ReplyMode takeReplyMode() {
    var mode = session.replyMode;
    if (mode == ReplyMode.SKIP) {
      session.replyMode = ReplyMode.ON;
    }
    return mode;
  }

  /**
   * One command from its last byte to its reply. It owns all that the command holds, and {@link #answer} is its only
   * way out: for a result, a refusal and an exception alike.
   */
  private final class Running extends CommandScope implements KeyOrder.Waiting, Entrance.Entrant, CommandMemory {
    private static final long NO_TICKET = -1;

    private final List<Bytes> words;
    private final Command command;
    private final CommandMeters.Calls calls;
    private final InputHold.Part arguments;
    private final ConnectionTerms terms;
    /** Null if it {@link #isPlain}. */
    private final Reservation memory;
    /**
     * A GET or a SET makes nothing but its reply, and is too short to be timed. At the cluster port, its line must know
     * whether replies pile up.
     */
    private final boolean isPlain;
    private long startNanos;
    /** How long it has waited behind earlier commands of the connection. */
    private long waitedNanos;
    private Spent spent = Spent.NOTHING;
    private boolean isQueued;
    private boolean isSent;
    private long ticket = NO_TICKET;
    private ReplyMode mode;
    private KeyOrder.OrderEntry orderEntry;
    /** Null unless it has passed the {@link Entrance}. */
    private Admission.Ticket admitted;
    private boolean isInRun;
    /** The keys that the client may cache. */
    private List<Bytes> tracked = List.of();
    private int keys;
    /** The memory for the reply that the command has got before it read its values. */
    private long readBytes;
    /** Its part of {@link #kept}. */
    private long keptBytes;
    /** Null unless it is an EXEC with many watched keys. */
    private ByteBudget.Share watched;
    private CommandPath path = CommandPath.Unordered.OWN;
    private boolean hasEnded;

    /** @param once null unless the client has given the command an id */
    Running(List<Bytes> words, Command command, KvCommand.Once once, CommandMeters.Calls calls, long startNanos) {
      super(Scopes.ofThread());
      this.words = words;
      this.command = command;
      this.calls = calls;
      this.startNanos = startNanos;
      this.arguments = input.take(words);
      this.isPlain = (command instanceof DataCommand.Get || command instanceof DataCommand.Set)
          && !connection.isClusterClient();
      this.memory = isPlain ? null : Reservation.forWork(loop.memory());
      var own = SlotOrder.terms(command, connection, isPlain ? session.terms : session.terms.withMemory(this));
      this.terms = once == null ? own : own.withRequestId(new RequestId(once, own.identity()));
    }

    /** A command about the connection gets its ticket after it has run, because HELLO changes the form of its reply. */
    void runAtOnce() {
      if (command instanceof ConnectionCommand.ClientReply asked
          && !(asked.mode() == ReplyMode.SKIP && session.replyMode == ReplyMode.OFF)) {
        session.replyMode = asked.mode();
      }
      startNanos = loop.meters().start();
      if (CommandHandler.changesMessages(command)) {
        loop.takeDeliveries();
      }
      time.run(() -> runNow(this::run));
      if (command instanceof ConnectionCommand.Quit) {
        connection.end();
      }
    }

    void submit(CommandSpec spec) {
      takeTicket();
      var named = command.keys();
      keys = named.size();
      keysInProgress += keys;
      loop.sample(named, terms.database());
      path = loop.handler().choose(spec, command, terms);
      boolean isProgram = path instanceof CommandPath.Ordered;
      if (command instanceof TransactionCommand.Exec) {
        keptBytes = transaction.chargedBytes();
        execBytes += keptBytes;
        countWatched();
        awaited = isProgram && kept.bytes() <= MOST_PIPELINED_BYTES ? null : this;
      } else if (!isPlain && CommandHandler.isAwaited(command)) {
        awaited = this;
      }
      orderEntry = order.newEntry(command, isProgram, terms.session().isPresent(), this);
      order.submit(orderEntry);
      isQueued = true;
    }

    @Override
    public boolean mayJoin() {
      return path.mayJoin();
    }

    @Override
    public boolean isWithinSlot() { return terms.slot() != ConnectionTerms.ALL_SLOTS; }

    @Override
    public boolean runsAlone() {
      return terms.requestId().isPresent() && !isShared;
    }

    /** The connection has just given this memory back, but EXEC holds the keys until its reply. */
    private void countWatched() {
      long bytes = terms.watched().isEmpty() ? 0 : ClientSession.bytesToWatch(terms.watched().keySet());
      if (bytes > ByteBudget.LARGE_BYTES) {
        watched = loop.memory().kept().share(() -> {});
        watched.become(bytes);
      }
    }

    private void takeTicket() {
      ticket = pipeline.open(session.version());
      mode = command instanceof ConnectionCommand.ClientReply ? session.replyMode : takeReplyMode();
      // As in Redis, the messages of a subscriber's own command follow its reply.
      if ((!isPlain && CommandHandler.changesMessages(command))
          || (listener.isActive() && !command.onlyReads() && !CommandHandler.mayWaitLong(command))) {
        listener.confirmBy(ticket);
      }
      if (tracker.isOn()) {
        tracker.onTicket(ticket, command);
      }
    }

    @Override
    public void start(boolean asOrdered) {
      isInRun = asOrdered;
      path = asOrdered ? path.inRun() : path;
      if (Entrance.concerns(command, path)) {
        entrance.enter(keys, bytes(), this);
      } else {
        awaitMemory();
      }
    }

    /** Those of its arguments, and of the large values that it reads. */
    private long bytes() {
      long bytes = 0;
      for (int i = 1; i < words.size(); i++) {
        bytes += words.get(i).size();
      }
      return command.onlyReads() ? bytes + replies.knownBytes(command) : bytes;
    }

    @Override
    public void onAdmitted(Admission.Ticket room) {
      admitted = room;
      awaitMemory();
    }

    @Override
    public void onWait() {
      if (admitted != null) {
        admitted.onWait();
      }
    }

    @Override
    public void onLine() {
      if (admitted != null) {
        admitted.giveBack();
      }
    }

    /** An ordered command does not pass one that waits for memory. */
    private void awaitMemory() {
      long read = command instanceof DataCommand.Set
          ? 0
          : path instanceof CommandPath.Ordered ? replies.expectedOfOrdered(command) : replies.expected(command);
      if (read == 0 && !(isInRun && replies.waits())) {
        resume(this::run);
        return;
      }
      replies.start(command, read, () -> {
        readBytes = read;
        resume(this::run);
      }, () -> answer(OutcomeReplies.NO_ROOM));
      watchWaitForRoom();
    }

    @Override
    public void charge(long more) {
      memory.charge(more);
    }

    /** A reply behind an unanswered command cannot leave, so such replies must not pile up. */
    @Override
    public boolean takes(long more) {
      boolean wouldPileUp = memory.bytes() + more > MemoryShare.LARGE_BYTES && replies.isFull()
          && pipeline.awaitsEarlier(ticket);
      return !wouldPileUp && memory.takes(more);
    }

    @Override
    public boolean wouldPileUp() {
      return connection.hasBacklog() && pipeline.awaitsEarlier(ticket);
    }

    @Override
    public void onDropped(long fewer) {
      memory.onDropped(fewer);
    }

    /** A refusal says that nothing was changed. So only a command that reads waits, and no transaction. */
    @Override
    public void awaitRoom(long valueBytes, Action read) {
      if (readBytes > 0 || valueBytes <= MemoryShare.LARGE_BYTES || !command.onlyReads()) {
        read.run();
        return;
      }
      long bytes = replies.toRead(valueBytes);
      replies.resume(bytes, () -> {
        readBytes = bytes;
        resume(read);
      }, () -> answer(OutcomeReplies.NO_ROOM));
      watchWaitForRoom();
    }

    @Override
    public void awaitTurn(Action step) {
      onWait();
      turns.await(ticket, () -> resume(step));
    }

    private void watchWaitForRoom() {
      if (replies.waits()) {
        // Its client may never read the replies that hold the memory.
        onWait();
        connection.watchWait();
      }
    }

    /** A command that may wait for days leaves the memory for which other commands wait. */
    private void run() {
      if (isAbandoned()) {
        answer(OutcomeReplies.CLIENT_HAS_LEFT);
        return;
      }
      if (!unstarted.isEmpty() || (!command.onlyReads() && connection.isHeld())) {
        unstarted.add(this);
        return;
      }
      if (awaited == this && CommandHandler.mayWaitLong(command)) {
        // WAIT holds the writes until its reply, even if the connection drops them later.
        connection.countWrites();
        kept.charge(InputHold.bytesOf(words));
        keptBytes = InputHold.bytesOf(words);
        arguments.release();
      }
      if (isQueued) {
        waitedNanos = SystemClock.nanos() - startNanos;
      }
      if (!tracked.isEmpty()) {
        tracker.onRead(tracked);
      }
      if (!isPlain) {
        AuditLog.onCommand(command, words, connection, terms);
      }
      loop.handler().follow(path, new CommandCall(words, command, connection, terms, this::answer), connection);
    }

    /** A read ends at its next step once its client has left. */
    @Override
    public void resume(Action step) {
      if (isClosed && command.onlyReads()) {
        answer(OutcomeReplies.CLIENT_HAS_LEFT);
      } else if (isPlain && !time.isUsedUp()) {
        runNow(step);
      } else {
        time.submit(() -> runNow(step));
      }
    }

    @Override
    public void onFault(Throwable fault) {
      if (fault instanceof NoRoomException full) {
        answer(full.reply());
        return;
      }
      LOG.error("the command {} of {} ended with an exception", calls.name(), session.address, fault);
      answer(command.onlyReads()
          ? ErrorCode.ERR.error("fault of the node: " + fault)
          : ErrorCode.UNCERTAIN.error("fault of the node: " + fault + "; the command may be applied"));
    }

    @Override
    public void onSent() {
      if (!isSent) {
        isSent = true;
        waitedNanos = SystemClock.nanos() - startNanos;
      }
    }

    @Override
    public void onSpent(Spent ofRequest) {
      spent = spent.max(ofRequest);
    }

    /** Only the first reply counts. */
    private void answer(RespValue reply) {
      if (hasEnded) {
        return;
      }
      hasEnded = true;
      try {
        hasLeftBlocked |= awaited == this && connection.hasHungUp()
            && (hasBlocked || CommandHandler.hasWaited(command, reply));
        if (command instanceof TransactionCommand.Watch watch) {
          transaction.onWatch(terms.database(), watch.keys(), reply instanceof RespValue.Error);
        }
        release();
        if (SentinelRules.endsConnection(reply, connection)) {
          connection.reset();
        }
        send(reply);
      } catch (RuntimeException | StackOverflowError fault) {
        connection.onFault(fault);
      }
    }

    private void release() {
      if (memory != null) {
        memory.close();
      }
      if (admitted != null) {
        admitted.end();
      }
      replies.onRead(readBytes);
      keysInProgress -= keys;
      if (awaited == this) {
        awaited = null;
        hasBlocked = false;
      }
      if (watched != null) {
        watched.close();
      }
      if (keptBytes > 0) {
        execBytes -= command instanceof TransactionCommand.Exec ? keptBytes : 0;
        kept.resize(Math.clamp(isClosed ? execBytes : kept.bytes() - keptBytes, 0L, kept.bytes()));
      }
      arguments.release();
      connection.onReleased();
    }

    private void send(RespValue reply) {
      if (ticket == NO_TICKET) {
        takeTicket();
      }
      if (tracker.isOn() && command instanceof TransactionCommand.Exec exec) {
        tracker.onExecuted(exec);
      }
      if (readBytes > 0) {
        replies.onReply(command, reply);
      }
      var wanted = mode == ReplyMode.ON ? reply : confirmations(reply);
      var given = reply;
      if (wanted == null) {
        connection.skip(ticket);
      } else {
        given = connection.reply(ticket, wanted, command.onlyReads(), readBytes);
      }
      long nanos = loop.meters().record(calls, command, given,
          !isPlain && BlockingCommand.waits(command) ? loop.meters().start() : startNanos);
      if (loop.meters().slowLog().takes(nanos, startNanos + nanos)) {
        logSlow(nanos);
      }
      if (orderEntry != null) {
        orderEntry.done();
      }
      turns.onReply();
    }

    /** A command that waits as long as its client wants is not slow. */
    private void logSlow(long nanos) {
      if (!(command instanceof Command.Refused || CommandHandler.mayWaitLong(command))) {
        boolean usesReplicas = isSent || command.access() != Access.NONE && !(command instanceof ServerCommand);
        loop.meters().slowLog().add(calls.name(), words,
            SlowCommand.Times.of(nanos / 1_000, waitedNanos / 1_000, spent, usesReplicas), session.address,
            session.name(), loop.turn().wallMillis(), startNanos + nanos);
      }
    }
  }

  /** What a client gets of a reply after CLIENT REPLY OFF or SKIP: the confirmations of channels; null for nothing. */
  private static RespValue confirmations(RespValue reply) {
    var parts = reply instanceof RespValue.Array ofTransaction ? ofTransaction.items() : List.of(reply);
    var pushed = parts.stream().filter(part -> part instanceof RespValue.Several several
        && several.replies().getFirst() instanceof RespValue.Push).toList();
    return pushed.isEmpty() ? null : new RespValue.Several(pushed);
  }
}
