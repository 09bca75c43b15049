package dev.torc.cluster.check;

import dev.torc.cluster.check.Verdict.DeadEnd;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * One round of the search that {@link Linearizability} describes. It goes depth first over the known calls, and keeps
 * its path in a list instead of recursing. Each node of the path has several possible states: first the state after its
 * known call, then those that unknown calls make of it.
 */
final class Search<S, I, O> {
  enum Result {
    FOUND,
    /** There is no order. */
    NONE,
    /** There is no order with so few unknown calls in a row. */
    CUT_OFF,
    SPENT
  }

  /**
   * A state of a node. Except for the first one, it is the state after {@code before} and then the unknown call
   * {@code unknown}. {@code row} counts the unknown calls since the last known one.
   */
  private record Variant<S>(S state, CallSet used, int row, int unknown, Variant<S> before) {}

  /**
   * The place after the known call {@code call}, which is -1 at the root. The search tries the variant {@code current},
   * and then the known call {@code next}.
   */
  private static final class Node<S> {
    final int call;
    final List<Variant<S>> variants = new ArrayList<>(2);
    int current;
    int next;
    boolean isFresh = true;
    boolean isSettled;

    Node(int call, Variant<S> first, int next) {
      this.call = call;
      this.next = next;
      variants.add(first);
    }

    Variant<S> variant() {
      return variants.get(current);
    }
  }

  private final Model<S, I, O> model;
  private final int longestRow;
  private final int latest;
  private final Budget budget;
  private final List<Call<I, O>> known;
  private final List<Call<I, O>> unknown;
  /** For each unknown call the previous one that no answer can distinguish from it, or -1. */
  private final int[] twins;
  /** For each known and each unknown call, the known calls that must be placed before it. */
  private final int[][] beforeKnown;
  private final int[][] beforeUnknown;
  private final Needs<S> needs;
  private final Timeline timeline;
  private final Configurations<S> configurations;
  private final BitSet placed = new BitSet();
  private final ArrayList<Node<S>> path = new ArrayList<>();
  private boolean isCutOff;
  private int deepest;
  private DeadEnd<I, O> deadEnd;

  /**
   * @param calls sorted by invocation
   * @param latest how many unknown calls are tried at each place, counted back from the last one that has begun
   */
  Search(Model<S, I, O> model, List<Call<I, O>> calls, int longestRow, int latest, Budget budget) {
    this.latest = latest;
    this.model = model;
    this.longestRow = longestRow;
    this.budget = budget;
    known = calls.stream().filter(Call::isKnown).toList();
    unknown = calls.stream().filter(call -> !call.isKnown()).toList();
    twins = twins(unknown, model.looks(calls));
    beforeKnown = predecessors(known);
    beforeUnknown = predecessors(unknown);
    needs = new Needs<>(model, known, unknown);
    timeline = new Timeline(known, unknown);
    configurations = new Configurations<>(budget);
  }

  private static <I, O> int[] twins(List<Call<I, O>> unknown, UnaryOperator<I> looks) {
    var latest = new HashMap<I, Integer>();
    var twins = new int[unknown.size()];
    for (int i = 0; i < twins.length; i++) {
      var earlier = latest.put(looks.apply(unknown.get(i).input()), i);
      twins[i] = earlier == null ? -1 : earlier;
    }
    return twins;
  }

  private int[][] predecessors(List<Call<I, O>> calls) {
    var indexes = new IdentityHashMap<I, Integer>();
    IntStream.range(0, known.size()).forEach(call -> indexes.put(known.get(call).input(), call));
    return calls.stream().map(call -> model.predecessors(call.input()).stream().filter(indexes::containsKey)
        .mapToInt(indexes::get).toArray()).toArray(int[][]::new);
  }

  private boolean arePlaced(int[] calls) {
    for (int call : calls) {
      if (!placed.get(call)) {
        return false;
      }
    }
    return true;
  }

  Result run() {
    path.add(new Node<>(-1, new Variant<>(model.initial(), CallSet.EMPTY, 0, -1, null), timeline.first()));
    while (!path.isEmpty()) {
      if (timeline.isEmpty()) {
        return Result.FOUND;
      }
      if (budget.isSpent()) {
        if (deadEnd == null) {
          rememberDeadEnd();
        }
        return Result.SPENT;
      }
      if (!descend(path.getLast())) {
        ascend();
      }
    }
    return isCutOff ? Result.CUT_OFF : Result.NONE;
  }

  /** Places one more known call, after unknown ones if necessary. Returns false if no call can come next. */
  private boolean descend(Node<S> node) {
    while (node.current < node.variants.size()) {
      if (placeNext(node)) {
        return true;
      }
      if (!node.isSettled) {
        tryUnknown(node);
      }
      node.current++;
      node.next = timeline.first();
      node.isFresh = true;
      node.isSettled = false;
    }
    return false;
  }

  private boolean placeNext(Node<S> node) {
    if (node.isFresh) {
      node.isFresh = false;
      int settled = changesNothingNow(node.variant().state());
      if (settled != Timeline.NONE) {
        // A call that fits here and changes nothing can stand here in any order. So no other call needs to be tried.
        node.isSettled = true;
        node.next = Timeline.NONE;
        return place(settled, node.variant(), node.variant().state());
      }
    }
    while (node.next != Timeline.NONE) {
      int call = node.next;
      node.next = timeline.after(call);
      if (!arePlaced(beforeKnown[call])) {
        continue;
      }
      var after = step(node.variant().state(), known.get(call));
      if (after.isPresent() && place(call, node.variant(), after.get())) {
        return true;
      }
    }
    return false;
  }

  private int changesNothingNow(S state) {
    for (int call = timeline.first(); call != Timeline.NONE; call = timeline.after(call)) {
      var candidate = known.get(call);
      if (arePlaced(beforeKnown[call]) && model.changesNothing(candidate.input(), candidate.output().orElseThrow())
          && step(state, candidate).isPresent()) {
        return call;
      }
    }
    return Timeline.NONE;
  }

  private Optional<S> step(S state, Call<I, O> call) {
    budget.step();
    return model.step(state, call.input(), call.output());
  }

  /** Appends the call to the path. Returns false if the search has visited this configuration. */
  private boolean place(int call, Variant<S> before, S after) {
    var used = before.used();
    timeline.takeOut(call);
    placed.set(call);
    if (!isLost(before.state(), after, used) && configurations.add(timeline.base(), placed, after, used)) {
      path.add(new Node<>(call, new Variant<>(after, used, 0, -1, null), timeline.first()));
      return true;
    }
    takeBack(call);
    return false;
  }

  private boolean isLost(S before, S after, CallSet used) {
    return !before.equals(after) && needs.isLost(before, placed, used);
  }

  private void ascend() {
    rememberDeadEnd();
    var node = path.removeLast();
    if (node.call >= 0) {
      takeBack(node.call);
    }
  }

  private void takeBack(int call) {
    placed.clear(call);
    timeline.putBack(call);
  }

  /** Adds the states that unknown calls make of the node's current variant. */
  private void tryUnknown(Node<S> node) {
    var variant = node.variant();
    boolean isLongest = variant.row() == longestRow;
    int end = isLongest && isCutOff ? 0 : timeline.unknownNow();
    int first = Math.max(0, end - latest);
    for (int call = first; call < end; call++) {
      if (variant.used().has(call) || twins[call] >= first && !variant.used().has(twins[call])
          || !arePlaced(beforeUnknown[call])) {
        continue;
      }
      var after = step(variant.state(), unknown.get(call));
      if (after.isEmpty() || after.get().equals(variant.state())) {
        continue;
      }
      var used = variant.used().with(call);
      if (isLost(variant.state(), after.get(), used)) {
        continue;
      }
      if (isLongest) {
        isCutOff |= configurations.isNew(timeline.base(), placed, after.get(), used);
      } else if (configurations.add(timeline.base(), placed, after.get(), used)) {
        node.variants.add(new Variant<>(after.get(), used, variant.row() + 1, call, variant));
      }
    }
  }

  /** The calls of the path, with each unknown one where it was used. */
  List<Call<I, O>> order() {
    var order = new ArrayList<Call<I, O>>();
    for (int i = 0; i < path.size(); i++) {
      var node = path.get(i);
      if (node.call >= 0) {
        order.add(known.get(node.call));
      }
      if (i < path.size() - 1) {
        int end = order.size();
        for (var variant = node.variant(); variant.before() != null; variant = variant.before()) {
          order.add(end, unknown.get(variant.unknown()));
        }
      }
    }
    return order;
  }

  private void rememberDeadEnd() {
    if (deadEnd != null && path.size() <= deepest) {
      return;
    }
    deepest = path.size();
    var blocked = new ArrayList<Call<I, O>>();
    for (int call = timeline.first(); call != Timeline.NONE; call = timeline.after(call)) {
      blocked.add(known.get(call));
    }
    deadEnd = new DeadEnd<>(order(), String.valueOf(path.getLast().variants.getFirst().state()), blocked);
  }

  DeadEnd<I, O> deadEnd() {
    return deadEnd;
  }
}
