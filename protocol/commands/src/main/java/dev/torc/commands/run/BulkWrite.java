package dev.torc.commands.run;

import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.keyspace.Keyspace;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The writes of one command to any number of elements of a collection. Reads do not show them before {@link #finish},
 * so the command may list the elements meanwhile. It writes each element once at most.
 *
 * <p>
 * A few writes wait in memory. If a single command has more than its limits allow, all are {@linkplain Keyspace#spill
 * spilled}. The command must not read these elements afterwards. A command that runs in parts spills nothing, and must
 * limit its writes itself.
 */
public final class BulkWrite {

  /** @param element empty for a removal */
  private record Write(Bytes name, Optional<KeyElement> element) {}

  private final CommandRun run;
  private final KeyName key;
  private final List<Write> held = new ArrayList<>();
  private long heldBytes;
  private boolean maySpill;
  private boolean counts = true;
  private boolean spills;

  BulkWrite(CommandRun run, KeyName key) {
    this.run = run;
    this.key = key;
    this.maySpill = run.limits().spills() && run.keyspace().maySpill();
  }

  /** The writes do not count as reads of the command. */
  public BulkWrite uncounted() {
    counts = false;
    return this;
  }

  /** The command has counted or made these elements, so they are in memory anyway. */
  public BulkWrite inMemory() {
    maySpill = false;
    return uncounted();
  }

  /** The element must exist. */
  public void remove(Bytes name) {
    add(new Write(name, Optional.empty()), name.size());
  }

  /** The element must exist. */
  public void replace(KeyElement element) {
    add(new Write(element.name(), Optional.of(element)), (long) element.name().size() + element.payload().size());
  }

  /** Whether a part takes no further write. */
  public boolean isFull() {
    var limits = run.limits();
    return limits.isInParts() && (held.size() >= limits.maxPartElements() || heldBytes > limits.maxHeldBytes());
  }

  /** Before each field of a command that leaves no {@link Rest}. Its client's node then sends fewer fields. */
  public void checkSize() {
    if (run.limits().parts() == CommandLimits.Parts.SMALL && isFull()) {
      throw run.tooManyElements(held.size());
    }
  }

  private void add(Write write, long bytes) {
    if (counts && !maySpill && (write.element.isPresent() || !run.limits().isInParts())) {
      write.element.ifPresentOrElse(run::counted, () -> run.counted(write.name));
    } else {
      run.keyspace().onWork(1, write.name.size());
    }
    held.add(write);
    heldBytes += bytes;
    spills |= maySpill && (held.size() > run.limits().maxElements() || heldBytes > run.limits().maxHeldBytes());
    if (spills) {
      held.forEach(it -> run.keyspace().spill(key, it.name, it.element));
      held.clear();
    }
  }

  public void finish() {
    for (var write : held) {
      write.element.ifPresentOrElse(element -> run.keyspace().putElement(key, element),
          () -> run.keyspace().removeElement(key, write.name));
    }
  }
}
