package dev.torc.cluster.data.ring;

import dev.torc.cluster.data.time.Moment;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The slots that {@code SCAN} covers at a node's cluster port. A cluster client scans each master of its
 * {@link SlotMap}, but that map changes whenever a node stops or returns. Two rules keep such a scan complete:
 *
 * <ol>
 * <li>Some clients list the masters once. So a node scans each slot for ten minutes after any map has announced the
 * slot there. The maps of two nodes may differ, so a node reports its <em>stand-ins</em>: the slots that it announces
 * at other nodes than usual. A node that restarts does not know its former slots, and takes all that it holds.
 * <li>Other clients scan a node again if its epoch has changed, and otherwise count its present slots as done. So the
 * epoch rises whenever the scope grows.
 * </ol>
 *
 * <p>
 * The founders of a cluster begin to serve one after the other. They keep no slots of that time, so the scans of a new
 * cluster have no duplicates.
 */
public final class ScanScope {
  public static final long MAX_SCAN_MILLIS = 600_000;
  private static final long REPORT_MILLIS = 10_000;
  /** Slots are kept until a multiple of this time, which limits their entries. It also covers a late report. */
  private static final long STEP_MILLIS = 30_000;
  private static final long MAX_FOUNDING_MILLIS = 60_000;

  /** @param epoch differs from those of the node's earlier processes */
  public record Scope(List<SlotRange> ranges, long epoch) {
    public static final Scope NONE = new Scope(List.of(), 1);
  }

  private enum Stage {
    RESTARTED,
    NEW,
    FOUNDING,
    RUNNING
  }

  private final NodeId self;
  /** By the steady time at which they expire. */
  private final NavigableMap<Long, SlotSet> kept = new TreeMap<>();
  private Stage stage;
  private Moment now = new Moment(0, 0);
  private long foundedMillis;
  private long reportMillis = Long.MIN_VALUE;
  private SlotMap map = new SlotMap(List.of());
  private SlotSet announced = SlotSet.NONE;
  private SlotSet scanned = SlotSet.NONE;
  private Scope scope = Scope.NONE;

  /** @param wasMember whether an earlier process of this node may have been announced */
  public ScanScope(NodeId self, boolean wasMember) {
    this.self = self;
    this.stage = wasMember ? Stage.RESTARTED : Stage.NEW;
  }

  public Scope scope() {
    return scope;
  }

  /**
   * Must be called before a client gets the map, and about once a second.
   *
   * @param serving the nodes at which the map may announce slots
   * @return the stand-ins to send to other nodes now
   */
  public Map<NodeId, List<SlotRange>> onMap(Ring ring, SlotMap latest, List<NodeId> serving, Moment at) {
    now = at;
    boolean hasChanged = !latest.equals(map);
    if (hasChanged) {
      if (stage == Stage.RUNNING) {
        keep(announced);
      }
      map = latest;
      announced = SlotSet.of(latest.ranges(self));
    }
    if (!ring.isEmpty()) {
      advance(ring, serving);
    }
    kept.headMap(now.steadyMillis(), true).clear();
    update();
    if (stage != Stage.RUNNING || (!hasChanged && now.steadyMillis() < reportMillis)) {
      return new TreeMap<>();
    }
    reportMillis = now.steadyMillis() + REPORT_MILLIS;
    var standIns = map.standIns(ring);
    standIns.remove(self);
    return standIns;
  }

  /** The map of another node announces these slots here. */
  public void onStandIn(List<SlotRange> ranges) {
    keep(SlotSet.of(ranges));
    update();
  }

  private void advance(Ring ring, List<NodeId> serving) {
    if (stage == Stage.RESTARTED) {
      keep(SlotSet.of(ring.ranges(self)));
      stage = Stage.RUNNING;
    } else if (stage == Stage.NEW) {
      foundedMillis = now.steadyMillis();
      stage = Stage.FOUNDING;
    }
    if (stage == Stage.FOUNDING && (now.steadyMillis() - foundedMillis >= MAX_FOUNDING_MILLIS
        || ring.members().stream().allMatch(member -> serving.contains(member.id())))) {
      stage = Stage.RUNNING;
    }
  }

  private void keep(SlotSet slots) {
    kept.merge((Math.floorDiv(now.steadyMillis() + MAX_SCAN_MILLIS, STEP_MILLIS) + 2) * STEP_MILLIS, slots,
        SlotSet::union);
  }

  private void update() {
    var all = kept.values().stream().reduce(announced, SlotSet::union);
    if (!all.equals(scanned)) {
      boolean grows = !scanned.union(all).equals(scanned);
      scope = new Scope(all.ranges(), grows ? Math.max(scope.epoch + 1, now.wallMillis()) : scope.epoch);
      scanned = all;
    }
  }
}
