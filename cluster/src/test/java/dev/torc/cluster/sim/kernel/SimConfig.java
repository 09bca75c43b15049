package dev.torc.cluster.sim.kernel;

import dev.torc.cluster.data.version.SiblingLimits;
import dev.torc.cluster.quorum.operation.CoordinatorConfig;
import dev.torc.cluster.repair.antientropy.AntiEntropyConfig;
import dev.torc.cluster.repair.hint.HintLimits;
import dev.torc.cluster.repair.reaping.ReapingConfig;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * The settings of a run, which the seed chooses. Most seeds allow one or two kinds of faults, some allow all, and some
 * none.
 *
 * @param loss the part of messages that are lost
 * @param doubled the part of messages that arrive twice. Forwarded requests never do, because a connection does not
 *   duplicate them
 * @param tail the part of messages that take up to nine seconds
 * @param centers the number of data centres
 * @param diskLoss whether nodes may lose their disks, but fewer nodes than a quorum needs. The clocks then stay within
 *   their limit, because only the lost disk has the promises of its node
 * @param clockJumps whether clocks are changed during the run
 * @param farJumps whether these changes may exceed the clock limit
 * @param partitions whether groups of nodes are cut off from each other, once or again and again
 * @param clogs whether links hold back messages
 * @param noticeMillis after this time without a message, a peer counts as unreachable
 * @param storms whether many clients use one node at once
 * @param activeMillis how long clients send requests and faults occur. For some seeds this is long enough that
 *   deletions are removed
 * @param drawsThreads whether each node draws its event loops and shards. Otherwise it has one of each
 */
public record SimConfig(int nodes, int replicas, Sync sync, double loss, double doubled, double tail, boolean crashes,
    boolean powerCuts,
    boolean diskErrors, boolean cuts, boolean pauses, boolean clockJumps, int clients,
    int thinkMillis, int keys, int centers, boolean partitions, boolean clogs, long noticeMillis, boolean storms,
    boolean diskLoss, boolean farJumps, long activeMillis, boolean drawsThreads) {

  public enum Sync {
    ALWAYS,
    EVERYSEC,
    NO
  }

  private static final long ACTIVE_MILLIS = 12_000;
  private static final long LONG_MILLIS = 40_000;
  public static final long SKEW_MILLIS = 5_000;
  public static final long WORST_OFFSET_MILLIS = 20_000;
  public static final int LARGE_BYTES = 64;
  private static final long NEVER_MILLIS = 1_000_000_000;
  public static final AntiEntropyConfig ANTI_ENTROPY = new AntiEntropyConfig(3_000, 1_000, 1 << 20, 1);
  public static final int MAX_OPEN = 100;
  /** The limit of open operations at a node: those of clients, and those that they start in turn. */
  public static final int MOST_OPEN = 2 * MAX_OPEN;
  /**
   * The limit of answers that a node waits for, from its store and its peers. A peer that gives slots away has up to
   * 400 steps open, and the network may duplicate their message.
   */
  public static final int MOST_CALLS = 10 * MAX_OPEN + 2 * 400;
  /** The pages of the simulation are small. With the limit of a real node, its replicas would seldom send sums. */
  private static final int SMALL_PAGE = 1;
  public static final CoordinatorConfig COORDINATOR = new CoordinatorConfig(1_000, 50, LARGE_BYTES, MAX_OPEN,
      SKEW_MILLIS, new SiblingLimits(3, 5, 1_000), 500, 1_000, SMALL_PAGE);

  /** As on real nodes, the longest timeout is above the usual one. So a request may outlast a silent executor. */
  public static final CoordinatorConfig PROLONGING = new CoordinatorConfig(1_000, 50, LARGE_BYTES, MAX_OPEN,
      SKEW_MILLIS, COORDINATOR.siblings(), 500, 2_000, SMALL_PAGE);

  /** The two timeouts have the ratio of the defaults. So a request outlasts the copy of its slot. */
  public static final CoordinatorConfig OUTLASTING = new CoordinatorConfig(1_000, 50, LARGE_BYTES, MAX_OPEN,
      SKEW_MILLIS, COORDINATOR.siblings(), 500, 30_000, SMALL_PAGE);

  /** Limits that no hint exceeds. */
  public static final HintLimits MANY_HINTS = new HintLimits(3_600_000, Long.MAX_VALUE, COORDINATOR.timeoutMillis());
  /** Low limits: many hints are handed over, and some are refused. */
  public static final HintLimits FEW_HINTS = new HintLimits(1_000, 300, COORDINATOR.timeoutMillis());

  /**
   * Deletions are removed as soon as no older copy can still arrive. If clocks exceed their limit, this time is not
   * known, and deletions stay.
   */
  public ReapingConfig reaping() {
    long timeout = COORDINATOR.timeoutMillis();
    // A short run with clients reaps only after its faults. Frequent rounds would be half of its messages.
    long intervalMillis = clients > 0 && activeMillis <= ACTIVE_MILLIS ? 2_000 : 500;
    return new ReapingConfig(farJumps ? NEVER_MILLIS : 3 * timeout + SKEW_MILLIS, timeout + 2 * SKEW_MILLIS,
        intervalMillis, timeout, 3);
  }

  public static SimConfig of(long seed) {
    var random = new SplittableRandom(seed);
    boolean calm = random.nextInt(12) == 0;
    int nodes = 3 + random.nextInt(3);
    int replicas = nodes == 5 && random.nextInt(3) == 0 ? 5 : 3;
    var config = new SimConfig(nodes, replicas, Sync.values()[new int[] {0, 0, 0, 1, 1, 2}[random.nextInt(6)]],
        calm ? 0 : new double[] {0, 0.01, 0.05, 0.15}[random.nextInt(4)], random.nextInt(2) * 0.1,
        calm ? 0 : new double[] {0, 0.01, 0.05, 0.1}[random.nextInt(4)], !calm && random.nextInt(3) > 0,
        !calm && random.nextInt(2) > 0, !calm && random.nextInt(3) == 0, !calm && random.nextInt(2) > 0,
        !calm && random.nextInt(3) == 0, !calm && random.nextInt(2) > 0, 2 + random.nextInt(5),
        new int[] {20, 60, 120}[random.nextInt(3)], 1 + random.nextInt(5), 1 + random.nextInt(2),
        !calm && random.nextInt(3) == 0, !calm && random.nextInt(3) == 0,
        new long[] {400, 1_500, 4_000}[random.nextInt(3)], random.nextInt(8) == 0, false, false, ACTIVE_MILLIS, true);
    boolean losesDisks = random.nextInt(3) > 0 && config.powerCuts;
    boolean farJumps = config.clockJumps && random.nextInt(2) == 0;
    return config.with(losesDisks && !farJumps, farJumps, random.nextInt(8) == 0 ? LONG_MILLIS : ACTIVE_MILLIS);
  }

  /**
   * Settings under which most requests that need a majority succeed. Few kinds of faults occur, and none of them is a
   * lost disk or a clock beyond its limit.
   */
  public static SimConfig mild(long seed, int nodes, Sync sync) {
    var random = new SplittableRandom(seed);
    BooleanSupplier some = () -> random.nextInt(5) == 0;
    BooleanSupplier ofLinks = () -> nodes > 1 && some.getAsBoolean();
    return new SimConfig(nodes, 3, sync, some.getAsBoolean() ? 0.02 : 0, random.nextInt(2) * 0.1,
        some.getAsBoolean() ? 0.005 : 0, some.getAsBoolean(), some.getAsBoolean(), some.getAsBoolean(),
        ofLinks.getAsBoolean(), some.getAsBoolean(), true, 0, 0, 1, 1, ofLinks.getAsBoolean(), ofLinks.getAsBoolean(),
        random.nextBoolean() ? 400 : 1_500, false, false, false, ACTIVE_MILLIS, true);
  }

  /**
   * Settings for a scenario. There are no random faults, but a power cut loses a random part of the writes that were
   * not synced.
   *
   * @param nodes the number of nodes. Three of them hold each key
   */
  public static SimConfig calm(int nodes, Sync sync, long noticeMillis) {
    return new SimConfig(nodes, 3, sync, 0, 0, 0, false, false, false, false, false, false, 0, 0, 1, 1, false, false,
        noticeMillis, false, false, false, ACTIVE_MILLIS, false);
  }

  /** Whether there are no faults, except for slow disks. */
  public boolean isCalm() {
    return loss == 0 && tail == 0 && !crashes && !powerCuts && !diskErrors && !cuts && !pauses && !clockJumps
        && !partitions && !clogs && !storms;
  }

  /** Whether the faults may take an acknowledged write, or hide it behind an earlier one. */
  public boolean mayLoseWrites() {
    return diskLoss || farJumps || sync != Sync.ALWAYS && (powerCuts || diskErrors);
  }

  /** The same settings, but nodes may lose their disks. */
  public SimConfig losingDisks() {
    return with(true, farJumps, activeMillis);
  }

  /** The same without the faults that {@link #mayLoseWrites}. */
  public SimConfig keepingWrites() {
    return new SimConfig(nodes, replicas, Sync.ALWAYS, loss, doubled, tail, crashes, powerCuts, diskErrors, cuts,
        pauses,
        clockJumps, clients, thinkMillis, keys, centers, partitions, clogs, noticeMillis, storms, false, false,
        activeMillis, drawsThreads);
  }

  public SimConfig lasting(long millis) {
    return with(diskLoss, farJumps, millis);
  }

  public SimConfig drawingThreads() {
    return new SimConfig(nodes, replicas, sync, loss, doubled, tail, crashes, powerCuts, diskErrors, cuts, pauses,
        clockJumps, clients, thinkMillis, keys, centers, partitions, clogs, noticeMillis, storms, diskLoss, farJumps,
        activeMillis, true);
  }

  public SimConfig withNodes(int count) {
    return new SimConfig(count, replicas, sync, loss, doubled, tail, crashes, powerCuts, diskErrors, cuts, pauses,
        clockJumps, clients, thinkMillis, keys, centers, partitions, clogs, noticeMillis, storms, diskLoss, farJumps,
        activeMillis, drawsThreads);
  }

  public SimConfig withCenters(int count) {
    return new SimConfig(nodes, replicas, sync, loss, doubled, tail, crashes, powerCuts, diskErrors, cuts, pauses,
        clockJumps, clients, thinkMillis, keys, count, partitions, clogs, noticeMillis, storms, diskLoss, farJumps,
        activeMillis, drawsThreads);
  }

  public SimConfig withReplicas(int count) {
    return new SimConfig(nodes, count, sync, loss, doubled, tail, crashes, powerCuts, diskErrors, cuts, pauses,
        clockJumps, clients, thinkMillis, keys, centers, partitions, clogs, noticeMillis, storms, diskLoss, farJumps,
        activeMillis, drawsThreads);
  }

  private SimConfig with(boolean losesDisks, boolean jumpsFar, long active) {
    return new SimConfig(nodes, replicas, sync, loss, doubled, tail, crashes, powerCuts, diskErrors, cuts, pauses,
        clockJumps, clients, thinkMillis, keys, centers, partitions, clogs, noticeMillis, storms, losesDisks,
        jumpsFar, active, drawsThreads);
  }
}
