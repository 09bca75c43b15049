package dev.torc.compat.ordered;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Phaser;
import java.util.function.Function;

/** Clients that run at the same time, each on a connection of its own. They are spread over the ports. */
final class Race {
  private final List<Integer> ports;
  private final Phaser barrier = new Phaser();

  Race(List<Integer> ports) {
    this.ports = ports;
  }

  Client connect(int client) {
    return Client.at(ports.get(client % ports.size()));
  }

  /** Returns the result of each client, or throws the first failure. */
  <T> List<T> run(List<Function<Client, T>> clients) {
    var failures = new ConcurrentLinkedQueue<Throwable>();
    var results = new ArrayList<CompletableFuture<T>>();
    barrier.bulkRegister(clients.size());
    try (var threads = Executors.newCachedThreadPool()) {
      for (var work : clients) {
        int number = results.size();
        results.add(CompletableFuture.supplyAsync(() -> {
          try (var client = connect(number)) {
            return work.apply(client);
          } catch (RuntimeException | AssertionError failed) {
            failures.add(failed);
            barrier.forceTermination();
            return null;
          }
        }, threads));
      }
    }
    if (!failures.isEmpty()) {
      throw new AssertionError("a client has failed", failures.peek());
    }
    return results.stream().map(CompletableFuture::join).toList();
  }

  /** Waits until all clients are here. */
  void meet() {
    barrier.arriveAndAwaitAdvance();
    endIfAnotherFailed();
  }

  /** A loop that waits for the work of another client calls this. */
  void endIfAnotherFailed() {
    if (barrier.isTerminated()) {
      throw new CancellationException("another client has failed");
    }
  }
}
