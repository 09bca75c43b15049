package dev.torc.verticles.client.command;

import dev.torc.cluster.change.Change;
import dev.torc.cluster.change.ChangeResult;
import dev.torc.cluster.change.LockResult;
import dev.torc.cluster.change.SetBitFields;
import dev.torc.cluster.message.Outcome;
import dev.torc.cluster.message.Request;
import dev.torc.cluster.version.Content;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Condition;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.Errors;
import dev.torc.protocol.command.ExpireRule;
import dev.torc.protocol.command.Expiry;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.value.DumpPayload;
import dev.torc.verticles.client.connection.ConnectionTerms;
import dev.torc.verticles.client.reply.OutcomeReplies;
import dev.torc.verticles.client.reply.ValueReplies;
import dev.torc.verticles.client.request.ExpiryTime;
import dev.torc.verticles.client.request.KeyRequests;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongPredicate;

/** Commands that read a key before they write it. They are strong operations, with the replies of Redis. */
final class StrongCommands {
  private static final RespValue TOO_OLD_FOR_BITS = OutcomeReplies.needsFormat("writes of SETBIT and BITFIELD",
      SetBitFields.FORMAT);

  /** What the write of a collection makes of each string of a dump. */
  private static final long RESTORED_BYTES = 128;

  private final KeyRequests requests;
  private final KvCommands kv;
  private final CollectionDumps collections;
  private final TransactionCommands transaction;
  private final int maxValueBytes;
  private final IntSupplier format;

  /** @param maxValueBytes the greatest length to which APPEND and SETRANGE may extend a value */
  StrongCommands(KeyRequests requests, KvCommands kv, boolean crossSlot, int maxValueBytes) {
    this(requests, kv, crossSlot, maxValueBytes, requests::format);
  }

  /** @param format the format of the cluster */
  StrongCommands(KeyRequests requests, KvCommands kv, boolean crossSlot, int maxValueBytes, IntSupplier format) {
    this.format = format;
    this.requests = requests;
    this.kv = kv;
    this.collections = new CollectionDumps(requests);
    this.transaction = new TransactionCommands(requests, crossSlot, maxValueBytes);
    this.maxValueBytes = maxValueBytes;
  }

  void run(StrongCommand command, ConnectionTerms by, Consumer<RespValue> reply) {
    switch (command) {
      case StrongCommand.SetIf set -> change(set.key(), put(set), by, reply, done -> setReply(set, done));
      case StrongCommand.GetEx get when get.expiry().isEmpty() ->
        requests.send(requests.read(get.key(), by), by, reply, StrongCommands::value);
      case StrongCommand.GetEx get -> change(get.key(), touch(get.expiry().get()), by, reply, StrongCommands::value);
      case StrongCommand.Remove remove -> remove(remove, by, reply);
      case StrongCommand.Add add ->
        change(requests.add(add.key(), add.by(), by), by, reply, StrongCommands::oneOrZero);
      case StrongCommand.AddDecimal add ->
        change(add.key(), new Change.AddDecimal(add.by()), by, reply, StrongCommands::oneOrZero);
      case StrongCommand.Append append -> change(append.key(), new Change.Append(append.value(), maxValueBytes), by,
          reply, StrongCommands::oneOrZero);
      case StrongCommand.SetRange range -> change(range.key(),
          new Change.SetRange(range.offset(), range.value(), maxValueBytes), by, reply, StrongCommands::oneOrZero);
      case StrongCommand.SetBitFields fields -> setBits(fields, by, reply);
      case StrongCommand.Restore restore -> restore(restore, by, reply);
      case StrongCommand.Expire expire -> change(expire.key(),
          new Change.Expire(ExpiryTime.at(expire.expiry()), expire.rule(), false), by, reply,
          StrongCommands::oneOrZero);
      case StrongCommand.Persist persist ->
        change(persist.key(), new Change.Persist(false), by, reply, StrongCommands::oneOrZero);
      case StrongCommand.KvCas cas -> kv.swap(cas, by, reply);
      case StrongCommand.MSetNx set -> transaction.setAll(set, by, reply);
      case StrongCommand.Rename rename -> transaction.rename(rename, by, reply);
      case StrongCommand.Copy copy -> transaction.copy(copy, by, reply);
      case StrongCommand.Move move -> transaction.move(move, by, reply);
    }
  }

  private void setBits(StrongCommand.SetBitFields fields, ConnectionTerms by, Consumer<RespValue> reply) {
    if (format.getAsInt() < SetBitFields.FORMAT) {
      reply.accept(TOO_OLD_FOR_BITS);
    } else if (fields.steps().stream().anyMatch(step -> step.field().offset() >>> 3 >= maxValueBytes)) {
      reply.accept(RespValue.error(Errors.BIT_OFFSET));
    } else {
      change(fields.key(), new SetBitFields(fields.steps(), maxValueBytes), by,
          fields.isSetBit() ? answer -> reply.accept(only(answer)) : reply, StrongCommands::oneOrZero);
    }
  }

  /** SETBIT has a single reply, while BITFIELD has an array. */
  private static RespValue only(RespValue answer) {
    return answer instanceof RespValue.Array numbers ? numbers.items().getFirst() : answer;
  }

  private void restore(StrongCommand.Restore restore, ConnectionTerms by, Consumer<RespValue> reply) {
    LongPredicate counted = bytes -> {
      by.memory().charge(bytes + RESTORED_BYTES);
      return true;
    };
    switch (DumpPayload.read(restore.payload(), maxValueBytes, counted)) {
      case DumpPayload.Content.Value value -> restore(restore, value.bytes(), by, reply);
      case DumpPayload.Content.Damaged damaged -> refuse(restore, Errors.RESTORE_CHECKSUM, by, reply);
      case DumpPayload.Content.Malformed malformed -> refuse(restore, Errors.RESTORE_FORMAT, by, reply);
      case DumpPayload.Content.Elements elements -> restore(restore, elements, by, reply);
      case DumpPayload.Content.OtherType other -> refuse(restore, Errors.RESTORE_TYPE, by, reply);
      case DumpPayload.Content.TooLong tooLong -> refuse(restore, Errors.STRING_TOO_LONG, by, reply);
    }
  }

  private void restore(StrongCommand.Restore restore, Bytes value, ConnectionTerms by, Consumer<RespValue> reply) {
    var content = Content.of(value, ExpiryTime.at(restore.expiry()));
    if (restore.replace()) {
      requests.send(requests.put(restore.key(), content, false, by), by, reply, written -> RespValue.OK);
    } else {
      change(restore.key(), new Change.SetIf(content, false, Condition.NX, false), by, reply,
          done -> done.isDone() ? RespValue.OK : RespValue.error(Errors.BUSY_KEY));
    }
  }

  private void restore(StrongCommand.Restore restore, DumpPayload.Content.Elements elements, ConnectionTerms by,
      Consumer<RespValue> reply) {
    long expiry = ExpiryTime.at(restore.expiry());
    if (restore.replace()) {
      collections.restore(restore.key(), elements, expiry, by, reply);
      return;
    }
    requests.ask(requests.read(restore.key(), by), by, outcome -> {
      if (OutcomeReplies.isError(outcome)) {
        reply.accept(OutcomeReplies.error(outcome));
      } else if (ValueReplies.latest((Outcome.Found) outcome).isPresent()) {
        reply.accept(RespValue.error(Errors.BUSY_KEY));
      } else {
        collections.restore(restore.key(), elements, expiry, by, reply);
      }
    });
  }

  /** Redis checks the key before it checks the payload. */
  private void refuse(StrongCommand.Restore restore, String error, ConnectionTerms by, Consumer<RespValue> reply) {
    if (restore.replace()) {
      reply.accept(RespValue.error(error));
    } else {
      requests.send(requests.read(restore.key(), by), by, reply, found -> RespValue
          .error(ValueReplies.latest((Outcome.Found) found).isPresent() ? Errors.BUSY_KEY : error));
    }
  }

  private void remove(StrongCommand.Remove remove, ConnectionTerms by, Consumer<RespValue> reply) {
    boolean returnsOld = remove.form() == StrongCommand.Remove.Form.GETDEL;
    change(remove.key(), new Change.Remove(remove.condition(), returnsOld), by, reply,
        returnsOld ? StrongCommands::value : StrongCommands::oneOrZero);
  }

  private void change(Bytes key, Change change, ConnectionTerms by, Consumer<RespValue> reply,
      Function<ChangeResult.Done, RespValue> made) {
    change(requests.strong(key, change, by), by, reply, made);
  }

  private void change(Request request, ConnectionTerms by, Consumer<RespValue> reply,
      Function<ChangeResult.Done, RespValue> made) {
    requests.send(request, by, reply,
        outcome -> switch (((Outcome.Changed) outcome).result()) {
          case ChangeResult.Done done -> made.apply(done);
          case ChangeResult.Number number -> RespValue.integer(number.number());
          case ChangeResult.Text text -> RespValue.bulk(text.text());
          case ChangeResult.Refused refused -> RespValue.error(refused.error());
          case ChangeResult.Numbers numbers -> DataCommand.GetBitFields.numbers(numbers.numbers());
          case ChangeResult.Lacks lacks -> throw new IllegalStateException("no reply for " + lacks);
          case LockResult own -> throw new IllegalStateException("no reply for " + own);
        });
  }

  private static Change put(StrongCommand.SetIf set) {
    return new Change.SetIf(Content.of(set.value(), ExpiryTime.at(set.expiry())),
        set.expiry() instanceof Expiry.KeepTtl,
        set.condition(), set.returnsOld());
  }

  private static Change touch(Expiry expiry) {
    return expiry instanceof Expiry.Never
        ? new Change.Persist(true)
        : new Change.Expire(ExpiryTime.at(expiry), ExpireRule.ANY, true);
  }

  private static RespValue setReply(StrongCommand.SetIf set, ChangeResult.Done done) {
    if (set.returnsOld()) {
      return value(done);
    }
    return switch (set.form()) {
      case SETNX -> oneOrZero(done);
      case SET, GETSET -> done.isDone() ? RespValue.OK : RespValue.NIL;
    };
  }

  private static RespValue oneOrZero(ChangeResult.Done done) {
    return RespValue.integer(done.isDone() ? 1 : 0);
  }

  private static RespValue value(ChangeResult.Done done) {
    return bulk(done.value());
  }

  private static RespValue value(Outcome found) {
    var latest = ValueReplies.latest((Outcome.Found) found);
    return latest.filter(it -> it.content().isCollection()).isPresent()
        ? RespValue.error(Errors.WRONG_TYPE)
        : ValueReplies.bulk(latest);
  }

  private static RespValue bulk(Optional<Bytes> value) {
    return value.map(RespValue::bulk).orElse(RespValue.NIL);
  }
}
