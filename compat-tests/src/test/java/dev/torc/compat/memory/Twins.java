package dev.torc.compat.memory;

import dev.torc.compat.process.RedisServer;
import dev.torc.compat.resp.RespSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The same data in the nodes and in Redis. Redis tells what a form has removed, and what the nodes must hold. */
record Twins(SmallNodes nodes, RedisServer redis) {
  /** A greater number in the state of a key is a time, which differs between the two. */
  private static final long MIN_TIME_MILLIS = 1_000_000_000_000L;

  /** With all nodes running, each replica has a write before its reply. So a read at ONE is never stale. */
  private RespSocket connect() {
    var socket = nodes.connect(nodes.running().getFirst());
    if (nodes.running().size() == nodes.all().size()) {
      socket.call("KV.LEVEL", "READ", "ALL", "WRITE", "ALL");
    } else if (nodes.running().size() == nodes.all().size() - 2) {
      socket.call("KV.LEVEL", "READ", "ONE"); // A fallback cannot count elements.
    }
    return socket;
  }

  /** Writes each key again that has lost more than a tenth of its bytes. */
  void topUp(Shape shape) {
    try (var node = connect(); var model = redis.connect()) {
      for (var key : shape.keys()) {
        long bytes = model.call("MEMORY", "USAGE", key, "SAMPLES", "0") instanceof Long usage ? usage : 0;
        if (bytes < 0.9 * shape.elements() * Scale.VALUE_BYTES || count(shape, key, model) < 0.9 * shape.elements()) {
          if (bytes > 0) {
            write(node, model, List.of("DEL", key));
          }
          for (int element = 0; element < shape.elements(); element++) {
            write(node, model, shape.write(key, element));
          }
        }
        if (shape.type() == Shape.Type.STREAM) {
          makePending(shape, key, node, model);
        }
      }
    }
  }

  /** The bytes alone can mislead, because Redis rounds its allocations up. */
  private static long count(Shape shape, String key, RespSocket model) {
    var probes = shape.probes(key, (String) model.call("TYPE", key));
    return (Long) Replies.call(model, probes.getFirst());
  }

  private static void makePending(Shape shape, String key, RespSocket node, RespSocket model) {
    if (!(model.call("XPENDING", key, "group") instanceof List<?> summary)) {
      write(node, model, List.of("XGROUP", "CREATE", key, "group", "0"));
    } else if ((Long) summary.getFirst() > shape.elements() / 2) {
      return;
    }
    for (var id : shape.ids()) {
      write(node, model, List.of("XCLAIM", key, "group", "reader", "0", id, "FORCE", "JUSTID"));
    }
  }

  /** Removes those of the keys that exist, one by one. */
  void remove(List<String> keys) {
    try (var node = connect(); var model = redis.connect()) {
      keys.stream().filter(key -> model.call("EXISTS", key).equals(1L) || node.call("EXISTS", key).equals(1L))
          .forEach(key -> write(node, model, List.of("DEL", key)));
    }
  }

  private static void write(RespSocket node, RespSocket model, List<String> command) {
    var errors = Replies.errors(List.of(Replies.call(node, command), Replies.call(model, command)));
    if (!errors.isEmpty()) {
      throw new AssertionError("the preparation fails at " + command.subList(0, 2) + ": " + errors);
    }
  }

  /** Compares which keys exist, and the state of the first and the last key and of their destinations. */
  List<String> differences(Shape shape) {
    try (var node = connect(); var model = redis.connect()) {
      var probes = new ArrayList<List<String>>();
      probes.add(Stream.concat(Stream.of("EXISTS"), shape.keys().stream()).toList());
      for (var key : Stream.of(shape.keys().getFirst(), shape.keys().getLast()).distinct()
          .flatMap(key -> Stream.of(key, Shape.destination(key))).toList()) {
        probes.add(List.of("TYPE", key));
        probes.add(List.of("PEXPIRETIME", key));
        probes.addAll(shape.probes(key, (String) model.call("TYPE", key)));
      }
      var differences = new ArrayList<String>();
      for (var probe : probes) {
        var found = state(node, probe);
        var expected = state(model, probe);
        if (!found.equals(expected)) {
          differences.add("afterwards " + probe.subList(0, 2) + " is " + found + ", and in Redis " + expected);
        }
      }
      return differences.stream().limit(2).toList();
    }
  }

  private static List<Object> state(RespSocket socket, List<String> probe) {
    return Replies.leaves(Replies.call(socket, probe))
        .map(leaf -> leaf instanceof Long number && number > MIN_TIME_MILLIS ? "(time)" : leaf).toList();
  }
}
