package dev.torc.cluster.path.request;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.SegmentedValues;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.data.version.StoredRecord;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.wire.record.ContextText;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.Level;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The answers to KV.GET, KV.SET, KV.DEL and KV.CAS. They are maps, so a client can ignore fields that it does not know.
 */
public final class KvReplies {
  private static final RespValue VALUE = RespValue.bulk("value");
  private static final RespValue CONTEXT = RespValue.bulk("context");
  private static final RespValue SIBLINGS = RespValue.bulk("siblings");
  private static final RespValue TTL = RespValue.bulk("ttl");
  private static final RespValue WRITTEN = RespValue.bulk("written");
  private static final RespValue TYPE = RespValue.bulk("type");
  private static final RespValue LEVEL = RespValue.bulk("level");
  private static final RespValue REPLICAS = RespValue.bulk("replicas");
  private static final RespValue STALE = RespValue.bulk("stale");
  private static final RespValue DELETED = RespValue.bulk("deleted");
  private static final RespValue SWAPPED = RespValue.bulk("swapped");
  private static final RespValue NO_TTL = RespValue.integer(-1);

  private KvReplies() {}

  public static RespValue found(Key key, Level level, Outcome.Found found, long now) {
    var record = found.record();
    if (record.latestLive(now).filter(it -> !it.content().isString()).isPresent()) {
      return RespValue.error(Errors.WRONG_TYPE);
    }
    return found(key, record, record.latestLive(now), now, level, found);
  }

  /** The same for a field of a hash. Its context is not one of the key. */
  public static RespValue field(Request.Read read, Bytes id, Outcome.Found found, long now) {
    var record = found.record();
    if (record.isOfOtherType(ValueType.HASH, now)) {
      return RespValue.error(Errors.WRONG_TYPE);
    }
    var deleted = record.deleted(now);
    var value = record.find(id, deleted, now);
    var field = record.element(id).collapse(deleted);
    var shown = read.bound().latestOnly() ? new StoredRecord(field.version(), value.stream().toList()) : field;
    return found(read.key().element(id), shown, value, now, read.level(), found);
  }

  private static RespValue found(Key key, StoredRecord record, Optional<Sibling> value, long now, Level level,
      Outcome.Found found) {
    return RespValue.map(VALUE, ValueReplies.bulk(value),
        CONTEXT, context(key, SegmentedValues.contextOf(record)),
        SIBLINGS, RespValue.array(siblings(record, now)),
        LEVEL, level(level), REPLICAS, RespValue.integer(found.replicas()),
        STALE, found.staleMillis() == Outcome.Found.UNKNOWN_AGE
            ? RespValue.NIL
            : RespValue.integer(found.staleMillis()));
  }

  /**
   * The latest comes first. The list is empty if there is no value, so that a deleted key looks like one that never
   * existed. The siblings of a counter are one number.
   */
  private static List<RespValue> siblings(StoredRecord record, long now) {
    if (record.hasCounts()) {
      return record.latestLive(now).map(number -> List.of(sibling(number, now))).orElse(List.of());
    }
    var replies = new ArrayList<RespValue>(record.siblings().size());
    if (record.siblings().stream().anyMatch(sibling -> sibling.content().isLive(now))) {
      record.ranked().reversed().forEach(sibling -> replies.add(sibling(sibling, now)));
    }
    return replies;
  }

  private static RespValue sibling(Sibling sibling, long now) {
    var content = sibling.content();
    boolean live = content.isLive(now);
    var value = live ? RespValue.bulk(content.value()) : RespValue.NIL;
    var ttl = live && content.expiresAtMillis() != Content.NEVER
        ? RespValue.integer(content.expiresAtMillis() - now)
        : NO_TTL;
    var written = RespValue.integer(Hlc.millis(sibling.dot().hlc()));
    return live && !content.isString()
        ? RespValue.map(VALUE, value, TTL, ttl, WRITTEN, written, TYPE,
            RespValue.bulk(content.collection().type().word()))
        : RespValue.map(VALUE, value, TTL, ttl, WRITTEN, written);
  }

  public static RespValue written(Key key, Level level, Outcome.Written written) {
    return RespValue.map(CONTEXT, context(key, written.context()), LEVEL, level(level),
        REPLICAS, RespValue.integer(written.replicas()));
  }

  /** @param after the context of the write; without one, it has superseded all values of the field */
  public static RespValue writtenField(Key key, Bytes id, Optional<Context> after, Level level,
      Outcome.Replaced outcome) {
    var written = outcome.written().orElseThrow();
    var past = after.map(Context::version).orElseGet(() -> outcome.before().element(id).version());
    var seen = past.covers(written.dot()) ? Context.of(past) : new Context(past, Optional.of(written.dot()));
    return RespValue.map(CONTEXT, context(key.element(id), seen), LEVEL, level(level),
        REPLICAS, RespValue.integer(written.replicas()));
  }

  public static RespValue deleted(Key key, Level level, Outcome.Written written) {
    return RespValue.map(DELETED, RespValue.integer(written.existed() ? 1 : 0),
        CONTEXT, context(key, written.context()), LEVEL, level(level),
        REPLICAS, RespValue.integer(written.replicas()));
  }

  public static RespValue swapped(Key key, Outcome.Swapped swapped) {
    return RespValue.map(SWAPPED, RespValue.integer(swapped.isDone() ? 1 : 0), VALUE,
        swapped.held().filter(held -> !swapped.isDone()).map(RespValue::bulk).orElse(RespValue.NIL), CONTEXT,
        context(key, swapped.context()));
  }

  private static RespValue context(Key key, Context context) {
    return RespValue.bulk(ContextText.write(context, key));
  }

  private static RespValue level(Level level) {
    return RespValue.bulk(level.toString());
  }
}
