package dev.torc.cluster.commit.ledger;

import dev.torc.cluster.commit.batch.Conflict;
import dev.torc.cluster.commit.batch.KeyPart;
import dev.torc.cluster.key.Key;
import dev.torc.cluster.time.Moment;

/**
 * The anchor of the batch that has locked each key last. A vote against a batch names it, so requests that share keys
 * meet at one executor. After such a vote, the key is kept for the lesser of both anchors, so that no request starves.
 *
 * <p>
 * This only guides requests. So it is a table of fixed size, in which a key displaces another.
 */
final class KeyAnchors {
  private static final int PLACES = 1 << 13;
  private static final long CLAIM_MILLIS = 100;

  /** The longest time for which an anchor is named. An executor that has not used the key since is not in the way. */
  private static final long REMEMBERED_MILLIS = 1_000;

  private final long[] keys = new long[PLACES];
  private final char[] anchors = new char[PLACES];
  private final long[] notedMillis = new long[PLACES];
  private final boolean[] isClaimed = new boolean[PLACES];

  void onLocked(KeyPart part, Moment now) {
    int place = place(part.key());
    boolean keepsClaim = isKnown(place, part.key(), now) && isClaimed[place] && anchors[place] == part.anchor()
        && now.steadyMillis() - notedMillis[place] < CLAIM_MILLIS;
    if (!keepsClaim) {
      note(place, part.key(), part.anchor(), false, now);
    }
  }

  /** Whether the key is kept for a lesser anchor. */
  boolean isClaimedAgainst(KeyPart part, Moment now) {
    int place = place(part.key());
    return isClaimed[place] && isKnown(place, part.key(), now) && anchors[place] < part.anchor()
        && now.steadyMillis() - notedMillis[place] < CLAIM_MILLIS;
  }

  /** The reason for a vote against the batch. */
  Conflict refuse(KeyPart part, Conflict.Kind kind, Moment now) {
    int place = place(part.key());
    int last = isKnown(place, part.key(), now) ? anchors[place] : part.anchor();
    if (last > part.anchor()) {
      note(place, part.key(), part.anchor(), true, now);
    }
    return new Conflict(part.key(), kind, last);
  }

  private void note(int place, Key key, int anchor, boolean claims, Moment now) {
    keys[place] = name(key);
    anchors[place] = (char) anchor;
    notedMillis[place] = now.steadyMillis();
    isClaimed[place] = claims;
  }

  private boolean isKnown(int place, Key key, Moment now) {
    return keys[place] == name(key) && now.steadyMillis() - notedMillis[place] < REMEMBERED_MILLIS;
  }

  /** Never 0. */
  private static long name(Key key) {
    return (long) (key.database() + 1) << 48 | key.position();
  }

  private static int place(Key key) {
    return key.hashCode() + key.database() & PLACES - 1;
  }
}
