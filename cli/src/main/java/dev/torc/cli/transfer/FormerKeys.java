package dev.torc.cli.transfer;

import static dev.torc.verticles.transfer.KeyServer.words;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.rdb.KeySink;
import dev.torc.verticles.transfer.Answers;
import dev.torc.verticles.transfer.KeyScanner;
import dev.torc.verticles.transfer.KeyServer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The keys that the cluster had before an import, and that the snapshot lacks. A command of the source has found such a
 * key absent. So the key is deleted before the first command that uses it. The others stay. A set in the cluster has
 * the keys that no command has used yet.
 */
final class FormerKeys {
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
  private long left;

  FormerKeys(ImportContext context, KeyServer target) {
    this.context = context;
    this.target = target;
    this.setKey = context.ownKey(SET);
    this.left = isListed() ? Answers.number(target.askOne(0, "SCARD", setKey)) : 0;
  }

  private boolean isListed() { return !context.state().get(SET).isEmpty(); }

  boolean isEmpty() { return left == 0; }

  /** Fills the set, unless an earlier run has done so. No command may be applied before. */
  void list(List<FileSource> snapshots) {
    if (isListed()) {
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

  /** A command will use the key. */
  void onUse(DumpedPart.Head key) {
    if (left > 0) {
      add(key);
    }
  }

  /** It must precede the commands that use the keys. */
  void deleteUsed() {
    if (!members.isEmpty()) {
      left = send("EVAL", DELETE, 1, setKey);
    }
  }

  /** Says how many keys stay, and removes the set. */
  void end() {
    if (left > 0) {
      var example = StaleKeys.keyOf(Answers.bytes(target.askOne(0, "SRANDMEMBER", setKey)));
      context.report().warn(TransferReport.text("%,d keys that the cluster had before are not in the source, such as"
          + " %s. They stay. If a rehearsal has left them, delete them: --verify names them", left, example));
      Answers.number(target.askOne(0, "DEL", setKey));
    }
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
