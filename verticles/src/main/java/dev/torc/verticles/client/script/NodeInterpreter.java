package dev.torc.verticles.client.script;

import dev.torc.cluster.commit.execution.Interpreter;
import dev.torc.cluster.key.Key;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.keyspace.Keyspace;
import dev.torc.commands.program.ProgramHost;
import dev.torc.commands.program.ProgramLimits;
import dev.torc.commands.program.ProgramRequest;
import dev.torc.commands.program.ProgramResult;
import dev.torc.commands.program.ProgramRunner;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.User;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.resp.RespValue;
import dev.torc.script.FunctionLibrary;
import dev.torc.script.Script;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.client.server.InfoReport;
import dev.torc.verticles.time.SystemClock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the programs of the executors of a node, with its scripts, users and limits. Any thread may use it. Only as many
 * executors run scripts at the same time as the heap has room for.
 */
public final class NodeInterpreter implements Interpreter {
  private static final Logger LOG = LoggerFactory.getLogger(NodeInterpreter.class);
  private static final int WARNING = 3;
  private static final long MOST_MILLIS = 500;
  /** Java loads and compiles Lua during the first runs of a process. Their time includes their waits. */
  private static final int FIRST_RUNS = 20;
  private static final long MOST_MILLIS_AT_FIRST = 5_000;

  private final NodeState node;
  private final Scripts scripts;
  private final Functions functions;
  private final ScriptThreads threads;
  private final InfoReport info;
  private final ProgramRunner firstRunner;
  private final ProgramRunner runner;
  private final int mostRunning;
  private final Semaphore running;
  private final AtomicLong runs = new AtomicLong();
  private final AtomicLong kills = new AtomicLong();

  public NodeInterpreter(NodeState node, Scripts scripts) {
    var heap = node.config().memory().heap();
    this.node = node;
    this.scripts = scripts;
    this.functions = new Functions(heap.scriptBytes());
    this.mostRunning = heap.scriptThreads();
    this.running = new Semaphore(mostRunning);
    this.threads = new ScriptThreads(mostRunning);
    this.info = new InfoReport(node);
    this.firstRunner = runner(MOST_MILLIS_AT_FIRST);
    this.runner = runner(MOST_MILLIS);
  }

  private ProgramRunner runner(long scriptMillis) {
    var config = node.config();
    return new ProgramRunner(new ProgramLimits(config.client().maxKeyBytes(), node.commandLimits(),
        config.memory().heap().scriptBytes(), scriptMillis, config.request().timeoutMillis()));
  }

  /** The program that removes what has expired of a key. {@link #onFound} takes its result. */
  public Bytes finding(Key key) {
    return ProgramRequest.finding(new KeyName(key.database(), key.bytes()), node.view().policies().events()).encoded();
  }

  /** Sends the events of such a program, after its commit. */
  public void onFound(Bytes reply) {
    ProgramResult.decode(reply).forEach(result -> result.events().forEach(node.notifications()::send));
  }

  @Override
  public Bytes run(Bytes program, Keyspace keyspace, long nowMillis, long mostBytes) {
    var host = new Host();
    try {
      return (host.isAmongFirst ? firstRunner : runner).run(program, keyspace, nowMillis, mostBytes, host);
    } finally {
      if (host.scriptWaits != null) {
        running.release();
      }
    }
  }

  Scripts scripts() {
    return scripts;
  }

  Functions functions() {
    return functions;
  }

  ScriptThreads threads() {
    return threads;
  }

  /** SCRIPT KILL: ends the scripts that the executors of this node run now. */
  RespValue kill() {
    kills.incrementAndGet();
    return running.availablePermits() < mostRunning ? RespValue.OK : RespValue.error(Errors.SCRIPT_NOT_BUSY);
  }

  /** For one run of one request. */
  private final class Host implements ProgramHost {
    private final long killsBefore = kills.get();
    private final boolean isAmongFirst = runs.get() < FIRST_RUNS;
    /** Null if the request has no script. */
    private ScriptWaits scriptWaits;

    private void onScript() {
      if (scriptWaits == null) {
        running.acquireUninterruptibly();
        scriptWaits = new ScriptWaits();
        runs.incrementAndGet();
      }
    }

    @Override
    public long nanos() {
      return SystemClock.nanos();
    }

    @Override
    public long waitedNanos() {
      return scriptWaits == null || isAmongFirst ? 0 : scriptWaits.nanos();
    }

    @Override
    public boolean isKilled() { return kills.get() != killsBefore; }

    @Override
    public Optional<Script> script(String sha1, Optional<Bytes> text) {
      onScript();
      return scripts.find(sha1).or(() -> text.map(scripts::add)).map(Scripts.Known::script);
    }

    @Override
    public Optional<FunctionLibrary> library(String sha1, Optional<Bytes> text) {
      onScript();
      return functions.find(sha1).or(() -> text.map(functions::load));
    }

    @Override
    public Optional<User> user(Bytes name) {
      return node.view().users().find(name);
    }

    @Override
    public RespValue info(List<String> sections) {
      return info.reply(sections, node.config().client().isStandalone());
    }

    @Override
    public RespValue listeners(PubSubCommand command) {
      return node.clients().census().reply(command, Optional.of(node.shared())).join();
    }

    @Override
    public void log(int level, Bytes message) {
      if (level == WARNING) {
        LOG.warn("a script says: {}", message);
      } else {
        LOG.info("a script says: {}", message);
      }
    }

    @Override
    public void onFault(Throwable fault) {
      LOG.error("a command, script or transaction ended with a fault of this node, and wrote nothing", fault);
    }
  }
}
