package dev.torc.cluster.commit.execution;

import dev.torc.cluster.data.batch.Spool;
import dev.torc.commands.keyspace.Keyspace;
import dev.torc.commands.keyspace.SpillFailed;
import dev.torc.protocol.Bytes;
import java.util.function.ObjLongConsumer;

/** Runs the program of a request. A run has no effect but its result and its calls to the keyspace. */
public interface Interpreter {

  /**
   * @param nowMillis decides what has expired
   * @param mostBytes limits the memory of the run, below the limits of the node
   */
  Bytes run(Bytes program, Keyspace keyspace, long nowMillis, long mostBytes);

  /**
   * New space for the writes that a run spills.
   *
   * @throws SpillFailed if the node has none
   */
  default Spool.Space spoolSpace() {
    throw new SpillFailed("the node has no space for the writes of a large command");
  }

  /**
   * Blocks until the node has room for a further long script.
   *
   * @param run gets an interpreter for one run, and the milliseconds of the wait
   */
  default void admitLongScript(ObjLongConsumer<Interpreter> run) {
    run.accept(this, 0);
  }
}
