package dev.torc.cluster.network.wire;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.ReapAnswer;
import dev.torc.cluster.data.storage.ReapStep;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;

/** The binary form of {@link ReapStep}s and their answers. */
final class ReapCodec {
  private static final int INSPECT = 1;
  private static final int REAP = 2;
  private static final int REVIEW = 3;
  private static final int SETTLE = 4;

  private static final int INSPECTED = 1;
  private static final int REAPED = 2;
  private static final int REVIEWED = 3;
  private static final int SETTLED = 4;
  private static final int REPORTED = 5;

  private ReapCodec() {}

  static void write(ReapStep step, ByteWriter out) {
    switch (step) {
      case ReapStep.Inspect inspect ->
        out.u8(INSPECT).put(inspect.key()).i64(inspect.graceMillis()).i64(inspect.watermark());
      case ReapStep.Reap reap -> RecordCodec.write(reap.record(), out.u8(REAP).put(reap.key()));
      case ReapStep.Review it -> out.u8(REVIEW).put(it.key()).i64(it.hlc()).i64(it.graceMillis());
      case ReapStep.Settle it -> RecordCodec.write(it.past(), out.u8(SETTLE).put(it.key()).i64(it.hlc()));
      case ReapStep.Release own -> throw new IllegalArgumentException("a release is for a node's own store");
    }
  }

  static ReapStep readStep(ByteReader in) {
    int kind = in.u8();
    var key = Key.read(in);
    return switch (kind) {
      case INSPECT -> new ReapStep.Inspect(key, in.i64(), in.i64());
      case REAP -> new ReapStep.Reap(key, RecordCodec.read(in));
      case REVIEW -> new ReapStep.Review(key, in.i64(), in.i64());
      case SETTLE -> new ReapStep.Settle(key, in.i64(), RecordCodec.readPast(in));
      default -> throw new MalformedException("a reaping step of kind " + kind);
    };
  }

  static void write(ReapAnswer answer, ByteWriter out) {
    switch (answer) {
      case ReapAnswer.Inspected it -> RecordCodec.write(it.record(), out.u8(INSPECTED).bool(it.isGone()));
      case ReapAnswer.Reaped reaped -> out.u8(REAPED).bool(reaped.isReaped());
      case ReapAnswer.Reviewed it -> RecordCodec.write(it.past(), out.u8(REVIEWED).bool(it.isSettled()));
      case ReapAnswer.Settled it -> out.u8(SETTLED).bool(it.isDone());
      case ReapAnswer.Reported it -> {
        HintCodec.write(it.tally(), out.u8(REPORTED));
        out.i64(it.epoch()).i64(it.watermark());
      }
    }
  }

  static ReapAnswer readAnswer(ByteReader in) {
    int kind = in.u8();
    return switch (kind) {
      case INSPECTED -> new ReapAnswer.Inspected(in.bool(), RecordCodec.read(in));
      case REAPED -> new ReapAnswer.Reaped(in.bool());
      case REVIEWED -> new ReapAnswer.Reviewed(in.bool(), RecordCodec.readPast(in));
      case SETTLED -> new ReapAnswer.Settled(in.bool());
      case REPORTED -> new ReapAnswer.Reported(HintCodec.readAnswer(in), in.i64(), in.i64());
      default -> throw new MalformedException("an answer to a reaping step of kind " + kind);
    };
  }
}
