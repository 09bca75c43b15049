package dev.torc.cluster.path;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Context;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.data.version.ElementWrite;
import dev.torc.cluster.data.version.SegmentedValues;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.ReadBound;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Terms;
import dev.torc.cluster.network.wire.record.ContextText;
import dev.torc.cluster.path.request.ConnectionTerms;
import dev.torc.cluster.path.request.KeyRequests;
import dev.torc.cluster.path.request.KvReplies;
import dev.torc.cluster.path.request.OutcomeReplies;
import dev.torc.cluster.pubsub.notification.KeyEvent;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.KvCommand;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.command.error.ErrorCode;
import dev.torc.protocol.command.option.Expiry;
import dev.torc.protocol.command.option.Level;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** Torc's own commands about keys. Their replies include the context, the level and the siblings. */
public final class KvCommands {
  private static final RespValue CAS_INSTEAD = RespValue
      .error("ERR CONTEXT is not allowed at level strong, use KV.CAS");

  private final KeyRequests requests;
  private final WholeStrings strings;

  public KvCommands(KeyRequests requests) {
    this.requests = requests;
    this.strings = new WholeStrings(requests);
  }

  public void get(KvCommand.Get get, ConnectionTerms by, Consumer<RespValue> reply) {
    if (get.field().isPresent()) {
      getField(get, Element.id(ValueType.HASH, get.field().get()), by, reply);
      return;
    }
    withContext(by.key(get.key()), get.terms().after().orElse(Bytes.EMPTY), reply, after -> {
      var read = read(get.key(), get.terms(), SegmentedValues.unmarked(after), by);
      strings.read(read, true, by, outcome -> reply
          .accept(OutcomeReplies.isError(outcome) ? OutcomeReplies.error(outcome) : found(read, outcome)));
    });
  }

  private void getField(KvCommand.Get get, Bytes id, ConnectionTerms by, Consumer<RespValue> reply) {
    var read = requests.read(by.key(get.key()), terms(get.key(), get.terms(), by), new Selected.Ids(List.of(id)), by);
    requests.send(read, by, reply, outcome -> KvReplies.field(read, id, (Outcome.Found) outcome,
        requests.loop().wallMillis()));
  }

  public void readAll(KvCommand.MGet get, ConnectionTerms by, Consumer<RespValue> reply) {
    var reads = get.keys().stream().map(key -> read(key, get.terms(), Context.NOTHING, by)).toList();
    strings.gather(reads, true, by, outcomes -> reply.accept(each(outcomes, i -> found(reads.get(i), outcomes[i]))));
  }

  public void set(KvCommand.Set set, ConnectionTerms by, Consumer<RespValue> reply) {
    var terms = terms(set.key(), set.terms(), by);
    var content = Content.of(set.value(), requests.expiresAt(set.expiry()));
    if (set.field().isPresent()) {
      setField(set, new ElementWrite(Element.id(ValueType.HASH, set.field().get()), content), terms, by, reply);
      return;
    }
    boolean keeps = set.expiry() instanceof Expiry.KeepTtl;
    write(by.key(set.key()), set.context(), terms, reply, after -> requests.send(
        requests.put(set.key(), content, keeps, after, terms, by), by, reply,
        outcome -> KvReplies.written(by.key(set.key()), terms.level(), (Outcome.Written) outcome)));
  }

  private void setField(KvCommand.Set set, ElementWrite field, Terms terms, ConnectionTerms by,
      Consumer<RespValue> reply) {
    var key = by.key(set.key());
    var all = requests.writeElements(key, ValueType.HASH, List.of(field), false, terms, by);
    write(key.element(field.id()), set.context(), terms, reply,
        after -> requests.send(after.map(all::after).orElse(all), by, reply, outcome -> {
          requests.events().send(new KeyEvent(KeyEvent.Kind.HSET, key));
          return KvReplies.writtenField(key, field.id(), after, terms.level(), (Outcome.Replaced) outcome);
        }));
  }

  public void delete(KvCommand.Del del, ConnectionTerms by, Consumer<RespValue> reply) {
    var named = terms(del.key(), del.terms(), by);
    var terms = del.isAuto() && requests.requirement(del.key(), by).isAuto() ? named.at(Level.STRONG) : named;
    write(by.key(del.key()), del.context(), terms, reply, after -> requests.send(
        requests.delete(del.key(), after, terms, by), by, reply,
        outcome -> KvReplies.deleted(by.key(del.key()), terms.level(), (Outcome.Written) outcome)));
  }

  public void writeAll(KvCommand.MSet set, ConnectionTerms by, Consumer<RespValue> reply) {
    var values = new LinkedHashMap<Bytes, Bytes>();
    set.entries().forEach(entry -> values.put(entry.key(), entry.value()));
    long expiry = requests.expiresAt(set.expiry());
    var keys = List.copyOf(values.keySet());
    var writes = new ArrayList<Request>(keys.size());
    for (var key : keys) {
      var content = Content.of(values.get(key), expiry);
      writes.add(requests.put(key, content, false, Optional.empty(), terms(key, set.terms(), by), by));
    }
    requests.gather(writes, by, outcomes -> reply.accept(each(outcomes,
        i -> KvReplies.written(by.key(keys.get(i)), terms(keys.get(i), set.terms(), by).level(),
            (Outcome.Written) outcomes[i]))));
  }

  /** KV.CAS. It is ordered, whatever the levels are. */
  public void swap(StrongCommand.KvCas cas, ConnectionTerms by, Consumer<RespValue> reply) {
    withContext(by.key(cas.key()), cas.context(), reply, context -> {
      var content = Content.of(cas.value(), requests.expiresAt(cas.expiry()));
      var swap = requests.swap(cas.key(), context, content, cas.expiry() instanceof Expiry.KeepTtl, by);
      requests.send(swap, by, reply, outcome -> KvReplies.swapped(swap.key(), (Outcome.Swapped) outcome));
    });
  }

  private Request.Read read(Bytes key, KvCommand.ReadTerms asked, Context after, ConnectionTerms by) {
    return requests.read(key, terms(key, asked, by), after, asked.maxStaleMillis().orElse(ReadBound.ANY_AGE), by);
  }

  private Terms terms(Bytes key, KvCommand.ReadTerms asked, ConnectionTerms by) {
    return requests.terms(requests.requirement(key, by).read(), asked.level(), asked.timeoutMillis().orElse(0));
  }

  private Terms terms(Bytes key, KvCommand.WriteTerms asked, ConnectionTerms by) {
    return requests.terms(requests.requirement(key, by).write(), asked.level(), asked.timeoutMillis().orElse(0));
  }

  private RespValue found(Request.Read read, Outcome outcome) {
    return KvReplies.found(read.key(), read.level(), (Outcome.Found) outcome, requests.loop().wallMillis());
  }

  private static void write(Key key, Optional<Bytes> context, Terms terms, Consumer<RespValue> reply,
      Consumer<Optional<Context>> write) {
    if (context.isEmpty()) {
      write.accept(Optional.empty());
    } else if (terms.level() == Level.STRONG) {
      reply.accept(CAS_INSTEAD);
    } else {
      withContext(key, context.get(), reply, after -> write.accept(Optional.of(after)));
    }
  }

  private static void withContext(Key key, Bytes text, Consumer<RespValue> reply, Consumer<Context> use) {
    switch (ContextText.read(text, key)) {
      case ContextText.Good good -> use.accept(good.context());
      case ContextText.Bad bad -> reply.accept(ErrorCode.BADCONTEXT.error(bad.error()));
    }
  }

  /** One reply for each outcome. A request that failed has its error in its place. */
  private static RespValue each(Outcome[] outcomes, IntFunction<RespValue> made) {
    var replies = new ArrayList<RespValue>(outcomes.length);
    for (int i = 0; i < outcomes.length; i++) {
      replies.add(OutcomeReplies.isError(outcomes[i]) ? OutcomeReplies.error(outcomes[i]) : made.apply(i));
    }
    return RespValue.array(replies);
  }
}
