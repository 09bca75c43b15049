package dev.torc.cli.transfer.source;

import dev.torc.cli.transfer.context.KeySelection;
import dev.torc.protocol.rdb.KeySink;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.transfer.Answers;
import dev.torc.verticles.transfer.KeyScanner;
import dev.torc.verticles.transfer.KeyServer;
import dev.torc.verticles.transfer.TransferException;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Reads one shard of a source with SCAN. */
public final class SourceScan {
  private static final Pattern DATABASE = Pattern.compile("db(\\d+):keys=(\\d+)");
  /** A proxy may accept each SELECT. */
  private static final int MAX_DATABASES = 1_024;

  private final KeyServer server;
  private final KeyScanner scanner;
  private final KeySelection selection;
  /** The number of keys in each database that may have any. */
  private final Map<Integer, Long> sizes = new TreeMap<>();
  /** A cursor is valid only until the server restarts. */
  private final String runId;

  public SourceScan(RedisSource.Shard shard, int maxBytes, KeySelection selection) {
    this.selection = selection;
    this.server = SourceSocket.commands(shard, maxBytes);
    this.scanner = new KeyScanner(server, maxBytes);
    var info = server.askOne(0, "INFO");
    this.runId = runId(info);
    if (Answers.infoField(info, "torc_version").isEmpty()) {
      DATABASE.matcher(Answers.text(info)).results()
          .forEach(it -> sizes.put(Integer.parseInt(it.group(1)), Long.parseLong(it.group(2))));
    }
    if (sizes.isEmpty()) {
      IntStream.range(0, databases(shard)).forEach(
          it -> sizes.put(it, server.askOne(it, "DBSIZE") instanceof RespValue.Int size ? size.value() : 0L));
    }
    sizes.keySet().removeIf(database -> !selection.includes(database));
  }

  /** For a server whose INFO lists no databases. It need not be empty. */
  private static int databases(RedisSource.Shard shard) {
    try (var socket = shard.connect()) {
      for (int count = 1; count < MAX_DATABASES; count++) {
        var reply = socket.call("SELECT", count);
        if (Answers.isError(reply, "ERR")) {
          return count;
        } else if (reply instanceof RespValue.Error error) {
          throw new TransferException("the databases of " + shard + " cannot be found: " + error.text());
        }
      }
      return MAX_DATABASES;
    } catch (IOException failed) {
      throw new TransferException("no answer from " + shard + ": " + SourceSocket.reason(failed), failed);
    }
  }

  private static String runId(RespValue info) {
    return "run" + Answers.infoField(info, "run_id");
  }

  public long keys() {
    return sizes.values().stream().mapToLong(Long::longValue).sum();
  }

  /**
   * @param from a place of an earlier run; empty for the start
   * @param keys counts the progress
   * @param places gets the place behind each page
   */
  public void run(String from, KeySink sink, AtomicLong keys, Consumer<String> places) {
    var place = (from.startsWith(runId + " ") ? from : runId + " 0 " + KeyScanner.START + " 0").split(" ", -1);
    int first = Integer.parseInt(place[1]);
    var done = new AtomicLong(Long.parseLong(place[3]));
    keys.addAndGet(done.get());
    scanner.libraries().forEach(sink::onLibrary);
    sizes.keySet().stream().filter(database -> database >= first).forEach(
        database -> scanner.scan(database, database == first ? place[2] : KeyScanner.START, (names, cursor) -> {
          scanner.read(database, names.stream().filter(name -> selection.includes(database, name)).toList(), sink);
          checkServer();
          keys.addAndGet(names.size());
          places.accept(runId + " " + (cursor.equals(KeyScanner.START) ? database + 1 : database) + " " + cursor + " "
              + done.addAndGet(names.size()));
        }));
  }

  private void checkServer() {
    if (!runId(server.askOne(0, "INFO", "server")).equals(runId)) {
      throw new TransferException("the source has restarted or failed over during the scan. Run the command again");
    }
  }
}
