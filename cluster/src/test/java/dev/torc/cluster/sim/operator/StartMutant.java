package dev.torc.cluster.sim.operator;

import dev.torc.cluster.sim.operator.Operator.Mistake;

/**
 * A start without one of its rules. The core has no code for mutants: the simulated shell hides a fact from it, or
 * drops an effect.
 */
enum StartMutant {
  NONE(Mistake.RESTART, Law.THE_CLUSTER_SERVES_AGAIN),
  /** Each answer looks like one of the node's own cluster. */
  TRUSTS_ANSWERS_OF_OTHER_CLUSTERS(Mistake.NO_VOLUME, Law.MEMBERS_KEEP_THEIR_FILES),
  /** The directory seems to have the first epoch. */
  TAKES_ANY_EPOCH_FOR_LATER(Mistake.JOIN, Law.MEMBERS_KEEP_THEIR_FILES),
  FOUNDS_AFTER_SILENCE(Mistake.JOIN, Law.SILENCE_FOUNDS_NOTHING),
  /** A founder publishes its set with an identity that is only in memory. */
  PUBLISHES_BEFORE_ITS_IDENTITY(Mistake.RESTART, Law.THE_CLUSTER_SERVES_AGAIN),
  SENDS_NO_NOTICES(Mistake.NO_VOLUME, Law.NO_WRITE_READS_AS_NIL),
  /** Each membership notice seems to come from an older cluster. */
  YIELDS_TO_YOUNGER_CLUSTERS(Mistake.NO_VOLUME, Law.THE_CLUSTER_SERVES_AGAIN),
  ABANDONS_WRITES(Mistake.NO_VOLUME, Law.NO_WRITE_IS_ABANDONED),
  /** A directory that takes over an identity does not note that it lacks the member's writes. */
  TAKES_OVER_WITHOUT_A_MARK(Mistake.NO_VOLUME, Law.NO_WRITE_READS_AS_NIL),
  /** The records of a former disk need room for a second copy. */
  COPIES_A_FORMER_DISK(Mistake.NO_VOLUME, Law.THE_CLUSTER_SERVES_AGAIN),
  KEEPS_AN_OUTDATED_DATABASE(Mistake.OLD_COPY, Law.THE_CLUSTER_SERVES_AGAIN),
  GOSSIPS_IN_DOUBT(Mistake.CLONE, Law.THE_ORIGINAL_STAYS),
  /** The process that never left does not make its copy stop. */
  ENDURES_ITS_COPY(Mistake.CLONE, Law.THE_ORIGINAL_STAYS);

  /** The mistake at which it shows. */
  final Mistake mistake;
  final Law broken;

  StartMutant(Mistake mistake, Law broken) {
    this.mistake = mistake;
    this.broken = broken;
  }
}
