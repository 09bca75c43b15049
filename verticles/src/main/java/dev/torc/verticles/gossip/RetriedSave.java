package dev.torc.verticles.gossip;

import dev.torc.engine.config.EngineException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Saves a state that is in force already. If the disk refuses the save, each tick repeats it. */
final class RetriedSave {
  private static final Logger LOG = LoggerFactory.getLogger(RetriedSave.class);

  private final Runnable save;
  private boolean isDue;

  /** @param save writes the latest state */
  RetriedSave(Runnable save) {
    this.save = save;
  }

  /** @throws EngineException if the state is not on the disk yet */
  void run() {
    isDue = true;
    save.run();
    isDue = false;
  }

  /** As {@link #run}, for a caller that does not depend on the save. */
  void attempt() {
    try {
      run();
    } catch (EngineException refused) {
      LOG.debug("metadata cannot be written yet: {}", refused.getMessage());
    }
  }

  void onTick() {
    if (isDue) {
      attempt();
    }
  }
}
