package dev.torc.cluster.node.tasks;

import dev.torc.cluster.repair.antientropy.AntiEntropyConfig;
import dev.torc.cluster.repair.hint.HintLimits;
import dev.torc.cluster.repair.reaping.ReapingConfig;
import dev.torc.cluster.repair.recovery.CatchUpConfig;

/**
 * The settings of all background tasks.
 *
 * @param requestMillis the timeout of a request that has none in the other settings
 * @param noticeMillis within this time, all members reach a node that has started
 * @param dropMillis how long after a deletion its elements are left to the store
 * @param maxVersionEntries longer version vectors are shortened after nodes have left
 */
public record TaskConfig(AntiEntropyConfig antiEntropy, HintLimits hints, CatchUpConfig catchUp, ReapingConfig reaping,
    long movedBytesPerSecond, long maxSkewMillis, long requestMillis, long noticeMillis, long dropMillis,
    int maxVersionEntries) {}
