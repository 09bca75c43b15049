package dev.torc.protocol.command.parse.data;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.KeyspaceCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.TtlForm;
import dev.torc.protocol.command.parse.Parsing;
import dev.torc.protocol.command.parse.RefusedException;
import dev.torc.protocol.command.parse.Words;
import java.util.ArrayList;
import java.util.List;

/** The commands about keys, whether they name them or not. */
public final class KeyParsing {
  private KeyParsing() {}

  public static Command mSet(List<Bytes> words) {
    return new DataCommand.MSet(entries(words, "mset"));
  }

  /** @param command the name for the error text */
  static List<DataCommand.Entry> entries(List<Bytes> words, String command) {
    Words.refuseArityIf(words.size() % 2 == 0, command);
    var entries = new ArrayList<DataCommand.Entry>(words.size() / 2);
    for (int i = 1; i < words.size(); i += 2) {
      entries.add(new DataCommand.Entry(words.get(i), words.get(i + 1)));
    }
    return List.copyOf(entries);
  }

  public static Command getrange(List<Bytes> words) {
    return new DataCommand.GetRange(words.get(1), Words.integer(words.get(2)), Words.integer(words.get(3)));
  }

  public static Parsing ttl(TtlForm form) {
    return words -> new DataCommand.Ttl(words.get(1), form);
  }

  public static Command scan(List<Bytes> words) {
    long cursor = cursor(words.get(1));
    var options = new ScanOptions(words, 2, "TYPE");
    return new KeyspaceCommand.Scan(cursor, options.pattern(), options.count(), options.type());
  }

  public static Command kvScan(List<Bytes> words) {
    long cursor = cursor(words.get(1));
    boolean hasSiblings = words.size() % 2 == 1 && words.getLast().isWord("SIBLINGS");
    var options = new ScanOptions(words.subList(0, words.size() - (hasSiblings ? 1 : 0)), 2, "");
    return hasSiblings
        ? new KeyspaceCommand.SiblingScan(cursor, options.pattern(), options.count())
        : new KeyspaceCommand.KvScan(cursor, options.pattern(), options.count());
  }

  public static Command flushAll(List<Bytes> words) {
    return new KeyspaceCommand.Flush(true, isAsync(words));
  }

  public static Command flushDatabase(List<Bytes> words) {
    return new KeyspaceCommand.Flush(false, isAsync(words));
  }

  private static boolean isAsync(List<Bytes> words) {
    Words.refuseIf(words.size() > 2, Errors.SYNTAX);
    return words.size() == 2 && Words.either(words.get(1), "ASYNC", "SYNC");
  }

  public static Command waitFor(List<Bytes> words) {
    return new KeyspaceCommand.Wait(Words.integer(words.get(1)), timeout(words.get(2)));
  }

  public static Command waitAof(List<Bytes> words) {
    long local = Words.integer(words.get(1));
    Words.refuseIf(local != 0 && local != 1, Errors.NOT_ZERO_OR_ONE);
    long replicas = Words.atLeast(words.get(2), 0, Errors.NOT_POSITIVE);
    return new KeyspaceCommand.WaitAof(local == 1, replicas, timeout(words.get(3)));
  }

  public static long timeout(Bytes word) {
    long timeoutMillis = Words.integer(word, Errors.TIMEOUT_NOT_AN_INTEGER);
    Words.refuseIf(timeoutMillis < 0, Errors.TIMEOUT_NEGATIVE);
    return timeoutMillis;
  }

  public static Command memoryUsage(List<Bytes> words) {
    for (int i = 3; i < words.size(); i += 2) {
      Words.refuseIf(!Words.isOption(words, i, "SAMPLES") || Words.integer(words.get(i + 1)) < 0, Errors.SYNTAX);
    }
    return new DataCommand.MemoryUsage(words.get(2));
  }

  /** Parsed like C's {@code strtoul}: an empty word is 0, and {@code -1} is the largest number. */
  static long cursor(Bytes word) {
    boolean signed = word.size() > 0 && (word.at(0) == '-' || word.at(0) == '+');
    for (int i = signed ? 1 : 0; i < word.size(); i++) {
      Words.refuseIf(word.at(i) < '0' || word.at(i) > '9', Errors.INVALID_CURSOR);
    }
    if (word.size() == 0) {
      return 0;
    }
    try {
      long cursor = Long.parseUnsignedLong(word.slice(signed ? 1 : 0, word.size()).text());
      return word.at(0) == '-' ? -cursor : cursor;
    } catch (NumberFormatException outside) {
      throw new RefusedException(Errors.INVALID_CURSOR);
    }
  }
}
