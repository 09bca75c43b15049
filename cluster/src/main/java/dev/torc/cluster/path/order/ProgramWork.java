package dev.torc.cluster.path.order;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.network.message.ChosenLevels;
import dev.torc.commands.program.Program;
import dev.torc.protocol.Bytes;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A program, with what its request needs to know about it.
 *
 * @param keys the declared ones
 * @param texts of the scripts and libraries that it calls, by their SHA-1
 * @param onlyReads whether it certainly writes nothing but what has expired
 * @param usesAnyKey whether it may use keys that it has not declared
 * @param levels {@link ChosenLevels#MAJORITY}, unless a key may need more replicas
 */
public record ProgramWork(Program.Work program, List<Key> keys, Map<String, Bytes> texts, boolean onlyReads,
    boolean usesAnyKey, ChosenLevels levels) {
  public ProgramWork onAnyKey() {
    return new ProgramWork(program, keys, texts, onlyReads, true, levels);
  }

  /** Another program of the same command. */
  public ProgramWork with(Program.Work other) {
    return with(other, keys);
  }

  ProgramWork with(Program.Work other, List<Key> itsKeys) {
    return new ProgramWork(other, itsKeys, texts, onlyReads, usesAnyKey, levels);
  }

  private boolean callsScripts() {
    return !texts.isEmpty();
  }

  /** The indexes of the reads whose keys a later one of these programs may change. */
  static BitSet readsBeforeChanges(List<ProgramWork> programs) {
    var reads = new BitSet();
    Set<Key> changed = new LinkedHashSet<>();
    boolean changesAnyKey = false;
    for (int i = programs.size() - 1; i >= 0; i--) {
      var work = programs.get(i);
      if (work.onlyReads) {
        reads.set(i, changesAnyKey || work.keys.stream().anyMatch(changed::contains));
      } else {
        changesAnyKey |= work.usesAnyKey;
        changed.addAll(work.keys);
      }
    }
    return reads;
  }

  /** Adds the SHA-1 of each text, and returns the size of the texts that were absent. */
  long addTextsTo(Set<String> called) {
    if (!callsScripts()) {
      return 0;
    }
    long added = 0;
    for (var text : texts.entrySet()) {
      added += called.add(text.getKey()) ? text.getValue().size() : 0;
    }
    return added;
  }

  /** About the size of the program in a request. */
  long bytes() {
    return bytes(program);
  }

  private static long bytes(Program.Work work) {
    return switch (work) {
      case Program.Words it -> bytes(it.words());
      case Program.Retry it -> bytes(it.words());
      case Program.Part it -> bytes(it.words());
      case Program.Call it -> bytes(it.keys()) + bytes(it.arguments());
      case Program.Watch it -> bytes(it.keys());
      case Program.Find it -> it.key().size();
      case Program.Later it -> 1;
      case Program.Transaction it -> it.steps().stream().mapToLong(ProgramWork::bytes).sum();
    };
  }

  private static long bytes(List<Bytes> words) {
    long bytes = words.size();
    for (int i = 0; i < words.size(); i++) {
      bytes += words.get(i).size();
    }
    return bytes;
  }
}
