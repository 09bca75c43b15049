package dev.torc.cluster.sim.requirement;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.quorum.session.Session;
import dev.torc.cluster.quorum.session.SessionToken;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimConnection;
import dev.torc.cluster.sim.cluster.SimNode;
import dev.torc.cluster.sim.cluster.SimReply;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.cluster.sim.requirement.Issued.Wrapping;
import dev.torc.commands.program.Program;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.command.option.Level;
import dev.torc.protocol.command.table.CommandParser;
import dev.torc.protocol.command.table.CommandTable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A client that is alone in two databases. It sends one command at a time, each on a new connection to any node, and
 * takes its sessions along as tokens. If a key has become unknown, or a write could miss an earlier one, the client
 * mostly takes a new key. The old one stays for scans, and for the last reads.
 */
public final class Tenant {
  /** All keys have one of these tags. */
  public static final List<String> TAGS = List.of("{t0}", "{t1}", "{t2}", "{t3}");

  private static final CommandParser PARSER = new CommandParser();
  private static final long TOKEN_MILLIS = 3_600_000;
  private static final long ONCE_MILLIS = 5_000;
  private static final int THINK_MILLIS = 20;

  private final SimCluster cluster;
  private final RandomGenerator random;
  private final int firstDatabase;
  /** A command that visits all slots takes thousands of requests, so few clients send such commands. */
  private final boolean visitsAllSlots;
  private final List<String> flushes;
  private final List<String> prefixes;
  private final TableForms forms;
  private final Habits habits;
  private final ReplyJudge judge;
  private final KeyspaceJudge keyspace;
  /** The present key of each handle. */
  private final Map<String, String> names = new TreeMap<>();
  private final List<Session> sessions = Stream.generate(Session::new).limit(Habits.SESSIONS)
      .collect(Collectors.toCollection(ArrayList::new));
  /** What the client does before it draws again. Each gets the step that follows it. */
  private final Deque<Consumer<Runnable>> planned = new ArrayDeque<>();
  private long endMillis;
  private boolean isBusy;
  private int sent;
  private int named;

  /** @param isAlone whether no other client uses the cluster, so that it may flush all databases */
  public Tenant(SimCluster cluster, int number, boolean isAlone) {
    this.cluster = cluster;
    this.random = cluster.kernel().stream("tenant", number);
    this.firstDatabase = 2 * number;
    this.visitsAllSlots = random.nextInt(isAlone ? 4 : 30) == 0;
    this.flushes = TableForms.FLUSHES.stream().filter(line -> isAlone || line.startsWith("FLUSHDB")).toList();
    this.prefixes = List.of(Habits.oneOf(Habits.PREFIXES, random), Habits.oneOf(Habits.PREFIXES, random));
    this.forms = new TableForms(random, random.ints(random.nextInt(1, 3), 0, TableForms.KINDS.length() + 2)
        .mapToObj(i -> String.valueOf((TableForms.KINDS + "vv").charAt(i))).distinct().collect(Collectors.joining()));
    this.habits = new Habits(random);
    this.judge = new ReplyJudge(cluster);
    this.keyspace = new KeyspaceJudge(cluster, judge);
  }

  public static PolicyTable policies(RandomGenerator random) {
    return Habits.policies(random);
  }

  public boolean isBusy() { return isBusy; }

  public int sent() {
    return sent;
  }

  /** How many replies had to be those of the model. */
  public int compared() {
    return judge.compared();
  }

  /** Sends what is planned, and random commands until this time. */
  public void goUntil(long millis) {
    endMillis = millis;
    isBusy = true;
    next();
  }

  private void next() {
    cluster.kernel().after(planned.isEmpty() ? random.nextInt(1, THINK_MILLIS) : 0, () -> {
      if (cluster.nodes().stream().noneMatch(SimNode::isUp)) {
        cluster.kernel().after(THINK_MILLIS, this::next);
      } else if (!planned.isEmpty()) {
        planned.poll().accept(this::next);
      } else if (cluster.kernel().now() < endMillis) {
        draw(this::next);
      } else {
        isBusy = false;
      }
    });
  }

  private Setting setting(int database) {
    return habits.next(Habits.oneOf(cluster.nodes().stream().filter(SimNode::isUp).toList(), random).index(), database);
  }

  private void draw(Runnable then) {
    var setting = setting(firstDatabase + (random.nextInt(12) == 0 ? 1 : 0));
    int dice = visitsAllSlots ? random.nextInt(100) : Integer.MAX_VALUE;
    if (dice < 2) {
      flush(Habits.oneOf(flushes, random), setting, then);
    } else if (dice == 2) {
      list(TableForms.WHOLE_SCAN, setting, then);
    } else if (dice == 3) {
      changePolicy(setting, then);
    } else if (random.nextInt(30) == 0) {
      list(Habits.oneOf(TableForms.LISTINGS, random), setting, then);
    } else {
      send(command(setting), then);
    }
  }

  // ---- commands on named keys

  private Issued command(Setting setting) {
    var first = forms.next();
    var wrapping = wrapping(first);
    var commands = new ArrayList<>(List.of(first));
    while (wrapping == Wrapping.TRANSACTION && commands.size() < 3) {
      commands.add(Stream.generate(forms::next).filter(Tenant::isOfRedis).findFirst().orElseThrow());
    }
    var issued = issued(commands, wrapping, setting);
    if (!issued.onlyReads() && random.nextInt(8) > 0) {
      var unseen = judge.unseen(issued).stream().map(key -> key.key.bytes().text()).toList();
      issued = names.values().removeAll(unseen) ? issued(commands, wrapping, setting) : issued;
    }
    var handle = first.stream().filter(TableForms::isKey).findFirst().orElseThrow();
    return key(handle, setting.database()).written == 0 && random.nextInt(3) > 0
        ? issued(List.of(TableForms.filling(handle)), Wrapping.NONE, setting)
        : issued;
  }

  private Wrapping wrapping(List<String> words) {
    int dice = random.nextInt(isOfRedis(words) ? 25 : 1);
    return switch (dice) {
      case 1, 2 -> Wrapping.SCRIPT;
      case 3, 4 -> isRead(words) ? Wrapping.READING_SCRIPT : Wrapping.NONE;
      case 5 -> Wrapping.TRANSACTION;
      case 6 -> isRead(words) ? Wrapping.NONE : Wrapping.ONCE;
      default -> Wrapping.NONE;
    };
  }

  private static boolean isOfRedis(List<String> words) {
    return !words.getFirst().startsWith("KV.");
  }

  private static boolean isRead(List<String> words) {
    return !CommandTable.find(words.stream().map(Bytes::of).toList()).flags().contains("write");
  }

  private Issued issued(List<List<String>> commands, Wrapping wrapping, Setting setting) {
    var keys = new LinkedHashSet<KeyModel>();
    var filled = new ArrayList<List<Bytes>>();
    for (var words : commands) {
      var handles = words.stream().filter(TableForms::isKey).toList();
      handles.forEach(handle -> keys.add(key(handle, setting.database())));
      if (words.stream().anyMatch(word -> word.startsWith("%db"))) {
        handles.forEach(handle -> keys.add(key(handle, setting.database() ^ 1)));
      }
      filled.add(words.stream().map(word -> word(word, key(handles.getFirst(), setting.database()), setting)).toList());
    }
    return new Issued(filled, PARSER.parse(filled.getFirst()), wrapping, List.copyOf(keys), setting);
  }

  private KeyModel key(String handle, int database) {
    var name = names.computeIfAbsent(handle,
        same -> Habits.oneOf(prefixes, random) + Habits.oneOf(TAGS, random) + handle + "." + named++);
    return judge.key(Key.of(database, Bytes.of(name)), handle.charAt(0));
  }

  private Bytes word(String word, KeyModel first, Setting setting) {
    return switch (word) {
      case "%read", "%write" -> Bytes.of(habits.ofRequest(word.equals("%read")).toString());
      case "%db0" -> Bytes.of(String.valueOf(firstDatabase));
      case "%db1" -> Bytes.of(String.valueOf(firstDatabase + 1));
      case "%context" -> context(first);
      case "%dump" -> dump(first.kind, setting);
      default -> Bytes.of(TableForms.isKey(word) ? names.get(word) : word);
    };
  }

  /** Mostly the latest one, sometimes an old one or the empty one. */
  private Bytes context(KeyModel key) {
    int dice = random.nextInt(8);
    if (key.contexts.isEmpty() || dice == 0) {
      return Bytes.EMPTY;
    }
    return (dice < 3 ? Habits.oneOf(key.contexts, random) : key.contexts.getLast()).text();
  }

  /** The payload of a filled key of this kind. */
  private Bytes dump(char kind, Setting setting) {
    var name = Bytes.of(kind + "1");
    int database = KeyspaceCommand.DATABASES - 1;
    judge.run(database, new Program.Words(TableForms.filling(name.text()).stream().map(Bytes::of).toList()), 0);
    var bulk = judge.run(database, new Program.Words(List.of(Bytes.of("DUMP"), name)), setting.node());
    return bulk.slice(bulk.text().indexOf('\n') + 1, bulk.size() - 2);
  }

  private void send(Issued issued, Runnable then) {
    var connection = connect(issued.setting()).observedBy(judge);
    var onReply = judge.begin(issued).andThen(reply -> {
      var lost = issued.keys().stream().filter(key -> !key.isKnown).map(key -> key.key.bytes().text()).toList();
      names.values().removeAll(lost);
      if (cluster.kernel().now() < endMillis && lost.isEmpty() && reply.isResult()) {
        planAfter(issued);
      }
      then.run();
    });
    sent++;
    if (issued.isProgram()) {
      connection.send(issued.work(), result -> {}, onReply);
    } else {
      connection.sendWords(issued.wrapping() == Wrapping.ONCE ? once(issued) : issued.words(), onReply);
    }
  }

  private List<Bytes> once(Issued issued) {
    long deadline = cluster.node(issued.setting().node()).moment().wallMillis() + ONCE_MILLIS;
    return Stream.concat(Stream.of("KV.ONCE", firstDatabase + "." + sent, String.valueOf(deadline), "1").map(Bytes::of),
        issued.words().stream()).toList();
  }

  /** A replica that has missed a write soon gets it. So the client often reads at once, on another connection. */
  private void planAfter(Issued issued) {
    var key = Habits.oneOf(issued.keys(), random);
    if (!key.contexts.isEmpty() && key.isFresh(key.contexts.getLast().text()) && random.nextInt(3) == 0) {
      planned.add(then -> send(swapping(key, context(key), setting(key.key.database()).withoutSession()), then));
    } else if (!issued.onlyReads() && random.nextInt(3) == 0) {
      planned.add(then -> send(showing(key, setting(key.key.database())), then));
    } else if (issued.onlyReads() && random.nextInt(6) == 0) {
      planned.add(then -> send(new Issued(issued.commands(), issued.first(), issued.wrapping(), issued.keys(),
          setting(issued.setting().database())), then));
    }
  }

  private Issued showing(KeyModel key, Setting setting) {
    return single(TableForms.showing(key.kind, key.key.bytes().text()).stream().map(Bytes::of).toList(), key, setting);
  }

  private Issued swapping(KeyModel key, Bytes context, Setting setting) {
    return single(List.of(Bytes.of("KV.CAS"), key.key.bytes(), context, Bytes.of("swap" + sent)), key, setting);
  }

  private static Issued single(List<Bytes> words, KeyModel key, Setting setting) {
    return new Issued(List.of(words), PARSER.parse(words), Wrapping.NONE, List.of(key), setting);
  }

  private SimConnection connect(Setting setting) {
    var connection = cluster.clients().connect(setting.node()).at(setting.read(), setting.write())
        .select(setting.database());
    if (setting.session() == Setting.NO_SESSION) {
      return connection;
    }
    long now = cluster.node(setting.node()).moment().wallMillis();
    var token = SessionToken.write(sessions.get(setting.session()), now);
    if (SessionToken.read(token, now, TOKEN_MILLIS, SimConfig.SKEW_MILLIS) instanceof SessionToken.Good resumed) {
      sessions.set(setting.session(), new Session());
      sessions.get(setting.session()).join(resumed.session());
    }
    return connection.in(sessions.get(setting.session()));
  }

  // ---- commands on all keys

  private void list(String line, Setting setting, Runnable then) {
    var names = new ArrayList<String>();
    var onEnd = keyspace.beginListing(line, setting);
    page(connect(setting), line, names, reply -> {
      onEnd.accept(reply, names);
      then.run();
    });
  }

  private void page(SimConnection connection, String line, List<String> found, Consumer<SimReply> then) {
    connection.send(line, reply -> {
      var strings = reply.strings();
      boolean hasCursor = line.contains("SCAN") && !strings.isEmpty();
      found.addAll(strings.subList(hasCursor ? 1 : 0, strings.size()));
      if (hasCursor && !strings.getFirst().equals("0")) {
        page(connection, line.replaceFirst(" \\d+", " " + strings.getFirst()), found, then);
      } else {
        then.accept(reply);
      }
    });
  }

  private void flush(String line, Setting setting, Runnable then) {
    connect(setting).send(line, keyspace.beginFlush(line, setting).andThen(reply -> {
      names.values()
          .removeIf(name -> judge.keys().stream().anyMatch(it -> !it.isKnown && it.key.bytes().text().equals(name)));
      then.run();
    }));
  }

  /** The N is mostly the one with which the cluster was founded. */
  private void changePolicy(Setting setting, Runnable then) {
    var prefix = Habits.oneOf(prefixes, random);
    int replicas = random.nextInt(3) == 0 ? random.nextInt(1, 6) : cluster.config().replicas();
    connect(setting).sendWords(
        Stream.of("KV.POLICY", "SET", prefix, "N", String.valueOf(replicas)).map(Bytes::of).toList(),
        keyspace.beginPolicy(prefix, replicas, setting).andThen(reply -> then.run()));
  }

  // ---- the end

  /** The faults have ended, and no node holds a hint. Plans to read each key at ALL, and to list the keys. */
  public void planLastReads() {
    for (var key : judge.keys()) {
      key.writes.replaceAll(write -> new KeyModel.Write(write.reach().atLeast(1), write.sessions()));
      if (key.isKnown && key.written > 0) {
        planned.add(then -> send(showing(key, new Setting(setting(0).node(), key.key.database(),
            Optional.of(Level.ALL), Optional.empty(), Setting.NO_SESSION)), then));
      }
    }
    planned.add(then -> list("KEYS *", setting(firstDatabase), then));
    if (firstDatabase == 0 && cluster.ring().replicas() != cluster.config().replicas()) {
      planned.add(then -> changePolicy(setting(firstDatabase), then));
    }
  }

  /** The replicas have become equal, and deletions are reaped. Plans to count the keys, and to use old contexts. */
  public void planAfterReaping() {
    planned.add(then -> list("DBSIZE", setting(firstDatabase), then));
    for (var key : judge.keys()) {
      key.writes.clear();
      if (key.isKnown && key.written > 0) {
        planned.add(then -> send(key.contexts.isEmpty()
            ? showing(key, setting(key.key.database()))
            : swapping(key, Habits.oneOf(key.contexts, random).text(), setting(key.key.database())), then));
      }
    }
  }
}
