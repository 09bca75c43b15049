package dev.torc.commands.program;

import dev.torc.commands.keyspace.KeyName;
import dev.torc.commands.run.KeyspaceEvent;
import dev.torc.commands.run.Rest;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.Denial;
import dev.torc.protocol.collection.IndexRange;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.command.PubSubCommand;
import dev.torc.protocol.command.option.EventClasses;
import dev.torc.protocol.resp.RespVersion;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The bytes of requests and results. They are a part of format 3. A number is unsigned LEB128, and a text or a list
 * begins with its length. The reader refuses other bytes with an {@link IllegalArgumentException}.
 */
final class ProgramCodec {
  private static final int WORDS = 0;
  private static final int CALL = 1;
  private static final int LATER = 2;
  private static final int RETRY = 3;
  private static final int WATCH = 4;
  private static final int TRANSACTION = 5;
  private static final int FIND = 6;

  private ProgramCodec() {}

  // ---- requests

  static Bytes write(ProgramRequest request) {
    var out = new Writer().number(request.timeMicros()).number(request.seed()).text(request.events().letters());
    out.list(request.programs(), program -> {
      out.number(program.version().ordinal()).number(program.database()).flag(program.user().isPresent());
      program.user().ifPresent(out::bytes);
      write(program.work(), out);
    });
    out.list(request.texts().entrySet(), text -> out.text(text.getKey()).bytes(text.getValue()));
    return out.written();
  }

  private static void write(Program.Work work, Writer out) {
    switch (work) {
      case Program.Words it -> out.number(WORDS).words(it.words());
      case Program.Call it -> out.number(CALL).text(it.sha1()).text(it.function()).flag(it.isReadOnly())
          .words(it.keys()).words(it.arguments());
      case Program.Later it -> out.number(LATER);
      case Program.Retry it -> out.number(RETRY).words(it.words());
      case Program.Watch it -> out.number(WATCH).words(it.keys());
      case Program.Transaction it -> out.number(TRANSACTION)
          .list(it.watched(), watched -> out.key(watched.key()).number(watched.fingerprint()))
          .list(it.steps(), step -> write(step, out));
      case Program.Find it -> out.number(FIND).bytes(it.key());
    }
  }

  static ProgramRequest readRequest(Bytes encoded) {
    var in = new Reader(encoded);
    var request = new ProgramRequest(in.number(), in.number(), new EventClasses(in.text()),
        in.list(() -> new Program(in.oneOf(RespVersion.values()), in.database(),
            in.flag() ? Optional.of(in.bytes()) : Program.UNRESTRICTED, work(in))),
        texts(in));
    in.end();
    return request;
  }

  private static Map<String, Bytes> texts(Reader in) {
    var texts = new TreeMap<String, Bytes>();
    for (int left = in.size(); left > 0; left--) {
      texts.put(in.text(), in.bytes());
    }
    return texts;
  }

  private static Program.Work work(Reader in) {
    int kind = in.below(FIND + 1);
    return switch (kind) {
      case RETRY -> new Program.Retry(in.words());
      case WATCH -> new Program.Watch(in.words());
      case TRANSACTION -> new Program.Transaction(in.list(() -> new Program.Watched(in.key(), in.number())),
          in.list(() -> step(in.below(LATER + 1), in)));
      case FIND -> new Program.Find(in.bytes());
      default -> step(kind, in);
    };
  }

  private static Program.Step step(int kind, Reader in) {
    return switch (kind) {
      case WORDS -> new Program.Words(in.words());
      case CALL -> new Program.Call(in.text(), in.text(), in.flag(), in.words(), in.words());
      default -> new Program.Later();
    };
  }

  // ---- results

  static Bytes write(List<ProgramResult> results) {
    var out = new Writer();
    out.list(results, result -> out.flag(result.isTooLarge())
        .list(result.rest().map(List::of).orElse(List.of()), rest -> out.number(rest.removed())
            .list(rest.indexes().stream().toList(), range -> out.number(range.start()).number(range.stop())))
        .list(result.events(), event -> out.number(event.letter()).text(event.name()).key(event.key()))
        .list(result.messages(), message -> out.number(message.step()).number(message.publish().kind().ordinal())
            .bytes(message.publish().channel()).bytes(message.publish().message()))
        .list(result.denials(), denied -> out.number(denied.subject().ordinal()).bytes(denied.object()))
        .list(result.fingerprints(), out::number).bytes(result.reply()));
    return out.written();
  }

  static List<ProgramResult> readResults(Bytes encoded) {
    var in = new Reader(encoded);
    var results = in.list(() -> result(in));
    in.end();
    return results;
  }

  /** The reply comes last, so that a large one fills its buffer exactly. */
  private static ProgramResult result(Reader in) {
    boolean isTooLarge = in.flag();
    var rests = in.list(() -> new Rest(in.below(Integer.MAX_VALUE),
        in.list(() -> new IndexRange(in.number(), in.number())).stream().findFirst()));
    var events = in.list(() -> new KeyspaceEvent((char) in.below(Byte.MAX_VALUE), in.text(), in.key()));
    var messages = in.list(() -> new ProgramResult.Message(in.below(Integer.MAX_VALUE),
        new PubSubCommand.Publish(in.oneOf(PubSubCommand.Kind.values()), in.bytes(), in.bytes())));
    var denials = in.list(() -> new ProgramResult.Denied(in.oneOf(Denial.Subject.values()), in.bytes()));
    var fingerprints = in.list(in::number);
    return new ProgramResult(in.bytes(), isTooLarge, rests.isEmpty() ? Optional.empty() : Optional.of(rests.getFirst()),
        events, messages, denials, fingerprints);
  }

  // ---- numbers, texts and lists

  private static final class Writer {
    private static final int LONGEST_NUMBER = 10;
    private static final int MOST_SPARE_BYTES = 1 << 20;

    private byte[] array = new byte[128];
    private int size;

    Writer number(long value) {
      reserve(LONGEST_NUMBER);
      long rest = value;
      for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
        array[size++] = (byte) (rest | 0x80);
      }
      array[size++] = (byte) rest;
      return this;
    }

    Writer flag(boolean value) {
      return number(value ? 1 : 0);
    }

    Writer bytes(Bytes value) {
      number(value.size()).reserve(value.size());
      System.arraycopy(value.array(), 0, array, size, value.size());
      size += value.size();
      return this;
    }

    Writer text(String value) {
      return bytes(Bytes.of(value));
    }

    Writer key(KeyName key) {
      return number(key.database()).bytes(key.name());
    }

    Writer words(List<Bytes> words) {
      return list(words, this::bytes);
    }

    <T> Writer list(Collection<T> items, Consumer<T> write) {
      number(items.size());
      items.forEach(write);
      return this;
    }

    private void reserve(int more) {
      if (array.length - size < more) {
        int spare = Math.max(size / 4, Math.min(size, MOST_SPARE_BYTES));
        array = Arrays.copyOf(array, Math.addExact(size, Math.max(more, spare)));
      }
    }

    Bytes written() {
      return Bytes.of(size == array.length ? array : Arrays.copyOf(array, size));
    }
  }

  private static final class Reader {
    private final Bytes encoded;
    private int at;

    Reader(Bytes encoded) {
      this.encoded = encoded;
    }

    long number() {
      long value = 0;
      for (int shift = 0;; shift += 7) {
        require(at < encoded.size() && shift < Long.SIZE);
        byte next = encoded.at(at++);
        value |= (next & 0x7fL) << shift;
        if (next >= 0) {
          return value;
        }
      }
    }

    int below(int bound) {
      long value = number();
      require(value >= 0 && value < bound);
      return (int) value;
    }

    /** A length that fits into the remaining bytes. */
    int size() {
      int size = below(Integer.MAX_VALUE);
      require(size <= encoded.size() - at);
      return size;
    }

    boolean flag() {
      return below(2) == 1;
    }

    <E> E oneOf(E[] constants) {
      return constants[below(constants.length)];
    }

    int database() {
      return below(KeyspaceCommand.DATABASES);
    }

    Bytes bytes() {
      int size = size();
      at += size;
      return encoded.slice(at - size, at);
    }

    String text() {
      return bytes().text();
    }

    KeyName key() {
      return new KeyName(database(), bytes());
    }

    List<Bytes> words() {
      return list(this::bytes);
    }

    <T> List<T> list(Supplier<T> read) {
      int size = size();
      if (size == 0) {
        return List.of();
      }
      var items = new ArrayList<T>(size);
      for (int i = 0; i < size; i++) {
        items.add(read.get());
      }
      return items;
    }

    void end() {
      require(at == encoded.size());
    }

    private void require(boolean holds) {
      if (!holds) {
        throw new IllegalArgumentException("a program or its result is malformed at byte " + at);
      }
    }
  }
}
