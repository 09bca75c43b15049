package dev.torc.verticles.client.connection;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.path.request.Identity;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.ConnectionCommand;
import dev.torc.protocol.command.ConnectionCommand.ReplyMode;
import dev.torc.protocol.command.PubSubCommand.Kind;
import dev.torc.protocol.resp.RespVersion;
import dev.torc.verticles.client.memory.NoRoomException;
import dev.torc.verticles.client.memory.Reservation;
import io.netty.util.NetUtil;
import io.vertx.core.net.SocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * The state that a connection has of its client. Its event loop writes the state. Other threads read it for CLIENT
 * LIST, and may see slightly older values.
 */
public final class ClientSession {
  /** CLIENT LIST shows this for a client that sent no command, or an unknown one. */
  static final String NO_COMMAND = "NULL";
  private static final String NOWHERE = "sub=0 psub=0 ssub=0";
  /** The objects of a watched key, apart from its name. */
  private static final long WATCHED_BYTES = 200;

  public final long id;
  public final String address;
  public final String localAddress;
  public final long openedAtMillis;
  Bytes name = Bytes.EMPTY;
  Bytes libraryName = Bytes.EMPTY;
  Bytes libraryVersion = Bytes.EMPTY;
  ReplyMode replyMode = ReplyMode.ON;
  private boolean readOnly;
  boolean noEvict;
  boolean noTouch;
  /** What the next command gets. */
  ConnectionTerms terms;
  /** When the client last became one that has to log in. */
  long unknownSinceMillis;
  /** Follows from the port by which the client connected. It is set before the first command. */
  KeyspaceScope scope = KeyspaceScope.CLUSTER;
  /** Whether it has connected from another machine while the default user had no password. */
  boolean isUnprotected;
  String lastCommand = NO_COMMAND;
  private String knownCommandBeforeLast = NO_COMMAND;
  private boolean wantsOnlySnapshot;
  /** As CLIENT LIST shows the client's channels, patterns and shard channels. */
  private String listens = NOWHERE;
  private final Reservation watchedMemory;
  long lastActiveMillis;

  ClientSession(long id, String address, String localAddress, Identity identity, Reservation watchedMemory,
      long nowMillis) {
    this.id = id;
    this.watchedMemory = watchedMemory;
    this.unknownSinceMillis = nowMillis;
    this.terms = ConnectionTerms.fresh(id).withIdentity(identity);
    this.address = address;
    this.localAddress = localAddress;
    this.openedAtMillis = nowMillis;
    this.lastActiveMillis = nowMillis;
  }

  /** Such as {@code 127.0.0.1:7001} or {@code [::1]:7001}. */
  public static String text(SocketAddress address) {
    var host = address.hostAddress();
    return host == null
        ? address.toString()
        : NetUtil.toSocketAddressString(NetUtil.toAddressString(NetUtil.createInetAddressFromIpAddressString(host)),
            address.port());
  }

  public Identity identity() {
    return terms.identity();
  }

  public RespVersion version() {
    return terms.version();
  }

  public void version(RespVersion newVersion) {
    terms = terms.withVersion(newVersion);
  }

  public Bytes name() {
    return name;
  }

  public void name(Bytes newName) {
    name = newName;
  }

  public boolean isIoredis() { return libraryName.text().startsWith("ioredis"); }

  public boolean isNodeRedis() { return libraryName.text().startsWith("node-redis"); }

  /** @param command {@link #NO_COMMAND} if it is unknown */
  void began(String command) {
    if (!lastCommand.equals(NO_COMMAND)) {
      knownCommandBeforeLast = lastCommand;
    }
    lastCommand = command;
  }

  /**
   * Whether an INFO is the one by which ioredis checks a new connection. It follows the name of the library. Between
   * the two, ioredis 6 tries commands that Torc does not have.
   */
  public boolean isReadyCheck() { return isIoredis() && knownCommandBeforeLast.equals("client|setinfo"); }

  public void libraryName(Bytes newLibraryName) {
    libraryName = newLibraryName;
  }

  public void libraryVersion(Bytes newLibraryVersion) {
    libraryVersion = newLibraryVersion;
  }

  /** Whether the client has sent READONLY. */
  public void readOnly(boolean newReadOnly) {
    readOnly = newReadOnly;
  }

  public void noEvict(boolean newNoEvict) {
    noEvict = newNoEvict;
  }

  public void noTouch(boolean newNoTouch) {
    noTouch = newNoTouch;
  }

  public ConnectionTerms terms() {
    return terms;
  }

  public void terms(ConnectionTerms newTerms) {
    terms = newTerms;
  }

  /** A client that has asked for the ring does not add up the answers of the nodes, as a cluster client does. */
  public void seeWholeCluster() {
    scope = KeyspaceScope.CLUSTER;
  }

  public void wantOnlySnapshot() {
    wantsOnlySnapshot = true;
  }

  public boolean wantsOnlySnapshot() {
    return wantsOnlySnapshot;
  }

  public KeyspaceScope scope() {
    return scope;
  }

  void listensTo(Listener listener) {
    listens = "sub=" + listener.size(Kind.CHANNEL) + " psub=" + listener.size(Kind.PATTERN) + " ssub="
        + listener.size(Kind.SHARD);
  }

  /** The type for CLIENT LIST and CLIENT KILL. */
  public String type() {
    return listens.equals(NOWHERE) ? "normal" : "pubsub";
  }

  /** Whether it matches all filters of CLIENT KILL. */
  public boolean isMeantBy(ConnectionCommand.ClientKill kill, long nowMillis) {
    return kill.id().orElse(id) == id && kill.type().map(type()::equals).orElse(true)
        && kill.address().map(address::equals).orElse(true)
        && kill.localAddress().map(localAddress::equals).orElse(true)
        && kill.user().map(identity().user().name()::equals).orElse(true)
        && (kill.maxAgeSeconds().isEmpty() || nowMillis - openedAtMillis >= kill.maxAgeSeconds().getAsLong() * 1000);
  }

  /** @throws NoRoomException if the connection may not keep so many more keys */
  public void checkRoomToWatch(List<Key> more) {
    long before = watchedMemory.bytes();
    watchedMemory.charge(bytesToWatch(more));
    watchedMemory.resize(before);
  }

  /**
   * @param newWatched the keys that the next transaction depends on, with their fingerprints
   * @throws NoRoomException if the connection may not keep so many keys
   */
  public void watch(Map<Key, Long> newWatched) {
    if (!newWatched.isEmpty() || !terms.watched().isEmpty()) {
      watchedMemory.resize(bytesToWatch(newWatched.keySet()));
      terms = terms.withWatched(newWatched);
    }
  }

  static long bytesToWatch(Collection<Key> keys) {
    return keys.stream().mapToLong(key -> WATCHED_BYTES + key.bytes().size()).sum();
  }

  /** Restores the state of a new connection, as RESET requires. */
  public void reset() {
    name = Bytes.EMPTY;
    replyMode = ReplyMode.ON;
    watchedMemory.resize(0);
    readOnly = false;
    noEvict = false;
    noTouch = false;
    terms = ConnectionTerms.fresh(id).withIdentity(identity());
  }

  /** The line of CLIENT LIST for a node that has not answered. It has the fields that clients parse. */
  public static String lineOfUnreachable(String node) {
    return "id=0 addr=0.0.0.0:0 laddr=0.0.0.0:0 fd=-1 name=unreachable:" + node + " age=0 idle=0 flags=N db=0 "
        + NOWHERE
        + " multi=-1 qbuf=0 qbuf-free=0 argv-mem=0 multi-mem=0 rbs=0 rbp=0 obl=0 oll=0 omem=0 tot-mem=0 events=r cmd="
        + NO_COMMAND + " user= redir=-1 resp=2 lib-name= lib-ver=";
  }

  /**
   * A line of CLIENT LIST, in Redis's form.
   *
   * @param isBlocked whether the client waits for an element
   */
  String line(Tracker tracker, boolean isMonitor, boolean isBlocked, int queryBytes, long outputBytes, long nowMillis) {
    String flags = (isMonitor ? "O" : "") + (type().equals("pubsub") ? "P" : "") + (isBlocked ? "b" : "")
        + tracker.letters()
        + (readOnly ? "r" : "")
        + (noEvict ? "e" : "")
        + (noTouch ? "T" : "");
    return "id=" + id + " addr=" + address + " laddr=" + localAddress + " fd=-1 name=" + name.text() + " age="
        + (nowMillis - openedAtMillis) / 1000 + " idle=" + (nowMillis - lastActiveMillis) / 1000 + " flags="
        + (flags.isEmpty() ? "N" : flags) + " db=" + terms.database() + " " + listens + " multi=-1 qbuf=" + queryBytes
        + " qbuf-free=0 argv-mem=0 multi-mem=0 rbs=0 rbp=0 obl="
        + outputBytes + " oll=0 omem=" + outputBytes + " tot-mem=" + (queryBytes + outputBytes) + " events=r cmd="
        + lastCommand
        + " user=" + identity().user().name().text() + " redir=" + tracker.redirect() + " resp=" + version().number()
        + " lib-name="
        + libraryName.text() + " lib-ver="
        + libraryVersion.text();
  }
}
