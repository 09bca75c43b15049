package dev.torc.cluster.path;

import dev.torc.cluster.commit.execution.MergedRun;
import dev.torc.cluster.commit.execution.Need;
import dev.torc.cluster.commit.execution.ValueBlocks;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.AnswerSizes;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Terms;
import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.path.request.KeyRequests;
import dev.torc.cluster.path.request.OutcomeReplies;
import dev.torc.cluster.path.request.ProgramReplies;
import dev.torc.cluster.path.request.ValueReplies;
import dev.torc.cluster.pubsub.notification.KeyEvent;
import dev.torc.cluster.quorum.operation.Refusals;
import dev.torc.commands.CommandInterpreter;
import dev.torc.commands.program.SeededRandom;
import dev.torc.commands.run.CommandInput;
import dev.torc.commands.run.CommandLimits;
import dev.torc.commands.run.Segmentation;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.HashCommand;
import dev.torc.protocol.command.ListCommand;
import dev.torc.protocol.command.SetCommand;
import dev.torc.protocol.command.SortedSetCommand;
import dev.torc.protocol.command.option.Level;
import dev.torc.protocol.resp.RespBuffer;
import dev.torc.protocol.resp.RespEncoder;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs commands on the merged path: the interpreter works on what reads have found, and its writes are plain ones. A
 * command that works too much for the event loop continues aside.
 */
final class MergedCommands {
  private final KeyRequests requests;
  private final CommandInterpreter interpreter;
  private final ValueBlocks blocks;

  MergedCommands(KeyRequests requests, CommandLimits limits, ValueBlocks blocks) {
    this.blocks = blocks;
    this.requests = requests;
    this.interpreter = new CommandInterpreter(limits);
  }

  /**
   * @param otherwise takes over a read, or a write of one key, that finds no room for its data. Nothing is written
   *   then. If it is empty, they get an error
   */
  void run(Command command, ConnectionTerms by, Consumer<RespValue> reply, Optional<Action> otherwise) {
    if (command instanceof DataCommand.Del del) {
      requests.sendAll(del.keys().stream().distinct().map(key -> requests.delete(key, by)).toList(), by, reply,
          outcomes -> RespValue.integer(Arrays.stream(outcomes).filter(ValueReplies::existed).count()));
    } else {
      new Reading(command, by, reply, otherwise).run();
    }
  }

  /** Whether the number of elements decides only about the reply. It does more for a range, a source and a search. */
  private static boolean writesWithoutCount(Command command) {
    return !command.onlyReads() && (command instanceof ListCommand.Push || command instanceof HashCommand
        || command instanceof SetCommand.OfOneKey || command instanceof SetCommand.Move
        || command instanceof SortedSetCommand.Add || command instanceof SortedSetCommand.Rem);
  }

  /** A command that took a source for absent would store too little, or delete its destination. */
  private static boolean needsCertainReads(Command command) {
    return command.onlyReads() || (command.keys().size() > 1 && !writesWithoutCount(command));
  }

  private static long heldBytes(Outcome.Found found) {
    long listed = found.surveys().isEmpty() ? 0 : found.surveys().getFirst().listed().size();
    return KeyRequests.heldBytes(found) + (found.record().elements().size() + listed) * AnswerSizes.ELEMENT_BYTES;
  }

  /** A write of one key reads at its write level. A write of several keys reads at the higher of its two levels. */
  private Terms levelOfReads(Key key, Command command, ConnectionTerms by) {
    var requirement = requests.requirement(key.bytes(), by);
    if (command.onlyReads()) {
      return requirement.read();
    }
    var terms = requirement.write().level() == Level.ANY ? requirement.at(Level.ONE) : requirement.write();
    int replicas = requests.replicas(terms);
    boolean hasOneKey = command.keys().equals(List.of(key.bytes()));
    boolean isWriteHigher = isHigher(requirement.write().level(), requirement.read().level(), replicas);
    return hasOneKey || isWriteHigher ? terms : requirement.read();
  }

  /** A fallback may be empty. So with equal numbers, a level that needs replicas is above one that counts fallbacks. */
  private static boolean isHigher(Level level, Level other, int replicas) {
    int more = level.required(replicas) - other.required(replicas);
    return more > 0 || (more == 0 && other.countsHints() && !level.countsHints() && !level.isLocal());
  }

  /** @param next the first of the writes that is not sent yet */
  private void write(List<MergedRun.Write> writes, int next, CommandInterpreter.Executed executed, ConnectionTerms by,
      Consumer<RespValue> reply) {
    if (next == writes.size()) {
      reply.accept(executed.reply());
      return;
    }
    var write = writes.get(next);
    requests.ask(request(write, by), by, outcome -> {
      if (OutcomeReplies.isError(outcome)) {
        reply.accept(OutcomeReplies.error(next > 0 && outcome instanceof Outcome.Refused refused
            ? new Outcome.Uncertain("the command has written its first key or elements only: " + refused.detail())
            : outcome));
        return;
      }
      boolean hasFurtherPart = next + 1 < writes.size() && writes.get(next + 1).key().equals(write.key());
      if (write instanceof MergedRun.OfElements && !hasFurtherPart) {
        sendEvents(write.key(), executed);
      }
      write(writes, next + 1, executed, by, reply);
    });
  }

  private Request request(MergedRun.Write write, ConnectionTerms by) {
    var name = write.key().bytes();
    return switch (write) {
      case MergedRun.OfKey it when it.content().isTombstone() -> requests.delete(name, by);
      case MergedRun.OfKey it -> requests.put(name, it.content(), false, by);
      case MergedRun.OfElements it ->
        requests
            .writeElements(it.key(), it.type(), it.writes(), it.replaces(), requests.requirement(name, by).write(), by)
            .expiring(it.expiresAtMillis());
    };
  }

  /** A key that has expired is only hidden here. Its event follows when it is deleted. */
  private void sendEvents(Key written, CommandInterpreter.Executed executed) {
    executed.events().stream().filter(event -> event.letter() != 'x' && event.key().name().equals(written.bytes()))
        .map(KeyEvent::of).forEach(requests.events()::send);
  }

  /** The runs of one command, and the reads between them. */
  private final class Reading {
    private final Command command;
    private final ConnectionTerms by;
    private final Consumer<RespValue> reply;
    private final Optional<Action> otherwise;
    private final long nowMillis = requests.loop().wallMillis();
    private final boolean hasFormatSeven = requests.format() > Format.SIXTH;
    /** Each run draws the same numbers, so it needs the same elements. */
    private final long seed = requests.loop().random().nextLong();
    private final MergedRun run = new MergedRun(nowMillis, seed, blocks);
    private long takenBytes;
    private boolean lacksRoom;

    private Reading(Command command, ConnectionTerms by, Consumer<RespValue> reply, Optional<Action> otherwise) {
      this.command = command;
      this.by = by;
      this.reply = reply;
      this.otherwise = otherwise;
    }

    private void run() {
      if (!run.isLong()) {
        interpret().run();
        return;
      }
      var loop = requests.loop();
      var scope = loop.scopes().scope();
      loop.aside(() -> {
        try {
          var next = interpret();
          loop.later(() -> scope.resume(next));
        } catch (RuntimeException | StackOverflowError fault) {
          loop.later(() -> scope.onFault(fault));
        }
      });
    }

    /** Any thread may run it. Returns the next step, for the event loop. */
    private Action interpret() {
      boolean isAside = run.isLong();
      var input = new CommandInput(by.database(), nowMillis, new SeededRandom(seed), false, by.version(),
          hasFormatSeven, Segmentation.NEVER, elements -> {});
      var result = run.run(keyspace -> interpreter.execute(command, keyspace, input));
      if (run.isLong() != isAside) {
        return this::run;
      }
      if (result.isEmpty()) {
        var needs = run.needs();
        return () -> read(needs);
      }
      var executed = isAside ? withEncodedReply(result.get()) : result.get();
      if (executed.isTooLarge() && mayBeOrdered()) {
        return otherwise.isPresent() ? this::giveUp : () -> reply.accept(executed.reply());
      }
      // New items are named by times, and the write must be later than all of them.
      long hlc = run.greatestHlc();
      var writes = run.writes();
      return () -> {
        requests.onSeen(hlc);
        requests.events().onLookups(executed.lookups());
        write(writes, 0, executed, by, reply);
      };
    }

    private CommandInterpreter.Executed withEncodedReply(CommandInterpreter.Executed executed) {
      var encoded = RespBuffer.inPieces();
      RespEncoder.encode(executed.reply(), by.version(), encoded);
      return new CommandInterpreter.Executed(ProgramReplies.of(Bytes.of(encoded.takeWhole())), executed.events(),
          executed.isTooLarge(), executed.rest(), executed.lastIds(), executed.lookups());
    }

    private void read(List<Need.Look> looks) {
      var thresholds = run.thresholds(looks);
      var reads = looks.stream().map(look -> {
        var read = requests.read(look.key(), termsOf(look), look.selected(), by);
        var bound = read.bound().outlining(thresholds.applyAsInt(look));
        return read.with(command.onlyReads() ? bound : bound.ofWrite());
      }).toList();
      long valueBytes = looks.stream().mapToLong(Need.Look::valueBytes).sum();
      by.memory().awaitRoom(valueBytes, () -> gather(looks, reads));
    }

    private void gather(List<Need.Look> looks, List<Request.Read> reads) {
      var outcomes = new Outcome[reads.size()];
      requests.sendEach(reads, by, (outcome, place) -> {
        lacksRoom = lacksRoom || !keeps(outcome);
        outcomes[place] = lacksRoom ? null : outcome;
      }, () -> {
        if (lacksRoom) {
          giveUp();
        } else {
          onOutcomes(looks, outcomes);
        }
      });
    }

    private boolean mayBeOrdered() {
      return command.onlyReads() || command.keys().size() == 1;
    }

    /** Counts the memory of the outcome. A command that cannot give up ends with an error if there is none. */
    private boolean keeps(Outcome outcome) {
      long bytes = outcome instanceof Outcome.Found found ? heldBytes(found) : 0;
      if (otherwise.isEmpty() || !mayBeOrdered()) {
        by.memory().charge(bytes);
      } else if (Refusals.lacksRoom(outcome) || !by.memory().takes(bytes)) {
        return false;
      }
      takenBytes += bytes;
      return true;
    }

    /** A whole pipeline may give up at once, and each reply may be large. Together they would fill the heap. */
    private void giveUp() {
      var memory = by.memory();
      memory.onDropped(takenBytes);
      memory.awaitTurn(() -> memory.awaitRoom(Outlines.PIECE_BYTES, otherwise.orElseThrow()));
    }

    /** A fallback cannot list elements. It has counted for the key's record, so one replica lists them then. */
    private Terms termsOf(Need.Look look) {
      var asked = levelOfReads(look.key(), command, by);
      return asked.level().countsHints() && !(look.selected() instanceof Selected.Ids)
          && !requests.reachesMajority(look.key()) ? asked.at(Level.ONE) : asked;
    }

    private void onOutcomes(List<Need.Look> looks, Outcome[] outcomes) {
      var following = new ArrayList<Need.Look>();
      for (int i = 0; i < outcomes.length; i++) {
        var look = looks.get(i);
        outcomes[i] = needsCertainReads(command) ? ValueReplies.certain(outcomes[i], look.selected()) : outcomes[i];
        if (outcomes[i] instanceof Outcome.Found found) {
          run.onFound(look, found).ifPresent(following::add);
        } else if (look.isCount() && writesWithoutCount(command) && !isLate(look, outcomes[i])) {
          run.onUncounted(look);
        } else {
          reply.accept(OutcomeReplies
              .error(command.onlyReads() ? outcomes[i] : OutcomeReplies.ofWrite(outcomes[i])));
          return;
        }
      }
      if (following.isEmpty()) {
        run();
      } else {
        read(following);
      }
    }

    /** Replicas that are up may answer the write in time. Its reply would then be wrong without a need. */
    private boolean isLate(Need.Look look, Outcome outcome) {
      return Refusals.isLateRead(outcome) && requests.reachesMajority(look.key());
    }
  }
}
