package dev.torc.cli.transfer.replay;

import static dev.torc.verticles.transfer.KeyServer.words;

import dev.torc.cli.transfer.context.ImportContext;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.transfer.Answers;
import dev.torc.verticles.transfer.KeyScanner;
import dev.torc.verticles.transfer.KeyServer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Finds the streams in which the source has removed pending entries without a command for its replicas. Redis 8.8.0
 * logs no XDELEX DELREF whose entries were all deleted before. The cluster then has more pending entries than the
 * source, so their numbers show it. The cluster must have all commands of the source.
 */
final class UnloggedRemovals {
  private static final int KEYS_OF_PAGE = 1_000;

  private final ImportContext context;
  private final KeyServer source;
  private final KeyServer cluster;

  UnloggedRemovals(ImportContext context, KeyServer source, KeyServer cluster) {
    this.context = context;
    this.source = source;
    this.cluster = cluster;
  }

  /** A scan of the source delays the switch. So it is left out if the source has never run the command. */
  List<DumpedPart.Head> streams() {
    var found = new ArrayList<DumpedPart.Head>();
    if (source.askOne(0, "INFO", "commandstats") instanceof RespValue.Bulk calls
        && !Answers.infoField(calls, "cmdstat_xdelex").isEmpty()) {
      var keyspace = source.askOne(0, "INFO", "keyspace");
      context.selection().databasesOfTorc().filter(database -> !Answers.infoField(keyspace, "db" + database).isEmpty())
          .forEach(database -> scan(database, found));
    }
    return found;
  }

  private void scan(int database, List<DumpedPart.Head> found) {
    var cursor = KeyScanner.START;
    do {
      var reply = source.askOne(database, "SCAN", cursor, "COUNT", KEYS_OF_PAGE, "TYPE", "stream");
      if (reply instanceof RespValue.Error error) {
        context.report().warn("streams may keep pending entries that XDELEX has removed, because the source refuses"
            + " SCAN: " + error.text() + ". Use --verify");
        return;
      }
      var page = Answers.items(reply);
      cursor = Answers.text(page.getFirst());
      found.addAll(differing(database, Answers.items(page.getLast()).stream().map(Answers::bytes)
          .filter(name -> context.selection().includes(database, name)).toList()));
    } while (!cursor.equals(KeyScanner.START));
  }

  private List<DumpedPart.Head> differing(int database, List<Bytes> names) {
    var questions = names.stream().map(name -> words("XINFO", "GROUPS", name)).toList();
    var inSource = source.ask(database, questions);
    var inCluster = cluster.ask(database, questions);
    return IntStream.range(0, names.size()).filter(i -> pending(inCluster.get(i)) > pending(inSource.get(i)))
        .mapToObj(i -> new DumpedPart.Head(database, names.get(i), 0)).toList();
  }

  /** An absent stream gets an error, and has none. */
  private static long pending(RespValue groups) {
    return groups instanceof RespValue.Array all
        ? all.items().stream().mapToLong(group -> Answers.number(Answers.field(group, "pending"))).sum()
        : 0;
  }
}
