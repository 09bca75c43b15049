package dev.torc.verticles.loop;

import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.data.storage.CountWithHashes;
import dev.torc.cluster.data.storage.DiskStep;
import dev.torc.cluster.data.storage.EpochStep;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.data.storage.MigrationStep;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.StoreStep;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.engine.DiskWorker;
import dev.torc.engine.LedgerWorker;
import dev.torc.engine.RocksEngine;
import dev.torc.engine.StorageShard;
import io.vertx.core.Context;
import java.util.ArrayList;
import java.util.List;

/**
 * The links of one machine from its event loop to all storage shards. Each shard has two: one for requests, and one for
 * background work.
 */
final class StoreLinks {
  private final List<ShardLink> requests = new ArrayList<>();
  private final List<ShardLink> background = new ArrayList<>();

  private final LoopTurn turn;
  private final LedgerWorker.Receiver fromLedger;
  private final ValueSizes sizes;
  private LedgerWorker ledger;
  private DiskWorker disks;
  private boolean isLedgerDue;

  StoreLinks(List<StorageShard> stores, Context context, LoopTurn turn, ValueSizes sizes, ShardLink.Answers answers) {
    this.turn = turn;
    this.sizes = sizes;
    this.fromLedger = (tickets, done) -> LoopTurn.later(context, () -> answers.accept(tickets, done));
    for (var store : stores) {
      requests.add(new ShardLink(store, context, turn, sizes, false, answers));
      background.add(new ShardLink(store, context, turn, sizes, true, answers));
    }
  }

  /** Must be called before the first step of a batch, and the first one on disks. */
  void connect(RocksEngine engine) {
    ledger = engine.ledger();
    disks = engine.disks();
  }

  /** Scans, counts and comparisons may go to any shard, because they read what all shards have committed. */
  void add(Effect.Store store) {
    if (EpochStep.within(store.step()) instanceof BatchStep step) {
      noteSizes(step);
      addForLedger(step, store.ticket());
      return;
    }
    if (EpochStep.within(store.step()) instanceof DiskStep step) {
      disks.submit(step, answer -> fromLedger.accept(new long[] {store.ticket()}, List.of(answer)));
      return;
    }
    int slot = switch (EpochStep.within(store.step())) {
      case StoreStep.OnKey step -> step.key().slot();
      case HintStep step -> step.slot();
      case StoreStep.FetchPage page -> page.key().slot();
      case StoreStep.SumElements sum -> sum.key().slot();
      case StoreStep.Look look -> look.key().slot();
      case StoreStep.FetchRange range -> range.key().slot();
      case StoreStep.Scan scan -> scan.from().slot();
      case StoreStep.Count count -> 0;
      case CountWithHashes count -> 0;
      case MigrationStep step -> 0;
      case StoreStep.Leftovers left -> left.from().slot();
      case ReapStep step -> step.key().slot();
      case TreeStep.Compare compare -> 0;
      case TreeStep.Digests digests -> digests.from().slot();
      case TreeStep.Divide divide -> divide.part().from().slot();
      case SlotStep.Records listing -> listing.from().slot();
      case SlotStep.ReportLoss report -> 0;
      case SlotStep.AcceptLoss accept -> 0;
      case SlotStep.OnSlot step -> step.slot();
      case DiskStep step -> throw new IllegalArgumentException("a step for the book of disks");
      case BatchStep step -> throw new IllegalArgumentException("a step for the ledger");
      case EpochStep step -> throw new IllegalArgumentException("an epoch within another: " + step);
    };
    (store.isBackground() ? background : requests).get(slot % requests.size()).add(store.ticket(), store.step());
  }

  /** The first read of a large string through this replica then waits for memory, and is not refused. */
  private void noteSizes(BatchStep step) {
    if (step instanceof BatchStep.Prepare prepare && prepare.valueBytes() > ValueSizes.ABOVE_BYTES) {
      for (var part : prepare.batch().keys()) {
        if (part.writes().elements().isEmpty() && part.writes().valueBytes() > ValueSizes.ABOVE_BYTES) {
          sizes.saw(part.key().bytes(), part.writes().valueBytes());
        }
      }
    }
  }

  /** The ledger is woken at the end of the turn, so that the steps of a turn share its sync. */
  private void addForLedger(BatchStep step, long ticket) {
    if (ledger.add(step, ticket, fromLedger) && !isLedgerDue) {
      isLedgerDue = true;
      turn.atEnd(() -> {
        isLedgerDue = false;
        ledger.wake();
      });
    }
  }
}
