package dev.torc.verticles.client.meter;

import dev.torc.cluster.network.message.Spent;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.ShownCommand;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;

/**
 * An entry of the slow log.
 *
 * @param id counts the entries of a node
 * @param endedAtMillis in wall time
 * @param address of the client
 * @param name of the client
 */
public record SlowCommand(long id, long endedAtMillis, Times times, ShownCommand command, String address, Bytes name) {
  /** Where the time of a command has gone. The parts add up to the whole. */
  public record Times(long queueMicros, long executionMicros, long replicasMicros, long diskMicros, long retryMicros,
      long retries) {
    /**
     * The nodes measure whole milliseconds, so a part gets no more than the others have left.
     *
     * @param waitedMicros behind earlier commands of the connection
     * @param usesReplicas false for a command that this node answers alone
     */
    public static Times of(long micros, long waitedMicros, Spent spent, boolean usesReplicas) {
      long queue = Math.min(micros, waitedMicros + 1_000 * spent.queueMillis());
      long retry = Math.min(micros - queue, 1_000 * spent.retryMillis());
      long execution = Math.min(micros - queue - retry, usesReplicas ? 1_000 * spent.executionMillis() : micros);
      long disk = Math.min(micros - queue - retry - execution, 1_000 * spent.diskMillis());
      return new Times(queue, execution, micros - queue - retry - execution - disk, disk, retry, spent.retries());
    }

    public long micros() {
      return queueMicros + executionMicros + replicasMicros + diskMicros + retryMicros;
    }
  }

  public void write(ByteWriter out) {
    out.varint(id).varint(endedAtMillis).varint(times.queueMicros).varint(times.executionMicros)
        .varint(times.replicasMicros).varint(times.diskMicros).varint(times.retryMicros).varint(times.retries)
        .all(command.words(), (word, same) -> same.bytes(word)).bool(command.isCut()).text(address).bytes(name);
  }

  public static SlowCommand read(ByteReader in) {
    return new SlowCommand(in.varint(), in.varint(),
        new Times(in.varint(), in.varint(), in.varint(), in.varint(), in.varint(), in.varint()),
        new ShownCommand(in.all(ByteReader::bytes), in.bool()), in.text(), in.bytes());
  }
}
