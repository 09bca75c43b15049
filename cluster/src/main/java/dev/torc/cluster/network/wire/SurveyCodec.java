package dev.torc.cluster.network.wire;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.storage.StoreAnswer;
import dev.torc.cluster.data.storage.element.Selected;
import dev.torc.cluster.data.storage.element.Summary;
import dev.torc.cluster.data.storage.element.Survey;
import dev.torc.cluster.data.version.Element;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import dev.torc.protocol.collection.ValueType;
import java.util.OptionalLong;

/** The binary form of selections of elements, and of what replicas answer about the elements of a collection. */
final class SurveyCodec {
  private static final int IDS = 0;
  private static final int PAGE = 1;
  private static final int RANGE = 2;

  private static final int HAS_SUMMARY = 1;
  private static final int HAS_PLACE = 2;
  private static final int HAS_SURVEY = 4;

  /** Flags beside the type of a range. */
  private static final int BY_PLACE = 64;
  private static final int HAS_VALUE_HASH = 128;

  private SurveyCodec() {}

  static void write(Selected selected, ByteWriter out) {
    switch (selected) {
      case Selected.Ids ids -> StepCodec.writeIds(ids.ids(), out.u8(IDS));
      case Selected.Page page -> out.u8(PAGE).u8(page.type().ordinal()).varint(page.fromPlace()).varint(page.limit())
          .optional(page.since(), RecordCodec::writeVersion);
      case Selected.Range range -> write(range, out.u8(RANGE));
    }
  }

  static Selected readSelected(ByteReader in) {
    int kind = in.u8();
    return switch (kind) {
      case IDS -> new Selected.Ids(StepCodec.readIds(in));
      case PAGE -> {
        var page = StepCodec.readPage(in);
        yield new Selected.Page(page.type(), page.fromPlace(), page.limit(), in.optional(RecordCodec::readVersion));
      }
      case RANGE -> readRange(in);
      default -> throw new MalformedException("a selection of kind " + kind);
    };
  }

  static void write(StoreAnswer.Seen seen, ByteWriter out) {
    var summary = seen.summary();
    int flags = (summary.equals(Summary.NONE) ? 0 : HAS_SUMMARY) | (seen.lastPlace() == Key.LAST_PLACE ? 0 : HAS_PLACE)
        | (seen.survey().equals(Survey.NONE) ? 0 : HAS_SURVEY);
    RecordCodec.write(seen.record(), out.u8(flags));
    if ((flags & HAS_SUMMARY) != 0) {
      out.varint(summary.count()).i64(summary.checksum()).i64(summary.nextExpiryMillis());
    }
    if ((flags & HAS_PLACE) != 0) {
      out.varint(seen.lastPlace());
    }
    if ((flags & HAS_SURVEY) != 0) {
      write(seen.survey(), out);
    }
  }

  static StoreAnswer.Seen readSeen(ByteReader in) {
    int flags = in.u8();
    if ((flags & ~(HAS_SUMMARY | HAS_PLACE | HAS_SURVEY)) != 0) {
      throw new MalformedException("flags of " + flags);
    }
    return new StoreAnswer.Seen(RecordCodec.read(in),
        (flags & HAS_SUMMARY) != 0 ? new Summary(in.varint(), in.i64(), in.i64()) : Summary.NONE,
        (flags & HAS_PLACE) != 0 ? in.intVarint() : Key.LAST_PLACE,
        (flags & HAS_SURVEY) != 0 ? readSurvey(in) : Survey.NONE);
  }

  static void write(Selected.Range range, ByteWriter out) {
    out.u8(range.type().ordinal() | (range.isByPlace() ? BY_PLACE : 0)
        | (range.valueHash().isPresent() ? HAS_VALUE_HASH : 0));
    out.optional(range.from(), (place, to) -> to.bytes(place));
    out.optional(range.to(), (place, to) -> to.bytes(place));
    StepCodec.writeIds(range.apart(), out.bool(range.isReversed()).varint(range.skipped()).varint(range.limit()));
    range.valueHash().ifPresent(out::i64);
  }

  static Selected.Range readRange(ByteReader in) {
    int kind = in.u8();
    int flags = kind & (BY_PLACE | HAS_VALUE_HASH);
    if (kind - flags >= ValueType.values().length) {
      throw new MalformedException("a range of kind " + kind);
    }
    return new Selected.Range(ValueType.values()[kind - flags], in.optional(ByteReader::bytes),
        in.optional(ByteReader::bytes), in.bool(), in.varint(), in.intVarint(), StepCodec.readIds(in),
        (flags & BY_PLACE) != 0, (flags & HAS_VALUE_HASH) != 0 ? OptionalLong.of(in.i64()) : OptionalLong.empty());
  }

  static void write(Survey survey, ByteWriter out) {
    out.bool(survey.isCounted()).i64(survey.sum()).varint(survey.count());
    out.all(survey.listed(), (element, to) -> RecordCodec.write(element.record(), to.bytes(element.id())));
    out.optional(survey.next(), (place, to) -> to.bytes(place));
    StepCodec.writeIds(survey.changed(), out);
  }

  static Survey readSurvey(ByteReader in) {
    boolean isCounted = in.bool();
    long sum = in.i64();
    long count = in.varint();
    var listed = in.all(2, SurveyCodec::readElement);
    return new Survey(isCounted, sum, count, listed, in.optional(ByteReader::bytes), StepCodec.readIds(in));
  }

  private static Element readElement(ByteReader in) {
    var id = in.bytes();
    var record = RecordCodec.read(in);
    if (!record.elements().isEmpty()) {
      throw new MalformedException("an element with elements");
    }
    return new Element(id, record);
  }
}
