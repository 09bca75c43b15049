package dev.torc.cluster.sim.workload;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.Dot;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.ReadBound;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.history.WriteNumbers;
import dev.torc.cluster.sim.kernel.RandomStream;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A client that sends one request after another to any node. There are few keys, so concurrent requests often use the
 * same one.
 */
public final class Workload {
  /** For this key, only the latest value is kept. */
  private static final Key LATEST = Key.of(Bytes.of("latest"));

  /** Has one key, with the name of a key in database 0. */
  private static final int OTHER_DATABASE = 1;

  private final SimCluster cluster;
  private final SimClient client;
  private final RandomStream random;
  private final ScanWorkload scans;
  private final BatchWorkload batches;
  private final List<Key> keys = new ArrayList<>();
  private final TreeMap<Key, Context> contexts = new TreeMap<>();
  /** The last context of each key that any client has seen. */
  private final TreeMap<Key, Context> shared;
  private final List<Request.Confirm.Acknowledged> made = new ArrayList<>();

  public Workload(SimCluster cluster, ScanWorkload scans, TreeMap<Key, Context> shared) {
    this.cluster = cluster;
    this.client = new SimClient(cluster, "strings", 1, (self, node) -> next(node));
    this.random = client.random;
    this.scans = scans;
    this.shared = shared;
    int last = cluster.config().keys() - 1;
    for (int i = 0; i <= last; i++) {
      keys.add(i == last && i > 0 ? Key.of(OTHER_DATABASE, Bytes.of("key0")) : Key.of(Bytes.of("key" + i)));
    }
    this.batches = new BatchWorkload(cluster, random, List.copyOf(keys));
    keys.add(LATEST);
    cluster.oracle().of(LATEST).keepsLatestOnly();
  }

  public List<Key> keys() {
    return keys;
  }

  public void go() {
    client.next();
  }

  private void next(int node) {
    if (random.happens(BatchWorkload.PART)) {
      batches.run(node, this::go);
      return;
    }
    var key = random.oneOf(keys);
    long dice = random.between(0, 99);
    if (dice < 35) {
      read(node, key);
    } else if (dice < 90) {
      write(node, key, dice);
    } else if (dice < 91) {
      explain(node, key);
    } else if (dice < 92) {
      confirm(node);
    } else if (dice < 94) {
      cluster.clients().ask(node, new Request.CountAll(0, SlotRange.ALL), -1, false, outcome -> go());
    } else if (dice < 97) {
      scans.refresh(random, node, this::go);
    } else {
      scans.scan(node, this::go);
    }
  }

  private void read(int node, Key key) {
    var known = random.happens(0.5) ? contexts : shared;
    var after = random.happens(0.2) ? known.getOrDefault(key, Context.NOTHING) : Context.NOTHING;
    boolean bounded = random.happens(0.4);
    var bound = new ReadBound(after, bounded ? random.between(0, 1_500) : ReadBound.ANY_AGE,
        key.equals(LATEST));
    var level = bounded && random.happens(0.6) ? Level.ONE : level();
    cluster.clients().ask(node, new Request.Read(key, Asked.terms(level), bound), -1, false, outcome -> {
      if (outcome instanceof Outcome.Found found) {
        contexts.put(key, Context.of(found.record().version()));
        shared.put(key, Context.of(found.record().version()));
      }
      go();
    });
  }

  private void write(int node, Key key, long dice) {
    long number = cluster.clients().nextWrite();
    boolean forged = dice < 37;
    boolean seen = forged || dice < 55;
    var context = contexts.getOrDefault(key, Context.NOTHING);
    var causality = forged
        ? Causality.after(Context.of(forge(context.version())))
        : seen ? Causality.after(context) : Causality.BLIND;
    var content = content(number, node, dice);
    var lossy = new Causality(causality.context(), causality.seen(), key.equals(LATEST));
    var request = new Request.Write(key, content, dice >= 89 && !content.isTombstone(), lossy,
        Asked.terms(random.happens(0.1) ? Level.ANY : level()));
    cluster.clients().ask(node, request, number, forged, outcome -> {
      if (outcome instanceof Outcome.Written written) {
        contexts.put(key, written.context());
        shared.put(key, written.context());
        made.add(new Request.Confirm.Acknowledged(key, VersionVector.of(written.dot()), 0, 0, false,
            Optional.of(List.of())));
      }
      go();
    });
  }

  private void explain(int node, Key key) {
    cluster.clients().ask(node, new Request.Explain(key, Asked.terms(Level.ONE)), -1, false, outcome -> go());
  }

  /** Asks whether replicas hold some of the client's last writes. */
  private void confirm(int node) {
    var writes = made.subList(Math.max(0, made.size() - (int) random.between(1, 4)), made.size());
    var confirm = new Request.Confirm(writes, (int) random.between(0, 3), random.happens(0.5), random.happens(0.5),
        random.between(1, 1_000));
    cluster.clients().ask(node, confirm, -1, false, outcome -> go());
  }

  private Content content(long number, int node, long dice) {
    if (dice % 5 == 0) {
      return WriteNumbers.tombstone(number);
    }
    int bytes = dice % 7 == 0 ? SimConfig.LARGE_BYTES * 3 : 0;
    long expiry = dice % 8 == 1 ? cluster.node(node).moment().wallMillis() + random.between(1, 3_000) : 0;
    return Content.of(WriteNumbers.value(number, bytes), expiry);
  }

  private Level level() {
    long dice = random.between(0, 14);
    return dice > 11
        ? Level.SLOPPY
        : dice == 0
            ? Level.ONE
            : dice == 1
                ? Level.ALL
                : dice == 2
                    ? new Level.Count(2)
                    : dice == 3
                        ? Level.LOCAL_QUORUM
                        : dice == 4 ? Level.EACH_QUORUM : Level.QUORUM;
  }

  /**
   * A context that no read returned. It has a dot from the far future, mostly of an existing actor, or one from a time
   * before the cluster existed.
   */
  private VersionVector forge(VersionVector honest) {
    long actor = honest.size() > 0 && random.happens(0.7) ? honest.actorAt(0) : random.nextLong();
    long farFuture = cluster.node(0).moment().wallMillis() + 5 * SimConfig.WORST_OFFSET_MILLIS;
    boolean past = honest.indexOf(actor) < 0 && random.happens(0.5);
    return honest.with(new Dot(actor, past ? random.between(1, 1_000) : Hlc.atMillis(farFuture)));
  }
}
