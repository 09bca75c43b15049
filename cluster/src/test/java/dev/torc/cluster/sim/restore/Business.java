package dev.torc.cluster.sim.restore;

import dev.torc.cluster.sim.cluster.SimReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The commands of the clients, and what must hold among their keys. Each of some hash tags has these keys:
 *
 * <pre>
 * balance, journal     an account, and the signed amounts of its transfers
 * made, queue, done    all jobs, those that wait, and those that were taken
 * life, lives          a set that is deleted and created again, and the list of these writes
 * </pre>
 *
 * Other writes have keys of their own, so only their connections and reads give them an order.
 */
final class Business {
  static final List<String> TAGS = List.of("{a}", "{b}", "{c}", "{d}");
  /** Writes at a quorum have keys with this name. */
  static final String PLAIN = "plain";
  /** More than one batch of the simulation takes. */
  private static final List<String> MEMBERS = List.of("1", "2", "3", "4", "5", "6", "7");

  /**
   * One command, or a transaction of several. The strings in its reply are the numbers of the writes that it has read.
   *
   * @param write empty if it only reads
   */
  record Action(List<String> lines, Optional<History.Write> write) {}

  private final History history;
  private final RandomGenerator random;
  private final LongSupplier clock;
  /** The large sets that were sent. */
  private final List<String> large = new ArrayList<>();

  Business(History history, RandomGenerator random, LongSupplier clock) {
    this.history = history;
    this.random = random;
    this.clock = clock;
  }

  Action any() {
    int place = random.nextInt(TAGS.size());
    var tag = TAGS.get(place);
    var other = TAGS.get((place + random.nextInt(1, TAGS.size())) % TAGS.size());
    var number = String.valueOf(history.nextNumber());
    var last = "LRANGE " + tag + "journal -1 -1";
    return switch (random.nextInt(12)) {
      case 0, 1, 2 -> transfer(tag, other, number);
      case 3 -> write((keys, _) -> List.of(keys.get(tag + "made").contains(number)),
          "RPUSH " + tag + "made " + number, "RPUSH " + tag + "queue " + number);
      case 4 -> write((keys, reply) -> reply.stream().flatMap(it -> it.strings().stream())
          .map(keys.get(tag + "done")::contains).toList(), "LMOVE " + tag + "queue " + tag + "done LEFT RIGHT");
      case 5, 6 -> new Action(List.of(last), Optional.empty());
      case 7, 8 -> write(isSet(other + number), last, "SET " + other + number + " x");
      case 9 -> large.isEmpty() || random.nextBoolean() ? largeSet(tag + number) : copy(other + number);
      default -> write(isSet(tag + number), "SET " + tag + number + " x");
    };
  }

  Action plain() {
    var key = TAGS.get(random.nextInt(TAGS.size())) + PLAIN + history.nextNumber();
    return write(isSet(key), "SET " + key + " x");
  }

  Action addMember(String tag) {
    var number = String.valueOf(history.nextNumber());
    return write((keys, _) -> List.of(keys.get(tag + "lives").contains(number)), "SADD " + tag + "life " + number,
        "RPUSH " + tag + "lives " + number);
  }

  Action deleteSet(String tag) {
    var entry = "-" + history.nextNumber();
    return write((keys, _) -> List.of(keys.get(tag + "lives").contains(entry)), "DEL " + tag + "life",
        "RPUSH " + tag + "lives " + entry);
  }

  /** It also reads the last transfers of both accounts, which it overwrites. */
  private Action transfer(String from, String to, String amount) {
    return write(
        (keys, _) -> List.of(keys.get(from + "journal").contains("-" + amount),
            keys.get(to + "journal").contains(amount)),
        "LRANGE " + from + "journal -1 -1", "LRANGE " + to + "journal -1 -1",
        "DECRBY " + from + "balance " + amount, "INCRBY " + to + "balance " + amount,
        "RPUSH " + from + "journal -" + amount, "RPUSH " + to + "journal " + amount);
  }

  private Action largeSet(String key) {
    large.add(key);
    return write((keys, _) -> members(keys, key), "SADD " + key + " " + String.join(" ", MEMBERS));
  }

  /** Its source may be absent. */
  private Action copy(String key) {
    var source = large.get(random.nextInt(large.size()));
    return write((keys, reply) -> keys.get(key).isEmpty()
        ? reply.filter(it -> it.number() == 1).map(_ -> List.of(false)).orElse(List.of())
        : Stream.concat(members(keys, key).stream(), members(keys, source).stream()).toList(),
        "COPY " + source + " " + key);
  }

  private static List<Boolean> members(RestoredKeys keys, String key) {
    return MEMBERS.stream().map(keys.get(key)::contains).toList();
  }

  private static BiFunction<RestoredKeys, Optional<SimReply>, List<Boolean>> isSet(String key) {
    return (keys, _) -> List.of(!keys.get(key).isEmpty());
  }

  private Action write(BiFunction<RestoredKeys, Optional<SimReply>, List<Boolean>> traces, String... lines) {
    return new Action(List.of(lines), Optional.of(history.add(String.join("; ", lines), traces, clock.getAsLong())));
  }

  static void judge(RestoredKeys keys, BiConsumer<Promise, String> broken) {
    for (var tag : TAGS) {
      if (sum(keys.get(tag + "balance")) != sum(keys.get(tag + "journal"))) {
        broken.accept(Promise.IS_WHOLE, tag + keys.get(tag + "balance") + " after " + keys.get(tag + "journal"));
      }
      var jobs = Stream.concat(keys.get(tag + "done").stream(), keys.get(tag + "queue").stream()).toList();
      if (!jobs.equals(keys.get(tag + "made"))) {
        broken.accept(Promise.IS_WHOLE, tag + " has the jobs " + jobs + " of " + keys.get(tag + "made"));
      }
      var members = keys.get(tag + "lives").reversed().stream().takeWhile(it -> !it.startsWith("-")).sorted().toList();
      if (!members.equals(keys.get(tag + "life"))) {
        broken.accept(members.containsAll(keys.get(tag + "life")) ? Promise.IS_WHOLE : Promise.REVIVES_NOTHING,
            tag + keys.get(tag + "life") + " after " + keys.get(tag + "lives"));
      }
    }
  }

  private static long sum(List<String> numbers) {
    return numbers.stream().mapToLong(Long::parseLong).sum();
  }
}
