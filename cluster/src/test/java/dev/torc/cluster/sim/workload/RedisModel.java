package dev.torc.cluster.sim.workload;

import dev.torc.cluster.check.Model;
import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.keyspace.MemoryKeyspace;
import dev.torc.commands.keyspace.Root;
import dev.torc.commands.keyspace.SortPosition;
import dev.torc.commands.program.Program;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** One Redis server: the interpreter on a keyspace in memory. Outputs are as {@link SimPrograms#text} writes them. */
public final class RedisModel implements Model<Map<String, RedisModel.Held>, RedisModel.Op, String> {
  static final String NO_STRING = "nil";
  private static final Pattern KEY = Pattern
      .compile("\\b[" + RandomCommands.ALL_KINDS + RandomCommands.FURTHER_KINDS + "][01]\\b");

  /** A key with its elements in their order. The names of items and the numbers of fields are left out. */
  public record Held(Root root, List<KeyElement> elements) {
    @Override
    public String toString() {
      return root.type() + " " + root.value() + elements.stream()
          .map(it -> it.name() + "=" + (root.type() == ValueType.SORTED_SET ? it.asScored().score() : it.value()))
          .toList();
    }
  }

  /** The replies of programs, and the state after them. */
  public record Ran(String output, Map<String, Held> state) {}

  public sealed interface Op {}

  /**
   * @param text the programs for a reader
   * @param nowMillis decides what has expired
   * @param hasWritten false if the programs have changed nothing, by the word of their executor
   */
  record Ordered(List<Program> programs, String text, long nowMillis, boolean hasWritten) implements Op {
    @Override
    public String toString() {
      return text;
    }
  }

  /** A plain read. Its output is {@link #NO_STRING} also for a collection. */
  record Get(String key) implements Op {}

  /** A plain write. */
  record Put(String key, Bytes value) implements Op {}

  @Override
  public Map<String, Held> initial() {
    return new TreeMap<>();
  }

  @Override
  public boolean changesNothing(Op op, String output) {
    return op instanceof Get || op instanceof Ordered it && !it.hasWritten;
  }

  @Override
  public Optional<Map<String, Held>> step(Map<String, Held> state, Op op, Optional<String> output) {
    return switch (op) {
      case Get(var key) -> Optional.of(state).filter(same -> string(state.get(key)).equals(output.orElseThrow()));
      case Put(var key, var value) -> {
        var next = new TreeMap<>(state);
        next.put(key, new Held(Root.string(value, Root.NEVER), List.of()));
        yield Optional.of(next);
      }
      case Ordered it -> run(state, it, output.orElseThrow()).filter(next -> it.hasWritten || next.equals(state));
    };
  }

  private static String string(Held held) {
    return held == null || held.root.type() != ValueType.STRING ? NO_STRING : held.root.value().text();
  }

  private static Optional<Map<String, Held>> run(Map<String, Held> state, Ordered op, String output) {
    var named = KEY.matcher(op.text).results().map(it -> it.group()).distinct().toList();
    var ran = run(state, named, op.programs, op.nowMillis);
    return Optional.of(ran.state).filter(next -> ran.output.equals(output));
  }

  /** @param named all keys that the programs may use. Only these are loaded */
  public static Ran run(Map<String, Held> state, List<String> named, List<Program> programs, long nowMillis) {
    var keyspace = new MemoryKeyspace();
    named.stream().filter(state::containsKey).forEach(key -> load(name(key), state.get(key), keyspace));
    var output = SimPrograms.text(SimPrograms.run(programs, keyspace, nowMillis));
    var next = new TreeMap<>(state);
    named.forEach(key -> next.compute(key, (same, before) -> held(name(key), keyspace)));
    return new Ran(output, next);
  }

  private static KeyName name(String key) {
    return new KeyName(0, Bytes.of(key));
  }

  private static void load(KeyName key, Held held, MemoryKeyspace keyspace) {
    keyspace.put(key, held.root);
    for (var it : held.elements) {
      keyspace.putElement(key, switch (held.root.type()) {
        case LIST -> KeyElement.item(keyspace.nameAtEnd(key, true), it.value());
        case HASH ->
          new KeyElement(it.name(), BigEndian.of(keyspace.nextNumber(key)), it.value(), it.expiresAtMillis());
        default -> it;
      });
    }
  }

  /** Null if the key is absent. */
  private static Held held(KeyName key, MemoryKeyspace keyspace) {
    return keyspace.root(key).map(root -> new Held(root,
        keyspace.inOrder(key, SortPosition.FIRST, false, 0).map(it -> switch (root.type()) {
          case LIST -> KeyElement.item(Bytes.EMPTY, it.value());
          case HASH -> new KeyElement(it.name(), Bytes.EMPTY, it.value(), it.expiresAtMillis());
          default -> it;
        }).toList())).orElse(null);
  }
}
