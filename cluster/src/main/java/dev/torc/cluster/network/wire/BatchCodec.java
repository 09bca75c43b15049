package dev.torc.cluster.network.wire;

import dev.torc.cluster.data.batch.Batch;
import dev.torc.cluster.data.batch.BatchHeader;
import dev.torc.cluster.data.batch.Bid;
import dev.torc.cluster.data.batch.Conflict;
import dev.torc.cluster.data.batch.KeptReply;
import dev.torc.cluster.data.batch.KeyPart;
import dev.torc.cluster.data.batch.Place;
import dev.torc.cluster.data.batch.Proposal;
import dev.torc.cluster.data.batch.Verdict;
import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.key.Slot;
import dev.torc.cluster.data.ring.Holders;
import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.data.ring.PreferenceList;
import dev.torc.cluster.data.ring.SlotRange;
import dev.torc.cluster.data.storage.BatchAnswer;
import dev.torc.cluster.data.storage.BatchStep;
import dev.torc.cluster.network.wire.record.RecordCodec;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The binary form of batches, of the steps that commit them, and of their answers.
 *
 * <pre>
 * header = id (8) epoch stamp deadline keep patience [0 commit time] places voters     the time from format 7 on
 * places = count(lists) list… count { slot (2) N (1) index of the list }…
 * batch  = header count { key fingerprint (8) anchor (2) record }… count { request (8) [reply] }…
 * </pre>
 */
public final class BatchCodec {
  private static final int PREPARE = 1;
  private static final int CHECK = 2;
  private static final int RECOVER = 3;
  private static final int ACCEPT = 4;
  private static final int END = 5;
  private static final int AWAIT = 6;
  private static final int ASK_WATERMARK = 7;
  private static final int FENCE = 8;
  private static final int CLAIM = 9;
  private static final int STAGE = 10;
  private static final int PREPARE_STAGED = 11;
  private static final int LONG_CLAIM = 12;
  /** The mark is never left out, because the executor relies on it. */
  private static final int PREPARE_NEAR = 13;
  private static final int ASK_WATERMARKS = 14;
  /** From format 7 on. */
  private static final int PREPARE_WITH_BID = 15;

  private static final int YES = 1;
  private static final int CONFLICTING = 2;
  private static final int DONE = 3;
  private static final int FENCED = 4;
  private static final int PROMISED = 5;
  private static final int ACCEPTED = 6;
  private static final int PREEMPTED = 7;
  private static final int DECIDED = 8;
  private static final int OUTSIDE = 9;
  private static final int WATERMARK = 10;
  private static final int ENDED = 11;
  private static final int WATERMARKS = 12;
  /** From format 7 on. */
  private static final int CONFLICTING_WITH_HOLDERS = 13;

  /** In place of the number of lists in places, which is never 0. */
  private static final int WITH_COMMIT_TIME = 0;

  private static final Verdict[] VERDICTS = Verdict.values();

  private BatchCodec() {}

  static void write(BatchStep step, ByteWriter out) {
    switch (step) {
      case BatchStep.Prepare it when it.bid().isPresent() -> write(it.batch(),
          write(it.bid().get(), out.u8(PREPARE_WITH_BID)).bool(it.isNear()).bool(it.isRepeated()));
      case BatchStep.Prepare it ->
        write(it.batch(), out.u8(it.isNear() ? PREPARE_NEAR : PREPARE).bool(it.isRepeated()));
      case BatchStep.Check it ->
        out.u8(CHECK).varint(it.epoch()).all(it.keys(), BatchCodec::write).bool(it.isRepeated());
      case BatchStep.Recover it -> write(it.header(), out.u8(RECOVER)).i64(it.ballot()).i64(it.untilMillis());
      case BatchStep.Accept it -> write(it.proposal(), write(it.header(), out.u8(ACCEPT))).i64(it.untilMillis());
      case BatchStep.End it ->
        out.u8(END).i64(it.id()).u8(it.verdict().ordinal()).optional(it.batch(), BatchCodec::write);
      case BatchStep.Await it -> writeIds(it.batches(), out.u8(AWAIT)).varint(it.mostMillis());
      case BatchStep.AskWatermark it when !it.silent().isEmpty() -> writeNodes(it.silent(), out.u8(ASK_WATERMARKS));
      case BatchStep.AskWatermark it -> out.u8(ASK_WATERMARK);
      case BatchStep.Fence it ->
        write(it.after(), out.u8(FENCE).u16(it.slots().from()).u16(it.slots().to()).i64(it.stampMillis()));
      case BatchStep.Claim it -> writeClaim(it, out.u8(CLAIM));
      case BatchStep.LongClaim it -> writeClaim(it.claim(), out.u8(LONG_CLAIM));
      case BatchStep.Stage it ->
        out.u8(STAGE).i64(it.batch()).varint(it.epoch()).varint(it.number()).bytes(it.parts()).bool(it.isRepeated());
      case BatchStep.PrepareStaged it ->
        write(it.prepare().batch(), out.u8(PREPARE_STAGED)).bool(it.prepare().isRepeated()).varint(it.pieces());
      case BatchStep.Review own -> throw notSent(own);
      case BatchStep.Forget own -> throw notSent(own);
      case BatchStep.Adopt own -> throw notSent(own);
    }
  }

  static BatchStep readStep(ByteReader in) {
    int kind = in.u8();
    return switch (kind) {
      case PREPARE, PREPARE_NEAR -> readPrepare(Optional.empty(), kind == PREPARE_NEAR, in);
      case PREPARE_WITH_BID -> readPrepare(Optional.of(new Bid(readNode(in), in.bool(), in.varint())), in.bool(), in);
      case CHECK -> new BatchStep.Check(in.varint(), in.all(BatchCodec::readPart), in.bool());
      case RECOVER -> new BatchStep.Recover(readHeader(in), in.i64(), in.i64());
      case ACCEPT -> new BatchStep.Accept(readHeader(in), readProposal(in), in.i64());
      case END -> new BatchStep.End(in.i64(), in.oneOf(VERDICTS), in.optional(BatchCodec::readBatch));
      case AWAIT -> new BatchStep.Await(in.all(ByteReader::i64), in.varint());
      case ASK_WATERMARK -> new BatchStep.AskWatermark();
      case ASK_WATERMARKS -> new BatchStep.AskWatermark(readNodes(in));
      case FENCE -> new BatchStep.Fence(readRange(in), in.i64(), readOptionalLong(in));
      case CLAIM -> readClaim(in);
      case LONG_CLAIM -> new BatchStep.LongClaim(readClaim(in));
      case STAGE -> new BatchStep.Stage(in.i64(), in.varint(), in.intVarint(), in.bytes(), in.bool());
      case PREPARE_STAGED ->
        new BatchStep.PrepareStaged(new BatchStep.Prepare(readBatch(in), in.bool()), in.intVarint());
      default -> throw new MalformedException("a step of a batch of kind " + kind);
    };
  }

  private static ByteWriter write(Bid bid, ByteWriter out) {
    return write(bid.executor(), out).bool(bid.yields()).varint(bid.leaseMillis());
  }

  private static BatchStep readPrepare(Optional<Bid> bid, boolean isNear, ByteReader in) {
    boolean isRepeated = in.bool();
    return new BatchStep.Prepare(readWithEncoded(in), isRepeated, isNear, bid);
  }

  private static void writeClaim(BatchStep.Claim claim, ByteWriter out) {
    out.i64(claim.request()).i64(claim.deadlineMillis()).i64(claim.executor()).all(claim.keys(), Key::write)
        .varint(claim.millis());
  }

  private static BatchStep.Claim readClaim(ByteReader in) {
    return new BatchStep.Claim(in.i64(), in.i64(), (int) in.i64(), in.all(BatchCodec::readKey), in.varint());
  }

  static void write(BatchAnswer answer, ByteWriter out) {
    switch (answer) {
      case BatchAnswer.Yes it -> writeNodes(it.unsettled(), out.u8(YES));
      case BatchAnswer.Conflicting it -> writeConflicts(it.conflicts(), out);
      case BatchAnswer.Done it -> writePlaces(it.places(),
          writeCommitTime(it.commitMillis(), out.u8(DONE).all(it.replies(), BatchCodec::write)));
      case BatchAnswer.Fenced it -> out.u8(FENCED).i64(it.stampMillis());
      case BatchAnswer.Promised it ->
        out.u8(PROMISED).bool(it.hasVotedYes()).optional(it.accepted(), BatchCodec::write);
      case BatchAnswer.Accepted it -> out.u8(ACCEPTED);
      case BatchAnswer.Preempted it -> out.u8(PREEMPTED).i64(it.ballot());
      case BatchAnswer.Decided it -> out.u8(DECIDED).u8(it.verdict().ordinal());
      case BatchAnswer.Outside it -> out.u8(OUTSIDE).bool(it.hasVotedYes());
      case BatchAnswer.Watermark it -> writeWatermark(it, out.u8(WATERMARK));
      case BatchAnswer.Watermarks it -> writeWatermark(it.own(), out.u8(WATERMARKS)).all(
          List.copyOf(it.relayed().entrySet()),
          (entry, to) -> writeWatermark(entry.getValue(), to.i64(entry.getKey().value())));
      case BatchAnswer.Ended it -> write(it.last(), out.u8(ENDED).all(it.rows(), (row, to) -> to.bytes(row)));
      case BatchAnswer.Reviewed own -> throw notSent(own);
    }
  }

  static BatchAnswer readAnswer(ByteReader in) {
    int kind = in.u8();
    return switch (kind) {
      case YES -> new BatchAnswer.Yes(readNodes(in));
      case CONFLICTING, CONFLICTING_WITH_HOLDERS -> new BatchAnswer.Conflicting(
          in.all(from -> new Conflict(Key.read(from), from.oneOf(Conflict.Kind.values()), readSlot(from),
              kind == CONFLICTING ? Optional.empty() : from.optional(BatchCodec::readNode))));
      case DONE -> readDone(in);
      case FENCED -> new BatchAnswer.Fenced(in.i64());
      case PROMISED -> new BatchAnswer.Promised(in.bool(), in.optional(BatchCodec::readProposal));
      case ACCEPTED -> new BatchAnswer.Accepted();
      case PREEMPTED -> new BatchAnswer.Preempted(in.i64());
      case DECIDED -> new BatchAnswer.Decided(in.oneOf(VERDICTS));
      case OUTSIDE -> new BatchAnswer.Outside(in.bool());
      case WATERMARK -> readWatermark(in);
      case WATERMARKS -> new BatchAnswer.Watermarks(readWatermark(in), readRelayed(in));
      case ENDED -> new BatchAnswer.Ended(in.all(ByteReader::bytes), readOptionalLong(in));
      default -> throw new MalformedException("an answer about a batch of kind " + kind);
    };
  }

  private static BatchAnswer readDone(ByteReader in) {
    var replies = in.all(BatchCodec::readReply);
    long commitMillis = readCommitTime(in);
    return new BatchAnswer.Done(replies, readPlaces(in), commitMillis);
  }

  /** It stands before places. */
  private static ByteWriter writeCommitTime(long millis, ByteWriter out) {
    return millis == BatchHeader.NO_COMMIT_TIME ? out : out.u8(WITH_COMMIT_TIME).varint(millis);
  }

  private static long readCommitTime(ByteReader in) {
    if (in.peek() != WITH_COMMIT_TIME) {
      return BatchHeader.NO_COMMIT_TIME;
    }
    in.u8();
    return in.varint();
  }

  private static void writeConflicts(List<Conflict> conflicts, ByteWriter out) {
    boolean hasHolders = conflicts.stream().anyMatch(conflict -> conflict.holder().isPresent());
    out.u8(hasHolders ? CONFLICTING_WITH_HOLDERS : CONFLICTING).all(conflicts, (conflict, to) -> {
      to.put(conflict.key()).u8(conflict.kind().ordinal()).u16(conflict.anchor());
      if (hasHolders) {
        to.optional(conflict.holder(), BatchCodec::write);
      }
    });
  }

  private static ByteWriter writeWatermark(BatchAnswer.Watermark watermark, ByteWriter out) {
    return writeIds(watermark.exceptions(), out.i64(watermark.beforeMillis())).varint(watermark.formerMillis());
  }

  private static BatchAnswer.Watermark readWatermark(ByteReader in) {
    return new BatchAnswer.Watermark(in.i64(), in.all(ByteReader::i64), in.varint());
  }

  private static Map<NodeId, BatchAnswer.Watermark> readRelayed(ByteReader in) {
    var relayed = new TreeMap<NodeId, BatchAnswer.Watermark>();
    in.all(from -> Map.entry(new NodeId(from.i64()), readWatermark(from)))
        .forEach(entry -> relayed.put(entry.getKey(), entry.getValue()));
    return relayed;
  }

  public static ByteWriter write(Batch batch, ByteWriter out) {
    if (batch.encoded().size() > 0) {
      return out.raw(batch.encoded().array(), 0, batch.encoded().size());
    }
    return write(batch.header(), out).all(batch.keys(), BatchCodec::write).all(batch.replies(), BatchCodec::write);
  }

  private static Batch readWithEncoded(ByteReader in) {
    int from = in.position();
    var batch = readBatch(in);
    return batch.mayKeepEncoded() ? batch.withEncoded(Bytes.of(in.since(from))) : batch;
  }

  public static Batch readBatch(ByteReader in) {
    return new Batch(readHeader(in), in.all(BatchCodec::readPart), in.all(BatchCodec::readReply));
  }

  public static ByteWriter write(Proposal proposal, ByteWriter out) {
    return out.i64(proposal.ballot()).u8(proposal.verdict().ordinal());
  }

  public static Proposal readProposal(ByteReader in) {
    return new Proposal(in.i64(), in.oneOf(VERDICTS));
  }

  private static ByteWriter write(BatchHeader header, ByteWriter out) {
    out.i64(header.id()).varint(header.epoch()).varint(header.stampMillis()).varint(header.deadlineMillis())
        .varint(header.keepMillis()).varint(header.patienceMillis());
    return writeNodes(header.voters(), writePlaces(header.places(), writeCommitTime(header.commitMillis(), out)));
  }

  /** Most places share their replicas, so each list is written once. */
  private static ByteWriter writePlaces(List<Place> places, ByteWriter out) {
    var lists = new LinkedHashMap<PreferenceList, Integer>();
    var numbers = new int[places.size()];
    for (int i = 0; i < numbers.length; i++) {
      numbers[i] = lists.computeIfAbsent(places.get(i).nodes(), _ -> lists.size());
    }
    out.all(List.copyOf(lists.keySet()),
        (list, to) -> writeNodes(list.nodes(), to).u8(list.owners()).varint(list.next()));
    out.varint(numbers.length);
    for (int i = 0; i < numbers.length; i++) {
      out.u16(places.get(i).slot()).u8(places.get(i).replicas()).varint(numbers[i]);
    }
    return out;
  }

  private static BatchHeader readHeader(ByteReader in) {
    long id = in.i64();
    long epoch = in.varint();
    long stampMillis = in.varint();
    long deadlineMillis = in.varint();
    long keepMillis = in.varint();
    long patienceMillis = in.varint();
    long commitMillis = readCommitTime(in);
    return new BatchHeader(id, epoch, stampMillis, deadlineMillis, keepMillis, patienceMillis, readPlaces(in),
        readNodes(in), commitMillis);
  }

  private static List<Place> readPlaces(ByteReader in) {
    var lists = in.all(BatchCodec::readList);
    var places = in.all(from -> {
      int slot = readSlot(from);
      int replicas = from.u8();
      int list = from.intVarint();
      if (replicas > Holders.MOST || list >= lists.size()) {
        throw new MalformedException("N = " + replicas + " with list " + list + " of " + lists.size());
      }
      return new Place(slot, replicas, lists.get(list));
    });
    if (places.isEmpty()) {
      throw new MalformedException("a batch without keys");
    }
    return places;
  }

  private static PreferenceList readList(ByteReader in) {
    var list = new PreferenceList(readNodes(in), in.u8(), in.varint());
    if (list.owners() > list.size() || list.size() > 2 * Holders.MOST) {
      throw new MalformedException(list.owners() + " owners among " + list.size() + " replicas");
    }
    return list;
  }

  static ByteWriter write(NodeId node, ByteWriter out) {
    return out.i64(node.value());
  }

  static NodeId readNode(ByteReader in) {
    return new NodeId(in.i64());
  }

  static ByteWriter writeNodes(List<NodeId> nodes, ByteWriter out) {
    return out.all(nodes, BatchCodec::write);
  }

  static List<NodeId> readNodes(ByteReader in) {
    return in.all(BatchCodec::readNode);
  }

  static ByteWriter writeIds(List<Long> ids, ByteWriter out) {
    return out.all(ids, (id, to) -> to.i64(id));
  }

  /** The keys of a piece, which follow each other without a count. */
  public static List<KeyPart> readPiece(Bytes parts) {
    var in = new ByteReader(parts.array());
    var read = new ArrayList<KeyPart>();
    while (in.remaining() > 0) {
      read.add(readPart(in));
    }
    return read;
  }

  public static void write(KeyPart part, ByteWriter out) {
    RecordCodec.write(part.writes(), writeKey(part, out));
  }

  /** The beginning of a part whose elements are encoded apart, by {@link RecordCodec#writeElements}. */
  public static Bytes beforeElements(KeyPart part) {
    var out = new ByteWriter(256);
    RecordCodec.writeBeforeElements(part.writes(), writeKey(part, out));
    return out.finish();
  }

  private static ByteWriter writeKey(KeyPart part, ByteWriter out) {
    return out.put(part.key()).i64(part.fingerprint()).u16(part.anchor());
  }

  private static KeyPart readPart(ByteReader in) {
    return new KeyPart(readKey(in), in.i64(), readSlot(in), RecordCodec.read(in));
  }

  /** A key of a request, which is no element. */
  static Key readKey(ByteReader in) {
    var key = Key.read(in);
    if (key.isElement()) {
      throw new MalformedException("an element in place of a key");
    }
    return key;
  }

  private static void write(KeptReply kept, ByteWriter out) {
    out.i64(kept.request()).optional(kept.reply(), (reply, to) -> to.bytes(reply));
  }

  private static KeptReply readReply(ByteReader in) {
    return new KeptReply(in.i64(), in.optional(ByteReader::bytes));
  }

  private static void write(OptionalLong number, ByteWriter out) {
    out.bool(number.isPresent());
    number.ifPresent(out::i64);
  }

  private static OptionalLong readOptionalLong(ByteReader in) {
    return in.bool() ? OptionalLong.of(in.i64()) : OptionalLong.empty();
  }

  static int readSlot(ByteReader in) {
    int slot = in.u16();
    if (slot >= Slot.COUNT) {
      throw new MalformedException("slot " + slot);
    }
    return slot;
  }

  static SlotRange readRange(ByteReader in) {
    int from = readSlot(in);
    int to = readSlot(in);
    if (to < from) {
      throw new MalformedException("slots " + from + " to " + to);
    }
    return new SlotRange(from, to);
  }

  private static IllegalArgumentException notSent(Object own) {
    return new IllegalArgumentException(own.getClass().getSimpleName() + " is for a node's own ledger");
  }
}
