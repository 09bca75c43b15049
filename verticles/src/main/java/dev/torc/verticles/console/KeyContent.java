package dev.torc.verticles.console;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.path.KeyCommands;
import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.path.port.Caller;
import dev.torc.cluster.path.port.CommandMemory;
import dev.torc.cluster.path.port.CommandScope;
import dev.torc.cluster.path.request.CommandCall;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import dev.torc.protocol.command.table.CommandParser;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.loop.Scopes;
import dev.torc.verticles.transfer.RespInput;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * The size and the beginning of a collection, a document or a large string. It sends the commands that a client would
 * send, at the level ONE. So it needs no majority, and shows what one replica holds. One key is read at a time.
 */
final class KeyContent {
  private static final int MAX_ELEMENTS = 10;
  private static final int MAX_STRING_BYTES = 1_024;
  private static final int MAX_CELL_BYTES = 256;
  private static final int MAX_CELLS = 21;
  private static final long MAX_READ_BYTES = 32 << 20;
  /** No connection has this number. */
  private static final long LINE = Long.MAX_VALUE;

  private static final int MAX_WAITING = 8;

  private final NodeState node;
  private final Context loop;
  private final KeyCommands commands;
  private final CommandParser parser;
  private Future<?> last = Future.succeededFuture();
  private int waiting;

  /** @param rows makes a row of each element in the reply to {@code beginning} */
  record Reads(List<Bytes> size, List<Bytes> beginning, Function<RespValue, Stream<List<Bytes>>> rows,
      int maxCellBytes) {}

  /** @param loop the event loop of the commands */
  KeyContent(NodeState node, Context loop, KeyCommands commands) {
    this.node = node;
    this.loop = loop;
    this.commands = commands;
    this.parser = new CommandParser(node.config().client().maxKeyBytes());
  }

  /** @param type as TYPE names it. The result is empty for a type that the console does not know */
  static Optional<Reads> reads(String type, Bytes key) {
    int lastIndex = MAX_ELEMENTS - 1;
    return Optional.ofNullable(switch (type) {
      // One byte more shows whether the end is inside a character.
      case "string" -> new Reads(words("STRLEN", key), words("GETRANGE", key, 0, MAX_STRING_BYTES),
          reply -> rows(reply, 1), MAX_STRING_BYTES);
      case "hash" -> new Reads(words("HLEN", key), words("HSCAN", key, 0, "COUNT", MAX_ELEMENTS),
          reply -> rows(items(reply).getLast(), 2), MAX_CELL_BYTES);
      case "set" -> new Reads(words("SCARD", key), words("SSCAN", key, 0, "COUNT", MAX_ELEMENTS),
          reply -> rows(items(reply).getLast(), 1), MAX_CELL_BYTES);
      case "zset" -> new Reads(words("ZCARD", key), words("ZRANGE", key, 0, lastIndex, "WITHSCORES"),
          reply -> rows(reply, 2), MAX_CELL_BYTES);
      case "list" -> new Reads(words("LLEN", key), words("LRANGE", key, 0, lastIndex), reply -> rows(reply, 1),
          MAX_CELL_BYTES);
      case "stream" -> new Reads(words("XLEN", key), words("XRANGE", key, "-", "+", "COUNT", MAX_ELEMENTS),
          reply -> items(reply).stream().map(entry -> texts(entry).toList()), MAX_CELL_BYTES);
      case "ReJSON-RL" -> new Reads(List.of(Bytes.of("JSON.DEBUG"), Bytes.of("MEMORY"), key), words("JSON.GET", key),
          reply -> rows(reply, 1), MAX_STRING_BYTES);
      default -> null;
    });
  }

  private static List<Bytes> words(String name, Bytes key, Object... rest) {
    return Stream.concat(Stream.of(Bytes.of(name), key), Stream.of(rest).map(it -> Bytes.of(it.toString()))).toList();
  }

  private static List<RespValue> items(RespValue reply) {
    return ((RespValue.Array) reply).items();
  }

  private static Stream<Bytes> texts(RespValue reply) {
    return reply instanceof RespValue.Bulk it
        ? Stream.of(it.bytes())
        : items(reply).stream().flatMap(KeyContent::texts);
  }

  private static Stream<List<Bytes>> rows(RespValue reply, int cells) {
    return texts(reply).gather(Gatherers.windowFixed(cells));
  }

  /** On the event loop of the HTTP server. If only the size can be read, the answer has the reason as its error. */
  Future<JsonObject> of(Key key, Reads reads) {
    var found = last.transform(ended -> send(key, reads.size()))
        .map(size -> JsonObject.of("size", ((RespValue.Int) size).value()))
        .compose(json -> send(key, reads.beginning()).map(reply -> json.put("rows", shown(reply, reads)))
            .otherwise(failed -> json.put("error", failed.getMessage())));
    last = found;
    waiting++;
    return found.onComplete(ended -> waiting--);
  }

  boolean isBusy() { return waiting >= MAX_WAITING; }

  private static JsonArray shown(RespValue reply, Reads reads) {
    return new JsonArray(reads.rows.apply(reply).limit(MAX_ELEMENTS).map(row -> {
      var cells = new JsonArray(row.stream().limit(MAX_CELLS).map(it -> cell(it, reads.maxCellBytes)).toList());
      return JsonObject.of("cells", cells, "isCut", row.size() > MAX_CELLS);
    }).toList());
  }

  private static JsonObject cell(Bytes text, int maxBytes) {
    return JsonObject.of("text", ShownText.ofValue(ShownText.beginning(text, maxBytes)), "isCut",
        text.size() > maxBytes);
  }

  /** The reply is as a client with RESP2 gets it. An error fails the result. */
  private Future<RespValue> send(Key key, List<Bytes> words) {
    var result = Promise.<RespValue>promise();
    loop.runOnContext(nothing -> {
      var read = new Read(result, Math.min(MAX_READ_BYTES, node.commandLimits().maxReadBytes()));
      var by = ConnectionTerms.fresh(LINE).withDatabase(key.database()).withMemory(read)
          .withLevels(Optional.of(Level.ONE), Optional.empty());
      read.resume(() -> {
        var command = parser.parse(words);
        commands.run(new CommandCall(words, command, read, by, read::onReply),
            commands.paths().choose(CommandTable.find(words), command, by));
      });
    });
    return result.future();
  }

  /** Stands for the connection of one command. */
  private static final class Read extends CommandScope implements Caller, CommandMemory {
    private final Promise<RespValue> result;
    private final long maxBytes;
    private long bytes;

    private Read(Promise<RespValue> result, long maxBytes) {
      super(Scopes.ofThread());
      this.result = result;
      this.maxBytes = maxBytes;
    }

    private void onReply(RespValue reply) {
      if (reply instanceof RespValue.Error error) {
        result.tryFail(error.text());
      } else if (reply instanceof RespValue.Encoded ofExecutor && ofExecutor.bytes().size() > maxBytes) {
        result.tryFail(tooLarge());
      } else {
        result.tryComplete(RespInput.asReceived(reply));
      }
    }

    @Override
    public void onFault(Throwable fault) {
      result.tryFail(fault);
    }

    @Override
    public void charge(long more) {
      demandRoom(more);
      bytes += more;
    }

    @Override
    public void awaitRoom(long valueBytes, Action read) {
      demandRoom(valueBytes);
      read.run();
    }

    private void demandRoom(long more) {
      if (bytes + more > maxBytes) {
        throw new IllegalStateException(tooLarge());
      }
    }

    private String tooLarge() {
      return "the beginning is not shown, because the console reads at most " + maxBytes + " bytes of a key";
    }

    @Override
    public boolean isClusterClient() { return false; }

    @Override
    public boolean mayWait() {
      return false;
    }

    @Override
    public boolean isClosed() { return false; }

    @Override
    public boolean isAbandoned() { return false; }

    @Override
    public boolean isOutputFull() { return false; }

    @Override
    public void afterOutput(Action action) {
      action.run();
    }
  }
}
