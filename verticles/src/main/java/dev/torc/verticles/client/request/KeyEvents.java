package dev.torc.verticles.client.request;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.notification.ChangedKeys;
import dev.torc.cluster.notification.KeyEvent;
import dev.torc.commands.run.KeyspaceEvent;

/** Receives what commands do to keys. */
public interface KeyEvents {
  /** Whether any event is wanted. */
  boolean isOn();

  void send(KeyEvent event);

  /** Whether a client of any node caches keys. */
  boolean isTracked();

  /** @param client the connection that knows the new values; 0 if there is none */
  void onChanged(ChangedKeys keys, long client);

  /** An event of the interpreter. */
  default void send(KeyspaceEvent event) {
    send(new KeyEvent(new KeyEvent.Kind(event.letter(), event.name()),
        Key.of(event.key().database(), event.key().name())));
  }
}
