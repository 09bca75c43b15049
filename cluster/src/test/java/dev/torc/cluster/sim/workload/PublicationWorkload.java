package dev.torc.cluster.sim.workload;

import dev.torc.cluster.change.ChangeResult;
import dev.torc.cluster.change.Register;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.ReadBound;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.message.Terms;
import dev.torc.cluster.ring.Key;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.storage.Selected;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.Element;
import dev.torc.cluster.version.ElementWrite;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * Clients that replace a hash as a whole, while others read it. They copy another hash over it, or write all fields at
 * once. Each reader must see all fields of one generation, and none that was replaced before.
 *
 * <p>
 * One write of all fields promises less than a copy. If its messages are lost, the record of the key and the fields may
 * reach a replica one by one. So until such a write is acknowledged or repaired, readers may see a part of it. A copy
 * then has that part, too.
 */
public final class PublicationWorkload {
  private static final Key BOARD = Key.of(Bytes.of("published"));
  private static final List<Key> SOURCES = List.of(Key.of(Bytes.of("next:a")), Key.of(Bytes.of("next:b")));
  private static final ValueType HASH = ValueType.HASH;
  /** Of a generation. Those of the next one have other names, except for one. */
  private static final int FIELDS = 3;
  private static final int NAMES = 5;
  private static final long NEVER = Long.MAX_VALUE;

  /** @param number which all fields have as their value */
  private record Generation(int number, long start, long end) {}

  private final SimCluster cluster;
  /** By their numbers. The end of one whose outcome is not known is {@link #NEVER}. */
  private final TreeMap<Integer, Generation> generations = new TreeMap<>();
  /** The numbers of those that are one write. */
  private final TreeSet<Integer> direct = new TreeSet<>();
  /** The numbers of those whose write to a source may or may not be applied. */
  private final TreeSet<Integer> unconfirmed = new TreeSet<>();
  private boolean isRepaired;

  public PublicationWorkload(SimCluster cluster) {
    this.cluster = cluster;
  }

  /** The keys and their elements, which all replicas must hold in the same way at the end. */
  public static List<Key> keys() {
    var keys = new ArrayList<Key>();
    for (var key : List.of(BOARD, SOURCES.get(0), SOURCES.get(1))) {
      keys.add(key);
      IntStream.range(0, NAMES).forEach(field -> keys.add(key.element(id(field))));
    }
    return keys;
  }

  /** One client for each source, and a reader. */
  public void go() {
    SOURCES.forEach(source -> later(node -> write(node, source)));
    later(this::read);
  }

  private void later(IntConsumer next) {
    var kernel = cluster.kernel();
    if (kernel.now() < cluster.config().activeMillis()) {
      kernel.after(kernel.between(0, 4L * cluster.config().thinkMillis()), () -> {
        int node = (int) kernel.between(0, cluster.nodes().size() - 1);
        if (cluster.node(node).isUp()) {
          next.accept(node);
        } else {
          later(next);
        }
      });
    }
  }

  private void write(int node, Key source) {
    int number = generations.size();
    generations.put(number, new Generation(number, cluster.kernel().now(), NEVER));
    var content = Content.of(Bytes.of("" + number));
    int first = number % 2 * (NAMES - FIELDS);
    var writes = IntStream.range(first, first + FIELDS).mapToObj(field -> new ElementWrite(id(field), content))
        .toList();
    boolean isCopied = cluster.kernel().happens(0.5);
    if (!isCopied) {
      direct.add(number);
    }
    var request = new Request.WriteElements(isCopied ? source : BOARD, HASH, writes, true, Terms.of(Level.QUORUM));
    ask(node, request, outcome -> {
      if (outcome instanceof Outcome.Replaced && isCopied) {
        publish(node, source, number);
      } else if (outcome instanceof Outcome.Replaced) {
        end(number);
        later(next -> write(next, source));
      } else {
        if (outcome instanceof Outcome.Refused) {
          direct.remove(number);
        } else if (isCopied) {
          unconfirmed.add(number);
        }
        later(next -> write(next, source));
      }
    });
  }

  private void publish(int node, Key source, int number) {
    var request = new Request.Transfer(new Register(source, 0), new Register(BOARD, 0), cluster.kernel().happens(0.5),
        false, cluster.kernel().between(0, 1L << 60));
    ask(node, request, outcome -> {
      if (outcome instanceof Outcome.Changed changed && changed.result() instanceof ChangeResult.Done done
          && done.isDone()) {
        end(number);
      }
      later(next -> write(next, source));
    });
  }

  private void end(int number) {
    generations.computeIfPresent(number, (same, it) -> new Generation(same, it.start, cluster.kernel().now()));
  }

  private void read(int node) {
    read(node, () -> later(this::read));
  }

  private void read(int node, Runnable then) {
    long start = cluster.kernel().now();
    var page = new Selected.Page(HASH, 0, 100);
    ask(node, new Request.Read(BOARD, Terms.of(Level.QUORUM), ReadBound.NONE, page), outcome -> {
      if (outcome instanceof Outcome.Found found) {
        judge(values(found, cluster.node(node).moment().wallMillis()), start);
      }
      then.run();
    });
  }

  private static List<Integer> values(Outcome.Found found, long wallMillis) {
    var deleted = found.record().deleted(wallMillis);
    return found.record().elements().stream().flatMap(element -> element.live(deleted, wallMillis).stream())
        .map(it -> Integer.valueOf(it.content().value().text())).toList();
  }

  private void judge(List<Integer> values, long start) {
    var ended = generations.values().stream().filter(it -> it.end < start).toList();
    var open = direct.stream().filter(number -> !isRepaired && generations.get(number).end >= start).toList();
    if (values.isEmpty()) {
      check(ended.isEmpty() || !open.isEmpty(), "the hash is lost", values);
      return;
    }
    if (values.stream().anyMatch(number -> open.contains(number) || unconfirmed.contains(number))) {
      return;
    }
    check(values.size() == FIELDS && values.stream().distinct().count() == 1, "a part of a generation", values);
    var read = generations.get(values.getFirst());
    check(ended.stream().noneMatch(later -> read.end < later.start), "an older generation is back", values);
  }

  private void check(boolean holds, String what, List<Integer> values) {
    cluster.violations().check(holds, Invariant.ELEMENTS_ARE_AS_WRITTEN, () -> what + ": " + values);
  }

  private void ask(int node, Request request, Consumer<Outcome> then) {
    cluster.clients().ask(node, request, -1, false, then);
  }

  /** Runs after all faults end, when the replicas are equal. */
  public void check() {
    isRepaired = true;
    for (int node = 0; node < cluster.nodes().size(); node++) {
      read(node, () -> {});
    }
    cluster.kernel().runUntil(cluster.kernel().now() + 1_500);
  }

  private static Bytes id(int field) {
    return Element.id(HASH, Bytes.of("f" + field));
  }
}
