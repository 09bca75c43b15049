package dev.torc.verticles.client.script;

import dev.torc.cluster.ring.Key;
import dev.torc.cluster.version.Dot;
import dev.torc.cluster.wire.ByteReader;
import dev.torc.cluster.wire.ByteWriter;
import dev.torc.cluster.wire.MalformedException;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.protocol.resp.RespVersion;
import dev.torc.verticles.client.connection.WatchedKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/**
 * What runs on private copies of its keys, in the form that goes to the node that runs it: one script, or the commands
 * of a transaction.
 *
 * @param version that of the reply
 * @param database the selected one at the begin
 * @param keys all keys that the program may use, each once, in their order. The first one is the primary of a
 *   transaction
 * @param isTransaction whether the reply is an array with the reply of each step. Otherwise there is one step
 * @param watched what the client has seen of each watched key. If a key has changed, nothing runs
 * @param isInSession whether the client's node must know all keys, because the client reads its own writes
 * @param seed of what its commands choose at random
 */
record Program(RespVersion version, int database, List<Key> keys, boolean isTransaction, List<Step> steps,
    Map<Key, WatchedKey> watched, boolean isInSession, long seed) {

  /** With a new seed. */
  Program(RespVersion version, int database, List<Key> keys, boolean isTransaction, List<Step> steps,
      Map<Key, WatchedKey> watched, boolean isInSession) {
    this(version, database, keys, isTransaction, steps, watched, isInSession,
        ThreadLocalRandom.current().nextLong());
  }

  sealed interface Step {}

  /** A command that needs only its words. */
  record Words(List<Bytes> words) implements Step {}

  /**
   * A script, or a function of a library.
   *
   * @param isReadOnly whether a script that declares writes is an error
   * @param user whose rights hold for the commands
   * @param text of the script or the library
   * @param function its name; empty for a script
   * @param keys as the client named them
   */
  record Script(boolean isReadOnly, Bytes user, Bytes text, Bytes function, List<Bytes> keys, List<Bytes> arguments)
      implements
        Step {}

  /** A command that the client's node answers, after the others have run. */
  record Later() implements Step {}

  /** The program with one more key. */
  Program with(Key found) {
    var more = new TreeSet<>(keys);
    more.add(found);
    return new Program(version, database, List.copyOf(more), isTransaction, steps, watched, isInSession, seed);
  }

  /**
   * Whether all commands only read. Of a script this is known only if it declares it, or the client has asked for it.
   */
  boolean isReadOnly() {
    return steps.stream().allMatch(step -> switch (step) {
      case Words command -> !CommandTable.find(command.words).flags().contains("write");
      case Script script -> script.isReadOnly;
      case Later later -> true;
    });
  }

  /** Each text of a script is written once, however many steps run it. */
  Bytes encoded() {
    var texts = new LinkedHashMap<Bytes, Integer>();
    for (var step : steps) {
      if (step instanceof Script script) {
        texts.putIfAbsent(script.text, texts.size());
      }
    }
    var out = new ByteWriter(256).u8(version.ordinal()).u8(database).bool(isTransaction).varint(keys.size());
    keys.forEach(out::key);
    write(List.copyOf(texts.keySet()), out);
    out.varint(steps.size());
    steps.forEach(step -> write(step, texts, out));
    out.varint(watched.size());
    watched.forEach((key, seen) -> {
      out.key(key).varint(seen.dots().size());
      seen.dots().forEach(dot -> out.i64(dot.actor()).i64(dot.hlc()));
      out.bool(seen.sum().isPresent());
      seen.sum().ifPresent(out::i64);
    });
    out.bool(isInSession).i64(seed);
    return Bytes.of(out.toArray());
  }

  private static void write(Step step, Map<Bytes, Integer> texts, ByteWriter out) {
    switch (step) {
      case Words command -> write(command.words, out.u8(0));
      case Script script -> {
        out.u8(1).bool(script.isReadOnly).bytes(script.user).varint(texts.get(script.text)).bytes(script.function);
        write(script.keys, out);
        write(script.arguments, out);
      }
      case Later later -> out.u8(2);
    }
  }

  private static void write(List<Bytes> texts, ByteWriter out) {
    out.varint(texts.size());
    texts.forEach(out::bytes);
  }

  static Program decode(Bytes encoded) {
    var in = new ByteReader(encoded.array());
    var version = in.oneOf(RespVersion.values());
    int database = in.u8();
    boolean isTransaction = in.bool();
    var keys = list(in, in::key);
    var texts = texts(in);
    var program = new Program(version, database, keys, isTransaction, list(in, () -> step(texts, in)), watched(in),
        in.bool(), in.i64());
    in.end();
    return program;
  }

  private static Step step(List<Bytes> texts, ByteReader in) {
    int kind = in.u8();
    return switch (kind) {
      case 0 -> new Words(texts(in));
      case 1 -> new Script(in.bool(), in.bytes(), text(texts, in.intVarint()), in.bytes(), texts(in), texts(in));
      case 2 -> new Later();
      default -> throw new MalformedException("a step of kind " + kind);
    };
  }

  private static Bytes text(List<Bytes> texts, int place) {
    if (place >= texts.size()) {
      throw new MalformedException("text " + place + " of " + texts.size());
    }
    return texts.get(place);
  }

  private static Map<Key, WatchedKey> watched(ByteReader in) {
    var watched = new TreeMap<Key, WatchedKey>();
    for (int i = in.count(2); i > 0; i--) {
      var key = in.key();
      var dots = list(in, () -> new Dot(in.i64(), in.i64()));
      watched.put(key, new WatchedKey(dots, in.bool() ? OptionalLong.of(in.i64()) : OptionalLong.empty()));
    }
    return watched;
  }

  private static List<Bytes> texts(ByteReader in) {
    return list(in, in::bytes);
  }

  private static <T> List<T> list(ByteReader in, Supplier<T> element) {
    int count = in.count(1);
    var list = new ArrayList<T>(count);
    for (int i = 0; i < count; i++) {
      list.add(element.get());
    }
    return list;
  }
}
