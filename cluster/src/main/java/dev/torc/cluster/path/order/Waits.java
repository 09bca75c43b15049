package dev.torc.cluster.path.order;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.path.port.CommandScope;
import dev.torc.cluster.path.port.KeyEvents;
import dev.torc.cluster.path.port.Loop;
import dev.torc.cluster.path.request.CommandCall;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.path.request.KeyRequests;
import dev.torc.cluster.path.request.OutcomeReplies;
import dev.torc.cluster.path.request.ProgramReplies;
import dev.torc.cluster.path.request.RequestId;
import dev.torc.commands.program.Program;
import dev.torc.commands.program.ProgramResult;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.command.BlockingCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.ListCommand;
import dev.torc.protocol.command.StreamCommand;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The blocking commands of one event loop. A command registers for notices of its keys, and then runs like any other
 * ordered command. If it finds nothing, it tries again at the next notice, and once a second.
 *
 * <p>
 * A busy queue always has an element. So a pop or XREAD of a key whose last one has not waited registers only after it
 * has found nothing, and then tries again. Until then, no node sends notices for it.
 *
 * <p>
 * A command that waits ignores a refused attempt, because the nodes that it needs may come back. If an attempt may have
 * removed an element, the command ends with that error, unless {@link PopReceipts} returns the element. It gives no
 * other reply while that is open. A repetition of KV.ONCE ignores no refusal, because only the replicas know whether
 * the earlier attempt has removed an element.
 */
public final class Waits {
  private static final long NANOS_OF_MILLI = 1_000_000;
  /** The first command of a line checks its key within this time. */
  private static final long POLL_MILLIS = 1_000;
  /** A command that has lost elements to others for this time takes a {@link Precedence}. */
  private static final long OVERTAKEN_NANOS = 200 * NANOS_OF_MILLI;
  private static final long NOTICE_NANOS = 50 * NANOS_OF_MILLI;
  private static final int MOST_STOCKED = 256;
  private static final int LONGEST_STOCKED_BYTES = 1 << 10;
  private static final Bytes OF_LISTS = Bytes.of("\0list");
  private static final Bytes OF_SORTED_SETS = Bytes.of("\0zset");
  private static final List<String> POPS = List.of("lpop", "rpop", "zpopmin", "zpopmax");

  private final Loop loop;
  private final KeyEvents events;
  private final BlockedClients.Shared blocked;
  private final Lines lines;
  private final PopReceipts receipts;

  /** The keys whose last pop or XREAD on this loop has not waited. */
  private final Set<Key> stocked = new LinkedHashSet<>();

  public Waits(KeyRequests requests, BlockedClients.Shared blocked, Lines lines, PopReceipts receipts) {
    this.receipts = receipts;
    this.loop = requests.loop();
    this.events = requests.events();
    this.blocked = blocked;
    this.lines = lines;
  }

  /** @param first the program of the first attempt */
  public void begin(CommandCall call, ProgramWork first) {
    var wait = new Wait(call, first);
    wait.resume(wait::begin);
  }

  /**
   * Only the first reader of a line polls. No notice says that an entry has become idle, so CLAIM has its own lines.
   */
  private static Bytes lineOf(StreamCommand.Reader reader) {
    return reader.claimIdleMillis().isEmpty()
        ? reader.group()
        : Bytes.of(new ByteWriter(32).u8(0).i64(reader.claimIdleMillis().getAsLong()).bytes(reader.group()).toArray());
  }

  private void onStocked(Key key) {
    if (key.bytes().size() <= LONGEST_STOCKED_BYTES && stocked.add(key) && stocked.size() > MOST_STOCKED) {
      stocked.remove(stocked.iterator().next());
    }
  }

  /** Its steps are those of its command. After an exception, it also leaves the lines of its keys. */
  private final class Wait extends CommandScope implements BlockedClients.Command {
    private final CommandScope scope = loop.scopes().scope();
    private final Command command;
    private final ProgramWork first;
    /** Those of the next attempt. */
    private final List<Bytes> words;
    private final CommandCall call;
    private final long startNanos = loop.nanos();
    /** Null until the command has registered. */
    private BlockedClients.KeyWaiter waiter;
    /** Null unless it is an XREAD that has registered. */
    private StreamReaders.Reader reader;
    /** The ids after which an XREAD has found nothing; empty before. */
    private List<StreamId> lastIds = List.of();
    /** The error of an attempt whose element is being returned; null if there is none. */
    private RespValue doubt;
    private Action cancelTimer = () -> {};
    private boolean hasWaited;
    private boolean isTrying;
    private boolean hasEnded;
    private OptionalLong overtakenSinceNanos = OptionalLong.empty();
    private boolean hasPrecedence;
    /** The reply if the present attempt finds nothing; null if the command then waits on. */
    private RespValue last;

    private Wait(CommandCall call, ProgramWork first) {
      super(loop.scopes());
      this.call = call;
      this.command = call.command();
      this.words = new ArrayList<>(call.words());
      this.first = first;
    }

    @Override
    public void resume(Action step) {
      scope.resume(() -> runNow(step));
    }

    @Override
    public void onFault(Throwable fault) {
      leave(Optional.empty(), false);
      scope.onFault(fault);
    }

    @Override
    public Optional<Bytes> group() {
      return command instanceof StreamCommand.Read read
          ? read.reader().map(Waits::lineOf)
          : Optional.of(command instanceof ListCommand ? OF_LISTS : OF_SORTED_SETS);
    }

    /** A repetition of KV.ONCE looks for the kept reply at the replicas of the same keys. */
    @Override
    public boolean maySelect() {
      return !(command instanceof StreamCommand) && call.by().requestId().isEmpty();
    }

    private void begin() {
      if (expectsStock()) {
        attempt(first);
        return;
      }
      register();
      if (mayWaitUntried() && blocked.ask(all -> waiter.followsIdleOnes())) {
        onNothing();
      } else if (command instanceof StreamCommand.Read read && read.reader().isPresent()
          && call.by().requestId().isPresent()) {
        markSeen(read.reader().get(), read.keys());
      } else {
        attempt(first);
      }
    }

    /** It must not pass a client that waits. */
    private boolean expectsStock() {
      return (!(command instanceof StreamCommand) || group().isEmpty()) && !Collections.disjoint(stocked, first.keys())
          && !blocked.ask(all -> first.keys().stream().anyMatch(all::hasWaiter));
    }

    private void register() {
      var keys = command instanceof ListCommand.Move
          ? List.of(first.keys().getFirst())
          : List.copyOf(new LinkedHashSet<>(first.keys()));
      waiter = blocked
          .ask(all -> all.enter(call.by().line(), keys, loop.wallMicros(), this));
      events.onAwaited(keys);
      if (command instanceof StreamCommand.Read read && read.reader().isEmpty()) {
        reader = blocked.ask(all -> all.readers().enter(keys, loop.wallMicros(), this::onDelivered));
        events.onFollowed(keys, reader.number);
      }
    }

    private void onDelivered() {
      loop.later(() -> resume(() -> {
        if (!hasEnded && !isTrying) {
          delivered().ifPresent(this::finish);
        }
      }));
    }

    /** The reply from the entries that other nodes have sent. */
    private Optional<RespValue> delivered() {
      return lastIds.isEmpty() || reader == null
          ? Optional.empty()
          : blocked.ask(all -> reader.take((StreamCommand.Read) command, lastIds));
    }

    /** A pop that waits long enough can leave it to the first of its lines to check the keys. */
    private boolean mayWaitUntried() {
      long millis = ((BlockingCommand) command).waitMillis().orElseThrow();
      return (millis == 0 || millis >= POLL_MILLIS) && !(command instanceof StreamCommand)
          && !isRepeated() && lines.isIdle(call.caller(), call.by());
    }

    private boolean isRepeated() { return call.by().requestId().filter(RequestId::isRepeated).isPresent(); }

    /**
     * The first attempt of XREADGROUP writes the time of its consumer. Replicas would keep its empty reply for the id
     * of KV.ONCE. So a read of pending entries, without the id, writes that time.
     */
    private void markSeen(StreamCommand.Reader reader, List<Bytes> streams) {
      var read = new ArrayList<>(
          List.of(words.getFirst(), Bytes.of("GROUP"), reader.group(), reader.consumer(), Bytes.of("STREAMS")));
      read.addAll(streams);
      read.addAll(Collections.nCopies(streams.size(), Bytes.of(StreamId.LAST.previous().orElseThrow().toString())));
      isTrying = true;
      lines.enter(call.caller(), ConnectionTerms.fresh(call.by().line()).withDatabase(call.by().database())
          .withIdentity(call.by().identity()), answer -> attemptAgain(),
          inLine -> inLine
              .send(first.with(new Program.Words(read)), result -> inLine.answer(RespValue.OK), inLine::fail));
    }

    private void attemptAgain() {
      var keys = waiter.isSelective() ? blocked.ask(all -> waiter.select()) : List.<Key>of();
      var sent = keys.isEmpty()
          ? List.copyOf(words)
          : CommandTable.find(words).keys().replaced(words, keys.stream().map(Key::bytes).toList());
      attempt(first.with(new Program.Retry(sent), keys.isEmpty() ? first.keys() : keys));
    }

    private void attempt(ProgramWork work) {
      isTrying = true;
      if (call.caller().mayHaveLeft()) {
        loop.after(NOTICE_NANOS, () -> resume(call.caller().mayWait() ? () -> attempt(work) : this::onLeft));
        return;
      }
      var receipt = receipts.issue(call, work.program() instanceof Program.Retry it ? it.words() : call.words());
      lines.enter(call.caller(), call.by(), answer -> finish(answer), inLine -> {
        receipt.ifPresent(it -> inLine.identify(new RequestId(it.id(), it.deadlineMillis(), false)));
        inLine.keepingResult().send(work, result -> inLine.leave(() -> {
          receipt.ifPresent(call.caller().isClosed() ? receipts::redeem : receipts::withdraw);
          onResult(result);
        }), error -> inLine.leave(() -> onError(error, receipt)));
      });
    }

    private void onLeft() {
      if (isRepeated()) {
        finish(OutcomeReplies.error(new Outcome.Uncertain("an earlier attempt may be applied; this one did not run")));
      } else {
        onNothing();
      }
    }

    /** The events show whether an element was removed, and whether it was the last one. */
    private void onResult(ProgramResult result) {
      var answer = ProgramReplies.of(result);
      for (var event : result.events()) {
        if (POPS.contains(event.name())) {
          var key = call.by().key(event.key().name());
          if (!hasWaited) {
            onStocked(key);
          }
          leave(Optional.of(key), !result.events().getLast().name().equals("del"));
          call.reply().accept(answer);
          return;
        }
      }
      if (answer instanceof RespValue.Error || command instanceof StreamCommand.Read && !isNil(result.reply())) {
        if (!hasWaited && group().isEmpty()) {
          first.keys().forEach(Waits.this::onStocked);
        }
        finish(delivered().orElse(answer));
      } else if (call.by().requestId().filter(RequestId::hasFinalReply).isPresent()) {
        // The replicas keep this reply for the id. A wait would get nothing, and take the notices of other clients.
        finish(nothing());
      } else {
        replaceIds(result.lastIds());
        onNothing();
      }
    }

    private static boolean isNil(Bytes reply) {
      return reply.at(0) == '_' || reply.at(1) == '-';
    }

    /** The {@code $} of XREAD stands for the last id at its first attempt. */
    private void replaceIds(List<StreamId> ids) {
      lastIds = ids;
      for (int i = 0; i < ids.size(); i++) {
        words.set(words.size() - ids.size() + i, Bytes.of(ids.get(i).toString()));
      }
    }

    private void onError(Outcome error, Optional<PopReceipts.Receipt> receipt) {
      if (receipt.isPresent() && error instanceof Outcome.Uncertain) {
        onDoubt(OutcomeReplies.error(error), receipt.get());
        return;
      }
      receipt.ifPresent(receipts::withdraw);
      if (error instanceof Outcome.Refused refused && refused.reason() != Outcome.Reason.UPGRADING && !isRepeated()
          && (hasWaited || refused.reason().isOfOneNode() || refused.reason() == Outcome.Reason.CONTENTION)) {
        onNothing();
      } else {
        finish(OutcomeReplies.error(error));
      }
    }

    private void onDoubt(RespValue error, PopReceipts.Receipt receipt) {
      doubt = error;
      call.caller().onBlocked();
      receipts.redeem(receipt, isResolved -> resume(() -> {
        doubt = null;
        if (!hasEnded && isResolved) {
          onNothing();
        } else if (!hasEnded) {
          finish(error);
        }
      }));
      endDoubtIfLeaving();
    }

    /** A connection that is about to close does not wait for the element. It is still returned, if that is possible. */
    private void endDoubtIfLeaving() {
      if (!hasEnded && doubt != null && !call.caller().mayWait()) {
        finish(doubt);
      }
    }

    /** If the client has left, an element that it got later would be lost. */
    private void onNothing() {
      isTrying = false;
      call.caller().onBlocked();
      var entries = delivered();
      if (entries.isPresent()) {
        finish(entries.get());
        return;
      }
      first.keys().forEach(stocked::remove);
      if (last != null || !call.caller().mayWait()) {
        finish(last == null ? nothing() : last);
        return;
      }
      if (waiter == null) {
        register();
        attemptAgain();
        return;
      }
      long millis = ((BlockingCommand) command).waitMillis().orElseThrow();
      if (!hasWaited && millis > 0) {
        long leftNanos = Math.min(millis, Long.MAX_VALUE / NANOS_OF_MILLI) * NANOS_OF_MILLI
            - (loop.nanos() - startNanos);
        cancelTimer = loop.after(Math.max(NANOS_OF_MILLI, leftNanos), () -> end(Optional.empty()));
      }
      hasWaited = true;
      askForPrecedence();
      if (!blocked.ask(all -> waiter.onNothing()).isEmpty()) {
        attemptAgain();
      }
    }

    private void askForPrecedence() {
      if (group().isPresent() && blocked.ask(all -> waiter.expectsElement())) {
        overtakenSinceNanos = OptionalLong.of(overtakenSinceNanos.orElse(loop.nanos()));
        hasPrecedence = loop.nanos() - overtakenSinceNanos.getAsLong() >= OVERTAKEN_NANOS;
      }
      if (hasPrecedence) {
        events.onOvertaken(waiter.precedence(true));
      }
    }

    private RespValue nothing() {
      return command instanceof ListCommand.Move move ? move.nothing() : RespValue.NIL_ARRAY;
    }

    @Override
    public void onElements(List<Key> some) {
      loop.later(() -> resume(() -> {
        if (!hasEnded && !isTrying) {
          attemptAgain();
        }
      }));
    }

    /** If the command has just removed an element, that is its reply. */
    @Override
    public void end(Optional<RespValue> error) {
      loop.later(() -> {
        last = error.orElse(nothing());
        if (!hasEnded && !isTrying) {
          finish(last);
        }
        endDoubtIfLeaving();
      });
    }

    private void finish(RespValue answer) {
      leave(Optional.empty(), false);
      call.reply().accept(answer);
    }

    private void leave(Optional<Key> taken, boolean hasMore) {
      cancelTimer.run();
      if (!hasEnded && reader != null) {
        blocked.change(all -> reader.leave());
      }
      if (!hasEnded && waiter != null) {
        var changed = command instanceof ListCommand.Move ? first.keys() : List.<Key>of();
        blocked.change(all -> waiter.leave(taken, hasMore, changed));
        if (hasPrecedence) {
          events.onOvertaken(waiter.precedence(false));
        }
      }
      hasEnded = true;
    }
  }
}
