package dev.torc.cluster.path.order;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.network.message.ChosenLevels;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.path.port.Action;
import dev.torc.cluster.path.port.KeyEvents;
import dev.torc.cluster.path.port.Loop;
import dev.torc.cluster.path.port.Witnesses;
import dev.torc.cluster.path.request.CommandCall;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.path.request.KeyRequests;
import dev.torc.cluster.path.request.ProgramReplies;
import dev.torc.cluster.path.request.RequestId;
import dev.torc.commands.program.Program;
import dev.torc.commands.program.ProgramRequest;
import dev.torc.commands.program.ProgramResult;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.command.ListCommand;
import dev.torc.protocol.resp.RespValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Returns an element to its list if the reply of its BLPOP or BRPOP may have been lost with its node. A pop is
 * committed before its reply. So without this, a failover would lose jobs that Redis with Sentinel delivers again.
 *
 * <ol>
 * <li>The client's node sends a <em>receipt</em> to the replicas of the first key, and then pops under its id.
 * <li>When the reply has left, it withdraws the receipt.
 * <li>If that node fails first, each replica repeats the pop under the same id, and so learns the element.
 * <li>They all push it back under the next id. So it returns once.
 * </ol>
 *
 * <p>
 * If the node fails between reply and withdrawal, the element is delivered twice. Each event loop has its receipts.
 */
public final class PopReceipts {
  /** Several times as long as the cluster needs to notice a failed node. */
  private static final long VALID_MILLIS = 20_000;
  private static final long LOOK_NANOS = 250_000_000;

  /** @param words of a command whose keys stand between its name and its last word */
  record Receipt(long id, long deadlineMillis, int database, List<Bytes> words) {
    private List<Key> keys() {
      return words.subList(1, words.size() - 1).stream().map(name -> Key.of(database, name)).toList();
    }
  }

  private record Held(Receipt receipt, BooleanSupplier hasNodeFailed) {}

  private final KeyRequests requests;
  private final Loop loop;
  private final Map<Long, Held> held = new LinkedHashMap<>();
  private Optional<Witnesses> witnesses = Optional.empty();
  private boolean isLooking;

  public PopReceipts(KeyRequests requests) {
    this.requests = requests;
    this.loop = requests.loop();
  }

  public void connect(Witnesses others) {
    witnesses = Optional.of(others);
  }

  // ---- At the client's node.

  /** Empty if the attempt needs none. A client of KV.ONCE asks for a lost reply itself. */
  Optional<Receipt> issue(CommandCall call, List<Bytes> words) {
    if (!(call.command() instanceof ListCommand.BlockingPop) || call.by().requestId().isPresent()
        || call.caller().isClusterClient()
        || witnesses.filter(Witnesses::areNeeded).isEmpty()) {
      return Optional.empty();
    }
    var receipt = new Receipt(loop.random().nextLong(), loop.wallMillis() + VALID_MILLIS, call.by().database(), words);
    var notice = new ByteWriter(64).i64(receipt.id).i64(receipt.deadlineMillis).u8(receipt.database)
        .varint(receipt.words.size());
    receipt.words.forEach(notice::bytes);
    send(receipt, Bytes.of(notice.toArray()));
    return Optional.of(receipt);
  }

  /** A reply is written at the end of this turn. */
  void withdraw(Receipt receipt) {
    loop.atEnd(() -> loop.later(() -> send(receipt, BigEndian.of(receipt.id))));
  }

  private void send(Receipt receipt, Bytes notice) {
    requests.replicasOf(receipt.keys().getFirst()).forEach(replica -> witnesses.orElseThrow().send(replica, notice));
  }

  // ---- At the replicas.

  /** @throws dev.torc.protocol.binary.MalformedException if it is neither a receipt nor a withdrawal */
  public void onNotice(Bytes notice, BooleanSupplier hasSenderFailed) {
    var in = new ByteReader(notice.array());
    long id = in.i64();
    if (in.remaining() == 0) {
      held.remove(id);
    } else {
      held.put(id, new Held(new Receipt(id, in.i64(), in.u8(), in.all(1, ByteReader::bytes)), hasSenderFailed));
      lookLater();
    }
  }

  private void lookLater() {
    if (!isLooking && !held.isEmpty()) {
      isLooking = true;
      loop.after(LOOK_NANOS, this::look);
    }
  }

  /** A node that reaches no majority has probably missed the withdrawal. */
  private void look() {
    isLooking = false;
    held.values().removeIf(it -> it.receipt.deadlineMillis <= loop.wallMillis());
    var due = held.values().stream().filter(it -> it.hasNodeFailed.getAsBoolean()).map(Held::receipt).toList();
    due.forEach(receipt -> held.remove(receipt.id));
    lookLater();
    due.stream().filter(receipt -> requests.reachesMajority(receipt.keys().getFirst())).forEach(this::redeem);
  }

  /** For a pop whose client has lost its connection, and so knows of the doubt. */
  void redeem(Receipt pop) {
    redeem(pop, isResolved -> {});
  }

  /**
   * If the pop was never applied, this takes an element and returns it.
   *
   * @param then learns whether it is certain that no element is lost
   */
  void redeem(Receipt pop, Consumer<Boolean> then) {
    Action giveUp = () -> then.accept(false);
    runOnce(pop, giveUp, popped -> popped.events().stream().filter(it -> it.name().endsWith("pop")).findFirst()
        .ifPresentOrElse(event -> {
          var words = List.of(Bytes.of(event.name().replace("pop", "push")), event.key().name(),
              element(popped.reply(), event.key().name()));
          runOnce(new Receipt(pop.id + 1, pop.deadlineMillis + VALID_MILLIS, pop.database, words), giveUp, pushed -> {
            then.accept(!(ProgramReplies.of(pushed) instanceof RespValue.Error));
          });
        }, () -> then.accept(true)));
  }

  /** The reply is an array of the key and the element. */
  private static Bytes element(Bytes reply, Bytes key) {
    int end = ("*2\r\n$" + key.size() + "\r\n\r\n").length() + key.size();
    while (reply.at(end) != '\n') {
      end++;
    }
    return reply.slice(end + 1, reply.size() - 2);
  }

  private void runOnce(Receipt command, Action giveUp, Consumer<ProgramResult> then) {
    var program = Program.of(command.database, new Program.Words(command.words));
    var request = new ProgramRequest(loop.wallMicros(), loop.random().nextLong(),
        requests.requirements().policies().events(),
        List.of(program));
    requests.ask(
        new Request.Ordered(command.keys().stream().distinct().toList(), request.encoded(), ChosenLevels.MAJORITY, 0,
            false, false),
        ConnectionTerms.fresh(KeyEvents.NO_CLIENT)
            .withRequestId(new RequestId(command.id, command.deadlineMillis, true)),
        outcome -> {
          if (outcome instanceof Outcome.Executed executed) {
            var results = ProgramResult.decode(executed.reply());
            new CommitMessages(requests).send(results);
            results.forEach(then);
          } else if (loop.wallMillis() < command.deadlineMillis && !outcome.equals(Outcome.Uncertain.REPLY_LOST)) {
            loop.after(LOOK_NANOS, () -> runOnce(command, giveUp, then));
          } else {
            giveUp.run();
          }
        });
  }
}
