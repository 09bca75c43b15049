package dev.torc.cluster.commit.ledger;

import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.time.Moment;

/**
 * The anchor of the batch that has locked each key last. A vote against a batch names it, so requests that share keys
 * meet at one executor.
 *
 * <p>
 * This only guides requests. So it is a table of fixed size, in which a key displaces another.
 */
final class KeyAnchors {
  private static final int PLACES = 1 << 13;

  /** The longest time for which an anchor is named. An executor that has not used the key since is not in the way. */
  private static final long REMEMBERED_MILLIS = 1_000;

  private final long[] keys = new long[PLACES];
  private final char[] anchors = new char[PLACES];
  private final long[] notedMillis = new long[PLACES];

  void note(KeyPart part, Moment now) {
    int place = place(part.key());
    keys[place] = name(part.key());
    anchors[place] = (char) part.anchor();
    notedMillis[place] = now.steadyMillis();
  }

  /** The anchor that a vote against the batch names: the lesser of both. The next such vote names it too. */
  int refuse(KeyPart part, Moment now) {
    int place = place(part.key());
    boolean isKnown = keys[place] == name(part.key()) && now.steadyMillis() - notedMillis[place] < REMEMBERED_MILLIS;
    int last = isKnown ? anchors[place] : part.anchor();
    if (last > part.anchor()) {
      note(part, now);
    }
    return Math.min(last, part.anchor());
  }

  /** Never 0. */
  private static long name(Key key) {
    return (long) (key.database() + 1) << 48 | key.position();
  }

  private static int place(Key key) {
    return key.hashCode() + key.database() & PLACES - 1;
  }
}
