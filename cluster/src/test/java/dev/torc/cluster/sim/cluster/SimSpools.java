package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.commit.execution.Interpreter;
import dev.torc.cluster.data.batch.Spool;
import dev.torc.commands.keyspace.Keyspace;
import dev.torc.commands.keyspace.SpillFailed;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjLongConsumer;

/** The spools of all nodes, in memory. */
public final class SimSpools {
  /** Whether their disks take no more bytes. */
  public boolean areFull;
  public boolean areUnreadable;
  private int open;

  /** How many are not freed yet. */
  public int open() {
    return open;
  }

  Interpreter addTo(Interpreter interpreter) {
    return new Interpreter() {
      @Override
      public Bytes run(Bytes program, Keyspace keyspace, long nowMillis, long mostBytes) {
        return interpreter.run(program, keyspace, nowMillis, mostBytes);
      }

      @Override
      public void admitLongScript(ObjLongConsumer<Interpreter> run) {
        interpreter.admitLongScript(run);
      }

      @Override
      public Spool.Space spoolSpace() {
        open++;
        return new Space();
      }
    };
  }

  private final class Space implements Spool.Space {
    /** Null after {@link #free}, so that a later use throws. */
    private List<Bytes> parts = new ArrayList<>();

    @Override
    public long append(Bytes bytes) {
      if (areFull) {
        throw new SpillFailed("no space is left");
      }
      parts.add(bytes);
      return parts.size() - 1L;
    }

    @Override
    public Optional<Bytes> read(long position, int size) {
      return Optional.of(parts.get((int) position)).filter(part -> !areUnreadable);
    }

    @Override
    public void free() {
      parts.clear();
      parts = null;
      open--;
    }
  }
}
