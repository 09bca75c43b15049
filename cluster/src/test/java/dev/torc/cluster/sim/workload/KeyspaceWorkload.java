package dev.torc.cluster.sim.workload;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimReply;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.RandomStream;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Clients that name no level. In each round they create and delete keys, and sometimes flush beside that. Right after
 * the last reply, they list and count the keys through any nodes. A further client keeps writing the same slots in
 * another database.
 */
public final class KeyspaceWorkload {
  private static final List<String> TAGS = List.of("{a}", "{b}", "{c}", "{d}");
  private static final int KEYS_OF_A_TYPE = 2;
  private static final int OTHER_DATABASE = 15;

  /** The name of a key contains its type. */
  private enum Type {
    STRING("SET %s 1", "INCR %s", "DEL %s", "GETDEL %s"),
    HASH("HSET %s f 1", "HINCRBY %s f 1", "UNLINK %s", "HDEL %s f"),
    LIST("RPUSH %s 1", "LPUSH %s 1 2", "PEXPIREAT %s 1", "LTRIM %s 1 0");

    private final List<String> creations;
    private final List<String> deletions;

    Type(String create, String change, String delete, String empty) {
      creations = List.of(create, change);
      deletions = List.of(delete, empty);
    }

    String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final SimCluster cluster;
  private final RandomStream random;
  private final Map<String, Type> types = new TreeMap<>();
  private final Set<String> present = new TreeSet<>();
  /** The keys of uncertain writes, which may be applied at any time. */
  private final Set<String> doubtful = new TreeSet<>();
  private int database;

  private List<Integer> nodes;
  private boolean allowsErrors;
  private long endMillis;
  private boolean isBusy;
  private int compared;

  public KeyspaceWorkload(SimCluster cluster) {
    this.cluster = cluster;
    this.random = cluster.kernel().stream("keyspace", 0);
    for (var tag : TAGS) {
      for (var type : Type.values()) {
        IntStream.range(0, KEYS_OF_A_TYPE).forEach(number -> types.put(tag + type.word() + number, type));
      }
    }
  }

  /** One of each slot. */
  public static List<Key> keys() {
    return TAGS.stream().map(tag -> Key.of(Bytes.of(tag))).toList();
  }

  /** How many listings and counts had exactly one right result. */
  public int compared() {
    return compared;
  }

  public boolean isBusy() { return isBusy; }

  /** The last call must have ended. */
  public void go(List<Integer> through, long untilMillis, boolean mayFail) {
    nodes = through;
    endMillis = untilMillis;
    allowsErrors = mayFail;
    isBusy = true;
    nextRound();
    writeOtherDatabase();
  }

  private void writeOtherDatabase() {
    if (cluster.kernel().now() < endMillis) {
      send(OTHER_DATABASE, "INCR " + random.oneOf(TAGS.subList(0, 2)) + random.nextInt(2),
          reply -> cluster.kernel().after(random.between(1, 60), this::writeOtherDatabase));
    }
  }

  private void nextRound() {
    if (doubtful.size() > types.size() / 4) {
      database++;
      present.clear();
      doubtful.clear();
    }
    isBusy = cluster.kernel().now() < endMillis && database < OTHER_DATABASE;
    if (isBusy) {
      write(() -> list(() -> cluster.kernel().after(random.between(1, 40), this::nextRound)));
    }
  }

  private void write(Runnable then) {
    var names = new ArrayList<>(types.keySet());
    names.removeAll(doubtful);
    Collections.shuffle(names, random);
    var written = List.copyOf(names.subList(0, (int) random.between(1, 6)));
    var steps = new ArrayList<Consumer<Runnable>>();
    written.forEach(name -> steps.add(done -> write(name, done)));
    // With more nodes than replicas, a flush takes the rest of the run.
    if (random.happens(cluster.nodes().size() > cluster.config().replicas() ? 0.01 : 0.15)) {
      steps.add(this::flush);
      // A write beside a flush may come before or after it.
      all(steps, () -> all(written.stream().<Consumer<Runnable>>map(it -> done -> learn(it, done)).toList(), then));
    } else {
      all(steps, then);
    }
  }

  private void write(String name, Runnable done) {
    boolean creates = random.happens(present.contains(name) ? 0.4 : 0.8);
    var line = random.oneOf(creates ? types.get(name).creations : types.get(name).deletions).formatted(name);
    cluster.kernel().after(random.between(0, 20), () -> send(database, line, reply -> {
      if (reply.isUncertain()) {
        doubtful.add(name);
      } else if (reply.isResult()) {
        set(name, creates);
      }
      done.run();
    }));
  }

  private void flush(Runnable done) {
    send(database, "FLUSHDB", reply -> {
      if (isResult("FLUSHDB", reply)) {
        present.clear();
      } else if (reply.isUncertain()) {
        doubtful.addAll(types.keySet());
      }
      done.run();
    });
  }

  private void learn(String name, Runnable done) {
    send(database, "EXISTS " + name, reply -> {
      if (reply.isResult()) {
        set(name, reply.number() == 1);
      } else {
        doubtful.add(name);
      }
      done.run();
    });
  }

  private void set(String name, boolean exists) {
    if (exists) {
      present.add(name);
    } else {
      present.remove(name);
    }
  }

  /** A listing repairs keys, which would hide a fault of the next one. So there are few, and all begin at once. */
  private void list(Runnable then) {
    var tag = random.oneOf(TAGS);
    int slot = Key.of(Bytes.of(tag)).slot();
    var type = random.oneOf(List.of(Type.values()));
    Predicate<String> hasTag = name -> name.startsWith(tag);
    List<Consumer<Runnable>> listings = List.of(done -> names("KEYS *", any -> true, done),
        done -> names("CLUSTER GETKEYSINSLOT " + slot + " 100", hasTag, done),
        done -> scan("0", "MATCH " + tag + "* COUNT 2", hasTag, new TreeSet<>(), done),
        done -> scan("0", "COUNT 5 TYPE " + type.word(), name -> types.get(name) == type, new TreeSet<>(), done),
        done -> count("CLUSTER COUNTKEYSINSLOT " + slot, hasTag, done), this::randomKey);
    all(List.of(done -> count("DBSIZE", any -> true, done), random.oneOf(listings), random.oneOf(listings)), then);
  }

  private void names(String line, Predicate<String> isWanted, Runnable done) {
    ask(line, done, reply -> {
      checkNames(line, reply.strings(), isWanted);
      done.run();
    });
  }

  private void scan(String cursor, String options, Predicate<String> isWanted, Set<String> found, Runnable done) {
    ask("SCAN " + cursor + " " + options, done, reply -> {
      var strings = reply.strings();
      found.addAll(strings.subList(1, strings.size()));
      if (strings.getFirst().equals("0")) {
        checkNames("SCAN " + options, List.copyOf(found), isWanted);
        done.run();
      } else {
        scan(strings.getFirst(), options, isWanted, found, done);
      }
    });
  }

  private void checkNames(String line, List<String> names, Predicate<String> isWanted) {
    var listed = names.stream().filter(name -> !doubtful.contains(name)).sorted().toList();
    check(listed.equals(certain(isWanted)), line + " lists " + listed + " instead of " + certain(isWanted));
  }

  private void count(String line, Predicate<String> isWanted, Runnable done) {
    ask(line, done, reply -> {
      long more = reply.number() - certain(isWanted).size();
      check(more >= 0 && more <= doubtful.stream().filter(isWanted).count(),
          line + " answers " + reply + " for " + certain(isWanted));
      done.run();
    });
  }

  private void randomKey(Runnable done) {
    ask("RANDOMKEY", done, reply -> {
      check(reply.strings().stream().findFirst().map(name -> present.contains(name) || doubtful.contains(name))
          .orElse(certain(any -> true).isEmpty()), "RANDOMKEY answers " + reply + " for " + present);
      done.run();
    });
  }

  private List<String> certain(Predicate<String> isWanted) {
    return present.stream().filter(name -> !doubtful.contains(name)).filter(isWanted).toList();
  }

  private void check(boolean holds, String what) {
    compared += doubtful.isEmpty() ? 1 : 0;
    cluster.violations().check(holds, Invariant.SCANS_FIND_ALL, () -> what + ", in doubt are " + doubtful);
  }

  private void ask(String line, Runnable failed, Consumer<SimReply> then) {
    send(database, line, reply -> {
      if (isResult(line, reply)) {
        then.accept(reply);
      } else {
        failed.run();
      }
    });
  }

  private boolean isResult(String line, SimReply reply) {
    cluster.violations().check(reply.isResult() || allowsErrors, Invariant.RECOVERS, () -> line + " answers " + reply);
    return reply.isResult();
  }

  private void send(int selected, String line, Consumer<SimReply> then) {
    int node = random.oneOf(nodes);
    if (cluster.node(node).isUp()) {
      cluster.clients().connect(node).select(selected).send(line, then);
    } else {
      cluster.kernel().after(10, () -> send(selected, line, then));
    }
  }

  private static void all(List<Consumer<Runnable>> steps, Runnable then) {
    var left = new int[] {steps.size()};
    steps.forEach(step -> step.accept(() -> {
      if (--left[0] == 0) {
        then.run();
      }
    }));
  }
}
