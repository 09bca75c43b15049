package dev.torc.cluster.pubsub.broadcast;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.commands.keyspace.KeyLink;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import java.util.Optional;

/** The bytes of envelopes, a part of format 7. The stream part is encoded apart, so that all receivers share it. */
public final class EnvelopeCodec {
  private static final int HEADER_BYTES = 64;

  private EnvelopeCodec() {}

  public static Bytes header(Envelope envelope) {
    var out = new ByteWriter(HEADER_BYTES).i64(envelope.sender().value()).varint(envelope.number());
    return write(envelope.sent(), out).varint(envelope.wanted()).all(envelope.relayed(), EnvelopeCodec::write)
        .optional(envelope.ack(), EnvelopeCodec::write).all(envelope.late(), (node, to) -> to.i64(node.value()))
        .finish();
  }

  public static Bytes body(StreamPart part) {
    var out = new ByteWriter(HEADER_BYTES + Math.toIntExact(part.bytes())).i64(part.origin().value());
    return write(part.first(), out).varint(part.wanted()).all(part.announcements(), EnvelopeCodec::write).finish();
  }

  private static ByteWriter write(StreamPart.Position position, ByteWriter out) {
    out.i64(position.stream()).varint(position.index());
    position.ends().forEach(out::varint);
    return out;
  }

  private static void write(Envelope.Ack ack, ByteWriter out) {
    out.i64(ack.stream()).varint(ack.number())
        .all(ack.counts(), (count, to) -> to.varint(count.index()).varint(count.message()).varint(count.receivers()))
        .all(ack.refused(), (index, to) -> to.varint(index));
  }

  private static void write(Announcement announcement, ByteWriter out) {
    out.all(announcement.messages(), EnvelopeCodec::write).all(announcement.links(), KeyLink::write)
        .bool(announcement.isFinal());
  }

  private static void write(Message message, ByteWriter out) {
    out.u8(message.kind().ordinal()).bytes(message.name()).bytes(message.text()).optional(message.owner(),
        (node, to) -> to.i64(node.value()));
  }

  /**
   * @param body empty if the envelope has no part
   * @throws MalformedException if this class has not written these bytes
   */
  public static Envelope decode(Bytes header, Bytes body) {
    var in = new ByteReader(header.array());
    var envelope = new Envelope(node(in), in.varint(), position(in), in.intVarint(), in.all(EnvelopeCodec::position),
        in.optional(EnvelopeCodec::ack), in.all(EnvelopeCodec::node),
        body.size() == 0 ? Optional.empty() : Optional.of(part(body)));
    in.end();
    return envelope;
  }

  private static StreamPart part(Bytes body) {
    var in = new ByteReader(body.array());
    var part = new StreamPart(node(in), position(in), in.intVarint(), in.all(EnvelopeCodec::announcement));
    in.end();
    return part;
  }

  private static NodeId node(ByteReader in) {
    return new NodeId(in.i64());
  }

  private static StreamPart.Position position(ByteReader in) {
    return new StreamPart.Position(in.i64(), in.varint(), Message.KINDS.stream().map(kind -> in.varint()).toList());
  }

  private static Envelope.Ack ack(ByteReader in) {
    return new Envelope.Ack(in.i64(), in.varint(),
        in.all(it -> new Envelope.Count(it.varint(), it.intVarint(), it.intVarint())), in.all(ByteReader::varint));
  }

  private static Announcement announcement(ByteReader in) {
    var kinds = Message.Kind.values();
    return new Announcement(
        in.all(it -> new Message(it.oneOf(kinds), it.bytes(), it.bytes(), it.optional(EnvelopeCodec::node))),
        in.all(KeyLink::read),
        in.bool());
  }
}
