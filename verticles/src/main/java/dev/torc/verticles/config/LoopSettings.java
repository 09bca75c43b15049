package dev.torc.verticles.config;

import dev.torc.verticles.config.file.Settings;
import dev.torc.verticles.config.memory.HeapPlan;

/** The number of event loops, and how their sockets are driven. */
public record LoopSettings(int eventLoops, Transport transport) {

  public LoopSettings {
    Allowed.count("torc.event-loops", eventLoops, 1, 256);
  }

  static LoopSettings from(Settings settings, HeapPlan heap) {
    return new LoopSettings(settings.autoOrCount("torc.event-loops", heap.eventLoops()),
        settings.choice("torc.transport", Transport.class));
  }
}
