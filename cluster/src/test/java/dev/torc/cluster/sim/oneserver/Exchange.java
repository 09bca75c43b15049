package dev.torc.cluster.sim.oneserver;

import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.sim.cluster.SimPrograms;
import dev.torc.cluster.sim.cluster.SimReply;
import dev.torc.commands.program.Program;
import java.util.List;
import java.util.stream.Stream;

/** One command or one transaction of a client, and its reply. */
public final class Exchange {
  private final int client;
  private final List<String> lines;
  private final Program.Work work;
  private final List<String> keys;
  private final List<Integer> slots;
  private final boolean onlyReads;
  private final List<Exchange> earlier;
  private final long sentAt;
  private SimReply reply = SimReply.LOST;
  private long answeredAt = Long.MAX_VALUE;
  /** For a reader. */
  private String remark;

  /**
   * @param lines as for {@link SimPrograms}; several are a transaction
   * @param allKeys the words that name keys, also as arguments of scripts
   * @param pipeline what the client has sent before on the same connection, without waiting for the replies
   */
  Exchange(int client, Port port, List<String> lines, List<String> allKeys, List<Exchange> pipeline, long sentAt) {
    this.client = client;
    this.lines = lines;
    this.work = lines.size() == 1
        ? SimPrograms.step(lines.getFirst())
        : new Program.Transaction(List.of(), lines.stream().map(SimPrograms::step).toList());
    this.keys = lines.stream().flatMap(line -> Stream.of(line.split(" "))).filter(allKeys::contains).distinct()
        .toList();
    this.slots = SimPrograms.keys(work).map(Slot::of).toList();
    this.onlyReads = SimPrograms.onlyReads(work);
    this.sentAt = sentAt;
    this.earlier = pipeline.stream().filter(other -> port.keepsOrder(other, this)).toList();
    this.remark = earlier.isEmpty() ? "" : " (pipelined)";
  }

  /** What a listing that has begun with this exchange says about one key. It follows only these writes. */
  Exchange asRead(String key, boolean exists, List<Exchange> writes, long endedAt) {
    var read = new Exchange(client, Port.CLIENT, List.of("EXISTS " + key), List.of(key), writes,
        writes.stream().mapToLong(Exchange::sentAt).max().orElse(0));
    read.onReply(new SimReply(exists ? ":1" : ":0"), endedAt);
    read.remark = " (by " + lines.getFirst() + " at " + sentAt + ")";
    return read;
  }

  /** The commands, without MULTI and EXEC. A script has its name in {@link SimPrograms} in place of its text. */
  public List<String> lines() {
    return lines;
  }

  public boolean isTransaction() { return lines.size() > 1; }

  public Program.Work work() {
    return work;
  }

  int client() {
    return client;
  }

  /** All keys that it may use. */
  List<String> keys() {
    return keys;
  }

  /** The slots of its declared keys. */
  List<Integer> slots() {
    return slots;
  }

  boolean onlyReads() {
    return onlyReads;
  }

  /** The exchanges of its pipeline that must take effect before it. */
  List<Exchange> earlier() {
    return earlier;
  }

  long sentAt() {
    return sentAt;
  }

  long answeredAt() {
    return answeredAt;
  }

  /** Until the reply has come, it is that of a lost connection. */
  SimReply reply() {
    return reply;
  }

  void onReply(SimReply received, long time) {
    reply = received;
    answeredAt = time;
  }

  /** Whether it is a write that may take effect at any later time, or never. */
  boolean isOpenWrite() {
    return !onlyReads && reply.isUncertain();
  }

  @Override
  public String toString() {
    return (isTransaction() ? "MULTI " + lines : lines.getFirst()) + remark;
  }
}
