package dev.torc.verticles.backup;

import dev.torc.cluster.commit.execution.CopyCache;
import dev.torc.cluster.commit.execution.Fetched;
import dev.torc.cluster.commit.execution.Lane;
import dev.torc.cluster.commit.execution.Round;
import dev.torc.cluster.data.batch.Work;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.policy.ReplicaCounts;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.commands.CommandInterpreter;
import dev.torc.commands.run.CommandInput;
import dev.torc.commands.run.CommandLimits;
import dev.torc.engine.table.DiskKey;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.table.CommandParser;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.backup.archive.BackupException;
import dev.torc.verticles.transfer.FileSpool;
import dev.torc.verticles.transfer.KeyPages;
import dev.torc.verticles.transfer.KeyServer;
import dev.torc.verticles.transfer.RespInput;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Some slots of a {@link ClusterSnapshot} in a temporary store. It is filled, and then answers commands that read. */
final class ScratchKeys implements KeyServer, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ScratchKeys.class);
  private static final long MEMORY_BYTES = 64 << 20;
  /** What a record takes on disk beside its key and value. */
  private static final long RECORD_BYTES = 48;
  private static final int PAGE_KEYS = 1_000;
  private static final long PAGE_NAME_BYTES = 1 << 20;
  /** The scanner estimates the dumps of a pipeline. Beyond this size they are refused, and it reads in pages. */
  private static final long MAX_DUMPS_BYTES = 8 << 20;
  private static final Lane LANE = new Lane(true, Integer.MAX_VALUE, Optional.empty(), false);
  private static final Work PROGRAM = new Work.Program(Bytes.of("read"));

  private final BackupHost host;
  private final CommandLimits limits;
  private final Runnable onProgress;
  private final NewNode store;
  private final CommandParser parser = new CommandParser(Integer.MAX_VALUE);
  /** One slot may have more names than the memory takes. */
  private final FileSpool names;
  private long bytes;
  private int lastSlot = -1;

  private final Map<Integer, List<Bytes>> page = new TreeMap<>();
  private int pageKeys;
  private long pageBytes;
  /** It stands still during a page, so that no key expires between two commands. */
  private long nowMillis;

  ScratchKeys(BackupHost host, Path directory, CommandLimits limits, Runnable onProgress) {
    var view = host.view().get();
    this.host = host;
    this.limits = limits;
    this.onProgress = onProgress;
    this.store = new NewNode(view.self(), directory, MEMORY_BYTES, ReplicaCounts.of(view.policies()),
        broken -> LOG.error("the temporary store of a snapshot has failed", broken));
    this.names = new FileSpool(directory);
  }

  long bytes() {
    return bytes;
  }

  int lastSlot() {
    return lastSlot;
  }

  void add(Key key, StoredRecord record) {
    store.add(key, record);
    bytes += RECORD_BYTES + key.bytes().size() + record.valueBytes();
    lastSlot = key.slot();
    if (!key.isElement() && record.isLive(0)) {
      names.add(Bytes.of(DiskKey.of(key)));
    }
  }

  void read(KeyPages.Visitor pages) {
    store.write();
    names.drain(disk -> {
      var key = DiskKey.parse(disk.array(), 0);
      page.computeIfAbsent(key.database(), database -> new ArrayList<>()).add(key.bytes());
      pageBytes += disk.size();
      if (++pageKeys == PAGE_KEYS || pageBytes > PAGE_NAME_BYTES) {
        pass(pages);
      }
    });
    pass(pages);
  }

  private void pass(KeyPages.Visitor pages) {
    nowMillis = host.wallMillis();
    page.forEach((database, ofDatabase) -> pages.onPage(this, database, ofDatabase));
    page.clear();
    pageKeys = 0;
    pageBytes = 0;
  }

  @Override
  public List<RespValue> call(int database, List<List<Bytes>> commands) {
    onProgress.run();
    var replies = new ArrayList<RespValue>();
    long leftBytes = MAX_DUMPS_BYTES;
    for (var words : commands) {
      boolean isDump = words.getFirst().isWord("DUMP");
      var reply = run(database, parser.parse(words), isDump ? limits.within(Math.max(1, leftBytes)) : limits);
      leftBytes -= reply instanceof RespValue.Bulk dump ? dump.bytes().size() : 0;
      replies.add(RespInput.asReceived(reply));
    }
    return replies;
  }

  /** The command runs as in an executor. What it writes, such as the removal of expired fields, is dropped. */
  private RespValue run(int database, Command command, CommandLimits within) {
    var reply = new AtomicReference<RespValue>();
    var input = new CommandInput(database, nowMillis, ThreadLocalRandom.current(), false);
    var job = new Round.Job<>(command, PROGRAM, List.of(), Key.of(database, Bytes.EMPTY), false, Long.MAX_VALUE,
        new Fetched(), false, nowMillis);
    var round = new Round<>(List.of(job), new Round.Setting(nowMillis, 0, 0, key -> true), new CopyCache(), LANE);
    round.run((program, keyspace, atMillis, maxBytes) -> {
      reply.set(new CommandInterpreter(within).execute(command, keyspace, input).reply());
      return Bytes.EMPTY;
    }, look -> store.engine().shards().getFirst().performNow(List.of(look)).getFirst(), key -> false, () -> false);
    if (!round.groups().getFirst().counts()) {
      throw new BackupException("the temporary store in " + store.directory() + " cannot be read");
    }
    return reply.get();
  }

  @Override
  public void close() {
    try (names) {
      store.close();
    }
  }
}
