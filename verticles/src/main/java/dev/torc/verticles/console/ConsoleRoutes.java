package dev.torc.verticles.console;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.User;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.protocol.resp.Decimal;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.client.meter.HotKeys.HotKey;
import dev.torc.verticles.client.meter.SlowLog;
import dev.torc.verticles.client.server.TimeReports;
import dev.torc.verticles.time.SystemClock;
import io.netty.util.NetUtil;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Answers the requests of the console, on the event loop of the HTTP server. A user sees only what it could get with
 * commands: INFO for the page, KV.EXPLAIN for a key, reads for its content, and KV.SLOWLOG for the slow commands.
 */
public final class ConsoleRoutes {
  private static final int SLOW_COMMANDS = 10;
  /** The page loads nothing from elsewhere, runs no script that a key contains, and is in no frame of another page. */
  private static final String CONTENT_POLICY = "default-src 'self'; base-uri 'none'; frame-ancestors 'none'";

  private final Vertx vertx;
  private final NodeState node;
  private final KeyLookup keys;
  private final KeyContent content;
  private final SharedPoll<List<NodeFigures>> figures = new SharedPoll<>(this::pollFigures);
  private final SharedPoll<List<TimeReports.AtNode>> slowest;
  private final SharedPoll<List<TimeReports.AtNode>> latest;

  /** An answer that is not the one asked for. The page shows its text. */
  private static final class Declined extends RuntimeException {
    private static final long serialVersionUID = 1;
    private final int status;

    private Declined(int status, String text) {
      super(text, null, false, false);
      this.status = status;
    }
  }

  /** All viewers of one second share a question to the other nodes. */
  private static final class SharedPoll<T> {
    private static final long FRESH_NANOS = 1_000_000_000;
    private final Consumer<Consumer<T>> ask;
    private Promise<T> latest;
    private long askedNanos;

    private SharedPoll(Consumer<Consumer<T>> ask) {
      this.ask = ask;
    }

    private Future<T> answers() {
      if (latest == null || SystemClock.nanos() - askedNanos > FRESH_NANOS) {
        latest = Promise.promise();
        askedNanos = SystemClock.nanos();
        ask.accept(latest::complete);
      }
      return latest.future();
    }
  }

  public ConsoleRoutes(Vertx vertx, NodeState node, KeyLookup keys) {
    this.vertx = vertx;
    this.node = node;
    this.keys = keys;
    this.content = new KeyContent(node, keys.loop(), keys.commands());
    this.slowest = slowLog(SlowLog.Order.SLOWEST);
    this.latest = slowLog(SlowLog.Order.LATEST);
  }

  private SharedPoll<List<TimeReports.AtNode>> slowLog(SlowLog.Order order) {
    return new SharedPoll<>(result -> new TimeReports(node).ofCluster(SLOW_COMMANDS, order, vertx, result));
  }

  public static boolean has(String path) {
    return path.equals("/") || path.startsWith("/console/");
  }

  /** @param user may send INFO */
  public void answer(HttpServerRequest request, User user) {
    var path = request.path();
    var type = ConsoleFiles.has(path) ? ConsoleFiles.type(path) : "application/json";
    Future.succeededFuture().compose(nothing -> body(request, user)).onSuccess(body -> send(request, 200, type, body))
        .onFailure(failed -> send(request, failed instanceof Declined declined ? declined.status : 503, "text/plain",
            Buffer.buffer(failed.getMessage() + "\n")));
  }

  private Future<Buffer> body(HttpServerRequest request, User user) {
    var path = request.path();
    if (ConsoleFiles.has(path)) {
      return vertx.executeBlocking(() -> ConsoleFiles.read(path));
    }
    return switch (path) {
      case "/console/cluster" -> {
        var maySee = hotKeysFor(request, user);
        boolean isTrusted = isTrusted(request);
        yield figures.answers()
            .compose(reports -> encoded(() -> ClusterJson.cluster(node, reports, maySee).put("isTrusted", isTrusted)));
      }
      case "/console/ring" -> encoded(() -> ClusterJson.ring(node.view().ring()));
      case "/console/slow" -> {
        demand(request, user, List.of(Bytes.of("KV.SLOWLOG")), "this user may not send KV.SLOWLOG");
        yield Future.all(slowest.answers(), latest.answers())
            .compose(both -> encoded(() -> ClusterJson.slowCommands(both.resultAt(0), both.resultAt(1), user)));
      }
      case "/console/key" -> {
        var key = selectedKey(request, user);
        demand(request, user, List.of(Bytes.of("KV.EXPLAIN"), key.bytes()),
            "this user may not send KV.EXPLAIN for this key");
        yield keys.of(key).compose(found -> encoded(() -> found));
      }
      case "/console/content" -> content(request, user).compose(found -> encoded(() -> found));
      default -> throw new Declined(404, "the console has no such file");
    };
  }

  private Future<JsonObject> content(HttpServerRequest request, User user) {
    var key = selectedKey(request, user);
    var reads = KeyContent.reads(parameter(request, "type").orElse(""), key.bytes())
        .orElseThrow(() -> new Declined(400, "the console cannot show the content of this type"));
    for (var read : List.of(reads.size(), reads.beginning())) {
      demand(request, user, read, "this user may not send " + read.getFirst().text() + " for this key");
    }
    if (content.isBusy()) {
      throw new Declined(503, "the console is reading other keys; try again");
    }
    return content.of(key, reads);
  }

  private Key selectedKey(HttpServerRequest request, User user) {
    var key = key(request);
    if (key.database() != 0) {
      demand(request, user, List.of(Bytes.of("SELECT"), Bytes.of(Integer.toString(key.database()))),
          "this user may not send SELECT");
    }
    return key;
  }

  private Future<Buffer> encoded(Callable<JsonObject> json) {
    return vertx.executeBlocking(() -> json.call().toBuffer());
  }

  private void pollFigures(Consumer<List<NodeFigures>> result) {
    var own = NodeFigures.of(node);
    node.clients().polls().ask(PeerMessage.Subject.FIGURES, Bytes.EMPTY, node.shared(), vertx,
        answers -> result.accept(Stream.concat(Stream.of(own), answers.stream().map(NodeFigures::decode)).toList()));
  }

  private Key key(HttpServerRequest request) {
    var name = parameter(request, "name").flatMap(ShownText::parse).orElseThrow(
        () -> new Declined(400, "name must be a key: as text, or in double quotes with escapes such as \\x00"));
    int mostBytes = node.config().client().maxKeyBytes();
    if (name.size() > mostBytes) {
      throw new Declined(400, "the key has " + name.size() + " bytes, and client.max-key allows " + mostBytes);
    }
    long database = Decimal.parse(Bytes.of(parameter(request, "db").orElse("0"))).orElse(-1);
    if (database < 0 || database >= Key.DATABASES) {
      throw new Declined(400, "db must be a number from 0 to " + (Key.DATABASES - 1));
    }
    if (!node.view().isFormed()) {
      throw new Declined(503, "the cluster has not formed yet");
    }
    return Key.of((int) database, name);
  }

  private static Optional<String> parameter(HttpServerRequest request, String name) {
    try {
      return Optional.ofNullable(request.getParam(name));
    } catch (IllegalArgumentException malformed) {
      throw new Declined(400, "the query has a % without two hexadecimal digits");
    }
  }

  private Predicate<HotKey> hotKeysFor(HttpServerRequest request, User user) {
    boolean isTrusted = isTrusted(request);
    return key -> isTrusted && key.isVisibleTo(user);
  }

  private void demand(HttpServerRequest request, User user, List<Bytes> command, String refusal) {
    if (user.denial(CommandTable.find(command), command).isPresent()) {
      throw new Declined(403, refusal);
    }
    if (!isTrusted(request)) {
      throw new Declined(403, "the default user has no password, so keys are shown only at an IP address, at localhost"
          + " or at " + node.view().self().host());
    }
  }

  /**
   * A foreign web page can point its own host name at this node, and then read it through the browser of an operator.
   * That is DNS rebinding. A password prevents it. Without one, the name in the request must be one of this node.
   */
  private boolean isTrusted(HttpServerRequest request) {
    var host = request.authority() == null ? "" : request.authority().host();
    return !node.view().users().defaultUser().isFree() || host.equalsIgnoreCase("localhost")
        || host.equalsIgnoreCase(node.view().self().host()) || NetUtil.isValidIpV4Address(host)
        || NetUtil.isValidIpV6Address(host);
  }

  private static void send(HttpServerRequest request, int status, String type, Buffer body) {
    request.response().setStatusCode(status).putHeader("content-type", type + "; charset=utf-8")
        .putHeader("content-security-policy", CONTENT_POLICY).putHeader("x-content-type-options", "nosniff")
        .putHeader("cache-control", "no-store").end(body);
  }
}
