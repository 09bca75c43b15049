package dev.torc.cluster.membership.topology;

import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.data.ring.TopologyMember;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.membership.topology.TopologyRequest.Result;
import dev.torc.cluster.network.message.TopologyMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Takes the requests of operators through this node's {@link Agreement}, and answers each once.
 *
 * <p>
 * The node may have missed epochs, and other changes may be chosen first. So a request begins with a question for the
 * latest epoch, and is checked against each epoch that it meets.
 */
public final class TopologyRequests {
  public static final long CHANGE_MILLIS = 10_000;
  /** A lost council answers no question. So a recovery asks all members for later epochs, for this time. */
  private static final long SURVEY_MILLIS = 1_000;

  private final Agreement agreement;
  private final Supplier<Precautions> precautions;
  private final TreeMap<Long, BiFunction<Result, Moment, List<TopologyEffect>>> waiting = new TreeMap<>();
  private final ArrayDeque<Recovery> recoveries = new ArrayDeque<>();
  private long lastId;

  private record Recovery(ForcedTopology.Loss loss, Consumer<Result> result, long dueMillis) {}

  public TopologyRequests(Agreement agreement, Supplier<Precautions> precautions) {
    this.agreement = agreement;
    this.precautions = precautions;
  }

  /** @param answer gets whether the council has confirmed this node's epoch as the latest */
  public List<TopologyEffect> askForLatest(Consumer<Boolean> answer, long timeoutMillis, Moment now) {
    return agreement.change(register(it -> answer.accept(it instanceof Result.Made)), Optional::of, timeoutMillis, now);
  }

  /** The result comes when a majority of the council has agreed, or not in time. A refusal needs no council. */
  public List<TopologyEffect> change(TopologyRequest request, Consumer<Result> result, Moment now) {
    var change = new CheckedChange(request, register(result));
    var refusal = change.refusal(agreement.topology());
    if (refusal.isPresent()) {
      return onResult(change.id, refusal.get(), now);
    }
    // A change of the users asks by itself. A repeated join must not need a council that may wait for the newcomer.
    if (request.change() instanceof OperatorChange.ChangeUsers || request.change() instanceof OperatorChange.Join) {
      return agreement.change(change.id, change, CHANGE_MILLIS, now);
    }
    waiting.put(++lastId, (answer, later) -> answer instanceof Result.Made
        ? agreement.change(change.id, change, now.steadyMillis() + CHANGE_MILLIS - later.steadyMillis(), later)
        : onResult(change.id, answer, later));
    return agreement.change(lastId, Optional::of, CHANGE_MILLIS, now);
  }

  /** Decides alone if the council cannot. The operator says that the lost nodes will not return. */
  public void recover(ForcedTopology.Loss loss, Consumer<Result> result, Moment now) {
    recoveries.add(new Recovery(loss, result, now.steadyMillis() + SURVEY_MILLIS));
  }

  public List<TopologyEffect> onTick(Moment now) {
    if (recoveries.isEmpty()) {
      return agreement.onTick(now);
    }
    if (now.steadyMillis() >= recoveries.peek().dueMillis) {
      return begin(recoveries.remove(), now);
    }
    var effects = new ArrayList<>(agreement.onTick(now));
    var wanted = new TopologyMessage.Wanted(agreement.topology().epoch() + 1);
    agreement.topology().members().stream().map(TopologyMember::id).filter(precautions.get().isUp())
        .forEach(node -> effects.add(new TopologyEffect.Send(node, wanted)));
    return effects;
  }

  private List<TopologyEffect> begin(Recovery recovery, Moment now) {
    long id = register(result -> recovery.result.accept(switch (result) {
      case Result.Made made -> new Result.Refused(
          "a majority of the council is up, so no recovery is needed. Remove the nodes instead");
      case Result.Unanswered none -> new Result.Refused(
          "a majority of the council is up, but has not answered in " + CHANGE_MILLIS + " ms. Try again");
      default -> result;
    }));
    var known = precautions.get();
    var alive = recovery.loss.lost().stream().filter(known.isUp()).findFirst();
    return alive.isPresent()
        ? onResult(id, new Result.Refused(known.name().apply(alive.get()) + " is up, so it is not lost"), now)
        : agreement.recover(id, recovery.loss, CHANGE_MILLIS - SURVEY_MILLIS, now);
  }

  /** The shell has reached the effect that ends this change, such as {@link TopologyEffect.Ended}. */
  public List<TopologyEffect> onResult(long change, Result result, Moment now) {
    var next = waiting.remove(change);
    return next == null ? List.of() : next.apply(result, now);
  }

  private long register(Consumer<Result> result) {
    waiting.put(++lastId, (answer, now) -> {
      result.accept(answer);
      return List.of();
    });
    return lastId;
  }

  /** The change of one request. A refused one changes nothing, so the agreement ends it. */
  private final class CheckedChange implements TopologyChange {
    private final TopologyRequest request;
    private final long id;
    private long checkedEpoch;
    private long proposedEpoch = Long.MAX_VALUE;
    /** Whether this node has skipped an epoch that may have had the change. */
    private boolean isUncertain;

    private CheckedChange(TopologyRequest request, long id) {
      this.request = request;
      this.id = id;
    }

    @Override
    public Optional<Topology> on(Topology present) {
      if (!request.isWaiting().getAsBoolean()) {
        return Optional.empty();
      }
      isUncertain |= present.epoch() > proposedEpoch;
      var refusal = refusal(present);
      if (refusal.isPresent()) {
        var result = isUncertain ? new Result.Unanswered() : refusal.get();
        waiting.computeIfPresent(id, (same, next) -> (ended, now) -> next.apply(result, now));
        return Optional.empty();
      }
      proposedEpoch = present.epoch() + 1;
      return request.change().on(present);
    }

    /** Each epoch is checked once. After that, an acceptor may hold the proposal, and complete it. */
    private Optional<Result.Refused> refusal(Topology present) {
      if (present.epoch() == checkedEpoch) {
        return Optional.empty();
      }
      checkedEpoch = present.epoch();
      var known = precautions.get();
      var impossible = known.whyImpossible(request.change(), present).map(Result.Refused::new);
      return impossible.isPresent() || request.isForced()
          ? impossible
          : known.against(request.change(), present).map(why -> new Result.Refused(why, true));
    }
  }
}
