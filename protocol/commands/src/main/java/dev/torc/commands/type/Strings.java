package dev.torc.commands.type;

import dev.torc.commands.algorithm.BitFields;
import dev.torc.commands.algorithm.Bits;
import dev.torc.commands.algorithm.CommonSubsequence;
import dev.torc.commands.algorithm.SparseBytes;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.keyspace.Root;
import dev.torc.commands.run.CommandError;
import dev.torc.commands.run.CommandRun;
import dev.torc.commands.run.OpenString;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.Xxh3;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.BitField;
import dev.torc.protocol.command.option.Condition;
import dev.torc.protocol.command.option.Expiry;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.Function;

/** Commands on strings and their bits. It passes those on keys of any type to {@link AnyKeys}. */
public record Strings(CommandRun run) {
  private static final String LCS_TYPE = "ERR The specified keys must contain string values";
  private static final String DELEX_TYPE = "ERR Key should be of string type if conditions are specified";

  public RespValue execute(DataCommand command) {
    var keys = new AnyKeys(run);
    return switch (command) {
      case DataCommand.Get get -> read(get.key(), RespValue::bulk, RespValue.NIL);
      case DataCommand.StrLen it -> RespValue.integer(view(it.key()).length());
      case DataCommand.GetRange it -> range(it);
      case DataCommand.Digest it -> read(it.key(), this::digest, RespValue.NIL);
      case DataCommand.MGet get -> readAll(get.keys());
      case DataCommand.Set set -> set(set.key(), set.value(), set.expiry());
      case DataCommand.MSet set -> setAll(set.entries());
      case DataCommand.Lcs lcs -> commonSubsequence(lcs);
      case DataCommand.PfCount count -> new HyperLogLogs(run).count(count.keys());
      case DataCommand.BitOp operation -> combine(operation);
      case DataCommand.Del del -> keys.delete(del.keys());
      case DataCommand.Exists exists -> keys.existing(exists.keys());
      case DataCommand.Touch touch -> keys.existing(touch.keys());
      case DataCommand.Ttl ttl -> keys.ttl(ttl);
      case DataCommand.Type type -> keys.type(type.key());
      case DataCommand.MemoryUsage usage -> keys.memory(usage.key());
      case DataCommand.ObjectEncoding encoding -> keys.encoding(encoding.key());
      case DataCommand.ByExistence query ->
        run.read(run.key(query.key())).isPresent() ? query.present() : query.absent();
      case DataCommand.Dump dump -> new Dumps(run).dump(dump.key());
      case DataCommand.GetBit it ->
        RespValue.integer(Bits.at(view(it.key()).slice(it.offset() >>> 3, (it.offset() >>> 3) + 1), it.offset() & 7));
      case DataCommand.BitCount it -> RespValue.integer(Bits.count(view(it.key()), it.range()));
      case DataCommand.BitPos it -> position(it);
      case DataCommand.GetBitFields it -> BitFields.reply(perform(it.steps(), view(it.key()), SparseBytes.zeros(0)));
    };
  }

  public RespValue execute(StrongCommand command) {
    var keys = new AnyKeys(run);
    return switch (command) {
      case StrongCommand.SetIf set -> setIf(set);
      case StrongCommand.MSetNx set -> setAllIf(set.entries(), Condition.NX, Expiry.NONE);
      case StrongCommand.MSetEx set -> setAllIf(set.entries(), set.condition(), set.expiry());
      case StrongCommand.GetEx get -> readAndExpire(get);
      case StrongCommand.Remove remove -> remove(remove);
      case StrongCommand.Add add -> add(add);
      case StrongCommand.AddDecimal add -> addDecimal(add);
      case StrongCommand.AddWithin add -> new BoundedSums(run).add(add);
      case StrongCommand.Append append -> append(append);
      case StrongCommand.SetRange range -> setRange(range);
      case StrongCommand.SetBitFields fields -> setBits(fields);
      case StrongCommand.PfAdd add -> new HyperLogLogs(run).add(add);
      case StrongCommand.PfMerge merge -> new HyperLogLogs(run).merge(merge.keys());
      case StrongCommand.Restore restore -> new Dumps(run).restore(restore);
      case StrongCommand.Expire expire -> keys.expire(expire);
      case StrongCommand.Persist persist -> keys.persist(persist.key());
      case StrongCommand.Rename rename -> keys.rename(rename);
      case StrongCommand.Copy copy -> keys.copy(copy);
      case StrongCommand.Move move -> keys.move(move);
      case StrongCommand.KvCas swap -> throw new IllegalArgumentException("KV.CAS needs the version of its key");
    };
  }

  private RespValue read(Bytes key, Function<Bytes, RespValue> present, RespValue absent) {
    return run.readString(key).map(Root::value).map(present).orElse(absent);
  }

  private RespValue digest(Bytes value) {
    run.keyspace().onWork(0, value.size());
    return RespValue.bulk(Xxh3.hex(value));
  }

  private Optional<Root> readWhole(Bytes key) {
    return run.whole(run.key(key), run.read(run.key(key)));
  }

  private OpenString view(Bytes key) {
    return run.string(key, run.read(run.key(key)));
  }

  private OpenString open(Bytes key) {
    return run.string(key, run.find(run.key(key)));
  }

  private RespValue range(DataCommand.GetRange range) {
    var string = view(range.key());
    return RespValue.bulk(string.slice(range.from(string.length()), range.to(string.length())));
  }

  private RespValue position(DataCommand.BitPos search) {
    var string = view(search.key());
    return RespValue.integer(string.root().isEmpty()
        ? -(long) search.bit()
        : Bits.position(string, search.bit(), search.range(), search.isEndGiven()));
  }

  /** A key of another type reads as nil. */
  private RespValue readAll(List<Bytes> keys) {
    return RespValue.array(keys.stream().map(key -> readWhole(key)
        .filter(root -> root.type() == ValueType.STRING).map(root -> RespValue.bulk(run.counted(root.value())))
        .orElse(RespValue.NIL)).toList());
  }

  private RespValue commonSubsequence(DataCommand.Lcs lcs) {
    var roots = lcs.keys().stream().map(this::readWhole).toList();
    CommandError.unless(roots.stream().flatMap(Optional::stream).allMatch(it -> it.type() == ValueType.STRING),
        LCS_TYPE);
    var first = valueOf(roots.getFirst());
    var second = valueOf(roots.getLast());
    run.keyspace().onWork(Math.min(CommonSubsequence.memoryBytes(first, second), run.limits().maxValueBytes()) >> 10);
    return CommonSubsequence.reply(lcs, first, second, run.limits().maxValueBytes());
  }

  private static Bytes valueOf(Optional<Root> root) {
    return root.map(Root::value).orElse(Bytes.EMPTY);
  }

  // ---- writes of the whole value

  private RespValue set(Bytes name, Bytes value, Expiry expiry) {
    var key = replace(name, value, expiry);
    run.emit(ValueType.STRING, "set", key);
    emitExpiry(key, expiry);
    return RespValue.OK;
  }

  private KeyName replace(Bytes name, Bytes value, Expiry expiry) {
    var key = run.key(name);
    var old = run.find(key);
    run.replace(key, old, Root.string(value, run.expiresAtMillis(expiry, expiryOf(old))));
    return key;
  }

  private void emitExpiry(KeyName key, Expiry expiry) {
    if (expiry instanceof Expiry.At || expiry instanceof Expiry.In) {
      run.emit("expire", key);
    }
  }

  private static long expiryOf(Optional<Root> root) {
    return root.map(Root::expiresAtMillis).orElse(Root.NEVER);
  }

  private RespValue setAll(List<DataCommand.Entry> entries) {
    entries.forEach(entry -> set(entry.key(), entry.value(), Expiry.NONE));
    return RespValue.OK;
  }

  private RespValue setAllIf(List<DataCommand.Entry> entries, Condition condition, Expiry expiry) {
    if (!entries.stream().allMatch(entry -> condition.holds(run.find(run.key(entry.key())).map(Root::payload)))) {
      return RespValue.ZERO;
    }
    for (var entry : entries) {
      // Redis sends these events in another order than for SET.
      var key = replace(entry.key(), entry.value(), expiry);
      emitExpiry(key, expiry);
      run.emit(ValueType.STRING, "set", key);
    }
    return RespValue.ONE;
  }

  private RespValue setIf(StrongCommand.SetIf set) {
    var old = set.returnsOld() ? run.readString(set.key()) : tested(set.key(), set.condition());
    boolean holds = set.condition().holds(old.map(Root::payload));
    if (holds) {
      set(set.key(), set.value(), set.expiry());
    }
    if (set.returnsOld()) {
      return old.map(root -> RespValue.bulk(root.value())).orElse(RespValue.NIL);
    }
    return set.form() == StrongCommand.SetIf.Form.SETNX
        ? RespValue.integer(holds ? 1 : 0)
        : holds ? RespValue.OK : RespValue.NIL;
  }

  /** Only a condition on the value needs a string. */
  private Optional<Root> tested(Bytes key, Condition condition) {
    return switch (condition.kind()) {
      case ALWAYS, NX, XX -> run.find(run.key(key));
      case IFEQ, IFNE, IFDEQ, IFDNE -> run.findString(key);
    };
  }

  private RespValue remove(StrongCommand.Remove remove) {
    boolean returnsOld = remove.form() == StrongCommand.Remove.Form.GETDEL;
    boolean reads = returnsOld || remove.condition().kind() != Condition.Kind.ALWAYS;
    var root = reads ? readWhole(remove.key()) : run.find(run.key(remove.key()));
    CommandError.unless(!reads || root.isEmpty() || root.get().type() == ValueType.STRING,
        remove.form() == StrongCommand.Remove.Form.DELEX ? DELEX_TYPE : Errors.WRONG_TYPE);
    var old = root.map(Root::payload);
    boolean isDeleted = remove.condition().holds(old) && run.delete(run.key(remove.key()));
    return returnsOld
        ? old.map(it -> RespValue.bulk(it.bytes())).orElse(RespValue.NIL)
        : RespValue.integer(isDeleted ? 1 : 0);
  }

  private RespValue readAndExpire(StrongCommand.GetEx get) {
    var string = view(get.key());
    var root = string.root();
    if (root.isEmpty()) {
      return RespValue.NIL;
    }
    var value = string.all().whole();
    get.expiry().ifPresent(
        expiry -> new AnyKeys(run).setExpiry(run.key(get.key()), root.get(), run.expiresAtMillis(expiry, Root.NEVER)));
    return RespValue.bulk(value);
  }

  /** One source is in memory at a time. One that is named again counts, so the stored data limits the work. */
  private RespValue combine(DataCommand.BitOp operation) {
    var named = new TreeSet<Bytes>();
    var result = Bits.combine(operation.operation(), operation.sources().stream().map(key -> {
      var source = view(key).all();
      if (!named.add(key)) {
        run.count(1, source.length() - source.gapBytes());
      }
      return source;
    }).iterator());
    var key = run.key(operation.destination());
    if (result.length() == 0) {
      run.delete(key);
    } else {
      run.anyString(key, run.find(key)).store(result, Root.NEVER);
      run.emit(ValueType.STRING, "set", key);
    }
    return RespValue.integer(result.length());
  }

  // ---- changes of the value, which keep its expiry

  private RespValue add(StrongCommand.Add add) {
    var old = run.findString(add.key());
    long sum = Sums.integer(old.map(Root::value), add.by(), Errors.NOT_AN_INTEGER);
    change(add.key(), old, Bytes.of(Long.toString(sum)), "incrby");
    return RespValue.integer(sum);
  }

  private RespValue addDecimal(StrongCommand.AddDecimal add) {
    var old = run.findString(add.key());
    var sum = Sums.decimal(old.map(Root::value), add.by(), Errors.NOT_A_FLOAT);
    change(add.key(), old, sum, "incrbyfloat");
    return RespValue.bulk(sum);
  }

  private RespValue append(StrongCommand.Append append) {
    var string = open(append.key());
    return overwrite(append.key(), string, string.length(), append.value(), "append");
  }

  private RespValue setRange(StrongCommand.SetRange range) {
    var string = open(range.key());
    return range.value().size() == 0
        ? RespValue.integer(string.length())
        : overwrite(range.key(), string, range.offset(), range.value(), "setrange");
  }

  private RespValue overwrite(Bytes key, OpenString string, long offset, Bytes part, String event) {
    CommandError.unlessWithinLimit(offset <= (long) run.limits().maxValueBytes() - part.size(), Errors.STRING_TOO_LONG);
    string.write(SparseBytes.endingWith((int) offset, part));
    run.emit(ValueType.STRING, event, run.key(key));
    return RespValue.integer(string.length());
  }

  private RespValue setBits(StrongCommand.SetBitFields fields) {
    int maxBytes = run.limits().maxValueBytes();
    CommandError.unlessWithinLimit(fields.steps().stream().allMatch(step -> step.field().offset() >>> 3 < maxBytes),
        Errors.BIT_OFFSET + " (client.max-bulk)");
    CommandError.unlessWithinLimit(BitFields.sizeAfter(fields.steps()) <= maxBytes, Errors.STRING_TOO_LONG);
    var string = open(fields.key());
    var change = SparseBytes.zeros((int) BitFields.sizeAfter(fields.steps()));
    var numbers = perform(fields.steps(), string, change);
    if (!change.parts().isEmpty() || change.length() > string.length()) {
      string.write(change);
      run.emit(ValueType.STRING, "setbit", run.key(fields.key()));
    }
    return fields.isSetBit() ? RespValue.integer(numbers.getFirst().getAsLong()) : BitFields.reply(numbers);
  }

  /**
   * Each step reads only the bytes of its field.
   *
   * @param change gets each byte that a step changes
   */
  private static List<OptionalLong> perform(List<BitField.Step> steps, OpenString string, SparseBytes change) {
    var numbers = new ArrayList<OptionalLong>(steps.size());
    for (var step : steps) {
      var field = step.field();
      // A field that is only read may lie behind any string.
      int first = (int) Math.min(field.offset() >>> 3, Integer.MAX_VALUE - Long.SIZE);
      int size = Math.ceilDiv((int) (field.offset() & 7) + field.bits(), Byte.SIZE);
      var old = change.copyInto(Arrays.copyOf(string.slice(first, (long) first + size).array(), size), first);
      var result = BitFields.apply(Bytes.of(old), List.of(new BitField.Step(step.kind(),
          new BitField(field.isSigned(), field.bits(), field.offset() & 7), step.number(), step.overflow())));
      for (int i = 0; i < size; i++) {
        if (result.value().at(i) != old[i]) {
          change.put(first + i, result.value().slice(i, i + 1));
        }
      }
      numbers.addAll(result.numbers());
    }
    return numbers;
  }

  void change(Bytes key, Optional<Root> old, Bytes value, String event) {
    run.replace(run.key(key), old, Root.string(value, expiryOf(old)));
    run.emit(ValueType.STRING, event, run.key(key));
  }
}
