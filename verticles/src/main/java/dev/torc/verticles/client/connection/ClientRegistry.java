package dev.torc.verticles.client.connection;

import dev.torc.cluster.pubsub.broadcast.Message;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.ConnectionCommand;
import dev.torc.protocol.command.TransactionCommand;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.table.CommandTable;
import dev.torc.verticles.client.memory.CommandQueue;
import dev.torc.verticles.client.memory.Quotas;
import dev.torc.verticles.client.socket.AcceptGate;
import java.security.SecureRandom;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToLongFunction;

/** The connections of all clients of the node, over all event loops. */
public final class ClientRegistry {
  /** So many connections may be open for a moment beyond the limit, until they are refused. */
  public static final int REFUSED = 64;
  /** Ids stay exact as numbers of JavaScript and Lua. */
  private static final long MAX_FIRST_ID = 1L << 52;
  private static final List<String> PAUSED_AS_WRITES = List.of("eval", "evalsha", "fcall", "publish", "spublish");

  private final ConcurrentSkipListMap<Long, ClientConnection> connections = new ConcurrentSkipListMap<>();
  /** Those whose clients have to log in. */
  private final ConcurrentSkipListMap<Long, ClientConnection> strangers = new ConcurrentSkipListMap<>();
  /** Each process counts from a random number, so that no two connections of a cluster have the same id. */
  private final AtomicLong lastId = new AtomicLong(new SecureRandom().nextLong(MAX_FIRST_ID));
  private final AtomicInteger open = new AtomicInteger();
  private final LongAdder accepted = new LongAdder();
  private final LongAdder rejected = new LongAdder();
  private final AtomicReference<Pause> pause = new AtomicReference<>(Pause.NONE);
  private final int most;
  private final AcceptGate gate;
  private final long requestMillis;
  private final AclLog denials = new AclLog();
  private final Channels channels = new Channels();
  private final Channels plainSentinel = new Channels();
  private final Channels secureSentinel = new Channels();
  private final BlockedClientsLock blocked = new BlockedClientsLock();
  private final Trackers trackers = new Trackers();
  private final Polls polls = new Polls();
  private final Census census = new Census(channels);
  private final Redirects redirects = new Redirects(this);
  private final Monitors monitors = new Monitors(channels);
  private final Quotas.Shared quotas = new Quotas.Shared();
  private volatile int limit;
  private volatile boolean isProtected;
  private volatile boolean isIsolated;

  /** @param all whether reads wait too */
  private record Pause(long endMillis, boolean all) {
    private static final Pause NONE = new Pause(0, false);
  }

  /**
   * @param limit the greatest number of connections
   * @param most the greatest number that the system allows
   * @param requestMillis the timeout of a request
   */
  public ClientRegistry(int limit, int most, long requestMillis) {
    this.limit = Math.min(limit, most);
    this.most = most;
    this.gate = new AcceptGate(most + REFUSED);
    this.requestMillis = requestMillis;
  }

  long nextId() {
    return lastId.incrementAndGet();
  }

  /** What this node has refused to users. */
  public AclLog denials() {
    return denials;
  }

  public Channels channels() {
    return channels;
  }

  /** Those of a Sentinel port. No client can publish to them. */
  public Channels sentinelChannels(boolean isSecure) {
    return isSecure ? secureSentinel : plainSentinel;
  }

  boolean isIsolated() { return isIsolated; }

  /** An isolated node has no connections at its Sentinel ports. */
  public void onIsolation(boolean isolated) {
    isIsolated = isolated;
    all().stream().filter(it -> isolated && it.isSentinel()).forEach(ClientConnection::dismiss);
  }

  /** Those that wait for an element of a collection. */
  public BlockedClientsLock blocked() {
    return blocked;
  }

  /** Those that cache keys. */
  public Trackers trackers() {
    return trackers;
  }

  public Redirects redirects() {
    return redirects;
  }

  /** Closes the connections that listen for one of these kinds of messages, and returns their number. */
  public long disconnectSubscribers(int kinds) {
    var closed = new HashSet<>(channels.clients(kinds).toList());
    closed.addAll((kinds & Message.Kind.COMMAND.bit()) == 0 ? List.of() : monitors.ofCluster());
    closed.addAll((kinds & Message.Kind.INVALIDATION.bit()) == 0 ? List.of() : redirects.named());
    closed.removeIf(client -> !channels.expel(client));
    return closed.size();
  }

  public Census census() {
    return census;
  }

  public Polls polls() {
    return polls;
  }

  public Monitors monitors() {
    return monitors;
  }

  Quotas.Shared quotas() {
    return quotas;
  }

  /** Whether clients of other machines are refused while the default user needs no password. */
  public boolean isProtected() {
    return isProtected;
  }

  public void protect(boolean on) {
    isProtected = on;
  }

  long requestMillis() {
    return requestMillis;
  }

  /**
   * False if the limit is reached. Clients that have not logged in make room, the oldest first. Otherwise such clients
   * could take all places for themselves.
   */
  boolean admit(ClientConnection connection) {
    if (open.incrementAndGet() > limit) {
      var oldest = strangers.pollFirstEntry();
      if (oldest == null) {
        open.decrementAndGet();
        rejected.increment();
        return false;
      }
      oldest.getValue().kill();
    }
    accepted.increment();
    connections.put(connection.session().id, connection);
    onIdentity(connection);
    return true;
  }

  /** The client has logged in, or has to do so. */
  void onIdentity(ClientConnection connection) {
    if (connection.session().identity().isKnown()) {
      strangers.remove(connection.session().id);
    } else if (connections.containsKey(connection.session().id)) {
      strangers.put(connection.session().id, connection);
    }
  }

  void remove(ClientConnection connection) {
    strangers.remove(connection.session().id);
    if (connections.remove(connection.session().id) != null) {
      open.decrementAndGet();
    }
  }

  public Optional<ClientConnection> find(long id) {
    return Optional.ofNullable(connections.get(id));
  }

  public List<ClientConnection> all() {
    return List.copyOf(connections.values());
  }

  /** CLIENT PAUSE. A second one never shortens or weakens the first. */
  public void pause(long nowMillis, long millis, boolean all) {
    long end = millis > Long.MAX_VALUE - nowMillis ? Long.MAX_VALUE : nowMillis + millis;
    pause.updateAndGet(current -> current.endMillis() > nowMillis
        ? new Pause(Math.max(end, current.endMillis()), all || current.all())
        : new Pause(end, all));
  }

  public void unpause() {
    pause.set(Pause.NONE);
    all().forEach(ClientConnection::onUnpaused);
  }

  /** False until the first CLIENT PAUSE. Until then, commands need not read the clock. */
  boolean mayBePaused() {
    return pause.get() != Pause.NONE;
  }

  /**
   * The time for which the command must wait; 0 if it may run. CLIENT UNPAUSE always runs, because otherwise it could
   * not end a long pause.
   */
  long pausedMillis(CommandSpec command, Command parsed, CommandQueue transaction, long nowMillis) {
    var current = pause.get();
    if (current.endMillis() <= nowMillis || parsed instanceof ConnectionCommand.ClientUnpause) {
      return 0;
    }
    boolean waits = current.all() || mayWrite(command)
        || (parsed instanceof TransactionCommand.Exec && transaction.hasAny(it -> mayWrite(CommandTable.find(it))));
    return waits ? current.endMillis() - nowMillis : 0;
  }

  private static boolean mayWrite(CommandSpec command) {
    return command != null && (command.flags().contains("write") || PAUSED_AS_WRITES.contains(command.name()));
  }

  /**
   * Frees memory for a client that waits for it. Closes connections that hold such memory and have neither read nor
   * sent for half of the request timeout.
   *
   * @param held the memory of that kind that a connection holds
   */
  void reclaim(ToLongFunction<ClientConnection> held, long bytes) {
    long stalledMillis = requestMillis / 2;
    record Holder(ClientConnection client, long bytes, long stalledMillis) {}
    var holders = connections.values().stream().filter(client -> held.applyAsLong(client) > 0)
        .map(client -> new Holder(client, held.applyAsLong(client), client.stalledMillis()))
        .filter(holder -> holder.stalledMillis >= stalledMillis)
        .sorted(Comparator.comparingLong(Holder::stalledMillis).reversed()).toList();
    long freed = 0;
    for (var holder : holders) {
      if (freed >= bytes) {
        return;
      }
      freed += holder.bytes;
      holder.client.closeIfStalled(stalledMillis);
    }
  }

  public int open() {
    return open.get();
  }

  /** The approximate number of connections with an open session. */
  public long sessions() {
    return connections.values().stream().filter(client -> client.session().terms.session().isPresent()).count();
  }

  public int limit() {
    return limit;
  }

  AcceptGate gate() {
    return gate;
  }

  /** The greatest number of connections that the system allows. */
  public int most() {
    return most;
  }

  public void limitTo(int newLimit) {
    limit = newLimit;
  }

  public long accepted() {
    return accepted.sum();
  }

  public long rejected() {
    return rejected.sum();
  }
}
