package dev.torc.verticles.client.command;

import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.ring.Key;
import dev.torc.cluster.version.Content;
import dev.torc.cluster.version.Sibling;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.Xxh3;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.ErrorCode;
import dev.torc.protocol.command.Errors;
import dev.torc.protocol.command.Expiry;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.value.Bits;
import dev.torc.verticles.client.connection.ConnectionTerms;
import dev.torc.verticles.client.reply.OutcomeReplies;
import dev.torc.verticles.client.reply.ValueReplies;
import dev.torc.verticles.client.request.ExpiryTime;
import dev.torc.verticles.client.request.KeyRequests;
import dev.torc.verticles.time.SystemClock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Commands that name their keys. Each becomes requests to the coordinator of this event loop. */
final class DataCommands {
  /** MEMORY USAGE adds this to the key and the value, for the record around them and its place on the disk. */
  private static final int RECORD_BYTES = 48;
  /** LCS computes on the event loop, so its input is limited. */
  private static final int MOST_LCS_BYTES = 32 << 20;

  private static final RespValue NO_STRINGS = ErrorCode.ERR.error("The specified keys must contain string values");

  private final KeyRequests requests;
  private final CollectionDumps collections;
  private final boolean crossSlot;
  private final int lcsBytes;

  /** @param maxValueBytes limits the memory of LCS, together with {@link #MOST_LCS_BYTES} */
  DataCommands(KeyRequests requests, boolean crossSlot, int maxValueBytes) {
    this.requests = requests;
    this.collections = new CollectionDumps(requests);
    this.crossSlot = crossSlot;
    this.lcsBytes = Math.min(maxValueBytes, MOST_LCS_BYTES);
  }

  void run(DataCommand command, ConnectionTerms by, Consumer<RespValue> reply) {
    if (!crossSlot && command.keys().stream().mapToInt(key -> Key.of(key).slot()).distinct().count() > 1) {
      reply.accept(RespValue.error(Errors.CROSS_SLOT));
      return;
    }
    switch (command) {
      case DataCommand.Get get -> readString(get.key(), by, reply, ValueReplies::bulk);
      case DataCommand.Set set -> set(set, by, reply);
      case DataCommand.Del del -> delete(del.keys(), by, reply);
      case DataCommand.MGet mget -> readAll(mget.keys(), by, reply, DataCommands::values);
      case DataCommand.MSet mset -> setAll(mset, by, reply);
      case DataCommand.Exists exists -> countLive(exists.keys(), by, reply);
      case DataCommand.Touch touch -> countLive(touch.keys(), by, reply);
      case DataCommand.StrLen length ->
        readString(length.key(), by, reply, value -> RespValue.integer(size(value)));
      case DataCommand.GetRange range -> readString(range.key(), by, reply, value -> range(range, value));
      case DataCommand.Ttl ttl -> read(ttl.key(), by, reply, outcome -> ttl(ttl, latest(outcome)));
      case DataCommand.Type type -> read(type.key(), by, reply,
          outcome -> RespValue.simple(latest(outcome).map(it -> typeOf(it).word()).orElse("none")));
      case DataCommand.MemoryUsage usage -> readAny(usage.key(), by, reply,
          type -> collections.memory(usage.key(), type, RECORD_BYTES, by, reply), value -> memory(usage.key(), value));
      case DataCommand.ObjectEncoding encoding -> read(encoding.key(), by, reply, outcome -> latest(outcome)
          .map(sibling -> RespValue.bulk(encoding(sibling.content())))
          .orElse(RespValue.NIL));
      case DataCommand.Digest digest -> readString(digest.key(), by, reply, value -> value
          .map(sibling -> RespValue.bulk(Xxh3.hex(sibling.content().value()))).orElse(RespValue.NIL));
      case DataCommand.ByExistence query -> read(query.key(), by, reply,
          outcome -> query.reply(latest(outcome).map(sibling -> sibling.content().value())));
      case DataCommand.Dump dump -> readAny(dump.key(), by, reply,
          type -> collections.dump(dump.key(), type, by, reply),
          value -> dump.reply(value.map(sibling -> sibling.content().value())));
      case DataCommand.OfValue query -> readString(query.key(), by, reply,
          value -> query.reply(value.map(sibling -> sibling.content().value())));
      case DataCommand.Lcs lcs -> readAll(lcs.keys(), by, reply, outcomes -> isAnyCollection(outcomes)
          ? NO_STRINGS
          : lcs.reply(valueOrEmpty(outcomes[0]), valueOrEmpty(outcomes[1]), lcsBytes));
      case DataCommand.BitOp operation -> combine(operation, by, reply);
    }
  }

  private void read(Bytes key, ConnectionTerms by, Consumer<RespValue> reply, Function<Outcome, RespValue> made) {
    requests.send(requests.read(key, by), by, reply, made);
  }

  /** For a command that needs a string. */
  private void readString(Bytes key, ConnectionTerms by, Consumer<RespValue> reply,
      Function<Optional<Sibling>, RespValue> made) {
    read(key, by, reply,
        outcome -> isCollection(outcome) ? RespValue.error(Errors.WRONG_TYPE) : made.apply(latest(outcome)));
  }

  /**
   * For a command on all types.
   *
   * @param collection replies if the key has one of this type
   * @param made replies if the key has a string or does not exist
   */
  private void readAny(Bytes key, ConnectionTerms by, Consumer<RespValue> reply, Consumer<ValueType> collection,
      Function<Optional<Sibling>, RespValue> made) {
    requests.ask(requests.read(key, by), by, outcome -> {
      if (OutcomeReplies.isError(outcome)) {
        reply.accept(OutcomeReplies.error(outcome));
      } else if (isCollection(outcome)) {
        collection.accept(typeOf(latest(outcome).orElseThrow()));
      } else {
        reply.accept(made.apply(latest(outcome)));
      }
    });
  }

  private static boolean isCollection(Outcome outcome) {
    return latest(outcome).filter(sibling -> sibling.content().isCollection()).isPresent();
  }

  private static boolean isAnyCollection(Outcome[] outcomes) {
    return Arrays.stream(outcomes).anyMatch(DataCommands::isCollection);
  }

  private static ValueType typeOf(Sibling sibling) {
    return sibling.content().collection().type();
  }

  /** Redis chooses the encoding of a collection by its size. Torc has one for each type. */
  private static String encoding(Content content) {
    return switch (content.collection().type()) {
      case STRING -> DataCommand.ObjectEncoding.of(content.value());
      case HASH, SET -> "hashtable";
      case SORTED_SET -> "skiplist";
      case LIST -> "quicklist";
    };
  }

  private void readAll(List<Bytes> keys, ConnectionTerms by, Consumer<RespValue> reply,
      Function<Outcome[], RespValue> made) {
    requests.sendAll(keys.stream().map(key -> requests.read(key, by)).toList(), by, reply, made);
  }

  private void set(DataCommand.Set set, ConnectionTerms by, Consumer<RespValue> reply) {
    var content = Content.of(set.value(), ExpiryTime.at(set.expiry()));
    requests.send(requests.put(set.key(), content, set.expiry() instanceof Expiry.KeepTtl, by), by, reply,
        outcome -> RespValue.OK);
  }

  private void setAll(DataCommand.MSet mset, ConnectionTerms by, Consumer<RespValue> reply) {
    var values = new LinkedHashMap<Bytes, Bytes>();
    mset.entries().forEach(entry -> values.put(entry.key(), entry.value()));
    var writes = new ArrayList<Request>(values.size());
    values.forEach((key, value) -> writes.add(requests.put(key, Content.of(value), false, by)));
    requests.sendAll(writes, by, reply, outcomes -> RespValue.OK);
  }

  /** Reads the sources like MGET, then writes the destination like SET. The keys are not read or written atomically. */
  private void combine(DataCommand.BitOp operation, ConnectionTerms by, Consumer<RespValue> reply) {
    requests.gather(operation.sources().stream().map(key -> requests.read(key, by)).toList(), by, outcomes -> {
      var failed = Arrays.stream(outcomes).filter(OutcomeReplies::isError).findFirst();
      if (failed.isPresent()) {
        reply.accept(OutcomeReplies.error(failed.get()));
        return;
      }
      if (isAnyCollection(outcomes)) {
        reply.accept(RespValue.error(Errors.WRONG_TYPE));
        return;
      }
      var result = Bits.combine(operation.operation(),
          Arrays.stream(outcomes).map(DataCommands::valueOrEmpty).toList());
      var write = result.size() == 0
          ? requests.delete(operation.destination(), by)
          : requests.put(operation.destination(), Content.of(result), false, by);
      requests.send(write, by, reply, written -> RespValue.integer(result.size()));
    });
  }

  private void delete(List<Bytes> keys, ConnectionTerms by, Consumer<RespValue> reply) {
    var deletes = new LinkedHashSet<>(keys).stream().map(key -> requests.delete(key, by)).toList();
    requests.sendAll(deletes, by, reply, DataCommands::countExisted);
  }

  private static RespValue values(Outcome[] outcomes) {
    var values = new ArrayList<RespValue>(outcomes.length);
    for (var outcome : outcomes) {
      values.add(isCollection(outcome) ? RespValue.NIL : ValueReplies.bulk(latest(outcome)));
    }
    return RespValue.array(values);
  }

  private void countLive(List<Bytes> keys, ConnectionTerms by, Consumer<RespValue> reply) {
    requests.readFacts(keys, by, found -> latest(found).isPresent(), reply,
        live -> reply.accept(RespValue.integer(Collections.frequency(live, true))));
  }

  private static RespValue countExisted(Outcome[] outcomes) {
    long existed = 0;
    for (var outcome : outcomes) {
      existed += ValueReplies.existed(outcome) ? 1 : 0;
    }
    return RespValue.integer(existed);
  }

  private static Optional<Sibling> latest(Outcome outcome) {
    return ValueReplies.latest((Outcome.Found) outcome);
  }

  private static Bytes valueOrEmpty(Outcome outcome) {
    return latest(outcome).map(sibling -> sibling.content().value()).orElse(Bytes.EMPTY);
  }

  private static int size(Optional<Sibling> sibling) {
    return sibling.map(s -> s.content().value().size()).orElse(0);
  }

  private static RespValue range(DataCommand.GetRange range, Optional<Sibling> sibling) {
    return RespValue.bulk(sibling.map(found -> range.of(found.content().value())).orElse(Bytes.EMPTY));
  }

  private static RespValue ttl(DataCommand.Ttl ttl, Optional<Sibling> sibling) {
    if (sibling.isEmpty()) {
      return RespValue.integer(-2);
    }
    long expiry = sibling.get().content().expiresAtMillis();
    return RespValue.integer(expiry == Content.NEVER ? -1 : ttl.form().figure(expiry, SystemClock.wallMillis()));
  }

  private static RespValue memory(Bytes key, Optional<Sibling> sibling) {
    return sibling.map(found -> RespValue.integer(key.size() + found.content().value().size() + RECORD_BYTES))
        .orElse(RespValue.NIL);
  }
}
