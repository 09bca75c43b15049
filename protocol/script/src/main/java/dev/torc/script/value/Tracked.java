package dev.torc.script.value;

/** A value that needs memory of its own. */
public abstract class Tracked {
  private static final int SHARED = -1;

  /** The number of the last count that saw this value. */
  private int seen;

  protected Tracked() {}

  /** @param isShared as after {@link #share} */
  Tracked(boolean isShared) {
    seen = isShared ? SHARED : 0;
  }

  /** The value belongs to no run: several threads may read it, and no run counts it. */
  protected final void share() {
    seen = SHARED;
  }

  /** Whether this count sees the value for the first time. */
  final boolean isNewTo(int count) {
    if (seen == SHARED || seen == count) {
      return false;
    }
    seen = count;
    return true;
  }

  /** The estimated bytes of this value alone. */
  protected abstract long footprint();

  /** Names the values that this one refers to. */
  protected void reach(LiveValues live) {}
}
