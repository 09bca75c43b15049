package dev.torc.cluster.data.version;

import dev.torc.cluster.data.time.Hlc;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The siblings of a key as one {@link Counter}.
 *
 * <p>
 * A string that is an integer is a start value, and so is a deletion. The latest of them counts, as for strings. If it
 * is any other text, it hides the counts.
 *
 * <p>
 * <b>Expiry.</b> The siblings expire together, at the time that was set last. A count from after that time belongs to a
 * new life of the key, so it stays. What has expired is forgotten and not deleted, because another replica may have got
 * a later expiry for it.
 */
final class CountedSiblings {
  private final List<Sibling> siblings;
  /** Those that are values and have not expired. */
  private final List<Sibling> valid = new ArrayList<>();
  private final Counter counter;
  private final long expiresAtMillis;
  /** The latest string or deletion; null if there is none. */
  private final Sibling latest;

  /** @param siblings sorted by dot, without those of collections */
  CountedSiblings(List<Sibling> siblings, long wallMillis) {
    this.siblings = siblings;
    siblings.stream().filter(it -> !it.content().isTombstone()).forEach(valid::add);
    var ruling = ruling();
    while (ruling.isPresent() && ruling.get().content().isExpired(wallMillis)) {
      var ended = ruling.get();
      valid.removeIf(it -> it == ended || Hlc.millis(it.dot().hlc()) < ended.content().expiresAtMillis());
      ruling = ruling();
    }
    expiresAtMillis = ruling.map(it -> it.content().expiresAtMillis()).orElse(Content.NEVER);
    latest = siblings.stream()
        .filter(it -> !it.content().isCount() && (valid.contains(it) || it.content().isDeletion()))
        .max(Sibling::byRank).orElse(null);
    var joined = Counter.NONE;
    for (var sibling : siblings) {
      joined = joined.join(counter(sibling));
    }
    counter = joined.withExpirySet(ruling.map(CountedSiblings::expirySetMillis).orElse(0L));
  }

  /** The sibling whose expiry was set last. */
  private Optional<Sibling> ruling() {
    return valid.stream().reduce((one, other) -> {
      int order = Long.compare(expirySetMillis(one), expirySetMillis(other));
      order = order == 0 ? Long.compare(one.content().expiresAtMillis(), other.content().expiresAtMillis()) : order;
      return order > 0 ? one : other;
    });
  }

  private static long expirySetMillis(Sibling sibling) {
    return sibling.content().isCount()
        ? sibling.content().counter().expirySetMillis()
        : Hlc.millis(Math.max(sibling.dot().hlc(), sibling.expiryHlc()));
  }

  private Counter counter(Sibling sibling) {
    var content = sibling.content();
    if (content.isCount()) {
      return valid.contains(sibling) ? content.counter() : Counter.NONE;
    }
    return sibling.equals(latest)
        ? Counter.startedBy(start(sibling), content.number(), content.counter())
        : content.counter();
  }

  /**
   * The place of a value among the start values. That of a batch follows the value whose rank it has inherited, and
   * earlier batches of that rank. So a plain write that the batch has not seen still follows it.
   */
  private static Dot start(Sibling value) {
    return value.dot().actor() == Dot.BATCHES ? new Dot(value.dot().hlc(), value.rank() + 1) : value.dot();
  }

  boolean isExpired(Sibling sibling) {
    return !sibling.content().isTombstone() && !valid.contains(sibling);
  }

  /** What clients see: a number, a text, or a tombstone. */
  Sibling value() {
    boolean isText = latest != null && !latest.content().isTombstone() && counter.start().isEmpty();
    if (isText && start(latest).equals(counter.started())) {
      return latest;
    }
    return isPresent()
        ? valid.getLast().with(Content.of(counter, expiresAtMillis))
        : siblings.getLast().with(Content.TOMBSTONE);
  }

  private boolean isPresent() { return !valid.isEmpty() && counter.isPresent(); }

  /** The content after an increment that supersedes these siblings. The value must be a number, or there is none. */
  Content plus(long by, Dot count) {
    return Content.of(counter.plus(by, count), expiresAtMillis);
  }
}
