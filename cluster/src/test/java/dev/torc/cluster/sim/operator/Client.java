package dev.torc.cluster.sim.operator;

import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.membership.gossip.Address;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.sim.kernel.RandomStream;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Writes, deletes and reads at QUORUM through any running node, and judges the answers. Each key is written once. */
final class Client {
  private static final long THINK_MILLIS = 150;
  /** Within this time, a member notifies a node that it reaches. */
  private static final long NOTICE_MILLIS = 10_000;

  private final Site site;
  private final RandomStream random;
  /** The keys whose write or deletion the first cluster has acknowledged. */
  private final List<Integer> written = new ArrayList<>();
  private final List<Integer> deleted = new ArrayList<>();
  /** For each node of another cluster, since when a member of the first one reaches it. */
  private final Map<Node, Long> reachedMillis = new LinkedHashMap<>();
  /** Whether clusters that were founded by mistake get writes too. */
  boolean writesAnywhere;
  boolean isPaused;
  long acknowledgedMillis = Long.MIN_VALUE;
  private int keys;
  private int unread;

  Client(Site site) {
    this.site = site;
    this.random = site.kernel.stream("client", 0);
    site.kernel.every(THINK_MILLIS, this::onTick);
  }

  private void onTick() {
    var nodes = site.machines.stream().filter(it -> it.node != null).map(it -> it.node).toList();
    reachedMillis.keySet().removeIf(node -> !node.runs() || !isReached(node, nodes));
    nodes.stream().filter(node -> isReached(node, nodes))
        .forEach(node -> reachedMillis.putIfAbsent(node, site.kernel.now()));
    for (var node : isPaused ? List.<Node>of() : nodes) {
      if (!written.isEmpty()) {
        // The latest keys are those that a replica has missed.
        read(node, written.get((int) random.between(random.happens(0.5) ? 0 : written.size() * 4L / 5,
            written.size() - 1)), () -> {});
      }
      if (!deleted.isEmpty() && random.happens(0.3)) {
        read(node, random.oneOf(deleted), () -> {});
      }
      if (random.happens(0.15) && (writesAnywhere || node.cluster() == site.cluster)) {
        write(node);
      }
    }
  }

  private boolean isReached(Node stranger, List<Node> nodes) {
    return stranger.cluster() != 0 && stranger.cluster() != site.cluster && nodes.stream()
        .anyMatch(member -> member.cluster() == site.cluster && !site.isSilent(member.machine, stranger.machine.address)
            && member.machine.volume.origin.sinceMillis() < stranger.machine.volume.origin.sinceMillis()
            && stranger.machine.volume.origin.isFounder()
            && member.gossiper.members().stream().map(Address::of).anyMatch(stranger.machine.address::equals));
  }

  private void write(Node node) {
    boolean isFirst = node.cluster() == site.cluster;
    boolean deletes = isFirst && written.size() > 5 && random.happens(0.3);
    int key = deletes ? written.remove(random.nextInt(written.size())) : keys++;
    if (deletes) {
      // The context covers the value also at a coordinator that lacks it.
      node.replica.ask(Asked.read(Site.key(key), Level.QUORUM), found -> site.kernel.after(0, () -> {
        if (node.runs() && found instanceof Outcome.Found it && !it.record().isEmpty()) {
          node.replica.ask(new Request.Write(Site.key(key), Content.TOMBSTONE, false,
              Causality.after(Context.of(it.record().version())),
              Asked.terms(Level.QUORUM), Request.Write.NO_LINE, List.of()), outcome -> note(outcome, deleted, key));
        }
      }));
    } else {
      node.replica.ask(Asked.write(Site.key(key), Content.of(Bytes.of("value")), Level.QUORUM),
          outcome -> note(outcome, isFirst ? written : new ArrayList<>(), key));
    }
  }

  private void note(Outcome outcome, List<Integer> acknowledged, int key) {
    if (outcome instanceof Outcome.Written) {
      site.count("acknowledged");
      acknowledgedMillis = site.kernel.now();
      acknowledged.add(key);
    }
  }

  private void read(Node node, int key, Runnable answered) {
    boolean wasDeleted = deleted.contains(key);
    node.replica.ask(Asked.read(Site.key(key), Level.QUORUM), outcome -> {
      if (outcome instanceof Outcome.Found found) {
        site.count("read");
        answered.run();
        boolean isLive = found.record().isLive(site.now().wallMillis());
        boolean isExcused = node.cluster() != site.cluster
            && site.kernel.now() - reachedMillis.getOrDefault(node, site.kernel.now()) < NOTICE_MILLIS;
        Law.NO_DELETED_KEY_IS_BACK.require(!wasDeleted || !isLive, "key " + key + " at " + node.machine);
        Law.NO_WRITE_READS_AS_NIL.require(isLive || !written.contains(key) || isExcused,
            "key " + key + " at " + node.machine);
      }
    });
  }

  /** Reads each key through the node. */
  void readAll(Node node) {
    var all = new ArrayList<>(written);
    all.addAll(deleted);
    unread = all.size();
    for (int key : all) {
      read(node, key, () -> unread--);
      site.kernel.runUntil(site.kernel.now() + 1);
    }
  }

  /** How many keys of {@link #readAll} have had no answer. */
  int unread() {
    return unread;
  }
}
