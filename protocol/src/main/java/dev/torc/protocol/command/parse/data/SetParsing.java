package dev.torc.protocol.command.parse.data;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.StrongCommand;
import dev.torc.protocol.command.StrongCommand.GetEx;
import dev.torc.protocol.command.StrongCommand.KvCas;
import dev.torc.protocol.command.StrongCommand.SetIf;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.Condition;
import dev.torc.protocol.command.option.Expiry;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.resp.RespValue;
import java.util.List;

/**
 * <a href="https://redis.io/commands/set">SET</a> and the other commands with its options. An option may be repeated,
 * and contradictions are syntax errors. A SET that does not read the key first is a {@link DataCommand.Set}. Any other
 * is a {@link SetIf}.
 */
public final class SetParsing {
  private static final String INVALID_COUNT = "ERR invalid numkeys value";

  private final ExpiryOption expiry = ExpiryOption.orKeepTtl();
  private final ConditionOption condition = new ConditionOption();
  private boolean get;

  private SetParsing() {}

  public static Command set(List<Bytes> words) {
    if (words.size() == 3) {
      return new DataCommand.Set(words.get(1), words.get(2), Expiry.NONE);
    }
    var parsing = new SetParsing();
    for (int i = 3; i < words.size();) {
      i += parsing.option(words, i);
    }
    return parsing.command(words);
  }

  private Command command(List<Bytes> words) {
    var expires = expiry.expiry("set").orElse(Expiry.NONE);
    var holds = condition.condition();
    return holds == Condition.ALWAYS && !get
        ? new DataCommand.Set(words.get(1), words.get(2), expires)
        : new SetIf(words.get(1), words.get(2), expires, holds, get, SetIf.Form.SET);
  }

  /** The number of words that belong to the option. */
  private int option(List<Bytes> words, int at) {
    if (words.get(at).isWord("GET")) {
      get = true;
      return 1;
    }
    int taken = condition.take(words, at);
    if (taken == 0) {
      taken = expiry.take(words, at);
    }
    Words.refuseIf(taken == 0, Errors.SYNTAX);
    return taken;
  }

  public static Command mSetEx(List<Bytes> words) {
    long count = Words.integer(words.get(1), INVALID_COUNT);
    Words.refuseIf(count < 1 || count > Integer.MAX_VALUE, INVALID_COUNT);
    Words.refuseIf(2 + 2 * count > words.size(), "ERR wrong number of key-value pairs");
    int end = 2 + 2 * (int) count;
    var parsing = new SetParsing();
    for (int i = end; i < words.size();) {
      i += parsing.option(words, i);
    }
    var holds = parsing.condition.condition();
    Words.refuseIf(
        parsing.get || !List.of(Condition.Kind.ALWAYS, Condition.Kind.NX, Condition.Kind.XX).contains(holds.kind()),
        Errors.SYNTAX);
    return new StrongCommand.MSetEx(KeyParsing.entries(words.subList(1, end), "msetex"), holds,
        parsing.expiry.expiry("msetex").orElse(Expiry.NONE));
  }

  public static Command setEx(List<Bytes> words) {
    return new DataCommand.Set(words.get(1), words.get(3), ExpiryOption.ahead("EX", words.get(2), "setex"));
  }

  public static Command pSetEx(List<Bytes> words) {
    return new DataCommand.Set(words.get(1), words.get(3), ExpiryOption.ahead("PX", words.get(2), "psetex"));
  }

  public static Command setNx(List<Bytes> words) {
    return new SetIf(words.get(1), words.get(2), Expiry.NONE, Condition.NX, false, SetIf.Form.SETNX);
  }

  public static Command getset(List<Bytes> words) {
    return new SetIf(words.get(1), words.get(2), Expiry.NONE, Condition.ALWAYS, true, SetIf.Form.GETSET);
  }

  public static Command getex(List<Bytes> words) {
    var option = expiryFrom(words, 2, ExpiryOption.orPersist());
    return Words.forExisting(words, RespValue.NIL, () -> new GetEx(words.get(1), option.expiry("getex")));
  }

  public static Command kvCas(List<Bytes> words) {
    var expires = expiryFrom(words, 4, ExpiryOption.orKeepTtl()).expiry("kv.cas").orElse(Expiry.NONE);
    return new KvCas(words.get(1), words.get(2), words.get(3), expires);
  }

  /** Any other word is a syntax error. */
  private static ExpiryOption expiryFrom(List<Bytes> words, int first, ExpiryOption option) {
    for (int i = first; i < words.size();) {
      int taken = option.take(words, i);
      Words.refuseIf(taken == 0, Errors.SYNTAX);
      i += taken;
    }
    return option;
  }
}
