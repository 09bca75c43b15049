package dev.torc.commands.type;

import dev.torc.commands.algorithm.SparseBytes;
import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.keyspace.Root;
import dev.torc.commands.run.CommandError;
import dev.torc.commands.run.CommandRun;
import dev.torc.commands.stream.StreamDumps;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.rdb.DumpPayload;
import dev.torc.protocol.rdb.DumpedDocument;
import dev.torc.protocol.rdb.DumpedElement;
import dev.torc.protocol.rdb.DumpedStream;
import dev.torc.protocol.resp.RespValue;
import java.util.List;

/** DUMP and RESTORE. */
public record Dumps(CommandRun run) {
  private static final int PARSED_BYTES_PER_UNIT = 32;

  public RespValue dump(Bytes name) {
    var root = run.whole(run.key(name), run.read(run.key(name)));
    if (root.isEmpty()) {
      return RespValue.NIL;
    }
    var type = root.get().type();
    if (type == ValueType.STRING) {
      return RespValue.bulk(DumpPayload.of(root.get().value()));
    }
    if (type == ValueType.JSON) {
      return RespValue.bulk(DumpPayload.of(new DumpedDocument(root.get().value())));
    }
    if (type == ValueType.STREAM) {
      return RespValue.bulk(DumpPayload.of(StreamDumps.dump(run, name)));
    }
    var elements = run.collection(run.key(name), root, type).all().stream().map(it -> switch (type) {
      case LIST -> new DumpedElement(Bytes.EMPTY, it.value());
      case SORTED_SET -> new DumpedElement(it.name(), it.order());
      default -> new DumpedElement(it.name(), it.value(), it.expiresAtMillis());
    }).toList();
    return RespValue.bulk(DumpPayload.of(new DumpPayload.Content.Elements(type, elements)));
  }

  public RespValue restore(StrongCommand.Restore restore) {
    var key = run.key(restore.key());
    CommandError.unless(restore.replace() || run.find(key).isEmpty(), Errors.BUSY_KEY);
    long expiresAtMillis = run.expiresAtMillis(restore.expiry(), Root.NEVER);
    if (DumpPayload.isOfModule(restore.payload())) {
      run.keyspace().onWork(restore.payload().size() / PARSED_BYTES_PER_UNIT);
    }
    return switch (DumpPayload.read(restore.payload(), run.limits().maxValueBytes(), this::count)) {
      case DumpPayload.Content.Value value -> put(key, Root.string(value.bytes(), expiresAtMillis), List.of());
      case DumpPayload.Content.Elements dumped ->
        put(key, Root.collection(dumped.type()).expiringAt(expiresAtMillis), elements(dumped));
      case DumpedDocument document -> {
        run.input().needFormatSeven();
        yield put(key, new Root(ValueType.JSON, document.text(), expiresAtMillis), List.of());
      }
      case DumpedStream stream ->
        put(key, Root.collection(ValueType.STREAM).expiringAt(expiresAtMillis), StreamDumps.elements(run, stream));
      case DumpPayload.Content.Damaged damaged -> RespValue.error(Errors.RESTORE_CHECKSUM);
      case DumpPayload.Content.Malformed malformed -> RespValue.error(Errors.RESTORE_FORMAT);
      case DumpPayload.Content.OtherType other -> RespValue.error(Errors.RESTORE_TYPE);
      case DumpPayload.Content.TooLong tooLong -> RespValue.Error.atLimit(Errors.STRING_TOO_LONG);
    };
  }

  private boolean count(long bytes) {
    run.count(0, bytes);
    return true;
  }

  private static List<KeyElement> elements(DumpPayload.Content.Elements dumped) {
    return dumped.elements().stream().map(it -> dumped.type() == ValueType.SORTED_SET
        ? new KeyElement(it.name(), it.value(), Bytes.EMPTY, Root.NEVER)
        : new KeyElement(it.name(), Bytes.EMPTY, it.value(), it.expiresAtMillis())).toList();
  }

  private RespValue put(KeyName key, Root root, List<KeyElement> elements) {
    if (run.hasPassed(root.expiresAtMillis())) {
      run.delete(key);
    } else {
      if (root.type() == ValueType.STRING) {
        new AnyKeys(run).createAnew(key, SparseBytes.of(root.value()), root.expiresAtMillis());
      } else if (root.type().isWhole()) {
        new AnyKeys(run).createAnew(key, root);
      } else {
        new AnyKeys(run).createAnew(key, root, elements);
      }
      run.emit("restore", key);
    }
    return RespValue.OK;
  }
}
