package dev.torc.script.machine;

import dev.torc.script.value.LiveValues;

/** What the libraries keep during a run. The machine holds it, and counts its memory. */
public interface LibraryState {
  /** Names the values that it keeps. */
  void reach(LiveValues live);
}
