package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.commit.execution.ValueBlocks;
import dev.torc.cluster.data.policy.Policy;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.path.CommandPath;
import dev.torc.cluster.path.Entrance;
import dev.torc.cluster.path.KeyCommands;
import dev.torc.cluster.path.KeyspaceCommands;
import dev.torc.cluster.path.KvCommands;
import dev.torc.cluster.path.ReplicaCountGuard;
import dev.torc.cluster.path.WaitCommands;
import dev.torc.cluster.path.order.Admission;
import dev.torc.cluster.path.order.KeyOrder;
import dev.torc.cluster.path.order.Line;
import dev.torc.cluster.path.order.PopReceipts;
import dev.torc.cluster.path.order.SlotOrder;
import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.path.port.Caller;
import dev.torc.cluster.path.port.CommandScope;
import dev.torc.cluster.path.port.Loop;
import dev.torc.cluster.path.request.CommandCall;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.path.request.Identity;
import dev.torc.cluster.path.request.KeyRequests;
import dev.torc.cluster.path.request.ProgramReplies;
import dev.torc.cluster.path.request.RequestId;
import dev.torc.cluster.quorum.session.Session;
import dev.torc.cluster.sim.kernel.KernelLoop;
import dev.torc.commands.program.Program;
import dev.torc.commands.program.ProgramResult;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.UserTable;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.command.KvCommand;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.command.option.Level;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.table.CommandParser;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.protocol.resp.RespValue;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The connection of a client to a node that is up. Its commands take the real path: parser, choice, order of the
 * pipeline, line, and replies. Commands that are sent before earlier ones are answered form a pipeline.
 */
public final class SimConnection implements Caller {
  /** Keys with this prefix have the mode MERGE. */
  public static final String MERGED = "merged:";
  /** Keys with this prefix are also counters that merge. */
  public static final String COUNTED = "counted:";

  public static final PolicyTable POLICIES = PolicyTable.EMPTY.with(Bytes.of(MERGED), merging(Optional.empty()))
      .with(Bytes.of(COUNTED), merging(Optional.of(KvCommand.Conflict.COUNTER)));
  private static final CommandParser PARSER = new CommandParser();

  private final SimCluster cluster;
  private final SimNode node;
  private final Loop loop;
  private final SimRequests requests;
  private final KeyRequests ofKeys;
  private final KeyCommands keys;
  private final KvCommands kv;
  private final KeyOrder order = new KeyOrder();
  private final Entrance entrance;
  private final SimWaiters waiters;
  private ConnectionTerms terms;
  private boolean hasHungUp;
  private boolean isAtClusterPort;

  SimConnection(SimNode node, long line) {
    this.node = node;
    this.cluster = node.cluster();
    this.loop = new KernelLoop(cluster.kernel(), node::moment, cluster.kernel().nextStream("connection"),
        node.process());
    this.requests = new SimRequests(node, line, loop);
    this.waiters = node.waiters();
    var levels = cluster.requirements();
    this.ofKeys = new KeyRequests(loop, requests, requests, levels, node::ring,
        cluster.config().reaping().graceMillis(),
        waiters);
    this.keys = new KeyCommands(ofKeys, waiters, node.admissionOf(line), SimPrograms.LIMITS,
        new ValueBlocks(1 << 20), true);
    this.entrance = new Entrance(node.admissionOf(line), () -> {});
    this.kv = new KvCommands(ofKeys);
    this.terms = ConnectionTerms.fresh(line).withIdentity(Identity.first(UserTable.OPEN));
  }

  private static Optional<Policy> merging(Optional<KvCommand.Conflict> conflict) {
    return Optional.of(
        new Policy(conflict, Optional.empty(), Optional.empty(), OptionalInt.empty(),
            Optional.of(KvCommand.Mode.MERGE)));
  }

  public SimConnection at(Level level) {
    return at(level, level);
  }

  /** As KV.LEVEL. */
  public SimConnection at(Level read, Level write) {
    return at(Optional.of(read), Optional.of(write));
  }

  public SimConnection at(Optional<Level> read, Optional<Level> write) {
    terms = terms.withLevels(read, write);
    return this;
  }

  public SimConnection atClusterPort() {
    isAtClusterPort = true;
    return this;
  }

  public SimConnection select(int database) {
    terms = terms.withDatabase(database);
    return this;
  }

  /** Each simulated connection has an event loop of its own. */
  public PopReceipts receipts() {
    return keys.receipts();
  }

  /** As KV.SESSION RESUME. */
  public SimConnection in(Session session) {
    terms = terms.withSession(Optional.of(session));
    return this;
  }

  public SimConnection observedBy(SimRequests.Observer observer) {
    requests.observer = observer;
    return this;
  }

  /** Sends a command on keys or EVAL, as for {@link SimPrograms}, perhaps within KV.ONCE. */
  public void send(String line, Consumer<SimReply> reply) {
    sendWords(SimPrograms.words(line), reply);
  }

  /** The same for words that may be empty or binary. */
  public void sendWords(List<Bytes> sent, Consumer<SimReply> reply) {
    var words = sent;
    var by = cluster.mutant().terms(terms);
    if (PARSER.parse(words) instanceof KvCommand.Once once) {
      words = once.words();
      by = by.withRequestId(new RequestId(once, by.identity()));
    }
    var command = PARSER.parse(words);
    if (command instanceof Command.Refused refused) {
      cluster.kernel().after(0, () -> reply.accept(new SimReply("-" + refused.error())));
    } else {
      new Running(SimPrograms.text(new Program.Words(sent)), SimPrograms.step(words), command,
          SlotOrder.terms(command, this, by), result -> {}, reply).submit(CommandTable.find(words));
    }
  }

  /** The replies follow together, in the order of the lines. */
  public void send(List<String> lines, Consumer<List<SimReply>> then) {
    var replies = new TreeMap<Integer, SimReply>();
    IntStream.range(0, lines.size()).forEach(place -> send(lines.get(place), reply -> {
      replies.put(place, reply);
      if (replies.size() == lines.size()) {
        then.accept(List.copyOf(replies.values()));
      }
    }));
  }

  /**
   * A program that a real connection makes of WATCH, or of the commands from MULTI to EXEC. It takes the path of a
   * script.
   *
   * @param result comes before the reply, if the program has run
   */
  public void send(Program.Work program, Consumer<ProgramResult> result, Consumer<SimReply> reply) {
    var script = SimPrograms.words("EVAL any 0");
    var declared = SimPrograms.keys(program).toList();
    var onItsKeys = PARSER.parse(
        Stream.concat(SimPrograms.words("EVAL any " + declared.size()).stream(), declared.stream()).toList());
    new Running(SimPrograms.text(program), program, PARSER.parse(script), SlotOrder.terms(onItsKeys, this, terms),
        result, reply)
        .submit(CommandTable.find(script));
  }

  /** The client closes its side of the connection. */
  public void hangUp() {
    loop.later(() -> {
      hasHungUp = true;
      waiters.change(all -> all.end(terms.line(), Optional.empty()));
    });
  }

  /** One command from its arrival to its reply. */
  private final class Running extends CommandScope implements KeyOrder.Waiting {
    private final Program.Work program;
    private final Command command;
    private final ConnectionTerms by;
    private final Consumer<ProgramResult> onResult;
    private final Consumer<SimReply> reply;
    private CommandPath path;
    private KeyOrder.OrderEntry orderEntry;
    private Optional<Admission.Ticket> ticket = Optional.empty();

    private Running(String text, Program.Work program, Command command, ConnectionTerms by,
        Consumer<ProgramResult> onResult, Consumer<SimReply> reply) {
      super(loop.scopes());
      this.program = program;
      this.command = command;
      this.by = by;
      this.onResult = onResult;
      this.reply = cluster.clients().onCommand(node.index(), text, reply);
    }

    private void submit(CommandSpec row) {
      if (isClosed()) {
        reply.accept(SimReply.LOST);
      }
      loop.later(() -> {
        path = cluster.mutant().path(command, keys.paths().choose(row, command, by));
        var within = cluster.mutant().order(order);
        orderEntry = within.newEntry(command, path instanceof CommandPath.Ordered, by.session().isPresent(), this);
        within.submit(orderEntry);
      });
    }

    @Override
    public boolean mayJoin() {
      return path.mayJoin();
    }

    @Override
    public boolean isWithinSlot() { return by.slot() != ConnectionTerms.ALL_SLOTS; }

    @Override
    public boolean runsAlone() {
      return by.requestId().isPresent();
    }

    @Override
    public void start(boolean asOrdered) {
      path = asOrdered ? path.inRun() : path;
      if (!Entrance.concerns(command, path)) {
        begin();
        return;
      }
      long bytes = program instanceof Program.Words it ? it.words().stream().mapToLong(Bytes::size).sum() : 0;
      entrance.enter(command.keys().size(), bytes, room -> {
        ticket = Optional.of(room);
        begin();
      });
    }

    @Override
    public void onWait() {
      ticket.ifPresent(Admission.Ticket::onWait);
    }

    @Override
    public void onLine() {
      ticket.ifPresent(Admission.Ticket::giveBack);
    }

    private void begin() {
      resume(() -> {
        if (command instanceof KvCommand.Get it) {
          kv.get(it, by, this::answer);
        } else if (command instanceof KvCommand.Set it) {
          kv.set(it, by, this::answer);
        } else if (command instanceof KvCommand.Del it) {
          kv.delete(it, by, this::answer);
        } else if (command instanceof KvCommand.MGet it) {
          kv.readAll(it, by, this::answer);
        } else if (command instanceof KvCommand.MSet it) {
          kv.writeAll(it, by, this::answer);
        } else if (command instanceof KeyspaceCommand.Wait it) {
          new WaitCommands(requests, ofKeys, false).run(it, by.writes(), () -> hasHungUp, this::answer);
        } else if (command instanceof KeyspaceCommand.WaitAof it) {
          new WaitCommands(requests, ofKeys, false).run(it, by.writes(), () -> hasHungUp, this::answer);
        } else if (command instanceof KeyspaceCommand it) {
          new KeyspaceCommands(ofKeys, Long.MAX_VALUE).run(it, cluster.rangesWithKeys(), by, this::answer);
        } else if (command instanceof KvCommand.PolicySet it) {
          guard(it);
        } else if (command instanceof StrongCommand.KvCas it) {
          kv.swap(it, by, this::answer);
        } else if (program instanceof Program.Words it) {
          keys.run(new CommandCall(it.words(), command, SimConnection.this, by, this::answer), path);
        } else {
          keys.lines().enter(SimConnection.this, by, this::answer, this::sendProgram);
        }
      });
    }

    /** OK says that the change is allowed. The policies stay as they are. */
    private void guard(KvCommand.PolicySet set) {
      var policy = new Policy(set.conflict(), set.read(), set.write(), set.replicas(), set.mode());
      new ReplicaCountGuard(ofKeys, set.prefix(), cluster.policies().with(set.prefix(), Optional.of(policy)))
          .check(refusal -> answer(refusal.orElse(RespValue.OK)));
    }

    private void sendProgram(Line.LineEntry entry) {
      var texts = program instanceof Program.Call it ? Map.of(it.sha1(), Bytes.EMPTY) : Map.<String, Bytes>of();
      entry.send(keys.work(program, SimPrograms.keys(program).map(by::key).toList(), texts,
          SimPrograms.onlyReads(program), by), result -> {
            onResult.accept(result);
            entry.answer(ProgramReplies.of(result));
          }, entry::fail);
    }

    private void answer(RespValue value) {
      ticket.ifPresent(Admission.Ticket::end);
      reply.accept(SimReply.of(value));
      orderEntry.done();
    }

    @Override
    public void onFault(Throwable fault) {
      node.onThrown(fault);
      answer(ErrorCode.UNCERTAIN.error("fault of the node"));
    }
  }

  /** Whether the process of the node has ended. */
  @Override
  public boolean isClosed() { return !node.isUp() || !node.waiters().equals(waiters); }

  @Override
  public boolean mayWait() {
    return !hasHungUp;
  }

  @Override
  public boolean isClusterClient() { return isAtClusterPort; }

  @Override
  public boolean isAbandoned() { return false; }

  @Override
  public boolean isOutputFull() { return false; }

  @Override
  public void afterOutput(Action action) {
    throw new IllegalStateException("the client reads all replies");
  }
}
