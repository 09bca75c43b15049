package dev.torc.cluster.quorum.keyspace;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.quorum.operation.CompositeCoordination;
import dev.torc.cluster.quorum.operation.EventContext;
import dev.torc.cluster.quorum.operation.ReplyTarget;
import dev.torc.protocol.command.option.Level;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Removes the deleted keys from a page of a scan. A key is <em>disputed</em> if one replica has listed it and another
 * one has not. Either of them may be behind, so a majority is read. That read also repairs the key.
 */
final class DisputedKeysCoordination extends CompositeCoordination {
  private static final int MAX_OPEN_READS = 32;

  private final Outcome.Listed page;
  private final List<Key> disputed;
  private final Set<Key> deleted = new TreeSet<>();
  private int asked;
  private int answered;

  /** @param disputed at least one */
  DisputedKeysCoordination(Outcome.Listed page, List<Key> disputed, ReplyTarget target) {
    super(target);
    this.page = page;
    this.disputed = disputed;
  }

  @Override
  public void start(EventContext context) {
    while (asked < disputed.size() && asked - answered < MAX_OPEN_READS && context.isOpen(this)) {
      int place = asked++;
      context.open(context.requirements().read(disputed.get(place), Level.QUORUM, Selected.NONE).withoutValues(),
          new ReplyTarget.Part(this, place));
    }
  }

  @Override
  public void onPart(int place, Outcome outcome, EventContext context) {
    if (!(outcome instanceof Outcome.Found found)) {
      finish(outcome, context);
      return;
    }
    if (!found.record().isLive(context.now().wallMillis())) {
      deleted.add(disputed.get(place));
    }
    if (++answered < disputed.size()) {
      start(context);
    } else {
      finish(new Outcome.Listed(page.keys().stream().filter(key -> !deleted.contains(key)).toList(), page.next()),
          context);
    }
  }
}
