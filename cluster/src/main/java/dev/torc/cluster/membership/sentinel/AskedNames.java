package dev.torc.cluster.membership.sentinel;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.parse.server.SentinelParsing;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.TreeMap;

/**
 * The names that clients have asked for. Beyond the limit, the user with the most names loses its oldest one. So one
 * user cannot displace the few names of another. The names from other nodes count as those of one further user.
 */
final class AskedNames {
  static final int MAX_NAMES = 256;

  /** No user has this name, because it contains a space. */
  private static final Bytes OTHER_NODES = Bytes.of("other nodes");

  private record Asked(Bytes user, Bytes name) {}

  /** The oldest first. */
  private final SequencedSet<Asked> all = new LinkedHashSet<>();

  List<Bytes> names() {
    return all.stream().map(Asked::name).distinct().toList();
  }

  /** Returns whether the name is new. */
  boolean onAsked(Bytes user, Bytes name) {
    boolean isNew = !has(name);
    all.remove(new Asked(OTHER_NODES, name));
    all.addLast(new Asked(user, name));
    if (all.size() > MAX_NAMES) {
      dropOne();
    }
    return isNew;
  }

  /** Returns whether the name is added. */
  boolean onGossip(Bytes name) {
    return all.size() < MAX_NAMES && !has(name) && SentinelParsing.isName(name)
        && all.add(new Asked(OTHER_NODES, name));
  }

  private boolean has(Bytes name) {
    return all.stream().anyMatch(it -> it.name.equals(name));
  }

  private void dropOne() {
    var counts = new TreeMap<Bytes, Integer>();
    all.forEach(it -> counts.merge(it.user, 1, Integer::sum));
    int most = Collections.max(counts.values());
    all.stream().filter(it -> counts.get(it.user) == most).findFirst().ifPresent(all::remove);
  }
}
