package dev.torc.verticles.client;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.path.order.ReplyHold;
import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.path.port.CommandMemory;
import dev.torc.cluster.path.port.CommandScope;
import dev.torc.cluster.path.request.CommandCall;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.command.option.Level;
import dev.torc.protocol.command.table.CommandParser;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.client.connection.AclLog;
import dev.torc.verticles.client.connection.ClientConnection;
import dev.torc.verticles.client.connection.KeyspaceScope;
import dev.torc.verticles.client.memory.NoRoomException;
import dev.torc.verticles.client.memory.Reservation;
import dev.torc.verticles.loop.NodeMemory;
import dev.torc.verticles.loop.Scopes;
import dev.torc.verticles.transfer.KeyPages;
import dev.torc.verticles.transfer.KeyScanner;
import dev.torc.verticles.transfer.KeyServer;
import dev.torc.verticles.transfer.RdbExport;
import dev.torc.verticles.transfer.RespInput;
import dev.torc.verticles.transfer.TransferException;
import io.vertx.core.Context;
import java.io.ByteArrayOutputStream;
import java.security.SecureRandom;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers SYNC, as {@code redis-cli --rdb} sends it. A thread writes the file between two equal marks, as fast as the
 * client reads. The keys are of one moment. Beside a member of format 6, which keeps no copy for a snapshot, they are
 * read one by one through ordinary commands.
 */
final class SnapshotSender implements KeyServer {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotSender.class);
  /** The page that a snapshot is writing is in no budget. So a process sends one snapshot at a time. */
  private static final Semaphore FREE = new Semaphore(1);
  private static final int CHUNK_BYTES = 128 << 10;
  private static final int FREE_REPLY_BYTES = 1 << 10;
  private static final int MARK_BYTES = 20;
  private static final long SCRATCH_BYTES = 64 << 20;

  private final CommandRunner handler;
  private final ClientConnection connection;
  private final ConnectionTerms by;
  private final NodeState node;
  private final NodeMemory memory;
  private final Context context;
  private final Executor steps;
  private final CommandScope.Current scopes = Scopes.ofThread();
  private final CommandParser parser = new CommandParser(Integer.MAX_VALUE);
  private final ByteArrayOutputStream chunk = new ByteArrayOutputStream();
  private boolean hasSent;

  /** Must be called on the event loop, as a step of SYNC. */
  SnapshotSender(CommandRunner handler, ClientConnection connection, ConnectionTerms by, NodeState node,
      Context context) {
    this.node = node;
    this.memory = node.memory();
    this.handler = handler;
    this.connection = connection;
    this.by = by.withVersion(RespVersion.RESP2).withLevels(Optional.of(Level.QUORUM), by.write());
    this.context = context;
    this.steps = Scopes.backOn(context);
  }

  void start(Consumer<RespValue> reply) {
    if (!connection.session().wantsOnlySnapshot()) {
      reply.accept(ErrorCode.ERR.error("Torc sends no replication stream. Ask for a snapshot with redis-cli --rdb"));
    } else if (!by.identity().isUnrestricted() && !by.identity().user().mayReadAll()) {
      reply.accept(RespValue.error("NOPERM a snapshot needs the right to read all keys, %R~*"));
    } else if (!FREE.tryAcquire()) {
      reply.accept(ErrorCode.BUSY.error("this node is sending another snapshot"));
    } else {
      var pages = pages(connection.session().scope());
      Thread.ofVirtual().name("torc-snapshot").start(() -> {
        var last = send(pages);
        boolean isBroken = hasSent && last instanceof RespValue.Error;
        steps.execute(() -> {
          if (isBroken) {
            connection.kill();
          }
          reply.accept(isBroken ? new RespValue.Encoded(Bytes.EMPTY) : last);
        });
      });
    }
  }

  private KeyPages pages(KeyspaceScope scope) {
    int databases = scope == KeyspaceScope.CLUSTER ? Key.DATABASES : 1;
    if (node.view().format() <= Format.SIXTH) {
      return KeyPages.scanned(this, databases, (database, name) -> true);
    }
    var slots = new BitSet();
    scope.slots(node.view()).forEach(range -> slots.set(range.from(), range.to() + 1));
    return node.backups().snapshot(node.commandLimits(), SCRATCH_BYTES,
        key -> key.database() < databases && slots.get(key.slot()));
  }

  /** Returns the last bytes, or an error. */
  private RespValue send(KeyPages pages) {
    try {
      var random = new byte[MARK_BYTES];
      new SecureRandom().nextBytes(random);
      var mark = HexFormat.of().formatHex(random);
      write(Bytes.of("$EOF:" + mark + "\r\n").array());
      RdbExport.write(this, pages, node.config().data(), this::write, new AtomicLong(), (key, why) -> {
        throw new TransferException("the snapshot would lack " + key + ": " + why);
      });
      chunk.writeBytes(Bytes.of(mark).array());
      return new RespValue.Encoded(Bytes.of(chunk.toByteArray()));
    } catch (RuntimeException failed) {
      var why = (failed instanceof CompletionException ? failed.getCause() : failed).getMessage();
      LOG.warn("a snapshot for a client has failed: {}", why);
      return ErrorCode.ERR.error("no snapshot: " + String.valueOf(why).replaceAll("\\s+", " "));
    } finally {
      FREE.release();
    }
  }

  private void write(byte[] bytes) {
    for (int from = 0; from < bytes.length; from += CHUNK_BYTES) {
      if (chunk.size() >= CHUNK_BYTES) {
        var piece = new RespValue.Encoded(Bytes.of(chunk.toByteArray()));
        chunk.reset();
        hasSent = true;
        onLoop(done -> {
          connection.messages().push(piece);
          context.runOnContext(flushed -> afterOutput(() -> done.accept(piece)));
        }).join();
      }
      chunk.write(bytes, from, Math.min(CHUNK_BYTES, bytes.length - from));
    }
  }

  private void afterOutput(Action step) {
    if (connection.isOutputFull()) {
      connection.afterOutput(step);
    } else {
      step.run();
    }
  }

  @Override
  public List<RespValue> call(int database, List<List<Bytes>> commands) {
    var kept = Reservation.forWork(memory);
    try {
      var replies = commands.stream()
          .map(words -> ask(database, words, commands.size() > 1 ? kept : CommandMemory.NONE))
          .toList();
      return replies.stream().map(CompletableFuture::join).map(RespInput::asReceived).toList();
    } finally {
      context.runOnContext(nothing -> kept.close());
    }
  }

  /** @param kept counts the reply while it waits for the others of its pipeline */
  private CompletableFuture<RespValue> ask(int database, List<Bytes> words, CommandMemory kept) {
    var work = Reservation.forWork(memory);
    var terms = by.withDatabase(database).withMemory(work);
    return onLoop(reply -> run(words, terms, answer -> {
      work.close();
      reply.accept(counted(answer, kept));
    })).whenComplete((answer, fault) -> context.runOnContext(nothing -> work.close()));
  }

  /** After BUSY the scanner asks again. After ERR it reads the key in pages. */
  private static RespValue counted(RespValue answer, CommandMemory kept) {
    try {
      if (ReplyHold.bytesOf(answer) > FREE_REPLY_BYTES) {
        kept.charge(ReplyHold.bytesOf(answer));
      }
      return answer;
    } catch (NoRoomException full) {
      return ReplyHold.bytesOf(answer) <= KeyScanner.SMALL_BYTES
          ? full.reply()
          : ErrorCode.ERR.error("the reply was dropped: " + full.getMessage());
    }
  }

  private void run(List<Bytes> words, ConnectionTerms terms, Consumer<RespValue> reply) {
    var spec = CommandTable.find(words);
    var command = connection.denial(by.identity(), spec, words, AclLog.Moment.TOPLEVEL)
        .<Command>map(denial -> new Command.Refused(denial.error(spec))).orElseGet(() -> parser.parse(words));
    if (command instanceof KeyspaceCommand.Scan scan) {
      handler.runInSnapshot(scan, connection, terms, reply);
    } else {
      handler.follow(handler.choose(spec, command, terms), new CommandCall(words, command, connection, terms, reply),
          connection);
    }
  }

  /** Runs a step in a scope of its own. The result fails after a fault, and if the connection ends. */
  private CompletableFuture<RespValue> onLoop(Consumer<Consumer<RespValue>> step) {
    var result = new CompletableFuture<RespValue>();
    var scope = new CommandScope(scopes) {
      @Override
      public void onFault(Throwable fault) {
        if (fault instanceof NoRoomException full) {
          result.complete(full.reply());
        } else {
          result.completeExceptionally(fault);
        }
      }
    };
    context.runOnContext(nothing -> scope.resume(() -> {
      // A closing connection drops the pieces, but would send the last mark.
      if (connection.isClosing()) {
        throw new TransferException("the connection ends");
      }
      step.accept(result::complete);
    }));
    return result;
  }
}
