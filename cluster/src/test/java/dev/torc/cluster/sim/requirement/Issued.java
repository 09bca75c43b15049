package dev.torc.cluster.sim.requirement;

import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.commands.program.Program;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.KvCommand;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a client sends on one connection.
 *
 * @param commands several only in a transaction
 * @param first the first of them, parsed
 * @param keys all that they may use
 */
record Issued(List<List<Bytes>> commands, Command first, Wrapping wrapping, List<KeyModel> keys, Setting setting) {
  enum Wrapping {
    NONE,
    ONCE,
    /** EVAL that declares no key. */
    SCRIPT,
    /** The same with EVAL_RO. */
    READING_SCRIPT,
    TRANSACTION
  }

  List<Bytes> words() {
    return commands.getFirst();
  }

  boolean isProgram() { return wrapping != Wrapping.NONE && wrapping != Wrapping.ONCE; }

  boolean onlyReads() {
    return isProgram() ? SimPrograms.onlyReads(work()) : first.onlyReads();
  }

  /** The level that the request or its connection names. */
  Optional<Level> level() {
    var words = words();
    return IntStream.range(1, first instanceof KvCommand ? words.size() : 0)
        .filter(i -> Stream.of("LEVEL", "R", "W").anyMatch(words.get(i)::isWord))
        .mapToObj(i -> Level.parse(words.get(i + 1).text())).findFirst()
        .or(() -> onlyReads() ? setting.read() : setting.write());
  }

  /** The context of KV.CAS, or the one behind AFTER or CONTEXT. */
  Optional<Bytes> context() {
    return switch (first) {
      case StrongCommand.KvCas it -> Optional.of(it.context());
      case KvCommand.Get it -> it.terms().after();
      case KvCommand.Set it -> it.context();
      case KvCommand.Del it -> it.context();
      default -> Optional.empty();
    };
  }

  /** The same for a Redis server. */
  Program.Work work() {
    return switch (wrapping) {
      case NONE, ONCE -> new Program.Words(inRedis());
      case SCRIPT -> new Program.Call("call", "", false, List.of(), words());
      case READING_SCRIPT -> new Program.Call("showCall", "", true, List.of(), words());
      case TRANSACTION ->
        new Program.Transaction(List.of(), commands.stream().<Program.Step>map(Program.Words::new).toList());
    };
  }

  private List<Bytes> inRedis() {
    return switch (first) {
      case KvCommand.Get it -> named(it.field().isEmpty() ? "GET" : "HGET", it.keys(), it.field().stream());
      case KvCommand.Set it -> named(it.field().isEmpty() ? "SET" : "HSET", it.keys(),
          Stream.concat(it.field().stream(), Stream.of(it.value())));
      case KvCommand.Del it -> named("DEL", it.keys(), Stream.empty());
      case KvCommand.MGet it -> named("MGET", it.keys(), Stream.empty());
      case KvCommand.MSet it ->
        named("MSET", List.of(), it.entries().stream().flatMap(entry -> Stream.of(entry.key(), entry.value())));
      case StrongCommand.KvCas it -> named("SET", it.keys(), Stream.of(it.value()));
      default -> words();
    };
  }

  private static List<Bytes> named(String name, List<Bytes> keys, Stream<Bytes> rest) {
    return Stream.of(Stream.of(Bytes.of(name)), keys.stream(), rest).flatMap(words -> words).toList();
  }

  @Override
  public String toString() {
    return (wrapping == Wrapping.NONE ? "" : wrapping + " ") + commands.stream()
        .map(words -> words.stream().map(Bytes::toString).collect(Collectors.joining(" ")))
        .collect(Collectors.joining("; ")) + " (" + setting + ")";
  }
}
