package dev.torc.verticles.client.request;

import dev.torc.cluster.key.Key;
import dev.torc.cluster.notification.KeyEvent;
import dev.torc.commands.run.KeyspaceEvent;

/** Receives what commands do to keys. */
public interface KeyEvents {
  /** Whether any event is wanted. */
  boolean isOn();

  void send(KeyEvent event);

  /** An event of the interpreter. */
  default void send(KeyspaceEvent event) {
    send(new KeyEvent(new KeyEvent.Kind(event.letter(), event.name()),
        Key.of(event.key().database(), event.key().name())));
  }
}
