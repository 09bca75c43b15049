package dev.torc.verticles.client.command;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.message.Format;
import dev.torc.cluster.message.PeerMessage;
import dev.torc.cluster.message.PeerMessage.Notice;
import dev.torc.cluster.path.order.BlockedClients;
import dev.torc.cluster.path.port.Precedence;
import dev.torc.cluster.ring.NodeId;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.verticles.gossip.SharedView;
import dev.torc.verticles.time.SystemClock;
import java.util.ArrayList;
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
    var keys = awaited.stream().filter(named::add).toList();
    for (int from = 0; from < keys.size(); from += KEYS_OF_NOTICE) {
      var some = keys.subList(from, Math.min(from + KEYS_OF_NOTICE, keys.size()));
      var text = new ByteWriter(64).i64(shared.current().self().id().value()).varint(some.size());
      some.forEach(text::put);
      shared.postToAll(new Notice(PeerMessage.Subject.AWAITED, Bytes.EMPTY, Bytes.of(text.toArray())));
    }
  }

  /** Clients of another node wait for some keys. */
  public void onAwaited(Notice notice) {
    var in = new ByteReader(notice.text().array());
    var node = new NodeId(in.i64());
    var keys = new ArrayList<Key>();
    for (int left = in.count(1); left > 0; left--) {
      keys.add(Key.read(in));
    }
    blocked.change(all -> all.onOthers(node, keys, SystemClock.now().steadyMillis()));
  }

  void announce(Precedence precedence) {
    if (shared.current().format() > Format.THIRD) {
      var text = precedence.write(new ByteWriter(64).i64(shared.current().self().id().value()));
      shared.postToAll(new Notice(PeerMessage.Subject.PRECEDENCE, Bytes.EMPTY, text.finish()));
    }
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
    for (int i = 0; i < Math.min(keys.size(), MOST_CHECKS); i++) {
      var key = keys.get(Math.floorMod(nextCheck++, keys.size()));
      blocked.change(all -> all.poll(key));
    }
  }

  private void onElement(Key key) {
    blocked.change(all -> all.onElement(key));
  }
}
