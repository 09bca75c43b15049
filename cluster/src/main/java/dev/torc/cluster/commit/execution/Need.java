package dev.torc.cluster.commit.execution;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Glob;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/** What a run has lacked. It is fetched, and the run is repeated. */
public sealed interface Need {

  /**
   * @param pagesAhead how many following pages are fetched too. It doubles, so a long listing takes few runs
   * @param valueBytes if not 0, the run has asked for values of this size that outlines omit. Otherwise outlines will
   *   do
   */
  record Look(Key key, Selected selected, int pagesAhead, long valueBytes) implements Need {
    private static final int MOST_IDS = 256;
    private static final int GROWTH = 4;
    static final int MOST_LISTED = 2_048;

    /** A page ends at its bytes. So it counts as few records. */
    private static final int RECORDS_OF_A_PAGE = 16;

    public Look(Key key, Selected selected, int pagesAhead) {
      this(key, selected, pagesAhead, 0);
    }

    /** @param id of an element, or {@link KeyCopy#OWN} */
    static Look ofValue(Key key, Bytes id, long bytes) {
      return new Look(key, id.equals(KeyCopy.OWN) ? Selected.NONE : new Selected.Ids(List.of(id)), 0, bytes);
    }

    public boolean isOfValues() { return valueBytes > 0; }

    /** Whether it asks only for the number of all elements. */
    public boolean isCount() {
      return selected instanceof Selected.Range range && range.equals(Selected.Range.count(range.type()));
    }

    /** The part that a run asks for after this one; empty after the last page. */
    public static Optional<Selected> after(Selected selected, StoreAnswer.Seen seen) {
      return switch (selected) {
        case Selected.Page page when seen.lastPlace() < Key.LAST_PLACE ->
          Optional.of(new Selected.Page(page.type(), seen.lastPlace() + 1, page.limit(), page.since()));
        case Selected.Range range when seen.survey().next().isPresent() && range.valueHash().isPresent()
            && seen.survey().listed().size() < range.limit() ->
          Optional.of(range.behind(seen.survey()));
        case Selected.Range range when seen.survey().next().isPresent() ->
          Optional.of(range.behind(seen.survey()).atMost(Math.min(MOST_LISTED, GROWTH * range.limit())));
        default -> Optional.empty();
      };
    }
  }

  /** A key of the own store that is not in its cache, while the disk is slow. */
  record Load(Key key) implements Need {}

  /** Pages of the keys of a database, from a cursor on. */
  record Keys(int database, long cursor, Optional<Glob> pattern, int pagesAhead) implements Need {}

  /** The number of keys in a database. */
  record Size(int database) implements Need {}

  /**
   * The threshold for the outlines of these needs. Values that fit into one piece come at once, because most commands
   * need them.
   *
   * @param heldBytes what the request has fetched before
   */
  static int threshold(Collection<? extends Need> needs, long heldBytes) {
    long records = 0;
    for (var need : needs) {
      if (need instanceof Look look) {
        records += look.selected instanceof Selected.Ids some ? Math.max(1, some.ids().size()) : Look.RECORDS_OF_A_PAGE;
      }
    }
    return heldBytes > Outlines.PIECE_BYTES ? Outlines.SMALL_BYTES : Outlines.thresholdFor(records);
  }

  /**
   * The same needs, each once. Elements of one key are asked for together, apart from those whose values are needed.
   */
  static List<Need> together(List<Need> needs) {
    var all = new ArrayList<Need>();
    var outlines = new IdGroups(all);
    var values = new IdGroups(all);
    for (var need : new LinkedHashSet<>(needs)) {
      if (need instanceof Look look && look.selected instanceof Selected.Ids some && !some.ids().isEmpty()) {
        (look.isOfValues() ? values : outlines).add(look, some);
      } else {
        all.add(need);
      }
    }
    outlines.finish();
    values.finish();
    return all;
  }

  /** Joins the ids of each key into needs of a limited size. */
  final class IdGroups {
    private final List<Need> into;
    private final Map<Key, TreeSet<Bytes>> ids = new LinkedHashMap<>();
    private final Map<Key, Long> valueBytes = new LinkedHashMap<>();

    private IdGroups(List<Need> into) {
      this.into = into;
    }

    private void add(Look look, Selected.Ids some) {
      var ofKey = ids.computeIfAbsent(look.key, key -> new TreeSet<>());
      ofKey.addAll(some.ids());
      if (valueBytes.merge(look.key, look.valueBytes, Long::sum) >= Outlines.PIECE_BYTES / 4
          || ofKey.size() >= Look.MOST_IDS) {
        finish(look.key);
      }
    }

    private void finish(Key key) {
      into.add(new Look(key, new Selected.Ids(List.copyOf(ids.remove(key))), 0, valueBytes.remove(key)));
    }

    private void finish() {
      List.copyOf(ids.keySet()).forEach(this::finish);
    }
  }
}
