package dev.torc.engine;

import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.data.storage.DiskStep;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.membership.copies.DiskBook;
import dev.torc.engine.config.EngineHost;
import dev.torc.engine.database.Database;
import dev.torc.engine.files.DisksFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link DiskBook} on a thread of its own, because each of its writes replaces and syncs a file. */
public final class DiskWorker {
  private static final Logger LOG = LoggerFactory.getLogger(DiskWorker.class);
  private static final StoreAnswer BUSY = new StoreAnswer.Failed(StoreAnswer.Cause.BUSY,
      "the known disks cannot be stored now");

  private record Waiting(DiskStep step, Consumer<StoreAnswer> then) {}

  private record OwnRing(Ring ring, NodeId self) {}

  private final Database database;
  private final EngineHost host;
  private final DiskBook book = new DiskBook(new Directory());
  private final LinkedBlockingQueue<Waiting> waiting;
  /** One turn performs all steps that wait, so one more turn in the queue is enough. */
  private final ExecutorService thread = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(1),
      work -> new Thread(work, "torc-witness"), new ThreadPoolExecutor.DiscardPolicy());
  private volatile KnownDisks known;
  /** Null until the node has a ring. */
  private volatile OwnRing ownRing;

  DiskWorker(Database database, EngineHost host, KnownDisks stored) {
    this.database = database;
    this.host = host;
    this.known = stored;
    this.waiting = new LinkedBlockingQueue<>(database.config().maxQueuedSteps());
  }

  /** What this node has stored of its own disk and of those of its peers. Called by any thread. */
  public KnownDisks known() {
    return known;
  }

  /** @param then called once, on any thread. It must not block */
  public void submit(DiskStep step, Consumer<StoreAnswer> then) {
    if (ownRing == null || !waiting.offer(new Waiting(step, then))) {
      then.accept(BUSY);
    } else {
      thread.execute(this::performWaiting);
    }
  }

  void onRing(Ring ring, NodeId self) {
    ownRing = new OwnRing(ring, self);
  }

  void close() throws InterruptedException {
    thread.shutdown();
    if (!thread.awaitTermination(1, TimeUnit.MINUTES)) {
      throw new InterruptedException("the known disks are not stored after a minute");
    }
  }

  private void performWaiting() {
    var taken = new ArrayList<Waiting>();
    if (waiting.drainTo(taken) == 0) {
      return;
    }
    try {
      var at = ownRing;
      var answers = book.perform(taken.stream().map(Waiting::step).toList(), at.self, at.ring,
          host.time().get().wallMillis());
      for (int i = 0; i < taken.size(); i++) {
        taken.get(i).then.accept(answers.get(i));
      }
    } catch (RuntimeException | Error broken) {
      host.onBroken().accept(broken);
    }
  }

  private final class Directory implements DiskBook.Store {
    /** A database that takes the place of a damaged one counts from the beginning. */
    @Override
    public long writes() {
      var open = database.enter();
      try {
        return ((long) database.opening() << 44) + (open == null ? 0 : open.sequence());
      } finally {
        database.leave();
      }
    }

    @Override
    public boolean sync() {
      return database.sync();
    }

    @Override
    public boolean write(KnownDisks next) {
      try {
        DisksFile.write(database.config().directory(), next);
        known = next;
        return true;
      } catch (IOException failed) {
        LOG.debug("the known disks cannot be stored", failed);
        return false;
      }
    }

    @Override
    public KnownDisks known() {
      return known;
    }

    @Override
    public boolean isInDoubt() { return database.book().isInDoubt(); }
  }
}
