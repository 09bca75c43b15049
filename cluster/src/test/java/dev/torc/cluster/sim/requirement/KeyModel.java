package dev.torc.cluster.sim.requirement;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.sim.cluster.SimReply;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** What the judges know of one key, beside its value in the model. */
final class KeyModel {
  /**
   * An acknowledged write.
   *
   * @param sessions that have made or read it
   */
  record Write(Promises.Reach reach, Set<Integer> sessions) {}

  /**
   * A context that the client has got.
   *
   * @param fingerprint of the key in the model at that time
   * @param covered how many writes the key had then; -1 if the context may lack one of them
   * @param hasAllSiblings false after a plain write, which may leave earlier values as its siblings
   */
  record Seen(Bytes text, long fingerprint, int covered, boolean hasAllSiblings) {}

  final Key key;
  /** As in {@link TableForms#KINDS}. */
  final char kind;
  /** Those that a command may still miss. */
  final List<Write> writes = new ArrayList<>();
  final List<Seen> contexts = new ArrayList<>();
  int written;
  /** False after a write that was uncertain, or may have missed an earlier one. */
  boolean isKnown = true;
  /** Whether the open command has asked a fallback for what it holds. */
  boolean hasMetFallback;
  /** Whether a replica that lacked a value may have stamped a plain deletion. The value is then an older sibling. */
  boolean mayHideValue;
  /** The sessions of which a request on this key has reached no replica. */
  final Set<Integer> sessionsAtFallbacks = new TreeSet<>();
  /** The fewest replicas that a request of the open command has reported. */
  int reported;

  private final List<Supplier<String>> story = new ArrayList<>();

  KeyModel(Key key, char kind) {
    this.key = key;
    this.kind = kind;
  }

  KeyName name() {
    return new KeyName(key.database(), key.bytes());
  }

  void onWritten(Promises.Reach reach, int session) {
    written++;
    writes.add(new Write(reach, new TreeSet<>(session == Setting.NO_SESSION ? List.of() : List.of(session))));
  }

  /** Whether the context names exactly what the key holds. */
  boolean isWhole(Bytes context) {
    return contexts.stream().anyMatch(it -> it.covered == written && it.hasAllSiblings && it.text.equals(context));
  }

  /** Whether the context covers the latest value of the key. */
  boolean isFresh(Bytes context) {
    return contexts.stream().anyMatch(it -> it.covered == written && it.text.equals(context));
  }

  void note(long millis, Object command, SimReply reply) {
    story.add(() -> "\n    " + millis + " " + command + " -> " + reply);
  }

  /** With its last commands. */
  @Override
  public String toString() {
    return "\n  " + key.bytes() + " in db " + key.database() + story.stream().skip(Math.max(0, story.size() - 8))
        .map(Supplier::get).collect(Collectors.joining());
  }
}
