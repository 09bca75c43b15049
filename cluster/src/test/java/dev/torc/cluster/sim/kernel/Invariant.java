package dev.torc.cluster.sim.kernel;

/** The laws that must hold in each run. */
public enum Invariant {
  /** A deletion is removed only if all replicas hold exactly this deletion. */
  REAPED_IS_DELETED_EVERYWHERE,
  /** At the end, the replicas have seen each acknowledged write. */
  ACKNOWLEDGED_IS_KEPT,
  /**
   * A write that was acknowledged at a level is on the number of replicas that the level requires. If disks sync
   * always, it is on their disks.
   */
  ACKNOWLEDGED_BY_ENOUGH,
  /** A write that a replica has seen, and that no other write it has seen supersedes, is among its siblings. */
  NO_SIBLING_LOST,
  /** A write that another one superseded is not among the siblings of a replica that has seen both. */
  NOTHING_SUPERSEDED_RETURNS,
  /** A sibling has the expiry of the last change that has seen it, if its replica has seen that change. */
  LAST_EXPIRY_HOLDS,
  /** A version vector covers only dots that its replica has seen. */
  VERSIONS_COVER_WHAT_WAS_SEEN,
  /** A version vector covers each dot that its replica has seen. */
  NOTHING_SEEN_IS_FORGOTTEN,
  /** A dot belongs to one write, and is later than the dots of all writes which that write had seen. */
  DOTS_FOLLOW_THEIR_PAST,
  /** If the levels of a write and a read overlap, a read that starts after the acknowledgement sees the write. */
  READS_SEE_WRITES,
  /** A read does not show a value if a later write was acknowledged before the read began. */
  LATER_WRITE_IS_SHOWN,
  /** While every node can be reached, a sloppy quorum consists of replicas, without fallbacks. */
  SLOPPY_IS_QUORUM,
  /** An answer covers the context that the client asked it to cover. */
  AFTER_IS_SEEN,
  /**
   * An answer may state its age. Then it contains each write that a quorum had acknowledged at that time before the
   * read.
   */
  STALENESS_IS_TRUE,
  /** A confirmed write is on as many replicas as the answer says, and on their disks if the client asked for that. */
  CONFIRMED_IS_HELD,
  /** A later read of any client does not show an older state. */
  READS_ARE_MONOTONIC,
  /**
   * The answers to ordered commands, and to plain reads and writes at a quorum, are those of one server. It performs
   * one request at a time, in the order of real time.
   */
  COMMANDS_ARE_SERIALIZABLE,
  /** With the default settings, all replies are those of one Redis server that loses no write. */
  IS_ONE_SERVER,
  /** The pipelines of a client that is alone on its keys get the replies of one server, whatever their paths are. */
  PIPELINES_KEEP_THEIR_ORDER,
  /** Each item of a list reaches at most one blocked client, and none is lost without an error. */
  ITEMS_ARE_TAKEN_ONCE,
  /** No node sends another outcome of a batch than the first one did. */
  BATCH_HAS_ONE_OUTCOME,
  /** At the end, no ledger has a lock or an entry. */
  NO_LOCK_STAYS,
  /**
   * A strong operation sees each write, ordinary or strong, that a quorum acknowledged before the operation started.
   */
  STRONG_SEES_WRITES,

  /** Each answer to a session covers everything that the session has seen of the key. */
  SESSIONS_SEE_WHAT_THEY_SAW,
  /**
   * A command of any kind has the reply and the effect of one server, if its level meets those of all earlier writes.
   */
  COMMANDS_SEE_WRITES,
  /** No command at the level ALL succeeds while a replica of its key is down. */
  ALL_ASKS_EVERY_REPLICA,
  /** KV.CAS swaps if and only if the key is as its context names it. */
  SWAPS_MATCH_THEIR_CONTEXT,
  /** An answer belongs to its request. */
  ANSWERS_BELONG,
  /** A request gets exactly one answer, unless its node goes down. */
  ANSWERED_ONCE,
  /** A write that was refused is not applied. */
  REFUSED_IS_NOT_APPLIED,
  /** A write is applied at most once. */
  APPLIED_ONCE,
  /** A write that is acknowledged but not applied was replaced by one that was applied after the request began. */
  REPLACED_BY_A_LATER_WRITE,
  /** A node does not perform a peer's request after its deadline. */
  LATE_IS_REFUSED,
  /** No hybrid clock is further ahead than the greatest reading of its own machine's clock plus the clock limit. */
  CLOCKS_STAY_WITHIN_SKEW,
  /** A scan returns each key that existed during the whole scan. */
  SCANS_FIND_ALL,
  /** A context that a read returned is accepted, while the clocks differ by no more than the limit. */
  HONEST_CONTEXTS_ARE_TAKEN,
  /** A hint is deleted only when its owner has it on disk, or another replica if it was handed over. */
  HINTS_REACH_THEIR_OWNER,
  /** Some time after all faults end, no node holds hints. */
  HINTS_DRAIN,
  /** Above their limit, the hints of a node do not grow. */
  HINTS_ARE_BOUNDED,
  /** An element of a collection exists if it was added, and not if it was deleted since. No older value returns. */
  ELEMENTS_ARE_AS_WRITTEN,
  /** A counter contains each acknowledged increment once, unless it was set or deleted since. */
  COUNTERS_ARE_RIGHT,
  /** After all faults end, each request succeeds. */
  RECOVERS,
  /** A healthy network causes no hint, recovery, unfit node, closed link or silent executor, however slow it is. */
  DISTANCE_IS_NO_FAULT,
  /** After all faults end, replicas become equal without any request. */
  REPLICAS_CONVERGE,
  /** The trees that replicas compare match their records. */
  TREES_ARE_OF_THE_RECORDS,
  /** After reads of a key at all replicas, their records are equal. */
  REPLICAS_AGREE,
  /** The numbers of open operations and queued steps of a node have a limit, however many clients it has. */
  QUEUES_ARE_BOUNDED,
  /** No node ends an acknowledged value before its expiry, whatever one clock says. */
  NOTHING_ENDS_EARLY,
  /** At the end, no operation and no call is open. */
  NOTHING_STAYS_OPEN,
  /** The core never throws an exception. */
  NEVER_THROWS
}
