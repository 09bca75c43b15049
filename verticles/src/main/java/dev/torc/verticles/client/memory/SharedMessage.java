package dev.torc.verticles.client.memory;

import dev.torc.cluster.path.order.ReplyHold;
import dev.torc.protocol.resp.RespValue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** A published message on its way to the listeners of this node. Its memory counts once, until the last one has it. */
public final class SharedMessage {
  /** A message takes about this much memory beside its text, and so does its place in the queue of a listener. */
  public static final long EACH_BYTES = 64;

  private final RespValue value;
  private final long bytes;
  private final AtomicLong waitingBytes;
  private final AtomicInteger receivers = new AtomicInteger();

  /** @param waitingBytes those of all messages of the node */
  public SharedMessage(RespValue value, AtomicLong waitingBytes) {
    this.value = value;
    this.bytes = EACH_BYTES + ReplyHold.bytesOf(value);
    this.waitingBytes = waitingBytes;
  }

  public RespValue value() {
    return value;
  }

  public long bytes() {
    return bytes;
  }

  /** One more listener gets the message. It must call {@link #release} once. */
  public SharedMessage retain() {
    waitingBytes.addAndGet(receivers.getAndIncrement() == 0 ? EACH_BYTES + bytes : EACH_BYTES);
    return this;
  }

  /** From any thread. */
  public void release() {
    waitingBytes.addAndGet(receivers.decrementAndGet() == 0 ? -EACH_BYTES - bytes : -EACH_BYTES);
  }
}
