package dev.torc.protocol.acl;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.spec.KeyUse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A user, as the rules of <a href="https://redis.io/docs/latest/operate/oss_and_stack/management/security/acl/">Redis's
 * access control lists</a> make it.
 *
 * @param isOn whether clients may log in as this user
 * @param isFree whether any password is accepted
 * @param passwords their hashes
 * @param permissions set by the rules outside of parentheses
 * @param selectors one for each pair of parentheses
 */
public record User(Bytes name, boolean isOn, boolean isFree, List<Bytes> passwords, Permissions permissions,
    List<Permissions> selectors) {
  public static final Bytes DEFAULT = Bytes.of("default");

  /** A user that may do nothing until rules say otherwise. */
  public static User fresh(Bytes name) {
    return new User(name, false, false, List.of(), Permissions.NONE, List.of());
  }

  /** The default user of a cluster without users: all clients are this user, and may do everything. */
  static User open() {
    return fresh(DEFAULT).with(List.of(Bytes.of("on"), Bytes.of("nopass"), Bytes.of("~*"), Bytes.of("&*"),
        Bytes.of("+@all")));
  }

  /**
   * The user after these rules, in their order.
   *
   * @throws RuleException for the first rule that is not valid, or has no effect
   */
  public User with(List<Bytes> rules) {
    var user = this;
    for (var rule : Texts.merged(rules)) {
      user = user.with(rule, false);
    }
    return user;
  }

  /**
   * The user after rules that some node has accepted. A rule that has no effect is left out, because another change may
   * have come first.
   *
   * @param rules each selector is one of them
   */
  User withStored(List<Bytes> rules) {
    var user = this;
    for (var rule : rules) {
      try {
        user = user.with(rule, true);
      } catch (RuleException withoutEffect) {
        // The user has this property already, or another change has removed what this rule removes.
      }
    }
    return user;
  }

  private User with(Bytes rule, boolean isStored) {
    if (rule.size() == 0 || rule.isWord("SANITIZE-PAYLOAD") || rule.isWord("SKIP-SANITIZE-PAYLOAD")) {
      return this;
    }
    if (rule.isWord("ON") || rule.isWord("OFF")) {
      return new User(name, rule.isWord("ON"), isFree, passwords, permissions, selectors);
    }
    if (rule.isWord("NOPASS") || rule.isWord("RESETPASS")) {
      return new User(name, isOn, rule.isWord("NOPASS"), List.of(), permissions, selectors);
    }
    if (rule.isWord("CLEARSELECTORS")) {
      return new User(name, isOn, isFree, passwords, permissions, List.of());
    }
    if (rule.isWord("RESET")) {
      return fresh(name);
    }
    return switch (rule.at(0)) {
      case '>', '#' -> withPassword(rule);
      case '<', '!' -> withoutPassword(rule);
      case '(' -> withSelector(rule, isStored);
      default -> new User(name, isOn, isFree, passwords, permissions.with(rule, isStored), selectors);
    };
  }

  private static Bytes hash(Bytes rule, char plain) {
    var text = rule.slice(1, rule.size());
    if (rule.at(0) == plain) {
      return Passwords.hash(text);
    }
    if (!Passwords.isHash(text)) {
      throw new RuleException(rule, RuleException.NO_HASH);
    }
    return text;
  }

  private User withPassword(Bytes rule) {
    var hash = hash(rule, '>');
    var next = new ArrayList<>(passwords);
    if (!next.contains(hash)) {
      next.add(hash);
    }
    return new User(name, isOn, false, List.copyOf(next), permissions, selectors);
  }

  private User withoutPassword(Bytes rule) {
    var next = new ArrayList<>(passwords);
    if (!next.remove(hash(rule, '<'))) {
      throw new RuleException(rule, RuleException.NO_SUCH_PASSWORD);
    }
    return new User(name, isOn, isFree, List.copyOf(next), permissions, selectors);
  }

  /** A selector that the user has already is not added again. So a change may be applied twice. */
  private User withSelector(Bytes rule, boolean isStored) {
    if (rule.at(rule.size() - 1) != ')') {
      throw new RuleException(rule, RuleException.SYNTAX);
    }
    var selector = Permissions.NONE;
    for (var word : Texts.split(rule.slice(1, rule.size() - 1))) {
      try {
        selector = selector.with(word, isStored);
      } catch (RuleException inside) {
        throw inside.in(rule);
      }
    }
    var next = new ArrayList<>(selectors);
    if (!next.contains(selector)) {
      next.add(selector);
    }
    return new User(name, isOn, isFree, passwords, permissions, List.copyOf(next));
  }

  /** Whether a client may log in with this password. */
  boolean accepts(Bytes password) {
    boolean fits = Passwords.isAmong(Passwords.hash(password), passwords);
    return isOn && (isFree || fits);
  }

  /** Whether the user may do everything, so that no command has to be checked. */
  public boolean isUnrestricted() {
    return permissions.allowAll() || selectors.stream().anyMatch(Permissions::allowAll);
  }

  /** The reason for which the user may not run the command; empty if nothing speaks against it. */
  public Optional<Denial> denial(CommandSpec spec, List<Bytes> words) {
    List<KeyUse> uses = spec.keyUses(words);
    var denials = new ArrayList<Denial>();
    for (var selector : all()) {
      var denial = selector.denial(spec, words, uses);
      if (denial.isEmpty()) {
        return denial;
      }
      denials.add(denial.get());
    }
    return denials.stream().max(Comparator.comparing(Denial::subject).thenComparingInt(Denial::at));
  }

  /** Whether the user may read each key and use each channel. */
  public boolean maySeeAll() {
    return mayReadAll() && all().stream().anyMatch(Permissions::hasAllChannels);
  }

  /** Whether a key pattern of the user allows reads of each key. */
  public boolean mayReadAll() {
    return all().stream().anyMatch(Permissions::mayReadAll);
  }

  /** Whether the user may read all keys, and use all channels, that the command of another client names. */
  public boolean maySee(CommandSpec spec, List<Bytes> words) {
    return spec.keyUses(words).stream().allMatch(use -> mayRead(words.get(use.at())))
        && ChannelUse.of(spec, words).allMatch(use -> mayListen(words.get(use.at()), use.isPattern()));
  }

  /** Whether a key pattern of the user allows reads of this key. */
  public boolean mayRead(Bytes key) {
    return all().stream().anyMatch(selector -> selector.mayRead(key));
  }

  /** @param isPattern whether it is a pattern of channels */
  public boolean mayListen(Bytes channel, boolean isPattern) {
    return all().stream().anyMatch(selector -> selector.allows(new ChannelUse(0, isPattern), channel));
  }

  List<Permissions> all() {
    var all = new ArrayList<Permissions>(selectors.size() + 1);
    all.add(permissions);
    all.addAll(selectors);
    return all;
  }

  /** {@code on} or {@code off}, and {@code nopass}. */
  List<Bytes> flags() {
    var state = Bytes.of(isOn ? "on" : "off");
    return isFree ? List.of(state, Bytes.of("nopass")) : List.of(state);
  }

  /** Rules that make the same user from a fresh one, as ACL LIST shows them. */
  public List<Bytes> rules() {
    var rules = new ArrayList<>(flags());
    passwords.forEach(hash -> rules.add(Texts.prefixed("#", hash)));
    rules.addAll(permissions.words());
    selectors.forEach(selector -> rules.add(Texts.joined(
        List.of(Bytes.of("("), Texts.joined(selector.words(), " "), Bytes.of(")")), "")));
    return rules;
  }

  /** Omits the hashes. */
  @Override
  public String toString() {
    return "User[name=" + name + ", isOn=" + isOn + "]";
  }
}
