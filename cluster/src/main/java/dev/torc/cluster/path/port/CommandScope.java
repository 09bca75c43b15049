package dev.torc.cluster.path.port;

import dev.torc.cluster.network.message.Spent;
import java.util.function.Consumer;

/**
 * The command to which a piece of work on an event loop belongs. A command runs in steps, with waits between them. Each
 * wait notes the {@link Current} scope, and runs the next step in it. So an exception in any step ends the right
 * command, and no other work of the event loop.
 */
public abstract class CommandScope {
  /** The scope in which one event loop runs now. */
  public static final class Current {
    private CommandScope scope;

    /** @param faults gets the exceptions of work that no client waits for */
    public Current(Consumer<Throwable> faults) {
      scope = new CommandScope(this) {
        @Override
        public void onFault(Throwable fault) {
          faults.accept(fault);
        }
      };
    }

    public CommandScope scope() {
      return scope;
    }
  }

  private final Current current;

  protected CommandScope(Current current) {
    this.current = current;
  }

  /** Runs the next step of the command, now or after other clients have had their turn. */
  public void resume(Action step) {
    runNow(step);
  }

  /** A request that has waited behind others of the connection leaves now. */
  public void onSent() {}

  /** The command waits for a lock. So it leaves its room in the admission to others. */
  public void onWait() {}

  /** The command enters its line, which is admitted by itself. No command holds a ticket while it waits for one. */
  public void onLine() {}

  /** Whether other commands of its transaction have run. It then begins even if its client has left. */
  public boolean completesTransaction() {
    return false;
  }

  /** A request is about to end. */
  public void onSpent(Spent spent) {}

  /** A step has ended with an exception. The command must be answered, unless it is already. */
  public abstract void onFault(Throwable fault);

  protected final void runNow(Action step) {
    var outer = current.scope;
    current.scope = this;
    try {
      step.run();
    } catch (RuntimeException | StackOverflowError fault) {
      onFault(fault);
    } finally {
      current.scope = outer;
    }
  }
}
