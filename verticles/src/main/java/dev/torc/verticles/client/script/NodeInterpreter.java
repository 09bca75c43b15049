package dev.torc.verticles.client.script;

import dev.torc.cluster.commit.execution.Interpreter;
import dev.torc.cluster.data.batch.Spool;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.path.order.CommitMessages;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.keyspace.Keyspace;
import dev.torc.commands.program.ProgramHost;
import dev.torc.commands.program.ProgramLimits;
import dev.torc.commands.program.ProgramRequest;
import dev.torc.commands.program.ProgramResult;
import dev.torc.commands.program.ProgramRunner;
import dev.torc.commands.run.Segmentation;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.User;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.resp.RespValue;
import dev.torc.script.FunctionLibrary;
import dev.torc.script.Script;
import dev.torc.script.code.CodeLimit;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.client.server.InfoReport;
import dev.torc.verticles.config.memory.HeapWatch;
import dev.torc.verticles.time.SystemClock;
import dev.torc.verticles.time.ThreadWaits;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the programs of the executors of a node, with its scripts, users and limits. Any thread may use it. Only as many
 * executors run scripts at the same time as the heap has room for. Long scripts have places of their own, and one of
 * them at a time may be large. So may one command beside it.
 */
public final class NodeInterpreter implements Interpreter {
  private static final Logger LOG = LoggerFactory.getLogger(NodeInterpreter.class);
  private static final int WARNING = 3;
  /** Each may take a tenth of the heap. */
  private static final int MOST_ASIDE = 2;
  private static final long LOGGED_EVERY_NANOS = 1_000_000_000;
  /** A script may wait for as long as it may run, and at least for this time. */
  private static final long MIN_WAIT_MILLIS = 2_500;
  /** Redis cuts a line of its log at this size too. */
  private static final int MOST_LOGGED_BYTES = 1_024;
  private static final Bytes KILLED = Bytes.of("killed");

  private final NodeState node;
  private final Scripts scripts;
  private final Functions functions;
  private final ScriptThreads threads;
  private final ProgramRunner asideRunner;
  private final ProgramRunner runner;
  private final int mostAside;
  private final Semaphore running;
  private final Semaphore runningAside;
  private final Semaphore largeScript = new Semaphore(1, true);
  private final Semaphore largeCommand = new Semaphore(1, true);
  private final AtomicLong nextLogNanos = new AtomicLong(SystemClock.nanos());
  private final AtomicLong kills = new AtomicLong();
  private final ListenerCounts counts = new ListenerCounts();

  public NodeInterpreter(NodeState node, Scripts scripts) {
    var heap = node.config().memory().heap();
    this.node = node;
    this.scripts = scripts;
    this.functions = new Functions(heap.scriptBytes());
    int mostRunning = heap.scriptThreads();
    this.running = new Semaphore(mostRunning);
    this.threads = new ScriptThreads(mostRunning);
    this.mostAside = Math.min(MOST_ASIDE, mostRunning);
    this.runningAside = new Semaphore(mostAside, true);
    this.asideRunner = runner(heap.longScriptBytes());
    this.runner = runner(heap.scriptBytes());
  }

  private ProgramRunner runner(long scriptBytes) {
    var config = node.config();
    return new ProgramRunner(new ProgramLimits(config.client().maxKeyBytes(), node.commandLimits(),
        scriptBytes, config.request().scriptMillis(), config.request().timeoutMillis()));
  }

  /** The program that removes what has expired of a key. {@link #onFound} takes its result. */
  public Bytes finding(Key key) {
    return ProgramRequest.finding(new KeyName(key.database(), key.bytes()), node.view().policies().events()).encoded();
  }

  /** Sends the events of such a program, after its commit. Returns whether it has left expired fields. */
  public boolean onFound(Bytes reply) {
    var results = ProgramResult.decode(reply);
    new CommitMessages(node.notifications(), node.view().policies().events(), node.wallMillis()).send(results);
    return results.stream().anyMatch(result -> result.rest().isPresent());
  }

  @Override
  public Bytes run(Bytes program, Keyspace keyspace, long nowMillis, long mostBytes) {
    return new Host(keyspace.isAside()).run(program, keyspace, nowMillis, mostBytes);
  }

  @Override
  public Spool.Space spoolSpace() {
    return node.engine().spoolSpace();
  }

  @Override
  public void admitLongScript(ObjLongConsumer<Interpreter> run) {
    var host = new Host(true);
    long startNanos = SystemClock.nanos();
    try {
      host.onScript();
      run.accept(host::run, (SystemClock.nanos() - startNanos) / 1_000_000);
    } finally {
      host.release();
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

  /** SCRIPT KILL. The client cannot know which node runs a script. */
  void killEverywhere(Vertx vertx, Consumer<RespValue> reply) {
    var here = kill();
    Consumer<List<Bytes>> answer = others -> reply
        .accept(
            here.equals(KILLED) || others.contains(KILLED) ? RespValue.OK : RespValue.error(Errors.SCRIPT_NOT_BUSY));
    node.clients().polls().ask(PeerMessage.Subject.KILL, Bytes.EMPTY, node.shared(), vertx, answer);
  }

  /** Ends the long scripts that this node runs now. The result is empty if there is none. */
  public Bytes kill() {
    kills.incrementAndGet();
    return runningAside.availablePermits() < mostAside ? KILLED : Bytes.EMPTY;
  }

  /** Any member may have to vote on a script, or to run it after this node. */
  private long largeBatchBytes() {
    var view = node.view();
    return view.members().stream().filter(member -> view.isAlive(member.id()))
        .mapToLong(member -> member.load().room().batchBytes())
        .filter(bytes -> bytes > 0).reduce(node.config().memory().heap().largeBatchBytes(), Math::min);
  }

  /** For one run of one request. */
  private final class Host implements ProgramHost {
    private final boolean isAside;
    private final List<Semaphore> permits = new ArrayList<>(0);
    private long killsBefore;
    private long batchBytes;
    /** Null if the request has no script. */
    private ThreadWaits scriptWaits;
    /** Null unless the request has a long script. */
    private HeapWatch heapWatch;

    private Host(boolean isAside) {
      this.isAside = isAside;
    }

    private Bytes run(Bytes program, Keyspace keyspace, long nowMillis, long mostBytes) {
      try {
        return (isAside ? asideRunner : runner).run(program, keyspace, nowMillis, mostBytes, this);
      } finally {
        release();
      }
    }

    private void release() {
      permits.forEach(Semaphore::release);
      permits.clear();
    }

    private void onScript() {
      if (scriptWaits == null) {
        acquire(isAside ? runningAside : running);
        killsBefore = kills.get();
        scriptWaits = ThreadWaits.begin();
        heapWatch = isAside ? HeapWatch.begin() : null;
      }
    }

    private void acquire(Semaphore places) {
      places.acquireUninterruptibly();
      permits.add(places);
    }

    @Override
    public long reserveLargeBatch() {
      var large = scriptWaits == null ? largeCommand : largeScript;
      if (!permits.contains(large)) {
        acquire(large);
        batchBytes = largeBatchBytes();
      }
      return batchBytes;
    }

    @Override
    public Segmentation segmentation() {
      return Segmentation.USUAL;
    }

    @Override
    public boolean hasFormatSeven() {
      return node.view().format() > Format.SIXTH;
    }

    @Override
    public void onLimit(String sha1, String error) {
      node.events().count(Effect.Event.SCRIPT_STOPPED);
      if (nanos() - nextLogNanos.get() >= 0) {
        nextLogNanos.set(nanos() + LOGGED_EVERY_NANOS);
        LOG.warn("the script {} has reached a limit: {}", sha1, error);
      }
    }

    @Override
    public long nanos() {
      return SystemClock.nanos();
    }

    @Override
    public long waitedNanos() {
      long maxMillis = Math.max(MIN_WAIT_MILLIS, node.config().request().scriptMillis());
      return scriptWaits == null ? 0 : scriptWaits.nanos(maxMillis);
    }

    @Override
    public boolean isKilled() { return isAside && kills.get() != killsBefore; }

    @Override
    public boolean lacksMemory(long nowNanos) {
      return heapWatch != null && heapWatch.isNearlyFull(nowNanos);
    }

    @Override
    public Optional<Script> script(String sha1, Optional<Bytes> text) {
      onScript();
      return scripts.find(sha1).or(() -> text.map(it -> scripts.add(it, CodeLimit.NONE))).map(Scripts.Known::script);
    }

    @Override
    public Optional<FunctionLibrary> library(String sha1, Optional<Bytes> text) {
      onScript();
      return functions.find(sha1).or(() -> text.map(it -> functions.load(it, CodeLimit.NONE)));
    }

    @Override
    public Optional<User> user(Bytes name) {
      return node.view().users().find(name);
    }

    @Override
    public RespValue info(List<String> sections) {
      return new InfoReport(node).reply(sections, node.config().client().isStandalone());
    }

    @Override
    public RespValue listeners(PubSubCommand command) {
      return count(command).join();
    }

    @Override
    public Optional<RespValue> listenersIfQuick(PubSubCommand command) {
      return isAside ? Optional.empty() : counts.ifQuick(() -> count(command));
    }

    private CompletableFuture<RespValue> count(PubSubCommand command) {
      return node.clients().census().reply(command, node.notifications().broadcast()::askListeners);
    }

    @Override
    public void log(int level, Bytes message) {
      var text = message.slice(0, Math.min(message.size(), MOST_LOGGED_BYTES)).text();
      if (level == WARNING) {
        LOG.warn("a script says: {}", text);
      } else {
        LOG.info("a script says: {}", text);
      }
    }

    @Override
    public void onFault(Throwable fault) {
      LOG.error("a command, script or transaction ended with a fault of this node, and wrote nothing", fault);
    }
  }
}
