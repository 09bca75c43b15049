package dev.torc.verticles.client.meter;

import java.util.concurrent.atomic.LongAdder;

/** The bytes of this node's clients, and the rates of the last second. Any thread may use it. */
public final class Traffic {
  private final LongAdder reads = new LongAdder();
  private final LongAdder readBytes = new LongAdder();
  private final LongAdder writes = new LongAdder();
  private final LongAdder writtenBytes = new LongAdder();
  /** Null before the first second. */
  private Sample last;
  private volatile Rates rates = new Rates(0, 0, 0);

  private record Sample(long nanos, long commands, long readBytes, long writtenBytes) {}

  /** For each second. */
  public record Rates(double commands, double readBytes, double writtenBytes) {}

  public void onRead(long bytes) {
    reads.increment();
    readBytes.add(bytes);
  }

  public void onWritten(long bytes) {
    writes.increment();
    writtenBytes.add(bytes);
  }

  /** @param commands since the start of the node */
  public synchronized void onSecond(long commands, long nanos) {
    var now = new Sample(nanos, commands, readBytes.sum(), writtenBytes.sum());
    if (last != null && nanos - last.nanos > 0) {
      double seconds = (nanos - last.nanos) / 1e9;
      rates = new Rates((now.commands - last.commands) / seconds, (now.readBytes - last.readBytes) / seconds,
          (now.writtenBytes - last.writtenBytes) / seconds);
    }
    last = now;
  }

  public Rates rates() {
    return rates;
  }

  public long reads() {
    return reads.sum();
  }

  public long readBytes() {
    return readBytes.sum();
  }

  public long writes() {
    return writes.sum();
  }

  public long writtenBytes() {
    return writtenBytes.sum();
  }
}
