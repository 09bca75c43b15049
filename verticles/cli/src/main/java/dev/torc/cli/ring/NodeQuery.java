package dev.torc.cli.ring;

import dev.torc.client.TorcCommand;
import dev.torc.client.TorcConnection;
import dev.torc.client.TorcException;
import dev.torc.client.TorcReply;
import dev.torc.verticles.security.TlsFailure;
import dev.torc.verticles.start.StartException;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Asks one node for its view of the ring, or for a change, and waits for the answer.
 *
 * @param id of the node that has announced this address, and must answer there; empty if the user has given it
 */
public record NodeQuery(String host, int port, int timeoutMillis, Login login, String id) {
  /** The timeout of a login, and of a question that a node answers at once. */
  public static final int ANSWER_MILLIS = 5_000;
  /** The timeout of a question to each of several nodes, some of which may be down. */
  public static final int SURVEY_MILLIS = 2_000;

  /** It starts with the first question, and ends with the process. */
  private static final class SharedVertx {
    private static final Vertx INSTANCE = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1)
        .setUseDaemonThread(true).setMaxEventLoopExecuteTime(1).setMaxEventLoopExecuteTimeUnit(TimeUnit.HOURS)
        .setFileSystemOptions(
            new FileSystemOptions().setFileCachingEnabled(false).setClassPathResolvingEnabled(false)));
  }

  public NodeQuery(String host, int port, int timeoutMillis, Login login) {
    this(host, port, timeoutMillis, login, "");
  }

  /** For all clients of a command. */
  public static Vertx vertx() {
    return SharedVertx.INSTANCE;
  }

  /** The same node, with another limit for each answer. */
  public NodeQuery within(int millis) {
    return new NodeQuery(host, port, millis, login, id);
  }

  /**
   * Connects, asks for INFO torc and closes.
   *
   * @throws StartException if the node refuses the question
   * @throws IOException if the node cannot be reached, or if the answer is not that of a Torc node
   */
  public RingView ask() throws IOException {
    try {
      return RingView.parse(text(List.of("INFO", "torc", "server")));
    } catch (IllegalArgumentException wrong) {
      throw new IOException("the answer is not a node of Torc's: " + wrong.getMessage(), wrong);
    }
  }

  /**
   * Sends a command and returns its answer as text.
   *
   * @throws StartException if the node refuses the command
   * @throws IOException if the node cannot be reached
   */
  public String text(List<String> words) throws IOException {
    try (var conversation = open()) {
      return conversation.text(words);
    }
  }

  /** Connects, for commands that must follow each other without the round trips of a login. */
  public Conversation open() throws IOException {
    return new Conversation(await(connect().compose(connection -> identify(connection).map(connection)
        .onFailure(stranger -> connection.close()))));
  }

  /** One connection to the node. */
  public final class Conversation implements AutoCloseable {
    private final TorcConnection connection;

    private Conversation(TorcConnection connection) {
      this.connection = connection;
    }

    /** As {@link NodeQuery#text}. */
    public String text(List<String> words) throws IOException {
      var reply = await(connection.send(TorcCommand.of(words.getFirst(), words.subList(1, words.size()).toArray())
          .within(Duration.ofMillis(timeoutMillis))));
      if (reply.kind() != TorcReply.Kind.STRING) {
        throw new IOException("the answer is " + reply);
      }
      return reply.asText();
    }

    @Override
    public void close() {
      connection.close().otherwiseEmpty().await();
    }
  }

  private <T> T await(Future<T> answer) throws IOException {
    try {
      return answer.await();
    } catch (TorcException failure) {
      if (failure.getCause() == null) {
        throw new StartException(refusal(failure.getMessage()), failure);
      }
      throw new IOException(reason(failure.getCause()), failure);
    }
  }

  private Future<Void> identify(TorcConnection connection) {
    if (id.isEmpty()) {
      return Future.succeededFuture();
    }
    return connection.send("INFO", "torc").compose(info -> info.asText().lines().anyMatch(("node_id:" + id)::equals)
        ? Future.succeededFuture()
        : Future.failedFuture(new IOException("the server at " + host + ":" + port + " is not the node " + id)));
  }

  /** The system's resolver finds the host. A node that needs no password is asked whatever the login is. */
  private Future<TorcConnection> connect() throws IOException {
    var found = InetAddress.getByName(host);
    var address = (found instanceof Inet6Address ? "[" + found.getHostAddress() + "]" : found.getHostAddress()) + ":"
        + port;
    var options = login.options().withTimeout(Duration.ofMillis(Math.min(timeoutMillis, ANSWER_MILLIS)));
    return TorcConnection.open(SharedVertx.INSTANCE, address, options)
        .recover(refused -> refused instanceof TorcException.Rejected it && it.code().equals("WRONGPASS")
            ? TorcConnection.open(SharedVertx.INSTANCE, address, options.withUser("", ""))
                .recover(again -> Future.failedFuture(refused))
            : Future.failedFuture(refused));
  }

  private String refusal(String error) {
    if (error.startsWith("NOAUTH")) {
      return host + ":" + port + " asks for a password: set REDISCLI_AUTH, or use --pass and --user";
    }
    return error.startsWith("WRONGPASS")
        ? host + ":" + port + " refuses the password: " + error
        : error.replaceFirst("^ERR ", "");
  }

  /** Netty repeats the address in its messages. */
  private static String reason(Throwable cause) {
    return TlsFailure.reason(cause)
        .map(why -> "TLS has failed: " + why + (why.equals(TlsFailure.UNKNOWN_AUTHORITY)
            ? ". Name the file of the node's authority with --cacert, such as ca.pem of torc certificates"
            : ""))
        .orElseGet(() -> String.valueOf(cause.getMessage()).replaceFirst(": /\\S+$", ""));
  }
}
