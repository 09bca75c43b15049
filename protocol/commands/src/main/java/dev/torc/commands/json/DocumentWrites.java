package dev.torc.commands.json;

import dev.torc.commands.keyspace.Root;
import dev.torc.commands.run.CommandError;
import dev.torc.commands.run.CommandRun;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.JsonCommand;
import dev.torc.protocol.command.option.Condition;
import dev.torc.protocol.json.JsonBuffer;
import dev.torc.protocol.json.JsonText;
import dev.torc.protocol.json.JsonValue;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The commands that create, replace and delete values. Each makes the whole new document before it writes. */
record DocumentWrites(Navigator navigator) {
  private static final String NOT_AT_ROOT = "ERR new objects must be created at the root";

  Optional<Root> find(Bytes key) {
    return CommandRun.document(navigator.run.find(navigator.run.key(key)));
  }

  /** The key keeps its expiry. */
  void store(Bytes name, Optional<Root> old, JsonValue document, String event) {
    var key = navigator.run.key(name);
    navigator.run.replace(key, old,
        new Root(ValueType.JSON, document.bytes(), old.map(Root::expiresAtMillis).orElse(Root.NEVER)));
    navigator.run.emit(ValueType.JSON, event, key);
  }

  /** @param depth the number of containers around the value */
  static void checkDepth(int depth, int height) {
    CommandError.unless(depth + height <= JsonText.MAX_DEPTH, "ERR recursion limit exceeded");
  }

  private JsonValue textOf(Optional<Root> root) {
    return Documents.textOf(root.orElseThrow(() -> new CommandError(NOT_AT_ROOT)), navigator.run);
  }

  // ---- JSON.SET and JSON.MSET

  /** A write of the root does not read the old document. */
  RespValue put(JsonCommand.Put put) {
    var old = find(put.key());
    var parsed = navigator.parse(put.value());
    var value = put.precision().map(it -> navigator.convert(parsed, it)).orElse(parsed);
    Optional<JsonValue> document;
    if (JsonPath.isRoot(put.path()) || (old.isEmpty() && put.condition().equals(Condition.XX))) {
      document = put.condition().holds(old.map(Root::payload)) ? Optional.of(value) : Optional.empty();
    } else {
      document = withValue(textOf(old), put, value);
    }
    document.ifPresent(it -> store(put.key(), old, it, "json.set"));
    return document.isPresent() ? RespValue.OK : RespValue.NIL;
  }

  RespValue putAll(List<JsonCommand.Put> puts) {
    var documents = new LinkedHashMap<Bytes, JsonValue>();
    var written = new ArrayList<Bytes>();
    for (var put : puts) {
      var old = find(put.key());
      CommandError.unless(old.isPresent() || JsonPath.isRoot(put.path()), NOT_AT_ROOT);
      var value = navigator.parse(put.value());
      var before = documents.get(put.key());
      var next = JsonPath.isRoot(put.path())
          ? Optional.of(value)
          : withValue(before == null ? textOf(old) : before, put, value);
      if (next.isPresent()) {
        navigator.hold(Math.max(0, next.get().size() - (before == null ? put.value().size() : before.size())));
        documents.put(put.key(), next.get());
        written.add(put.key());
      }
    }
    for (var key : written) {
      if (documents.containsKey(key)) {
        store(key, find(key), documents.remove(key), "json.mset");
      } else {
        navigator.run.emit(ValueType.JSON, "json.mset", navigator.run.key(key));
      }
    }
    return written.size() == puts.size() ? RespValue.OK : RespValue.NIL;
  }

  /** Empty if nothing is set. */
  private Optional<JsonValue> withValue(JsonValue document, JsonCommand.Put put, JsonValue value) {
    var path = navigator.path(put.path());
    var matches = navigator.matches(path, document);
    if (matches.isEmpty()) {
      return put.condition().equals(Condition.XX) ? Optional.empty() : withMember(document, path, value);
    } else if (put.condition().equals(Condition.NX)) {
      checkStatic(path);
      return Optional.empty();
    }
    int height = value.height();
    return Optional.of(Rewrite.of(navigator, document, Rewrite.outermost(matches), any -> true, (old, match) -> {
      checkDepth(old.depth(), height);
      return value.bytes();
    }));
  }

  private static void checkStatic(JsonPath path) {
    CommandError.unless(path.isStatic(), "Err wrong static path");
  }

  /** Adds the member that a path without a match names. Empty if there is no object for it. */
  private Optional<JsonValue> withMember(JsonValue document, JsonPath path, JsonValue value) {
    checkStatic(path);
    if (!(path.steps().getLast() instanceof JsonPath.Step.Names last)) {
      throw new CommandError("ERR array index out of range");
    }
    var parents = navigator.matches(path.parent(), document);
    if (parents.isEmpty() || !parents.getFirst().isObject()) {
      return Optional.empty();
    }
    checkDepth(parents.getFirst().depth() + 1, value.height());
    var name = last.names().getFirst();
    return Optional.of(Rewrite.of(navigator, document, parents, any -> true,
        (object, match) -> navigator.buffer(object.size() + name.size() + value.size() + 2)
            .add(object.text(), 0, object.size() - 1).separate().add(name).add(':').add(value).add('}').toBytes()));
  }

  // ---- JSON.MERGE

  /** As in Redis, a patch keeps its nulls if it becomes a new key, or the new member that the path names. */
  RespValue merge(JsonCommand.Merge merge) {
    var old = find(merge.key());
    var patch = navigator.parse(merge.patch());
    var document = old.isEmpty() && JsonPath.isRoot(merge.path())
        ? Optional.of(patch)
        : patched(textOf(old), navigator.path(merge.path()), patch);
    document.ifPresent(it -> store(merge.key(), old, it, "json.merge"));
    return document.isPresent() ? RespValue.OK : RespValue.NIL;
  }

  private Optional<JsonValue> patched(JsonValue document, JsonPath path, JsonValue patch) {
    var matches = navigator.matches(path, document);
    if (matches.isEmpty()) {
      return withMember(document, path, patch);
    }
    int height = patch.height();
    var members = new TreeMap<Integer, Map<Bytes, JsonValue>>();
    return Optional.of(Rewrite.of(navigator, document, matches, any -> true, (old, match) -> {
      checkDepth(old.depth(), height);
      var out = navigator.buffer(old.size());
      patch(old, patch, members, out);
      return out.toBytes();
    }));
  }

  /**
   * @param target null if there is none
   * @param known the members of the objects in the patch, by their offsets
   */
  private void patch(JsonValue target, JsonValue patch, Map<Integer, Map<Bytes, JsonValue>> known, JsonBuffer out) {
    navigator.spend(patch.size());
    if (!patch.isObject()) {
      out.add(patch);
      return;
    }
    var changes = new LinkedHashMap<>(
        known.computeIfAbsent(patch.start(), start -> JsonText.members(patch, navigator::hold)));
    navigator.spend(4L * Navigator.VISIT_STEPS * changes.size());
    out.add('{');
    if (target != null && target.isObject()) {
      navigator.forEach(target, member -> {
        var change = changes.remove(member.name().bytes());
        if (change == null) {
          out.separate().addName(member).add(member);
        } else if (change.type() != JsonValue.Type.NULL) {
          patch(member, change, known, out.separate().addName(member));
        }
      });
    }
    changes.values().stream().filter(it -> it.type() != JsonValue.Type.NULL)
        .forEach(it -> patch(null, it, known, out.separate().addName(it)));
    out.add('}');
  }

  // ---- JSON.DEL

  /** As in Redis, a document ends with its last member or item. */
  RespValue delete(JsonCommand.Del del) {
    var old = find(del.key());
    if (old.isEmpty()) {
      return RespValue.ZERO;
    }
    int count = 1;
    if (!JsonPath.isRoot(del.path())) {
      var document = textOf(old);
      var matches = Rewrite.outermost(navigator.matches(navigator.path(del.path()), document));
      count = matches.size();
      if (count == 0) {
        return RespValue.ZERO;
      }
      var rest = Rewrite.of(navigator, document, matches, any -> true, (value, match) -> Bytes.EMPTY);
      if (!rest.isEmptyContainer()) {
        store(del.key(), old, rest, "json.del");
        return RespValue.integer(count);
      }
    }
    navigator.run.keyspace().remove(navigator.run.key(del.key()));
    navigator.run.emit(ValueType.JSON, "json.del", navigator.run.key(del.key()));
    return RespValue.integer(count);
  }
}
