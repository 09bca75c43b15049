package dev.torc.script.library;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.RedisVersion;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import dev.torc.script.host.End;
import dev.torc.script.host.RunStopped;
import dev.torc.script.machine.Arguments;
import dev.torc.script.machine.LuaError;
import dev.torc.script.machine.Operators;
import dev.torc.script.value.LuaString;
import dev.torc.script.value.LuaTable;
import dev.torc.script.value.NumberText;
import dev.torc.script.value.Sha1;
import dev.torc.script.value.TextBuilder;
import java.util.ArrayList;
import java.util.List;

/** The table {@code redis}. Its errors are tables with a field {@code err}. */
final class RedisLibrary {
  private static final int MAX_LEVEL = 3;
  private static final int ALL_REPLICATION = 3;
  private static final int HASH_STEPS = 20;

  private RedisLibrary() {}

  /** What the code of a library can use until it has registered its functions. */
  static LibraryTable loading(RedisVersion version) {
    return withLog(version, new LibraryTable("redis", 0)).add("register_function", Registration::register);
  }

  private static LibraryTable withLog(RedisVersion version, LibraryTable table) {
    return table.add("log", RedisLibrary::log)
        .set("LOG_DEBUG", 0.0)
        .set("LOG_VERBOSE", 1.0)
        .set("LOG_NOTICE", 2.0)
        .set("LOG_WARNING", 3.0)
        .set("REDIS_VERSION_NUM", (double) version.number())
        .set("REDIS_VERSION", LuaString.constant(version.text()));
  }

  static LuaTable table(RedisVersion version) {
    return withLog(version, new LibraryTable("redis", 0)
        .add("call", in -> call(in, true))
        .add("pcall", in -> call(in, false)))
        .add("setresp", RedisLibrary::setProtocol)
        .add("sha1hex", RedisLibrary::sha1)
        .add("error_reply", RedisLibrary::errorReply)
        .add("status_reply", RedisLibrary::statusReply)
        .add("set_repl", RedisLibrary::setReplication)
        .set("REPL_NONE", 0.0)
        .set("REPL_AOF", 1.0)
        .set("REPL_SLAVE", 2.0)
        .set("REPL_REPLICA", 2.0)
        .set("REPL_ALL", (double) ALL_REPLICATION)
        .add("acl_check_cmd", RedisLibrary::checkRights)
        .add("breakpoint", in -> false)
        .add("debug", in -> Arguments.results())
        .add("replicate_commands", in -> true)
        .build();
  }

  private static LuaTable error(Arguments in, String message) {
    return Replies.error("ERR " + message, in.memory());
  }

  static LuaError raised(Arguments in, String message) {
    return new LuaError(error(in, message));
  }

  // ---- commands

  private static Object call(Arguments in, boolean raises) {
    Object result;
    var words = words(in);
    if (words == null) {
      result = noCommand(in);
    } else {
      var version = RunState.of(in).replies;
      // A command may take longer than any number of steps of Lua. So the time is checked before each one.
      in.machine().spendOnBytes(Long.MAX_VALUE);
      var host = in.machine().host();
      var reply = in.isStatement() ? host.callForEffect(words, version) : host.call(words, version);
      result = Replies.toLua(reply, version, in.memory());
      if (!(reply instanceof RespValue.Error)) {
        return result;
      }
    }
    if (raises) {
      throw new LuaError(result);
    }
    return result;
  }

  private static LuaTable noCommand(Arguments in) {
    return error(in, in.size() == 0
        ? "Please specify at least one argument for this redis lib call"
        : "Lua redis lib command arguments must be strings or integers");
  }

  /** Null if there is no word, or if one is neither a string nor a number. */
  private static List<Bytes> words(Arguments in) {
    var words = new ArrayList<Bytes>(in.size());
    for (int i = 1; i <= in.size(); i++) {
      switch (in.at(i)) {
        case LuaString text -> words.add(text.toBytes());
        case Double number -> words.add(Bytes.of(NumberText.general(number, NumberText.EXACT)));
        case null, default -> {
          return null;
        }
      }
    }
    checkSize(words, in.memory().limit());
    return words.isEmpty() ? null : words;
  }

  /** A string counts once in Lua, but a command may copy it for each of its places. */
  private static void checkSize(List<Bytes> words, long maxBytes) {
    long bytes = 0;
    for (var word : words) {
      bytes += word.size();
    }
    if (bytes > maxBytes) {
      throw new RunStopped(End.MEMORY,
          "a command of the script needs more than " + maxBytes + " bytes of memory (setting: memory)");
    }
  }

  private static Object checkRights(Arguments in) {
    var words = words(in);
    if (words == null) {
      throw new LuaError(noCommand(in));
    }
    return in.machine().host().mayCall(words)
        .orElseThrow(() -> raised(in, "Invalid command passed to redis.acl_check_cmd()"));
  }

  // ---- replies

  private static Object errorReply(Arguments in) {
    if (in.size() != 1 || !(in.at(1) instanceof LuaString text)) {
      return error(in, "wrong number or type of arguments");
    }
    var message = Replies.errorLine(text, in.memory());
    return Replies.error(message.startsWith("-") ? message.substring(1) : message, in.memory());
  }

  private static Object statusReply(Arguments in) {
    if (in.size() != 1 || !(in.at(1) instanceof LuaString text)) {
      return error(in, "wrong number or type of arguments");
    }
    var table = new LuaTable(in.memory());
    table.put(in.string("ok"), text);
    return table;
  }

  private static Object setProtocol(Arguments in) {
    if (in.size() != 1) {
      throw raised(in, "redis.setresp() requires one argument.");
    }
    var version = Operators.toNumber(in.at(1));
    int number = version == null ? 0 : (int) (double) version;
    if (number != 2 && number != 3) {
      throw raised(in, "RESP version must be 2 or 3.");
    }
    RunState.of(in).replies = number == 2 ? RespVersion.RESP2 : RespVersion.RESP3;
    return Arguments.results();
  }

  // ---- the server

  private static Object sha1(Arguments in) {
    if (in.size() != 1) {
      throw raised(in, "wrong number of arguments");
    }
    var text = in.machine().operators().toText(in.at(1));
    var hashed = text == null ? LuaString.EMPTY : text;
    in.machine().spend(HASH_STEPS);
    in.machine().spendOnBytes(hashed.size() * 4L);
    return in.string(Sha1.of(hashed.array()));
  }

  private static Object log(Arguments in) {
    if (in.size() < 2) {
      throw raised(in, "redis.log() requires two arguments or more.");
    }
    var level = Operators.toNumber(in.at(1));
    if (level == null) {
      throw raised(in, "First argument must be a number (log level).");
    }
    if (level <= -1 || level >= MAX_LEVEL + 1) {
      throw raised(in, "Invalid debug level.");
    }
    var line = new TextBuilder(in.memory());
    for (int i = 2; i <= in.size(); i++) {
      var part = in.machine().operators().toText(in.at(i));
      if (part != null) {
        line.add(i == 2 ? "" : " ").add(part);
      }
    }
    in.machine().host().log((int) (double) level, line.build().toBytes());
    return Arguments.results();
  }

  /** All replicas get the same result in any case. So only the argument is checked. */
  private static Object setReplication(Arguments in) {
    if (in.size() != 1) {
      throw raised(in, "redis.set_repl() requires two arguments.");
    }
    var flags = Operators.toNumber(in.at(1));
    if (flags != null && ((int) (double) flags & ~ALL_REPLICATION) != 0) {
      throw raised(in, "Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.");
    }
    return Arguments.results();
  }
}
