package dev.torc.cli.transfer.context;

import static dev.torc.verticles.transfer.KeyServer.words;

import dev.torc.cli.remote.AskedNode;
import dev.torc.cli.ring.NodeQuery;
import dev.torc.client.TorcClient;
import dev.torc.client.TorcCommand;
import dev.torc.client.TorcConnection;
import dev.torc.client.TorcException;
import dev.torc.client.TorcOptions;
import dev.torc.client.TorcReply;
import dev.torc.cluster.data.key.Key;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.rdb.DumpedStream;
import dev.torc.protocol.resp.RespLimits;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.transfer.Answers;
import dev.torc.verticles.transfer.KeyServer;
import dev.torc.verticles.transfer.TransferException;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** The Torc cluster of an import or an export: its clients and its limits. Any thread may use it. */
public final class ClusterAccess implements AutoCloseable {
  /** The name of its connections. */
  static final String NAME = "torc-transfer";

  private final NodeQuery seed;
  private final TorcOptions options;
  private final Map<Integer, TorcClient> clients = new ConcurrentHashMap<>();
  private final int maxBytes;
  private final int maxKeyBytes;
  /** Null until a stream needs it. */
  private Boolean hasFormatSeven;

  public static ClusterAccess of(AskedNode node) {
    return node.answer(NodeQuery.ANSWER_MILLIS, query -> {
      query.ask();
      return new ClusterAccess(query);
    });
  }

  public ClusterAccess(NodeQuery seed) {
    this.seed = seed;
    this.options = seed.login().options().withName(NAME).withTimeout(Duration.ofMillis(KeyServer.PATIENCE_MILLIS))
        .withMaxOpen(100_000, Long.MAX_VALUE);
    var limits = connect().askOne(0, "CONFIG", "GET", "proto-max-bulk-len", "max-key");
    this.maxBytes = limit(limits, "proto-max-bulk-len", RespLimits.DEFAULT.maxBulkBytes());
    this.maxKeyBytes = limit(limits, "max-key", 1_024);
  }

  /** A user without the right to ask gets the default. */
  private static int limit(RespValue limits, String name, int otherwise) {
    var value = limits instanceof RespValue.Array ? Answers.field(limits, name) : RespValue.NIL;
    return value.equals(RespValue.NIL) ? otherwise : (int) Answers.number(value);
  }

  public NodeQuery seed() {
    return seed;
  }

  public int maxBytes() {
    return maxBytes;
  }

  public int maxKeyBytes() {
    return maxKeyBytes;
  }

  /** Why the cluster cannot hold a key with this name; empty if it can. */
  public Optional<String> refusal(DumpedPart.Head head) {
    if (head.database() >= Key.DATABASES) {
      return Optional.of("Torc has the databases 0 to " + (Key.DATABASES - 1));
    }
    return head.name().size() <= maxKeyBytes
        ? Optional.empty()
        : Optional.of("its name has " + head.name().size() + " bytes; allowed: " + maxKeyBytes + " (client.max-key)");
  }

  /** What the cluster can hold of a stream. The report gets what is lost. */
  public DumpedStream fitted(DumpedPart.Head head, DumpedStream stream, TransferReport report) {
    if (stream.fitsRedis7() || hasFormatSeven()) {
      return stream;
    }
    report.problem("skipped a part of " + head + ": the state of IDMP and XNACK needs format 7, and a member of the"
        + " cluster has an older release; complete the upgrade");
    return stream.forRedis7();
  }

  /** A node names Redis 8 once each member has format 7. */
  private synchronized boolean hasFormatSeven() {
    if (hasFormatSeven == null) {
      hasFormatSeven = !Answers.infoField(connect().askOne(0, "INFO", "server"), "redis_version").startsWith("7.");
    }
    return hasFormatSeven;
  }

  public TorcClient client(int database) {
    var host = seed.host().contains(":") ? "[" + seed.host() + "]" : seed.host();
    return clients.computeIfAbsent(database,
        number -> TorcClient.create(NodeQuery.vertx(), "redis://" + host + ":" + seed.port() + "/" + number, options));
  }

  /** It differs for each cluster that is founded or restored. */
  public String id() {
    return Answers.infoField(connect().askOne(0, "INFO", "torc"), "cluster_digest");
  }

  /** The number of keys in all databases. */
  public long keys() {
    var server = connect();
    return IntStream.range(0, Key.DATABASES).mapToLong(database -> Answers.number(server.askOne(database, "DBSIZE")))
        .sum();
  }

  public static TorcCommand command(List<Bytes> words) {
    var arguments = new Object[words.size() - 1];
    Arrays.setAll(arguments, i -> words.get(i + 1).array());
    return TorcCommand.of(words.getFirst().text(), arguments);
  }

  /** Waits for a request of a client, which has repeated it already. */
  public static <T> T await(Future<T> request) {
    try {
      return request.await();
    } catch (TorcException | CompletionException failed) {
      var cause = failed instanceof CompletionException ? failed.getCause() : failed;
      throw new TransferException("the cluster has not taken a write: " + cause.getMessage(), cause);
    }
  }

  /** The reply in the forms of RESP2. */
  public static RespValue value(TorcReply reply) {
    return switch (reply.kind()) {
      case NIL -> RespValue.NIL;
      case STRING, DOUBLE -> RespValue.bulk(Bytes.of(reply.asBytes()));
      case INTEGER -> RespValue.integer(reply.asLong());
      case ERROR -> RespValue.error(reply.asText());
      case ARRAY, MAP -> RespValue.array(reply.asList().stream().map(ClusterAccess::value).toList());
    };
  }

  /** A connection whose commands keep their order. After a call has lost it, the next call opens another one. */
  public KeyServer connect() {
    return new KeyServer() {
      private TorcConnection connection;
      private int selected;

      @Override
      public List<RespValue> call(int database, List<List<Bytes>> commands) {
        try {
          if (connection == null) {
            connection = client(0).connect().await();
            selected = -1;
            connection.send("KV.LEVEL", "READ", "QUORUM", "WRITE", "QUORUM").await();
          }
          if (selected != database) {
            connection.send("SELECT", database).await();
            selected = database;
          }
          var sent = commands.stream().map(words -> connection.send(command(words))).toList();
          return sent.stream().map(reply -> reply.map(ClusterAccess::value).recover(ClusterAccess::asError).await())
              .toList();
        } catch (TorcException.Rejected refused) {
          throw new TransferException("the cluster refuses the connection: " + refused.getMessage(), refused);
        } catch (TorcException failed) {
          Optional.ofNullable(connection).ifPresent(TorcConnection::close);
          connection = null;
          return KeyServer.lost(commands.size(), failed.getMessage());
        }
      }
    };
  }

  /** A failure without a cause is a reply of the node. */
  private static Future<RespValue> asError(Throwable failure) {
    var error = RespValue.error(failure.getMessage());
    return failure instanceof TorcException.Rejected || (failure.getCause() == null && KeyServer.isPassing(error))
        ? Future.succeededFuture(error)
        : Future.failedFuture(failure);
  }

  @Override
  public void close() {
    clients.values().forEach(TorcClient::close);
  }
}
