package dev.torc.cluster.quorum.operation;

import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Outcome.Reason;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Terms;
import dev.torc.protocol.command.option.Level;
import java.util.Optional;

/** The outcomes and texts of refused requests: what the request needed, and what was available. */
public final class Refusals {
  public static final String NOTHING_APPLIED = "; nothing was applied";

  public static final StoreAnswer.Failed LATE = new StoreAnswer.Failed(StoreAnswer.Cause.LATE,
      "the request arrived after its deadline");

  public static final Outcome NOT_PROVEN_YET = new Outcome.Refused(Reason.WRITE_LEVEL,
      "the replica has lost its data of the key's slot, and too few replicas that have kept theirs have answered");

  private Refusals() {}

  public static Outcome writeLevel(Level level, int required, int live, int replicas) {
    return new Outcome.Refused(Reason.WRITE_LEVEL, "write level " + wanted(level, required, live, replicas));
  }

  public static Outcome readLevel(Level level, int required, int live, int replicas) {
    return new Outcome.Refused(Reason.READ_LEVEL, "read level " + wanted(level, required, live, replicas));
  }

  /** For a level at which fallbacks count. */
  public static Outcome levelWithFallbacks(boolean reads, Level level, int required, int live, int fallbacks,
      int replicas) {
    return new Outcome.Refused(reads ? Reason.READ_LEVEL : Reason.WRITE_LEVEL, (reads ? "read" : "write") + " level "
        + level + " needs " + required + " nodes for the key's " + replicas + " replicas, " + live
        + " of these and " + fallbacks + " fallbacks can be reached");
  }

  /** Why the read asks none of these replicas; empty if it may begin. */
  public static Optional<Outcome> ofRead(Request.Read read, ReplicaOrder order, EventContext context) {
    var refusal = read.level() == Level.STRONG ? Optional.of(strongElements()) : badLevel(read.terms(), true, context);
    if (refusal.isPresent() || order.size() == 0) {
      return Optional.of(refusal.orElseGet(() -> nothingLocal(Reason.READ_LEVEL, context)));
    }
    if (read.bound().after().greatestHlc() > context.furthestHlc()) {
      return Optional.of(contextFromTheFuture());
    }
    var holder = read.bound().holder();
    boolean lacksHolder = holder.isPresent() && (order.live() == 0 || !order.at(0).equals(holder.get()));
    return lacksHolder ? Optional.of(noHolder()) : Optional.empty();
  }

  /** @param fallbacks how many live fallbacks there are */
  public static Outcome tooFewToRead(Level level, int required, int live, int fallbacks, int replicas) {
    return level.countsHints()
        ? levelWithFallbacks(true, level, required, live, fallbacks, replicas)
        : readLevel(level, required, live, replicas);
  }

  public static Outcome readAnswers(Level level, int required, int answered, String within) {
    return new Outcome.Refused(Reason.READ_LEVEL,
        "read level " + level + " needs " + required + " replicas, " + answered + " answered" + within);
  }

  /** Whether a read is refused because its large answer has found no room. */
  public static boolean lacksRoom(Outcome outcome) {
    return outcome instanceof Outcome.Refused it && it.detail().contains(StoreAnswer.Failed.NO_ROOM);
  }

  /** Whether it is a {@link #readAnswers} after the timeout. Otherwise the replicas have refused, or are down. */
  public static boolean isLateRead(Outcome outcome) {
    return outcome instanceof Outcome.Refused it && it.reason() == Reason.READ_LEVEL
        && it.detail().contains(" answered in ");
  }

  /** Why no number of live nodes can satisfy these terms; empty if it is possible. */
  public static Optional<Outcome> badLevel(Terms terms, boolean reads, EventContext context) {
    int replicas = terms.replicas() == 0 ? context.ring().replicas() : terms.replicas();
    if (terms.level() instanceof Level.Count asked && asked.count() > replicas) {
      return Optional.of(new Outcome.Refused(Reason.BAD_LEVEL,
          (reads ? "R " : "W ") + asked.count() + " is more than the key's " + replicas + " replicas"));
    }
    return reads && terms.level() == Level.ANY
        ? Optional
            .of(new Outcome.Refused(Reason.BAD_LEVEL, "any is a level of writes; a read asks one replica at least"))
        : Optional.empty();
  }

  public static Outcome lostData() {
    return new Outcome.Refused(Reason.READ_LEVEL, "the replica that answered has lost data, and is catching up");
  }

  /** Elements have no level {@code strong}, except for changes that read first. */
  public static Outcome strongElements() {
    return new Outcome.Refused(Reason.BAD_LEVEL,
        "KV. commands on elements have no level strong; use quorum, or HGET and HSET");
  }

  public static Outcome differingElements() {
    return new Outcome.Refused(Reason.READ_LEVEL,
        "the replicas differ in many elements of this collection; they are being repaired, so try again");
  }

  public static Outcome wrongType() {
    return new Outcome.Refused(Reason.WRONG_TYPE, "Operation against a key holding the wrong kind of value");
  }

  /** For a local level without a replica in this node's data centre. */
  public static Outcome nothingLocal(Reason reason, EventContext context) {
    return new Outcome.Refused(reason, "level local_quorum: the key has no replica in the data centre '"
        + context.ring().dataCenter(context.self()) + "'");
  }

  /**
   * The end of a text about a level that was not reached.
   *
   * @param disk the answer of a replica whose disk takes no writes; null if there was none
   */
  public static String because(StoreAnswer.Failed disk) {
    return disk == null ? "" : "; the disk of a replica takes no writes: " + disk.reason();
  }

  /** Enough replicas have answered, but none covers the client's context. */
  public static Outcome notSeen(String within) {
    return new Outcome.Refused(Reason.READ_LEVEL,
        "no replica that answered" + within + " has the writes of the context");
  }

  /** @param limit that a replica has named in its refusal; null if there was none */
  public static Outcome newerValueLost(String limit) {
    return new Outcome.Refused(Reason.READ_LEVEL, "a replica has a newer value and did not send it, and too few others "
        + "have answered" + (limit == null ? "" : "; " + limit));
  }

  /** The replica that holds the elements of a session does not take part. */
  public static Outcome noHolder() {
    return new Outcome.Refused(Reason.READ_LEVEL,
        "no replica that can be reached is known to hold the elements that the session has seen");
  }

  /** No quorum has answered, and no other answer is known to be within the bound. */
  public static Outcome notYoungEnough(long maxStaleMillis, String within) {
    return new Outcome.Refused(Reason.READ_LEVEL,
        "no answer" + within + " is known to be at most " + maxStaleMillis + " ms old");
  }

  public static Outcome contextFromTheFuture() {
    return new Outcome.Refused(Reason.BAD_CONTEXT,
        "the context is further ahead than the clocks may differ (clock.max-skew)");
  }

  public static Outcome of(StoreAnswer.Failed failed) {
    var reason = switch (failed.cause()) {
      case DISK, COMMIT -> Reason.DISK;
      case BAD_CONTEXT -> Reason.BAD_CONTEXT;
      case SIBLINGS -> Reason.SIBLINGS;
      case WRONG_TYPE -> Reason.WRONG_TYPE;
      case BUSY, LATE, BEHIND, LOST -> Reason.BUSY;
      case COUNTING -> Reason.LOADING;
    };
    return new Outcome.Refused(reason, failed.reason());
  }

  private static String wanted(Level level, int required, int live, int replicas) {
    return level + " needs " + (level == Level.EACH_QUORUM
        ? "most of the replicas in each data centre, " + live + " of the key's " + replicas
        : required + " of the key's " + replicas + " replicas, " + live) + " can be reached";
  }
}
