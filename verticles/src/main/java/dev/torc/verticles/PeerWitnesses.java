package dev.torc.verticles;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.path.order.PopReceipts;
import dev.torc.cluster.path.port.Witnesses;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.peer.PeerLinks;
import dev.torc.verticles.time.SystemClock;

/** Carries the receipts of pops between nodes. A notice names the process of its sender. */
record PeerWitnesses(NodeState node, PeerLinks links) implements Witnesses {
  @Override
  public boolean areNeeded() {
    return node.sentinel().ask(it -> it.mayBeNamed(SystemClock.now()));
  }

  @Override
  public void send(NodeId to, Bytes notice) {
    var self = node.view().self();
    if (links.isLive(to)) {
      var sender = new ByteWriter(2 * Long.BYTES).i64(self.id().value()).i64(self.generation());
      links.send(to, new PeerMessage.Notice(PeerMessage.Subject.RECEIPT, Bytes.of(sender.toArray()), notice));
    }
  }

  /** One broken link is no failure of the sender: its clients still get their replies. */
  void onNotice(PeerMessage.Notice notice, PopReceipts receipts) {
    var in = new ByteReader(notice.name().array());
    var sender = new NodeId(in.i64());
    long generation = in.i64();
    receipts.onNotice(notice.text(), () -> !node.view().isAlive(sender)
        || node.view().member(sender).filter(it -> it.generation() <= generation && !it.access().isCutOff()).isEmpty());
  }
}
