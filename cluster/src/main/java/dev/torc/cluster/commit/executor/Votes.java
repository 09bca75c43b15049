package dev.torc.cluster.commit.executor;

import dev.torc.cluster.data.batch.Conflict;
import dev.torc.cluster.data.batch.Place;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.runtime.effect.Effect;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The answers of replicas to a batch or a check. */
final class Votes {
  private final List<Place> places;
  private final List<NodeId> awaited = new ArrayList<>();
  private final List<NodeId> yes = new ArrayList<>();
  private final List<NodeId> no = new ArrayList<>(0);
  private final List<NodeId> confirmed = new ArrayList<>(0);
  private final List<NodeId> fullDisks = new ArrayList<>(0);
  final List<Conflict> conflicts = new ArrayList<>(0);
  final Map<NodeId, BatchAnswer.Done> done = new TreeMap<>();

  /** The replicas that hold another state than the executor has read. */
  final List<NodeId> differing = new ArrayList<>(0);
  /** The replicas that have refused only for locks, claims and leases. */
  private final List<NodeId> locked = new ArrayList<>(0);
  /** The replicas that have named each holder. */
  private final Map<NodeId, List<NodeId>> witnesses = new TreeMap<>();
  long fenceMillis;
  /** Whether one of the full disks may take a smaller batch. */
  boolean lacksRoom;
  /** Whether the batch has failed so late that it may have lacked time. */
  boolean wereSlow;

  /** Why a replica has not voted, if that was not for a key. */
  Optional<StoreAnswer.Failed> failure = Optional.empty();

  Votes(List<Place> places) {
    this.places = places;
  }

  /** Whether the answer is one to a proposal, and no vote. */
  static boolean isOfPaxos(StoreAnswer answer) {
    return answer instanceof BatchAnswer.Accepted || answer instanceof BatchAnswer.Preempted
        || answer instanceof BatchAnswer.Outside;
  }

  void onAsked(NodeId node) {
    awaited.add(node);
  }

  /** Only the first answer of a node counts. */
  void onAnswer(NodeId node, StoreAnswer answer) {
    if (!awaited.remove(node)) {
      return;
    }
    (answer instanceof BatchAnswer.Yes || answer instanceof BatchAnswer.Accepted ? yes : no).add(node);
    switch (answer.content()) {
      case BatchAnswer.Conflicting it -> {
        conflicts.addAll(it.conflicts());
        it.conflicts().stream().flatMap(conflict -> conflict.holder().stream()).distinct()
            .forEach(holder -> witnesses.computeIfAbsent(holder, first -> new ArrayList<>()).add(node));
        (it.conflicts().stream().anyMatch(Conflict::differs) ? differing : locked).add(node);
      }
      case BatchAnswer.Done it -> done.put(node, it);
      case BatchAnswer.Fenced it -> fenceMillis = Math.max(fenceMillis, it.stampMillis());
      case StoreAnswer.Failed it -> {
        failure = failure.filter(StoreAnswer.Failed::isOfDisk).or(() -> Optional.of(it));
        lacksRoom |= it.equals(BatchAnswer.NO_ROOM);
        fullDisks.addAll(it.cause() == StoreAnswer.Cause.DISK ? List.of(node) : List.of());
      }
      default -> {
      }
    }
  }

  /** A node that has gone down before its question was sent gets none, and counts as having given this answer. */
  void onDown(StoreAnswer lost, Predicate<NodeId> isLive) {
    awaited.stream().filter(isLive.negate()).toList().forEach(node -> onAnswer(node, lost));
  }

  List<Conflict> conflictsAt(List<Key> keys) {
    var wanted = new LinkedHashSet<>(keys);
    return conflicts.stream().filter(conflict -> wanted.contains(conflict.key())).toList();
  }

  /** The executor is the last witness, because the holder may be the only replica that has named itself. */
  Outcome.Redirected.Holder named(NodeId holder, NodeId executor) {
    return new Outcome.Redirected.Holder(holder,
        Stream.concat(witnesses.get(holder).stream(), Stream.of(executor)).distinct().toList());
  }

  /** The replica has merged the writes. */
  void onConfirmed(NodeId node) {
    confirmed.add(node);
  }

  boolean hasMerged(NodeId node) {
    return confirmed.contains(node);
  }

  /** Why a batch with these votes was aborted. */
  Effect.Event cause() {
    if (!done.isEmpty()) {
      return Effect.Event.BATCH_ABORTED_DUPLICATE;
    }
    if (lacksDisks()) {
      return Effect.Event.BATCH_ABORTED_DISK;
    }
    return conflicts.isEmpty()
        ? Effect.Event.BATCH_ABORTED_UNANSWERED
        : conflicts.stream().allMatch(Conflict::differs)
            ? Effect.Event.BATCH_ABORTED_DIFFERING
            : Effect.Event.BATCH_ABORTED_LOCKED;
  }

  boolean isYes(NodeId node) {
    return yes.contains(node);
  }

  boolean areYes(List<NodeId> nodes) {
    return yes.containsAll(nodes);
  }

  boolean wasAsked(NodeId node) {
    return awaited.contains(node) || hasAnswered(node);
  }

  /** Whether the node has stored no yes, and never will. */
  boolean isRefusedByDisk(NodeId node) {
    return fullDisks.contains(node);
  }

  boolean hasAnswered(NodeId node) {
    return yes.contains(node) || no.contains(node);
  }

  /** Whether replicas have refused the batch for its times, and none for a fence. */
  boolean wereLate() {
    return fenceMillis == 0 && failure.filter(it -> it.cause() == StoreAnswer.Cause.LATE).isPresent();
  }

  /** Whether an undecided batch is in the way, at a key or with a request. */
  boolean metUndecided() {
    return !conflicts.stream().allMatch(Conflict::differs) || failure.filter(BatchAnswer.DECIDING::equals).isPresent();
  }

  /** Whether the batch would have failed even if all replicas were equal. */
  boolean areMajoritiesLocked() {
    return hasMajorities(locked::contains);
  }

  /** Whether replicas have refused, and an outcome or a repair ends the reasons. */
  boolean mayChange() {
    return failure.map(BatchAnswer.DECIDING::equals).orElse(!conflicts.isEmpty());
  }

  boolean wereHeldBack() {
    return failure.filter(BatchAnswer.HELD_BACK::equals).isPresent();
  }

  boolean hasNo() {
    return !no.isEmpty();
  }

  List<NodeId> awaited() {
    return awaited;
  }

  /** Whether a majority of the replicas of each key has said yes. */
  boolean hasMajorities() {
    return hasMajorities(yes::contains);
  }

  /** Whether that can still happen. */
  boolean isPossible() {
    return hasMajorities(node -> yes.contains(node) || awaited.contains(node));
  }

  /** Whether the disks that take no writes prevent it. */
  boolean lacksDisks() {
    return !fullDisks.isEmpty() && !hasMajorities(node -> wasAsked(node) && !fullDisks.contains(node));
  }

  boolean hasMajorities(Predicate<NodeId> among) {
    for (var place : places) {
      if (!place.hasMajority(among)) {
        return false;
      }
    }
    return true;
  }

  /** The fewest owners of any key that have said yes, or have merged the writes. */
  int holders() {
    int fewest = Integer.MAX_VALUE;
    for (var place : places) {
      int count = 0;
      for (int i = 0; i < place.nodes().owners(); i++) {
        var owner = place.nodes().nodes().get(i);
        count += yes.contains(owner) || confirmed.contains(owner) ? 1 : 0;
      }
      fewest = Math.min(fewest, count);
    }
    return fewest;
  }
}
