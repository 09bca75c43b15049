package dev.torc.cli.transfer.replay;

import static dev.torc.verticles.transfer.KeyServer.words;

import dev.torc.cli.transfer.context.ClientCourtesy;
import dev.torc.cli.transfer.context.ClusterAccess;
import dev.torc.cli.transfer.context.ImportContext;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.transfer.Answers;
import dev.torc.verticles.transfer.KeyScanner;
import dev.torc.verticles.transfer.KeyServer;
import dev.torc.verticles.transfer.UnfinishedImports;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Scans the cluster, and moves each time of one band of {@link HeldExpiries} back. What has expired meanwhile is so
 * deleted. No application may write the keys meanwhile, because the scan would miss a key that is renamed. If clients
 * are active, further scans look for such keys.
 *
 * @param hasFields whether the fields of hashes must be read
 */
record ExpiryRelease(ImportContext context, long shiftMillis, boolean hasFields) {
  private static final int PAGES_AT_ONCE = 4;
  /**
   * The arguments are the band's start and length, and a cursor for fields. It returns how many times it has moved, and
   * the hashes that have more fields.
   */
  private static final String RELEASE = """
      local shift, length, moved, unfinished = tonumber(ARGV[1]), tonumber(ARGV[2]), 0, {}
      local function real(time)
        return type(time) == 'number' and time > shift and time < shift + length and time - shift
      end
      for _, key in ipairs(KEYS) do
        local time = real(redis.pcall('PEXPIRETIME', key))
        if time then moved = moved + redis.call('PEXPIREAT', key, time) end
        if ARGV[3] and redis.pcall('TYPE', key).ok == 'hash' then
          local page = redis.call('HSCAN', key, ARGV[3], 'COUNT', 500, 'NOVALUES')
          for _, field in ipairs(page[2]) do
            time = real(redis.call('HPEXPIRETIME', key, 'FIELDS', 1, field)[1])
            if time then redis.call('HPEXPIREAT', key, time, 'FIELDS', 1, field); moved = moved + 1 end
          end
          if page[1] ~= '0' then table.insert(unfinished, {key, page[1]}) end
        end
      end
      return {moved, unfinished}""";

  void run() {
    try (var clients = new ClientCourtesy(context.cluster().seed())) {
      scan();
      while (clients.areClientsActive() && scan() > 0) {
        context.report().problem("applications have written imported keys before the import has ended. Commands that"
            + " compare an expiry, such as EXPIRE GT, may have had no effect");
      }
    }
  }

  /** Returns how many times it has moved. */
  private long scan() {
    var moved = new AtomicLong();
    var cluster = context.cluster();
    var done = context.report().begin("starting the expiries", "keys", cluster.keys());
    var scanner = new KeyScanner(cluster.connect(), cluster.maxBytes());
    var open = new ArrayDeque<Future<KeyServer>>();
    Stream.generate(cluster::connect).limit(PAGES_AT_ONCE).forEach(it -> open.add(Future.succeededFuture(it)));
    context.selection().databasesOfTorc().forEach(database -> scanner.scan(database, KeyScanner.START, (page, next) -> {
      var server = ClusterAccess.await(open.remove());
      var names = page.stream().filter(name -> context.selection().includes(database, name)).toList();
      open.add(Future.fromCompletionStage(CompletableFuture.supplyAsync(() -> {
        moved.addAndGet(release(server, database, names));
        done.addAndGet(page.size());
        return server;
      }, Thread::startVirtualThread)));
    }));
    open.forEach(ClusterAccess::await);
    return moved.get();
  }

  private long release(KeyServer server, int database, List<Bytes> names) {
    if (names.isEmpty()) {
      return 0;
    }
    var reply = call(server, database, names, KeyScanner.START);
    // Keys that are too large for one script are taken in halves.
    if (reply instanceof RespValue.Error && names.size() > 1) {
      return release(server, database, names.subList(0, names.size() / 2))
          + release(server, database, names.subList(names.size() / 2, names.size()));
    }
    long moved = Answers.number(Answers.items(reply).getFirst());
    for (var unfinished = new ArrayDeque<>(Answers.items(Answers.items(reply).getLast())); !unfinished.isEmpty();) {
      var hash = Answers.items(unfinished.remove());
      var next = Answers
          .items(call(server, database, List.of(Answers.bytes(hash.getFirst())), Answers.text(hash.getLast())));
      moved += Answers.number(next.getFirst());
      unfinished.addAll(Answers.items(next.getLast()));
    }
    return moved;
  }

  private RespValue call(KeyServer server, int database, List<Bytes> names, String cursor) {
    var call = new ArrayList<>(words("EVAL", RELEASE, names.size()));
    call.addAll(names);
    call.addAll(words(shiftMillis, UnfinishedImports.BAND_MILLIS));
    call.addAll(hasFields ? words(cursor) : List.of());
    return server.ask(database, List.of(call)).getFirst();
  }
}
