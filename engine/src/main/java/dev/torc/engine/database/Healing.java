package dev.torc.engine.database;

import dev.torc.cluster.data.time.Moment;
import dev.torc.engine.config.EngineConfig;
import dev.torc.engine.files.DiskSpace;
import dev.torc.engine.table.Tables;
import java.io.IOException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a damaged database is set aside automatically. The replica then gets its records back from the old
 * database and from the other replicas. This needs space for a second copy. It happens at most once an hour, because a
 * bad disk or bad memory would damage each new database too.
 */
final class Healing {
  private static final Logger LOG = LoggerFactory.getLogger(Healing.class);
  private static final long AGAIN_MILLIS = 3_600_000;

  private final Damage damage = new Damage();
  private final EngineConfig config;
  private final DiskSpace space;
  private final Supplier<Moment> time;
  private final ErrorRecheck secondLook;
  private boolean isDone;
  private long doneMillis;
  private String said;

  Healing(EngineConfig config, DiskSpace space, Supplier<Moment> time) {
    this.config = config;
    this.space = space;
    this.time = time;
    this.secondLook = new ErrorRecheck(damage, space);
  }

  Damage damage() {
    return damage;
  }

  Moment now() {
    return time.get();
  }

  /**
   * Called once a second.
   *
   * @param salvages whether an earlier database that was set aside is still being read
   */
  boolean isDue(boolean salvages) {
    secondLook.onSecond(time.get().steadyMillis());
    if (!damage.isFound()) {
      return false;
    }
    boolean isTooSoon = salvages || isDone && time.get().steadyMillis() - doneMillis < AGAIN_MILLIS;
    if (isTooSoon) {
      say("the node repairs itself at most once an hour: the disk or the memory is bad. Replace it, or the"
          + " node, or start the node with --recover to set the database aside once more");
    }
    return !isTooSoon && hasRoom();
  }

  void onDone(SetAside aside) {
    isDone = true;
    said = null;
    doneMillis = time.get().steadyMillis();
    LOG.warn("the damaged database was set aside as {}. Its readable records are kept, and the rest is fetched from the"
        + " other replicas. Until then answers of this node do not count in read quorums",
        aside.in(config.directory()));
  }

  private boolean hasRoom() {
    try {
      long needed = space.usedBytes(Tables.DIRECTORY);
      long there = space.usableBytes() - config.lowSpaceBytes();
      if (needed > there) {
        say("the repair needs more free space: it takes " + (needed >> 20) + " MB and there are only "
            + (Math.max(0, there) >> 20) + " MB. It starts when there is enough space");
      }
      return needed <= there;
    } catch (IOException unknown) {
      return false;
    }
  }

  private void say(String why) {
    if (!why.equals(said)) {
      said = why;
      LOG.error("{}; {}", damage.line(), why);
    }
  }
}
