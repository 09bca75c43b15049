package dev.torc.cluster.commit.execution;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.storage.StoreAnswer;
import dev.torc.cluster.storage.element.Selected;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** What a run has lacked. It is fetched, and the run is repeated. */
public sealed interface Need {

  /** @param pagesAhead how many following pages are fetched too. It doubles, so a long listing takes few runs */
  record Look(Key key, Selected selected, int pagesAhead) implements Need {
    private static final int MOST_IDS = 256;
    private static final int GROWTH = 4;
    private static final int MOST_LISTED = 2_048;

    /** Whether it asks only for the number of all elements. */
    public boolean isCount() {
      return selected instanceof Selected.Range range && range.equals(Selected.Range.count(range.type()));
    }

    /** The part that a run asks for after this one; empty after the last page. */
    public static Optional<Selected> after(Selected selected, StoreAnswer.Seen seen) {
      return switch (selected) {
        case Selected.Page page when seen.lastPlace() < Key.LAST_PLACE ->
          Optional.of(new Selected.Page(page.type(), seen.lastPlace() + 1, page.limit(), page.since()));
        case Selected.Range range when seen.survey().next().isPresent() ->
          Optional.of(range.behind(seen.survey()).atMost(Math.min(MOST_LISTED, GROWTH * range.limit())));
        default -> Optional.empty();
      };
    }
  }

  /** A key of the own store that is not in its cache, while the disk is slow. */
  record Load(Key key) implements Need {}

  /** Pages of the keys of a database, from a cursor on. */
  record Keys(int database, long cursor, int pagesAhead) implements Need {}

  /** The number of keys in a database. */
  record Size(int database) implements Need {}

  /** The same needs, each once. Elements of one key are asked for together. */
  static List<Need> together(List<Need> needs) {
    var all = new ArrayList<Need>();
    var ids = new LinkedHashMap<Key, TreeSet<Bytes>>();
    for (var need : new LinkedHashSet<>(needs)) {
      if (need instanceof Look look && look.selected instanceof Selected.Ids some && !some.ids().isEmpty()) {
        var ofKey = ids.computeIfAbsent(look.key, key -> new TreeSet<>());
        ofKey.addAll(some.ids());
        if (ofKey.size() >= Look.MOST_IDS) {
          all.add(new Look(look.key, new Selected.Ids(List.copyOf(ids.remove(look.key))), 0));
        }
      } else {
        all.add(need);
      }
    }
    ids.forEach((key, ofKey) -> all.add(new Look(key, new Selected.Ids(List.copyOf(ofKey)), 0)));
    return all;
  }
}
