package dev.torc.cluster.commit.ordered;

import dev.torc.cluster.data.version.Publication;
import dev.torc.cluster.data.version.StoredRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * The publications that one coordinator has completed. A later one takes over the actors of one of them.
 *
 * <p>
 * Each actor stays in the version vectors of the key and of its elements. With new actors each time, these would grow
 * without a limit if an application renames a new collection onto one key every minute. A publication supersedes the
 * earlier values of its actor. So it takes over only an actor that no other copy uses, and whose values in this key are
 * deleted.
 */
public final class Publications {
  private static final int MOST = 64;

  private final List<Publication> completed = new ArrayList<>();

  /** A read that begins now finds what these have done. */
  public List<Publication> completed() {
    return List.copyOf(completed);
  }

  /**
   * Prefers an actor that the key knows already.
   *
   * @param before those that were completed when the read of the destination began
   * @param destination as a quorum holds it
   * @param fresh for the case that no actor is free
   */
  public Publication begin(List<Publication> before, StoredRecord destination, Publication fresh) {
    var free = before.stream().filter(it -> completed.contains(it) && it.isOverIn(destination)).toList();
    var earlier = free.stream().filter(it -> it.isKnownTo(destination)).findFirst().or(() -> free.stream().findFirst());
    earlier.ifPresent(completed::remove);
    return earlier.map(it -> it.next(fresh.mark().hlc())).orElse(fresh);
  }

  /** Only for one that is shown. Another one may have left hidden values, which a later mark would show. */
  public void onShown(Publication publication) {
    if (completed.size() < MOST) {
      completed.add(publication);
    }
  }
}
