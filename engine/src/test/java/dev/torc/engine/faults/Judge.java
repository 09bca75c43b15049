package dev.torc.engine.faults;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Reads all keys at the first replica, from its start until it has settled. */
record Judge(Replicas replicas, Stock stock) {
  private static final int MAX_TICKS = 200;

  /**
   * No answer that counts in a quorum is ever wrong, and the replica never holds a deleted key that it would spread.
   *
   * @param mayRefuse whether keys may stay errors
   */
  void settle(boolean mayRefuse) {
    var refused = refused();
    for (int tick = 0; tick == 0 || !replicas.isSettled() || !refused.stream().allMatch(this::needsProof); tick++) {
      if (tick == MAX_TICKS) {
        throw new AssertionError("the replica does not settle; " + refused.size() + " keys were errors");
      }
      replicas.tick();
      refused = replicas.isSettled() ? refused() : refused;
    }
    if (!refused.isEmpty() && !mayRefuse) {
      throw new AssertionError(refused.size() + " keys stay errors, such as " + refused.getFirst().bytes().text());
    }
  }

  /**
   * The operator accepts the loss. Then one bad file has hidden no other.
   *
   * @param harmed the content of that file before the fault
   */
  void acceptLoss(byte[] harmed) {
    replicas.tick();
    replicas.perform(0, List.of(new SlotStep.AcceptLoss(SlotRange.ALL)));
    for (int tick = 0; tick < MAX_TICKS && (tick == 0 || !replicas.isSettled()); tick++) {
      replicas.tick();
    }
    var text = new String(harmed, StandardCharsets.ISO_8859_1);
    answers().forEach((key, answer) -> {
      if (!stock.isCollection(key) && !text.contains(key.bytes().text())) {
        check(key, Stock.value(answer).orElse("an error"), "after the accepted loss, and outside the bad file");
      }
    });
  }

  private boolean needsProof(Key key) {
    return replicas.engine(0).slots().needsProof(key.slot());
  }

  private List<Key> refused() {
    var refused = new ArrayList<Key>();
    answers().forEach((key, answer) -> {
      Stock.value(answer).ifPresentOrElse(value -> check(key, value, "in an answer that counts"),
          () -> refused.add(key));
      if (stock.values().get(key).equals(Stock.ABSENT)) {
        Stock.value(answer.content()).ifPresent(value -> check(key, value, "although it was deleted"));
      }
    });
    return refused;
  }

  private Map<Key, StoreAnswer> answers() {
    var keys = List.copyOf(stock.values().keySet());
    var answers = keys.isEmpty()
        ? List.<StoreAnswer>of()
        : replicas.perform(0, keys.stream().map(stock::read).toList());
    var byKey = new TreeMap<Key, StoreAnswer>();
    IntStream.range(0, keys.size()).forEach(i -> byKey.put(keys.get(i), answers.get(i)));
    return byKey;
  }

  private void check(Key key, String found, String when) {
    if (!found.equals(stock.values().get(key))) {
      throw new AssertionError(
          key.bytes().text() + " is " + found.substring(0, Math.min(30, found.length())) + " " + when);
    }
  }
}
