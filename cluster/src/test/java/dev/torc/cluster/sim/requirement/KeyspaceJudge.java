package dev.torc.cluster.sim.requirement;

import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.cluster.SimReply;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.protocol.command.option.Level;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Judges commands on all keys of a database. Each key counts with its own N. A scan and a flush ask at least a majority
 * of its replicas, and a count asks one. A key that was deleted may be listed until all replicas know that.
 */
final class KeyspaceJudge {
  private final SimCluster cluster;
  private final ReplyJudge replies;
  private final Promises promises;

  KeyspaceJudge(SimCluster cluster, ReplyJudge replies) {
    this.cluster = cluster;
    this.replies = replies;
    this.promises = new Promises(cluster);
  }

  /** The result takes the last reply, and the names in all replies. */
  BiConsumer<SimReply, List<String>> beginListing(String line, Setting setting) {
    var keys = in(setting.database());
    Predicate<KeyModel> isEverywhere = key -> promises.sees(promises.reach(Level.ONE, key, setting.node()),
        Setting.NO_SESSION, key);
    var isListed = isSeen(setting.read(), setting.withoutSession());
    var byOne = such(isEverywhere, keys);
    var listed = such(isListed, keys);
    return (reply, names) -> {
      if (isResult(line, reply)) {
        byOne.removeIf(isEverywhere.negate());
        var possible = keys.stream().filter(key -> exists(key) || !byOne.contains(key)).toList();
        if (line.endsWith("SIZE")) {
          long least = byOne.stream().filter(this::exists).count();
          check(least <= reply.number() && reply.number() <= possible.size(),
              () -> line + " answers " + reply + ", allowed is " + least + " to " + possible.size() + possible);
        } else {
          checkNames(line, names, listed.stream().filter(isListed.and(this::exists)).toList(), possible, keys);
        }
      }
    };
  }

  private void checkNames(String line, List<String> names, List<KeyModel> certain, List<KeyModel> possible,
      List<KeyModel> all) {
    var missed = certain.stream().filter(key -> !names.contains(key.key.bytes().text())).toList();
    check(missed.isEmpty() || (line.equals("RANDOMKEY") && !names.isEmpty()), () -> line + " misses " + missed);
    for (var name : names) {
      Predicate<KeyModel> isNamed = key -> key.key.bytes().text().equals(name);
      check(possible.stream().anyMatch(isNamed), () -> line + " lists " + name + all.stream().filter(isNamed).toList());
    }
  }

  /** The result takes the reply. */
  Consumer<SimReply> beginFlush(String line, Setting setting) {
    var keys = line.startsWith("FLUSHALL") ? List.copyOf(replies.keys()) : in(setting.database());
    var isSeen = isSeen(Optional.empty(), setting);
    var seen = such(isSeen, keys);
    return reply -> {
      boolean isDone = isResult(line, reply);
      // A level may fit the N of one prefix and not that of the next. The flush is then uncertain.
      boolean hasNoEffect = !reply.isUncertain() && (reply.isRefused() || Replies.isBadLevel(reply));
      for (var key : hasNoEffect ? List.<KeyModel>of() : keys) {
        key.note(cluster.kernel().now(), line + " (" + setting + ")", reply);
        key.isKnown &= isDone && seen.contains(key) && isSeen.test(key);
        key.onWritten(promises.ofOrdered(promises.level(setting.write(), false, key), key, setting.node()),
            setting.session());
        replies.model().remove(key.name());
      }
    };
  }

  /** The result takes the reply to a change of the prefix's N. It must be refused if a key would get other replicas. */
  Consumer<SimReply> beginPolicy(String prefix, int replicas, Setting setting) {
    var moved = isSeen(Optional.empty(), setting.withoutSession()).and(this::exists)
        .and(key -> key.key.bytes().text().startsWith(prefix) && (!prefix.isEmpty() || cluster.replicasOf(key.key) == 0)
            && promises.replicas(key).owners() != cluster.ring().preferenceList(key.key.slot(), replicas).owners());
    var keys = such(moved, replies.keys());
    return reply -> {
      keys.removeIf(moved.negate());
      check(keys.isEmpty() || reply.text().startsWith("-"),
          () -> "'" + prefix + "' gets N " + replicas + " beside " + keys);
    };
  }

  private boolean isResult(String line, SimReply reply) {
    boolean isResult = !reply.text().startsWith("-");
    cluster.violations().check(isResult || !cluster.isHealthy() || Replies.isBadLevel(reply), Invariant.RECOVERS,
        () -> line + " answers " + reply);
    return isResult;
  }

  private List<KeyModel> in(int database) {
    return replies.keys().stream().filter(key -> key.key.database() == database).toList();
  }

  private Predicate<KeyModel> isSeen(Optional<Level> level, Setting setting) {
    return key -> promises.sees(promises.ofOrdered(level.filter(it -> !it.isLocal()).orElse(Level.QUORUM), key,
        setting.node()), setting.session(), key);
  }

  /** Slots may move during a command, so a promise must hold at its begin and at its end. */
  private static Set<KeyModel> such(Predicate<KeyModel> condition, Collection<KeyModel> keys) {
    return keys.stream().filter(condition).collect(Collectors.toCollection(LinkedHashSet::new));
  }

  private boolean exists(KeyModel key) {
    return replies.model().root(key.name()).isPresent();
  }

  private void check(boolean holds, Supplier<String> what) {
    cluster.violations().check(holds, Invariant.SCANS_FIND_ALL, what);
  }
}
