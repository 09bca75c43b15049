package dev.torc.protocol.command.option;

/** How KV.LEVEL changes one of a connection's two levels. */
public sealed interface LevelChange {
  LevelChange KEEP = new Keep();
  LevelChange DEFAULT = new Default();

  /** The command does not name this level. */
  record Keep() implements LevelChange {}

  /** DEFAULT: the connection's own level is removed. The key's policy or the configuration then applies. */
  record Default() implements LevelChange {}

  record To(Level level) implements LevelChange {}
}
