package dev.torc.cluster.pubsub.broadcast;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/** What publishers were told and what subscribers got, judged as one server would have delivered it. */
final class MessageHistory {
  static final long NEVER = Long.MAX_VALUE;

  /** One command with a message. Its times are steps of one counter. */
  static final class Command {
    final int id;
    final long begun;
    /** The keys of its commit. The commits of a key have the order of their ids. */
    final List<Integer> keys;
    long acknowledged = NEVER;

    private Command(int id, long begun, List<Integer> keys) {
      this.id = id;
      this.begun = begun;
      this.keys = keys;
    }

    private boolean precedes(Command other) {
      return acknowledged < other.begun || (id < other.id && keys.stream().anyMatch(other.keys::contains));
    }
  }

  /** One connection, from the reply to its SUBSCRIBE. */
  static final class Subscription {
    final int node;
    final long begun;
    final List<Command> received = new ArrayList<>();
    boolean isClosed;

    private Subscription(int node, long begun) {
      this.node = node;
      this.begun = begun;
    }
  }

  private final List<Command> commands = new ArrayList<>();
  private final List<Subscription> subscriptions = new ArrayList<>();
  private long step;

  Command begin(List<Integer> keys) {
    commands.add(new Command(commands.size(), ++step, keys));
    return commands.getLast();
  }

  Command command(int id) {
    return commands.get(id);
  }

  void acknowledge(Command command) {
    command.acknowledged = ++step;
  }

  Subscription subscribe(int node) {
    subscriptions.add(new Subscription(node, ++step));
    return subscriptions.getLast();
  }

  List<Subscription> subscriptions() {
    return subscriptions;
  }

  /** All messages have had the time to arrive. */
  Optional<String> violation() {
    return subscriptions.stream().flatMap(it -> violation(it).map(text -> "node " + it.node + " " + text).stream())
        .findFirst();
  }

  private Optional<String> violation(Subscription subscription) {
    var received = new LinkedHashSet<>(subscription.received);
    if (received.size() < subscription.received.size()) {
      return Optional.of("has delivered a message twice");
    }
    var owed = new LinkedHashSet<>(commands.stream()
        .filter(it -> received.contains(it) || (it.acknowledged != NEVER && it.begun > subscription.begun)).toList());
    for (var next : received) {
      owed.remove(next);
      // A command precedes only later ones.
      var passed = owed.stream().takeWhile(it -> it.id < next.id).filter(it -> it.precedes(next)).findFirst();
      if (passed.isPresent()) {
        return Optional.of("has delivered " + next.id + " without " + passed.get().id + " before it");
      }
    }
    return subscription.isClosed ? Optional.empty() : owed.stream().findFirst().map(it -> "has lost " + it.id);
  }
}
