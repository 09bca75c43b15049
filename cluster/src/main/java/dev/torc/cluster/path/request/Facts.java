package dev.torc.cluster.path.request;

import dev.torc.cluster.network.message.Outcome;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** Collects one fact from each read of a command, such as the type of the key. It keeps no value. */
public final class Facts<T> {
  private final List<T> facts;
  private final Function<Outcome.Found, T> fact;
  private final Consumer<RespValue> failed;
  private final Consumer<List<T>> then;
  private Outcome error;
  private int missing;

  /**
   * @param failed gets the first error
   * @param then gets the facts in the order of the reads, if there was no error
   */
  public Facts(int size, Function<Outcome.Found, T> fact, Consumer<RespValue> failed, Consumer<List<T>> then) {
    this.facts = new ArrayList<>(Collections.nCopies(size, null));
    this.missing = size;
    this.fact = fact;
    this.failed = failed;
    this.then = then;
  }

  public void onOutcome(Outcome outcome, int place) {
    if (outcome instanceof Outcome.Found found) {
      facts.set(place, fact.apply(found));
    } else if (error == null) {
      error = outcome;
    }
    if (--missing > 0) {
      return;
    }
    if (error == null) {
      then.accept(facts);
    } else {
      failed.accept(OutcomeReplies.error(error));
    }
  }
}
