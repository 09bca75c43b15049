package dev.torc.verticles.http;

import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.protocol.acl.User;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.client.command.Warnings;
import dev.torc.verticles.console.ConsoleRoutes;
import dev.torc.verticles.security.RefusalLog;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.KeyCertOptions;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code /metrics} for Prometheus, {@code /health} for load balancers, and the console. */
public final class HttpVerticle extends VerticleBase {
  /** Each connection is an open file, of which clients and the database need most. */
  public static final int MOST_CONNECTIONS = 64;

  private final NodeState node;
  private final Callable<String> metrics;
  private final Supplier<Future<Optional<String>>> reads;
  private final ConsoleRoutes console;
  private final HttpAccess access;
  /** The oldest first. */
  private final SequencedSet<HttpConnection> connections = new LinkedHashSet<>();
  private HttpServer server;

  /** @param reads returns why reads fail; empty if they work */
  public HttpVerticle(NodeState node, Supplier<Future<Optional<String>>> reads, ConsoleRoutes console,
      Callable<String> metrics) {
    this.console = console;
    this.reads = reads;
    this.node = node;
    this.metrics = metrics;
    this.access = new HttpAccess(node);
  }

  @Override
  public Future<?> start() {
    // A client that offers an upgrade to HTTP/2 gets its answer in HTTP/1.1. If an answer is not ready at once, the
    // upgrade sometimes fails, and the client gets no answer or a damaged one.
    var options = new HttpServerOptions().setHttp2ClearTextEnabled(false);
    if (node.config().tls().hasHttps()) {
      var certificates = node.config().tls().certificates().orElseThrow();
      options.setSsl(true).setKeyCertOptions(KeyCertOptions.wrap(certificates.key()));
      certificates.engine().applyTo(options);
    }
    var handshakes = RefusalLog.of(vertx, HttpVerticle.class);
    server = vertx.createHttpServer(options).exceptionHandler(failed -> handshakes.onFailure("an HTTP client", failed))
        .connectionHandler(this::onConnection).requestHandler(this::onRequest);
    return server.listen(node.config().httpPort(), node.config().bind());
  }

  @Override
  public Future<?> stop() {
    return server.close();
  }

  /** If a client leaves its connections open, the oldest ones are closed, so that other clients are still served. */
  private void onConnection(HttpConnection connection) {
    connections.add(connection);
    connection.closeHandler(closed -> connections.remove(connection));
    if (connections.size() > MOST_CONNECTIONS) {
      connections.removeFirst().close();
    }
  }

  private void onRequest(HttpServerRequest request) {
    if (request.method() != HttpMethod.GET && request.method() != HttpMethod.HEAD) {
      request.response().setStatusCode(405).putHeader("allow", "GET, HEAD").end("only GET and HEAD are allowed\n");
      return;
    }
    switch (request.path()) {
      case "/metrics" -> ifAdmitted(request, user -> vertx.executeBlocking(metrics)
          .onSuccess(figures -> answer(request, 200, "text/plain; version=0.0.4; charset=utf-8", figures))
          .onFailure(failed -> answer(request, 500, "text/plain", failed + "\n")));
      case "/health" -> health(request);
      case "/live" -> answer(request, 200, "text/plain; charset=utf-8", "running\n");
      case String path when ConsoleRoutes.has(path) -> ifAdmitted(request, user -> console.answer(request, user));
      default -> answer(request, 404, "text/plain", "not found; the paths are /, /health, /live and /metrics\n");
    }
  }

  private void ifAdmitted(HttpServerRequest request, Consumer<User> serve) {
    switch (access.decide(request)) {
      case HttpAccess.Admission admission -> serve.accept(admission.user());
      case HttpAccess.Refusal refusal -> {
        // The open page names the refusal itself. A challenge would make the browser ask again at each refresh.
        if (!request.headers().contains("x-requested-with")) {
          request.response().putHeader("www-authenticate", "Basic realm=\"torc\", charset=\"UTF-8\"");
        }
        answer(request, refusal.status(), "text/plain; charset=utf-8", refusal.text() + "\n");
      }
    }
  }

  /** Ready when the ring has formed, the node is fit to serve, and reads work. */
  private void health(HttpServerRequest request) {
    var trouble = trouble();
    if (trouble.isPresent()) {
      health(request, trouble);
    } else {
      reads.get().onSuccess(
          failure -> context.runOnContext(nothing -> health(request, failure.map(why -> "reads fail: " + why))));
    }
  }

  /**
   * The warnings follow the first line, and do not decide the status. All nodes know of an outage of some slots. If
   * that made them unready, the other slots would have no node. This route is open, so a stranger sees only the
   * outages.
   */
  private void health(HttpServerRequest request, Optional<String> trouble) {
    boolean seesAll = access.decide(request) instanceof HttpAccess.Admission;
    var warnings = Warnings.of(node).stream().filter(it -> seesAll || it.kind() == Warnings.Kind.OUTAGE)
        .map(Warnings.Warning::text);
    answer(request, trouble.isEmpty() ? 200 : 503, "text/plain; charset=utf-8", Stream
        .concat(Stream.of(trouble.orElse("ready")), warnings).distinct().collect(Collectors.joining("\n", "", "\n")));
  }

  private Optional<String> trouble() {
    if (node.view().isStopping(node.view().self().id())) {
      return Optional.of("this node is about to stop");
    }
    if (node.view().hasLeft()) {
      return Optional.of("this node has left the cluster");
    }
    if (!node.view().isFormed()) {
      return Optional.of("the cluster has not formed yet");
    }
    if (node.view().self().access().isCutOff()) {
      return Optional.of("this node cannot connect to most of the nodes that it hears; its log names the cause");
    }
    if (!node.view().trustsClock()) {
      return Optional.of("this node's clock is too far from its peers'");
    }
    if (node.upkeep().proof().unproven().equals(SlotSet.ALL)) {
      return Optional.of("no slot takes requests");
    }
    return node.view().whyUnready().map(reasons -> node.engine().refusal().map(why -> "writes are refused: " + why)
        .orElse("this node is not ready: " + reasons));
  }

  private static void answer(HttpServerRequest request, int status, String type, String body) {
    var response = request.response().setStatusCode(status).putHeader("content-type", type);
    if (request.method() == HttpMethod.HEAD) {
      response.end();
    } else {
      response.end(body);
    }
  }
}
