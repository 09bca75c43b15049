package dev.torc.commands.json;

import dev.torc.commands.keyspace.Root;
import dev.torc.commands.run.CommandError;
import dev.torc.commands.run.CommandRun;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.JsonCommand;
import dev.torc.protocol.command.JsonCommand.Describe.Fact;
import dev.torc.protocol.json.JsonException;
import dev.torc.protocol.json.JsonText;
import dev.torc.protocol.json.JsonValue;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/** The commands that read documents. It passes the others to {@link DocumentWrites}. */
public final class Documents {
  private final CommandRun run;
  private final Navigator navigator;
  private final JsonReplies replies;

  public Documents(CommandRun run) {
    this.run = run;
    this.navigator = new Navigator(run);
    this.replies = new JsonReplies(navigator, JsonCommand.Spacing.NONE);
  }

  public RespValue execute(JsonCommand command) {
    try {
      return switch (command) {
        case JsonCommand.Get get -> get(get);
        case JsonCommand.MGet get -> getAll(get);
        case JsonCommand.Describe it when it.fact() == Fact.TYPE && replies.isResp3() -> RespValue.array(describe(it));
        case JsonCommand.Describe it -> describe(it);
        case JsonCommand.ArrIndex search -> index(search);
        case JsonCommand.Put put -> new DocumentWrites(navigator).put(put);
        case JsonCommand.PutAll all -> new DocumentWrites(navigator).putAll(all.puts());
        case JsonCommand.Merge merge -> new DocumentWrites(navigator).merge(merge);
        case JsonCommand.Del del -> new DocumentWrites(navigator).delete(del);
        case JsonCommand.Change change -> new ValueChanges(navigator, replies, change).execute();
      };
    } catch (JsonException refused) {
      throw new CommandError(refused.isTooLong()
          ? RespValue.Error.atLimit(refused.getMessage())
          : new RespValue.Error(refused.getMessage()));
    }
  }

  private Optional<JsonValue> read(Bytes key) {
    return CommandRun.document(run.read(run.key(key))).map(root -> textOf(root, run));
  }

  /** A keyspace that must fetch a value takes it for empty, and discards the run. */
  static JsonValue textOf(Root root, CommandRun run) {
    var text = root.value();
    if (text.size() == 0 && run.keyspace().hasGuessed()) {
      return JsonValue.of(Bytes.of("{}"));
    }
    return JsonValue.of(text);
  }

  private List<JsonValue> matches(Bytes path, JsonValue document) {
    return JsonPath.isRoot(path) ? List.of(document) : navigator.matches(navigator.path(path), document);
  }

  private JsonValue firstMatch(Bytes path, JsonValue document) {
    var matches = matches(path, document);
    CommandError.unless(!matches.isEmpty(), JsonReplies.NO_PATH);
    return matches.getFirst();
  }

  // ---- JSON.GET and JSON.MGET

  private RespValue get(JsonCommand.Get get) {
    boolean expands = replies.expands(get.format());
    var document = read(get.key()).orElse(null);
    if (document == null) {
      return RespValue.NIL;
    }
    var spaced = new JsonReplies(navigator, get.spacing());
    if (expands) {
      return RespValue.array(get.paths().stream().map(path -> RespValue
          .array(matches(path, document).stream().map(it -> spaced.expanded(it, get.format().get())).toList()))
          .toList());
    }
    var first = get.paths().getFirst();
    return spaced.text(
        get.paths().size() == 1 ? found(first, JsonPath.isLegacy(first), document) : byPath(get.paths(), document));
  }

  private JsonValue found(Bytes path, boolean isLegacy, JsonValue document) {
    return isLegacy ? firstMatch(path, document) : replies.array(matches(path, document));
  }

  /** One path with a {@code $} gives arrays to all. */
  private JsonValue byPath(List<Bytes> paths, JsonValue document) {
    boolean isLegacy = paths.stream().allMatch(JsonPath::isLegacy);
    var out = replies.buffer(2).add('{');
    for (var path : new LinkedHashSet<>(paths)) {
      var value = found(path, isLegacy, document);
      run.count(1, (long) path.size() + value.size());
      out.separate().add(JsonText.quote(path.text())).add(':').add(value);
    }
    return JsonValue.of(out.add('}').toBytes());
  }

  private RespValue getAll(JsonCommand.MGet get) {
    var path = validPath(get.path());
    return RespValue.array(get.keys().stream().map(key -> run.read(run.key(key))
        .filter(root -> root.type() == ValueType.JSON)
        .flatMap(root -> path.map(it -> navigator.matches(it, textOf(root, run))))
        .flatMap(all -> JsonPath.isLegacy(get.path()) ? all.stream().findFirst() : Optional.of(replies.array(all)))
        .map(replies::text).orElse(RespValue.NIL)).toList());
  }

  /** For the commands that answer nil to an invalid path. */
  private Optional<JsonPath> validPath(Bytes path) {
    try {
      return Optional.of(navigator.path(path));
    } catch (JsonException invalid) {
      return Optional.empty();
    }
  }

  // ---- facts of values

  private RespValue describe(JsonCommand.Describe command) {
    var fact = command.fact();
    var document = read(command.key());
    if (JsonPath.isLegacy(command.path())) {
      return document.map(it -> describeFirst(command, it))
          .orElse(fact == Fact.MEMORY ? RespValue.ZERO : RespValue.NIL);
    }
    return document
        .map(it -> RespValue.array(matches(command.path(), it).stream()
            .map(match -> replies.counted(fact(fact, match).orElse(RespValue.NIL))).toList()))
        .orElseGet(() -> switch (fact) {
          case TYPE, RESP -> RespValue.NIL;
          case MEMORY -> RespValue.EMPTY_ARRAY;
          case OBJLEN -> RespValue.error(JsonReplies.NO_PATH + " or not an object");
          case STRLEN, ARRLEN, OBJKEYS -> RespValue.error(JsonReplies.NO_KEY);
        });
  }

  private RespValue describeFirst(JsonCommand.Describe command, JsonValue document) {
    var fact = command.fact();
    var match = fact == Fact.TYPE || fact == Fact.OBJLEN || fact == Fact.OBJKEYS
        ? validPath(command.path()).flatMap(path -> navigator.matches(path, document).stream().findFirst())
        : Optional.of(firstMatch(command.path(), document));
    return match.map(it -> fact(fact, it).orElseGet(() -> RespValue.error(switch (fact) {
      case STRLEN -> JsonReplies.wrongType("string");
      case OBJLEN -> JsonReplies.wrongType("object");
      default -> JsonReplies.NO_PATH + (fact == Fact.ARRLEN ? " or not an array" : " or not an object");
    }))).orElse(RespValue.NIL);
  }

  /** Empty if the value has another type. */
  private Optional<RespValue> fact(Fact fact, JsonValue value) {
    navigator.spend(value.isString() ? value.size() : 0);
    return Optional.ofNullable(switch (fact) {
      case TYPE -> RespValue.bulk(value.type().word());
      case RESP -> replies.resp(value);
      case MEMORY -> RespValue.integer(value.size());
      case STRLEN -> value.isString() ? RespValue.integer(value.string().size()) : null;
      case ARRLEN -> value.isArray() ? RespValue.integer(navigator.length(value)) : null;
      case OBJLEN -> value.isObject() ? RespValue.integer(navigator.length(value)) : null;
      case OBJKEYS -> value.isObject() ? names(value) : null;
    });
  }

  private RespValue names(JsonValue object) {
    var names = new ArrayList<RespValue>();
    navigator.forEach(object, member -> names.add(replies.resp(member.name())));
    return RespValue.array(names);
  }

  private RespValue index(JsonCommand.ArrIndex search) {
    var wanted = navigator.parse(search.value());
    var document = read(search.key()).orElseThrow(() -> new CommandError(JsonReplies.NO_PATH));
    if (JsonPath.isLegacy(search.path())) {
      var array = firstMatch(search.path(), document);
      CommandError.unless(array.isArray(), JsonReplies.wrongType("array"));
      return index(search, wanted, array);
    }
    return RespValue.array(matches(search.path(), document).stream()
        .map(match -> replies.counted(match.isArray() ? index(search, wanted, match) : RespValue.NIL)).toList());
  }

  private RespValue index(JsonCommand.ArrIndex search, JsonValue wanted, JsonValue array) {
    int length = navigator.length(array);
    long from = ValueChanges.nearest(search.start(), length);
    long to = search.stop() > 0 ? search.stop() : length + search.stop();
    var item = navigator.item(array, from);
    for (long index = from; index < to && item != null; index++) {
      if (navigator.areEqual(item, wanted, false)) {
        return RespValue.integer(index);
      }
      item = navigator.after(array, item);
    }
    return RespValue.integer(-1);
  }
}
