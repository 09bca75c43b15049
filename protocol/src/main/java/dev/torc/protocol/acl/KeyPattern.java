package dev.torc.protocol.acl;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.command.spec.KeyUse;

/** Keys that a user may read, write, or both: {@code ~cart:*}, {@code %R~price:*}. */
record KeyPattern(Glob glob, boolean isReadable, boolean isWritable) {

  /** @throws RuleException if the rule has another form */
  static KeyPattern of(Bytes rule) {
    int at = 1;
    boolean reads = rule.at(0) == '~';
    boolean writes = reads;
    if (!reads) {
      for (; at < rule.size() && rule.at(at) != '~'; at++) {
        boolean isRead = (rule.at(at) | 0x20) == 'r';
        if (!isRead && (rule.at(at) | 0x20) != 'w' || (isRead ? reads : writes)) {
          throw new RuleException(rule, RuleException.SYNTAX);
        }
        reads |= isRead;
        writes |= !isRead;
      }
      at = Math.min(at + 1, rule.size());
    }
    if (!reads && !writes) {
      throw new RuleException(rule, RuleException.SYNTAX);
    }
    return new KeyPattern(new Glob(pattern(rule, at)), reads, writes);
  }

  /** The rest of a rule, which must be one word. */
  static Bytes pattern(Bytes rule, int from) {
    var pattern = rule.slice(from, rule.size());
    for (byte b : pattern.array()) {
      if (Words.isSpace(b) || b == 0) {
        throw new RuleException(rule, RuleException.SYNTAX);
      }
    }
    return pattern;
  }

  KeyPattern and(KeyPattern other) {
    return new KeyPattern(glob, isReadable || other.isReadable, isWritable || other.isWritable);
  }

  /** The keys of a pattern are not known before the command runs, so it needs a rule for all keys. */
  boolean allows(KeyUse use, Bytes key) {
    return (isReadable || !use.isRead()) && (isWritable || !use.isWritten())
        && (use.isPattern() ? glob.matchesAll() : glob.matches(key));
  }

  /** As the user's other rules show it: {@code ~a*} if the keys may be read and written. */
  String prefix() {
    return isReadable && isWritable ? "~" : isReadable ? "%R~" : "%W~";
  }
}
