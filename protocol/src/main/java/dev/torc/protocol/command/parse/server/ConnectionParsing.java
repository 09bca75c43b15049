package dev.torc.protocol.command.parse.server;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.ConnectionCommand;
import dev.torc.protocol.command.ConnectionCommand.Auth;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.parse.RefusedException;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.resp.RespVersion;
import java.util.List;
import java.util.Optional;

/** The commands about a connection, except CLIENT. */
public final class ConnectionParsing {
  private static final Bytes DEFAULT_USER = Bytes.of("default");

  private ConnectionParsing() {}

  public static Command ping(List<Bytes> words) {
    Words.refuseArityIf(words.size() > 2, "ping");
    return new ConnectionCommand.Ping(words.size() == 2 ? Optional.of(words.get(1)) : Optional.empty());
  }

  public static Command auth(List<Bytes> words) {
    Words.refuseIf(words.size() > 3, Errors.SYNTAX);
    return words.size() == 3 ? new Auth(words.get(1), words.get(2), true) : new Auth(DEFAULT_USER, words.get(1), false);
  }

  public static Command select(List<Bytes> words) {
    return new ConnectionCommand.Select(Words.integer32(words.get(1)));
  }

  public static Command hello(List<Bytes> words) {
    if (words.size() == 1) {
      return new ConnectionCommand.Hello(Optional.empty(), Optional.empty(), Optional.empty());
    }
    var version = version(words.get(1));
    Optional<Auth> auth = Optional.empty();
    Optional<Bytes> name = Optional.empty();
    for (int i = 2; i < words.size();) {
      if (words.get(i).isWord("AUTH") && i + 2 < words.size()) {
        auth = Optional.of(new Auth(words.get(i + 1), words.get(i + 2), true));
        i += 3;
      } else if (Words.isOption(words, i, "SETNAME")) {
        name = Optional.of(Words.visible(words.get(i + 1), Errors.CLIENT_NAME));
        i += 2;
      } else {
        throw new RefusedException(Errors.helloOption(words.get(i)));
      }
    }
    return new ConnectionCommand.Hello(Optional.of(version), auth, name);
  }

  private static RespVersion version(Bytes word) {
    long number = Words.integer(word, Errors.PROTO_NOT_AN_INTEGER);
    for (var version : RespVersion.values()) {
      if (version.number() == number) {
        return version;
      }
    }
    throw new RefusedException(Errors.NO_PROTO);
  }
}
