package dev.torc.commands.type;

import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.keyspace.Root;
import dev.torc.commands.run.BulkWrite;
import dev.torc.commands.run.CommandRun;
import dev.torc.commands.run.OpenCollection;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.Payload;
import dev.torc.protocol.collection.Draw;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.Access;
import dev.torc.protocol.command.HashCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.ExpireRule;
import dev.torc.protocol.command.option.Expiry;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Commands on hashes. */
public record Hashes(CommandRun run) {
  public RespValue execute(HashCommand command) {
    var hash = command.access() == Access.READ
        ? run.view(command.key(), ValueType.HASH)
        : run.open(command.key(), ValueType.HASH);
    return switch (command) {
      case HashCommand.OfFields query -> query.reply(values(hash, query.fields()));
      case HashCommand.OfSize query -> query.reply(hash.find(query.field()).map(it -> it.payload().size()));
      case HashCommand.Names names -> names.reply(fields(hash.withoutValues().all()), run.input().random());
      case HashCommand.Values values -> values.reply(fields(hash.withoutNames().all()), run.input().random());
      case HashCommand.RandomField random -> random(hash, random);
      case HashCommand.OfHash query -> query.reply(fields(hash.all()), run.input().random());
      case HashCommand.Len length -> RespValue.integer(hash.count());
      case HashCommand.Scan scan -> {
        var page = (scan.namesOnly() ? hash.withoutValues() : hash).scan(scan.cursor(), scan.count());
        yield scan.reply(fields(page.items()), page.next());
      }
      case HashCommand.Ttl ttl -> ttl.reply(ttl.fields().stream()
          .map(name -> hash.find(name).stream().mapToLong(KeyElement::expiresAtMillis).findFirst()).toList(),
          run.input().nowMillis());
      case HashCommand.Set set -> set(hash, set);
      case HashCommand.SetNx set -> setIfAbsent(hash, set);
      case HashCommand.Del del -> RespValue.integer(hash.removeAll(del.fields(), "hdel"));
      case HashCommand.IncrBy add -> add(hash, add);
      case HashCommand.IncrByFloat add -> addDecimal(hash, add);
      case HashCommand.Expire expire -> expire(hash, expire);
      case HashCommand.Persist persist -> numbers(persist(hash, persist.fields(), hash.inBulk()));
      case HashCommand.GetEx get -> readAndExpire(hash, get);
      case HashCommand.GetDel get -> readAndDelete(hash, get);
      case HashCommand.SetEx set -> setExpiring(hash, set);
    };
  }

  private List<Optional<Bytes>> values(OpenCollection hash, List<Bytes> names) {
    return names.stream().map(name -> hash.find(name).map(field -> run.counted(field.value()))).toList();
  }

  /** A value that was left out is empty. */
  private static List<HashCommand.Field> fields(List<KeyElement> elements) {
    return elements.stream()
        .map(it -> new HashCommand.Field(it.name(), it.payload() instanceof Payload.Omitted ? Bytes.EMPTY : it.value()))
        .toList();
  }

  /** The command gets the drawn fields, and returns all of them. */
  private RespValue random(OpenCollection hash, HashCommand.RandomField random) {
    var names = hash.withoutValues().draw(random.draw().orElse(new Draw(1))).stream().map(KeyElement::name).toList();
    var values = random.withValues()
        ? values(hash, names)
        : Collections.nCopies(names.size(), Optional.of(Bytes.EMPTY));
    var drawn = IntStream.range(0, names.size())
        .mapToObj(i -> new HashCommand.Field(names.get(i), values.get(i).orElseThrow())).toList();
    return new HashCommand.RandomField(random.key(), random.draw().map(same -> new Draw(drawn.size())),
        random.withValues()).reply(drawn, run.input().random());
  }

  private static RespValue set(OpenCollection hash, HashCommand.Set set) {
    int added = 0;
    for (var field : set.fields()) {
      added += hash.putField(field.name(), field.value(), Root.NEVER) ? 1 : 0;
    }
    hash.emit("hset");
    return set.returnsCount() ? RespValue.integer(added) : RespValue.OK;
  }

  private static RespValue setIfAbsent(OpenCollection hash, HashCommand.SetNx set) {
    if (hash.has(set.field())) {
      return RespValue.ZERO;
    }
    change(hash, set.field(), set.value(), "hset");
    return RespValue.ONE;
  }

  private static RespValue add(OpenCollection hash, HashCommand.IncrBy add) {
    long sum = Sums.integer(hash.find(add.field()).map(KeyElement::value), add.by(), Errors.HASH_NOT_AN_INTEGER);
    change(hash, add.field(), Bytes.of(Long.toString(sum)), "hincrby");
    return RespValue.integer(sum);
  }

  private static RespValue addDecimal(OpenCollection hash, HashCommand.IncrByFloat add) {
    var sum = Sums.decimal(hash.find(add.field()).map(KeyElement::value), add.by(), Errors.HASH_NOT_A_FLOAT);
    change(hash, add.field(), sum, "hincrbyfloat");
    return RespValue.bulk(sum);
  }

  /** The field keeps its expiry. */
  private static void change(OpenCollection hash, Bytes name, Bytes value, String event) {
    hash.putField(name, value, expiryOf(hash, name));
    hash.emit(event);
  }

  private static long expiryOf(OpenCollection hash, Bytes name) {
    return hash.find(name).map(KeyElement::expiresAtMillis).orElse(Root.NEVER);
  }

  /** A field that is named twice is returned once. */
  private RespValue readAndDelete(OpenCollection hash, HashCommand.GetDel get) {
    var reply = get.reply(valuesBeforeDeletion(hash, get.fields()));
    hash.removeAll(get.fields(), "hdel");
    return reply;
  }

  private List<Optional<Bytes>> valuesBeforeDeletion(OpenCollection hash, List<Bytes> names) {
    var seen = new TreeSet<Bytes>();
    return names.stream()
        .map(name -> hash.find(name).filter(field -> seen.add(name)).map(field -> run.counted(field.value()))).toList();
  }

  // ---- expiry of fields

  private RespValue expire(OpenCollection hash, HashCommand.Expire expire) {
    long millis = run.expiresAtMillis(expire.expiry(), Root.NEVER);
    var writes = run.hasPassed(millis) ? hash.inBulk().uncounted() : hash.inBulk();
    return numbers(expire(hash, expire.fields(), millis, expire.rule(), writes));
  }

  /** A field that gets another expiry is written with its value. A field may be named twice. */
  private List<Long> expire(OpenCollection hash, List<Bytes> names, long millis, ExpireRule rule, BulkWrite writes) {
    var results = new ArrayList<Long>();
    var written = new TreeSet<Bytes>();
    for (var name : names) {
      writes.checkSize();
      boolean isWritten = written.contains(name);
      var field = hash.find(name).filter(it -> !isWritten || !run.hasPassed(millis));
      if (field.isEmpty()) {
        results.add(HashCommand.Expire.NO_FIELD);
      } else if (!rule.allows(isWritten ? millis : field.get().expiresAtMillis(), millis)) {
        results.add(HashCommand.Expire.NOT_ALLOWED);
      } else if (run.hasPassed(millis)) {
        written.add(name);
        writes.remove(name);
        results.add(HashCommand.Expire.DELETED);
      } else {
        if (written.add(name)) {
          writes.replace(field.get().expiringAt(millis));
        }
        results.add(HashCommand.Expire.SET);
      }
    }
    writes.finish();
    if (results.contains(HashCommand.Expire.DELETED) || results.contains(HashCommand.Expire.SET)) {
      hash.onChanged(run.hasPassed(millis) ? "hdel" : "hexpire");
    }
    return results;
  }

  private static List<Long> persist(OpenCollection hash, List<Bytes> names, BulkWrite writes) {
    var results = new ArrayList<Long>();
    var written = new TreeSet<Bytes>();
    for (var name : names) {
      writes.checkSize();
      var field = hash.find(name);
      if (field.isEmpty()) {
        results.add(HashCommand.Persist.NO_FIELD);
      } else if (field.get().expiresAtMillis() == Root.NEVER || !written.add(name)) {
        results.add(HashCommand.Persist.NO_EXPIRY);
      } else {
        writes.replace(field.get().expiringAt(Root.NEVER));
        results.add(HashCommand.Persist.REMOVED);
      }
    }
    writes.finish();
    if (results.contains(HashCommand.Persist.REMOVED)) {
      hash.emit("hpersist");
    }
    return results;
  }

  private RespValue readAndExpire(OpenCollection hash, HashCommand.GetEx get) {
    long millis = run.expiresAtMillis(get.expiry().orElse(Expiry.NONE), Root.NEVER);
    var values = run.hasPassed(millis) ? valuesBeforeDeletion(hash, get.fields()) : values(hash, get.fields());
    if (millis != Root.NEVER) {
      expire(hash, get.fields(), millis, ExpireRule.ANY, hash.inBulk().inMemory());
    } else if (get.expiry().isPresent()) {
      persist(hash, get.fields(), hash.inBulk().inMemory());
    }
    return get.reply(values);
  }

  private RespValue setExpiring(OpenCollection hash, HashCommand.SetEx set) {
    var names = set.fields().stream().map(HashCommand.Field::name).toList();
    if (!set.rule().allows((int) names.stream().filter(hash::has).count(), names.size())) {
      return RespValue.ZERO;
    }
    boolean keeps = set.expiry() instanceof Expiry.KeepTtl;
    long millis = run.expiresAtMillis(set.expiry(), Root.NEVER);
    long stored = run.hasPassed(millis) ? Root.NEVER : millis;
    set.fields().forEach(it -> hash.putField(it.name(), it.value(), keeps ? expiryOf(hash, it.name()) : stored));
    hash.emit("hset");
    if (run.hasPassed(millis)) {
      expire(hash, names, millis, ExpireRule.ANY, hash.inBulk().inMemory());
    } else if (millis != Root.NEVER) {
      hash.emit("hexpire");
    }
    return RespValue.ONE;
  }

  private static RespValue numbers(List<Long> numbers) {
    return RespValue.array(numbers.stream().map(RespValue::integer).toList());
  }
}
