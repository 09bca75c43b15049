package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.disk.KnownDisks;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.Ring;
import dev.torc.cluster.membership.copies.DiskBook;
import java.util.List;

/** What a store in memory knows of the disks of all members. A write of that is never lost. */
public final class MemoryDisks implements DiskBook.Store {
  private DiskBook book = new DiskBook(this);
  private KnownDisks known = KnownDisks.NONE;
  private long writes;
  private boolean isInDoubt;
  private Runnable sync = () -> {};

  public StoreAnswer perform(DiskStep step, NodeId self, Ring ring, long wallMillis) {
    return book.perform(List.of(step), self, ring, wallMillis).getFirst();
  }

  /** The next step is the first one of a process. */
  public void reopen() {
    book = new DiskBook(this);
  }

  public void onWritten() {
    writes++;
  }

  public void doubt(boolean newDoubt) {
    isInDoubt = newDoubt;
  }

  public void syncBy(Runnable newSync) {
    sync = newSync;
  }

  @Override
  public long writes() {
    return writes;
  }

  @Override
  public boolean sync() {
    sync.run();
    return true;
  }

  @Override
  public boolean write(KnownDisks next) {
    known = next;
    return true;
  }

  @Override
  public KnownDisks known() {
    return known;
  }

  @Override
  public boolean isInDoubt() { return isInDoubt; }
}
