package dev.torc.cluster.path;

import dev.torc.cluster.commit.execution.ValueBlocks;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.path.order.Admission;
import dev.torc.cluster.path.order.BlockedClients;
import dev.torc.cluster.path.order.Line;
import dev.torc.cluster.path.order.Lines;
import dev.torc.cluster.path.order.OrderedSizes;
import dev.torc.cluster.path.order.PopReceipts;
import dev.torc.cluster.path.order.ProgramWork;
import dev.torc.cluster.path.order.Waits;
import dev.torc.cluster.path.port.Caller;
import dev.torc.cluster.path.request.CommandCall;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.path.request.KeyRequests;
import dev.torc.cluster.path.request.ProgramReplies;
import dev.torc.commands.program.Program;
import dev.torc.commands.run.CommandLimits;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.BlockingCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Sends each command on keys along the {@link CommandPath} that was chosen for it. There is one for each event loop.
 */
public final class KeyCommands {
  private final KeyRequests requests;
  private final Paths paths;
  private final Lines lines;
  private final PlainCommands plain;
  private final MergedCommands merged;
  private final LargeCommands large;
  private final PopReceipts receipts;
  private final Waits waits;
  private final boolean crossSlot;

  /** @param crossSlot whether the keys of one command may lie in several slots */
  public KeyCommands(KeyRequests requests, BlockedClients.Shared blocked, Admission admission, CommandLimits limits,
      ValueBlocks blocks, boolean crossSlot) {
    this.requests = requests;
    this.paths = new Paths(requests);
    this.lines = new Lines(requests, blocked, admission);
    this.plain = new PlainCommands(requests);
    this.merged = new MergedCommands(requests, limits, blocks);
    this.large = new LargeCommands(requests);
    this.receipts = new PopReceipts(requests);
    this.waits = new Waits(requests, blocked, lines, receipts);
    this.crossSlot = crossSlot;
  }

  public Paths paths() {
    return paths;
  }

  public PopReceipts receipts() {
    return receipts;
  }

  public Lines lines() {
    return lines;
  }

  /** Runs a command that {@link Paths#isOnKeys is on keys}. */
  public void run(CommandCall call, CommandPath path) {
    var refusal = refusalAtPort(call.command(), call.caller());
    if (refusal.isEmpty() && !crossSlot) {
      refusal = refusalOfSlots(keys(call.command(), call.by().database()));
    }
    if (refusal.isPresent()) {
      call.reply().accept(RespValue.error(refusal.get()));
    } else {
      follow(call, path);
    }
  }

  private void follow(CommandCall call, CommandPath path) {
    if (path instanceof CommandPath.Plain it) {
      plain.run(call.command(), call.by(), call.reply(), () -> follow(call, it.onHash()));
    } else if (path instanceof CommandPath.Ordered it) {
      order(call, it);
    } else {
      // An executor reads its own store in pieces. And a removal in parts must see its earlier parts.
      merged.run(call.command(), call.by(), call.reply(),
          Optional.of(() -> order(call, CommandPath.Ordered.ELSE_MERGED)));
    }
  }

  private void order(CommandCall call, CommandPath.Ordered path) {
    var command = call.command();
    var by = call.by();
    var keys = keys(command, by.database());
    var chosen = requests.requirements().mayExceedMajority(by.levels()) && Paths.isBlind(command, call.words())
        ? by.levels().blind()
        : by.levels();
    boolean usesAnyKey = ProgramSteps.usesAnyKey(command);
    var work = new ProgramWork(new Program.Words(call.words()), keys, Collections.emptyMap(), command.onlyReads(),
        usesAnyKey, requests.orderedLevels(chosen, keys, command.onlyReads(), usesAnyKey));
    if (BlockingCommand.waits(command)) {
      waits.begin(call, work);
      return;
    }
    long readBytes = OrderedSizes.knownBytes(command, requests.sizes());
    boolean returnsValues = by.slot() != ConnectionTerms.ALL_SLOTS
        && OrderedSizes.mayReturnValues(command, call.words());
    lines.enter(call.caller(), by, call.reply(),
        entry -> entry.expecting(readBytes, returnsValues).send(work, result -> {
          OrderedSizes.learn(command, result.reply(), requests.sizes());
          if (result.isTooLarge() && path == CommandPath.Ordered.ELSE_PLAIN && command instanceof DataCommand.MSet) {
            onError(call, path, new Outcome.Refused(Outcome.Reason.TOO_LARGE, "it exceeds a batch"), entry);
          } else if (result.isTooLarge() || result.rest().isPresent()) {
            large.goOn(new LargeCommands.Call(call.words(), command, work, by, entry), result);
          } else {
            entry.answer(ProgramReplies.of(result));
          }
        }, error -> {
          if (!large.onError(new LargeCommands.Call(call.words(), command, work, by, entry), error)) {
            onError(call, path, error, entry);
          }
        }));
  }

  /** The command keeps its place, so later ones wait for it. It cannot enter the line again to ask about a hash. */
  private void onError(CommandCall call, CommandPath.Ordered path, Outcome error, Line.LineEntry entry) {
    if (path == CommandPath.Ordered.ELSE_PLAIN && error instanceof Outcome.Refused) {
      plain.run(call.command(), call.by(), entry::answer,
          () -> merged.run(call.command(), call.by(), entry::answer, Optional.empty()));
    } else if (path == CommandPath.Ordered.ELSE_MERGED && error instanceof Outcome.Refused refused
        && (refused.reason() == Outcome.Reason.READ_LEVEL || refused.reason() == Outcome.Reason.WRITE_LEVEL)
        && !keys(call.command(), call.by().database()).stream().allMatch(requests::reachesMajority)) {
      merged.run(call.command(), call.by(), reply -> {
        if (!(reply instanceof RespValue.Error)) {
          requests.onMergedWithoutMajority();
        }
        entry.answer(reply);
      }, Optional.empty());
    } else {
      entry.fail(error);
    }
  }

  /** A script, a transaction or WATCH. */
  public ProgramWork work(Program.Work program, List<Key> keys, Map<String, Bytes> texts, boolean onlyReads,
      ConnectionTerms by) {
    return new ProgramWork(program, keys, texts, onlyReads, !texts.isEmpty(),
        requests.orderedLevels(by.levels(), keys, onlyReads, !(program instanceof Program.Watch)));
  }

  /** The keys that a command names while this database is selected. */
  public static List<Key> keys(Command command, int database) {
    if (command instanceof StrongCommand.Move move && KeyspaceCommand.isDatabase(move.database())) {
      return List.of(Key.of(database, move.key()), Key.of(move.database(), move.key()));
    }
    if (command instanceof StrongCommand.Copy copy && KeyspaceCommand.isDatabase(copy.database().orElse(-1))) {
      return List.of(Key.of(database, copy.from()), Key.of(copy.database().getAsInt(), copy.to()));
    }
    var names = command.keys();
    var keys = new ArrayList<Key>(names.size());
    for (int i = 0; i < names.size(); i++) {
      keys.add(Key.of(database, names.get(i)));
    }
    return keys;
  }

  /** The error if the keys lie in several slots, and {@code cluster.cross-slot} forbids that. */
  public Optional<String> refusalOfSlots(List<Key> keys) {
    return crossSlot || keys.stream().allMatch(key -> key.slot() == keys.getFirst().slot())
        ? Optional.empty()
        : Optional.of(Errors.CROSS_SLOT);
  }

  /** Cluster clients have only database 0, as in Redis. */
  public static Optional<String> refusalAtPort(Command command, Caller caller) {
    if (!caller.isClusterClient()) {
      return Optional.empty();
    }
    return switch (command) {
      case StrongCommand.Move move -> Optional.of(Errors.MOVE_IN_CLUSTER);
      case StrongCommand.Copy copy when copy.database().orElse(0) != 0 -> Optional.of(Errors.DB_INDEX);
      default -> Optional.empty();
    };
  }
}
