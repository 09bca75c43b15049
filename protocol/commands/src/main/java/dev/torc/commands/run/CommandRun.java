package dev.torc.commands.run;

import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.keyspace.Keyspace;
import dev.torc.commands.keyspace.Root;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.Payload;
import dev.torc.protocol.collection.StreamId;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.Expiry;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The keys as one command sees them. It removes what has expired when it finds it, as Redis does. It collects the
 * events, and counts what the command reads against its limit.
 */
public final class CommandRun {
  /** The memory of a value in a reply, beside its bytes. */
  private static final int EACH_BYTES = 128;
  /** After a command has removed so many bytes of expired fields, it leaves those of further hashes to later ones. */
  private static final long ENOUGH_EXPIRED_BYTES = 1 << 20;
  /** If more fields of a hash have expired, a command only hides them. {@link #removeExpired} takes them in parts. */
  private static final int FEW_EXPIRED = 1_000;
  /** A part is at least this fraction of the expired fields, so that the removal keeps up with any writer. */
  private static final int EXPIRED_PARTS = 100;
  private static final int MAX_EXPIRED = 50_000;

  private final Keyspace keyspace;
  private final CommandInput input;
  private final CommandLimits limits;
  private final List<KeyspaceEvent> events = new ArrayList<>();
  private long readBytes;
  private long expiredBytes;
  private int hits;
  private int misses;
  private boolean hasTooManyElements;
  private Optional<Rest> rest = Optional.empty();
  private List<Long> lastIds = List.of();
  private boolean hasWaited;

  public CommandRun(Keyspace keyspace, CommandInput input, CommandLimits limits) {
    this.keyspace = keyspace;
    this.input = input;
    this.limits = limits;
  }

  public Keyspace keyspace() {
    return keyspace;
  }

  public CommandInput input() {
    return input;
  }

  public CommandLimits limits() {
    return limits;
  }

  public List<KeyspaceEvent> events() {
    return events;
  }

  /** The key of this name in the selected database. */
  public KeyName key(Bytes name) {
    return new KeyName(input.database(), name);
  }

  // ---- reads

  /** The key, if it exists and has not expired. */
  public Optional<Root> find(KeyName key) {
    var root = keyspace.root(key);
    if (root.isPresent() && hasPassed(root.get().expiresAtMillis())) {
      keyspace.remove(key);
      events.add(new KeyspaceEvent('x', "expired", key));
      return Optional.empty();
    }
    return root.filter(it -> it.type() != ValueType.HASH || outlivesItsFields(key));
  }

  /** A hidden field would also hide its live sibling, so such a hash loses its expired fields at once. */
  private boolean outlivesItsFields(KeyName hash) {
    int expired = keyspace.countExpired(hash, input.nowMillis());
    if (expired == 0) {
      return true;
    }
    var fields = new OpenCollection(this, hash, ValueType.HASH, true);
    if (expiredBytes < ENOUGH_EXPIRED_BYTES && (expired <= FEW_EXPIRED || keyspace.mayHaveSiblings(hash))) {
      removeFields(fields, Math.min(expired, MAX_EXPIRED));
    } else if (fields.count() == 0) {
      fields.onChanged("hexpired");
    }
    return fields.exists();
  }

  /**
   * As {@link #find}, but it also removes a part of many expired fields, and {@linkplain #rest leaves} the others.
   * Returns whether the key exists.
   */
  public boolean removeExpired(KeyName key) {
    var root = find(key);
    if (root.isPresent() && root.get().type() == ValueType.HASH) {
      int expired = keyspace.countExpired(key, input.nowMillis());
      if (expired > 0 && expiredBytes == 0) {
        removeFields(new OpenCollection(this, key, ValueType.HASH, true),
            Math.clamp(expired / EXPIRED_PARTS, FEW_EXPIRED, MAX_EXPIRED));
      }
      int left = keyspace.countExpired(key, input.nowMillis());
      rest = left == 0 ? Optional.empty() : Optional.of(new Rest(expired - left, Optional.empty()));
    }
    return root.isPresent();
  }

  private void removeFields(OpenCollection hash, int maxCount) {
    var expired = keyspace.expired(hash.key(), input.nowMillis(), maxCount);
    expiredBytes += expired.stream().mapToLong(name -> EACH_BYTES + name.size()).sum();
    expired.stream().filter(name -> keyspace.element(hash.key(), name).isPresent()).forEach(hash::removeFound);
    hash.onChanged("hexpired");
  }

  /** As {@link #find}, where Redis sends the event {@code keymiss}. */
  public Optional<Root> read(KeyName key) {
    var root = find(key);
    if (root.isEmpty()) {
      misses++;
      events.add(new KeyspaceEvent('m', "keymiss", key));
    } else {
      hits++;
    }
    return root;
  }

  /** Those of {@link #read}. */
  public Lookups lookups() {
    return hits + misses == 0 ? Lookups.NONE : new Lookups(hits, misses);
  }

  public Optional<Root> findString(Bytes name) {
    return ofType(whole(key(name), find(key(name))), ValueType.STRING);
  }

  public Optional<Root> readString(Bytes name) {
    return ofType(whole(key(name), read(key(name))), ValueType.STRING);
  }

  /** @param root what {@link #find} or {@link #read} has returned */
  public static Optional<Root> document(Optional<Root> root) {
    CommandError.unless(root.isEmpty() || root.get().type() == ValueType.JSON, Errors.NO_DOCUMENT);
    return root;
  }

  /** A string in segments as a whole one. Any other key stays as {@link #find} has returned it. */
  public Optional<Root> whole(KeyName key, Optional<Root> root) {
    return root.isPresent() && root.get().type() == ValueType.SEGMENTS
        ? Optional.of(Root.string(OpenString.list(keyspace, key).whole(), root.get().expiresAtMillis()))
        : root;
  }

  /** A string for a command that uses a part of it. The root is what {@link #find} or {@link #read} has returned. */
  public OpenString string(Bytes name, Optional<Root> root) {
    CommandError.unless(root.isEmpty() || root.get().type().isString(), Errors.WRONG_TYPE);
    return new OpenString(this, key(name), root);
  }

  /** As {@link #string}, for a key of any database. Only {@link OpenString#store} takes a key of another type. */
  public OpenString anyString(KeyName key, Optional<Root> root) {
    return new OpenString(this, key, root);
  }

  /** A collection for a command that may change it. */
  public OpenCollection open(Bytes name, ValueType type) {
    var key = key(name);
    return collection(key, find(key), type);
  }

  /** As {@link #open}, where Redis sends the event {@code keymiss}. */
  public OpenCollection view(Bytes name, ValueType type) {
    var key = key(name);
    return collection(key, read(key), type);
  }

  /** The first of the keys that has elements. */
  public Optional<Bytes> firstExisting(List<Bytes> names, ValueType type) {
    for (var name : names) {
      var root = find(key(name)).filter(it -> !hasWaited || it.type() == type);
      if (ofType(root, type).isPresent()) {
        return Optional.of(name);
      }
    }
    return Optional.empty();
  }

  /** The command has waited. So another type is no error for {@link #firstExisting}. */
  public void onWaited() {
    hasWaited = true;
  }

  public boolean hasWaited() {
    return hasWaited;
  }

  /** @param root what {@link #find} has returned */
  public OpenCollection collection(KeyName key, Optional<Root> root, ValueType type) {
    return new OpenCollection(this, key, type, ofType(root, type).isPresent());
  }

  private static Optional<Root> ofType(Optional<Root> root, ValueType type) {
    CommandError.unless(root.isEmpty() || root.get().type() == type, Errors.WRONG_TYPE);
    return root;
  }

  // ---- writes

  /** Replaces the key, whatever it holds. */
  public void replace(KeyName key, Root root) {
    replace(key, find(key), root);
  }

  /** @param old what {@link #find} has returned */
  public void replace(KeyName key, Optional<Root> old, Root root) {
    if (old.isEmpty()) {
      events.add(new KeyspaceEvent('n', "new", key));
    } else if (!old.get().type().isWhole() || !root.type().isWhole()) {
      keyspace.remove(key);
    }
    keyspace.put(key, root);
  }

  /** Replaces the key by a collection, which the caller must fill. */
  public OpenCollection create(KeyName key, Root root) {
    replace(key, root);
    return new OpenCollection(this, key, root.type(), true);
  }

  /** Replaces the key by these elements, or deletes it if there are none. The reply is their number. */
  public RespValue store(Bytes name, ValueType type, List<KeyElement> elements, String event) {
    input.onStore().accept(elements.size());
    if (elements.isEmpty()) {
      delete(key(name));
    } else {
      var stored = create(key(name), Root.collection(type));
      stored.addAll(elements);
      stored.emit(event);
    }
    return RespValue.integer(elements.size());
  }

  /** Whether the key existed. */
  public boolean delete(KeyName key) {
    boolean exists = find(key).isPresent();
    if (exists) {
      keyspace.remove(key);
      emit("del", key);
    } else {
      keyspace.removeHidden(key);
    }
    return exists;
  }

  /** An event of the class {@code g}. */
  public void emit(String name, KeyName key) {
    events.add(new KeyspaceEvent('g', name, key));
  }

  public void emit(ValueType type, String name, KeyName key) {
    events.add(new KeyspaceEvent(KeyspaceEvent.letterOf(type), name, key));
  }

  // ---- time

  /** @param kept the time for KEEPTTL. Any other time before 1970 becomes 1, because 0 stands for never */
  public long expiresAtMillis(Expiry expiry, long kept) {
    return switch (expiry) {
      case Expiry.Never never -> Root.NEVER;
      case Expiry.KeepTtl keep -> kept;
      case Expiry.At at -> Math.max(1, at.unixMillis());
      case Expiry.In in -> Math.max(1, input.nowMillis() + in.millis());
    };
  }

  public boolean hasPassed(long expiresAtMillis) {
    return expiresAtMillis != Root.NEVER && expiresAtMillis <= input.nowMillis();
  }

  // ---- limits

  /** Counts values that the command holds or is about to make. */
  public void count(long values, long bytes) {
    readBytes += EACH_BYTES * values + bytes;
    if (isOverLimit()) {
      throw new CommandError(limits.error());
    }
    keyspace.onWork(values, bytes);
  }

  public boolean isOverLimit() { return readBytes > limits.maxReadBytes() || hasTooManyElements; }

  public Bytes counted(Bytes value) {
    count(1, value.size());
    return value;
  }

  /** Its value counts before it is read, so that a command is refused before it has changed anything. */
  public KeyElement counted(KeyElement element) {
    var value = element.payload();
    readBytes += (long) EACH_BYTES + element.name().size() + (value instanceof Payload.Omitted ? 0 : value.size());
    if (isOverLimit()) {
      throw new CommandError(limits.errorOfElements());
    }
    keyspace.onWork(1, (long) element.name().size() + value.heldBytes());
    return element;
  }

  /** Before a command copies a collection of this size. */
  public void checkElements(int count) {
    if (count > limits.maxElements()) {
      throw tooManyElements(limits.maxElements());
    }
  }

  CommandError tooManyElements(int allowed) {
    hasTooManyElements = true;
    return new CommandError("ERR the command writes more than " + allowed + " elements");
  }

  /** The command has done only a part. */
  public void leave(Rest left) {
    rest = Optional.of(left);
  }

  public Optional<Rest> rest() {
    return rest;
  }

  /** XREAD has found nothing after these ids, and is going to wait. */
  public void waitAfter(List<StreamId> ids) {
    lastIds = ids.stream().flatMap(id -> Stream.of(id.millis(), id.sequence())).toList();
  }

  /** Two numbers for each id of {@link #waitAfter}. */
  public List<Long> lastIds() {
    return lastIds;
  }
}
