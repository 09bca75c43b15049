package dev.torc.cluster.path.port;

/** A piece of work for an event loop. */
public interface Action {
  void run();
}
