package dev.torc.cluster.node.tasks;

import dev.torc.cluster.data.batch.LedgerState;
import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.Expired;
import dev.torc.cluster.data.storage.HintAnswer;
import dev.torc.cluster.data.storage.slot.ProofState;
import dev.torc.cluster.data.storage.slot.SlotStates;
import dev.torc.cluster.data.storage.slot.Trees;
import dev.torc.cluster.membership.fitness.AwaitedHints;
import dev.torc.cluster.membership.topology.Progress;
import dev.torc.cluster.network.message.Fitness;
import dev.torc.cluster.pubsub.notification.KeyEvent;
import dev.torc.cluster.repair.antientropy.PairRound;
import dev.torc.cluster.repair.recovery.CatchUpState;
import dev.torc.protocol.Bytes;
import java.util.List;
import java.util.Optional;

/** What the background tasks read of their node, and what they report to it. */
public interface TaskHost {
  SlotStates slots();

  Trees trees();

  KnownDisks disks();

  LedgerState ledger();

  Fitness diskFitness();

  /** Grows whenever a vote finds this node's copy of a key different from another one. */
  long differences();

  /** N of a key by the policy of its prefix; 0 is the ring's. */
  int replicasOf(Key key);

  /** Every N that keys may have; 0 is the ring's. */
  List<Integer> replicaCounts();

  /** By the reports of gossip. */
  boolean isCatchingUp(NodeId peer);

  /** Whether the store has no states of formats 1 and 2. */
  boolean isMigrated();

  /** False if an earlier process has had {@link #onNoEarlyTombstones}. */
  boolean mayHaveEarlyTombstones();

  void onNoEarlyTombstones();

  /** The next string that has expired in the store. */
  Optional<Expired> nextExpired();

  /** The next key whose expiry another node has announced. */
  Optional<Expired> nextExpiredAtPeer();

  /** This node is to announce an expiry. */
  void onExpired(KeyEvent event);

  /** The next collection that has expired, or that has an expired field. */
  Optional<Expired> nextOverdue();

  /** Returns the program that removes what has expired of the key. {@link #onRemoved} gets its reply. */
  Bytes beginRemoval(Key key);

  /** Returns whether the program has left expired fields. */
  boolean onRemoved(Bytes reply);

  void onCompared(PairRound round);

  void onHints(HintAnswer.Tally tally);

  void onAwaitedHints(AwaitedHints.State state);

  void onCatchUp(CatchUpState state);

  void onProof(ProofState state);

  void onProgress(Progress progress);

  /** The peer knows a later state of this node than its directory has. The node must start again. */
  void onOutdated(NodeId peer);
}
