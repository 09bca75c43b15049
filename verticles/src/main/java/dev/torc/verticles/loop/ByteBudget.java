package dev.torc.verticles.loop;

import dev.torc.cluster.path.port.MemoryShare;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Memory for large data that the connections of all event loops share. So a thousand connections together hold no more
 * than a few do.
 *
 * <p>
 * The rule: a connection raises its share before it takes more memory. Over the limit it waits, and gets its turn in
 * the order of arrival. If no other connection holds anything, its request always fits.
 *
 * <p>
 * The complication: two connections that hold memory and need more would wait for each other without end. So one at a
 * time may exceed the limit, if it can free nothing before it has more. And a connection that holds memory does not
 * wait for new ones. Small data is not counted here.
 */
public final class ByteBudget {
  /** Shorter data is not counted. */
  public static final int LARGE_BYTES = MemoryShare.LARGE_BYTES;

  private final long limitBytes;
  private final Deque<Share> waiting = new ArrayDeque<>();
  private long heldBytes;
  private long turns;
  private Share overdrawn;
  private volatile boolean overLimit;

  public ByteBudget(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  public long limitBytes() {
    return limitBytes;
  }

  public synchronized long heldBytes() {
    return heldBytes;
  }

  /** Read without a lock, for each command. */
  public boolean isOverLimit() { return overLimit; }

  /** The number of shares that wait. */
  public synchronized int waiting() {
    return waiting.size();
  }

  /** @param onGranted called on any thread when the memory that {@link Share#raise} refused has been granted */
  public Share share(Runnable onGranted) {
    return new Share(onGranted);
  }

  private void change(Share share, long bytes) {
    heldBytes += bytes - share.held;
    share.held = bytes;
    if (overLimit != heldBytes > limitBytes) {
      overLimit = !overLimit;
    }
    if (share == overdrawn && (bytes == 0 || heldBytes <= limitBytes)) {
      overdrawn = null;
    }
  }

  private boolean take(Share share, long bytes, boolean mayOverdraw) {
    boolean fits = heldBytes + bytes - share.held <= limitBytes || heldBytes == 0;
    if (!fits && (!mayOverdraw || overdrawn != null && overdrawn != share)) {
      return false;
    }
    if (!fits) {
      overdrawn = share;
    }
    change(share, bytes);
    return true;
  }

  private synchronized List<Runnable> granted() {
    var granted = new ArrayList<Runnable>();
    boolean newcomersWait = false;
    for (var each = waiting.iterator(); each.hasNext();) {
      var share = each.next();
      if (newcomersWait && share.held == 0) {
        continue;
      }
      boolean isNewcomer = share.held == 0;
      if (take(share, share.wanted, share.mayOverdraw)) {
        turns += isNewcomer ? 1 : 0;
        each.remove();
        share.wanted = 0;
        granted.add(share.onGranted);
      } else {
        newcomersWait |= share.held == 0;
      }
    }
    return granted;
  }

  /** The memory of one connection. Only one thread may use it. */
  public final class Share implements MemoryShare {
    private final Runnable onGranted;
    private long held;
    private long wanted;
    private boolean mayOverdraw;
    private boolean isClosed;

    private Share(Runnable onGranted) {
      this.onGranted = onGranted;
    }

    @Override
    public long turns() {
      synchronized (ByteBudget.this) {
        return turns;
      }
    }

    @Override
    public long held() {
      synchronized (ByteBudget.this) {
        return held;
      }
    }

    @Override
    public boolean raise(long bytes, boolean overdraw) {
      synchronized (ByteBudget.this) {
        if (bytes <= held || isClosed) {
          cancel();
          return true;
        }
        boolean inTurn = held > 0 || waiting.isEmpty() || wanted > 0 && waiting.peek() == this;
        if (inTurn && take(this, bytes, overdraw)) {
          cancel();
          return true;
        }
        if (wanted == 0) {
          waiting.add(this);
        }
        wanted = bytes;
        mayOverdraw = overdraw;
        return false;
      }
    }

    @Override
    public void become(long bytes) {
      synchronized (ByteBudget.this) {
        if (bytes == held || isClosed) {
          return;
        }
        change(this, bytes);
      }
      granted().forEach(Runnable::run);
    }

    @Override
    public boolean raiseNow(long bytes) {
      return raiseNow(bytes, false);
    }

    /** @param overdraw whether the share may be the one that exceeds the limit */
    public boolean raiseNow(long bytes, boolean overdraw) {
      synchronized (ByteBudget.this) {
        return bytes <= held || isClosed || take(this, bytes, overdraw);
      }
    }

    /** The same, if all shares together stay within the ceiling. */
    public boolean raiseWithin(long bytes, long ceilingBytes) {
      synchronized (ByteBudget.this) {
        return bytes <= held || isClosed || heldBytes + bytes - held <= ceilingBytes && take(this, bytes, false);
      }
    }

    @Override
    public long othersHeld() {
      synchronized (ByteBudget.this) {
        return heldBytes - held;
      }
    }

    @Override
    public void close() {
      synchronized (ByteBudget.this) {
        cancel();
        change(this, 0);
        isClosed = true;
      }
      granted().forEach(Runnable::run);
    }

    @Override
    public long limitBytes() {
      return limitBytes;
    }

    @Override
    public boolean isOverLimit() { return overLimit; }

    @Override
    public boolean isAnyWaiting() { return waiting() > 0; }

    private void cancel() {
      if (wanted > 0) {
        waiting.remove(this);
        wanted = 0;
      }
    }
  }
}
