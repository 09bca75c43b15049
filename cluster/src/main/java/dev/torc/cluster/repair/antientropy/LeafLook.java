package dev.torc.cluster.repair.antientropy;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.TreeAnswer;
import dev.torc.cluster.data.storage.TreeStep;
import dev.torc.cluster.data.storage.slot.ScanPoint;
import dev.torc.cluster.data.version.RecordHash;
import dev.torc.cluster.runtime.upkeep.TaskContext;
import java.util.List;
import java.util.TreeMap;

/**
 * Finds the differing keys at the beginning of a part of a leaf. This node lists one page of its keys. If they are few,
 * the peer lists its own. Otherwise the peer gets their sum, and divides the page if its own sum differs. Then it lists
 * only the spans that differ. So the bytes for a large leaf follow its differences, and hardly its keys.
 */
final class LeafLook {
  /** Approximate bytes of a key's digest without the key, and of a span. */
  private static final int DIGEST_BYTES = 12;
  private static final int SPAN_BYTES = 18;

  /** @param mine {@link RecordHash#NONE} if the key is not held */
  record Differing(Key key, long mine, long theirs) {}

  private final TreeStep.Digests part;
  private final NodeId peer;
  private final int mostListed;
  private final TreeExchange exchange;
  private List<TreeAnswer.Digest> mine = List.of();

  /** @param mostListed a page with more keys is compared by its sum first */
  LeafLook(TreeStep.Digests part, NodeId peer, int mostListed, TreeExchange exchange) {
    this.part = part;
    this.peer = peer;
    this.mostListed = mostListed;
    this.exchange = exchange;
  }

  void begin(TaskContext context) {
    exchange.ask(context.self(), part, context, (answer, later) -> {
      if (answer instanceof TreeAnswer.Digested page) {
        mine = page.keys();
        onOwnPage(part.endOf(page), later);
      } else {
        exchange.onFailure(answer);
      }
    });
  }

  private void onOwnPage(ScanPoint end, TaskContext context) {
    if (mine.size() <= mostListed) {
      list(part.between(part.from(), end), end, part.to(), context);
    } else {
      var sum = new TreeStep.Divide(part.between(part.from(), end), TreeAnswer.Digest.sum(mine));
      exchange.ask(peer, sum, context, this::onDivided);
    }
  }

  private void onDivided(StoreAnswer answer, TaskContext context) {
    if (!(answer instanceof TreeAnswer.Divided divided) || !divided.isWithin(part)) {
      exchange.onFailure(answer);
      return;
    }
    exchange.count((long) SPAN_BYTES * divided.spans().size());
    var bounds = divided.differing(part.from(), mine).bounds();
    for (int i = 0; i < bounds.size(); i += 2) {
      var to = bounds.get(i + 1);
      list(part.between(bounds.get(i), to), to, to, context);
    }
    leave(divided.end(), part.to());
  }

  /**
   * @param known where the own page ends
   * @param to what neither page reaches before this place is left to another look
   */
  private void list(TreeStep.Digests asked, ScanPoint known, ScanPoint to, TaskContext context) {
    exchange.ask(peer, asked, context, (answer, later) -> {
      if (!(answer instanceof TreeAnswer.Digested page)) {
        exchange.onFailure(answer);
        return;
      }
      page.keys().forEach(digest -> exchange.count(DIGEST_BYTES + digest.key().bytes().size()));
      var end = asked.endOf(page).compareTo(known) < 0 ? asked.endOf(page) : known;
      differing(TreeAnswer.Digest.between(mine, asked.from(), end),
          TreeAnswer.Digest.between(page.keys(), asked.from(), end)).forEach(key -> exchange.onDiffering(key, later));
      leave(end, to);
    });
  }

  private void leave(ScanPoint from, ScanPoint to) {
    if (from.compareTo(to) < 0) {
      exchange.onLeft(part.between(from, to));
    }
  }

  private static List<Differing> differing(List<TreeAnswer.Digest> here, List<TreeAnswer.Digest> there) {
    var all = new TreeMap<Key, Differing>();
    here.forEach(it -> all.put(it.key(), new Differing(it.key(), it.hash(), RecordHash.NONE)));
    there.forEach(it -> all.merge(it.key(), new Differing(it.key(), RecordHash.NONE, it.hash()),
        (own, other) -> new Differing(own.key, own.mine, other.theirs)));
    return all.values().stream().filter(it -> it.mine != it.theirs).toList();
  }
}
