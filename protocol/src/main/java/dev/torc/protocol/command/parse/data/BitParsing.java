package dev.torc.protocol.command.parse.data;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.DataCommand;
import dev.torc.protocol.command.DataCommand.BitCount;
import dev.torc.protocol.command.DataCommand.BitOp.Operation;
import dev.torc.protocol.command.DataCommand.BitPos;
import dev.torc.protocol.command.DataCommand.BitRange;
import dev.torc.protocol.command.DataCommand.GetBitFields;
import dev.torc.protocol.command.StrongCommand.SetBitFields;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.option.BitField;
import dev.torc.protocol.command.option.BitField.Kind;
import dev.torc.protocol.command.option.BitField.Overflow;
import dev.torc.protocol.command.option.BitField.Step;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.resp.Decimal;
import dev.torc.protocol.resp.RespValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The commands of the group {@code bitmap}. */
public final class BitParsing {
  /** The limit of a bit's offset: 512 MB, as in Redis with its default limits. */
  private static final long OFFSETS = 1L << 32;

  private BitParsing() {}

  public static Command getbit(List<Bytes> words) {
    return new DataCommand.GetBit(words.get(1), offset(words.get(2), 0));
  }

  public static Command setBit(List<Bytes> words) {
    long offset = offset(words.get(2), 0);
    long bit = Words.integer(words.get(3), Errors.BIT_VALUE);
    Words.refuseIf(bit != 0 && bit != 1, Errors.BIT_VALUE);
    var step = new Step(Kind.SET, new BitField(false, 1, offset), bit, Overflow.WRAP);
    return new SetBitFields(words.get(1), List.of(step), true);
  }

  public static Command bitCount(List<Bytes> words) {
    return Words.forExisting(words, RespValue.ZERO, () -> {
      if (words.size() == 2) {
        return new BitCount(words.get(1), BitRange.ALL);
      }
      Words.refuseIf(words.size() != 4 && words.size() != 5, Errors.SYNTAX);
      long start = Words.integer(words.get(2));
      long end = Words.integer(words.get(3));
      boolean empty = start < 0 && end < 0 && start > end;
      return new BitCount(words.get(1), new BitRange(start, end, !empty && isInBits(words, 4)));
    });
  }

  public static Command bitPos(List<Bytes> words) {
    long bit = Words.integer(words.get(2));
    Words.refuseIf(bit != 0 && bit != 1, Errors.BIT_ARGUMENT);
    return Words.forExisting(words, RespValue.integer(-bit), () -> {
      Words.refuseIf(words.size() > 6, Errors.SYNTAX);
      long start = words.size() > 3 ? Words.integer(words.get(3)) : 0;
      boolean inBits = isInBits(words, 5);
      long end = words.size() > 4 ? Words.integer(words.get(4)) : -1;
      return new BitPos(words.get(1), (int) bit, new BitRange(start, end, inBits), words.size() > 4);
    });
  }

  private static boolean isInBits(List<Bytes> words, int unitAt) {
    return words.size() > unitAt && Words.either(words.get(unitAt), "BIT", "BYTE");
  }

  public static Command bitOp(List<Bytes> words) {
    var operation = Words.oneOf(words.get(1), Operation.values(), Errors.SYNTAX);
    Words.refuseIf(operation == Operation.NOT && words.size() != 4, Errors.BIT_NOT);
    Words.refuseIf(operation.comparesWithFirst() && words.size() < 5,
        "ERR BITOP " + operation + " must be called with at least two source keys.");
    return new DataCommand.BitOp(operation, words.get(2), Words.from(words, 3));
  }

  public static Command bitField(List<Bytes> words) {
    var steps = steps(words);
    return steps.stream().anyMatch(Step::writes)
        ? new SetBitFields(words.get(1), steps, false)
        : new GetBitFields(words.get(1), steps);
  }

  public static Command readBitField(List<Bytes> words) {
    var steps = steps(words);
    Words.refuseIf(steps.stream().anyMatch(Step::writes), Errors.BITFIELD_READ_ONLY);
    return new GetBitFields(words.get(1), steps);
  }

  private static List<Step> steps(List<Bytes> words) {
    var steps = new ArrayList<Step>();
    var overflow = Overflow.WRAP;
    for (int i = 2; i < words.size();) {
      if (Words.isOption(words, i, "OVERFLOW")) {
        overflow = Words.oneOf(words.get(i + 1), Overflow.values(), Errors.BITFIELD_OVERFLOW);
        i += 2;
        continue;
      }
      var kind = kind(words, i);
      var field = field(words.get(i + 1), words.get(i + 2));
      long number = kind == Kind.GET ? 0 : Words.integer(words.get(i + 3));
      steps.add(new Step(kind, field, number, overflow));
      i += kind == Kind.GET ? 3 : 4;
    }
    return List.copyOf(steps);
  }

  private static Kind kind(List<Bytes> words, int at) {
    int more = words.size() - at - 1;
    if (words.get(at).isWord("GET") && more >= 2) {
      return Kind.GET;
    }
    if (words.get(at).isWord("SET") && more >= 3) {
      return Kind.SET;
    }
    if (words.get(at).isWord("INCRBY") && more >= 3) {
      return Kind.INCREMENT;
    }
    throw Words.syntax();
  }

  /** @param type {@code i} or {@code u} and the width. Redis accepts only lower case */
  private static BitField field(Bytes type, Bytes offset) {
    boolean signed = type.size() > 1 && type.at(0) == 'i';
    long bits = signed || type.size() > 1 && type.at(0) == 'u'
        ? Decimal.parse(type.slice(1, type.size())).orElse(0)
        : 0;
    Words.refuseIf(bits < 1 || bits > (signed ? 64 : 63), Errors.BITFIELD_TYPE);
    return new BitField(signed, (int) bits, offset(offset, (int) bits));
  }

  /** @param bits the width of the field, by which {@code #n} is multiplied; 0 if that form is not allowed */
  private static long offset(Bytes word, int bits) {
    boolean counted = bits > 0 && word.size() > 0 && word.at(0) == '#';
    long number = Words.integer(counted ? word.slice(1, word.size()) : word, Errors.BIT_OFFSET);
    Words.refuseIf(number < 0 || number >= OFFSETS || counted && number * bits >= OFFSETS, Errors.BIT_OFFSET);
    return counted ? number * bits : number;
  }

  public static Command lcs(List<Bytes> words) {
    boolean length = false;
    boolean indexes = false;
    boolean sizes = false;
    long least = 0;
    for (int i = 3; i < words.size(); i++) {
      switch (words.get(i).text().toUpperCase(Locale.ROOT)) {
        case "LEN" -> length = true;
        case "IDX" -> indexes = true;
        case "WITHMATCHLEN" -> sizes = true;
        case "MINMATCHLEN" -> {
          Words.refuseIf(++i == words.size(), Errors.SYNTAX);
          least = Words.integer(words.get(i));
        }
        default -> throw Words.syntax();
      }
    }
    Words.refuseIf(length && indexes, Errors.LCS_FORM);
    var form = indexes
        ? DataCommand.Lcs.Form.INDEXES
        : length ? DataCommand.Lcs.Form.LENGTH : DataCommand.Lcs.Form.TEXT;
    return new DataCommand.Lcs(words.get(1), words.get(2), form, least, sizes);
  }
}
