package dev.torc.protocol.command.parse.data;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.KvCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.Expiry;
import dev.torc.protocol.command.option.LevelChange;
import dev.torc.protocol.command.parse.RefusedException;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.command.parse.data.KvOptions.Option;
import java.util.List;
import java.util.OptionalLong;

/** Torc's own commands, except KV.POLICY. */
public final class KvParsing {
  private static final int MOST_ID_BYTES = 64;

  private KvParsing() {}

  public static Command get(List<Bytes> words) {
    var options = KvOptions.read(words, 2, null, Option.FIELD, Option.LEVEL, Option.R, Option.AFTER, Option.MAXSTALE,
        Option.TIMEOUT);
    var terms = options.readTerms();
    if (options.field().isPresent() && (terms.after().isPresent() || terms.maxStaleMillis().isPresent())) {
      throw new RefusedException(Errors.FIELD_WITH_BOUND);
    }
    return new KvCommand.Get(words.get(1), options.field(), terms);
  }

  public static Command set(List<Bytes> words) {
    var expiry = ExpiryOption.orKeepTtl();
    var options = KvOptions.read(words, 3, expiry, Option.FIELD, Option.CONTEXT, Option.LEVEL, Option.W,
        Option.TIMEOUT);
    var expires = expiry.expiry("kv.set").orElse(Expiry.NONE);
    Words.refuseIf(options.field().isPresent() && expires instanceof Expiry.KeepTtl, Errors.FIELD_WITH_KEEPTTL);
    return new KvCommand.Set(words.get(1), words.get(2), options.field(), options.context(), expires,
        options.writeTerms());
  }

  public static Command del(List<Bytes> words) {
    var options = KvOptions.read(words, 2, null, Option.CONTEXT, Option.LEVEL, Option.W, Option.AUTO, Option.TIMEOUT);
    return new KvCommand.Del(words.get(1), options.context(), options.writeTerms(), options.isAuto());
  }

  public static Command mGet(List<Bytes> words) {
    int end = 2 + count(words, 1);
    var options = KvOptions.read(words, end, null, Option.LEVEL, Option.R, Option.MAXSTALE, Option.TIMEOUT);
    return new KvCommand.MGet(List.copyOf(words.subList(2, end)), options.readTerms());
  }

  public static Command mSet(List<Bytes> words) {
    int count = count(words, 2);
    var entries = KeyParsing.entries(words.subList(1, 2 + 2 * count), "kv.mset");
    var expiry = ExpiryOption.alone();
    var options = KvOptions.read(words, 2 + 2 * count, expiry, Option.LEVEL, Option.W, Option.TIMEOUT);
    return new KvCommand.MSet(entries, expiry.expiry("kv.mset").orElse(Expiry.NONE), options.writeTerms());
  }

  /** Parses numkeys. It must not exceed the number of words that follow. */
  private static int count(List<Bytes> words, int wordsPerKey) {
    long count = Words.atLeast(words.get(1), 1, Errors.NO_KEYS);
    Words.refuseIf(count > (words.size() - 2) / wordsPerKey, Errors.TOO_MANY_KEYS);
    return (int) count;
  }

  public static Command once(List<Bytes> words) {
    var id = words.get(1);
    if (id.size() < 1 || id.size() > MOST_ID_BYTES) {
      throw new RefusedException(Errors.notAllowed("id", id, "1 to " + MOST_ID_BYTES + " bytes"));
    }
    boolean hasUntil = words.get(4).isWord("UNTIL");
    Words.refuseIf(hasUntil && words.size() < 7, Errors.SYNTAX);
    return new KvCommand.Once(id, Words.between("deadline", words.get(2), 1, Long.MAX_VALUE),
        Words.between("attempt", words.get(3), 1, Integer.MAX_VALUE),
        hasUntil ? OptionalLong.of(Words.between("UNTIL", words.get(5), 1, Long.MAX_VALUE)) : OptionalLong.empty(),
        Words.from(words, hasUntil ? 6 : 4));
  }

  public static Command ring(List<Bytes> words) {
    Words.refuseIf(words.size() > 2, Errors.SYNTAX);
    return new KvCommand.ShowRing(words.size() == 2 ? words.get(1) : Bytes.EMPTY);
  }

  public static Command level(List<Bytes> words) {
    var read = LevelChange.KEEP;
    var write = LevelChange.KEEP;
    for (int i = 1; i < words.size(); i += 2) {
      if (Words.isOption(words, i, "READ")) {
        read = change(words.get(i + 1), false);
      } else if (Words.isOption(words, i, "WRITE")) {
        write = change(words.get(i + 1), true);
      } else {
        throw Words.syntax();
      }
    }
    return new KvCommand.Levels(read, write);
  }

  private static LevelChange change(Bytes word, boolean write) {
    return word.isWord("DEFAULT") ? LevelChange.DEFAULT : new LevelChange.To(KvOptions.level(word, write));
  }
}
