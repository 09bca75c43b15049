package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.wire.HintCodec;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

public final class MemoryHints {
  /** Owner and key, in the order in which an owner's hints are listed. */
  public record Id(NodeId owner, Key key) implements Comparable<Id> {
    @Override
    public int compareTo(Id other) {
      int byOwner = owner.compareTo(other.owner);
      return byOwner != 0 ? byOwner : key.compareTo(other.key);
    }
  }

  private final TreeMap<Id, Hint> hints = new TreeMap<>();
  private final TreeMap<NodeId, Long> missed = new TreeMap<>();

  /** The hints themselves. A test may read them or roll them back. */
  public TreeMap<Id, Hint> all() {
    return hints;
  }

  /** Whether a replica merges the record in place of a hint. If so, the owner has missed it from now on. */
  public boolean notes(HintStep.Keep keep, HintQuota quota, long wallMillis) {
    boolean isNoted = quota.onlyNotes(keep, owed(quota));
    if (isNoted) {
      missed.put(keep.owner(), wallMillis);
    }
    return isNoted;
  }

  /** As {@link HintQuota#refusal}, with its note. */
  public Optional<StoreAnswer> refusal(HintStep.OnKey step, HintQuota quota, long wallMillis) {
    var refusal = quota.refusal(step, owed(quota));
    refusal.ifPresent(it -> missed.put(step.owners().getFirst(), wallMillis));
    return refusal;
  }

  /** A count encodes all hints, so there is none without a limit. */
  private List<HintAnswer.Owed> owed(HintQuota quota) {
    return quota.equals(HintQuota.UNLIMITED) ? List.of() : tally(0).owners();
  }

  public long bytes() {
    return tally(0).bytes();
  }

  void continueFrom(MemoryHints former) {
    hints.putAll(former.hints);
    missed.putAll(former.missed);
  }

  StoreAnswer perform(HintStep step, StepContext at) {
    return switch (step) {
      case HintStep.OnKey onKey -> apply(onKey, at);
      case HintStep.ListKept list -> list(list);
      case HintStep.ListOldest list -> list(list);
      case HintStep.CountKept count -> tally(0);
      case HintStep.Report other -> throw new IllegalArgumentException("not about hints alone: " + other);
      case HintStep.ReportMissed other -> throw new IllegalArgumentException("not about hints kept here: " + other);
    };
  }

  private StoreAnswer apply(HintStep.OnKey step, StepContext at) {
    var ids = step.owners().stream().map(owner -> new Id(owner, step.key())).toList();
    boolean any = ids.stream().anyMatch(hints::containsKey);
    var judged = step.apply(ids.stream()
        .map(id -> kept(id).withElements(step.elements(), element -> kept(element(id, element)))).toList(), at);
    for (int i = 0; i < ids.size(); i++) {
      var id = ids.get(i);
      var after = judged.hints().get(i);
      replace(id, after.own(kept(id)));
      step.elements().forEach(it -> replace(element(id, it), after.element(it, kept(element(id, it)))));
    }
    if (any && step instanceof HintStep.Drop drop && drop.why().isMissed() && !hints.containsKey(ids.getFirst())) {
      missed.put(drop.owner(), at.now().wallMillis());
    }
    return judged.answer();
  }

  private Hint kept(Id id) {
    return hints.getOrDefault(id, Hint.NONE);
  }

  private static Id element(Id of, Bytes element) {
    return new Id(of.owner, of.key.element(element));
  }

  private void replace(Id id, Hint now) {
    if (now.isNone()) {
      hints.remove(id);
    } else {
      hints.put(id, now);
    }
  }

  private StoreAnswer list(HintStep.ListKept list) {
    var pending = new ArrayList<HintAnswer.Pending>();
    hints.forEach((id, hint) -> {
      boolean isBehind = list.after().isEmpty() || id.key().compareTo(list.after().get()) > 0;
      if (id.owner().equals(list.owner()) && isBehind) {
        pending.add(pending(id, hint));
      }
    });
    return page(pending, list.limit());
  }

  private StoreAnswer list(HintStep.ListOldest list) {
    var pending = new ArrayList<HintAnswer.Pending>();
    hints.forEach((id, hint) -> pending.add(pending(id, hint)));
    pending.removeIf(one -> one.hint().sinceMillis() < list.fromMillis());
    pending.sort(Comparator.comparing(one -> one.hint().sinceMillis()));
    return page(pending, list.limit());
  }

  private static StoreAnswer page(List<HintAnswer.Pending> pending, int limit) {
    boolean isLast = pending.size() <= limit;
    return new HintAnswer.Listed(isLast ? pending : List.copyOf(pending.subList(0, limit)),
        isLast ? Optional.empty() : Optional.of(HintAnswer.Reached.of(pending.get(limit - 1))));
  }

  /** The approximate size on a disk. */
  private static HintAnswer.Pending pending(Id id, Hint hint) {
    return new HintAnswer.Pending(id.owner(), id.key(), hint,
        Long.BYTES + id.key().bytes().size() + HintCodec.encode(hint).length);
  }

  /** @param strays of how many slots the node holds records without owning them */
  HintAnswer.Tally tally(int strays) {
    var owners = new TreeMap<NodeId, HintAnswer.Owed>();
    long oldest = HintAnswer.Tally.NONE;
    for (var entry : hints.entrySet()) {
      var owner = entry.getKey().owner();
      long bytes = pending(entry.getKey(), entry.getValue()).bytes();
      owners.merge(owner, new HintAnswer.Owed(owner, 1, bytes),
          (a, b) -> new HintAnswer.Owed(owner, a.hints() + 1, a.bytes() + b.bytes()));
      oldest = Math.min(oldest, entry.getValue().sinceMillis());
    }
    return new HintAnswer.Tally(List.copyOf(owners.values()), oldest, missed.entrySet().stream()
        .map(one -> new HintAnswer.Missed(one.getKey(), one.getValue())).toList(), strays);
  }
}
