package dev.torc.cluster.sim.workload;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.Causality;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.network.message.Asked;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.quorum.session.Session;
import dev.torc.cluster.quorum.session.SessionRules;
import dev.torc.cluster.quorum.session.SessionToken;
import dev.torc.cluster.sim.cluster.SimCluster;
import dev.torc.cluster.sim.history.KeyHistory;
import dev.torc.cluster.sim.history.WriteNumbers;
import dev.torc.cluster.sim.kernel.Invariant;
import dev.torc.cluster.sim.kernel.RandomStream;
import dev.torc.cluster.sim.kernel.SimConfig;
import dev.torc.protocol.command.option.Level;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Clients with sessions that read and write at low levels through any node. Some sessions remember only a few keys
 * exactly. The workload records what each client has really seen. Each later read must show at least this, and each
 * later write must have seen it.
 */
public final class SessionWorkload {
  private static final int REMEMBERED_KEYS = 2;

  /** A client with its session, and the writes of each key that it has seen. */
  private static final class Client {
    /**
     * Whether the session remembers all keys exactly. If not, a write may not supersede everything that the client saw
     * of the key. It only gets a later dot.
     */
    final boolean remembersAll;
    final RandomStream random;
    Session session;
    final TreeMap<Key, BitSet> seen = new TreeMap<>();

    Client(boolean remembersAll, RandomStream random) {
      this.random = random;
      this.remembersAll = remembersAll;
      this.session = remembersAll ? new Session() : new Session(REMEMBERED_KEYS);
    }

    BitSet of(Key key) {
      return seen.computeIfAbsent(key, unknown -> new BitSet());
    }
  }

  private final SimCluster cluster;
  private final List<Key> keys;

  public SessionWorkload(SimCluster cluster, List<Key> keys) {
    this.cluster = cluster;
    this.keys = keys;
  }

  public void go() {
    next(new Client(true, cluster.kernel().nextStream("session")));
    next(new Client(false, cluster.kernel().nextStream("session")));
  }

  private void next(Client client) {
    var kernel = cluster.kernel();
    if (kernel.now() >= cluster.config().activeMillis()) {
      return;
    }
    kernel.after(client.random.between(0, 2L * cluster.config().thinkMillis()), () -> {
      int node = client.random.nextInt(cluster.nodes().size());
      if (!cluster.node(node).isUp()) {
        next(client);
        return;
      }
      if (client.random.happens(0.1)) {
        moveOn(client, node);
      }
      act(client, node, client.random.oneOf(keys));
    });
  }

  /** Another process continues the session from its token, if the node's clock accepts it. */
  private void moveOn(Client client, int node) {
    long wall = cluster.node(node).moment().wallMillis();
    var token = SessionToken.write(client.session, wall);
    if (SessionToken.read(token, wall, 60_000, SimConfig.SKEW_MILLIS) instanceof SessionToken.Good good) {
      client.session = good.session();
    } else {
      cluster.violations().check(cluster.config().clockJumps(), Invariant.SESSIONS_SEE_WHAT_THEY_SAW,
          () -> "a session token is refused");
    }
  }

  private void act(Client client, int node, Key key) {
    long dice = client.random.between(0, 9);
    if (dice < 5) {
      ask(client, node,
          rules(client, node).read(new Request.Read(key, Asked.terms(dice == 4 ? Level.STRONG : level(client)),
              Asked.ANY_ANSWER)),
          -1);
    } else if (dice < 9) {
      long number = cluster.clients().nextWrite();
      var causality = new Causality(Optional.empty(), client.session.seen(key), false);
      var content = dice == 8 ? WriteNumbers.tombstone(number) : Content.of(WriteNumbers.value(number, 0));
      ask(client, node, new Request.Write(key, content, false, causality, Asked.terms(level(client))), number);
    } else {
      long number = cluster.clients().nextWrite();
      ask(client, node, Asked.write(key, Content.of(WriteNumbers.value(number, 0)), Level.STRONG), number);
    }
  }

  private Level level(Client client) {
    return client.random.happens(0.7) ? Level.ONE : client.random.nextBoolean() ? Level.SLOPPY : Level.QUORUM;
  }

  private SessionRules rules(Client client, int node) {
    return new SessionRules(client.session, cluster.nodes().size(), cluster.config().replicas(),
        Hlc.atMillis(cluster.node(node).moment().wallMillis() - cluster.config().reaping().graceMillis() / 2));
  }

  private void ask(Client client, int node, Request request, long write) {
    var before = SessionRules.orderedKeys(request).stream().findFirst()
        .flatMap(key -> rules(client, node).before(Asked.read(key, Level.QUORUM).withoutValues()));
    if (before.isEmpty()) {
      send(client, node, request, write, outcome -> next(client));
      return;
    }
    send(client, node, before.get(), -1, found -> {
      if (found instanceof Outcome.Found && cluster.node(node).isUp()) {
        send(client, node, request, write, outcome -> next(client));
      } else {
        next(client);
      }
    });
  }

  private void send(Client client, int node, Request request, long write,
      Consumer<Outcome> then) {
    cluster.node(node).onSeen(client.session.greatestHlc());
    cluster.clients().ask(node, request, write, false, outcome -> {
      if (outcome != null) {
        rules(client, node).learn(request, outcome);
        check(client, request, outcome, write);
      }
      then.accept(outcome);
    });
  }

  private void check(Client client, Request request, Outcome outcome, long write) {
    if (outcome instanceof Outcome.Found found && request instanceof Request.Read read) {
      covers(client, read.key(), cluster.oracle().of(read.key()).covered(found.record().version()), request);
    } else if (outcome instanceof Outcome.Written written && request instanceof Request.Write put
        && put.level() == Level.STRONG) {
      covers(client, put.key(), cluster.oracle().of(put.key()).covered(written.context()), request);
    } else if (outcome instanceof Outcome.Written && request instanceof Request.Write put) {
      onWritten(client, put, write);
    }
  }

  private void covers(Client client, Key key, BitSet answer, Request request) {
    var history = cluster.oracle().of(key);
    var excused = (BitSet) answer.clone();
    excused.or(cluster.clients().oracle().lost(key));
    var mine = client.of(key);

    cluster.violations().check(KeyHistory.isWithin(mine, excused), Invariant.SESSIONS_SEE_WHAT_THEY_SAW,
        () -> request + " misses " + history.names(mine, excused));
    mine.or(answer);
  }

  private void onWritten(Client client, Request.Write put, long write) {
    var history = cluster.oracle().of(put.key());
    int number = history.number(cluster.oracle().dotOf(write));
    var mine = client.of(put.key());

    var excused = (BitSet) history.past(number).clone();
    excused.or(cluster.clients().oracle().lost(put.key()));
    cluster.violations().check(!client.remembersAll || KeyHistory.isWithin(mine, excused),
        Invariant.SESSIONS_SEE_WHAT_THEY_SAW, () -> put + " has not seen " + history.names(mine, excused));
    mine.set(number);
  }
}
