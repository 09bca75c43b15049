package dev.torc.cluster.reaping;

import dev.torc.cluster.message.Format;
import dev.torc.cluster.ring.RingMember;
import dev.torc.cluster.storage.HintAnswer;
import dev.torc.cluster.storage.HintStep;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.time.Hlc;
import dev.torc.cluster.upkeep.TaskContext;
import java.util.OptionalLong;

/**
 * Asks all members which writes they may still keep for other nodes. Only for older writes it is enough to look at the
 * replicas of a key.
 */
final class KeptCopies {
  interface Known {
    /** @param beforeHlc no member keeps an earlier write for another node; empty if that is not known */
    void on(OptionalLong beforeHlc, TaskContext context);
  }

  private final ReapingConfig config;
  private final Known known;
  private long beforeHlc;
  private boolean failed;

  KeptCopies(ReapingConfig config, Known known) {
    this.config = config;
    this.known = known;
  }

  /** Whether all members can be reached, and have this format. The former release reaps by other steps. */
  static boolean canAsk(TaskContext context) {
    return context.format() >= Format.CURRENT
        && context.ring().members().stream().allMatch(member -> context.isLive(member.id()));
  }

  void ask(TaskContext context) {
    beforeHlc = Hlc.atMillis(context.now().wallMillis() - config.graceMillis());
    var members = context.ring().members().stream().map(RingMember::id).toList();
    context.askAll(members, new HintStep.CountKept(), config.timeoutMillis(), this::onAnswer,
        later -> known.on(failed ? OptionalLong.empty() : OptionalLong.of(beforeHlc), later));
  }

  private void onAnswer(StoreAnswer answer) {
    // A node may still send on what it holds of slots that it has given away.
    failed |= !(answer instanceof HintAnswer.Tally tally) || tally.strays() > 0;
    // A hint's content was written before the hint began, perhaps by a clock that was ahead. The grace period covers
    // that.
    if (answer instanceof HintAnswer.Tally tally && tally.oldestMillis() != HintAnswer.Tally.NONE) {
      beforeHlc = Math.min(beforeHlc, Hlc.atMillis(Math.max(0, tally.oldestMillis() - config.graceMillis())));
    }
  }
}
