package dev.torc.compat.client;

import io.vertx.core.json.JsonObject;

/** What a program usually does with Redis. It works before and after the death of a node. */
public interface UsualJob extends AutoCloseable {
  void firstHalf() throws Exception;

  /** Returns when the node may die. A queue begins its second half here, so that its workers are busy then. */
  default void prepareForDeath() throws Exception {}

  /** Returns what happened in the halves {@code first} and {@code second}. */
  JsonObject secondHalf() throws Exception;

  @Override
  void close();
}
