package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.path.order.BlockedClients;
import dev.torc.cluster.path.port.KeyEvents;
import dev.torc.cluster.path.port.Precedence;
import dev.torc.cluster.pubsub.notification.ChangedKeys;
import dev.torc.cluster.pubsub.notification.KeyEvent;
import dev.torc.commands.run.KeyspaceEvent;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The blocked clients of one process. As in a real node, the notice of an element reaches other nodes late or never,
 * and each awaited key is looked at once a second.
 */
public final class SimWaiters implements BlockedClients.Shared, KeyEvents {
  private final SimNode node;
  private final BlockedClients blocked = new BlockedClients();

  SimWaiters(SimNode node) {
    this.node = node;
  }

  void onSecond() {
    blocked.onSecond(node.moment().steadyMillis()).forEach(blocked::poll);
  }

  @Override
  public boolean isAwaited() { return blocked.isAwaited(); }

  @Override
  public <T> T ask(Function<BlockedClients, T> use) {
    return use.apply(blocked);
  }

  @Override
  public void onAwaited(List<Key> keys) {
    node.cluster().nodes().stream().filter(other -> other.index() != node.index())
        .forEach(other -> post(other, all -> all.onOthers(node.id(), keys, other.moment().steadyMillis())));
  }

  @Override
  public void onOvertaken(Precedence precedence) {
    node.cluster().nodes().stream().filter(other -> other.index() != node.index())
        .forEach(other -> post(other, all -> all.onPrecedence(node.id(), precedence, other.moment().steadyMillis())));
  }

  @Override
  public void onCommitted(KeyspaceEvent event) {
    send(KeyEvent.of(event));
  }

  @Override
  public void send(KeyEvent event) {
    if (KeyspaceEvent.addsElements(event.kind().word())) {
      blocked.onElement(event.key());
      blocked.nodes(event.key())
          .forEach(id -> post(node.cluster().node(node.cluster().indexOf(id)), all -> all.onElement(event.key())));
    }
  }

  private void post(SimNode to, Consumer<BlockedClients> notice) {
    node.cluster().network().sendNotice(node, to, () -> to.waiters().change(notice));
  }

  @Override
  public boolean isOn() { return isAwaited(); }

  @Override
  public boolean isTracked() { return false; }

  @Override
  public void onChanged(ChangedKeys keys, long client) {
    throw new IllegalStateException("no client caches keys");
  }
}
