package dev.torc.verticles.client.command;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.command.ConnectionCommand;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The bytes of the questions and answers of {@link OtherClients}, a part of format 7. */
final class ClientsCodec {
  private enum Kind {
    LIST,
    KILL,
    UNBLOCK,
    PAUSE,
    UNPAUSE,
    REDIRECT
  }

  /**
   * @param command of CLIENT TRACKING, only its redirect counts
   * @param owner the user whose connections it may name; empty for all
   * @param maxBytes of the lines in the answer
   */
  record Question(ConnectionCommand command, Optional<Bytes> owner, long maxBytes) {}

  /**
   * @param found the connections that the command has named
   * @param changed those of them that it has unblocked
   * @param lines empty if they are too long
   */
  record Answer(long found, long changed, Optional<String> lines) {
    Answer(long found, long changed) {
      this(found, changed, Optional.of(""));
    }
  }

  private ClientsCodec() {}

  static Bytes encode(Question question) {
    var out = new ByteWriter(64).optional(question.owner, (name, to) -> to.bytes(name)).varint(question.maxBytes);
    return (switch (question.command) {
      case ConnectionCommand.ClientList it ->
        text(it.type(), out.u8(Kind.LIST.ordinal())).all(it.ids(), (id, to) -> to.i64(id));
      case ConnectionCommand.ClientKill it -> {
        number(it.id(), out.u8(Kind.KILL.ordinal()));
        List.of(it.type(), it.address(), it.localAddress()).forEach(filter -> text(filter, out));
        yield number(it.maxAgeSeconds(), out.optional(it.user(), (name, to) -> to.bytes(name)));
      }
      case ConnectionCommand.ClientUnblock it -> out.u8(Kind.UNBLOCK.ordinal()).i64(it.id()).bool(it.withError());
      case ConnectionCommand.ClientPause it -> out.u8(Kind.PAUSE.ordinal()).i64(it.millis()).bool(it.all());
      case ConnectionCommand.ClientUnpause _ -> out.u8(Kind.UNPAUSE.ordinal());
      case ConnectionCommand.ClientTracking it -> out.u8(Kind.REDIRECT.ordinal()).i64(it.redirect());
      default -> throw new IllegalArgumentException("it concerns no other connection: " + question.command);
    }).finish();
  }

  static Question question(Bytes encoded) {
    var in = new ByteReader(encoded.array());
    var owner = in.optional(ByteReader::bytes);
    long maxBytes = in.varint();
    return new Question(switch (in.oneOf(Kind.values())) {
      case LIST -> new ConnectionCommand.ClientList(text(in), in.all(ByteReader::i64));
      case KILL -> {
        var id = number(in);
        var filters = List.of(text(in), text(in), text(in));
        yield new ConnectionCommand.ClientKill(false, id, filters.get(0), filters.get(1), filters.get(2),
            in.optional(ByteReader::bytes), false, number(in));
      }
      case UNBLOCK -> new ConnectionCommand.ClientUnblock(in.i64(), in.bool());
      case PAUSE -> new ConnectionCommand.ClientPause(in.i64(), in.bool());
      case UNPAUSE -> new ConnectionCommand.ClientUnpause();
      case REDIRECT ->
        new ConnectionCommand.ClientTracking(ConnectionCommand.TrackingMode.READS, in.i64(), List.of(), false);
    }, owner, maxBytes);
  }

  static Bytes encode(Answer answer) {
    return text(answer.lines, new ByteWriter(64).varint(answer.found).varint(answer.changed)).finish();
  }

  static Answer answer(Bytes encoded) {
    var in = new ByteReader(encoded.array());
    return new Answer(in.varint(), in.varint(), text(in));
  }

  private static ByteWriter text(Optional<String> text, ByteWriter out) {
    return out.optional(text, (it, to) -> to.text(it));
  }

  private static Optional<String> text(ByteReader in) {
    return in.optional(ByteReader::text);
  }

  private static ByteWriter number(OptionalLong number, ByteWriter out) {
    return out.bool(number.isPresent()).i64(number.orElse(0));
  }

  private static OptionalLong number(ByteReader in) {
    boolean isPresent = in.bool();
    long number = in.i64();
    return isPresent ? OptionalLong.of(number) : OptionalLong.empty();
  }
}
