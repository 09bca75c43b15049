package dev.torc.verticles.loop;

/** A piece of work for an event loop. */
public interface Action {
  void run();
}
