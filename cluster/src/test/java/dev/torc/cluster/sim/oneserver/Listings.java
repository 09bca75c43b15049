package dev.torc.cluster.sim.oneserver;

import dev.torc.cluster.sim.cluster.SimReply;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * KEYS, SCAN and RANDOMKEY at the client port. They are not one step beside concurrent writes, but reflect each write
 * that was acknowledged before they began. So each becomes one EXISTS for each key, in the history of its group. This
 * read follows those writes and the earlier writes of its pipeline, and nothing else.
 */
final class Listings {
  private static final String RANDOM_KEY = "RANDOMKEY";
  private static final String FIRST_CURSOR = "0";
  private static final int SCAN_COUNT = 50;

  /** One command, or all steps of a scan. */
  private static final class Listing {
    private final Exchange first;
    private final List<KeyGroup> groups;
    private final Set<String> found = new TreeSet<>();
    private Exchange latest;
    private String cursor = FIRST_CURSOR;

    Listing(Exchange first, List<KeyGroup> groups) {
      this.first = first;
      this.groups = groups;
      this.latest = first;
    }
  }

  /** Each client has at most one. */
  private final Map<Integer, Listing> open = new HashMap<>();
  private final List<String> wrongReplies = new ArrayList<>();
  private int ended;

  static List<String> linesFor(KeyGroup group) {
    return List.of("KEYS " + group.pattern(), scan(FIRST_CURSOR, group), RANDOM_KEY);
  }

  private static String scan(String cursor, KeyGroup group) {
    return "SCAN " + cursor + " MATCH " + group.pattern() + " COUNT " + SCAN_COUNT;
  }

  /** @param groups all whose keys the command may return, also later ones */
  void begin(Exchange exchange, List<KeyGroup> groups) {
    open.put(exchange.client(), new Listing(exchange, groups));
  }

  /** The next step of the client's scan, if it has one. Any node continues it. */
  Optional<String> nextLine(int client) {
    return Optional.ofNullable(open.get(client)).map(it -> scan(it.cursor, it.groups.getFirst()));
  }

  void goOn(Exchange step) {
    open.get(step.client()).latest = step;
  }

  /** Takes any exchange. After a failure, a scan that has begun repeats its step. */
  void onReply(Exchange exchange) {
    var listing = open.get(exchange.client());
    if (listing == null || !listing.latest.equals(exchange)) {
      return;
    }
    var reply = exchange.reply();
    if (reply.isResult()) {
      take(listing, reply);
    }
    if (listing.cursor.equals(FIRST_CURSOR)) {
      open.remove(exchange.client());
      if (reply.isResult()) {
        end(listing);
      }
    }
  }

  private void take(Listing listing, SimReply reply) {
    var strings = new ArrayList<>(reply.strings());
    if (reply.text().startsWith("-")) {
      wrongReplies.add(listing.latest + " → " + reply);
      listing.cursor = FIRST_CURSOR;
    } else if (listing.first.lines().getFirst().startsWith("SCAN")) {
      listing.cursor = strings.removeFirst();
    }
    listing.found.addAll(strings);
  }

  private void end(Listing listing) {
    ended++;
    boolean isOfOneKey = listing.first.lines().contains(RANDOM_KEY) && !listing.found.isEmpty();
    var strangers = new TreeSet<>(listing.found);
    for (var group : listing.groups) {
      var keys = group.keys().stream().filter(key -> !isOfOneKey || listing.found.contains(key)).toList();
      keys.forEach(strangers::remove);
      group.history().addAll(asReads(listing.first, listing.latest, keys, listing.found, group.history()));
    }
    if (!strangers.isEmpty()) {
      wrongReplies.add(listing.first + " has returned " + strangers);
    }
  }

  /** @param keys those of the history about which the listing says something */
  static List<Exchange> asReads(Exchange first, Exchange last, List<String> keys, Collection<String> found,
      List<Exchange> history) {
    return keys.stream().map(key -> {
      var writes = history.stream().filter(it -> !it.onlyReads() && it.keys().contains(key) && it.reply().isResult()
          && (it.answeredAt() < first.sentAt() || first.earlier().contains(it))).toList();
      return first.asRead(key, found.contains(key), writes, last.answeredAt());
    }).toList();
  }

  /** The number of listings with a result. */
  int ended() {
    return ended;
  }

  /** Errors that Redis does not have, and keys that were not asked for. */
  List<String> wrongReplies() {
    return wrongReplies;
  }
}
