package dev.torc.verticles.client.script;

import dev.torc.cluster.change.ChangeResult;
import dev.torc.cluster.effect.Effect;
import dev.torc.cluster.message.ProgramResult;
import dev.torc.cluster.notification.KeyEvent;
import dev.torc.cluster.ring.Key;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.ErrorCode;
import dev.torc.protocol.command.table.CommandParser;
import dev.torc.protocol.resp.RespBuffer;
import dev.torc.protocol.resp.RespEncoder;
import dev.torc.protocol.resp.RespValue;
import dev.torc.script.ScriptException;
import dev.torc.script.ScriptInput;
import dev.torc.script.ScriptResult;
import dev.torc.script.host.End;
import dev.torc.verticles.client.command.KeyCommands;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.client.connection.ConnectionTerms;
import dev.torc.verticles.client.memory.NoRoomException;
import dev.torc.verticles.client.memory.Reservation;
import dev.torc.verticles.client.request.Levels;
import dev.torc.verticles.client.request.ProgramReply;
import dev.torc.verticles.time.SystemClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the steps of a program on copies of its keys. A script has a limit for its time and its memory, and writes
 * nothing if it reaches one. Any thread may use it.
 */
final class ProgramRunner {
  private static final Logger LOG = LoggerFactory.getLogger(ProgramRunner.class);
  /** One message carries what all programs of a batch write. Their clients wait for it. */
  private static final long MOST_WRITTEN_TOGETHER = 256 << 10;
  private static final RespValue OVERDUE = ErrorCode.ERR
      .error("the commands of the script or transaction ran longer than request.timeout; nothing was written");
  private static final long REPEATED_BYTES = 4 << 20;
  private static final RespValue NOT_REPEATED = ErrorCode.TRYAGAIN.error("the node that ran the script or transaction "
      + "gave no answer, and another node takes over only those that need up to " + REPEATED_BYTES
      + " bytes of memory; nothing was written");
  private static final ScriptResult TOO_LATE = new ScriptResult(End.TIME, ErrorCode.ERR.error(
      "the scripts of the transaction ran too long together and were stopped; none of its commands was applied"));

  private final NodeState node;
  private final Scripts scripts;
  private final long scriptBytes;
  private final Functions functions;
  private final CommandParser parser;
  private final Levels levels;
  private final AtomicInteger running = new AtomicInteger();
  private final AtomicLong started = new AtomicLong();
  private volatile long killedNanos = SystemClock.nanos();

  /**
   * What a program has done.
   *
   * @param isApplied whether its writes count
   * @param isOverLimit whether it has reached the limit of its time or its writes. With other programs before it, it
   *   may have more of both when it runs as the first one
   */
  record Ended(ChangeResult result, boolean isApplied, boolean isOverLimit) {
    /** Nothing was written. */
    static Ended without(RespValue reply, Program program) {
      return new Ended(encoded(reply, List.of(), List.of(), program), false, false);
    }

    private static ChangeResult encoded(RespValue reply, List<KeyEvent> events, List<ProgramReply.Message> messages,
        Program program) {
      var out = new RespBuffer();
      RespEncoder.encode(reply, program.version(), out);
      return new ChangeResult.Text(new ProgramReply(Bytes.of(out.take()), events, messages).encoded());
    }
  }

  ProgramRunner(NodeState node, Scripts scripts) {
    this.node = node;
    this.scripts = scripts;
    this.scriptBytes = node.config().memory().heap().scriptBytes();
    this.functions = new Functions(scriptBytes);
    this.levels = node.levels();
    this.parser = new CommandParser(node.config().client().maxKeyBytes());
  }

  Functions functions() {
    return functions;
  }

  /** How many scripts have run since the start of the node. */
  long started() {
    return started.get();
  }

  /** Ends all scripts that run now. False if none does. */
  boolean kill() {
    killedNanos = SystemClock.nanos();
    return running.get() > 0;
  }

  /**
   * Runs programs one after the other. Only the first one may be slow or write much. If the batch reaches a limit, the
   * next programs are left out, and later run without this one.
   */
  ProgramResult run(Effect.RunOnKeys batch, long firstNanos, long batchNanos) {
    try (var keys = new PrivateKeys(batch.input(), batch.wallMillis())) {
      return run(batch, keys, firstNanos, batchNanos);
    }
  }

  private ProgramResult run(Effect.RunOnKeys batch, PrivateKeys keys, long firstNanos, long batchNanos) {
    var done = new ArrayList<ProgramResult.Done>();
    long endNanos = SystemClock.nanos() + batchNanos;
    for (var program : batch.programs()) {
      boolean isFirst = done.isEmpty();
      long leftNanos = isFirst ? firstNanos : endNanos - SystemClock.nanos();
      if (leftNanos <= 0 || !isFirst && keys.writtenBytes() > MOST_WRITTEN_TOGETHER) {
        break;
      }
      var ended = run(Program.decode(program), batch.repeated().contains(program), keys, leftNanos);
      if (ended.isOverLimit() && !isFirst) {
        break;
      }
      done.add(new ProgramResult.Done(ended.result(), keys.isWritten()));
    }
    return keys.lacks(this::replicas).<ProgramResult>map(lacks -> lacks)
        .orElseGet(() -> new ProgramResult.Ran(keys.written(), done));
  }

  private int replicas(Key key) {
    return levels.strong(key.bytes()).replicas();
  }

  /**
   * A program that fails leaves the others of its batch alone.
   *
   * @param isRepeated whether another replica has got the program and has not answered. The program may have ended that
   *   replica. So it gets so little memory here that it cannot end this one
   */
  Ended run(Program program, boolean isRepeated, PrivateKeys keys, long mostNanos) {
    long mostBytes = isRepeated ? REPEATED_BYTES : Long.MAX_VALUE;
    keys.begin(program, Reservation.forWork(node.memory(), mostBytes),
        SystemClock.nanos() + mostNanos + 1_000_000 * node.config().request().timeoutMillis());
    var ended = start(program, new ProgramRun(keys, node, mostBytes), keys, mostNanos);
    if (!ended.isApplied()) {
      keys.undo();
    }
    return ended;
  }

  private Ended start(Program program, ProgramRun run, PrivateKeys keys, long mostNanos) {
    try {
      if (!program.watched().entrySet().stream().allMatch(seen -> keys.isUnchanged(seen.getKey(), seen.getValue()))) {
        return Ended.without(RespValue.NIL_ARRAY, program);
      }
      return run(program, run, keys, SystemClock.nanos() + mostNanos);
    } catch (PrivateKeys.UndeclaredKey undeclared) {
      return new Ended(new ChangeResult.Lacks(undeclared.key()), false, false);
    } catch (PrivateKeys.Undeclared part) {
      return new Ended(new ChangeResult.Lacks(program.keys().getFirst()), false, false);
    } catch (PrivateKeys.Overdue overdue) {
      return new Ended(Ended.encoded(OVERDUE, List.of(), List.of(), program), false, true);
    } catch (NoRoomException full) {
      var error = isRepeated(run) ? NOT_REPEATED : RespValue.error(full.getMessage() + "; nothing was written");
      return new Ended(Ended.encoded(error, List.of(), List.of(), program), false, true);
    } catch (RuntimeException | StackOverflowError fault) {
      if (keys.isComplete()) {
        LOG.error("a script or transaction ended with a fault of this node, and wrote nothing", fault);
      }
      return Ended.without(ErrorCode.ERR.error("fault of the node: " + fault + "; nothing was written"), program);
    }
  }

  /**
   * An error of one step leaves the others alone, as in Redis. All scripts of a transaction share the time. If it is
   * over, nothing is applied, because the rest would depend on the speed of the node.
   */
  private Ended run(Program program, ProgramRun run, PrivateKeys keys, long endNanos) {
    var terms = ConnectionTerms.fresh(0).withDatabase(program.database());
    var replies = new ArrayList<RespValue>();
    for (var step : program.steps()) {
      run.begin();
      switch (step) {
        case Program.Words words -> {
          var command = parser.parse(words.words());
          replies.add(run.keep(run(command, terms, run)));
          terms = KeyCommands.after(command, terms);
        }
        case Program.Script script -> {
          var ended = isOver(endNanos) ? TOO_LATE : run(script, replies.size(), run, terms, endNanos);
          if (ended.end() == End.TIME) {
            var error = program.isTransaction() ? TOO_LATE.reply() : ended.reply();
            return new Ended(Ended.encoded(error, List.of(), List.of(), program), false, isOver(endNanos));
          }
          if (ended.end() == End.MEMORY && isRepeated(run)) {
            return Ended.without(NOT_REPEATED, program);
          }
          replies.add(run.keep(ended.reply()));
        }
        case Program.Later later -> replies.add(RespValue.NIL);
      }
    }
    return ended(program.isTransaction() ? RespValue.array(replies) : replies.getFirst(), run, keys, program);
  }

  /** The commands of a transaction do not depend on each other. So one run finds the parts that all of them need. */
  private static RespValue run(Command command, ConnectionTerms terms, ProgramRun run) {
    try {
      return run.run(command, terms);
    } catch (PrivateKeys.UndeclaredKey key) {
      throw key;
    } catch (PrivateKeys.Undeclared part) {
      return RespValue.NIL;
    }
  }

  private static boolean isRepeated(ProgramRun run) {
    return run.mostBytes() == REPEATED_BYTES;
  }

  private static boolean isOver(long endNanos) {
    return SystemClock.nanos() - endNanos > 0;
  }

  /** A script that does not return has done nothing. */
  private ScriptResult run(Program.Script script, int place, ProgramRun run, ConnectionTerms terms, long endNanos) {
    long startNanos = SystemClock.nanos();
    running.incrementAndGet();
    started.incrementAndGet();
    try {
      var user = node.view().users().find(script.user());
      if (user.isEmpty()) {
        return refused(
            ErrorCode.TRYAGAIN.text("the node that runs the script does not know the user " + script.user()));
      }
      BooleanSupplier mustEnd = () -> isOver(endNanos) || startNanos - killedNanos < 0;
      var host = new RunningScript(run, place, parser, terms, user.get(), script.isReadOnly(), mustEnd);
      var input = new ScriptInput(script.keys(), script.arguments(), ScriptInput.FIRST_SEED,
          Math.min(scriptBytes, run.mostBytes()));
      var ended = script.function().size() == 0
          ? scripts.add(script.text()).script().run(input, host)
          : functions.find(script.text()).call(script.function().text(), input, host);
      if (ended.end() != End.RETURNED) {
        run.undo();
      }
      return ended;
    } catch (ScriptException noScript) {
      return refused(noScript.getMessage());
    } finally {
      running.decrementAndGet();
    }
  }

  private static ScriptResult refused(String error) {
    return new ScriptResult(End.RAISED, RespValue.error(error));
  }

  /** One message carries what a transaction writes to its keys. */
  private Ended ended(RespValue reply, ProgramRun run, PrivateKeys keys, Program program) {
    return keys.written().size() > 1 && keys.writtenBytes() > node.config().client().maxBulkBytes()
        ? new Ended(Ended.encoded(ProgramRequests.TOO_LARGE, List.of(), List.of(), program), false, true)
        : new Ended(Ended.encoded(reply, run.events(), run.messages(), program), true, false);
  }
}
