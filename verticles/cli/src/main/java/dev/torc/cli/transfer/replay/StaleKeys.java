package dev.torc.cli.transfer.replay;

import static dev.torc.verticles.transfer.KeyServer.words;

import dev.torc.cli.transfer.source.LoggedCommand;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.verticles.transfer.Answers;
import dev.torc.verticles.transfer.KeyScanner;
import dev.torc.verticles.transfer.KeyServer;
import dev.torc.verticles.transfer.TransferException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The keys whose value in the cluster is not that of the source. A set in the cluster keeps them for the next run. */
final class StaleKeys {
  private static final int MOST = 1_000_000;

  private final KeyServer target;
  private final String setKey;
  private final Set<DumpedPart.Head> keys = new LinkedHashSet<>();
  private final List<DumpedPart.Head> unsaved = new ArrayList<>();

  StaleKeys(KeyServer target, String setKey) {
    this.target = target;
    this.setKey = setKey;
  }

  void load() {
    var cursor = KeyScanner.START;
    do {
      var page = Answers.items(target.askOne(0, "SSCAN", setKey, cursor, "COUNT", 1_000));
      cursor = Answers.text(page.getFirst());
      Answers.items(page.getLast()).forEach(member -> keys.add(keyOf(Answers.bytes(member))));
    } while (!cursor.equals(KeyScanner.START));
  }

  boolean isEmpty() { return keys.isEmpty(); }

  boolean contains(DumpedPart.Head key) {
    return keys.contains(key);
  }

  /** The oldest ones. */
  List<DumpedPart.Head> some(int most) {
    return keys.stream().limit(most).toList();
  }

  void add(DumpedPart.Head key) {
    if (keys.add(key)) {
      unsaved.add(key);
    }
    if (keys.size() > MOST) {
      throw new TransferException("Torc cannot apply the commands on more than " + MOST + " keys, such as " + key
          + ". Stop the writers, and import from the server without --follow");
    }
  }

  /** It must precede the checkpoint that passes the commands of these keys. */
  void save() {
    commands("SADD", unsaved).forEach(command -> Answers.number(target.askOne(0, command.toArray())));
    unsaved.clear();
  }

  /** Returns the commands that remove these keys from the set in the cluster. */
  List<List<Bytes>> remove(List<DumpedPart.Head> repaired) {
    repaired.forEach(keys::remove);
    return commands("SREM", repaired);
  }

  /** A key as a member of a set: the database in one byte, and the name. */
  static Bytes member(DumpedPart.Head key) {
    return Bytes
        .of(ByteBuffer.allocate(1 + key.name().size()).put((byte) key.database()).put(key.name().array()).array());
  }

  static DumpedPart.Head keyOf(Bytes member) {
    return new DumpedPart.Head(member.at(0), member.slice(1, member.size()), 0);
  }

  private List<List<Bytes>> commands(String name, List<DumpedPart.Head> some) {
    var members = some.stream().map(StaleKeys::member);
    return some.isEmpty()
        ? List.of()
        : LoggedCommand.pieces(Stream.concat(words(name, setKey).stream(), members).toList());
  }
}
