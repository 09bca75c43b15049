package dev.torc.verticles.backup;

import dev.torc.cluster.data.policy.ReplicaCounts;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.SlotSet;
import dev.torc.cluster.data.ring.Topology;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.restore.BackupRound;
import dev.torc.cluster.restore.BackupRound.Step;
import dev.torc.cluster.restore.FormerCluster;
import dev.torc.verticles.backup.BackupOrder.Progress;
import dev.torc.verticles.backup.archive.BackupArchive;
import dev.torc.verticles.backup.archive.BackupException;
import dev.torc.verticles.backup.archive.BackupManifest;
import dev.torc.verticles.backup.archive.TargetLease;
import dev.torc.verticles.time.SystemClock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Leads all nodes through one backup, and applies the retention. For a snapshot, the nodes keep their copies. */
final class BackupRun {
  private static final Logger LOG = LoggerFactory.getLogger(BackupRun.class);
  /** The pieces of a run that has failed stay for this time, so that the next one continues it. */
  private static final long RESUME_MILLIS = 86_400_000;
  private static final long HELD_POLL_MILLIS = 2;
  private static final long POLL_MILLIS = 200;

  private record Answer(Progress progress, long atMillis) {}

  private final BackupHost host;
  private final Function<BackupOrder, CompletableFuture<Progress>> own;
  private final String name;
  private final String id;
  private final Map<NodeId, Progress> reports = new TreeMap<>();
  private final List<String> lines = new ArrayList<>();
  private final Set<Topology> topologies = new LinkedHashSet<>();
  private long copiedMillis;

  /** @param own passes an order to this node */
  BackupRun(BackupHost host, Function<BackupOrder, CompletableFuture<Progress>> own, String id, String name) {
    this.host = host;
    this.own = own;
    this.id = id;
    this.name = name;
  }

  /** Returns lines for the operator. */
  List<String> upload(BackupArchive archive, boolean isNamed) throws InterruptedException {
    if (name.equals(BackupArchive.LATEST) || archive.find(name).isPresent()) {
      throw new BackupException("the name " + name + " is taken at " + archive + "; choose another one");
    }
    long completeMillis = 0;
    try (var lease = new TargetLease(archive.target(), TargetLease.Use.UPLOAD)) {
      while (lease.admission().isEmpty()) {
        Thread.sleep(1_000);
        lease.renew();
      }
      long takenMillis = host.wallMillis();
      var lacks = checkEnough(lead(archive.toString(), lease.name(), lease::renew), "backup");
      archive.complete(new BackupManifest(name, id, host.cluster(), takenMillis, copiedMillis, host.skewMillis(),
          isNamed, copies(lacks)), lease);
      completeMillis = takenMillis;
    } finally {
      ask(new BackupOrder(id, name, archive.toString(), "", Step.END, 0, 0, completeMillis),
          host.view().get()::isAlive);
      tidy(archive, completeMillis != 0);
    }
    lines.add("The backup " + name + " is complete at " + archive + ".");
    return lines;
  }

  /** Returns the nodes that have a {@link SnapshotCopy}. */
  Set<NodeId> keepCopies() throws InterruptedException {
    try {
      checkEnough(lead("", "", () -> {}), "snapshot");
      return reports.keySet();
    } finally {
      ask(new BackupOrder(id, name, "", "", Step.END, 0, 0, 0), node -> false);
    }
  }

  private Map<NodeId, String> lead(String target, String lease, Runnable renewLease) throws InterruptedException {
    var view = host.view().get();
    var members = view.ringMembers().stream().map(Member::id).toList();
    var round = new BackupRound(members, this::covers, nowMillis());
    members.stream().filter(node -> !view.isAlive(node)).forEach(node -> round.onFailure(node, "it is down"));
    for (var step = Step.PREPARE; step != Step.END; step = round.next(nowMillis())) {
      boolean isHeld = step == Step.HOLD || step == Step.TAKE;
      var order = new BackupOrder(id, name, target, lease, step, round.attempt(),
          view.format() > Format.SIXTH ? round.holdMillis() : 0, 0);
      long askedMillis = nowMillis();
      for (var answer : ask(order, round::takesPart)) {
        var report = answer.progress;
        round.onRoundTrip(report.node(), answer.atMillis - askedMillis);
        reports.put(report.node(), report);
        round.onProgress(report.node(), report.attempt(), report.steps(), report.isLate(), answer.atMillis);
        if (!report.failure().isEmpty()) {
          round.onFailure(report.node(), report.failure());
        }
      }
      if (isHeld) {
        host.view().get().ring().topology().ifPresent(topologies::add);
        copiedMillis = host.wallMillis();
      }
      if (round.next(nowMillis()) == step) {
        Thread.sleep(isHeld ? HELD_POLL_MILLIS : POLL_MILLIS);
        if (!isHeld) {
          renewLease.run();
        }
      }
    }
    reports.keySet().removeIf(node -> !members.contains(node) || round.failures().containsKey(node));
    return round.failures();
  }

  /** All nodes that are up get the order. A silent one that is not awaited would make each hold too short. */
  private List<Answer> ask(BackupOrder order, Predicate<NodeId> isAwaited) {
    var view = host.view().get();
    var encoded = order.encoded();
    var awaited = new ArrayList<CompletableFuture<List<Answer>>>();
    for (var node : view.members().stream().map(Member::id).toList()) {
      if (!node.equals(view.self().id()) && view.isAlive(node)) {
        var answer = host.peers().apply(node, encoded)
            .thenApply(all -> all.stream().map(it -> new Answer(Progress.of(it), nowMillis())).toList());
        awaited.addAll(isAwaited.test(node) ? List.of(answer) : List.of());
      }
    }
    var ofThisNode = own.apply(order).thenApply(it -> List.of(new Answer(it, nowMillis())));
    awaited.addAll(isAwaited.test(view.self().id()) ? List.of(ofThisNode) : List.of());
    return awaited.stream().flatMap(answer -> answer.join().stream()).toList();
  }

  /** Whether the copies of these nodes have each acknowledged write. */
  boolean covers(Set<NodeId> nodes) {
    return !topologies.isEmpty()
        && new FormerCluster(List.copyOf(topologies), ReplicaCounts.of(host.view().get().policies()))
            .slotsInDoubt((node, slot) -> nodes.contains(node) && reports.get(node).whole().contains(slot)) == 0;
  }

  /** A backup that may lack acknowledged writes must not replace a complete one. Returns what is lacking. */
  private List<String> checkEnough(Map<NodeId, String> failures, String what) {
    var view = host.view().get();
    var byReason = failures.keySet().stream().sorted(Comparator.comparing(view::name))
        .collect(Collectors.groupingBy(failures::get, TreeMap::new,
            Collectors.mapping(view::name, Collectors.joining(", "))));
    var lacks = byReason.entrySet().stream().map(it -> "no copy of " + it.getValue() + ": " + it.getKey()).toList();
    if (!covers(reports.keySet())) {
      var behind = reports.values().stream().filter(it -> !it.whole().equals(SlotSet.ALL))
          .map(it -> view.name(it.node())).sorted().collect(Collectors.joining(", "));
      throw new BackupException("there is no " + what + ", because it needs half of the replicas of each key; "
          + (lacks.isEmpty() ? "nodes are catching up: " + behind : String.join("; ", lacks)));
    }
    return lacks;
  }

  private List<BackupManifest.Copy> copies(List<String> lacks) {
    var copies = reports.values().stream().map(it -> it.copy().orElseThrow())
        .sorted(Comparator.comparing(BackupManifest.Copy::name)).toList();
    copies.forEach(it -> lines
        .add(String.format(Locale.ROOT, "%s  %,d bytes, %,d uploaded", it.name(), it.bytes(), it.newBytes())));
    lacks.forEach(it -> lines.add("Warning: there is " + it));
    return copies;
  }

  private void tidy(BackupArchive archive, boolean isComplete) {
    try {
      if (isComplete) {
        archive.retain(host.cluster(), host.settings().keep(), host.settings().schedule().everyMillis(),
            host.wallMillis());
      }
      archive.sweep(isComplete ? 0 : RESUME_MILLIS);
    } catch (BackupException failed) {
      LOG.warn("old backups were not deleted: {}", failed.getMessage());
      lines.add("Warning: old backups were not deleted: " + failed.getMessage());
    }
  }

  private static long nowMillis() {
    return SystemClock.now().steadyMillis();
  }
}
