package dev.torc.cluster.network.wire;

import dev.torc.cluster.data.batch.Work;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.version.Publication;
import dev.torc.cluster.network.message.ChosenLevels;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Spent;
import dev.torc.cluster.network.message.Steering;
import dev.torc.cluster.network.wire.record.CausalityCodec;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.option.Level;
import java.util.Optional;

/** The binary form of a request on its way to an executor, and of its outcome. */
final class OrderedCodec {
  private static final int PROGRAM = 1;
  private static final int ON_RECORD = 2;
  private static final int PUBLISH = 3;
  /** The flags of an outcome. */
  private static final int WHOLE = 1;
  private static final int TIMED = 2;

  private static final int WITH_FINGERPRINTS = 4;

  /** With 1, a node of format 6 lets the receiver pass the request on. With 2 and 3 it has done that. */
  private static final int PASSED_ON = 2;
  /** From format 7 on. */
  private static final int STEERED = 4;

  private OrderedCodec() {}

  static void write(Request.Execute request, ByteWriter out) {
    out.i64(request.id()).varint(request.deadlineMillis()).all(request.keys(), Key::write);
    switch (request.work()) {
      case Work.Program program -> out.u8(PROGRAM).bytes(program.encoded());
      case Work.Publish it -> CausalityCodec.writeDot(it.publication().mark(), out.u8(PUBLISH)).u8(it.type().ordinal())
          .varint(it.expiresAtMillis()).bool(it.onlyIfAbsent())
          .all(it.sources(), (source, to) -> RecordCodec.writeVersion(source.version(), to.put(source.key())))
          .optional(it.copy(), OrderedCodec::writeCopy);
      case Work.OnRecord it -> out.u8(ON_RECORD).optional(it.expected(), CausalityCodec::writeContext)
          .optional(it.content(), RecordCodec::writeContent).bool(it.keepsExpiry());
    }
    out.bool(request.onlyReads()).bool(request.wantsVersions()).u16(request.anchor()).u8(request.sending().ordinal())
        .varint(request.leftMillis()).bool(request.mayTakeLonger());
    write(request.steering(), writeLevels(request.levels(), out).bool(request.mayBeGivenBack()));
    out.u8(request.extension().ordinal()).varint(request.sinceMillis());
  }

  private static void write(Steering steering, ByteWriter out) {
    if (steering.equals(Steering.NONE)) {
      out.u8(0);
    } else {
      out.u8(STEERED).u8(steering.reason().ordinal()).optional(steering.holder(), BatchCodec::write);
    }
  }

  private static Steering readSteering(ByteReader in) {
    int kind = in.u8();
    if (kind > STEERED) {
      throw new MalformedException("a steering of kind " + kind);
    }
    if (kind == STEERED) {
      return new Steering(in.oneOf(Steering.Reason.values()), in.optional(BatchCodec::readNode));
    }
    return kind < PASSED_ON ? Steering.NONE : new Steering(Steering.Reason.HANDED_OVER, Optional.empty());
  }

  private static ByteWriter writeLevels(ChosenLevels levels, ByteWriter out) {
    return levels.isMajority()
        ? out.bool(false)
        : out.bool(true).optional(levels.read(), (it, to) -> to.text(it.toString()))
            .optional(levels.write(), (it, to) -> to.text(it.toString())).bool(levels.isBlind())
            .i64(levels.weakBuckets()).text(levels.dataCenter());
  }

  private static void writeCopy(Work.Publish.Copy copy, ByteWriter out) {
    RecordCodec.writeVersion(copy.deleted(), out.bool(copy.moves()));
    RecordCodec.writeVersion(copy.written(), out);
    out.varint(copy.staged());
  }

  static Request.Execute readRequest(ByteReader in) {
    long id = in.i64();
    long deadlineMillis = in.varint();
    return new Request.Execute(id, deadlineMillis, in.all(BatchCodec::readKey), readWork(in), in.bool(), in.bool(),
        BatchCodec.readSlot(in), in.oneOf(Request.Sending.values()), in.varint(), in.bool(), readLevels(in),
        in.bool(), readSteering(in), in.oneOf(Request.Extension.values()), in.varint());
  }

  private static ChosenLevels readLevels(ByteReader in) {
    if (!in.bool()) {
      return ChosenLevels.MAJORITY;
    }
    return new ChosenLevels(in.optional(from -> Level.parse(from.text())),
        in.optional(from -> Level.parse(from.text())),
        in.bool(), in.i64(), in.text());
  }

  private static Work readWork(ByteReader in) {
    int kind = in.u8();
    return switch (kind) {
      case PROGRAM -> new Work.Program(in.bytes());
      case PUBLISH ->
        new Work.Publish(new Publication(CausalityCodec.readDot(in)), in.oneOf(ValueType.values()), in.varint(),
            in.bool(), in.all(from -> new Work.Publish.Source(BatchCodec.readKey(from), RecordCodec.readVersion(from))),
            in.optional(from -> new Work.Publish.Copy(from.bool(), RecordCodec.readVersion(from),
                RecordCodec.readVersion(from), from.varint())));
      case ON_RECORD ->
        new Work.OnRecord(in.optional(CausalityCodec::readContext), in.optional(RecordCodec::readContent), in.bool());
      default -> throw new MalformedException("work of kind " + kind);
    };
  }

  static void write(Outcome.Executed executed, ByteWriter out) {
    boolean hasFingerprints = false;
    for (int i = 0; i < executed.versions().size(); i++) {
      hasFingerprints |= executed.versions().get(i).fingerprint() != 0;
    }
    out.bytes(executed.reply())
        .all(executed.versions(),
            (it, to) -> RecordCodec.writeVersion(it.version(), to.put(it.key()).bool(it.isWritten())))
        .u8((executed.isWhole() ? WHOLE : 0) | (executed.spent().isNothing() ? 0 : TIMED)
            | (hasFingerprints ? WITH_FINGERPRINTS : 0))
        .u8(executed.replicas());
    if (hasFingerprints) {
      executed.versions().forEach(it -> out.i64(it.fingerprint()));
    }
    var spent = executed.spent();
    if (!spent.isNothing()) {
      out.varint(spent.queueMillis()).varint(spent.executionMillis()).varint(spent.diskMillis())
          .varint(spent.retryMillis()).varint(spent.retries());
    }
  }

  static Outcome.Executed readExecuted(ByteReader in) {
    var reply = in.bytes();
    var versions = in.all(from -> {
      var key = Key.read(from);
      boolean isWritten = from.bool();
      return new Outcome.Executed.Version(key, RecordCodec.readVersion(from), isWritten);
    });
    int flags = in.u8();
    if (flags > (WHOLE | TIMED | WITH_FINGERPRINTS)) {
      throw new MalformedException("an outcome with the flags " + flags);
    }
    int replicas = in.u8();
    var known = (flags & WITH_FINGERPRINTS) == 0
        ? versions
        : versions.stream().map(it -> new Outcome.Executed.Version(it.key(), it.version(), it.isWritten(), in.i64()))
            .toList();
    return new Outcome.Executed(reply, known, (flags & WHOLE) != 0, replicas, (flags & TIMED) == 0
        ? Spent.NOTHING
        : new Spent(in.varint(), in.varint(), in.varint(), in.varint(), in.varint()));
  }

  /** Whether a node of format 6 can read it. */
  static boolean isOfAnchor(Outcome.Redirected redirected) {
    return redirected.holder().isEmpty() && !redirected.mayBeApplied();
  }

  static void write(Outcome.Redirected redirected, ByteWriter out) {
    out.all(redirected.keys(), Key::write).u16(redirected.anchor());
    if (!isOfAnchor(redirected)) {
      out.optional(redirected.holder(),
          (holder, to) -> BatchCodec.writeNodes(holder.witnesses(), BatchCodec.write(holder.node(), to)))
          .bool(redirected.mayBeApplied());
    }
  }

  static Outcome.Redirected readRedirected(boolean isOfAnchor, ByteReader in) {
    var keys = in.all(Key::read);
    int anchor = BatchCodec.readSlot(in);
    return isOfAnchor
        ? new Outcome.Redirected(keys, anchor)
        : new Outcome.Redirected(keys, anchor,
            in.optional(from -> new Outcome.Redirected.Holder(BatchCodec.readNode(from), BatchCodec.readNodes(from))),
            in.bool());
  }
}
