package dev.torc.protocol.command.parse.server;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.ConnectionCommand;
import dev.torc.protocol.command.ConnectionCommand.ReplyMode;
import dev.torc.protocol.command.ConnectionCommand.TrackingMode;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.parse.RefusedException;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.command.parse.data.KeyParsing;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/** <a href="https://redis.io/commands/client">CLIENT</a>. */
public final class ClientParsing {
  private static final List<String> TYPES = List.of("normal", "master", "replica", "slave", "pubsub");
  private static final List<String> TRACKING_FLAGS = List.of("bcast", "optin", "optout", "noloop");

  private ClientParsing() {}

  public static Command setName(List<Bytes> words) {
    return new ConnectionCommand.ClientSetName(Words.visible(words.get(2), Errors.CLIENT_NAME));
  }

  public static Command setInfo(List<Bytes> words) {
    for (var attribute : List.of("lib-name", "lib-ver")) {
      if (words.get(2).isWord(attribute.toUpperCase(Locale.ROOT))) {
        var value = Words.visible(words.get(3), Errors.libraryAttribute(attribute));
        return new ConnectionCommand.ClientSetInfo(attribute, value);
      }
    }
    throw new RefusedException(Errors.unrecognizedOption(words.get(2)));
  }

  public static Command list(List<Bytes> words) {
    if (words.size() == 2) {
      return new ConnectionCommand.ClientList(Optional.empty(), List.of());
    }
    if (words.size() == 4 && words.get(2).isWord("TYPE")) {
      return new ConnectionCommand.ClientList(Optional.of(type(words.get(3))), List.of());
    }
    Words.refuseIf(words.size() < 4 || !words.get(2).isWord("ID"), Errors.SYNTAX);
    var ids = new ArrayList<Long>();
    for (int i = 3; i < words.size(); i++) {
      ids.add(Words.integer(words.get(i), Errors.CLIENT_ID));
    }
    return new ConnectionCommand.ClientList(Optional.empty(), List.copyOf(ids));
  }

  public static Command kill(List<Bytes> words) {
    if (words.size() == 3) {
      return new ConnectionCommand.ClientKill(true, OptionalLong.empty(), Optional.empty(),
          Optional.of(words.get(2).text()), Optional.empty(), Optional.empty(), false, OptionalLong.empty());
    }
    return new KillFilters(words).command();
  }

  public static Command unblock(List<Bytes> words) {
    Words.limitSubcommand(words, 4, "client");
    boolean withError = words.size() == 4 && words.get(3).isWord("ERROR");
    Words.refuseIf(words.size() == 4 && !withError && !words.get(3).isWord("TIMEOUT"), Errors.UNBLOCK_REASON);
    return new ConnectionCommand.ClientUnblock(Words.integer(words.get(2)), withError);
  }

  public static Command pause(List<Bytes> words) {
    Words.limitSubcommand(words, 4, "client");
    boolean all = words.size() == 3 || words.get(3).isWord("ALL");
    Words.refuseIf(!all && !words.get(3).isWord("WRITE"), Errors.PAUSE_MODE);
    return new ConnectionCommand.ClientPause(KeyParsing.timeout(words.get(2)), all);
  }

  public static Command reply(List<Bytes> words) {
    return new ConnectionCommand.ClientReply(Words.oneOf(words.get(2), ReplyMode.values(), Errors.SYNTAX));
  }

  public static Command tracking(List<Bytes> words) {
    long redirect = 0;
    var prefixes = new ArrayList<Bytes>();
    var flags = new ArrayList<String>();
    for (int i = 3; i < words.size(); i++) {
      if (Words.isOption(words, i, "REDIRECT")) {
        Words.refuseIf(redirect != 0, "ERR A client can only redirect to a single other client");
        redirect = Words.integer(words.get(++i));
        Words.refuseIf(redirect <= 0, Errors.NO_SUCH_REDIRECT);
      } else if (Words.isOption(words, i, "PREFIX")) {
        prefixes.add(words.get(++i));
      } else {
        flags.add(Words.lower(words.get(i)));
        Words.refuseIf(!TRACKING_FLAGS.contains(flags.getLast()), Errors.SYNTAX);
      }
    }
    if (!Words.onOrOff(words.get(2))) {
      return new ConnectionCommand.ClientTrackingOff();
    }
    Words.refuseIf(!prefixes.isEmpty() && !flags.contains("bcast"),
        "ERR PREFIX option requires BCAST mode to be enabled");
    return new ConnectionCommand.ClientTracking(trackingMode(flags), redirect, List.copyOf(prefixes),
        flags.contains("noloop"));
  }

  private static TrackingMode trackingMode(List<String> flags) {
    boolean optsIn = flags.contains("optin");
    boolean optsOut = flags.contains("optout");
    if (flags.contains("bcast")) {
      Words.refuseIf(optsIn || optsOut, "ERR OPTIN and OPTOUT are not compatible with BCAST");
      return TrackingMode.BCAST;
    }
    Words.refuseIf(optsIn && optsOut, "ERR You can't specify both OPTIN mode and OPTOUT mode");
    return optsIn ? TrackingMode.OPTIN : optsOut ? TrackingMode.OPTOUT : TrackingMode.READS;
  }

  private static String type(Bytes word) {
    var type = Words.lower(word);
    if (!TYPES.contains(type)) {
      throw new RefusedException(Errors.unknownClientType(word));
    }
    return type.equals("slave") ? "replica" : type;
  }

  /** Filters as pairs of words. If a kind is repeated, its last value applies. */
  private static final class KillFilters {
    private OptionalLong id = OptionalLong.empty();
    private Optional<String> type = Optional.empty();
    private Optional<String> address = Optional.empty();
    private Optional<String> localAddress = Optional.empty();
    private Optional<Bytes> user = Optional.empty();
    private boolean skipMe = true;
    private OptionalLong maxAgeSeconds = OptionalLong.empty();

    KillFilters(List<Bytes> words) {
      for (int i = 2; i < words.size(); i += 2) {
        Words.refuseIf(i + 1 == words.size(), Errors.SYNTAX);
        read(words.get(i).text().toUpperCase(Locale.ROOT), words.get(i + 1));
      }
    }

    private void read(String filter, Bytes value) {
      switch (filter) {
        case "ID" -> id = OptionalLong.of(positive(value, Errors.KILL_ID, Errors.KILL_ID));
        case "TYPE" -> type = Optional.of(type(value));
        case "ADDR" -> address = Optional.of(value.text());
        case "LADDR" -> localAddress = Optional.of(value.text());
        case "USER" -> user = Optional.of(value);
        case "SKIPME" -> skipMe = Words.either(value, "YES", "NO");
        case "MAXAGE" -> maxAgeSeconds = OptionalLong
            .of(positive(value, Errors.KILL_AGE_NOT_AN_INTEGER, Errors.KILL_AGE));
        default -> throw Words.syntax();
      }
    }

    private static long positive(Bytes word, String notAnInteger, String tooSmall) {
      long number = Words.integer(word, notAnInteger);
      Words.refuseIf(number < 1, tooSmall);
      return number;
    }

    Command command() {
      return new ConnectionCommand.ClientKill(false, id, type, address, localAddress, user, skipMe, maxAgeSeconds);
    }
  }
}
