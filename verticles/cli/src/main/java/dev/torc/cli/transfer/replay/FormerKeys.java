package dev.torc.cli.transfer.replay;

import static dev.torc.verticles.transfer.KeyServer.words;

import dev.torc.cli.transfer.context.ImportContext;
import dev.torc.cli.transfer.context.ImportState;
import dev.torc.cli.transfer.context.TransferReport;
import dev.torc.cli.transfer.source.FileSource;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.Sorting;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.rdb.KeySink;
import dev.torc.verticles.transfer.Answers;
import dev.torc.verticles.transfer.KeyScanner;
import dev.torc.verticles.transfer.KeyServer;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The keys that the cluster had before an import, and that the snapshot lacks. A command of the source has found such a
 * key absent. So the key is deleted before the first command that writes it, and a command that only reads it gets the
 * name of an absent key. A set in the cluster has the keys that no command has written yet.
 */
public final class FormerKeys {
  public static final String ADVICE = "If a rehearsal has left them, delete them: --verify names them";
  private static final String SET = "former-keys";
  private static final int KEYS_AT_ONCE = 1_000;
  /** A key leaves the set with its deletion, so a repeated call deletes nothing. It returns the size of the set. */
  private static final String DELETE = """
      local found = {}
      for _, member in ipairs(ARGV) do
        if redis.call('SREM', KEYS[1], member) == 1 then table.insert(found, member) end
      end
      local left = redis.call('SCARD', KEYS[1])
      for _, member in ipairs(found) do
        redis.call('SELECT', string.byte(member))
        redis.call('DEL', string.sub(member, 2))
      end
      return left""";

  private final ImportContext context;
  private final KeyServer target;
  private final String setKey;
  private final Set<Bytes> members = new LinkedHashSet<>();
  /** The patterns of SORT that match no key of the set. The set only shrinks. */
  private final Set<DumpedPart.Head> unmatched = new HashSet<>();
  private long left;

  public FormerKeys(ImportContext context, KeyServer target) {
    this.context = context;
    this.target = target;
    this.setKey = context.ownKey(SET);
    this.left = areListed(context.state()) ? Answers.number(target.askOne(0, "SCARD", setKey)) : 0;
  }

  public static boolean areListed(ImportState state) {
    return !state.get(SET).isEmpty();
  }

  boolean isEmpty() { return left == 0; }

  /** Fills the set, unless an earlier run has done so. No command may be applied before. */
  public void list(List<FileSource> snapshots) {
    if (areListed(context.state())) {
      return;
    }
    var cluster = context.cluster();
    var selection = context.selection();
    var seen = context.report().begin("listing the keys of the cluster", "keys", cluster.keys());
    var scanner = new KeyScanner(target, cluster.maxBytes());
    selection.databasesOfTorc().forEach(database -> scanner.scan(database, KeyScanner.START, (page, cursor) -> {
      page.stream().filter(name -> selection.includes(database, name))
          .forEach(name -> add(new DumpedPart.Head(database, name, 0)));
      send("SADD", setKey);
      seen.addAndGet(page.size());
    }));
    if (Answers.number(target.askOne(0, "SCARD", setKey)) > 0) {
      var bytes = context.report().begin("comparing their names", "bytes",
          snapshots.stream().mapToLong(it -> it.files().bytes()).sum());
      snapshots.forEach(snapshot -> removeKeysOf(snapshot, bytes));
    }
    context.state().put(SET, true);
  }

  private void removeKeysOf(FileSource snapshot, AtomicLong bytes) {
    snapshot.read(context.cluster().maxBytes(), bytes, context.selection(), new KeySink() {
      @Override
      public void onPart(DumpedPart part) {
        if (part.isLast()) {
          add(part.head());
        }
        if (members.size() == KEYS_AT_ONCE) {
          send("SREM", setKey);
        }
      }

      @Override
      public void onUnfit(DumpedPart.Head head, String why) {}
    });
    send("SREM", setKey);
  }

  /** A command will write the key. */
  void onWrite(DumpedPart.Head key) {
    if (left > 0) {
      add(key);
    }
  }

  /** The name under which a command reads what the source had in this key. */
  Bytes nameToRead(DumpedPart.Head key) {
    var member = StaleKeys.member(key);
    boolean isFormer = left > 0 && !members.contains(member)
        && Answers.number(target.askOne(0, "SISMEMBER", setKey, member)) > 0;
    return isFormer ? Bytes.of(context.ownKey("absent")) : key.name();
  }

  /** Whether SORT may read one of the keys through this pattern. */
  boolean matches(DumpedPart.Head pattern) {
    int star = new Sorting.Pattern(pattern.name()).star();
    if (left == 0 || star < 0 || unmatched.contains(pattern)) {
      return false;
    }
    var glob = globOf(StaleKeys.member(pattern), star + 1);
    var cursor = KeyScanner.START;
    do {
      var page = Answers.items(target.askOne(0, "SSCAN", setKey, cursor, "COUNT", KEYS_AT_ONCE));
      cursor = Answers.text(page.getFirst());
      if (Answers.items(page.getLast()).stream().map(Answers::bytes)
          .anyMatch(member -> glob.matches(member) && !members.contains(member))) {
        return true;
      }
    } while (!cursor.equals(KeyScanner.START));
    unmatched.add(pattern);
    return false;
  }

  /** Only the first star is special. An arrow behind it begins the name of a field. */
  private static Glob globOf(Bytes pattern, int star) {
    var glob = new ByteArrayOutputStream();
    glob.writeBytes(Glob.beginningWith(pattern.slice(0, star)).pattern().array());
    for (int at = star + 1; at < pattern.size(); at++) {
      if (at + 2 < pattern.size() && pattern.at(at) == '-' && pattern.at(at + 1) == '>') {
        break;
      }
      glob.write('\\');
      glob.write(pattern.at(at));
    }
    return new Glob(Bytes.of(glob.toByteArray()));
  }

  /** It must precede the commands that write the keys. */
  void deleteWritten() {
    if (!members.isEmpty()) {
      left = send("EVAL", DELETE, 1, setKey);
    }
  }

  /** How many keys stay; empty if none does. */
  public Optional<String> describe() {
    return left == 0
        ? Optional.empty()
        : Optional.of(TransferReport.text("%,d keys that the cluster had before are not in the source, such as %s."
            + " They stay. %s", left, StaleKeys.keyOf(Answers.bytes(target.askOne(0, "SRANDMEMBER", setKey))), ADVICE));
  }

  /** Says how many keys stay, and removes the set. */
  public void end(Consumer<String> say) {
    describe().ifPresent(line -> {
      say.accept(line);
      Answers.number(target.askOne(0, "DEL", setKey));
    });
  }

  private void add(DumpedPart.Head key) {
    if (context.cluster().refusal(key).isEmpty()) {
      members.add(StaleKeys.member(key));
    }
  }

  /** Sends the command with the members that were added, in pieces. Returns the last reply. */
  private long send(Object... command) {
    var all = List.copyOf(members);
    long reply = 0;
    for (int from = 0; from < all.size(); from += KEYS_AT_ONCE) {
      var call = new ArrayList<>(words(command));
      call.addAll(all.subList(from, Math.min(all.size(), from + KEYS_AT_ONCE)));
      reply = Answers.number(target.ask(0, List.of(call)).getFirst());
    }
    members.clear();
    return reply;
  }
}
