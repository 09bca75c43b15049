package dev.torc.protocol.command.parse.server;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.ConnectionCommand;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.command.ServerCommand;
import dev.torc.protocol.command.TableCommand;
import dev.torc.protocol.command.TableCommand.NameFilter;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.List;

/** CONFIG, CLUSTER, COMMAND, SLOWLOG, and the commands about the process. */
public final class ServerParsing {
  private static final int SLOTS = 16_384;
  private static final long SLOWLOG_COUNT = 10;
  private static final long MOST_OF_ALL_NODES = 128;
  private static final List<String> SHUTDOWN_OPTIONS = List.of("nosave", "save", "now", "force", "abort");

  private ServerParsing() {}

  public static Command configGet(List<Bytes> words) {
    return new ServerCommand.ConfigGet(Words.from(words, 2).stream().map(Glob::new).toList());
  }

  public static Command configSet(List<Bytes> words) {
    Words.refuseIf(words.size() % 2 != 0, Errors.SYNTAX);
    var settings = new ArrayList<ServerCommand.Setting>();
    for (int i = 2; i < words.size(); i += 2) {
      settings.add(new ServerCommand.Setting(words.get(i).text(), words.get(i + 1)));
    }
    return new ServerCommand.ConfigSet(List.copyOf(settings));
  }

  public static Command countKeysInSlot(List<Bytes> words) {
    long slot = Words.integer(words.get(2));
    Words.refuseIf(slot < 0 || slot >= SLOTS, Errors.INVALID_SLOT);
    return new KeyspaceCommand.CountKeysInSlot((int) slot);
  }

  public static Command keysInSlot(List<Bytes> words) {
    long slot = Words.integer(words.get(2));
    long count = Words.integer(words.get(3));
    Words.refuseIf(slot < 0 || slot >= SLOTS || count < 0, Errors.INVALID_SLOT_OR_COUNT);
    return new KeyspaceCommand.KeysInSlot((int) slot, count);
  }

  public static Command names(List<Bytes> words) {
    if (words.size() == 2) {
      return new TableCommand.Names(new NameFilter.Everything());
    }
    Words.refuseIf(words.size() != 5 || !words.get(2).isWord("FILTERBY"), Errors.SYNTAX);
    var kind = words.get(3);
    var value = words.get(4);
    if (kind.isWord("MODULE")) {
      return new TableCommand.Names(new NameFilter.Module(value));
    }
    if (kind.isWord("ACLCAT")) {
      return new TableCommand.Names(new NameFilter.AclCategory(value));
    }
    if (kind.isWord("PATTERN")) {
      return new TableCommand.Names(new NameFilter.Pattern(new Glob(value)));
    }
    throw Words.syntax();
  }

  public static Command slowLogGet(List<Bytes> words) {
    Words.limitSubcommand(words, 3, "slowlog");
    long count = words.size() == 3 ? Words.integer(words.get(2), Errors.SLOWLOG_COUNT) : SLOWLOG_COUNT;
    Words.refuseIf(count < -1, Errors.SLOWLOG_COUNT);
    return new ServerCommand.SlowLogGet(count);
  }

  public static Command kvSlowLog(List<Bytes> words) {
    Words.refuseIf(words.size() > 2, Errors.SYNTAX);
    return new ServerCommand.KvSlowLog(
        (int) (words.size() == 2 ? Words.between("count", words.get(1), 1, MOST_OF_ALL_NODES) : SLOWLOG_COUNT));
  }

  public static Command backgroundSave(List<Bytes> words) {
    Words.refuseIf(words.size() > 2 || words.size() == 2 && !words.get(1).isWord("SCHEDULE"), Errors.SYNTAX);
    return new ServerCommand.Save("Background saving started");
  }

  public static Command shutdown(List<Bytes> words) {
    var options = words.stream().skip(1).map(Words::lower).distinct().toList();
    if (!SHUTDOWN_OPTIONS.containsAll(options) || options.containsAll(List.of("save", "nosave"))
        || options.contains("abort") && options.size() > 1) {
      throw Words.syntax();
    }
    return options.contains("abort")
        ? new Command.Refused("ERR No shutdown in progress.")
        : new ServerCommand.Shutdown();
  }

  public static Command replicaOption(List<Bytes> words) {
    if (words.size() == 3 && words.get(1).isWord("RDB-ONLY") && words.get(2).isWord("1")) {
      return new ConnectionCommand.OnlySnapshot();
    }
    return words.size() == 3 && words.get(1).isWord("CAPA")
        ? new Command.Answered(RespValue.OK)
        : new Command.Refused("ERR Torc has no replicas of Redis; allowed: REPLCONF capa NAME, REPLCONF rdb-only 1");
  }
}
