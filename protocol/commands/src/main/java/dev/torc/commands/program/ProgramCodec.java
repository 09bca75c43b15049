package dev.torc.commands.program;

import dev.torc.commands.keyspace.KeyLink;
import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.run.KeyspaceEvent;
import dev.torc.commands.run.Lookups;
import dev.torc.commands.run.Rest;
import dev.torc.commands.stream.AddedEntries;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.Denial;
import dev.torc.protocol.acl.ShownCommand;
import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;
import dev.torc.protocol.binary.MalformedException;
import dev.torc.protocol.collection.IndexRange;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.command.option.EventClasses;
import dev.torc.protocol.resp.RespVersion;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The bytes of requests and results. A number is unsigned LEB128, and a text or a list begins with its length. The
 * reader refuses other bytes with an {@link IllegalArgumentException}.
 */
final class ProgramCodec {
  private static final RespVersion[] VERSIONS = RespVersion.values();
  private static final int WORDS = 0;
  private static final int CALL = 1;
  private static final int LATER = 2;
  private static final int RETRY = 3;
  private static final int WATCH = 4;
  private static final int TRANSACTION = 5;
  private static final int FIND = 6;
  private static final int PART = 7;
  /** The flags of a result. Those above {@link #HAS_CALLS} are from format 7 on. */
  private static final int TOO_LARGE = 1;
  private static final int HAS_ENTRIES = 2;
  private static final int HAS_CALLS = 4;
  private static final int HAS_LINKS = 8;
  private static final int HAS_LOOKUPS = 16;
  private static final int HAS_FLUSHES = 32;
  private static final int USUAL_BYTES = 128;
  private static final BiConsumer<Bytes, ByteWriter> WORD = (word, out) -> out.bytes(word);

  private ProgramCodec() {}

  // ---- requests

  static Bytes write(ProgramRequest request) {
    var bytes = new ByteWriter(USUAL_BYTES).varint(request.timeMicros()).varint(request.seed())
        .text(request.events().letters()).all(request.programs(), ProgramCodec::write)
        .all(List.copyOf(request.texts().entrySet()),
            (text, out) -> out.text(text.getKey()).lastBytes(text.getValue()));
    if (request.isMonitored()) {
      return bytes.all(request.awaited(), ProgramCodec::write).all(request.followed(), ProgramCodec::write).bool(true)
          .finish();
    }
    if (!request.awaited().isEmpty() || !request.followed().isEmpty()) {
      bytes.all(request.awaited(), ProgramCodec::write);
    }
    return (request.followed().isEmpty() ? bytes : bytes.all(request.followed(), ProgramCodec::write)).finish();
  }

  private static void write(Program program, ByteWriter out) {
    write(program.work(),
        out.u8(program.version().ordinal()).varint(program.database()).optional(program.user(), WORD));
  }

  private static void write(Program.Work work, ByteWriter out) {
    switch (work) {
      case Program.Words it -> out.u8(WORDS).all(it.words(), WORD);
      case Program.Call it -> out.u8(CALL).text(it.sha1()).text(it.function()).bool(it.isReadOnly())
          .all(it.keys(), WORD).all(it.arguments(), WORD);
      case Program.Later it -> out.u8(LATER);
      case Program.Retry it -> out.u8(RETRY).all(it.words(), WORD);
      case Program.Watch it -> out.u8(WATCH).all(it.keys(), WORD);
      case Program.Transaction it -> out.u8(TRANSACTION)
          .all(it.watched(), (watched, to) -> write(watched.key(), to).varint(watched.fingerprint()))
          .all(it.steps(), ProgramCodec::write);
      case Program.Find it -> out.u8(FIND).bytes(it.key());
      case Program.Part it -> out.u8(PART).all(it.words(), WORD);
    }
  }

  static ProgramRequest readRequest(Bytes encoded) {
    return whole(encoded, in -> new ProgramRequest(in.varint(), in.varint(), new EventClasses(in.text()),
        in.all(ProgramCodec::program), texts(in), lastKeys(in), lastKeys(in), lastFlag(in)));
  }

  private static boolean lastFlag(ByteReader in) {
    return in.remaining() > 0 && in.peek() == 1 && in.bool();
  }

  private static List<KeyName> lastKeys(ByteReader in) {
    if (in.remaining() == 0) {
      return List.of();
    }
    var keys = in.all(ProgramCodec::key);
    if (keys.isEmpty() && in.remaining() == 0) {
      throw new MalformedException("an empty list of keys is left out at the end");
    }
    return keys;
  }

  private static Program program(ByteReader in) {
    return new Program(in.oneOf(VERSIONS), in.below(KeyspaceCommand.DATABASES),
        in.optional(ByteReader::bytes), work(in));
  }

  private static Map<String, Bytes> texts(ByteReader in) {
    var texts = new TreeMap<String, Bytes>();
    for (int left = in.count(1); left > 0; left--) {
      texts.put(in.text(), in.bytes());
    }
    return texts;
  }

  private static Program.Work work(ByteReader in) {
    int kind = in.below(PART + 1);
    return switch (kind) {
      case RETRY -> new Program.Retry(words(in));
      case WATCH -> new Program.Watch(words(in));
      case TRANSACTION -> new Program.Transaction(in.all(it -> new Program.Watched(key(it), it.varint())),
          in.all(it -> step(it.below(LATER + 1), it)));
      case FIND -> new Program.Find(in.bytes());
      case PART -> new Program.Part(words(in));
      default -> step(kind, in);
    };
  }

  private static Program.Step step(int kind, ByteReader in) {
    return switch (kind) {
      case WORDS -> new Program.Words(words(in));
      case CALL -> new Program.Call(in.text(), in.text(), in.bool(), words(in), words(in));
      default -> new Program.Later();
    };
  }

  // ---- results

  static Bytes write(List<ProgramResult> results) {
    return new ByteWriter(USUAL_BYTES).all(results, ProgramCodec::write).finish();
  }

  /** The reply comes last, so that a large one fills its buffer exactly. */
  private static void write(ProgramResult result, ByteWriter out) {
    out.u8((result.isTooLarge() ? TOO_LARGE : 0) | (result.entries().isEmpty() ? 0 : HAS_ENTRIES)
        | (result.calls().isEmpty() ? 0 : HAS_CALLS) | (result.links().isEmpty() ? 0 : HAS_LINKS)
        | (result.lookups().isEmpty() ? 0 : HAS_LOOKUPS) | (result.flushes().isEmpty() ? 0 : HAS_FLUSHES));
    if (!result.links().isEmpty()) {
      out.all(result.links(), KeyLink::write);
    }
    if (!result.lookups().isEmpty()) {
      out.varint(result.lookups().hits()).varint(result.lookups().misses());
    }
    if (!result.entries().isEmpty()) {
      out.all(result.entries(), AddedEntries::write);
    }
    if (!result.calls().isEmpty()) {
      out.all(result.calls(), ProgramCodec::write);
    }
    if (!result.flushes().isEmpty()) {
      out.all(result.flushes(), ProgramCodec::write);
    }
    out.optional(result.rest(), (rest, to) -> to.varint(rest.removed())
        .optional(rest.indexes(), (range, into) -> into.varint(range.start()).varint(range.stop())))
        .all(result.events(), (event, to) -> write(event.key(), to.varint(event.letter()).text(event.name())))
        .all(result.messages(), (message, to) -> to.varint(message.step()).u8(message.publish().kind().ordinal())
            .bytes(message.publish().channel()).bytes(message.publish().message()))
        .all(result.denials(), (denied, to) -> to.u8(denied.subject().ordinal()).bytes(denied.object()))
        .all(result.fingerprints(), (fingerprint, to) -> to.varint(fingerprint)).lastBytes(result.reply());
  }

  private static void write(ProgramResult.Called call, ByteWriter out) {
    out.varint(call.database()).all(call.command().words(), WORD).bool(call.command().isCut());
  }

  static List<ProgramResult> readResults(Bytes encoded) {
    return whole(encoded, in -> in.all(ProgramCodec::result));
  }

  private static ProgramResult result(ByteReader in) {
    int flags = in.below(2 * HAS_FLUSHES);
    var links = flagged(flags & HAS_LINKS, in, KeyLink::read);
    var lookups = (flags & HAS_LOOKUPS) == 0 ? Lookups.NONE : new Lookups(in.intVarint(), in.intVarint());
    if (lookups.isEmpty() && (flags & HAS_LOOKUPS) != 0) {
      throw new MalformedException("no lookups have no flag");
    }
    var entries = flagged(flags & HAS_ENTRIES, in, AddedEntries::read);
    var calls = flagged(flags & HAS_CALLS, in, ProgramCodec::called);
    var flushes = flagged(flags & HAS_FLUSHES, in, ProgramCodec::called);
    var rest = in.optional(
        it -> new Rest(it.intVarint(), it.optional(range -> new IndexRange(range.varint(), range.varint()))));
    var events = in.all(it -> new KeyspaceEvent((char) it.below(Byte.MAX_VALUE), it.text(), key(it)));
    var messages = in.all(it -> new ProgramResult.Message(it.intVarint(),
        new PubSubCommand.Publish(it.oneOf(PubSubCommand.Kind.values()), it.bytes(), it.bytes())));
    var denials = in.all(it -> new ProgramResult.Denied(it.oneOf(Denial.Subject.values()), it.bytes()));
    var fingerprints = in.all(ByteReader::varint);
    return new ProgramResult(in.bytes(), (flags & TOO_LARGE) != 0, rest, events, messages, denials, fingerprints,
        entries, calls, links, lookups, flushes);
  }

  private static ProgramResult.Called called(ByteReader in) {
    return new ProgramResult.Called(in.below(KeyspaceCommand.DATABASES), new ShownCommand(words(in), in.bool()));
  }

  private static <T> List<T> flagged(int flag, ByteReader in, Function<ByteReader, T> form) {
    var items = flag == 0 ? List.<T>of() : in.all(form);
    if (items.isEmpty() && flag != 0) {
      throw new MalformedException("an empty list has no flag");
    }
    return items;
  }

  // ---- parts of both

  private static ByteWriter write(KeyName key, ByteWriter out) {
    return out.varint(key.database()).bytes(key.name());
  }

  private static KeyName key(ByteReader in) {
    return new KeyName(in.below(KeyspaceCommand.DATABASES), in.bytes());
  }

  private static List<Bytes> words(ByteReader in) {
    return in.all(ByteReader::bytes);
  }

  private static <T> T whole(Bytes encoded, Function<ByteReader, T> form) {
    var in = new ByteReader(encoded.array());
    try {
      var read = form.apply(in);
      in.end();
      return read;
    } catch (MalformedException cause) {
      throw new IllegalArgumentException("a program or its result is malformed at byte " + in.position(), cause);
    }
  }
}
