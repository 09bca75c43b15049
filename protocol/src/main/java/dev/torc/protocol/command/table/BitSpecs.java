package dev.torc.protocol.command.table;

import dev.torc.protocol.command.parse.data.BitParsing;
import dev.torc.protocol.command.spec.CommandGroup;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.spec.KeyRange;
import java.util.List;

/** The table's group {@code bitmap}: strings as arrays of bits. */
final class BitSpecs {
  private static final String ONE_FIELD = "O(1) for each subcommand.";

  private BitSpecs() {}

  static List<CommandSpec> rows() {
    var group = new CommandGroup("bitmap");
    group.row("SETBIT key offset value", 4, "write denyoom", KeyRange.ONE, "2.2.0", "O(1)",
        "Sets or clears a bit of a string value and returns the old bit.", BitParsing::setBit);
    group.row("GETBIT key offset", 3, "readonly merges fast", KeyRange.ONE, "2.2.0", "O(1)",
        "Returns a bit of a string value.", BitParsing::getbit);
    group.row("BITCOUNT key [start end [BYTE | BIT]]", -2, "readonly merges", KeyRange.ONE, "2.6.0",
        "O(N) where N is the length of the range.", "Counts the bits that are 1 in a string value.",
        BitParsing::bitCount);
    group.row("BITPOS key bit [start [end [BYTE | BIT]]]", -3, "readonly merges", KeyRange.ONE, "2.8.7",
        "O(N) where N is the length of the range.", "Finds the first bit that is 1, or 0, in a string value.",
        BitParsing::bitPos);
    group.row("BITOP <AND | OR | XOR | NOT | DIFF | DIFF1 | ANDOR | ONE> destkey key [key ...]", -4,
        "write merges denyoom key:OW+update key:RO+access",
        KeyRange.BEHIND_OPERATION, "2.6.0", "O(N) where N is the length of the longest value.",
        "Combines string values bit by bit and stores the result.", BitParsing::bitOp);
    group.row(
        "BITFIELD key [GET encoding offset | [OVERFLOW <WRAP | SAT | FAIL>] <SET encoding offset value |"
            + " INCRBY encoding offset increment>]",
        -2, "write merges:only_reading denyoom key:RW+access+update+variable_flags", KeyRange.ONE, "3.2.0", ONE_FIELD,
        "Reads, sets and increments integers of any width in a string value, as one operation.", BitParsing::bitField);
    group.row("BITFIELD_RO key [GET encoding offset]", -2, "readonly merges fast", KeyRange.ONE, "6.0.0", ONE_FIELD,
        "Reads integers of any width in a string value.", BitParsing::readBitField);
    return group.rows();
  }
}
