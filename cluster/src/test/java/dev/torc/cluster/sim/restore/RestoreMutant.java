package dev.torc.cluster.sim.restore;

import dev.torc.cluster.commit.ledger.Ledger;
import dev.torc.cluster.data.batch.Batch;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.Change;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.restore.Coverage;
import dev.torc.cluster.restore.KeyCopies;
import dev.torc.cluster.restore.Replay;
import dev.torc.cluster.sim.cluster.SimNode;

/** Each one lacks one rule of the restore to a moment. */
public enum RestoreMutant {
  NONE,
  /** Each store logs a write by its own clock. */
  TIMES_EACH_KEY {
    @Override
    Change logged(SimNode node, Change change) {
      return new Change(node.moment().wallMillis(), change.key(), change.record());
    }
  },
  /** Only the keys that a batch writes give its time. */
  IGNORES_WHAT_IT_HAS_READ {
    @Override
    long commitMillis(Batch batch) {
      return batch.keys().stream().mapToLong(it -> Hlc.millis(it.writes().version().greatestHlc())).filter(it -> it > 0)
          .max().orElse(batch.header().commitMillis());
    }
  },
  /** A request reaches its executor without the clock of its client's node. */
  IGNORES_ITS_CONNECTION {
    @Override
    public PeerMessage.Single received(PeerMessage.Single message) {
      return message instanceof PeerMessage.Forward it
          ? new PeerMessage.Forward(it.id(), it.deadlineMillis(), 0, it.request())
          : super.received(message);
    }
  },
  TAKES_THE_STAMP {
    @Override
    long commitMillis(Batch batch) {
      return Math.max(batch.header().commitMillis(), batch.header().stampMillis());
    }
  },
  /** Each stream counts as if it had no hole before it. */
  IGNORES_HOLES {
    @Override
    Coverage.Log log(Coverage.Log log) {
      return new Coverage.Log(log.node(), 0, log.closedMillis(), log.hasLeft());
    }
  },
  /** A head names the time that the node has asked for. */
  CLOSES_PAST_LOCKS {
    @Override
    public long closeTime(Ledger<?> ledger, long millis) {
      ledger.close(millis);
      return millis;
    }
  },
  /** The closed time waits for locks, but the ledger does not learn it. */
  VOTES_FOR_CLOSED_TIMES {
    @Override
    public long closeTime(Ledger<?> ledger, long millis) {
      return ledger.overdueAtMillis() == Long.MAX_VALUE ? millis : 0;
    }
  },
  KEEPS_THE_LAST_ROOT {
    @Override
    void replay(KeyCopies copies, Key key, StoredRecord change, long millis) {
      copies.add(change);
    }
  },
  MERGES_OLD_ROWS {
    @Override
    boolean takes(Replay replay, long storedMillis, long changeMillis) {
      return changeMillis <= replay.atMillis();
    }
  };

  Change logged(SimNode node, Change change) {
    return change;
  }

  long commitMillis(Batch batch) {
    return batch.header().commitMillis();
  }

  public final BatchStep toLedger(BatchStep step) {
    return switch (step) {
      case BatchStep.Prepare it -> new BatchStep.Prepare(timed(it.batch()), it.isRepeated(), it.isNear(), it.bid());
      case BatchStep.End it -> new BatchStep.End(it.id(), it.verdict(), it.batch().map(this::timed));
      default -> step;
    };
  }

  private Batch timed(Batch batch) {
    long millis = commitMillis(batch);
    return millis == batch.header().commitMillis()
        ? batch
        : new Batch(batch.header().withCommitTime(millis), batch.keys(), batch.replies());
  }

  /** Steps spread the clocks so fast that they would hide a missing rule. A real loop may get none for a while. */
  public PeerMessage.Single received(PeerMessage.Single message) {
    return switch (message) {
      case PeerMessage.Perform it -> new PeerMessage.Perform(it.id(), it.deadlineMillis(), 0, it.step(), it.isOfTask());
      case PeerMessage.Performed it -> new PeerMessage.Performed(it.id(), 0, it.answer());
      default -> message;
    };
  }

  public long closeTime(Ledger<?> ledger, long millis) {
    return ledger.close(millis);
  }

  Coverage.Log log(Coverage.Log log) {
    return log;
  }

  boolean takes(Replay replay, long storedMillis, long changeMillis) {
    return replay.takes(storedMillis, changeMillis);
  }

  void replay(KeyCopies copies, Key key, StoredRecord change, long millis) {
    copies.replay(key, change, millis);
  }
}
