package dev.torc.verticles.backup.changes;

import dev.torc.cluster.data.time.Backoff;
import dev.torc.cluster.data.time.Moment;
import dev.torc.cluster.network.message.Member;
import dev.torc.verticles.backup.archive.BackupArchive;
import dev.torc.verticles.backup.archive.BackupException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks for a backup when none reaches the present: in a new cluster, and after a gap in the changes. One node watches.
 * A gap ends with a new stream or with other members, so it reads the whole history only then, and seldom otherwise.
 */
public final class GapWatch {
  private static final Logger LOG = LoggerFactory.getLogger(GapWatch.class);
  private static final long LIST_MILLIS = 10_000;
  private static final long READ_MILLIS = 900_000;
  /** Streams that are further behind, beyond {@code clock.max-skew}, do not show yet whether a gap has ended. */
  private static final long CURRENT_MILLIS = 30_000;
  private static final long MAX_PAUSE_MILLIS = 3_600_000;
  private static final int MAX_NAMES = 10;

  private enum Present {
    REACHED,
    UNREACHED,
    UNKNOWN
  }

  private final ChangeHost host;
  private final ChangeUpload changes;
  /** The streams, the backups and the number of members when the present was last reached. */
  private List<Object> reachedWith = List.of();
  private final Backoff unknown = new Backoff(1_000, 6 * LIST_MILLIS);
  /** Repeated gaps or failures cause ever fewer backups. */
  private final Backoff backups = new Backoff(5_000, MAX_PAUSE_MILLIS);
  // Steady times.
  private long nextListMillis = Long.MIN_VALUE;
  private long nextReadMillis = Long.MIN_VALUE;
  private long nextBackupMillis;
  private long stalledSinceMillis = Long.MAX_VALUE;
  /** Whether a gap in the changes follows the last backup. */
  private volatile boolean hasGap;
  /** The members that upload nothing, if that leaves no recent time to restore. */
  private volatile String silent = "";

  public GapWatch(ChangeHost host, ChangeUpload changes) {
    this.host = host;
    this.changes = changes;
    this.nextBackupMillis = host.time().get().steadyMillis();
  }

  /** Only the node that watches has one. */
  public Optional<String> warning() {
    if (!silent.isEmpty()) {
      return Optional.of("changes are missing at the target, so no recent time can be restored; see " + silent);
    }
    return Optional.of("the changes have a gap, so later times can be restored only after the next backup; see torc"
        + " backups").filter(_ -> hasGap);
  }

  /** A backup is complete. */
  public void onBackup() {
    hasGap = false;
  }

  /** Whether this node should begin a backup now. It may read the target. */
  public boolean isDue(Moment now) {
    var view = host.view().get();
    if (!host.changes().isOn() || view.serving().indexOf(view.self().id()) != 0) {
      hasGap = false;
      silent = "";
      return false;
    } else if (!now.isConfirmed() || now.steadyMillis() < nextListMillis) {
      return false;
    }
    var present = read(now);
    if (present == Present.UNKNOWN) {
      nextListMillis = now.steadyMillis() + unknown.nextMillis();
      return false;
    }
    unknown.reset();
    nextListMillis = now.steadyMillis() + LIST_MILLIS;
    if (present == Present.REACHED) {
      return false;
    } else if (now.steadyMillis() < nextBackupMillis) {
      nextListMillis = nextBackupMillis;
      return false;
    }
    if (now.steadyMillis() - nextBackupMillis > MAX_PAUSE_MILLIS) {
      backups.reset();
    }
    nextBackupMillis = now.steadyMillis() + backups.nextMillis();
    return true;
  }

  private Present read(Moment now) {
    try (var archive = new BackupArchive(host.settings().target(), host.settings())) {
      var shape = List.<Object>of(new ChangeArchive(archive, host.cluster()).streams(), archive.names(),
          host.view().get().ringMembers().size());
      if (shape.equals(reachedWith) && now.steadyMillis() < nextReadMillis) {
        return Present.REACHED;
      }
      var present = judge(archive, now);
      reachedWith = present == Present.REACHED ? shape : List.of();
      nextReadMillis = now.steadyMillis() + READ_MILLIS;
      return present;
    } catch (BackupException unread) {
      LOG.debug("the changes at the target cannot be read: {}", unread.getMessage());
      return Present.UNKNOWN;
    }
  }

  private Present judge(BackupArchive archive, Moment now) {
    long nowMillis = now.wallMillis();
    var all = archive.list(unreadable -> {});
    var own = all.stream().filter(it -> it.cluster().equals(host.cluster())).toList();
    if (own.isEmpty() && !all.isEmpty() && !isMeant()) {
      return Present.UNKNOWN;
    }
    var misdated = archive.misdated(own, nowMillis);
    var history = new ChangeHistory(archive, host.cluster(), own.stream().filter(it -> !misdated.contains(it)).toList(),
        damage -> {});
    if (history.archive().topologies().isEmpty()) {
      // The target was emptied, or the last backup was deleted.
      changes.repeatView();
    }
    var gaps = history.coverage().gaps();
    long openMillis = gaps.getLast().fromMillis();
    long currentMillis = nowMillis - host.skewMillis() - CURRENT_MILLIS;
    // After a stop of the cluster, the heads are old until the first uploads.
    stalledSinceMillis = openMillis < currentMillis ? Math.min(stalledSinceMillis, now.steadyMillis()) : Long.MAX_VALUE;
    silent = now.steadyMillis() - CURRENT_MILLIS > stalledSinceMillis ? silent(history, currentMillis) : "";
    if (openMillis < currentMillis || history.heads().stream()
        .anyMatch(it -> it.beginMillis() > Math.max(currentMillis, it.closedMillis()))) {
      return Present.UNKNOWN;
    }
    long endedMillis = gaps.size() > 1 ? gaps.get(gaps.size() - 2).toMillis() : 0;
    boolean isReached = history.backups().stream().anyMatch(it -> it.takenMillis() > endedMillis);
    hasGap = !isReached && !history.backups().isEmpty();
    return isReached ? Present.REACHED : Present.UNREACHED;
  }

  private String silent(ChangeHistory history, long currentMillis) {
    var current = history.heads().stream().filter(it -> it.closedMillis() >= currentMillis).map(StreamHead::node)
        .collect(Collectors.toSet());
    return host.view().get().ringMembers().stream().filter(it -> !current.contains(it.id())).map(Member::name).sorted()
        .limit(MAX_NAMES).collect(Collectors.joining(", "));
  }

  /**
   * The first backup of a second cluster makes "latest" ambiguous. An empty cluster may have been founded by mistake,
   * and a node that is down may still have to restore itself.
   */
  private boolean isMeant() {
    var view = host.view().get();
    return view.ringMembers().stream().allMatch(it -> view.isAlive(it.id()))
        && view.ringMembers().stream().anyMatch(it -> it.load().keys() > 0);
  }
}
