package dev.torc.cluster.sim.workload;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.cluster.sim.cluster.SimReply;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.RandomStream;
import dev.torc.commands.program.ProgramRequest;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Clients that give each command an id, and send it through other nodes until it has a reply. They also give up on a
 * node that is only slow, so attempts overlap and arrive in any order. An attempt is uncertain if another one overtakes
 * it, or if it comes after the deadline. A calm run expects no error. So there a client only loses replies that the
 * node has sent, and repeats at once.
 *
 * <p>
 * A command pushes a name of its own onto a list, or moves the first name of a list to another one. The committed
 * batches show how often each was applied, and with which reply. The lists at the end must agree with them.
 */
public final class RepeatingWorkload implements JudgedWorkload {
  private static final List<String> LISTS = List.of("{r}a", "{r}b", "r-other");
  private static final long DEADLINE_MILLIS = 4_000;

  private final SimCluster cluster;
  private final boolean isCalm;
  private final List<Repeated> commands = new ArrayList<>();

  /** One command with all its attempts. */
  private final class Repeated {
    private final int number = commands.size() + 1;
    /** The numbers of the requests of its attempts. */
    private final List<Long> requests = new ArrayList<>();
    private final long begunAt = cluster.kernel().now();
    private final RandomStream random;
    private final boolean isPush;
    private final String line;
    private long deadlineMillis;
    private int attempts;
    private boolean isInDoubt;
    private boolean hasEnded;
    /** Null without a reply. */
    private String reply;

    private Repeated(RandomStream random) {
      this.random = random;
      this.isPush = random.happens(0.5);
      this.line = isPush
          ? "RPUSH " + random.oneOf(LISTS) + " name" + number
          : "LMOVE " + random.oneOf(LISTS) + " " + random.oneOf(LISTS) + " LEFT RIGHT";
    }

    private void attempt() {
      var kernel = cluster.kernel();
      var node = cluster.node(random.nextInt(cluster.nodes().size()));
      // Some attempts come long after the deadline, when the replicas have dropped the reply.
      if (kernel.now() - begunAt > DEADLINE_MILLIS && !random.happens(0.5)) {
        end();
      } else if (!node.isUp() || kernel.now() > cluster.config().activeMillis()) {
        kernel.after(20, this::attempt);
      } else {
        deadlineMillis = attempts == 0 ? node.moment().wallMillis() + DEADLINE_MILLIS : deadlineMillis;
        int attempt = ++attempts;
        cluster.clients().connect(node.index()).observedBy(this::onRequest).send(
            "KV.ONCE id" + number + " " + deadlineMillis + " " + (isInDoubt ? attempt : 1) + " " + line,
            answer -> onReply(attempt, isCalm && random.happens(0.4) ? SimReply.LOST : answer));
        if (!isCalm && random.happens(0.4)) {
          kernel.after(random.between(0, 30), () -> onReply(attempt, SimReply.LOST));
        }
      }
    }

    private Consumer<Outcome> onRequest(Request request) {
      var sent = request instanceof Request.Once once ? once.request() : request;
      requests.add(ProgramRequest.decode(((Request.Ordered) sent).program()).seed());
      return outcome -> {};
    }

    /** The client reads nothing from a connection that it has given up. */
    private void onReply(int attempt, SimReply answer) {
      if (attempt != attempts || hasEnded) {
        return;
      }
      attempts++;
      if (answer.isResult()) {
        reply = answer.text();
        end();
      } else {
        isInDoubt |= answer.isUncertain();
        cluster.kernel().after(!isCalm && random.happens(0.02) ? 4 * DEADLINE_MILLIS : 10, this::attempt);
      }
    }

    private void end() {
      hasEnded = true;
      next(random);
    }
  }

  public RepeatingWorkload(SimCluster cluster) {
    this.cluster = cluster;
    this.isCalm = cluster.config().isCalm();
  }

  @Override
  public List<Key> keys() {
    return LISTS.stream().map(name -> Key.of(Bytes.of(name))).toList();
  }

  @Override
  public void go() {
    next(cluster.kernel().nextStream("repeating"));
  }

  private void next(RandomStream random) {
    if (cluster.kernel().now() < cluster.config().activeMillis()) {
      cluster.kernel().after(random.between(0, 2L * cluster.config().thinkMillis()), () -> {
        commands.add(new Repeated(random));
        commands.getLast().attempt();
      });
    }
  }

  /** How many commands got their reply after an attempt that may have been applied. */
  public long recovered() {
    return commands.stream().filter(it -> it.isInDoubt && it.reply != null).count();
  }

  @Override
  public void check() {
    var applied = new TreeMap<Long, List<String>>();
    for (var run : cluster.batches().committed()) {
      SimPrograms.Run.of(run.reply()).filter(it -> run.hasWritten())
          .ifPresent(it -> applied.computeIfAbsent(it.number(), number -> new ArrayList<>()).add(it.text()));
    }
    var pushed = new ArrayList<String>();
    for (var command : commands) {
      var replies = command.requests.stream().flatMap(it -> applied.getOrDefault(it, List.of()).stream()).toList();
      judge(command, replies);
      if (command.isPush && !replies.isEmpty()) {
        pushed.add("name" + command.number);
      }
    }
    var found = new ArrayList<String>();
    cluster.clients().connect(0).send("EVAL show 3 " + String.join(" ", LISTS), reply -> found.addAll(reply.strings()));
    cluster.clients().awaitAnswers(1_500);
    Collections.sort(pushed);
    Collections.sort(found);
    cluster.violations().check(found.equals(pushed), Invariant.ELEMENTS_ARE_AS_WRITTEN,
        () -> "the lists have " + found + ", and not " + pushed);
  }

  private void judge(Repeated command, List<String> applied) {
    var violations = cluster.violations();
    Supplier<String> story = () -> "command " + command.number + " has got " + command.reply + ", applied: " + applied;
    violations.check(applied.size() <= 1, Invariant.APPLIED_ONCE, story);
    if (command.reply == null) {
      violations.check(command.isInDoubt || applied.isEmpty(), Invariant.REFUSED_IS_NOT_APPLIED, story);
    } else {
      boolean foundNothing = command.reply.equals("$-1");
      violations.check(foundNothing ? applied.isEmpty() : applied.contains(command.reply), Invariant.ANSWERS_BELONG,
          story);
    }
  }
}
