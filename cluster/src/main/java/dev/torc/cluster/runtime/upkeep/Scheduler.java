package dev.torc.cluster.runtime.upkeep;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Divides the time of one shard between requests and all background work. Tasks only bound what they have in flight,
 * and never guess how busy a store is. The work runs in <em>slices</em>. A slice has as many <em>units</em>, which are
 * small records, as took {@link #SLICE_NANOS} before.
 *
 * <ul>
 * <li>On an idle shard, slices follow each other without a pause.
 * <li>Between requests, the shard rests as long as each slice took. The work also loads event loops, compactions and
 * the disk. A copy of slots has shorter rests, because the cluster may lack a replica until it ends.
 * <li>Waiting requests go first, but background work keeps a quarter of the time.
 * <li>Writes earn further slices for the work that they cause. So it keeps up with writers at full speed.
 * </ul>
 *
 * <p>
 * The kinds that are due get equal time, by start-time fair queueing (Goyal, Vin, Cheng, 1996).
 */
public final class Scheduler {
  static final long SLICE_NANOS = 1_000_000;
  /** A shard is idle after so long without a request. */
  static final long IDLE_NANOS = 100_000_000;
  /** While requests wait, background work gets one part in so many of the time. */
  static final int PARTS_UNDER_LOAD = 4;
  /** Each slice has a fixed cost, such as a sync. Smaller slices would be no shorter. */
  static final int MIN_UNITS = 32;
  private static final int MAX_UNITS = 1_024;
  /** One pause of the process or the disk counts as no more than so many slices, for either side. */
  private static final int MAX_SLICES_CHARGED = 50;
  /** Requests wait for all earned slices. So many elements earn no more than a full batch of single records. */
  static final int MAX_EARNING_RECORDS = 4_096;
  /** The weight of the latest slice in the cost of a unit. */
  private static final double WEIGHT = 1 / 4.0;
  /** A long slice has mostly waited for a core. So it raises the cost by little, and its rest is limited. */
  private static final double MAX_RISE = 1.25;
  private static final int MAX_SLICES_OF_REST = 2;
  private static final int TIMES_SHORTER_FOR_COPY = 3;

  /** @param isEarned whether writes have earned it. Then its time is no part of the shares */
  public record Slice(WorkKind kind, int units, boolean isEarned) {}

  private static final class Account {
    private final WorkKind kind;
    private double nanosOfUnit = (double) SLICE_NANOS / MIN_UNITS;
    private long virtualNanos;
    private long earnedUnits;

    private Account(WorkKind kind) {
      this.kind = kind;
    }

    private int units() {
      return Math.clamp((long) (SLICE_NANOS / nanosOfUnit), MIN_UNITS, MAX_UNITS);
    }
  }

  private final List<Account> accounts = Arrays.stream(WorkKind.values()).map(Account::new).toList();
  /** The virtual time at which the latest slice began. A kind that was not due has saved nothing. */
  private long virtualNanos;
  /** The time that background work may take although requests wait. */
  private long owedNanos;
  private long lastNanos;
  private long restUntilNanos = Long.MIN_VALUE;
  private long idleFromNanos = Long.MIN_VALUE;
  private boolean hadRequests;
  private boolean hasWork;

  /** The shard has performed steps of requests, which have written so many records. */
  public void onRequests(int writtenRecords) {
    hadRequests = true;
    for (int i = 0; i < accounts.size() && writtenRecords > 0; i++) {
      var account = accounts.get(i);
      long units = account.kind.unitsForWrite;
      account.earnedUnits = Math.min(account.earnedUnits + units * writtenRecords, units * MAX_EARNING_RECORDS);
    }
  }

  /** The slice to perform now; {@link #onPerformed} must follow. Empty if the shard should serve requests or rest. */
  public Optional<Slice> next(Predicate<WorkKind> isDue, boolean requestsWait, long nowNanos) {
    idleFromNanos = hadRequests ? nowNanos + IDLE_NANOS : idleFromNanos;
    hadRequests = false;
    owedNanos = hasWork ? owedNanos + advanceTo(nowNanos) / (PARTS_UNDER_LOAD - 1) : 0;
    lastNanos = nowNanos;
    Account fairest = null;
    Account earning = null;
    for (var account : accounts) {
      if (isDue.test(account.kind)) {
        account.virtualNanos = Math.max(account.virtualNanos, virtualNanos);
        fairest = fairest == null || account.virtualNanos < fairest.virtualNanos ? account : fairest;
        earning = account.earnedUnits >= account.units() ? account : earning;
      } else {
        account.earnedUnits = 0;
      }
    }
    hasWork = fairest != null;
    if (earning != null) {
      return Optional.of(new Slice(earning.kind, (int) Math.min(earning.earnedUnits, MAX_UNITS), true));
    }
    boolean mayWork = requestsWait ? owedNanos > 0 : restNanos() == 0;
    return hasWork && mayWork ? Optional.of(new Slice(fairest.kind, fairest.units(), false)) : Optional.empty();
  }

  /** @param units that the slice had; 0 if its work cannot be counted in records */
  public void onPerformed(Slice slice, int units, long nowNanos) {
    long tookNanos = advanceTo(nowNanos);
    var account = accounts.get(slice.kind.ordinal());
    if (units >= MIN_UNITS) {
      double measured = Math.clamp((double) tookNanos / units, 1, account.nanosOfUnit * MAX_RISE);
      account.nanosOfUnit += WEIGHT * (measured - account.nanosOfUnit);
    }
    if (slice.isEarned) {
      account.earnedUnits -= units > 0 ? units : account.units();
      return;
    }
    virtualNanos = account.virtualNanos;
    account.virtualNanos += Math.max(1, tookNanos);
    owedNanos = Math.max(0, owedNanos) - tookNanos;
    // Slices that are shorter than usual add up, so that the thread does not sleep after each small step.
    long beganNanos = nowNanos - tookNanos;
    long savedNanos = beganNanos - Math.clamp(restUntilNanos, beganNanos - SLICE_NANOS, beganNanos);
    long restNanos = Math.min(tookNanos, MAX_SLICES_OF_REST * SLICE_NANOS);
    restUntilNanos = nowNanos + restNanos / (slice.kind == WorkKind.COPY ? TIMES_SHORTER_FOR_COPY : 1) - savedNanos;
  }

  /** At the last {@link #next}. */
  public boolean isIdle() { return lastNanos >= idleFromNanos; }

  /** How long the shard rests after an empty {@link #next}; {@link Long#MAX_VALUE} if no work was due. */
  public long restNanos() {
    return hasWork ? Math.max(lastNanos, Math.min(restUntilNanos, idleFromNanos)) - lastNanos : Long.MAX_VALUE;
  }

  private long advanceTo(long nowNanos) {
    long passedNanos = Math.min(nowNanos - lastNanos, MAX_SLICES_CHARGED * SLICE_NANOS);
    lastNanos = nowNanos;
    return passedNanos;
  }
}
