package dev.torc.cli.transfer.load;

import dev.torc.commands.algorithm.HyperLogLog;
import dev.torc.protocol.BigEndian;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.Xxh3;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.rdb.DumpPayload;
import dev.torc.protocol.rdb.DumpedDocument;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.rdb.DumpedStream;
import dev.torc.protocol.rdb.KeySink;
import dev.torc.protocol.resp.QuotedWord;
import dev.torc.verticles.time.SystemClock;
import dev.torc.verticles.transfer.KeyScanner;
import dev.torc.verticles.transfer.KeyServer;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;

/** A checksum of one key, by which two servers are compared. It does not depend on the order or size of its parts. */
public final class KeyDigest {
  /** Redis before 7.0 gives only the time that a key has left, so its expiry is not exact. */
  private static final long EXPIRY_TOLERANCE_MILLIS = 1_000;

  private final DumpedPart.Head head;
  private final ValueType type;
  private long sum;
  private long count;

  public KeyDigest(DumpedPart.Head head, ValueType type) {
    this.head = head;
    this.type = type;
  }

  static KeyDigest of(DumpedPart first) {
    var digest = new KeyDigest(first.head(), first.type());
    digest.add(first);
    return digest;
  }

  public DumpedPart.Head head() {
    return head;
  }

  /** Its first line. */
  public static String nameOfLibrary(Bytes text) {
    return QuotedWord.of(Bytes.of(text.slice(0, Math.min(200, text.size())).text().lines().findFirst().orElse("")));
  }

  public void add(DumpedPart part) {
    long nowMillis = SystemClock.wallMillis();
    switch (part.content()) {
      case DumpPayload.Content.Elements collection -> collection.elements().stream()
          .filter(it -> it.expiresAtMillis() == 0 || it.expiresAtMillis() > nowMillis)
          .forEach(it -> addElement(it.name(), it.value(), type == ValueType.LIST ? count : it.expiresAtMillis()));
      case DumpedStream stream -> {
        stream.entries().forEach(it -> addElement(Stream.concat(Stream.of(it.id()), it.fields().stream()).toArray()));
        if (part.isLast()) {
          addState(stream);
        }
      }
      case DumpedDocument document -> addElement(document.text());
      default -> addElement(essence(((DumpPayload.Content.Value) part.content()).bytes()));
    }
  }

  /** A HyperLogLog has several encodings, and PFCOUNT of Redis caches its result in the string. */
  private static Bytes essence(Bytes value) {
    return HyperLogLog.hasHeader(value) ? HyperLogLog.read(value).map(HyperLogLog::registers).orElse(value) : value;
  }

  /** Times and counts of deliveries, and a group's lag, are left out: a replica of Redis may differ in them too. */
  private void addState(DumpedStream stream) {
    addHash("last", stream.lastId());
    for (var group : stream.groups()) {
      addHash("group", group.name(), group.lastId());
      group.pending().forEach(it -> addHash("pending", group.name(), it.id(), it.consumer()));
    }
  }

  private void addElement(Object... words) {
    addHash(words);
    count++;
  }

  private void addHash(Object... words) {
    long hash = 0;
    for (var word : KeyServer.words(words)) {
      hash = Long.rotateLeft(hash * 0x9e3779b97f4a7c15L, 29) ^ Xxh3.hash(word);
    }
    sum += Xxh3.hash(BigEndian.of(hash));
  }

  /** @param other null if the key is missing there */
  private Optional<String> difference(KeyDigest other) {
    if (other == null) {
      boolean isGone = head.hasExpired(SystemClock.wallMillis()) || (count == 0 && type == ValueType.HASH);
      return isGone ? Optional.empty() : Optional.of("the cluster lacks it");
    }
    long expiry = head.expiresAtMillis();
    long otherExpiry = other.head.expiresAtMillis();
    if (type != other.type) {
      return Optional.of("it is a " + type.word() + " in the source, and a " + other.type.word() + " in the cluster");
    } else if (count != other.count) {
      return Optional.of("it has " + count + " elements in the source, and " + other.count + " in the cluster");
    } else if (sum != other.sum) {
      return Optional.of("its content differs");
    }
    return Math.abs(expiry - otherExpiry) <= EXPIRY_TOLERANCE_MILLIS
        ? Optional.empty()
        : Optional.of("it expires " + time(expiry) + " in the source, and " + time(otherExpiry) + " in the cluster");
  }

  private static String time(long millis) {
    return millis == 0 ? "never" : "at " + Instant.ofEpochMilli(millis);
  }

  /**
   * Compares keys of the source, all of one database, with those of the cluster.
   *
   * @param times gives the real expiry for one in the cluster
   * @param results gets each key, and how it differs
   */
  public static void compare(List<KeyDigest> keys, KeyScanner cluster, LongUnaryOperator times,
      BiConsumer<DumpedPart.Head, Optional<String>> results) {
    if (keys.isEmpty()) {
      return;
    }
    var found = new HashMap<Bytes, KeyDigest>();
    cluster.read(keys.getFirst().head.database(), keys.stream().map(key -> key.head.name()).distinct().toList(),
        new KeySink() {
          @Override
          public void onPart(DumpedPart stored) {
            var part = stored.withExpiries(times);
            found.computeIfAbsent(part.head().name(), name -> new KeyDigest(part.head(), part.type())).add(part);
          }

          @Override
          public void onUnfit(DumpedPart.Head head, String why) {
            found.remove(head.name());
          }
        });
    keys.forEach(key -> results.accept(key.head, key.difference(found.get(key.head.name()))));
  }
}
