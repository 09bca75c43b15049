package dev.torc.cluster.sim.oneserver;

import dev.torc.cluster.check.Verdict;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.sim.cluster.SimReply;
import dev.torc.protocol.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Draws the pipelines of all clients, and records their replies. A driver sends each pipeline on one connection, and
 * waits for its replies before it sends the next one there. Several threads may do that.
 *
 * <p>
 * The search of the oracle grows with the orders of the writes whose place is open. So all clients work on a small
 * {@link KeyGroup}, and turn to a new one before it has too many of them. No pipeline uses two groups. So the whole
 * history is that of one server exactly if the history of each group is. Earlier groups are still read, so a write that
 * is lost or returns is found at any later time.
 */
public final class OneServerWorkload {
  private static final int MAX_PIPELINE = 5;
  private static final int MAX_OPEN_WRITES = 7;
  /** After so many exchanges, a group is only read. The next one has other types. */
  private static final int MAX_EXCHANGES = 100;
  /** So many of the latest groups get writes. */
  private static final int WRITTEN_GROUPS = 3;
  private static final int OLD_GROUP_EVERY = 6;
  private static final int LISTING_EVERY = 16;
  private static final char PADDING = '_';

  /**
   * The replies so far.
   *
   * @param uncertain includes the exchanges whose connection has ended
   */
  public record Tally(int results, int refused, int uncertain) {
    public int failed() {
      return refused + uncertain;
    }

    public Tally plus(Tally other) {
      return new Tally(results + other.results, refused + other.refused, uncertain + other.uncertain);
    }
  }

  private final RandomGenerator random;
  private final LongSupplier millis;
  private final String padding;
  private final List<KeyGroup> groups = new ArrayList<>();
  private final Listings listings = new Listings();
  private List<Exchange> finalCount = List.of();
  private Tally tally = new Tally(0, 0, 0);
  private long lastTime;

  /**
   * @param millis since the start of the run
   * @param largeBytes some values are larger than this
   */
  public OneServerWorkload(RandomGenerator random, LongSupplier millis, int largeBytes) {
    this.random = random;
    this.millis = millis;
    this.padding = String.valueOf(PADDING).repeat(largeBytes);
  }

  /** The slots of all keys. */
  public static List<Integer> slots() {
    return KeyGroup.TAGS.stream().map(tag -> Slot.of(Bytes.of(tag))).toList();
  }

  /** The next pipeline of a client, which counts as sent. Half of them are a single exchange. */
  public synchronized List<Exchange> next(int client, Port port) {
    if (port == Port.CLIENT && listings.nextLine(client).isPresent()) {
      var step = exchange(client, listings.nextLine(client).orElseThrow(), List.of());
      listings.goOn(step);
      return List.of(step);
    }
    int length = random.nextBoolean() ? 1 : random.nextInt(2, MAX_PIPELINE + 1);
    boolean onlyReads = !groups.isEmpty() && random.nextInt(OLD_GROUP_EVERY) == 0;
    var group = onlyReads ? groups.get(random.nextInt(groups.size())) : withRoomFor(length);
    Supplier<List<String>> lines = onlyReads ? group::readLines : group::anyLines;
    var pipeline = send(client, port, group, Stream.generate(lines).limit(length).toList());
    if (port == Port.CLIENT && random.nextInt(LISTING_EVERY) == 0) {
      var choices = Listings.linesFor(group);
      var line = choices.get(random.nextInt(choices.size()));
      pipeline.add(exchange(client, line, pipeline));
      listings.begin(pipeline.getLast(), line.contains(group.pattern()) ? List.of(group) : groups);
    }
    return pipeline;
  }

  /** A command that names no key. */
  private Exchange exchange(int client, String line, List<Exchange> pipeline) {
    return new Exchange(client, Port.CLIENT, List.of(line), List.of(), pipeline, now());
  }

  private KeyGroup withRoomFor(int writes) {
    for (var group : groups.subList(Math.max(0, groups.size() - WRITTEN_GROUPS), groups.size())) {
      if (group.history().size() < MAX_EXCHANGES && group.openWrites() + writes <= MAX_OPEN_WRITES) {
        return group;
      }
    }
    groups.add(new KeyGroup(groups.size(), random, padding));
    return groups.getLast();
  }

  public synchronized int groups() {
    return groups.size();
  }

  /** The pipeline that reads all keys of a group at the end. The driver repeats it until it {@link #hasResults}. */
  public synchronized List<Exchange> finalRead(int client, int group) {
    return send(client, Port.CLIENT, groups.get(group), groups.get(group).finalLines());
  }

  /** The pipeline that lists and counts all keys, after the final reads. The driver repeats it in the same way. */
  public synchronized List<Exchange> finalCount(int client) {
    var keys = exchange(client, "KEYS *", List.of());
    listings.begin(keys, groups);
    finalCount = List.of(keys, exchange(client, "DBSIZE", List.of(keys)));
    return finalCount;
  }

  private List<Exchange> send(int client, Port port, KeyGroup group, List<List<String>> all) {
    var pipeline = new ArrayList<Exchange>();
    all.forEach(lines -> pipeline.add(new Exchange(client, port, lines, group.keys(), pipeline, now())));
    group.history().addAll(pipeline);
    return pipeline;
  }

  /** @param reply of a transaction, that of EXEC */
  public synchronized void onReply(Exchange exchange, SimReply reply) {
    exchange.onReply(reply, now());
    listings.onReply(exchange);
    tally = tally.plus(new Tally(reply.isResult() ? 1 : 0, reply.isRefused() ? 1 : 0, reply.isUncertain() ? 1 : 0));
  }

  public synchronized boolean hasResults(List<Exchange> pipeline) {
    return pipeline.stream().allMatch(exchange -> exchange.reply().isResult());
  }

  /** In microseconds. No two events have the same time, so none count as concurrent because the clock is coarse. */
  private long now() {
    lastTime = Math.max(lastTime + 1, 1_000 * millis.getAsLong());
    return lastTime;
  }

  public synchronized Tally tally() {
    return tally;
  }

  /** How many KEYS, whole scans and RANDOMKEY have had a result. */
  public synchronized int listings() {
    return listings.ended();
  }

  /** Describes the first group for which the oracle finds no order. A search that gives up counts as such. */
  public synchronized Optional<String> violation() {
    for (var group : groups) {
      var verdict = OneServerOracle.judge(group.history());
      if (!(verdict instanceof Verdict.Linearizable)) {
        var text = new StringBuilder(verdict.toString()).append("\nThese writes have no result:");
        group.history().stream().filter(it -> !it.onlyReads() && !it.reply().isResult()).forEach(it -> text
            .append("\n  [%d, %d] client %d: %s → %s".formatted(it.sentAt(), it.answeredAt(), it.client(), it,
                it.reply())));
        return Optional.of(text.toString().replaceAll(PADDING + "{9,}", "…"));
      }
    }
    return listings.wrongReplies().stream().findFirst().or(this::wrongCount);
  }

  /** No write is under way at the end, so DBSIZE is exact. */
  private Optional<String> wrongCount() {
    var replies = finalCount.stream().map(Exchange::reply).toList();
    return !replies.isEmpty() && replies.getLast().text().equals(":" + replies.getFirst().strings().size())
        ? Optional.empty()
        : Optional.of("at the end, DBSIZE and KEYS * give " + replies.reversed());
  }
}
