package dev.torc.cluster.network.wire;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.SlotAnswer;
import dev.torc.cluster.data.storage.SlotStep;
import dev.torc.cluster.data.storage.slot.ScanRanges;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;

/** The binary form of steps on whole slots and their answers. */
final class SlotCodec {
  private static final int RECORDS = 1;
  private static final int IS_READY = 14;
  private static final int LOSS = 15;
  private static final int ACCEPT_LOSS = 16;
  private static final int RECORDS_WITHIN = 17;

  private SlotCodec() {}

  static void write(SlotStep step, ByteWriter out) {
    switch (step) {
      case SlotStep.Records records when !records.within().equals(ScanRanges.ALL) || records.after().isPresent() -> {
        writeListing(records, out.u8(RECORDS_WITHIN));
        out.all(records.within().bounds(), StepCodec::writePoint);
        out.optional(records.after(), (key, to) -> to.put(key));
      }
      case SlotStep.Records records -> writeListing(records, out.u8(RECORDS));
      case SlotStep.IsReady ready -> out.u8(IS_READY).u16(ready.slot()).varint(ready.since());
      case SlotStep.ReportLoss report -> out.u8(LOSS);
      case SlotStep.AcceptLoss accept -> StepCodec.writeRanges(accept.ranges(), out.u8(ACCEPT_LOSS));
      case SlotStep.Complete complete ->
        throw new IllegalArgumentException("a complete step is for a node's own store");
      case SlotStep.Fill fill -> throw new IllegalArgumentException("a fill is for a node's own store");
      case SlotStep.Gain gain -> throw new IllegalArgumentException("a gain is for a node's own store");
    }
  }

  static SlotStep readStep(ByteReader in) {
    int kind = in.u8();
    return switch (kind) {
      case RECORDS -> new SlotStep.Records(BatchCodec.readRange(in), StepCodec.readPoint(in), in.intVarint());
      case RECORDS_WITHIN -> new SlotStep.Records(BatchCodec.readRange(in), StepCodec.readPoint(in), in.intVarint(),
          new ScanRanges(in.all(2, StepCodec::readPoint)))
          .behind(in.optional(Key::read));
      case IS_READY -> new SlotStep.IsReady(BatchCodec.readSlot(in), in.varint());
      case LOSS -> new SlotStep.ReportLoss();
      case ACCEPT_LOSS -> new SlotStep.AcceptLoss(StepCodec.readRanges(in));
      default -> throw new MalformedException("a step on slots of kind " + kind);
    };
  }

  static void write(SlotAnswer answer, ByteWriter out) {
    switch (answer) {
      case SlotAnswer.Lost lost -> StepCodec.writeRanges(lost.ranges(), out.u8(LOSS));
      case SlotAnswer.Records records -> {
        StepCodec.writePoint(records.next(), out.u8(RECORDS));
        out.all(records.records(), (kept, to) -> to.put(kept.key()).bytes(kept.record()));
      }
    }
  }

  static SlotAnswer readAnswer(ByteReader in) {
    int kind = in.u8();
    if (kind == LOSS) {
      return new SlotAnswer.Lost(StepCodec.readRanges(in));
    }
    if (kind != RECORDS) {
      throw new MalformedException("an answer about slots of kind " + kind);
    }
    var next = StepCodec.readPoint(in);
    return new SlotAnswer.Records(in.all(2, each -> new SlotAnswer.Kept(Key.read(each), each.bytes())), next);
  }

  private static void writeListing(SlotStep.Records listing, ByteWriter out) {
    out.u16(listing.range().from()).u16(listing.range().to());
    StepCodec.writePoint(listing.from(), out).varint(listing.maxBytes());
  }
}
