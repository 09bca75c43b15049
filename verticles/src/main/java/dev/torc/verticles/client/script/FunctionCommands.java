package dev.torc.verticles.client.script;

import dev.torc.cluster.data.key.CodeKeys;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.message.ChosenLevels;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.path.port.Caller;
import dev.torc.cluster.path.port.CommandScope;
import dev.torc.cluster.path.port.Requests;
import dev.torc.cluster.path.request.OutcomeReplies;
import dev.torc.cluster.quorum.requirement.Requirements;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.FunctionCommand;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.GlobMatcher;
import dev.torc.protocol.command.option.Level;
import dev.torc.protocol.rdb.DumpPayload;
import dev.torc.protocol.resp.RespMap;
import dev.torc.protocol.resp.RespValue;
import dev.torc.script.FunctionLibraries;
import dev.torc.script.FunctionLibrary;
import dev.torc.script.ScriptException;
import dev.torc.script.code.CodeLimit;
import dev.torc.script.host.ScriptFlag;
import dev.torc.verticles.loop.Scopes;
import io.vertx.core.Context;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * FUNCTION and its relatives. The cluster keeps all libraries in one record that no client sees, and each change is a
 * compare-and-set. Each node reads the record after a change, once a second, and before it says that a function does
 * not exist.
 */
final class FunctionCommands {
  private static final Key RECORD = CodeKeys.LIBRARIES;
  private static final int MOST_ATTEMPTS = 20;
  private static final long HELD_POLL_MILLIS = 50;
  private static final RespValue BUSY = ErrorCode.BUSY.error("too many scripts are waiting");
  /** The only edit that may drop libraries which this node cannot load. */
  private static final UnaryOperator<FunctionLibraries> FLUSH = known -> FunctionLibraries.NONE;

  private final Functions functions;
  private final ScriptThreads threads;
  private final Requests requests;
  private final Requirements requirements;
  private final Context context;
  private final int maxBytes;
  private final ScriptReads<StoredRecord> reads = new ScriptReads<>((name, next, failed) -> fetch(next, failed));
  /** Only the first one runs, because a change holds copies of all libraries. */
  private final Deque<Change> changes = new ArrayDeque<>();

  /**
   * @param context the event loop
   * @param maxBytes the greatest size of a value, and so of all libraries together
   */
  FunctionCommands(Functions functions, ScriptThreads threads, Requests requests, Requirements requirements,
      Context context, int maxBytes) {
    this.functions = functions;
    this.threads = threads;
    this.requests = requests;
    this.requirements = requirements;
    this.context = context;
    this.maxBytes = maxBytes;
  }

  /** A cluster client sends each change to all nodes, so it may be applied already. */
  void run(FunctionCommand command, Caller caller, Consumer<RespValue> reply) {
    boolean isBroadcast = caller.isClusterClient();
    switch (command) {
      case FunctionCommand.Call call -> throw new IllegalArgumentException("a program runs it");
      case FunctionCommand.Load load -> {
        var name = new String[1];
        change(known -> {
          var library = functions.load(load.code(), CodeLimit.NEW);
          name[0] = library.name();
          boolean mayExist = load.replaces() || isBroadcast;
          return mayExist && holds(known, library) ? known : known.with(library, load.replaces(), functions.limit());
        }, () -> RespValue.bulk(name[0]), caller, reply);
      }
      case FunctionCommand.Delete delete -> {
        var name = delete.library().text();
        change(known -> isBroadcast && known.library(name).isEmpty() ? known : known.delete(name), caller, reply);
      }
      case FunctionCommand.Flush flush -> change(FLUSH, caller, reply);
      case FunctionCommand.Restore restore -> change(known -> restored(restore, known, isBroadcast), caller, reply);
      case FunctionCommand.Libraries asked -> read(reply, known -> known.report(all -> listed(all, asked)));
      case FunctionCommand.Dump dump -> read(reply, known -> RespValue.bulk(known.dump()));
      case FunctionCommand.Stats stats -> read(reply, known -> known.report(FunctionCommands::stats));
      case FunctionCommand.Kill kill -> throw new IllegalArgumentException("the interpreter answers it");
    }
  }

  void readStored(Runnable then) {
    refresh(error -> then.run(), record -> then.run());
  }

  /** Finds the function of a call that is allowed. */
  void find(FunctionCommand.Call call, Consumer<FunctionLibraries.Found> next, Consumer<RespValue> failed) {
    functions.known().libraries().find(call.function()).ifPresentOrElse(found -> check(call, found, next, failed),
        () -> refresh(failed, record -> functions.known().libraries().find(call.function()).ifPresentOrElse(
            found -> check(call, found, next, failed),
            () -> failed.accept(functions.known().report(all -> RespValue.error(Errors.FUNCTION_NOT_FOUND))))));
  }

  private static void check(FunctionCommand.Call call, FunctionLibraries.Found found,
      Consumer<FunctionLibraries.Found> next, Consumer<RespValue> failed) {
    if (call.error().isPresent()) {
      failed.accept(RespValue.error(call.error().get()));
    } else if (call.isReadOnly() && !found.function().flags().contains(ScriptFlag.NO_WRITES)) {
      failed.accept(RespValue.error(Errors.SCRIPT_WRITES));
    } else {
      next.accept(found);
    }
  }

  // ---- the record

  private void read(Consumer<RespValue> reply, Function<Functions.Known, RespValue> made) {
    refresh(reply, record -> reply.accept(made.apply(functions.known())));
  }

  /** @param next gets the record when this node knows its libraries */
  private void refresh(Consumer<RespValue> failed, Consumer<StoredRecord> next) {
    reads.read(RECORD.bytes(), next, failed);
  }

  private void fetch(Consumer<StoredRecord> next, Consumer<RespValue> failed) {
    long read = functions.nextRead();
    requests.request(requirements.read(RECORD, Level.QUORUM, Selected.NONE), outcome -> {
      if (!(outcome instanceof Outcome.Found found)) {
        failed.accept(OutcomeReplies.error(outcome));
      } else if (functions.confirms(stored(found.record()), read)) {
        next.accept(found.record());
      } else {
        threads.submit(context, () -> {
          functions.learn(stored(found.record()), read, maxBytes);
          return () -> next.accept(found.record());
        }, () -> failed.accept(BUSY));
      }
    });
  }

  private static Bytes stored(StoredRecord record) {
    return record.latest().map(sibling -> sibling.content().value()).orElse(Bytes.EMPTY);
  }

  private void change(UnaryOperator<FunctionLibraries> edit, Caller caller, Consumer<RespValue> reply) {
    change(edit, () -> RespValue.OK, caller, reply);
  }

  private void change(UnaryOperator<FunctionLibraries> edit, Supplier<RespValue> done, Caller caller,
      Consumer<RespValue> reply) {
    changes.add(new Change(answer -> change(edit, done, answer, MOST_ATTEMPTS), caller, reply));
    if (changes.size() == 1) {
      changes.getFirst().start();
    }
  }

  /** Another event loop may have learnt other libraries since the read. The edit needs those of its version. */
  private void change(UnaryOperator<FunctionLibraries> edit, Supplier<RespValue> done, Consumer<RespValue> reply,
      int attempts) {
    if (attempts == 0) {
      reply.accept(ErrorCode.TRYAGAIN.error("others change the libraries at the same time; nothing was changed"));
      return;
    }
    Runnable again = () -> change(edit, done, reply, attempts - 1);
    refresh(reply, record -> threads.submit(context, () -> {
      var before = functions.known();
      if (!before.stored().equals(stored(record))) {
        return again;
      }
      if (!before.isCurrent() && !edit.equals(FLUSH)) {
        return () -> reply.accept(Functions.UNREADABLE);
      }
      try {
        var after = dump(edit.apply(before.libraries()));
        if (after.equals(before.stored())) {
          // A write would make concurrent clients with the same change begin again.
          return () -> reply.accept(done.get());
        }
        return () -> store(record.version(), after, reply, done, again);
      } catch (ScriptException | IllegalArgumentException refused) {
        return () -> reply.accept(RespValue.error(refused.getMessage()));
      }
    }, () -> reply.accept(BUSY)));
  }

  private void store(VersionVector before, Bytes after, Consumer<RespValue> reply, Supplier<RespValue> done,
      Runnable again) {
    if (after.size() > maxBytes) {
      reply.accept(ErrorCode.ERR.error("all libraries together have at most " + maxBytes
          + " bytes (client.max-bulk), not " + after.size()));
      return;
    }
    var expected = dev.torc.cluster.data.version.Context.of(before);
    requests.request(new Request.Swap(RECORD, expected, Content.of(after), false, ChosenLevels.MAJORITY), outcome -> {
      if (!(outcome instanceof Outcome.Swapped swapped)) {
        reply.accept(OutcomeReplies.error(outcome));
      } else if (swapped.isDone()) {
        refresh(error -> reply.accept(done.get()), record -> reply.accept(done.get()));
      } else {
        again.run();
      }
    });
  }

  /** Its steps run in its own scope, so the next change also starts after an exception. */
  private final class Change extends CommandScope {
    private final CommandScope command = Scopes.current();
    private final Consumer<Consumer<RespValue>> work;
    private final Caller caller;
    private final Consumer<RespValue> reply;

    Change(Consumer<Consumer<RespValue>> work, Caller caller, Consumer<RespValue> reply) {
      super(Scopes.ofThread());
      this.work = work;
      this.caller = caller;
      this.reply = reply;
    }

    /** A client that has left may have made a newer change at another node. */
    void start() {
      if (caller.isHeld()) {
        // With afterOutput, a client that reads no replies would stop all changes.
        context.owner().setTimer(HELD_POLL_MILLIS, timer -> start());
      } else if (caller.isAbandoned() && !command.completesTransaction()) {
        end(() -> reply.accept(OutcomeReplies.CLIENT_HAS_LEFT));
      } else {
        resume(() -> work.accept(answer -> end(() -> reply.accept(answer))));
      }
    }

    @Override
    public void onFault(Throwable fault) {
      end(() -> command.onFault(fault));
    }

    /** A change may end at once. So the next one starts in a new task, and the stack does not grow. */
    private void end(Runnable answer) {
      if (changes.remove(this) && !changes.isEmpty()) {
        context.runOnContext(nothing -> changes.getFirst().start());
      }
      command.resume(answer::run);
    }
  }

  // ---- libraries

  private static Bytes dump(FunctionLibraries libraries) {
    return DumpPayload.ofLibraries(libraries.all().stream().map(FunctionLibrary::text).toList());
  }

  private static boolean holds(FunctionLibraries known, FunctionLibrary library) {
    return known.library(library.name()).filter(it -> it.text().equals(library.text())).isPresent();
  }

  private FunctionLibraries restored(FunctionCommand.Restore restore, FunctionLibraries known, boolean isBroadcast) {
    var texts = DumpPayload.readLibraries(restore.payload(), maxBytes);
    var next = switch (restore.policy()) {
      case FLUSH -> FunctionLibraries.NONE;
      case APPEND -> known;
      case REPLACE -> known.withoutReplacedBy(texts);
    };
    var loader = functions.loader();
    for (var text : texts) {
      var library = loader.apply(text);
      if (restore.policy() != FunctionCommand.Policy.REPLACE && next.library(library.name()).isPresent()
          && !(isBroadcast && holds(next, library))) {
        throw new IllegalArgumentException("ERR Library " + library.name() + " already exists");
      }
      next = next.with(library, true, functions.limit());
    }
    return next;
  }

  private static RespValue listed(FunctionLibraries libraries, FunctionCommand.Libraries asked) {
    var matcher = new GlobMatcher();
    var found = matcher.filter(asked.name(), List.copyOf(libraries.all()), library -> Bytes.of(library.name()));
    return matcher.orError(RespValue.array(found.stream().map(it -> described(it, asked.withCode())).toList()));
  }

  private static RespValue described(FunctionLibrary library, boolean withCode) {
    var pairs = new RespMap().put("library_name", library.name()).put("engine", "LUA")
        .put("functions", RespValue.array(library.functions().stream().map(FunctionCommands::described).toList()));
    if (withCode) {
      pairs.put("library_code", RespValue.bulk(library.text()));
    }
    return pairs.build();
  }

  private static RespValue described(FunctionLibrary.Function function) {
    return new RespMap().put("name", function.name())
        .put("description", function.description().map(RespValue::bulk).orElse(RespValue.NIL))
        .put("flags", new RespValue.SetReply(
            function.flags().stream().<RespValue>map(flag -> RespValue.simple(flag.word())).toList()))
        .build();
  }

  private static RespValue stats(FunctionLibraries libraries) {
    var lua = new RespMap().put("libraries_count", libraries.all().size()).put("functions_count", libraries.functions())
        .build();
    return new RespMap().put("running_script", RespValue.NIL)
        .put("engines", new RespMap().put("LUA", lua).build()).build();
  }
}
