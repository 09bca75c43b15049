package dev.torc.verticles.client.command;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.message.Format;
import dev.torc.cluster.message.Outcome;
import dev.torc.commands.program.Program;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Access;
import dev.torc.protocol.command.BlockingCommand;
import dev.torc.protocol.command.CollectionCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.EventClasses;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.connection.ClientConnection;
import dev.torc.verticles.client.reply.ProgramReplies;
import dev.torc.verticles.client.request.KeyRequests;
import dev.torc.verticles.client.request.Line;
import dev.torc.verticles.client.request.Lines;
import dev.torc.verticles.client.request.Paths;
import dev.torc.verticles.client.request.ProgramWork;
import dev.torc.verticles.client.session.ConnectionTerms;
import dev.torc.verticles.client.session.KeyspaceScope;
import dev.torc.verticles.loop.CoordinatorShell;
import io.vertx.core.Context;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Sends each command on keys along its path. There is one for each event loop.
 *
 * <ul>
 * <li>A <i>plain</i> command is a read or a write at a quorum: {@link PlainCommands}.
 * <li>An <i>ordered</i> command is a program in the {@link Line} of its connection.
 * <li>A <i>merged</i> command is executed here and written like a plain write. It takes this path at a level without a
 * majority, in the mode MERGE, at SLOPPY without a reachable majority, and until all nodes have format 3.
 * </ul>
 */
public final class KeyCommands {
  /** A plain command with more keys is sent in parts, so it joins no ordered request. */
  private static final int MOST_JOINING_KEYS = 128;
  private static final Optional<String> CROSS_SLOT = Optional.of(Errors.CROSS_SLOT);

  private final KeyRequests requests;
  private final Paths paths;
  private final Supplier<EventClasses> events;
  private final Lines lines;
  private final PlainCommands plain;
  private final MergedCommands merged;
  private final LargeCommands large;
  private final Waits waits;
  private final boolean crossSlot;

  /** Must be called on the event loop. */
  public KeyCommands(NodeState node, CoordinatorShell shell, Context context) {
    this.requests = node.requests(shell);
    this.paths = new Paths(requests);
    this.events = () -> node.view().policies().events();
    this.lines = new Lines(requests, node.notifications(), events, shell.turn(), node.clients().blocked(), context);
    this.plain = new PlainCommands(requests);
    this.merged = new MergedCommands(requests, node.notifications(), node.commandLimits());
    this.large = new LargeCommands(requests, merged);
    this.waits = new Waits(context, node.clients(), node.notifications().arrivals(), lines);
    this.crossSlot = node.config().cluster().crossSlot();
  }

  public KeyRequests requests() {
    return requests;
  }

  public Lines lines() {
    return lines;
  }

  /** Whether this class runs the command. */
  public static boolean accepts(Command command) {
    return command instanceof DataCommand || command instanceof CollectionCommand
        || command instanceof StrongCommand && !(command instanceof StrongCommand.KvCas);
  }

  // ---- the choice of a path

  public boolean isOrdered(Command command, ConnectionTerms by) {
    if (command instanceof DataCommand.Get get) {
      return paths.isStrong(get.key(), true, by);
    }
    if (command instanceof DataCommand.Set set) {
      return paths.isStrong(set.key(), false, by) || reportsNewKeys(command, by);
    }
    if (!accepts(command)) {
      return false;
    }
    return isPlain(command) ? paths.isStrong(command, by) || reportsNewKeys(command, by) : !isMerged(command, by);
  }

  /** A plain write does not know whether its key is new. So it is ordered while that event is wanted. */
  private boolean reportsNewKeys(Command command, ConnectionTerms by) {
    return events.get().sends('n') && command.access() != Access.READ && mayJoin(command, by);
  }

  private boolean isPlain(Command command) {
    return PlainCommands.isPlain(command)
        || command instanceof StrongCommand.Add add && requests.levels().counts(add.key());
  }

  private boolean isMerged(Command command, ConnectionTerms by) {
    return MergedCommands.merges(command)
        && (paths.prefersMerging(command, by) || requests.format() <= Format.SECOND && !paths.isStrong(command, by));
  }

  /** Whether a plain command between two ordered ones may be a part of their request. */
  public boolean mayJoin(Command command, ConnectionTerms by) {
    return PlainCommands.isPlain(command) && command.keys().size() <= MOST_JOINING_KEYS
        && paths.includesMajority(command, by);
  }

  // ---- the paths

  /** Runs a command that is not {@link #isOrdered ordered}. */
  public void run(Command command, ClientConnection connection, ConnectionTerms by, Consumer<RespValue> reply) {
    if (command instanceof DataCommand.Get get) {
      plain.get(get, by, reply, words -> runOnHash(words, command, connection, by, reply));
    } else if (command instanceof DataCommand.Set set) {
      plain.set(set, by, reply);
    } else if (!isRefused(command, connection, by, reply)) {
      if (PlainCommands.isPlain(command) || command instanceof StrongCommand.Add) {
        plain.run(command, by, reply, words -> runOnHash(words, command, connection, by, reply));
      } else {
        merged.run(command, by, reply);
      }
    }
  }

  public void runOrdered(List<Bytes> words, Command command, ClientConnection connection, ConnectionTerms by,
      Consumer<RespValue> reply) {
    if (isRefused(command, connection, by, reply)) {
      return;
    }
    var work = work(words, command, by);
    if (BlockingCommand.waits(command)) {
      waits.begin(words, command, work, connection, by, reply);
      return;
    }
    lines.enter(connection, by, reply, place -> place.send(work, result -> {
      if (result.isTooLarge() || result.rest().isPresent()) {
        large.goOn(new LargeCommands.Call(words, command, work, by, place), result);
      } else {
        place.answer(ProgramReplies.of(result));
      }
    }, error -> onError(command, error, by, place)));
  }

  private void onError(Command command, Outcome error, ConnectionTerms by, Line.Place place) {
    if (error instanceof Outcome.Refused refused && by.requestId().isEmpty() && hasOtherPath(command, refused, by)) {
      runInstead(command, by, place);
    } else {
      place.fail(error);
    }
  }

  /** Nothing of a refused request was applied. A plain command was ordered only to keep its place in the pipeline. */
  private boolean hasOtherPath(Command command, Outcome.Refused refused, ConnectionTerms by) {
    boolean lacksMajority = refused.reason() == Outcome.Reason.READ_LEVEL
        || refused.reason() == Outcome.Reason.WRITE_LEVEL;
    return PlainCommands.isPlain(command)
        ? !paths.isStrong(command, by)
        : lacksMajority && MergedCommands.merges(command) && paths.mayLackMajority(command, by);
  }

  /** The command keeps its place, so later ones wait for it. It cannot enter the line again to ask about a hash. */
  private void runInstead(Command command, ConnectionTerms by, Line.Place place) {
    if (PlainCommands.isPlain(command)) {
      plain.run(command, by, place::answer, words -> merged.run(command, by, place::answer));
    } else {
      merged.run(command, by, place::answer);
    }
  }

  private void runOnHash(List<Bytes> words, Command command, ClientConnection connection, ConnectionTerms by,
      Consumer<RespValue> reply) {
    if (paths.prefersMerging(command, by) || requests.format() <= Format.SECOND) {
      merged.run(command, by, reply);
    } else {
      runOrdered(words, command, connection, by, reply);
    }
  }

  // ---- keys

  private ProgramWork work(List<Bytes> words, Command command, ConnectionTerms by) {
    return work(new Program.Words(words), keys(command, by.database()), Map.of(), command.onlyReads(), by);
  }

  public ProgramWork work(Program.Work program, List<Key> keys, Map<String, Bytes> texts, boolean onlyReads,
      ConnectionTerms by) {
    return new ProgramWork(program, keys, texts, onlyReads, paths.level(keys, onlyReads, by));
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

  private boolean isRefused(Command command, ClientConnection connection, ConnectionTerms by,
      Consumer<RespValue> reply) {
    var refusal = refusalAtPort(command, connection)
        .or(() -> crossSlot ? Optional.empty() : refusalOfSlots(keys(command, by.database())));
    refusal.ifPresent(error -> reply.accept(RespValue.error(error)));
    return refusal.isPresent();
  }

  /** The error if the keys lie in several slots, and {@code cluster.cross-slot} forbids that. */
  public Optional<String> refusalOfSlots(List<Key> keys) {
    return crossSlot || keys.stream().allMatch(key -> key.slot() == keys.getFirst().slot())
        ? Optional.empty()
        : CROSS_SLOT;
  }

  /** Cluster clients have only database 0, as in Redis. */
  public static Optional<String> refusalAtPort(Command command, ClientConnection connection) {
    if (connection.session().scope() != KeyspaceScope.NODE) {
      return Optional.empty();
    }
    return switch (command) {
      case StrongCommand.Move move -> Optional.of(Errors.MOVE_IN_CLUSTER);
      case StrongCommand.Copy copy when copy.database().orElse(0) != 0 -> Optional.of(Errors.DB_INDEX);
      default -> Optional.empty();
    };
  }
}
