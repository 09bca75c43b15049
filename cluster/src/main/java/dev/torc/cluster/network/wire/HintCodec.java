package dev.torc.cluster.network.wire;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.storage.Hint;
import dev.torc.cluster.data.storage.HintAnswer;
import dev.torc.cluster.data.storage.HintStep;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import java.util.ArrayList;
import java.util.List;

/**
 * The binary form of a hint on disk, and of the steps on hints that go between nodes. Hints are listed and dropped only
 * by a node's own store.
 */
public final class HintCodec {
  private static final int FORMAT = 1;

  private static final int KEEP = 1;
  private static final int FETCH = 2;
  private static final int COUNT = 3;
  private static final int REPORT_MISSED = 4;
  private static final int FETCH_ELEMENTS = 5;
  private static final int REPORT = 6;

  private static final int OWNER_BYTES = 8;
  private static final int OWED_BYTES = 10;
  private static final int MISSED_BYTES = 16;

  private HintCodec() {}

  public static byte[] encode(Hint hint) {
    var record = hint.record();
    var out = new ByteWriter((int) Math.min(1 << 30, 80 + 24L * record.version().size() + record.valueBytes()));
    out.u8(FORMAT).i64(hint.sinceMillis()).i64(hint.lastMillis()).i64(hint.actor()).i64(hint.era());
    RecordCodec.write(record, out);
    return out.toArray();
  }

  /** @throws MalformedException if the bytes are not exactly one hint */
  public static Hint decode(byte[] bytes) {
    var in = new ByteReader(bytes);
    int format = in.u8();
    if (format != FORMAT) {
      throw new MalformedException("a hint of format " + format);
    }
    var hint = new Hint(in.i64(), in.i64(), in.i64(), in.i64(), RecordCodec.read(in));
    in.end();
    return hint;
  }

  static void write(HintStep step, ByteWriter out) {
    switch (step) {
      case HintStep.Keep keep -> {
        out.u8(KEEP).put(keep.key()).i64(keep.owner().value());
        RecordCodec.write(keep.incoming(), out);
      }
      case HintStep.FetchKept fetch -> {
        boolean isPlain = fetch.elements().isEmpty();
        out.u8(isPlain ? FETCH : FETCH_ELEMENTS).put(fetch.key()).varint(fetch.valueLimitBytes())
            .all(fetch.owners(), (owner, to) -> to.i64(owner.value()));
        if (!isPlain) {
          StepCodec.writeIds(fetch.elements(), out);
        }
      }
      case HintStep.CountKept count -> out.u8(COUNT);
      case HintStep.Report report -> out.u8(REPORT);
      case HintStep.ReportMissed report -> out.u8(REPORT_MISSED);
      default -> throw ownStores();
    }
  }

  static HintStep readStep(ByteReader in) {
    int kind = in.u8();
    return switch (kind) {
      case KEEP -> {
        var key = Key.read(in);
        yield new HintStep.Keep(new NodeId(in.i64()), key, RecordCodec.read(in));
      }
      case FETCH, FETCH_ELEMENTS -> {
        var key = Key.read(in);
        int limit = in.intVarint();
        var owners = readOwners(in);
        yield new HintStep.FetchKept(key, owners, limit, kind == FETCH ? List.of() : StepCodec.readIds(in));
      }
      case COUNT -> new HintStep.CountKept();
      case REPORT -> new HintStep.Report();
      case REPORT_MISSED -> new HintStep.ReportMissed();
      default -> throw new MalformedException("a hint's step of kind " + kind);
    };
  }

  static void write(HintAnswer answer, ByteWriter out) {
    switch (answer) {
      case HintAnswer.Tally tally -> {
        out.i64(tally.oldestMillis()).varint(tally.owners().size());
        tally.owners().forEach(owed -> out.i64(owed.owner().value()).varint(owed.hints()).varint(owed.bytes()));
        out.all(tally.missed(), (missed, to) -> to.i64(missed.owner().value()).i64(missed.lastMillis()));
        out.varint(tally.strays());
      }
      case HintAnswer.Listed own -> throw ownStores();
    }
  }

  static HintAnswer.Tally readAnswer(ByteReader in) {
    long oldest = in.i64();
    var owners = in.all(OWED_BYTES, each -> new HintAnswer.Owed(new NodeId(each.i64()), each.varint(), each.varint()));
    var missed = in.all(MISSED_BYTES, each -> new HintAnswer.Missed(new NodeId(each.i64()), each.i64()));
    return new HintAnswer.Tally(owners, oldest, missed, in.intVarint());
  }

  private static List<NodeId> readOwners(ByteReader in) {
    int count = in.count(OWNER_BYTES);
    var owners = new ArrayList<NodeId>(count);
    for (int i = 0; i < count; i++) {
      var owner = new NodeId(in.i64());
      if (owners.contains(owner)) {
        throw new MalformedException("an owner twice: " + owner);
      }
      owners.add(owner);
    }
    if (owners.isEmpty()) {
      throw new MalformedException("hints without an owner");
    }
    return owners;
  }

  private static IllegalArgumentException ownStores() {
    return new IllegalArgumentException("this step on hints is for a node's own store");
  }
}
