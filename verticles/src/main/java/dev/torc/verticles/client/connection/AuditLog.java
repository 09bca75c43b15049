package dev.torc.verticles.client.connection;

import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.commands.program.ProgramResult;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.ShownCommand;
import dev.torc.protocol.command.AclCommand;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.ConnectionCommand;
import dev.torc.protocol.command.FunctionCommand;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.command.KvCommand;
import dev.torc.protocol.command.ScriptCommand;
import dev.torc.protocol.command.ServerCommand;
import dev.torc.protocol.command.TransactionCommand;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.protocol.resp.QuotedWord;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs one line for each flush, and for each change of users, policies or members. The time of a line is a confirmed
 * time before the change took effect, so a restore to an earlier moment lacks the change. The text of clients is
 * quoted, and no rule of a user and no value of a setting is shown.
 */
public final class AuditLog {
  private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
  private static final DateTimeFormatter TIME = new DateTimeFormatterBuilder().appendInstant(3)
      .toFormatter(Locale.ROOT);
  private static final Set<String> SETTINGS = Set.of("requirepass", "protected-mode", "notify-keyspace-events");
  private static final int MAX_WORDS = 128;
  private static final int MAX_WORD_BYTES = 256;

  private AuditLog() {}

  /** The command is about to run. It may fail halfway, so its line does not wait for the reply. */
  static void onCommand(Command command, List<Bytes> words, ClientConnection connection, ConnectionTerms by) {
    if (!(command instanceof TransactionCommand.Exec exec)) {
      log(command, words, by.database(), connection, by);
      return;
    }
    int database = by.database();
    for (int i = 0; i < exec.commands().size(); i++) {
      var step = exec.commands().get(i);
      if (step instanceof ConnectionCommand.Select select && KeyspaceCommand.isDatabase(select.database())) {
        database = select.database();
      }
      log(step, exec.words().get(i), database, connection, by);
    }
  }

  /**
   * Only the result of a program shows whether its scripts have flushed.
   *
   * @param sentMillis when the program was sent to its executor
   */
  public static void onResult(ProgramResult result, long sentMillis, ClientConnection connection, ConnectionTerms by) {
    for (var flush : result.flushes()) {
      write(sentMillis, user(by), connection.session().address, flush.database(),
          text(flush.command().words()) + " (in a script)");
    }
  }

  /** A node joins as no user: it proves the cluster key. */
  public static void onJoin(Member newcomer, long askedMillis) {
    var address = newcomer.host().replaceAll("[^\\w.:%-]", "?") + ":" + newcomer.peerPort();
    write(askedMillis, "-", address, 0, "JOIN " + QuotedWord.of(Bytes.of(newcomer.name())));
  }

  private static void log(Command command, List<Bytes> words, int database, ClientConnection connection,
      ConnectionTerms by) {
    var shown = shownWords(command, words);
    if (!shown.isEmpty()) {
      write(connection.wallMillis(), user(by), connection.session().address, database, text(shown));
    }
  }

  /** Empty for a command that leaves no line. */
  private static List<Bytes> shownWords(Command command, List<Bytes> words) {
    return switch (command) {
      case KeyspaceCommand.Flush _,ScriptCommand.Flush _,FunctionCommand.Flush _ -> words;
      case AclCommand.DelUser _,KvCommand.PolicySet _,KvCommand.PolicyDel _ -> words;
      case FunctionCommand.Restore _ -> words.subList(0, 2);
      case AclCommand.SetUser _ -> words.subList(0, 3);
      case KvCommand.Topology it when changesMembers(it) -> words;
      case ServerCommand.ConfigSet set -> {
        var names = set.settings().stream().map(ServerCommand.Setting::key).filter(SETTINGS::contains).map(Bytes::of)
            .toList();
        yield names.isEmpty() ? names : Stream.concat(words.stream().limit(2), names.stream()).toList();
      }
      default -> List.of();
    };
  }

  private static boolean changesMembers(KvCommand.Topology command) {
    return switch (command.verb()) {
      case SHOW, CANSTOP -> false;
      case ACCEPTLOSS -> command.isForced();
      case LEAVE, REMOVE, CANCEL, WEIGHT, PACE, REPLICAS, PLACEMENT, RECOVER -> true;
    };
  }

  private static String user(ConnectionTerms by) {
    return QuotedWord.of(by.identity().user().name());
  }

  /** The name in capitals, however the client has written it, and then the quoted arguments. */
  private static String text(List<Bytes> words) {
    var name = CommandTable.find(words).name();
    var arguments = ShownCommand.of(name, words, MAX_WORDS, MAX_WORD_BYTES).words().stream()
        .skip(name.contains("|") ? 2 : 1).map(word -> " " + QuotedWord.of(word));
    return name.replace('|', ' ').toUpperCase(Locale.ROOT) + arguments.collect(Collectors.joining());
  }

  private static void write(long millis, String user, String address, int database, String command) {
    LOG.info("time={} user={} address={} db={} command={}", TIME.format(Instant.ofEpochMilli(millis)), user, address,
        database, command);
  }
}
