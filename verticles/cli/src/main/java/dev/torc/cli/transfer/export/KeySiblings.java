package dev.torc.cli.transfer.export;

import static dev.torc.verticles.transfer.KeyServer.words;

import dev.torc.cli.transfer.context.TransferReport;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.rdb.DumpedPart;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.time.SystemClock;
import dev.torc.verticles.transfer.Answers;
import dev.torc.verticles.transfer.KeyScanner;
import dev.torc.verticles.transfer.KeyServer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The concurrent values of a key, or of a field of a hash. An RDB file holds only the first one.
 *
 * @param values the latest comes first. They lack collections, and the deletions that hide no value
 */
public record KeySiblings(KeyOrField keyOrField, List<Value> values) {
  /** So many keys are read or written in one pipeline. */
  static final int KEYS_AT_ONCE = 32;

  public record KeyOrField(DumpedPart.Head key, Optional<Bytes> field) {
    /** A command of the group KV on this key or field. The words follow the key. */
    public List<Bytes> command(String name, Object... more) {
      return Stream.of(words(name, key.name()), words(more), field.map(it -> words("FIELD", it)).orElse(List.of()),
          words("LEVEL", "QUORUM")).flatMap(List::stream).toList();
    }

    private List<Bytes> expiryQuestion() {
      return field.map(it -> words("HPEXPIRETIME", key.name(), "FIELDS", 1, it))
          .orElse(words("PEXPIRETIME", key.name()));
    }

    /** As an item of KV.SCAN SIBLINGS. */
    static KeyOrField of(RespValue listed) {
      var items = Answers.items(listed);
      return new KeyOrField(new DumpedPart.Head((int) Answers.number(items.get(0)), Answers.bytes(items.get(1)), 0),
          optional(items.get(2)));
    }
  }

  /**
   * @param bytes empty for a deletion
   * @param expiresAtMillis 0 for never
   */
  public record Value(Optional<Bytes> bytes, long expiresAtMillis) {
    private static final Value DELETION = new Value(Optional.empty(), 0);
  }

  /**
   * What a server has in a key or field.
   *
   * @param reply of KV.GET. After an error there are no siblings
   * @param exists whether the key has a value or a sibling, of any type
   */
  public record Found(KeySiblings siblings, RespValue reply, boolean exists) {
    /** The type of a collection that is a sibling of the visible value. No command reads its elements. */
    Optional<String> hiddenType() {
      return reply instanceof RespValue.Error
          ? Optional.empty()
          : Answers.items(Answers.field(reply, "siblings")).stream().flatMap(it -> typeOf(it).stream()).findFirst();
    }
  }

  /** The same without what has expired. */
  public KeySiblings current() {
    long nowMillis = SystemClock.wallMillis();
    var kept = values.stream()
        .map(it -> it.expiresAtMillis != 0 && it.expiresAtMillis <= nowMillis ? Value.DELETION : it)
        .filter(it -> it.bytes.isPresent() || keyOrField.field.isEmpty())
        .collect(Collectors.toCollection(ArrayList::new));
    while (!kept.isEmpty() && kept.getLast().bytes.isEmpty()) {
      kept.removeLast();
    }
    return new KeySiblings(keyOrField, kept);
  }

  /** The number of values that GET or HGET does not return. */
  long hiddenValues() {
    return values.stream().skip(1).filter(it -> it.bytes.isPresent()).count();
  }

  public List<Optional<Bytes>> contents() {
    return values.stream().map(Value::bytes).toList();
  }

  // ---- reading

  /**
   * Passes on each key and field that has hidden values. A replica lists what it holds, so siblings that no replica has
   * merged yet are missing.
   *
   * @return the error, if the cluster does not list them
   */
  static Optional<String> scan(KeyServer server, BiPredicate<Integer, Bytes> isWanted, TransferReport report,
      Consumer<Found> each) {
    var seen = report.begin("looking for siblings", "keys", -1);
    var cursor = KeyScanner.START;
    do {
      var reply = server.askOne(0, "KV.SCAN", cursor, "COUNT", KEYS_AT_ONCE, "SIBLINGS");
      if (reply instanceof RespValue.Error error) {
        return Optional.of(error.text());
      }
      cursor = Answers.text(Answers.items(reply).getFirst());
      var keysOrFields = Answers.items(Answers.items(reply).getLast()).stream().map(KeyOrField::of)
          .filter(it -> isWanted.test(it.key.database(), it.key.name())).toList();
      for (var found : read(server, keysOrFields)) {
        if (found.siblings.hiddenValues() > 0 || found.hiddenType().isPresent()) {
          each.accept(found);
        } else if (found.reply instanceof RespValue.Error error && !Answers.isError(error, "WRONGTYPE")) {
          report.problem("skipped the siblings of " + found.siblings.keyOrField.key + ": " + error.text());
        }
      }
      seen.addAndGet(keysOrFields.size());
    } while (!cursor.equals(KeyScanner.START));
    return Optional.empty();
  }

  /** The results are in the order of the argument. */
  public static List<Found> read(KeyServer server, List<KeyOrField> keysOrFields) {
    var found = new Found[keysOrFields.size()];
    keysOrFields.stream().map(it -> it.key.database()).distinct().forEach(database -> {
      var replies = server.ask(database, keysOrFields.stream().filter(it -> it.key.database() == database)
          .flatMap(it -> Stream.of(it.command("KV.GET"), it.expiryQuestion(), words("EXISTS", it.key.name()))).toList())
          .iterator();
      for (int i = 0; i < found.length; i++) {
        if (keysOrFields.get(i).key.database() == database) {
          var reply = replies.next();
          var siblings = of(keysOrFields.get(i), reply, replies.next());
          found[i] = new Found(siblings, reply, !replies.next().equals(RespValue.ZERO) || !siblings.values.isEmpty());
        }
      }
    });
    return List.of(found);
  }

  /** KV.GET gives the time that each value has left. Only the visible value has an exact time. */
  private static KeySiblings of(KeyOrField keyOrField, RespValue reply, RespValue expiry) {
    var values = new ArrayList<Value>();
    if (reply instanceof RespValue.Error) {
      return new KeySiblings(keyOrField, values);
    }
    long nowMillis = SystemClock.wallMillis();
    var visible = optional(Answers.field(reply, "value"));
    var exact = expiry instanceof RespValue.Array ofFields ? ofFields.items().getFirst() : expiry;
    boolean hasVisible = false;
    for (var sibling : Answers.items(Answers.field(reply, "siblings"))) {
      if (typeOf(sibling).isPresent()) {
        continue;
      }
      var bytes = optional(Answers.field(sibling, "value"));
      long leftMillis = Answers.number(Answers.field(sibling, "ttl"));
      long millis = leftMillis < 0 ? 0 : nowMillis + leftMillis;
      if (!hasVisible && bytes.equals(visible)) {
        hasVisible = true;
        values.addFirst(new Value(bytes, exact instanceof RespValue.Int at && at.value() > 0 ? at.value() : millis));
      } else {
        values.add(new Value(bytes, millis));
      }
    }
    return new KeySiblings(keyOrField, hasVisible ? values : List.of()).current();
  }

  private static Optional<String> typeOf(RespValue sibling) {
    return optional(Answers.field(sibling, "type")).map(Bytes::text);
  }

  private static Optional<Bytes> optional(RespValue value) {
    return value.equals(RespValue.NIL) ? Optional.empty() : Optional.of(Answers.bytes(value));
  }

  // ---- in a file

  RespValue toResp() {
    var items = new ArrayList<>(
        List.of(RespValue.integer(keyOrField.key.database()), RespValue.bulk(keyOrField.key.name()),
            keyOrField.field.map(RespValue::bulk).orElse(RespValue.NIL)));
    values.forEach(it -> items.add(
        RespValue.array(it.bytes.map(RespValue::bulk).orElse(RespValue.NIL), RespValue.integer(it.expiresAtMillis))));
    return RespValue.array(items);
  }

  static KeySiblings ofResp(RespValue stored) {
    return new KeySiblings(KeyOrField.of(stored), Answers.items(stored).stream().skip(3).map(Answers::items)
        .map(it -> new Value(optional(it.getFirst()), Answers.number(it.getLast()))).toList());
  }
}
