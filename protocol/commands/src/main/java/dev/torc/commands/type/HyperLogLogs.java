package dev.torc.commands.type;

import dev.torc.commands.algorithm.HyperLogLog;
import dev.torc.commands.keyspace.Root;
import dev.torc.commands.run.CommandError;
import dev.torc.commands.run.CommandRun;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.resp.RespValue;
import java.util.List;

/** Commands on strings that hold a {@link HyperLogLog}. PFCOUNT only reads, so it stores no count in the string. */
record HyperLogLogs(CommandRun run) {
  private static final String OTHER_STRING = "WRONGTYPE Key is not a valid HyperLogLog string value.";
  private static final String DAMAGED = "INVALIDOBJ Corrupted HLL object detected";
  /** Decoding and merging the 16,384 registers of one value. */
  private static final int WORK_OF_SKETCH = 50;

  RespValue add(StrongCommand.PfAdd add) {
    var old = run.findString(add.key());
    run.keyspace().onWork(add.elements().size() / 8);
    var sketch = old.map(HyperLogLogs::read).orElseGet(HyperLogLog::new);
    boolean isChanged = old.isEmpty();
    for (var element : add.elements()) {
      isChanged |= sketch.add(element);
    }
    if (isChanged) {
      new Strings(run).change(add.key(), old, sketch.toBytes(), "pfadd");
    }
    return isChanged ? RespValue.ONE : RespValue.ZERO;
  }

  RespValue count(List<Bytes> keys) {
    if (keys.size() > 1) {
      return RespValue.integer(addAll(new HyperLogLog(), keys).count());
    }
    return RespValue.integer(run.readString(keys.getFirst())
        .map(root -> HyperLogLog.storedCount(checked(root)).orElseGet(() -> read(root).count())).orElse(0L));
  }

  RespValue merge(List<Bytes> keys) {
    var old = run.readString(keys.getFirst());
    var union = addAll(old.map(HyperLogLogs::read).orElseGet(HyperLogLog::new), keys.subList(1, keys.size()));
    new Strings(run).change(keys.getFirst(), old, union.toBytes(), "pfadd");
    return RespValue.OK;
  }

  private HyperLogLog addAll(HyperLogLog union, List<Bytes> keys) {
    run.keyspace().onWork((long) WORK_OF_SKETCH * keys.size());
    keys.stream().distinct().forEach(key -> run.readString(key).map(HyperLogLogs::read).ifPresent(union::addAll));
    return union;
  }

  private static Bytes checked(Root root) {
    CommandError.unless(HyperLogLog.hasHeader(root.value()), OTHER_STRING);
    return root.value();
  }

  private static HyperLogLog read(Root root) {
    return HyperLogLog.read(checked(root)).orElseThrow(() -> new CommandError(DAMAGED));
  }
}
