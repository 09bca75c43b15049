package dev.torc.commands.type;

import dev.torc.commands.keyspace.Keyspace;
import dev.torc.commands.run.CommandError;
import dev.torc.commands.run.CommandRun;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.command.option.GlobMatcher;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.Optional;
import java.util.stream.IntStream;

/** Commands about all keys of a database. */
public record KeyListings(CommandRun run) {
  private static final int PAGE = 1_000;

  public static boolean executes(KeyspaceCommand command) {
    return command instanceof KeyspaceCommand.DbSize || command instanceof KeyspaceCommand.Keys
        || command instanceof KeyspaceCommand.Scan || command instanceof KeyspaceCommand.RandomKey
        || command instanceof KeyspaceCommand.Flush;
  }

  public RespValue execute(KeyspaceCommand command) {
    return switch (command) {
      case KeyspaceCommand.DbSize size -> RespValue.integer(run.keyspace().size(run.input().database()));
      case KeyspaceCommand.Keys keys -> all(keys.pattern());
      case KeyspaceCommand.Scan scan -> scan(scan);
      case KeyspaceCommand.RandomKey random -> firstFrom(run.input().random().nextLong()).or(() -> firstFrom(0))
          .map(RespValue::bulk).orElse(RespValue.NIL);
      case KeyspaceCommand.Flush flush -> flush(flush.isEveryDatabase());
      default -> throw new IllegalArgumentException(command + " needs more than keys");
    };
  }

  private RespValue all(Glob pattern) {
    var found = new ArrayList<RespValue>();
    long cursor = 0;
    do {
      var page = page(cursor, PAGE, Optional.of(pattern), Optional.empty());
      page.items().forEach(name -> found.add(RespValue.bulk(run.counted(name))));
      cursor = page.next();
    } while (cursor != 0);
    return RespValue.array(found);
  }

  private RespValue scan(KeyspaceCommand.Scan scan) {
    var page = page(scan.cursor(), (int) Math.min(scan.count(), PAGE), scan.pattern(), scan.type());
    return RespValue.array(RespValue.bulk(Long.toUnsignedString(page.next())), RespValue.bulks(page.items()));
  }

  private Optional<Bytes> firstFrom(long cursor) {
    var page = page(cursor, 1, Optional.empty(), Optional.empty());
    while (page.items().isEmpty() && page.next() != 0) {
      page = page(page.next(), 1, Optional.empty(), Optional.empty());
    }
    return page.items().stream().findFirst();
  }

  /** The keys of a page that match and have not expired. */
  private Keyspace.Page<Bytes> page(long cursor, int count, Optional<Glob> pattern, Optional<String> type) {
    var page = run.keyspace().keys(run.input().database(), cursor, count, pattern, run.input().nowMillis());
    var matcher = new GlobMatcher();
    var names = matcher.filter(pattern, page.items(), name -> name);
    if (matcher.isExhausted()) {
      throw new CommandError(GlobMatcher.error());
    }
    return new Keyspace.Page<>(names.stream().filter(name -> type.isEmpty() || run.find(run.key(name))
        .filter(root -> type.get().equals(root.type().word())).isPresent()).toList(), page.next());
  }

  private RespValue flush(boolean isEveryDatabase) {
    IntStream.range(0, KeyspaceCommand.DATABASES).filter(number -> isEveryDatabase || number == run.input().database())
        .forEach(run.keyspace()::flush);
    return RespValue.OK;
  }
}
