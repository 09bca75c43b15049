package dev.torc.verticles.client.command;

import dev.torc.cluster.change.Change;
import dev.torc.cluster.change.ChangeResult;
import dev.torc.cluster.version.Content;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.Condition;
import dev.torc.protocol.command.ErrorCode;
import dev.torc.protocol.command.Errors;
import dev.torc.protocol.command.ExpireRule;
import dev.torc.protocol.command.Expiry;
import dev.torc.protocol.command.HashCommand;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.connection.ConnectionTerms;
import dev.torc.verticles.client.request.ExpiryTime;
import dev.torc.verticles.client.request.KeyRequests;
import dev.torc.verticles.time.SystemClock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** Commands on hashes. Each field is an element of its own, so clients that change different fields do not conflict. */
final class HashCommands {
  private static final int FEW_FIELDS = 2;
  private static final RespValue ONE_FIELD = ErrorCode.ERR
      .error("HSETEX with FNX, FXX or KEEPTTL is only possible for one field");

  private final ElementRequests elements;

  HashCommands(KeyRequests requests) {
    this.elements = new ElementRequests(requests, ValueType.HASH);
  }

  void run(HashCommand command, ConnectionTerms by, Consumer<RespValue> reply) {
    if (!elements.isPossible(reply)) {
      return;
    }
    switch (command) {
      case HashCommand.OfFields read -> elements.read(read.key(), read.fields(), by, reply,
          found -> reply.accept(read.reply(found.stream().map(it -> it.map(Content::value)).toList())));
      case HashCommand.RandomField read -> elements.sample(read.key(), read.draw(), by, reply,
          found -> reply.accept(read.reply(fields(found), elements.random())));
      case HashCommand.OfHash read -> elements.all(read.key(), by, reply,
          found -> reply.accept(read.reply(fields(found), elements.random())));
      case HashCommand.Len length -> elements.count(length.key(), by, reply);
      case HashCommand.Scan scan -> elements.scan(scan.key(), scan.cursor(), scan.count(), by, reply,
          page -> scan.reply(fields(page.elements()), page.cursor()));
      case HashCommand.Set set -> elements.write(set.key(), contents(set.fields(), Content.NEVER), by, reply,
          before -> set.returnsCount()
              ? RespValue.integer(before.stream().filter(Optional::isEmpty).count())
              : RespValue.OK);
      case HashCommand.Del del -> elements.delete(del.key(), del.fields(), by, reply);
      case HashCommand.SetNx set -> elements.change(set.key(), set.field(),
          new Change.SetIf(Content.of(set.value()), false, Condition.NX, false), by, reply, HashCommands::oneOrZero);
      case HashCommand.IncrBy add -> elements.change(add.key(), add.field(), new Change.Add(add.by()), by, reply,
          result -> number(result, Errors.NOT_AN_INTEGER, Errors.HASH_NOT_AN_INTEGER));
      case HashCommand.IncrByFloat add ->
        elements.change(add.key(), add.field(), new Change.AddDecimal(add.by()), by, reply,
            result -> number(result, Errors.NOT_A_FLOAT, Errors.HASH_NOT_A_FLOAT));
      case HashCommand.GetDel get when get.fields().size() <= FEW_FIELDS -> remove(get, by, reply);
      case HashCommand.GetDel get -> elements.read(get.key(), get.fields(), by, reply, found -> {
        // The reply to a write cannot be refused. So the values are counted before the first one is removed.
        by.memory().charge(found.stream().flatMap(Optional::stream).mapToLong(it -> it.value().size()).sum());
        remove(get, by, reply);
      });
      case HashCommand.SetEx set -> set(set, by, reply);
      case HashCommand.Ttl ttl -> elements.read(ttl.key(), ttl.fields(), by, reply,
          found -> reply.accept(
              ttl.reply(found.stream().map(HashCommands::expiry).toList(), SystemClock.wallMillis())));
      case HashCommand.Expire expire -> expire(expire, by, reply);
      case HashCommand.Persist persist -> persist(persist, by, reply);
      case HashCommand.GetEx get -> get(get, by, reply);
    }
  }

  /** A condition on one field is atomic. Torc has none that is atomic for several fields. */
  private void remove(HashCommand.GetDel get, ConnectionTerms by, Consumer<RespValue> reply) {
    elements.changeEach(get.key(), get.fields(), new Change.Remove(Condition.ALWAYS, true), by, reply,
        results -> reply.accept(get.reply(values(results))));
  }

  private void set(HashCommand.SetEx set, ConnectionTerms by, Consumer<RespValue> reply) {
    boolean keeps = set.expiry() instanceof Expiry.KeepTtl;
    long expiry = ExpiryTime.at(set.expiry());
    if (set.rule() == HashCommand.FieldRule.ALWAYS && !keeps) {
      elements.write(set.key(), contents(set.fields(), expiry), by, reply, before -> RespValue.ONE);
    } else if (set.fields().size() == 1) {
      var field = set.fields().getFirst();
      var condition = switch (set.rule()) {
        case ALWAYS -> Condition.ALWAYS;
        case FNX -> Condition.NX;
        case FXX -> Condition.XX;
      };
      elements.change(set.key(), field.name(),
          new Change.SetIf(Content.of(field.value(), expiry), keeps, condition, false), by, reply,
          HashCommands::oneOrZero);
    } else {
      reply.accept(ONE_FIELD);
    }
  }

  /** A time in the past deletes the fields. */
  private void expire(HashCommand.Expire expire, ConnectionTerms by, Consumer<RespValue> reply) {
    long at = ExpiryTime.at(expire.expiry());
    boolean isPast = at <= SystemClock.wallMillis();
    elements.read(expire.key(), expire.fields(), by, reply, found -> {
      var wanted = new ArrayList<Bytes>();
      var numbers = new ArrayList<RespValue>();
      for (int i = 0; i < found.size(); i++) {
        boolean isAllowed = found.get(i).filter(it -> expire.rule().allows(it.expiresAtMillis(), at)).isPresent();
        numbers.add(RespValue.integer(found.get(i).isEmpty()
            ? HashCommand.Expire.NO_FIELD
            : !isAllowed
                ? HashCommand.Expire.NOT_ALLOWED
                : isPast ? HashCommand.Expire.DELETED : HashCommand.Expire.SET));
        if (isAllowed) {
          wanted.add(expire.fields().get(i));
        }
      }
      change(expire.key(), wanted, isPast, new Change.Expire(at, expire.rule(), false), by, reply,
          RespValue.array(numbers));
    });
  }

  private void persist(HashCommand.Persist persist, ConnectionTerms by, Consumer<RespValue> reply) {
    elements.read(persist.key(), persist.fields(), by, reply, found -> {
      var wanted = new ArrayList<Bytes>();
      var numbers = new ArrayList<RespValue>();
      for (int i = 0; i < found.size(); i++) {
        boolean expires = found.get(i).filter(it -> it.expiresAtMillis() != Content.NEVER).isPresent();
        numbers.add(RespValue.integer(found.get(i).isEmpty()
            ? HashCommand.Persist.NO_FIELD
            : expires ? HashCommand.Persist.REMOVED : HashCommand.Persist.NO_EXPIRY));
        if (expires) {
          wanted.add(persist.fields().get(i));
        }
      }
      change(persist.key(), wanted, false, new Change.Persist(false), by, reply, RespValue.array(numbers));
    });
  }

  private void get(HashCommand.GetEx get, ConnectionTerms by, Consumer<RespValue> reply) {
    elements.read(get.key(), get.fields(), by, reply, found -> {
      var answer = get.reply(found.stream().map(it -> it.map(Content::value)).toList());
      var present = new ArrayList<Bytes>();
      for (int i = 0; i < found.size(); i++) {
        if (found.get(i).isPresent()) {
          present.add(get.fields().get(i));
        }
      }
      if (get.expiry().isEmpty()) {
        reply.accept(answer);
      } else if (get.expiry().get() instanceof Expiry.Never) {
        change(get.key(), present, false, new Change.Persist(false), by, reply, answer);
      } else {
        long at = ExpiryTime.at(get.expiry().get());
        change(get.key(), present, at <= SystemClock.wallMillis(), new Change.Expire(at, ExpireRule.ANY, false),
            by, reply, answer);
      }
    });
  }

  /** Changes the expiry of fields that exist, or deletes them. */
  private void change(Bytes key, List<Bytes> fields, boolean deletes, Change change, ConnectionTerms by,
      Consumer<RespValue> reply, RespValue answer) {
    var distinct = List.copyOf(new LinkedHashSet<>(fields));
    if (distinct.isEmpty()) {
      reply.accept(answer);
    } else if (deletes) {
      elements.delete(key, distinct, by, number -> reply.accept(number instanceof RespValue.Error ? number : answer));
    } else {
      elements.changeEach(key, distinct, change, by, reply, results -> reply.accept(answer));
    }
  }

  private static List<HashCommand.Field> fields(List<ElementRequests.Found> found) {
    return found.stream().map(it -> new HashCommand.Field(it.name(), it.content().value())).toList();
  }

  /** If a field is named twice, it gets its last value. */
  private static LinkedHashMap<Bytes, Content> contents(List<HashCommand.Field> fields, long expiry) {
    var contents = new LinkedHashMap<Bytes, Content>();
    fields.forEach(field -> contents.put(field.name(), Content.of(field.value(), expiry)));
    return contents;
  }

  private static OptionalLong expiry(Optional<Content> field) {
    return field.isEmpty() ? OptionalLong.empty() : OptionalLong.of(field.get().expiresAtMillis());
  }

  private static List<Optional<Bytes>> values(List<ChangeResult> results) {
    return results.stream().map(it -> it instanceof ChangeResult.Done done ? done.value() : Optional.<Bytes>empty())
        .toList();
  }

  private static RespValue oneOrZero(ChangeResult result) {
    return result instanceof ChangeResult.Done done && done.isDone() ? RespValue.ONE : RespValue.ZERO;
  }

  /** @param error of a string that Redis words differently for a field */
  private static RespValue number(ChangeResult result, String error, String ofField) {
    return switch (result) {
      case ChangeResult.Number number -> RespValue.integer(number.number());
      case ChangeResult.Text text -> RespValue.bulk(text.text());
      case ChangeResult.Refused refused -> RespValue.error(refused.error().equals(error) ? ofField : refused.error());
      default -> throw new IllegalStateException("no reply for " + result);
    };
  }
}
