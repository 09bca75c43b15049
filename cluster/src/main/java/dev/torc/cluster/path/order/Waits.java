package dev.torc.cluster.path.order;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.path.port.CommandScope;
import dev.torc.cluster.path.port.KeyEvents;
import dev.torc.cluster.path.port.Loop;
import dev.torc.cluster.path.request.CommandCall;
import dev.torc.cluster.path.request.KeyRequests;
import dev.torc.cluster.path.request.OutcomeReplies;
import dev.torc.cluster.path.request.ProgramReplies;
import dev.torc.commands.program.Program;
import dev.torc.commands.program.ProgramResult;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.command.BlockingCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.ListCommand;
import dev.torc.protocol.command.StreamCommand;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/**
 * The blocking commands of one event loop. A command registers for notices of its keys, and then runs like any other
 * ordered command. If it finds nothing, it tries again at the next notice, and once a second.
 *
 * <p>
 * A command that waits ignores a refused attempt, because the nodes that it needs may come back. If an attempt may have
 * removed an element, the command ends with that error.
 */
public final class Waits {
  private static final long NANOS_OF_MILLI = 1_000_000;
  private static final List<String> POPS = List.of("lpop", "rpop", "zpopmin", "zpopmax");

  private final Loop loop;
  private final KeyEvents events;
  private final BlockedClients.Shared blocked;
  private final Lines lines;

  public Waits(KeyRequests requests, BlockedClients.Shared blocked, Lines lines) {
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

  /** Its steps are those of its command. After an exception, it also leaves the lines of its keys. */
  private final class Wait extends CommandScope implements BlockedClients.Command {
    private final CommandScope scope = loop.scopes().scope();
    private final Command command;
    private final ProgramWork first;
    /** Those of the next attempt. */
    private final List<Bytes> words;
    private final CommandCall call;
    private final long startNanos = loop.nanos();
    private BlockedClients.Place place;
    private Action cancelTimer = () -> {};
    private boolean hasWaited;
    private boolean isTrying;
    private boolean hasEnded;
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
      leave(Optional.empty());
      scope.onFault(fault);
    }

    @Override
    public Optional<Bytes> group() {
      return command instanceof StreamCommand.Read read
          ? read.reader().map(StreamCommand.Reader::group)
          : BlockedClients.Command.super.group();
    }

    private void begin() {
      var keys = command instanceof ListCommand.Move
          ? List.of(first.keys().getFirst())
          : List.copyOf(new LinkedHashSet<>(first.keys()));
      place = blocked
          .ask(all -> all.enter(call.by().line(), keys, command.onlyReads() ? List.of() : first.keys(), this));
      events.onAwaited(keys);
      attempt(first);
    }

    private void attemptAgain() {
      attempt(first.with(new Program.Retry(List.copyOf(words))));
    }

    private void attempt(ProgramWork work) {
      isTrying = true;
      lines.enter(call.caller(), call.by(), answer -> finish(Optional.empty(), answer), inLine -> inLine.send(work,
          result -> inLine.leave(() -> onResult(result)), error -> inLine.leave(() -> onError(error))));
    }

    /** The events show whether an element was removed, and whether it was the last one. */
    private void onResult(ProgramResult result) {
      var answer = ProgramReplies.of(result);
      var pop = result.events().stream().filter(event -> POPS.contains(event.name())).findFirst();
      if (pop.isPresent()) {
        var key = call.by().key(pop.get().key().name());
        finish(Optional.of(key), answer);
        if (!result.events().getLast().name().equals("del")) {
          blocked.change(all -> all.onElement(key));
        }
      } else if (answer instanceof RespValue.Error || command instanceof StreamCommand.Read && !isNil(result.reply())) {
        finish(Optional.empty(), answer);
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
      for (int i = 0; i < ids.size(); i++) {
        words.set(words.size() - ids.size() + i, Bytes.of(ids.get(i).toString()));
      }
    }

    private void onError(Outcome error) {
      if (error instanceof Outcome.Refused refused && refused.reason() != Outcome.Reason.UPGRADING
          && (hasWaited || refused.reason().isOfOneNode() || refused.reason() == Outcome.Reason.CONTENTION)) {
        onNothing();
      } else {
        finish(Optional.empty(), OutcomeReplies.error(error));
      }
    }

    /** If the client has left, an element that it got later would be lost. */
    private void onNothing() {
      isTrying = false;
      if (last != null || !call.caller().mayWait()) {
        finish(Optional.empty(), last == null ? nothing() : last);
        return;
      }
      long millis = ((BlockingCommand) command).waitMillis().orElseThrow();
      if (!hasWaited && millis > 0) {
        long leftNanos = Math.min(millis, Long.MAX_VALUE / NANOS_OF_MILLI) * NANOS_OF_MILLI
            - (loop.nanos() - startNanos);
        cancelTimer = loop.after(Math.max(NANOS_OF_MILLI, leftNanos), () -> end(Optional.empty()));
      }
      hasWaited = true;
      if (!blocked.ask(all -> place.onNothing()).isEmpty()) {
        attemptAgain();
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
          finish(Optional.empty(), last);
        }
      });
    }

    private void finish(Optional<Key> taken, RespValue answer) {
      leave(taken);
      call.reply().accept(answer);
    }

    private void leave(Optional<Key> taken) {
      cancelTimer.run();
      if (!hasEnded && place != null) {
        blocked.change(all -> place.leave(taken));
      }
      hasEnded = true;
    }
  }
}
