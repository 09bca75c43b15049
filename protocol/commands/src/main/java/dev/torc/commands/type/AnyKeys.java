package dev.torc.commands.type;

import dev.torc.commands.algorithm.SparseBytes;
import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.keyspace.Root;
import dev.torc.commands.run.CommandError;
import dev.torc.commands.run.CommandRun;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.CollectionCommand;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.resp.RespValue;
import java.util.List;
import java.util.Optional;

/** Commands on keys of any type. */
public record AnyKeys(CommandRun run) {
  private static final long NO_KEY = -2;
  private static final long NO_EXPIRY = -1;
  /** What a stored key or element takes beside its name and value. */
  private static final int RECORD_BYTES = 48;
  private static final int SAMPLED = 100;

  public RespValue delete(List<Bytes> keys) {
    return RespValue.integer(keys.stream().filter(key -> run.delete(run.key(key))).count());
  }

  public RespValue existing(List<Bytes> keys) {
    return RespValue.integer(keys.stream().filter(key -> run.read(run.key(key)).isPresent()).count());
  }

  public RespValue type(Bytes key) {
    return RespValue.simple(run.read(run.key(key)).map(root -> root.type().word()).orElse("none"));
  }

  public RespValue byType(CollectionCommand.ByType query) {
    return query.reply(query.keys().stream()
        .map(key -> run.find(run.key(key)).map(root -> root.type().isString() ? ValueType.STRING : root.type()))
        .toList());
  }

  /** A collection has the name of Redis's encoding for large ones. */
  public RespValue encoding(Bytes key) {
    return run.read(run.key(key)).map(root -> RespValue.bulk(switch (root.type()) {
      case STRING -> DataCommand.ObjectEncoding.of(root.payload());
      case SEGMENTS, JSON -> "raw";
      case HASH, SET -> "hashtable";
      case SORTED_SET -> "skiplist";
      case LIST -> "quicklist";
      case STREAM -> "stream";
    })).orElse(RespValue.NIL);
  }

  /** The elements of a large collection are estimated from one page. */
  public RespValue memory(Bytes name) {
    var root = run.find(run.key(name));
    if (root.isEmpty()) {
      return RespValue.NIL;
    }
    long bytes = (long) RECORD_BYTES + name.size() + root.get().payload().size();
    if (!root.get().type().isWhole()) {
      var collection = run.collection(run.key(name), root, root.get().type());
      var sample = collection.withoutValues().scan(0, SAMPLED).items();
      bytes += sample.stream().mapToLong(it -> (long) RECORD_BYTES + it.name().size() + it.payload().size()).sum()
          * collection.count() / Math.max(1, sample.size());
    }
    return RespValue.integer(bytes);
  }

  // ---- expiry

  public RespValue ttl(DataCommand.Ttl ttl) {
    return RespValue.integer(run.read(run.key(ttl.key())).map(Root::expiresAtMillis)
        .map(millis -> millis == Root.NEVER ? NO_EXPIRY : ttl.form().figure(millis, run.input().nowMillis()))
        .orElse(NO_KEY));
  }

  public RespValue expire(StrongCommand.Expire expire) {
    var key = run.key(expire.key());
    long millis = run.expiresAtMillis(expire.expiry(), Root.NEVER);
    var root = run.find(key).filter(it -> expire.rule().allows(it.expiresAtMillis(), millis));
    root.ifPresent(it -> setExpiry(key, it, millis));
    return RespValue.integer(root.isPresent() ? 1 : 0);
  }

  public RespValue persist(Bytes name) {
    var root = run.find(run.key(name)).filter(it -> it.expiresAtMillis() != Root.NEVER);
    root.ifPresent(it -> setExpiry(run.key(name), it, Root.NEVER));
    return RespValue.integer(root.isPresent() ? 1 : 0);
  }

  /** A time that has passed deletes the key. */
  void setExpiry(KeyName key, Root root, long millis) {
    if (run.hasPassed(millis)) {
      run.delete(key);
    } else if (millis != Root.NEVER || root.expiresAtMillis() != Root.NEVER) {
      run.keyspace().putExpiry(key, root.expiringAt(millis));
      run.emit(millis == Root.NEVER ? "persist" : "expire", key);
    }
  }

  // ---- other names

  public RespValue rename(StrongCommand.Rename rename) {
    var from = run.key(rename.from());
    var to = run.key(rename.to());
    var root = run.find(from).orElseThrow(() -> new CommandError(Errors.NO_SUCH_KEY));
    if (from.equals(to) || rename.onlyIfAbsent() && run.find(to).isPresent()) {
      return rename.onlyIfAbsent() ? RespValue.ZERO : RespValue.OK;
    }
    transfer(from, root, to, "rename");
    return rename.onlyIfAbsent() ? RespValue.ONE : RespValue.OK;
  }

  public RespValue move(StrongCommand.Move move) {
    var from = run.key(move.key());
    var to = new KeyName(move.database(), move.key());
    CommandError.unless(KeyspaceCommand.isDatabase(to.database()), Errors.DB_INDEX);
    CommandError.unless(!from.equals(to), Errors.SAME_OBJECT);
    var root = run.find(from);
    if (root.isEmpty() || run.find(to).isPresent()) {
      return RespValue.ZERO;
    }
    transfer(from, root.get(), to, "move");
    return RespValue.ONE;
  }

  public RespValue copy(StrongCommand.Copy copy) {
    var from = run.key(copy.from());
    var to = new KeyName(copy.database().orElse(from.database()), copy.to());
    CommandError.unless(KeyspaceCommand.isDatabase(to.database()), Errors.DB_INDEX);
    CommandError.unless(!from.equals(to), Errors.SAME_OBJECT);
    var root = run.read(from);
    if (root.isEmpty() || !copy.replace() && run.find(to).isPresent()) {
      return RespValue.ZERO;
    }
    duplicate(from, root.get(), to);
    run.emit("copy_to", to);
    return RespValue.ONE;
  }

  private void transfer(KeyName from, Root root, KeyName to, String event) {
    duplicate(from, root, to);
    run.keyspace().remove(from);
    run.emit(event + "_from", from);
    run.emit(event + "_to", to);
  }

  private void duplicate(KeyName from, Root root, KeyName to) {
    if (root.type().isString()) {
      createAnew(to, run.anyString(from, Optional.of(root)).all(), root.expiresAtMillis());
      run.keyspace().copySiblings(from, to);
    } else if (root.type().isWhole()) {
      createAnew(to, new Root(root.type(), root.value(), root.expiresAtMillis()));
      run.keyspace().copySiblings(from, to);
    } else {
      var source = run.collection(from, Optional.of(root), root.type());
      run.checkElements(source.count());
      createAnew(to, root, source.all());
    }
  }

  /** The key counts as a new one, also if it replaces another. */
  void createAnew(KeyName key, Root root, List<KeyElement> elements) {
    run.input().onStore().accept(elements.size());
    clear(key);
    run.create(key, root).addAll(elements);
  }

  /** The same for a document. */
  void createAnew(KeyName key, Root root) {
    clear(key);
    run.replace(key, root);
  }

  /** The same for a string. */
  void createAnew(KeyName key, SparseBytes value, long expiresAtMillis) {
    clear(key);
    run.anyString(key, Optional.empty()).store(value, expiresAtMillis);
  }

  private void clear(KeyName key) {
    if (run.find(key).isPresent()) {
      run.keyspace().remove(key);
    }
  }
}
