package dev.torc.protocol.acl;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Glob;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.spec.KeyUse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Commands, and the keys on which they may be used. A user has one or more of these. A command may run if one of them
 * allows the command and all of its keys.
 *
 * @param keys empty if all keys are allowed
 * @param channels of pub/sub; empty if all are allowed
 */
record Permissions(CommandRules commands, boolean hasAllKeys, List<KeyPattern> keys, boolean hasAllChannels,
    List<Bytes> channels) {
  static final Permissions NONE = new Permissions(CommandRules.NONE, false, List.of(), false, List.of());

  /**
   * These permissions after one more rule.
   *
   * @param isStored whether some node has accepted the rule, so that its command may be unknown here
   * @throws RuleException if the rule is not valid, or has no effect
   */
  Permissions with(Bytes rule, boolean isStored) {
    if (rule.isWord("ALLKEYS") || rule.isWord("~*")) {
      return new Permissions(commands, true, List.of(), hasAllChannels, channels);
    }
    if (rule.isWord("RESETKEYS")) {
      return new Permissions(commands, false, List.of(), hasAllChannels, channels);
    }
    if (rule.isWord("ALLCHANNELS") || rule.isWord("&*")) {
      return new Permissions(commands, hasAllKeys, keys, true, List.of());
    }
    if (rule.isWord("RESETCHANNELS")) {
      return new Permissions(commands, hasAllKeys, keys, false, List.of());
    }
    if (rule.isWord("ALLCOMMANDS")) {
      return with(CommandRules.ALL);
    }
    if (rule.isWord("NOCOMMANDS")) {
      return with(CommandRules.NONE);
    }
    return switch (rule.size() == 0 ? 0 : rule.at(0)) {
      case '~', '%' -> withKeys(rule);
      case '&' -> withChannels(rule);
      case '+', '-' -> with(isStored ? commands.withKnown(rule.text()) : commands.with(rule));
      default -> throw new RuleException(rule, RuleException.SYNTAX);
    };
  }

  private Permissions with(CommandRules newCommands) {
    return new Permissions(newCommands, hasAllKeys, keys, hasAllChannels, channels);
  }

  private Permissions withKeys(Bytes rule) {
    if (hasAllKeys) {
      throw new RuleException(rule, RuleException.ALL_KEYS);
    }
    var pattern = KeyPattern.of(rule);
    var next = new ArrayList<>(keys);
    int at = 0;
    while (at < keys.size() && !keys.get(at).glob().equals(pattern.glob())) {
      at++;
    }
    if (at < keys.size()) {
      next.set(at, keys.get(at).and(pattern));
    } else {
      next.add(pattern);
    }
    return new Permissions(commands, false, List.copyOf(next), hasAllChannels, channels);
  }

  private Permissions withChannels(Bytes rule) {
    if (hasAllChannels) {
      throw new RuleException(rule, RuleException.ALL_CHANNELS);
    }
    var pattern = KeyPattern.pattern(rule, 1);
    if (channels.contains(pattern)) {
      return this;
    }
    var next = new ArrayList<>(channels);
    next.add(pattern);
    return new Permissions(commands, hasAllKeys, keys, false, List.copyOf(next));
  }

  /** Whether nothing has to be checked, now and with later releases. */
  boolean allowAll() {
    return hasAllKeys && hasAllChannels && commands.allowAll();
  }

  /** The reason for which these permissions do not allow the command; empty if they do. */
  Optional<Denial> denial(CommandSpec spec, List<Bytes> words, List<KeyUse> uses) {
    if (!commands.allow(spec, words)) {
      return Optional.of(Denial.OF_COMMAND);
    }
    var ofKey = hasAllKeys
        ? Optional.<Denial>empty()
        : uses.stream().filter(use -> keys.stream().noneMatch(known -> known.allows(use, words.get(use.at()))))
            .findFirst().map(use -> new Denial(Denial.Subject.KEY, use.at()));
    return ofKey.isPresent() || hasAllChannels
        ? ofKey
        : ChannelUse.of(spec, words).filter(use -> !allows(use, words.get(use.at()))).findFirst()
            .map(use -> new Denial(Denial.Subject.CHANNEL, use.at()));
  }

  boolean mayReadAll() {
    return hasAllKeys || keys.stream().anyMatch(known -> known.isReadable() && known.glob().matchesAll());
  }

  boolean mayRead(Bytes key) {
    return hasAllKeys || keys.stream().anyMatch(known -> known.isReadable() && known.glob().matches(key));
  }

  /** A pattern to which a client listens must be one of the rules, because it has no single name. */
  boolean allows(ChannelUse use, Bytes name) {
    return hasAllChannels
        || channels.stream().anyMatch(rule -> use.isPattern() ? rule.equals(name) : new Glob(rule).matches(name));
  }

  /** The rules about keys, as words. */
  List<Bytes> keyRules() {
    return hasAllKeys
        ? List.of(Bytes.of("~*"))
        : keys.stream().map(known -> Texts.prefixed(known.prefix(), known.glob().pattern())).toList();
  }

  /** The patterns of channels, each with its &amp;. */
  List<Bytes> channelRules() {
    return hasAllChannels
        ? List.of(Bytes.of("&*"))
        : channels.stream().map(known -> Texts.prefixed("&", known)).toList();
  }

  /** Words that make the same permissions again. */
  List<Bytes> words() {
    var words = new ArrayList<>(keyRules());
    if (!hasAllChannels) {
      words.add(Bytes.of("resetchannels"));
    }
    words.addAll(channelRules());
    commands.words().forEach(word -> words.add(Bytes.of(word)));
    return words;
  }
}
