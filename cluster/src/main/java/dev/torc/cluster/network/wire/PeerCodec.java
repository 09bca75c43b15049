package dev.torc.cluster.network.wire;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.version.ElementWrite;
import dev.torc.cluster.data.version.VersionVector;
import dev.torc.cluster.network.message.Format;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.PeerMessage;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.network.message.Terms;
import dev.torc.cluster.network.wire.gossip.TopologyCodec;
import dev.torc.cluster.network.wire.record.CausalityCodec;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import dev.torc.protocol.command.option.Level;
import java.util.ArrayList;
import java.util.List;

/**
 * The binary form of the messages between nodes over TCP. Both nodes agree on a format when the connection begins
 * ({@link PeerHello}).
 *
 * <pre>
 * single   = kind (1) id (8) clock of the sender (8) [deadline (8), in requests only] body
 *
 * together = kind (1) count single…
 * </pre>
 */
public final class PeerCodec {
  private static final int PERFORM = 1;
  private static final int PERFORMED = 2;
  private static final int FORWARD = 3;
  private static final int FORWARDED = 4;
  private static final int TOGETHER = 5;
  private static final int OF_TOPOLOGY = 6;
  private static final int SPREAD = 7;
  private static final int NOTICE = 8;
  private static final int PERFORM_OF_TASK = 20;
  /** The size of a kind, an id and a clock. */
  private static final int HEAD_BYTES = 17;
  private static final int FURTHER_BYTES = 16;

  private static final int WRITTEN = 1;
  private static final int REFUSED = 2;
  private static final int UNCERTAIN = 3;
  private static final int FOUND = 4;
  private static final int INCREMENT = 5;
  /** The two results of an increment. */
  private static final int NUMBER = 2;
  private static final int NO_NUMBER = 4;

  private static final int WRITE = 1;
  private static final int WRITE_ELEMENTS = 5;
  private static final int PLAIN_WRITE = 7;

  /** A request, and three outcomes. */
  private static final int EXECUTE = 8;
  private static final int EXECUTED = 7;
  private static final int REDIRECTED = 8;
  private static final int LACKS_TIME = 9;
  /** From format 7 on. */
  private static final int REDIRECTED_TO_HOLDER = 10;

  private static final int SMALL_BYTES = 128;

  private PeerCodec() {}

  /** Between two nodes of this release. */
  public static byte[] encode(PeerMessage message) {
    return encode(message, Format.CURRENT);
  }

  /** @param format that both nodes agreed on */
  public static byte[] encode(PeerMessage message, int format) {
    var out = new ByteWriter(SMALL_BYTES).inFormat(format);
    write(message, out);
    return out.toArray();
  }

  public static void write(PeerMessage message, ByteWriter out) {
    switch (message) {
      case PeerMessage.Single single -> writeSingle(single, out);
      case PeerMessage.Together together -> out.u8(TOGETHER).all(together.parts(), PeerCodec::writeSingle);
      case PeerMessage.Notice it ->
        out.u8(NOTICE).u8(it.subject().ordinal()).bytes(it.name()).bytes(it.text());
    }
  }

  /** Between two nodes of this release. */
  public static PeerMessage decode(byte[] bytes) {
    return decode(bytes, Format.CURRENT);
  }

  /**
   * @param format that both nodes agreed on
   * @throws MalformedException if the bytes are not exactly one message
   */
  public static PeerMessage decode(byte[] bytes, int format) {
    var in = new ByteReader(bytes).inFormat(format);
    try {
      int kind = in.u8();
      var message = switch (kind) {
        case TOGETHER -> readTogether(in);
        case NOTICE -> new PeerMessage.Notice(in.oneOf(PeerMessage.Subject.values()), in.bytes(), in.bytes());
        default -> readSingle(kind, in);
      };
      in.end();
      return message;
    } catch (IllegalArgumentException invalid) {
      // Each part of a message checks its fields when it is created.
      throw new MalformedException(invalid.getMessage());
    }
  }

  private static void writeSingle(PeerMessage.Single message, ByteWriter out) {
    switch (message) {
      case PeerMessage.Perform perform -> {
        int kind = perform.isOfTask() ? PERFORM_OF_TASK : PERFORM;
        head(kind, message, out).i64(perform.deadlineMillis());
        StepCodec.write(perform.step(), out);
      }
      case PeerMessage.Spread spread -> {
        head(SPREAD, message, out).i64(spread.deadlineMillis()).varint(spread.further().size());
        spread.further().forEach(it -> out.i64(it.node().value()).i64(it.id()));
        StepCodec.write(spread.perform().step(), out);
      }
      case PeerMessage.Performed performed -> StepCodec.write(performed.answer(), head(PERFORMED, message, out));
      case PeerMessage.Forward forward -> {
        head(FORWARD, message, out).i64(forward.deadlineMillis());
        write(forward.request(), out);
      }
      case PeerMessage.Forwarded forwarded -> write(forwarded.outcome(), head(FORWARDED, message, out));
      case PeerMessage.OfTopology it ->
        TopologyCodec.write(it.message(), head(OF_TOPOLOGY, message, out).i64(it.from().value()));
    }
  }

  private static PeerMessage.Together readTogether(ByteReader in) {
    int count = in.count(HEAD_BYTES);
    if (count < PeerMessage.Together.MIN_PARTS || count > PeerMessage.Together.MAX_PARTS) {
      throw new MalformedException("a message of " + count + " parts");
    }
    var parts = new ArrayList<PeerMessage.Single>(count);
    for (int i = 0; i < count; i++) {
      parts.add(readSingle(in.u8(), in));
    }
    return new PeerMessage.Together(parts);
  }

  private static PeerMessage.Single readSingle(int kind, ByteReader in) {
    long id = in.i64();
    long hlc = in.i64();
    return switch (kind) {
      case PERFORM -> new PeerMessage.Perform(id, in.i64(), hlc, StepCodec.readStep(in));
      case PERFORM_OF_TASK -> new PeerMessage.Perform(id, in.i64(), hlc, StepCodec.readStep(in), true);
      case SPREAD -> readSpread(id, hlc, in);
      case PERFORMED -> new PeerMessage.Performed(id, hlc, StepCodec.readAnswer(in));
      case FORWARD -> new PeerMessage.Forward(id, in.i64(), hlc, readRequest(in));
      case FORWARDED -> new PeerMessage.Forwarded(id, hlc, readOutcome(in));
      case OF_TOPOLOGY -> new PeerMessage.OfTopology(id, hlc, new NodeId(in.i64()), TopologyCodec.readMessage(in));
      default -> throw new MalformedException("a message of kind " + kind);
    };
  }

  private static PeerMessage.Spread readSpread(long id, long hlc, ByteReader in) {
    long deadlineMillis = in.i64();
    var further = in.all(FURTHER_BYTES, each -> new PeerMessage.Spread.Further(new NodeId(each.i64()), each.i64()));
    return new PeerMessage.Spread(new PeerMessage.Perform(id, deadlineMillis, hlc, StepCodec.readStep(in)), further);
  }

  private static ByteWriter head(int kind, PeerMessage.Single message, ByteWriter out) {
    return out.u8(kind).i64(message.id()).i64(message.hlc());
  }

  private static void write(Request.ToReplica request, ByteWriter out) {
    switch (request) {
      case Request.Write write when write.isPlain() -> write(write, out.u8(PLAIN_WRITE));
      case Request.Write write when write.elements().isEmpty() -> write(write, out.u8(WRITE));
      case Request.Write write -> {
        write(write, out.u8(WRITE_ELEMENTS));
        out.all(write.elements(), (it, to) -> RecordCodec.writeContent(it.content(), to.bytes(it.id())));
      }
      case Request.Execute it -> OrderedCodec.write(it, out.u8(EXECUTE));
    }
  }

  private static Request.ToReplica readRequest(ByteReader in) {
    int kind = in.u8();
    return switch (kind) {
      case WRITE, PLAIN_WRITE -> readWrite(kind == PLAIN_WRITE, in);
      case WRITE_ELEMENTS -> readWriteOfElements(in);
      case EXECUTE -> OrderedCodec.readRequest(in);
      default -> throw new MalformedException("a request of kind " + kind);
    };
  }

  private static void write(Request.Write write, ByteWriter out) {
    out.put(write.key());
    RecordCodec.writeContent(write.content(), out);
    out.bool(write.keepsExpiry());
    CausalityCodec.write(write.causality(), out);
    writeTerms(write.terms(), out);
  }

  private static Request.Write readWrite(boolean isPlain, ByteReader in) {
    var key = Key.read(in);
    var content = RecordCodec.readContent(in);
    boolean keepsExpiry = in.bool();
    return new Request.Write(key, content, keepsExpiry, CausalityCodec.read(in), readTerms(in), Request.Write.NO_LINE,
        List.of(), isPlain);
  }

  private static Request.Write readWriteOfElements(ByteReader in) {
    var write = readWrite(false, in);
    var elements = in.all(2, each -> new ElementWrite(each.bytes(), RecordCodec.readContent(each)));
    return new Request.Write(write.key(), write.content(), write.keepsExpiry(), write.causality(), write.terms(),
        Request.Write.NO_LINE, elements);
  }

  private static void writeTerms(Terms terms, ByteWriter out) {
    out.text(terms.level().toString()).u8(terms.replicas()).varint(terms.timeoutMillis());
  }

  private static Terms readTerms(ByteReader in) {
    return new Terms(Level.parse(in.text()), in.u8(), in.varint());
  }

  private static void write(Outcome outcome, ByteWriter out) {
    switch (outcome) {
      case Outcome.Written written ->
        CausalityCodec.writeContext(written.context(),
            CausalityCodec.writeDot(written.dot(), out.u8(WRITTEN)).bool(written.existed()).u8(written.replicas()));
      case Outcome.Refused refused -> out.u8(REFUSED).u8(refused.reason().ordinal()).text(refused.detail());
      case Outcome.Uncertain uncertain -> out.u8(UNCERTAIN).text(uncertain.detail());
      case Outcome.Found found ->
        RecordCodec.write(found.record(), out.u8(FOUND)).u8(found.replicas()).i64(found.staleMillis());
      case Outcome.Incremented it ->
        RecordCodec.writeVersion(it.version(), out.u8(INCREMENT).u8(NUMBER).i64(it.number())).u8(it.replicas());
      case Outcome.NotIncremented it ->
        RecordCodec.writeVersion(VersionVector.EMPTY, out.u8(INCREMENT).u8(NO_NUMBER).text(it.error())).u8(0);
      case Outcome.Executed it -> OrderedCodec.write(it, out.u8(EXECUTED));
      case Outcome.LacksTime it -> out.u8(LACKS_TIME).varint(it.bytes());
      case Outcome.Redirected it ->
        OrderedCodec.write(it, out.u8(OrderedCodec.isOfAnchor(it) ? REDIRECTED : REDIRECTED_TO_HOLDER));
      default -> throw new IllegalArgumentException("a forwarded request cannot have the outcome " + outcome);
    }
  }

  private static Outcome readOutcome(ByteReader in) {
    int kind = in.u8();
    return switch (kind) {
      case WRITTEN -> {
        var dot = CausalityCodec.readDot(in);
        boolean existed = in.bool();
        int replicas = in.u8();
        yield new Outcome.Written(dot, existed, CausalityCodec.readContext(in), replicas);
      }
      case REFUSED -> new Outcome.Refused(in.oneOf(Outcome.Reason.values()), in.text());
      case UNCERTAIN -> new Outcome.Uncertain(in.text());
      case FOUND -> new Outcome.Found(RecordCodec.read(in), in.u8(), in.i64());
      case INCREMENT -> readIncrement(in);
      case EXECUTED -> OrderedCodec.readExecuted(in);
      case LACKS_TIME -> new Outcome.LacksTime(in.varint());
      case REDIRECTED, REDIRECTED_TO_HOLDER -> OrderedCodec.readRedirected(kind == REDIRECTED, in);
      default -> throw new MalformedException("an outcome of kind " + kind);
    };
  }

  private static Outcome readIncrement(ByteReader in) {
    int kind = in.u8();
    if (kind == NUMBER) {
      return new Outcome.Incremented(in.i64(), RecordCodec.readVersion(in), in.u8());
    }
    if (kind != NO_NUMBER) {
      throw new MalformedException("the result of an increment of kind " + kind);
    }
    var error = in.text();
    RecordCodec.readVersion(in);
    in.u8();
    return new Outcome.NotIncremented(error);
  }
}
