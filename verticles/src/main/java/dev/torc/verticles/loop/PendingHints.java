package dev.torc.verticles.loop;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.HintAnswer.Owed;
import dev.torc.cluster.data.storage.HintAnswer.Tally;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * The last known number of hints that this node holds. The loop of the background work sets it, and any thread may read
 * it.
 */
public final class PendingHints {
  private final List<Consumer<Tally>> followers = new CopyOnWriteArrayList<>();
  private volatile Tally tally = new Tally(List.of(), Tally.NONE);

  public void onTally(Tally now) {
    tally = now;
    followers.forEach(follower -> follower.accept(now));
  }

  /** @param follower receives each tally, on the loop that sets it */
  public void follow(Consumer<Tally> follower) {
    followers.add(follower);
  }

  public Tally tally() {
    return tally;
  }

  public long of(NodeId owner) {
    return tally.owners().stream().filter(owed -> owed.owner().equals(owner)).mapToLong(Owed::hints).sum();
  }
}
