package dev.torc.verticles.client.command;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.PeerMessage.Notice;
import dev.torc.cluster.path.order.BlockedClients;
import dev.torc.cluster.path.order.StreamReaders;
import dev.torc.cluster.path.port.EntryDelivery;
import dev.torc.cluster.path.port.Precedence;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.verticles.gossip.SharedView;
import dev.torc.verticles.time.SystemClock;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tells clients that wait for an element of a key that one has come, through any node. Any thread may use it.
 *
 * <p>
 * A node names the keys that its clients wait for to all other nodes, at once and then each second. A node that has
 * added an element tells the nodes that have named its key. Such a notice can be lost. So one client of each key also
 * looks once a second.
 */
public final class Arrivals {
  private static final int KEYS_OF_NOTICE = 1_000;

  /** With more keys, each of them is looked at less often. */
  private static final int MOST_CHECKS = 1_000;

  private final SharedView shared;
  private final BlockedClients.Shared blocked;
  /** The keys that this node has named in the present second. */
  private final Set<Key> named = ConcurrentHashMap.newKeySet();
  private int nextCheck;

  public Arrivals(SharedView shared, BlockedClients.Shared blocked) {
    this.shared = shared;
    this.blocked = blocked;
  }

  /** Whether a client of any node waits. */
  boolean areAwaited() {
    return blocked.isAwaited();
  }

  /** A client of this node waits for these keys from now on. */
  void await(List<Key> awaited) {
    if (named.containsAll(awaited)) {
      return;
    }
    name(PeerMessage.Subject.AWAITED, Bytes.EMPTY, awaited.stream().filter(named::add).toList());
  }

  private void name(PeerMessage.Subject subject, Bytes name, List<Key> keys) {
    for (int from = 0; from < keys.size(); from += KEYS_OF_NOTICE) {
      var some = keys.subList(from, Math.min(from + KEYS_OF_NOTICE, keys.size()));
      var text = new ByteWriter(64).i64(shared.current().self().id().value()).varint(some.size());
      some.forEach(text::put);
      shared.postToAll(new Notice(subject, name, Bytes.of(text.toArray())));
    }
  }

  /** Clients of another node wait for some keys. */
  public void onAwaited(Notice notice) {
    var in = new ByteReader(notice.text().array());
    var node = new NodeId(in.i64());
    var keys = in.all(Key::read);
    blocked.change(all -> all.onOthers(node, keys, SystemClock.now().steadyMillis()));
  }

  /** Asks the other nodes for the new entries of these streams, as {@link StreamReaders} describes. */
  void follow(List<Key> streams, long lastReader) {
    name(PeerMessage.Subject.FOLLOWED, BigEndian.of(lastReader), streams);
  }

  public void onFollowed(Notice notice) {
    var in = new ByteReader(notice.text().array());
    var node = new NodeId(in.i64());
    var keys = in.all(Key::read);
    long lastReader = new ByteReader(notice.name().array()).i64();
    blocked.change(all -> all.readers().onOthers(node, keys, lastReader, SystemClock.now().steadyMillis()));
  }

  void send(EntryDelivery delivery) {
    shared.post(delivery.node(),
        new Notice(PeerMessage.Subject.ENTRIES, Bytes.EMPTY, delivery.write(new ByteWriter(256)).finish()));
  }

  public void onEntries(Notice notice) {
    var delivery = EntryDelivery.read(new ByteReader(notice.text().array()));
    blocked.change(all -> all.readers().onDelivery(delivery));
  }

  void announce(Precedence precedence) {
    var text = precedence.write(new ByteWriter(64).i64(shared.current().self().id().value()));
    shared.postToAll(new Notice(PeerMessage.Subject.PRECEDENCE, Bytes.EMPTY, text.finish()));
  }

  public void onPrecedence(Notice notice) {
    var in = new ByteReader(notice.text().array());
    var node = new NodeId(in.i64());
    var precedence = Precedence.read(in);
    blocked.change(all -> all.onPrecedence(node, precedence, SystemClock.now().steadyMillis()));
  }

  /** This node has added an element to the key. */
  void onAdded(Key key) {
    onElement(key);
    var nodes = blocked.ask(all -> all.nodes(key));
    if (!nodes.isEmpty()) {
      var text = Bytes.of(new ByteWriter(key.bytes().size() + 8).put(key).toArray());
      nodes.forEach(node -> shared.post(node, new Notice(PeerMessage.Subject.ADDED, Bytes.EMPTY, text)));
    }
  }

  /** Another node has added an element. */
  public void onAdded(Notice notice) {
    onElement(Key.read(new ByteReader(notice.text().array())));
  }

  /** Called once a second, on one event loop. */
  public void onSecond() {
    var keys = blocked.ask(all -> all.onSecond(SystemClock.now().steadyMillis()));
    named.clear();
    await(keys);
    follow(blocked.ask(all -> all.readers().onSecond(SystemClock.now().steadyMillis())),
        blocked.ask(all -> all.readers().lastReader()));
    for (int i = 0; i < Math.min(keys.size(), MOST_CHECKS); i++) {
      var key = keys.get(Math.floorMod(nextCheck++, keys.size()));
      blocked.change(all -> all.poll(key));
    }
  }

  private void onElement(Key key) {
    blocked.change(all -> all.onElement(key));
  }
}
