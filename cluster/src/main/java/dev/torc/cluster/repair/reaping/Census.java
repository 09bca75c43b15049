package dev.torc.cluster.repair.reaping;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.ring.RingMember;
import dev.torc.cluster.data.storage.HintAnswer;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.ReapAnswer;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * What the members hold for other nodes at one time. Only for writes that are older than all of that, it is enough to
 * look at the replicas of a key. Such a bound is an HLC, and is called a <em>horizon</em> here.
 *
 * <p>
 * A member is <em>clear</em> after it has once held nothing for others under the present ring. Its store accepts hints
 * only for the slots that it keeps, except for {@link FarWrites}. So a clear member concerns only those slots, whether
 * it answers or not. Any other member concerns all slots.
 */
final class Census {
  /** The horizon before which there is no write. */
  static final long NOTHING = 0;

  private final Ring ring;
  private final long graceMillis;
  private final long graceHlc;
  private final Map<NodeId, ReapAnswer.Reported> answers = new TreeMap<>();
  /** The clear members that hold hints. */
  private final Map<NodeId, HintAnswer.Tally> holding = new TreeMap<>();
  private Set<NodeId> unwitnessed = new TreeSet<>();
  private long ofAll;
  /** The horizon by the members that are not clear. */
  private long ofUnclear;
  private long endMillis;

  private Census(ReapingConfig config, TaskContext context) {
    this.ring = context.ring();
    this.graceMillis = config.graceMillis();
    this.graceHlc = Hlc.atMillis(context.now().wallMillis() - graceMillis);
  }

  /** Whether all members can be reached. */
  static boolean canAskAll(TaskContext context) {
    return context.ring().members().stream().allMatch(member -> context.isLive(member.id()));
  }

  /** Asks all members that can be reached. */
  static void take(ReapingConfig config, TaskContext context, BiConsumer<Census, TaskContext> then) {
    var census = new Census(config, context);
    var live = context.ring().members().stream().map(RingMember::id).filter(context::isLive).toList();
    context.askEach(live, node -> new HintStep.Report(), config.timeoutMillis(), census::onAnswer, later -> {
      census.end(later.now());
      then.accept(census, later);
    });
  }

  /** The members that have answered, each with whether it holds anything for other nodes. */
  Map<NodeId, Boolean> holders() {
    var holders = new TreeMap<NodeId, Boolean>();
    answers.forEach((member, answer) -> holders.put(member, !answer.tally().isEmpty()));
    return holders;
  }

  /**
   * The numbers of the disks are stored.
   *
   * @param failed members that count as silent from now on
   * @param notRaised members whose numbers were not asked for
   */
  void onWitnessed(Set<NodeId> failed, Set<NodeId> notRaised, Moment now) {
    answers.keySet().removeAll(failed);
    unwitnessed = notRaised;
    end(now);
  }

  /** Whether a copy of each keeper's disk from before this census is recognised. */
  boolean isWitnessed(int slot, int replicas) {
    return unwitnessed.isEmpty() || ring.keepers(slot, replicas).stream().noneMatch(unwitnessed::contains);
  }

  private void onAnswer(NodeId member, StoreAnswer answer) {
    if (answer instanceof ReapAnswer.Reported reported) {
      answers.put(member, reported);
    }
  }

  private void end(Moment now) {
    endMillis = now.steadyMillis();
    ofAll = graceHlc;
    ring.members().forEach(member -> ofAll = Math.min(ofAll, horizonBy(member.id())));
    ofUnclear = ofAll;
  }

  /**
   * Lets clear members concern only their slots. No slot may be on its way to other owners, because a node copies it
   * before the ring names that node.
   *
   * @param clear the members that earlier answers under this ring have shown to be clear; gets the new ones
   */
  void narrow(Set<NodeId> clear) {
    answers.forEach((member, answer) -> {
      if (answer.epoch() == ring.epoch() && answer.tally().isEmpty()) {
        clear.add(member);
      }
    });
    if (answers.values().stream().anyMatch(answer -> answer.epoch() != ring.epoch())) {
      return;
    }
    ofUnclear = graceHlc;
    for (var member : ring.members()) {
      var answer = answers.get(member.id());
      if (!clear.contains(member.id()) || answer != null && answer.tally().strays() > 0) {
        ofUnclear = Math.min(ofUnclear, horizonBy(member.id()));
      } else if (answer != null && !answer.tally().isEmpty()) {
        holding.put(member.id(), answer.tally());
      }
    }
  }

  /** No member holds an earlier write for another node. */
  long horizon() {
    return ofAll;
  }

  /**
   * No member holds an earlier write of such a key for another node, except for far writes.
   *
   * @param replicas N of the key; 0 is the ring's
   */
  long horizon(int slot, int replicas) {
    if (isUniform()) {
      return ofAll;
    }
    long horizon = ofUnclear;
    var owners = ring.preferenceList(slot, replicas);
    // A store does not know N when it takes a hint from a sender with an earlier ring.
    var usual = ring.preferenceList(slot, 0);
    for (var keeper : ring.keepers(slot, replicas)) {
      var tally = holding.get(keeper);
      if (!answers.containsKey(keeper)
          || tally != null && tally.owners().stream().map(HintAnswer.Owed::owner)
              .anyMatch(owner -> owners.contains(owner) || usual.contains(owner))) {
        horizon = Math.min(horizon, horizonBy(keeper));
      }
    }
    return horizon;
  }

  /** Whether all slots have the same horizon. */
  boolean isUniform() { return ofUnclear == ofAll; }

  /** {@link ReapAnswer.Reported#NO_WATERMARK} if the member has not answered. */
  long watermark(NodeId member) {
    var answer = answers.get(member);
    return answer == null ? ReapAnswer.Reported.NO_WATERMARK : answer.watermark();
  }

  /** When the last answer came, by the steady clock. */
  long endMillis() {
    return endMillis;
  }

  private long horizonBy(NodeId member) {
    var answer = answers.get(member);
    // A node may still send on what it holds of slots that it has given away.
    if (answer == null || answer.tally().strays() > 0) {
      return NOTHING;
    }
    // A hint's content was written before the hint began, perhaps by a clock that was ahead. The grace period covers
    // that.
    long oldest = answer.tally().oldestMillis();
    return oldest == HintAnswer.Tally.NONE ? graceHlc : Hlc.atMillis(Math.max(0, oldest - graceMillis));
  }
}
