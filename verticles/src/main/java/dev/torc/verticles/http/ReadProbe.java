package dev.torc.verticles.http;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.ReadBound;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Terms;
import dev.torc.cluster.path.port.Requests;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds out whether reads work, by reading some keys all over the ring. No node knows it otherwise: a replica that is
 * up may be catching up, and then does not count.
 *
 * <p>
 * Only a refusal counts, and not an answer that is late. Otherwise load would take all nodes out of a load balancer.
 * For the same reason, a few refusals do not make a ready node unready. A node becomes ready only without any, and
 * after refusals only when all reads have answers.
 */
public final class ReadProbe {
  private static final int KEYS = 32;
  private static final int TOLERATED = KEYS / 8;
  /**
   * The keys have the ring's N, whatever a policy says. A replica catches up in the order of the slots. So the last key
   * is in one of the last slots.
   */
  private static final int LAST_SLOTS = 8;
  /** The time for the reads, and for which their result stands. */
  private static final long MILLIS = 250;

  private final Context loop;
  private final Requests requests;
  private final Level level;
  private List<Request.Read> reads;
  /** Null if there is no recent result. */
  private Promise<Optional<String>> latest;
  /** Why reads fail; null if they work. */
  private String refusal;
  private boolean isReady;

  /** @param loop the event loop of the requests */
  public ReadProbe(Context loop, Requests requests, Level level) {
    this.loop = loop;
    this.requests = requests;
    this.level = level == Level.STRONG ? Level.QUORUM : level;
  }

  /** Why reads fail; empty if they work. From any thread. */
  public Future<Optional<String>> trouble() {
    var trouble = Promise.<Optional<String>>promise();
    loop.runOnContext(nothing -> (latest == null ? probe() : latest).future().onSuccess(trouble::complete));
    return trouble.future();
  }

  private Promise<Optional<String>> probe() {
    reads = reads == null ? reads() : reads;
    var result = Promise.<Optional<String>>promise();
    var outcomes = new ArrayList<Outcome>();
    latest = result;
    loop.owner().setTimer(MILLIS, timer -> {
      judge(outcomes, result);
      latest = null;
    });
    requests.requestAll(reads, (outcome, place) -> {
      outcomes.add(outcome);
      if (outcomes.size() == KEYS) {
        judge(outcomes, result);
      }
    });
    return result;
  }

  private void judge(List<Outcome> outcomes, Promise<Optional<String>> result) {
    var refusals = outcomes.stream().filter(Outcome.Refused.class::isInstance).map(Outcome.Refused.class::cast)
        .filter(failed -> failed.reason() == Outcome.Reason.READ_LEVEL).toList();
    // A read that ends late may be refused only because of its timeout.
    if (!result.future().isComplete() && refusals.size() > (isReady ? TOLERATED : 0)) {
      refusal = refusals.getFirst().detail();
    } else if (outcomes.size() == KEYS && refusals.isEmpty()) {
      refusal = null;
    }
    isReady = refusal == null;
    result.tryComplete(Optional.ofNullable(refusal));
  }

  private List<Request.Read> reads() {
    int stretch = Slot.COUNT / KEYS;
    var found = new TreeMap<Integer, Request.Read>();
    for (int number = 0; found.size() < KEYS; number++) {
      var name = Bytes.of("torc:health:" + number);
      int slot = Slot.of(name);
      if (slot % stretch >= stretch - LAST_SLOTS) {
        found.putIfAbsent(slot / stretch, new Request.Read(Key.of(name), new Terms(level, 0, 0), ReadBound.of(false)));
      }
    }
    return List.copyOf(found.values());
  }
}
