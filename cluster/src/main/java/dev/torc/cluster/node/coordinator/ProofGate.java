package dev.torc.cluster.node.coordinator;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.slot.ProofState;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Outcome.Reason;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.operation.EventContext;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Refuses the requests for slots that have no proof, whatever their level and path.
 *
 * <p>
 * A node needs a moment to learn of such slots. Until then, answers of replicas that have lost synced writes count in
 * no read, no vote and no majority of a write. And such a replica stamps no write, and lends no actor, before it has
 * heard of proof. So empty replicas cannot acknowledge a write that the return of their real disks would remove.
 */
final class ProofGate {
  private IntPredicate needsProof = slot -> false;
  private Supplier<ProofState> state = () -> ProofState.NONE;

  void follow(IntPredicate ofOwnStore, Supplier<ProofState> known) {
    needsProof = ofOwnStore;
    state = known;
  }

  boolean needsProof(int slot) {
    return needsProof.test(slot);
  }

  Optional<Outcome> refusal(Request request) {
    var known = state.get();
    if (!known.hasUnproven()) {
      return Optional.empty();
    }
    return slots(request).filter(known.unproven()::contains).boxed().findFirst().map(slot -> {
      var why = "slot " + slot + " may lack acknowledged writes, because most of its replicas have lost their data. "
          + ProofState.REMEDY;
      return request instanceof Request.Once once && once.sending().isAgain()
          ? new Outcome.Uncertain("an earlier attempt may be applied; this one was refused: " + why)
          : new Outcome.Refused(request instanceof Request.Write ? Reason.WRITE_LEVEL : Reason.READ_LEVEL, why);
    });
  }

  boolean mayLend(int slot) {
    return !needsProof(slot) || state.get().proven().contains(slot);
  }

  /** Keys of a prefix with N 1 need no proof. */
  boolean mayStamp(Request.Write write, EventContext context) {
    int slot = write.key().slot();
    return mayLend(slot) || write.terms().replicas() == 1
        || !context.ring().preferenceList(slot, write.terms().replicas()).isOwner(context.self());
  }

  /** A script gets no majority for a key that it does not declare, so it fails as well. */
  private static IntStream slots(Request request) {
    return switch (request) {
      case Request.Read it -> IntStream.of(it.key().slot());
      case Request.Write it -> IntStream.of(it.key().slot());
      case Request.WriteElements it -> IntStream.of(it.key().slot());
      case Request.Gather it -> IntStream.of(it.key().slot());
      case Request.Swap it -> IntStream.of(it.key().slot());
      case Request.Ordered it -> it.keys().stream().mapToInt(Key::slot);
      case Request.Once it -> slots(it.request());
      case Request.Publish it -> IntStream.of(it.to().slot(), it.from().slot());
      case Request.Scan it -> slots(it.ranges()).filter(slot -> slot >= it.from().slot());
      case Request.ScanHere it -> slots(it.ranges());
      case Request.CountAll it -> slots(it.ranges());
      case Request.CountHere it -> slots(it.ranges());
      case Request.Flush it -> slots(SlotRange.ALL);
      // Its first node has let it pass, and an earlier attempt may be applied.
      case Request.Execute it -> IntStream.empty();
      // These serve the operator, or only count the holders of earlier writes.
      case Request.Explain it -> IntStream.empty();
      case Request.Confirm it -> IntStream.empty();
      case Request.AcceptLoss it -> IntStream.empty();
    };
  }

  private static IntStream slots(List<SlotRange> ranges) {
    return ranges.stream().flatMapToInt(range -> IntStream.rangeClosed(range.from(), range.to()));
  }
}
