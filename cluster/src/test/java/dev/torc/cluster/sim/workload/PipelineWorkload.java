package dev.torc.cluster.sim.workload;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.quorum.session.Session;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimConnection;
import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.cluster.sim.cluster.SimReply;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.RandomStream;
import dev.torc.commands.keyspace.MemoryKeyspace;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Clients that are alone on their keys, and send pipelines through any node. Plain, ordered and merged commands follow
 * each other on one key. Each reply must be that of one server, in which a refused command has not run. After an
 * uncertain write, the client takes new keys.
 */
public final class PipelineWorkload implements JudgedWorkload {
  private static final List<String> KINDS = List.of("s", "sn", "sh", "sl", "se", "sz");
  private static final List<String> PLAIN_FORMS = List.of("SET $s $v", "GET $k", "EXISTS $k $k", "MGET $k $k",
      "MSET s0 $v s1 $v");
  private static final Pattern KEY = Pattern.compile("\\b[" + RandomCommands.ALL_KINDS + "]([01])\\b");
  /** The model has no clock. */
  private static final Pattern TIMED = Pattern.compile("(?i)expire");
  /** A session holds only hashes of its keys. So it does not cover those that a script does not declare. */
  private static final Pattern UNDECLARED = Pattern.compile("EVAL (showUndeclared|skew)");
  private static final int MOST_COMMANDS = 8;

  private final SimCluster cluster;
  private int clients;
  private int compared;

  /** One client with one set of keys. */
  private final class Client {
    private final RandomStream random = cluster.kernel().nextStream("pipelines");
    /** A plain or merged write is not synced on a majority, so some faults may take it. */
    private final boolean isStrong = cluster.config().mayLoseWrites();
    private final boolean merges = !isStrong && random.nextInt(3) == 0;
    /** It has a session, and sets and gets strings at the level ONE. */
    private final boolean isWeak = !isStrong && !merges && random.nextBoolean();
    private final String name = (merges ? SimConnection.MERGED : "") + "{p$1}" + clients++ + ":$0";
    private final RandomCommands commands = new RandomCommands(random, KINDS.get(random.nextInt(KINDS.size())), 4);
    private final MemoryKeyspace model = new MemoryKeyspace();
    private final Session session = new Session();

    private void next() {
      if (cluster.kernel().now() < cluster.config().activeMillis()) {
        cluster.kernel().after(1 + random.nextLong(1 + 3L * cluster.config().thinkMillis()), () -> {
          int node = random.nextInt(cluster.nodes().size());
          if (cluster.node(node).isUp()) {
            send(cluster.clients().connect(node));
          } else {
            next();
          }
        });
      }
    }

    private void send(SimConnection connection) {
      var lines = lines();
      var replies = new TreeMap<Integer, SimReply>();
      IntStream.range(0, lines.size())
          .forEach(place -> prepare(connection, lines.get(place)).send(lines.get(place), reply -> {
            replies.put(place, reply);
            if (replies.size() == lines.size()) {
              judge(lines, List.copyOf(replies.values()));
            }
          }));
    }

    /** The order of open SETs of one key rests on TCP, and simulated faults reorder messages. So a key has one. */
    private List<String> lines() {
      var set = new TreeSet<String>();
      return Stream
          .generate(() -> random.nextInt(3) > 0
              ? commands.next()
              : commands.filled(PLAIN_FORMS.get(random.nextInt(PLAIN_FORMS.size()))))
          .filter(line -> !TIMED.matcher(line).find() && !(isWeak && UNDECLARED.matcher(line).find()))
          .filter(line -> isWeak || !line.matches("SET \\S+ \\S+") || set.add(line.substring(0, line.lastIndexOf(' '))))
          .limit(1 + random.nextInt(MOST_COMMANDS)).map(line -> KEY.matcher(line).replaceAll(name)).toList();
    }

    private SimConnection prepare(SimConnection connection, String line) {
      if (isWeak) {
        return connection.in(session).at(line.matches("(M?SET|MGET) .*") ? Level.ONE : Level.QUORUM);
      }
      return connection.at(Level.QUORUM, isStrong ? Level.STRONG : Level.QUORUM);
    }

    /** A merged DEL counts what some replicas had. Merged fields have the order of the clocks of their nodes. */
    private boolean agrees(String line, String right, String given) {
      boolean showsFields = line.startsWith("HGETALL")
          || (line.startsWith("EVAL show") && commands.keys().contains("h0"));
      return right.equals(given)
          || (merges && (line.startsWith("DEL") || (showsFields && sorted(right).equals(sorted(given)))));
    }

    private static List<String> sorted(String reply) {
      return Stream.of(reply.split(" ")).sorted().toList();
    }

    private void judge(List<String> lines, List<SimReply> replies) {
      for (int i = 0; i < lines.size(); i++) {
        var line = lines.get(i);
        var reply = replies.get(i);
        if (reply.isUncertain()) {
          go();
          return;
        }
        if (reply.isResult()) {
          var right = SimPrograms.text(SimPrograms.run(List.of(SimPrograms.program(line)), model, 0));
          compared++;
          cluster.violations().check(agrees(line, right, reply.text()), Invariant.PIPELINES_KEEP_THEIR_ORDER,
              () -> line + " answers " + reply + " instead of " + right);
        }
      }
      next();
    }
  }

  public PipelineWorkload(SimCluster cluster) {
    this.cluster = cluster;
    cluster.oracle().leaveOut(keys());
    if (cluster.kernel().stream("segments", 0).nextBoolean()) {
      cluster.useSegments();
    }
  }

  /** One key of each slot that the clients use. */
  @Override
  public List<Key> keys() {
    return List.of(Key.of(Bytes.of("{p0}0:s0")), Key.of(Bytes.of("{p1}0:s1")));
  }

  @Override
  public void go() {
    new Client().next();
  }

  @Override
  public void check() {
    cluster.violations().check(compared > 0 || !cluster.isHealthy(), Invariant.RECOVERS, () -> "no command has run");
  }
}
